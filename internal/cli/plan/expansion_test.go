// SPDX-License-Identifier: Apache-2.0

package plan

import (
	"slices"
	"strings"
	"testing"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	"github.com/google/go-cmp/cmp"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/cli/manifest"
	"github.com/vitistack/provider-kea/internal/composition"
	"github.com/vitistack/provider-kea/internal/composition/expand"
	"github.com/vitistack/provider-kea/internal/composition/expandtest"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/controller"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
)

// TestExpandSeveralNetworks plans a machine with two networks that Kea serves and a static network.
func TestExpandSeveralNetworks(t *testing.T) {
	macs := []string{expandtest.MAC1, expandtest.MAC2, "02:00:00:00:00:03"}
	stack := &VitiStack{
		machines: []*vitistack.NetworkConfiguration{expandtest.Machine("vm", macs, expandtest.InterfaceNames("vlan20", "vlan30", "vlan40"))},
		networks: []*vitistack.NetworkNamespace{
			new(expandtest.Network("static", "10.40.0.0/24", 0, expandtest.VLAN(40), expandtest.Allocation("static", ""))),
			new(expandtest.Network("net20", "10.20.0.0/24", 1, expandtest.VLAN(20))),
			new(expandtest.Network("net30", "10.30.0.0/24", 2, expandtest.VLAN(30))),
		},
	}
	for strict, want := range map[bool][]string{
		false: {"vm-020000000001 in 10.20.0.0/24", "vm-020000000002 in 10.30.0.0/24"},
		true:  {"spec.provider is not set, but --strict-provider requires it: set spec.provider to kea"},
	} {
		e := newExpansion(Options{Kinds: controller.Kinds, Config: connection.DefaultRef, Cluster: &Cluster{}}, stack)
		if err := e.expand(composition.Policy{DefaultConfig: connection.DefaultRef, StrictProvider: strict}); err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, it := range e.sortedItems() {
			got = append(got, it.resource.GetName()+" in "+expand.AddressesOf(it.resource).Subnet)
		}
		for _, remark := range e.remarks {
			got = append(got, remark.Message)
		}
		if diff := cmp.Diff(want, got); diff != "" || len(e.skipped) != 0 {
			t.Errorf("strict is %t: the skipped machines are %v; -want, +got:\n%s", strict, e.skipped, diff)
		}
	}
}

// TestExpandSharedMAC plans a machine whose interfaces in two VLANs have one hardware address.
func TestExpandSharedMAC(t *testing.T) {
	macs := []string{expandtest.MAC1, expandtest.MAC1}
	stack := &VitiStack{
		machines: []*vitistack.NetworkConfiguration{expandtest.Machine("vm", macs, expandtest.InterfaceNames("vlan30", "vlan20"))},
		networks: []*vitistack.NetworkNamespace{
			new(expandtest.Network("net20", "10.20.0.0/24", 0, expandtest.VLAN(20))),
			new(expandtest.Network("net30", "10.30.0.0/24", 1, expandtest.VLAN(30))),
		},
	}
	e := newExpansion(Options{Kinds: controller.Kinds, Config: connection.DefaultRef, Cluster: &Cluster{}}, stack)
	if err := e.expand(composition.Policy{DefaultConfig: connection.DefaultRef}); err != nil {
		t.Fatal(err)
	}
	if len(e.items) != 1 || len(e.remarks) != 1 {
		t.Fatalf("got %d resources and %d remarks, want one of each", len(e.items), len(e.remarks))
	}
	if got := strings.Join(e.remarks[0].Warnings, "; "); !strings.HasPrefix(got, "interface vlan30 gets no reservation") {
		t.Errorf("got the warnings %q", got)
	}
}

// TestExpandRemovedInterface plans a machine that has lost one of its two network cards.
func TestExpandRemovedInterface(t *testing.T) {
	const address = "10.20.0.12"
	for name, tc := range map[string]struct {
		change   func(*v1alpha1.KeaReservation)
		released []string
	}{
		"Reserved": {
			change:   func(r *v1alpha1.KeaReservation) { r.Status.AtProvider.IPAddress = address },
			released: []string{"ip-address: " + address},
		},
		"Requested": {change: func(r *v1alpha1.KeaReservation) { r.Spec.ForProvider.IPAddress = address }},
		"Leased":    {change: func(r *v1alpha1.KeaReservation) { r.Status.AtProvider.Lease = &v1alpha1.Lease{IPAddress: address} }},
		"KeptInKea": {change: func(r *v1alpha1.KeaReservation) {
			r.Status.AtProvider.IPAddress = address
			r.Spec.ManagementPolicies = xpv2.ManagementPolicies{xpv2.ManagementActionObserve}
		}},
	} {
		t.Run(name, func(t *testing.T) {
			want := slices.Concat(
				[]string{expandtest.MAC2 + " in 10.20.0.0/24"},
				tc.released,
				[]string{"the NetworkConfiguration no longer needs this KeaReservation"},
			)
			if diff := cmp.Diff(want, planRemovedInterface(t, tc.change)); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}

// planRemovedInterface returns the details of the deletions in the plan. change modifies the removed card's KeaReservation.
func planRemovedInterface(t *testing.T, change func(*v1alpha1.KeaReservation)) (details []string) {
	t.Helper()
	machine := expandtest.Machine("vm", []string{expandtest.MAC1})
	network := new(expandtest.Network("net", "10.20.0.0/24", 0))
	removed := kea.HWAddress(expandtest.MAC2)
	target := &expand.Target{Network: network.Name, Subnet: "10.20.0.0/24", Config: connection.DefaultRef}
	child := expand.Application{MAC: removed, Identifier: removed, Name: "vm-020000000002", IsNew: true}
	stored, err := child.Applied(machine, target, nil)
	if err != nil {
		t.Fatal(err)
	}
	change(stored.(*v1alpha1.KeaReservation))
	cluster := &Cluster{Stored: map[manifest.Key]lifecycle.Resource{manifest.KeyOf(stored): stored}}
	stack := &VitiStack{machines: []*vitistack.NetworkConfiguration{machine}, networks: []*vitistack.NetworkNamespace{network}}
	e := newExpansion(Options{Kinds: controller.Kinds, Config: connection.DefaultRef, Cluster: cluster}, stack)
	if err := e.expand(composition.Policy{DefaultConfig: connection.DefaultRef}); err != nil {
		t.Fatal(err)
	}
	for _, it := range e.sortedItems() {
		if it.entry.Action == Delete {
			details = append(details, (&Report{}).details(it.entry)...)
		}
	}
	return details
}
