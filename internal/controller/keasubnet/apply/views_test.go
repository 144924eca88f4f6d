// SPDX-License-Identifier: Apache-2.0

package apply

import (
	"net/netip"
	"testing"

	"github.com/vitistack/provider-kea/internal/controller/keasubnet/decide"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// TestLeftoversOfFormerCluster checks that a rebuilt cluster can create a subnet whose reservations
// have survived in a hosts database.
func TestLeftoversOfFormerCluster(t *testing.T) {
	desired := decide.Desired{Prefix: netip.MustParsePrefix("10.64.3.0/24"), Grant: ownership.Grant{FormerClusters: []string{"c0"}}}
	for cluster, want := range map[string]string{"c1": "", "c0": "", "c2": "1 reservation"} {
		host := mirror.HostContent{
			Addresses: []netip.Addr{netip.MustParseAddr("10.64.3.10")},
			Marked:    true,
			Owner:     ownership.Owner{Cluster: cluster, Resource: "web/vm"},
		}
		if got := describe(mirror.Content{Hosts: []mirror.HostContent{host}}, ownership.Owner{Cluster: "c1"}, desired); got != want {
			t.Errorf("a reservation of cluster %s is described as %q, want %q", cluster, got, want)
		}
	}
}
