// SPDX-License-Identifier: Apache-2.0

package apply

import (
	"net/netip"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vitistack/provider-kea/internal/controller/keasubnet/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// TestLeftovers covers the reservations and leases that have survived under the ID of a missing subnet.
func TestLeftovers(t *testing.T) {
	inside := netip.MustParseAddr("10.64.3.10")
	outside := netip.MustParseAddr("10.64.4.10")
	ofCluster := func(cluster string) mirror.HostContent {
		return mirror.HostContent{Addresses: []netip.Addr{inside}, Marked: true, Owner: ownership.Owner{Cluster: cluster, Resource: "web/vm"}}
	}
	handMade := func(address netip.Addr) mirror.HostContent {
		return mirror.HostContent{Addresses: []netip.Addr{address}}
	}
	hosts := func(all ...mirror.HostContent) mirror.Content { return mirror.Content{Hosts: all} }

	for name, tc := range map[string]struct {
		content mirror.Content
		want    decide.View
	}{
		"OwnCluster":       {hosts(ofCluster("c1")), decide.View{}},
		"FormerCluster":    {hosts(ofCluster("c0")), decide.View{}},
		"OtherCluster":     {hosts(ofCluster("c2")), decide.View{Left: "1 reservation"}},
		"HandMade":         {hosts(handMade(inside), ofCluster("c1")), decide.View{Left: "1 reservation", LeftIsHandMade: true}},
		"HandMadeOutside":  {hosts(handMade(inside), handMade(outside)), decide.View{Left: "2 reservations"}},
		"HandMadeAndOther": {hosts(handMade(inside), ofCluster("c2")), decide.View{Left: "2 reservations"}},
		"Lease":            {mirror.Content{Leases: []kea.Lease{{IPAddress: inside}}}, decide.View{HasLeases: true}},
		"LeaseOutside": {
			mirror.Content{Hosts: []mirror.HostContent{handMade(inside)}, Leases: []kea.Lease{{IPAddress: outside}}},
			decide.View{Left: "1 reservation and 1 active lease"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			e := &executor{
				owner:   ownership.Owner{Cluster: "c1"},
				desired: decide.Desired{Prefix: netip.MustParsePrefix("10.64.3.0/24"), Grant: ownership.Grant{FormerClusters: []string{"c0"}}},
			}
			var got decide.View
			e.addLeftovers(&got, tc.content)
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}
