// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"net/netip"
	"slices"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers/allocation"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// FullPools returns the pools of a subnet that had no free address at the last snapshot. The devices that wait
// for a lease in the subnet are notified when the result changes.
func (p *leasePoller) FullPools(subnetID uint32) []kea.Pool {
	full, known := p.fullPools.Load(subnetID)
	if !known {
		full, _ = p.fullPools.LoadOrStore(subnetID, p.findFullPools(subnetID))
	}
	return full.([]kea.Pool)
}

// findFullPools stops at the first free address of each pool, so the size of an IPv6 pool does not matter.
func (p *leasePoller) findFullPools(subnetID uint32) (full []kea.Pool) {
	layout, _ := p.mirror.Layout(p.name, subnetID)
	use := p.mirror.Use(p.name, subnetID, time.Now())
	isUnavailable := func(a netip.Addr) bool {
		if layout.ExcludesFirstLast && kea.IsFirstOrLast(a) {
			return true
		}
		return use(a) >= allocation.Leased
	}
	for _, pool := range layout.Pools {
		a := pool.Range.First
		for pool.Range.Contains(a) && isUnavailable(a) {
			a = a.Next()
		}
		if !pool.Range.Contains(a) {
			full = append(full, pool.Range)
		}
	}
	return full
}

// updateFullPools returns the waiting devices for which the result of FullPools has changed.
func (p *leasePoller) updateFullPools() (c mirror.Changes) {
	before := map[uint32][]kea.Pool{}
	for id, full := range p.fullPools.Range {
		before[id.(uint32)] = full.([]kea.Pool)
		p.fullPools.Delete(id)
	}
	for _, id := range p.awaiting.subnets() {
		if full, known := before[id]; !known || slices.Equal(full, p.FullPools(id)) {
			continue
		}
		for _, device := range p.awaiting.in(id) {
			c.Merge(mirror.TopicsChanged(mirror.DeviceTopic(device)))
		}
	}
	return c
}
