// SPDX-License-Identifier: Apache-2.0

package selection

import (
	"cmp"
	"net/netip"
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
)

// solicit predicts the response to a SOLICIT with one IA_NA and one IA_PD.
func (r *request) solicit() Prediction {
	var leases, reversed []kea.Lease
	for _, sub := range r.Subnets {
		own := slices.DeleteFunc(slices.Clone(r.Leases), func(l kea.Lease) bool {
			return l.SubnetID != sub.ID || !l.BelongsTo(r.client.Identifier(kea.TypeDUID)) || l.IAID != r.client.IAID
		})
		leases = append(leases, own...)
		slices.Reverse(own)
		reversed = append(reversed, own...)
	}
	// Kea does not reveal the order of the client's leases within a subnet.
	out := r.solicitWith(leases)
	for _, o := range r.solicitWith(reversed) {
		if o.Address != out[0].Address {
			out = append(out, o)
		}
	}
	return out
}

// solicitation is the state of Kea while it allocates for a SOLICIT (ClientContext6).
type solicitation struct {
	*request
	// current starts as the selected subnet. Only a new lease changes it; an existing lease does not.
	current Subnet
	// host is the first subnet host that supplies an address or a prefix, or nil.
	host *kea.Reservation
}

// solicitWith predicts the response for a client with leases in any state (allocateLeases6).
func (r *request) solicitWith(leases []kea.Lease) Prediction {
	s := solicitation{request: r, current: r.Subnets[0]}
	var fresh Outcome
	if !s.hasReservedLease(leases) {
		fresh = s.allocateReserved(leases)
	}
	leases = slices.DeleteFunc(slices.Clone(leases), func(l kea.Lease) bool { return !s.mayKeep(l) })
	// Kea offers the first remaining lease. For a client with a host, it deletes unreserved leases
	// until one lease remains (removeNonreservedLeases6).
	for i, l := range leases {
		isLastResort := i == len(leases)-1 && !fresh.Served()
		if len(r.found) == 0 || s.reserved(l) || isLastResort {
			return Prediction{s.finish(Outcome{SubnetID: l.SubnetID, Address: l.IPAddress})}
		}
	}
	if fresh.Served() {
		return Prediction{s.finish(fresh)}
	}
	out := r.fromPools()
	for i, o := range out {
		if o.Served() {
			s.current = r.ring(o.SubnetID)[0]
			out[i] = s.finish(o)
		}
	}
	return out
}

// hasReservedLease reports whether a subnet host reserves one of the leases, and selects that host.
// Released leases have no lifetime and do not count.
func (s *solicitation) hasReservedLease(leases []kea.Lease) bool {
	for _, l := range leases {
		if h := s.found[l.SubnetID]; l.ValidLifetime > 0 && reserves(h, l.IPAddress) {
			s.host = h
			return true
		}
	}
	return false
}

// allocateReserved returns the outcome for a reserved address without a lease, or the zero value. Even
// an expired lease blocks an address (allocateReservedLeases6, allocateGlobalReservedLeases6).
func (s *solicitation) allocateReserved(leases []kea.Lease) Outcome {
	for _, sub := range s.Subnets {
		for _, a := range addressesOf(s.found[sub.ID]) {
			if sub.Honors(a) && s.leaseOf(a) == nil {
				s.current = sub
				s.host = s.found[sub.ID]
				return Outcome{SubnetID: sub.ID, Address: a}
			}
		}
	}
	global := s.globalHost()
	if slices.ContainsFunc(leases, func(l kea.Lease) bool { return l.ValidLifetime > 0 && reserves(global, l.IPAddress) }) {
		return Outcome{}
	}
	for _, a := range addressesOf(global) {
		for _, sub := range s.Subnets {
			if sub.Prefix.Contains(a) && s.leaseOf(a) == nil {
				s.current = sub
				return Outcome{SubnetID: sub.ID, Address: a}
			}
		}
	}
	return Outcome{}
}

// mayKeep reports whether a lease of the client survives removeNonmatchingReservedLeases6. Kea looks
// for other clients' hosts only in the current subnet, and ignores reservations-out-of-pool.
func (s *solicitation) mayKeep(l kea.Lease) bool {
	_, open := s.openSubnetOf(l.IPAddress)
	if !s.current.InSubnet && !s.current.Global {
		return open
	}
	if s.reserved(l) {
		return true
	}
	reservesAddress := func(h kea.Reservation) bool { return h.SubnetID == s.current.ID && h.HasAddress(l.IPAddress) }
	return open && !slices.ContainsFunc(s.Hosts, reservesAddress)
}

// reserved reports whether a lease's address is reserved for the client.
func (s *solicitation) reserved(l kea.Lease) bool {
	return reserves(s.found[l.SubnetID], l.IPAddress) || reserves(s.globalHost(), l.IPAddress)
}

func (s *solicitation) globalHost() *kea.Reservation {
	if !s.current.Global {
		return nil
	}
	return s.found[globalID]
}

// finish adds the reserved prefix and the host in use to an outcome. It assumes that no reserved prefix
// is leased, and that no prefix comes from a pool.
func (s *solicitation) finish(o Outcome) Outcome {
	o.Host = cmp.Or(s.host, s.hostIn(s.current))
	for _, sub := range s.ring(s.current.ID) {
		if h := s.found[sub.ID]; h != nil && len(h.DelegatedPrefixes()) > 0 {
			o.Host = cmp.Or(s.host, h)
			o.Prefix = h.DelegatedPrefixes()[0]
			return o
		}
	}
	if h := s.globalHost(); h != nil && len(h.DelegatedPrefixes()) > 0 {
		o.Prefix = h.DelegatedPrefixes()[0]
	}
	return o
}

func reserves(h *kea.Reservation, a netip.Addr) bool { return h != nil && h.HasAddress(a) }

func addressesOf(h *kea.Reservation) []netip.Addr {
	if h == nil {
		return nil
	}
	return h.Addresses()
}
