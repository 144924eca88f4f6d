// SPDX-License-Identifier: Apache-2.0

package keasubnet

import (
	"net/netip"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/controller/keasubnet/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
)

// TestLostWithTheProvider restores an adopted subnet from the status after Kea and the provider
// restarted together. The spec has only the prefix, and the subnet was closed when last observed.
func TestLostWithTheProvider(t *testing.T) {
	prefix := netip.MustParsePrefix("10.64.3.0/24")
	me := ownership.Owner{Cluster: "c1", Resource: "web/web"}
	observed := kea.SubnetConfig{
		ID:                    7,
		Prefix:                prefix,
		ValidLifetime:         new(uint32(4000)),
		MinValidLifetime:      new(uint32(3000)),
		MaxValidLifetime:      new(uint32(5000)),
		RenewTimer:            new(uint32(1000)),
		RebindTimer:           new(uint32(2000)),
		NextServer:            "10.0.0.5",
		ServerHostname:        "boot",
		BootFileName:          "pxelinux.0",
		RelayAddresses:        []netip.Addr{netip.MustParseAddr("10.0.0.1")},
		ClientClasses:         []string{"known"},
		AdditionalClasses:     []string{"late"},
		MatchClientID:         new(false),
		ReservationsGlobal:    new(true),
		ReservationsInSubnet:  new(true),
		ReservationsOutOfPool: new(false),
		UserContext:           ownership.WithMark(map[string]any{decide.FieldHAServer: "branch"}, me, nil),
		Pools: []kea.PoolConfig{{
			Range:             kea.Pool{First: netip.MustParseAddr("10.64.3.4"), Last: netip.MustParseAddr("10.64.3.254")},
			AdditionalClasses: []string{"ueficlients"},
			OptionData:        []kea.OptionData{{Name: "domain-name", Code: 15, Space: "dhcp4", Data: "example.com", CSVFormat: new(true)}},
		}},
		OptionData: []kea.OptionData{{Name: "routers", Code: 3, Space: "dhcp4", Data: "10.64.3.1", CSVFormat: new(true)}},
	}
	mg := &v1alpha1.KeaSubnet{}
	mg.Namespace = "web"
	mg.Name = "web"
	mg.Spec.ForProvider.Subnet = prefix.String()
	setStatus(mg, decide.Plan{State: decide.Served, ID: 7, Observed: &observed, SharedNetwork: "floor-1"}, false)
	setStatus(mg, decide.Plan{State: decide.Pending, ID: 7, Observed: new(decide.Closed(observed, me))}, false)
	desired, err := desiredOf(mg)
	if err != nil {
		t.Fatal(err)
	}
	p := decide.Decide([]decide.View{{Server: "kea1", Networks: map[string]kea.SharedNetwork{"floor-1": {}}}}, desired, me)
	if p.State != decide.Pending || len(p.Steps) != 1 {
		t.Fatalf("the subnet is %s with %d steps, want one", p.State, len(p.Steps))
	}
	want := decide.Step{Server: "kea1", Want: observed, To: "floor-1"}
	want.Want.UserContext = ownership.AsCreated(observed.UserContext)
	if diff := cmp.Diff(want, p.Steps[0], cmp.Comparer(func(a, b netip.Addr) bool { return a == b }), cmp.Comparer(func(a, b netip.Prefix) bool { return a == b })); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
}
