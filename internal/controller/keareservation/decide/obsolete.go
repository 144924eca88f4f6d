// SPDX-License-Identifier: Apache-2.0

package decide

import (
	"net/netip"
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
)

// An administrator can delete a reservation and give its address to another host. The resource must then forget
// the address. Otherwise, it would restore the address after a restart of Kea, before the other host returns.

// obsolete returns the published addresses that another host has for good, or that are outside the prefix.
func obsolete(servers []serverViews, desired Desired) (out []netip.Addr) {
	for _, a := range desired.Past.Published {
		isReassigned := slices.ContainsFunc(servers, func(s serverViews) bool { return s.hasLastingHolder(a, desired.Others) })
		if isReassigned || isOutsidePrefix(a, servers, desired) {
			out = append(out, a)
		}
	}
	return out
}

// isOutsidePrefix reports whether both the spec's prefix and a server's subnet exclude an address. If a subnet ID
// gets a new prefix, a new resource can have seen such an address in its predecessor's reservation. The server's
// subnet alone does not decide, because its prefix may be a mistake that is reverted.
func isOutsidePrefix(a netip.Addr, servers []serverViews, desired Desired) bool {
	prefix := desired.Subnet.Prefix
	if !prefix.IsValid() || prefix.Contains(a) {
		return false
	}
	return slices.ContainsFunc(servers, func(s serverViews) bool { return !s.primary.Subnet.Prefix.Contains(a) })
}

// hasLastingHolder reports whether another host has an address, and no resource is about to move that host. After
// a restart, a host from Kea's file can have its former address for a moment.
func (s serverViews) hasLastingHolder(a netip.Addr, others Others) bool {
	holder := s.holder(a)
	if holder == nil {
		return false
	}
	if others.NamesDevice == nil || !others.NamesDevice(holder.Identifier) {
		return true
	}
	return others.NamesAddress != nil && others.NamesAddress(s.primary.Subnet.Prefix, a)
}

// WithoutGivenUp removes the addresses that the resource has given up from the tombstone in a view. These are
// reassigned addresses, and a tentative address whose withdrawal got no response. Restoring such an address would
// cause the conflict again.
func WithoutGivenUp(v View, desired Desired) View {
	if v.Tombstone == nil || !desired.Past.MayWithdraw {
		return v
	}
	isGivenUp := func(a netip.Addr) bool {
		return !slices.Contains(desired.Past.Published, a) && v.isUsedByAnother(a, desired)
	}
	if addresses := v.Tombstone.Addresses(); slices.ContainsFunc(addresses, isGivenUp) {
		v.Tombstone = new(v.Tombstone.Clone())
		v.Tombstone.SetAddresses(slices.DeleteFunc(slices.Clone(addresses), isGivenUp)...)
	}
	return v
}

// isUsedByAnother reports whether another device has reserved an address. For a first allocation, a lease
// suffices.
func (v *View) isUsedByAnother(a netip.Addr, desired Desired) bool {
	if v.holder(a) != nil {
		return true
	}
	if desired.Others.PublishedBy != nil && desired.Others.PublishedBy(v.Subnet, a) != "" {
		return true
	}
	isTentative := desired.Allocation != nil && len(desired.Past.Published) == 0
	return isTentative && slices.ContainsFunc(v.Occupants, func(l kea.Lease) bool { return l.IPAddress == a })
}
