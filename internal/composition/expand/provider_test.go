// SPDX-License-Identifier: Apache-2.0

package expand_test

import (
	"slices"
	"strings"
	"testing"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/composition/expand"
	. "github.com/vitistack/provider-kea/internal/composition/expandtest"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/kea"
)

func acceptProxmox(strict bool) expand.Policy {
	return expand.Policy{AcceptedProviders: []string{"proxmox"}, Strict: strict, Config: ClusterConfig("default")}
}

func TestAssignmentByProvider(t *testing.T) {
	dhcp := new(Network("net", "10.0.0.0/24", 0))
	static := new(Network("net", "10.0.0.0/24", 0, Allocation("static", "")))
	otherServer := new(Network("net", "10.0.0.0/24", 0, Allocation("dhcp", "other")))
	const extendList = `--accepted-providers (Helm: acceptedProviders), which is now "proxmox"`
	for name, tc := range map[string]struct {
		provider string
		network  *vitistack.NetworkNamespace
		strict   bool
		ours     bool
		// remedy is the end of Assignment.Skipped.
		remedy string
	}{
		"Accepted":                {provider: "Proxmox", network: dhcp, ours: true},
		"AcceptedWithoutNetwork":  {provider: "proxmox", ours: true},
		"AcceptedInStaticNetwork": {provider: "proxmox", network: static},
		"AcceptedWithOtherServer": {provider: "proxmox", network: otherServer},
		"AcceptedButStrict":       {provider: "proxmox", network: dhcp, strict: true, remedy: "to kea, as --strict-provider requires"},
		"Other":                   {provider: "dc-west", network: dhcp, remedy: extendList},
		"OtherWithoutNetwork":     {provider: "dc-west", remedy: extendList},
		"OtherInStaticNetwork":    {provider: "dc-west", network: static},
		"OtherWithOtherServer":    {provider: "dc-west", network: otherServer, remedy: "set spec.provider to kea"},
		"StaticIPOperator":        {provider: "static-ip-operator", network: dhcp},
	} {
		t.Run(name, func(t *testing.T) {
			nc := Machine("vm", nil, Provider(tc.provider))
			got := acceptProxmox(tc.strict).AssignmentOf(kea.DHCPv4, nc, expand.Attachment{Network: tc.network})
			if got.Ours != tc.ours {
				t.Errorf("Ours is %t, want %t", got.Ours, tc.ours)
			}
			if !strings.HasSuffix(got.Skipped, tc.remedy) || (got.Skipped == "") != (tc.remedy == "") {
				t.Errorf("Skipped is %q, want the remedy %q", got.Skipped, tc.remedy)
			}
		})
	}
}

// TestRemovalByProvider checks what happens to the reserved address of a machine that is skipped.
func TestRemovalByProvider(t *testing.T) {
	const generation = 2
	unedited := metav1.Condition{Type: vitistack.ConditionReady, ObservedGeneration: generation}
	edited := metav1.Condition{Type: vitistack.ConditionReady, ObservedGeneration: generation - 1}
	held := metav1.Condition{Type: expand.ConditionRemovalsHeld, Status: metav1.ConditionTrue}
	for name, tc := range map[string]struct {
		provider   string
		conditions []metav1.Condition
		strict     bool
		want       string
	}{
		"ProviderEdited":   {provider: "dc-west", conditions: []metav1.Condition{edited}, want: "guarded"},
		"RemovedFromList":  {provider: "dc-west", conditions: []metav1.Condition{unedited}, want: "guarded"},
		"WithoutStatus":    {provider: "dc-west", want: "guarded"},
		"EditedWhileHeld":  {provider: "dc-west", conditions: []metav1.Condition{edited, held}, want: "guarded"},
		"StaticIPOperator": {provider: "static-ip-operator", conditions: []metav1.Condition{unedited, held}, want: "removed"},
		"StrictEnabled":    {provider: "proxmox", conditions: []metav1.Condition{unedited}, strict: true, want: "kept"},
	} {
		t.Run(name, func(t *testing.T) {
			nc := Machine("vm", []string{MAC1}, Provider(tc.provider))
			nc.Generation = generation
			nc.Status.Conditions = tc.conditions
			p := acceptProxmox(tc.strict).Decide(&expand.Situation{
				Machine:  nc,
				Networks: []vitistack.NetworkNamespace{Network("net", "10.0.0.0/24", 0)},
				Owned:    []expand.Child{Reservation(nc, At("10.0.0.0/24"), MAC1, WithAddress)},
			})
			got := "removed"
			if len(p.Remove) == 0 {
				got = "kept"
			} else if p.Remove[0].PossibleMistake != nil {
				got = "guarded"
			}
			if got != tc.want {
				t.Errorf("the KeaReservation is %s, want %s", got, tc.want)
			}
		})
	}
}

// TestMistakeWithoutAddress stops serving a machine for which Kea reserves no address.
func TestMistakeWithoutAddress(t *testing.T) {
	adopted := func(r *v1alpha1.KeaReservation) { r.Status.AtProvider.HWAddress = MAC1 }
	subnetLost := func(r *v1alpha1.KeaReservation) {
		r.SetConditions(xpv2.Condition{Type: xpv2.TypeReady, Status: corev1.ConditionFalse, Reason: v1alpha1.ReasonSubnetNotFound})
	}
	for name, tc := range map[string]struct {
		state []ReservationOption
		want  string
	}{
		"NothingInKea":  {state: []ReservationOption{Waiting}, want: atOnce},
		"Adopted":       {state: []ReservationOption{Waiting, adopted}, want: ifConfirmed},
		"AwaitsRestore": {state: []ReservationOption{WithAddress, subnetLost}, want: ifConfirmed},
	} {
		for mistake, change := range map[string]struct {
			provider string
			network  vitistack.NetworkNamespace
		}{
			"UnknownProvider": {"proxmox", Network("net", "10.0.0.0/24", 0)},
			"UnknownServer":   {"", Network("net", "10.0.0.0/24", 0, Allocation("dhcp", "kae"))},
			"BecameStatic":    {"", Network("net", "10.0.0.0/24", 0, Allocation("static", ""))},
			"FellIntoStatic":  {"", Network("static", "10.1.0.0/24", 0, Allocation("static", ""))},
		} {
			t.Run(name+"/"+mistake, func(t *testing.T) {
				nc := Machine("vm", []string{MAC1}, Provider(change.provider))
				p := expand.Policy{}.Decide(&expand.Situation{
					Machine:  nc,
					Networks: []vitistack.NetworkNamespace{change.network},
					Owned:    []expand.Child{Reservation(nc, At("10.0.0.0/24"), MAC1, tc.state...)},
				})
				if got := stepsOf(p); !slices.Equal(got, []string{tc.want}) {
					t.Errorf("the steps are %q, want %q", got, tc.want)
				}
			})
		}
	}
}
