// SPDX-License-Identifier: Apache-2.0

package decide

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
// so it always withdraws. kea-dhcp6 also keeps a host in memory whose address it has refused. If the
// provider cannot remove that host at once, the address is withdrawn in the same way.

// tentativeIn returns the addresses of a host that the resource wrote but has not published.
func tentativeIn(r *kea.Reservation, desired Desired, owner ownership.Owner) []netip.Addr {
	if r == nil || !desired.Past.MayWithdraw || hasExactly(r, desired.Past.Published) {
		return nil
	}
	if marker, _ := ownership.OwnerOf(r); marker != owner {
		return nil
	}
	published := desired.Past.Published
	return slices.DeleteFunc(r.Addresses(), func(a netip.Addr) bool { return slices.Contains(published, a) })
}

// isTentative reports whether a host has an address that the resource wrote but has not published.
func isTentative(r *kea.Reservation, desired Desired, owner ownership.Owner) bool {
	return len(tentativeIn(r, desired, owner)) > 0
}

// TentativeAddresses returns the addresses that the resource wrote but has not published, on the
// first server that has any.
func TentativeAddresses(views []View, desired Desired, owner ownership.Owner) []netip.Addr {
	for _, v := range views {
		if tentative := tentativeIn(v.Host, desired, owner); v.Primary && len(tentative) > 0 {
			return tentative
		}
	}
	return nil
}

// IsAllocated reports whether the provider chose an address, so that another free address would do.
func IsAllocated(views []View, desired Desired, address netip.Addr) bool {
	if desired.Allocation == nil || len(desired.Addresses) > 0 {
		return false
	}
	lease := leaseInUse(views)
	comesFromLease := lease != nil && lease.IPAddress == address
	return !comesFromLease
}

// contestedAddress returns a tentative address that the resource must give up, or the zero Addr. A
// lease of another device contests only an allocated address; for any other address, the device
// waits for the lease to end.
func (s *situation) contestedAddress() netip.Addr {
	for _, a := range TentativeAddresses(s.allViews, s.desired, s.owner) {
		if !slices.Contains(s.addresses, a) {
			continue
		}
		if slices.ContainsFunc(s.servers, func(server serverViews) bool { return server.isTaken(a) }) {
			return a
		}
		if !IsAllocated(s.allViews, s.desired, a) {
			continue
		}
		// Another resource can publish the address, and lose its host, while this resource's add is delayed.
		if s.occupant() != nil || s.publisherOf(a) != "" {
			return a
		}
	}
	return netip.Addr{}
}

// checkContested finds a tentative address that another device has too.
func checkContested(s *situation) *finding {
	if !s.contested.IsValid() {
		return nil
	}
	f := &finding{state: Pending, message: "another device got " + s.contested.String() + " at the same time"}
	for _, c := range s.changes {
		if slices.Contains(tentativeIn(c.server.primary.Host, s.desired, s.owner), s.contested) {
			f.steps = append(f.steps, s.withdrawal(c))
		}
	}
	if len(f.steps) == 0 {
		return nil // Only an unreachable server has the address.
	}
	return f
}

// withdrawal returns the step that takes the tentative addresses from the device on one server. The
// host is removed only if that loses nothing: a published address is restored, and fields that the
// resource does not manage are kept.
func (s *situation) withdrawal(c change) Step {
	v := c.server.primary
	step := Step{Server: v.Server, Store: v.Store, Action: Remove, Want: *v.Host, Withdraw: true}
	if len(s.desired.Past.Published) == 0 && s.managesAll(c) {
		return step
	}
	step.Action = Update
	step.Want = c.want
	step.Old = new(v.Host.Clone())
	isTaken := func(a netip.Addr) bool { return c.server.isTaken(a) }
	stillFree := slices.DeleteFunc(slices.Clone(s.desired.Past.Published), isTaken)
	step.Want.SetAddresses(stillFree...)
	return step
}

// withoutContested returns a reservation as it will be after the withdrawal, so that a contested
// address is never published.
func withoutContested(r *kea.Reservation, desired Desired) *kea.Reservation {
	if len(desired.Past.Published) == 0 {
		return nil
	}
	out := r.Clone()
	out.SetAddresses(desired.Past.Published...)
	return &out
}

// managesAll reports whether the resource manages every field of a reservation, so that removing the
// reservation loses nothing.
func (s *situation) managesAll(c change) bool {
	managed := s.withHidden(kea.Reservation{}, c.server)
	managed = merged(managed, c.want.SubnetID, s.addresses, s.desired, s.owner)
	hasForeignData := len(c.want.UserContext) != len(managed.UserContext) || len(c.want.Extra) > 0
	return Same(managed, c.want) && !hasForeignData
}
