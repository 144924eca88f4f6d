// SPDX-License-Identifier: Apache-2.0

package mirror_test

import (
	"testing"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers/allocation"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

func TestUseOfAddress(t *testing.T) {
	inSubnet := func(id uint32) func(*kea.Reservation) { return func(r *kea.Reservation) { r.SubnetID = id } }
	c := content{
		subnets: []kea.Subnet{subnet1, subnet2},
		memory: []kea.Reservation{
			host(mac1, ip(1)),
			host(mac1, ip(3), inSubnet(mirror.GlobalSubnetID)),
			host(mac1, ip(4), inSubnet(subnet2.ID)),
		},
		database: []kea.Reservation{host(mac2, ip(2)), host(mac3, ip(5), ownedBy(me))},
		leases: []kea.Lease{
			lease(mac1, ip(1), noon), lease(mac2, ip(6), noon.Add(time.Hour)), lease(mac3, ip(7), noon),
			lease(kea.Identifier{}, ip(8), noon, state(kea.LeaseStateDeclined)),
			lease(mac1, ip(9), noon, state(kea.LeaseStateReleased)), lease(mac1, ip(10), noon, state(kea.LeaseStateExpiredReclaimed)),
		},
	}
	m := withSnapshot(c, inDatabase)
	c.database = c.database[:1]
	takeSnapshot(m, c, inDatabase, noon.Add(time.Minute))
	use := m.Use("kea1", subnet1.ID, noon.Add(90*time.Minute))
	for name, c := range map[string]struct {
		address byte
		want    allocation.Use
	}{
		"ReservedAndLeased": {1, allocation.Reserved},
		"InDatabase":        {2, allocation.Reserved},
		"Global":            {3, allocation.Reserved},
		"InOtherSubnet":     {4, allocation.Unused},
		"LostByKea":         {5, allocation.Reserved},
		"Leased":            {6, allocation.Leased},
		"ExpiredSinceRead":  {7, allocation.Expired},
		"Declined":          {8, allocation.Leased},
		"Released":          {9, allocation.Expired},
		"Reclaimed":         {10, allocation.Expired},
	} {
		if got := use(ip(c.address)); got != c.want {
			t.Errorf("%s: the use is %d, want %d", name, got, c.want)
		}
	}
}
