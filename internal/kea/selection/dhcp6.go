// SPDX-License-Identifier: Apache-2.0

package selection

import (
	"net/netip"
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
)

// solicit predicts the response to a SOLICIT with one IA_NA and one IA_PD.
func (r *request) solicit() Prediction {
	out := r.addresses6()
	for i := range out {
		out[i].Prefix = r.reservedPrefix(out[i].SubnetID)
	}
	return out
}

// addresses6 predicts the IA_NA (allocateLeases6).
func (r *request) addresses6() Prediction {
	leases := r.leases6()
	if o, ok := r.reservedInSubnet(leases); ok {
		return Prediction{o}
	}
	if o, ok := r.reservedGlobally(leases); ok {
		return Prediction{o}
	}
	var out Prediction
	for _, l := range leases {
		if o, ok := r.keeps(l.IPAddress); ok {
			out = append(out, o)
		}
	}
	if out == nil {
		return r.fromPools()
	}
	return out
}

// leases6 returns the client's leases, even expired ones, in the order of the subnets.
func (r *request) leases6() []kea.Lease {
	var out []kea.Lease
	for _, sub := range r.Subnets {
		for _, l := range r.Leases {
			if l.SubnetID == sub.ID && l.BelongsTo(r.client.Identifier(kea.TypeDUID)) && l.IAID == r.client.IAID {
				out = append(out, l)
			}
		}
	}
	return out
}

// reservedInSubnet returns the outcome if a subnet's host gives the client an address
// (allocateReservedLeases6). Even an expired lease of another client blocks the address.
func (r *request) reservedInSubnet(leases []kea.Lease) (Outcome, bool) {
	for _, l := range leases {
		if h := r.found[l.SubnetID]; h != nil && h.HasAddress(l.IPAddress) {
			return r.offer(r.ring(l.SubnetID)[0], l.IPAddress), true
		}
	}
	for _, sub := range r.Subnets {
		for _, a := range addressesOf(r.found[sub.ID]) {
			if sub.Honors(a) && r.leaseOf(a) == nil {
				return r.offer(sub, a), true
			}
		}
	}
	return Outcome{}, false
}

// reservedGlobally returns the outcome if the global host gives the client an address
// (allocateGlobalReservedLeases6).
func (r *request) reservedGlobally(leases []kea.Lease) (Outcome, bool) {
	if !r.Subnets[0].Global {
		return Outcome{}, false
	}
	addresses := addressesOf(r.found[globalID])
	for _, l := range leases {
		if slices.Contains(addresses, l.IPAddress) {
			return r.offer(r.ring(l.SubnetID)[0], l.IPAddress), true
		}
	}
	for _, a := range addresses {
		for _, sub := range r.Subnets {
			if sub.Prefix.Contains(a) && r.leaseOf(a) == nil {
				return r.offer(sub, a), true
			}
		}
	}
	return Outcome{}, false
}

// reservedPrefix returns the first reserved prefix, starting at the subnet of the client's address.
// It assumes that no prefix is leased to another client.
func (r *request) reservedPrefix(from uint32) kea.DelegatedPrefix {
	ring := r.ring(from)
	hosts := make([]*kea.Reservation, 0, len(ring)+1)
	for _, sub := range ring {
		hosts = append(hosts, r.found[sub.ID])
	}
	if ring[0].Global {
		hosts = append(hosts, r.found[globalID])
	}
	for _, h := range hosts {
		if h != nil && len(h.DelegatedPrefixes()) > 0 {
			return h.DelegatedPrefixes()[0]
		}
	}
	return kea.DelegatedPrefix{}
}

func addressesOf(h *kea.Reservation) []netip.Addr {
	if h == nil {
		return nil
	}
	return h.Addresses()
}
