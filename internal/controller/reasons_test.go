// SPDX-License-Identifier: Apache-2.0

package controller

import (
	"os"
	"regexp"
	"strings"
	"testing"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	reservations "github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	subnets "github.com/vitistack/provider-kea/internal/controller/keasubnet/decide"
)

// readyReasons returns the reasons that the API and crossplane-runtime define for a kind's Ready condition.
func readyReasons(t *testing.T, kind string) []string {
	source, err := os.ReadFile("../../apis/v1alpha1/conditions.go")
	if err != nil {
		t.Fatal(err)
	}
	_, block, _ := strings.Cut(string(source), "// Reasons of a "+kind+"'s Ready condition")
	block, _, _ = strings.Cut(block, "\n)")
	matches := regexp.MustCompile(`ConditionReason = "(\w+)"`).FindAllStringSubmatch(block, -1)
	if len(matches) == 0 {
		t.Fatalf("conditions.go has no block of Ready reasons for %s", kind)
	}
	out := []string{string(xpv2.ReasonCreating), string(xpv2.ReasonUnavailable), string(xpv2.ReasonDeleting)}
	for _, m := range matches {
		out = append(out, m[1])
	}
	return out
}

// A reason without a row would silently change what the provider deletes or overwrites.
func TestEveryReasonHasARow(t *testing.T) {
	all := readyReasons(t, v1alpha1.KeaReservationKind)
	for _, s := range reservations.States() {
		info := reservations.InfoOf(s)
		all = append(all, info.Reason)
		if e, _ := reservations.EvidenceOf(info.Reason); info.Blocked != (e.Obstacle != reservations.NoObstacle) || s.LacksLease() != (e.Obstacle == reservations.NoLease) {
			t.Errorf("state %s contradicts the obstacle of its reason %s", s, info.Reason)
		}
	}
	for _, reason := range all {
		if _, known := reservations.EvidenceOf(reason); !known {
			t.Errorf("reason %s has no row: add it to reasons in keareservation/decide/states.go", reason)
		}
	}

	all = readyReasons(t, v1alpha1.KeaSubnetKind)
	for _, s := range subnets.States() {
		all = append(all, subnets.InfoOf(s).Reason)
	}
	for _, reason := range all {
		if _, known := subnets.ObstacleOf(reason); !known {
			t.Errorf("reason %s has no row: add it to reasons in keasubnet/decide/states.go", reason)
		}
	}
}
