// SPDX-License-Identifier: Apache-2.0

package keasubnet

import (
	"net/netip"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/vitistack/provider-kea/internal/controller/keasubnet/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
)

// TestReadyOfHalf checks the Ready condition while only the first of two servers has the subnet.
func TestReadyOfHalf(t *testing.T) {
	prefix := netip.MustParsePrefix("10.64.3.0/24")
	for state, want := range map[string]corev1.ConditionStatus{
		"hot-standby":  corev1.ConditionFalse, // The second server refuses the first server's leases.
		"partner-down": corev1.ConditionTrue,
		"":             corev1.ConditionTrue, // The servers are not a pair.
	} {
		has := kea.SubnetConfig{ID: 7, Prefix: prefix}
		views := []decide.View{{Server: "kea1", Config: &has, Subnets: []kea.Subnet{{ID: 7, Prefix: prefix}}}, {Server: "kea2"}}
		if state != "" {
			views[0].HA = []kea.HAStatus{{Mode: "hot-standby", ServerName: "a", Role: "primary", PeerName: "b", State: state}}
			views[1].HA = []kea.HAStatus{{Mode: "hot-standby", ServerName: "b", Role: "standby", PeerName: "a", State: state}}
		}
		p := decide.Decide(views, decide.Desired{Prefix: prefix, Resource: "web/web"}, ownership.Owner{Cluster: "c1", Resource: "web/web"})
		if got := ready(p); got.Status != want || p.State != decide.Pending {
			t.Errorf("in state %q, the subnet is %s, and Ready is %s %q, want %s", state, p.State, got.Status, got.Message, want)
		}
	}
}
