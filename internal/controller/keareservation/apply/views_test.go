// SPDX-License-Identifier: Apache-2.0

package apply

import (
	"net/netip"
	"testing"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// TestForeignTombstone checks that a resource leaves room for another resource's lost reservation, unless Kea would
// refuse to restore that reservation.
func TestForeignTombstone(t *testing.T) {
	subnet := kea.Subnet{ID: 1, Prefix: netip.MustParsePrefix("10.64.3.0/24")}
	outside := netip.MustParseAddr("10.64.4.10")
	cases := map[string]struct {
		subnet  kea.Subnet
		address netip.Addr
		want    bool
	}{
		"Inside":        {subnet: subnet, address: netip.MustParseAddr("10.64.3.10"), want: true},
		"NoAddress":     {subnet: subnet, want: true},
		"UnknownPrefix": {subnet: kea.Subnet{ID: 1}, address: outside, want: true},
		"Outside":       {subnet: subnet, address: outside},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			e := &executor{owner: ownership.Owner{Cluster: "c1", Resource: "ns/new"}}
			marker := ownership.WithMark(nil, ownership.Owner{Cluster: "c1", Resource: "ns/old"}, nil)
			lost := &kea.Reservation{SubnetID: 1, IPAddress: tc.address, UserContext: marker}
			const unavailable = false
			got := e.view(mirror.View{Subnet: tc.subnet, Tombstone: lost}, unavailable)
			if got.ForeignTombstone != tc.want || got.Tombstone != nil {
				t.Errorf("got ForeignTombstone %t and the tombstone %+v, want %t and none", got.ForeignTombstone, got.Tombstone, tc.want)
			}
		})
	}
}
