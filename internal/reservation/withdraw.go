// SPDX-License-Identifier: Apache-2.0

package reservation

import (
	"net/netip"
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
)

// Kea does not always refuse a second reservation of an address: two servers that share a database
// both accept concurrent adds, and then neither device is served (contract test AddRace). A new
// address is therefore tentative until its holders have been read back. Of two concurrent writers,
// at least one sees the other. A writer that sees another host cannot know whether it was seen too,
// so it always withdraws.

// isTentative reports whether a host has an address that the resource wrote but has not published.
func isTentative(r *kea.Reservation, desired Desired, owner ownership.Owner) bool {
	if r == nil || !desired.MayWithdraw || !r.IPAddress.IsValid() || r.IPAddress == desired.Published {
		return false
	}
	marker, _ := ownership.OwnerOf(r)
	return marker == owner
}

// TentativeAddress returns the address that the resource wrote but has not published, or the zero
// Addr if there is none.
func TentativeAddress(views []View, desired Desired, owner ownership.Owner) netip.Addr {
	for _, v := range views {
		if v.Primary && isTentative(v.Host, desired, owner) {
			return v.Host.IPAddress
		}
	}
	return netip.Addr{}
}

// IsAllocated reports whether the provider chose an address, so that another free address would do.
func IsAllocated(views []View, desired Desired, address netip.Addr) bool {
	lease := newestLease(views)
	return desired.Allocation != nil && !desired.Address.IsValid() && (lease == nil || lease.IPAddress != address)
}

// isContested reports whether the resource must give up a tentative address. A lease of another
// device contests only an allocated address; for any other address, the device waits for the lease
// to end.
func (s *situation) isContested() bool {
	if !s.address.IsValid() || TentativeAddress(s.allViews, s.desired, s.owner) != s.address {
		return false
	}
	reserved := slices.ContainsFunc(s.servers, func(server serverViews) bool { return server.holder(s.address) != nil })
	return reserved || s.occupant() != nil && IsAllocated(s.allViews, s.desired, s.address)
}

// checkContested finds a tentative address that another device has too.
func checkContested(s *situation) *finding {
	if !s.contested {
		return nil
	}
	f := &finding{state: Pending, message: "another device got " + s.address.String() + " at the same time"}
	for _, c := range s.changes {
		if host := c.server.primary.Host; isTentative(host, s.desired, s.owner) && host.IPAddress == s.address {
			f.steps = append(f.steps, s.withdrawal(c))
		}
	}
	if len(f.steps) == 0 {
		return nil // Only an unreachable server has the address.
	}
	return f
}

// withdrawal returns the step that takes the tentative address from the device on one server. The
// host is removed only if that loses nothing: a published address is restored, and fields that the
// resource does not manage are kept.
func (s *situation) withdrawal(c change) Step {
	v := c.server.primary
	step := Step{Server: v.Server, Store: v.Store, Action: Remove, Want: *v.Host, Withdraw: true}
	managed := merged(kea.Reservation{}, v.Subnet.ID, s.address, s.desired, s.owner)
	if !s.desired.Published.IsValid() && Same(managed, c.want) && len(c.want.UserContext) == len(managed.UserContext) && len(c.want.Extra) == 0 {
		return step
	}
	step.Action, step.Want, step.Old = Update, c.want, new(v.Host.Clone())
	if step.Want.IPAddress = s.desired.Published; c.server.holder(s.desired.Published) != nil {
		step.Want.IPAddress = netip.Addr{}
	}
	return step
}

// withoutContested returns a reservation as it will be after the withdrawal, so that a contested
// address is never published.
func withoutContested(r *kea.Reservation, desired Desired) *kea.Reservation {
	if !desired.Published.IsValid() {
		return nil
	}
	out := r.Clone()
	out.IPAddress = desired.Published
	return &out
}
