// SPDX-License-Identifier: Apache-2.0

package expand

import (
	"slices"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"

	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/kea"
)

// addLeases finds the DHCPv6 leases of an attachment's interfaces. A lease belongs to the interface
// whose DHCPv4 client-id contains the lease's DUID and IAID, or else to the interface whose hardware
// address it shows. The DUID alone suffices only for a single interface, because all interfaces of a
// machine usually send the same DUID.
func (s *IPv6Situation) addLeases(from IPv6Source, at *Target, macs []kea.Identifier) {
	ipv4Leases := func(device kea.Identifier) []kea.Lease {
		if s.ipv4Target == nil {
			return nil
		}
		return from.Leases(s.ipv4Target, device)
	}
	s.Leases = map[kea.Identifier][]kea.Lease{}
	s.ambiguous = map[kea.Identifier]bool{}
	s.reservedByDUID = map[kea.Identifier]bool{}
	for _, mac := range macs {
		own := ipv4Leases(mac)
		all := from.Leases(at, mac)
		for _, l := range own {
			if duid := l.Identifier(kea.TypeDUID); !duid.IsZero() {
				all = append(all, from.Leases(at, duid)...)
			}
		}
		mayBelongToOtherInterface := func(l kea.Lease) bool {
			if slices.ContainsFunc(own, l.IsNamedBy) {
				return false
			}
			if len(macs) > 1 && !l.BelongsTo(mac) {
				return true
			}
			// The DHCPv4 client-id of another interface may name the lease.
			return slices.ContainsFunc(ipv4Leases(l.Identifier(kea.TypeDUID)), l.IsNamedBy)
		}
		leases := slices.DeleteFunc(all, mayBelongToOtherInterface)
		if len(leases) == 0 {
			continue
		}
		kea.SortByUse(leases, from.Configuration(at), own...)
		s.Leases[mac] = leases
		used := leases[0]

		findsOtherInterface := len(leases) < len(all)
		mayShareDUID := len(macs) > 1 && !used.BelongsTo(mac)
		hasUnusedLease := slices.ContainsFunc(leases, func(l kea.Lease) bool {
			return l.DUID != used.DUID && l.BelongsTo(leasedAs(used, mac))
		})
		s.ambiguous[mac] = findsOtherInterface || mayShareDUID || hasUnusedLease
		s.reservedByDUID[mac] = from.IsUnowned(at, used.Identifier(kea.TypeDUID)) && !from.IsUnowned(at, mac)
	}
}

// leasedAs returns the identifier by which kea-dhcp6 would honor a reservation for the interface that
// has a lease.
func leasedAs(l kea.Lease, mac kea.Identifier) kea.Identifier {
	if l.BelongsTo(mac) {
		return mac
	}
	return l.Identifier(kea.TypeDUID)
}

// newIdentifier returns the identifier for a new reservation of an interface, or the zero value if the
// leases reveal none that the interface can use. A reservation by MAC address would hide or replace an
// existing reservation or KeaReservation6 of the lease's DUID, so that DUID takes precedence.
func (s *Situation) newIdentifier(mac kea.Identifier) kea.Identifier {
	leases := s.IPv6.Leases[mac]
	if len(leases) == 0 || !s.DUIDHolder(mac).IsZero() {
		return kea.Identifier{}
	}
	duid := leases[0].Identifier(kea.TypeDUID)
	namesDUID := func(r Child) bool {
		if HWAddressOf(r) != mac || IdentifierOf(r) != duid {
			return false
		}
		return !meta.WasDeleted(r) && PastOf(r).Obstacle != decide.OtherOwner
	}
	if s.IPv6.reservedByDUID[mac] || slices.ContainsFunc(slices.Concat(s.Owned, s.Orphans), namesDUID) {
		return duid
	}
	return leasedAs(leases[0], mac)
}

// DUIDHolder returns the other interface that gets the reservation for an interface's DUID, or the zero
// value. Kea stores one reservation per DUID and subnet. An interface that has an address takes
// precedence, and then the first one in the spec.
func (s *Situation) DUIDHolder(mac kea.Identifier) kea.Identifier {
	leases := s.IPv6.Leases[mac]
	if len(leases) == 0 || leases[0].BelongsTo(mac) {
		return kea.Identifier{}
	}
	duid := leases[0].Identifier(kea.TypeDUID)
	var holder kea.Identifier
	for _, m := range s.Attachment().MACs() {
		sendsDUID := len(s.IPv6.Leases[m]) > 0 && s.IPv6.Leases[m][0].BelongsTo(duid)
		hasAddressForDUID := func(r Child) bool {
			if HWAddressOf(r) != m || !ownsAddress(r) {
				return false
			}
			return sendsDUID || IdentifierOf(r) == duid
		}
		if slices.ContainsFunc(s.Owned, hasAddressForDUID) {
			holder = m
			break
		}
		if sendsDUID && holder.IsZero() {
			holder = m
		}
	}
	if holder == mac {
		return kea.Identifier{}
	}
	return holder
}

// LeaseOf returns the leased address of a KeaReservation6's interface, or "". If the reservation does
// not apply to that lease, other is the lease's identifier. The KeaReservation6's status does not
// suffice, because it shows a lease of its identifier on any interface, chosen without the DHCPv4 leases.
func (s *Situation) LeaseOf(r Child) (address string, other kea.Identifier) {
	mac := HWAddressOf(r)
	in := AddressesOf(r)
	isReported := func(l kea.Lease) bool { return l.IPAddress.String() == in.Lease }
	for _, l := range s.IPv6.Leases[mac] {
		address := l.IPAddress.String()
		if !IsInside(address, in.Subnet) {
			continue
		}
		switch {
		case l.BelongsTo(IdentifierOf(r)) || slices.Contains(in.Reserved, address):
			return address, kea.Identifier{}
		case in.Lease == "" || !l.BelongsTo(mac): // The firmware's lease does not displace an active lease.
			return address, leasedAs(l, mac)
		}
	}
	for _, leases := range s.IPv6.Leases {
		if slices.ContainsFunc(leases, isReported) {
			return "", kea.Identifier{}
		}
	}
	return in.Lease, kea.Identifier{}
}
