// SPDX-License-Identifier: Apache-2.0

package decide

import (
	"net/netip"
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/selection"
)

// A forecast predicts what one client of the device gets from one server.
type forecast struct {
	site   selection.Site
	client selection.Client
	// subnet and device identify the desired reservation.
	subnet selection.Subnet
	device kea.Identifier
}

// forecasts returns a forecast for each client of a device; nil if the server's configuration is unknown.
// In a shared network, the device's relay may select any subnet, which can change the reservation that
// Kea uses. Each selection that can make a difference therefore has its own forecasts.
func (s serverViews) forecasts(device kea.Identifier) (out []forecast) {
	m := s.primary.Machine
	if m == nil {
		return nil
	}
	sites := []selection.Site{m.Site}
	ignoresSubnetHosts := func(sub selection.Subnet) bool { return !sub.InSubnet }
	if s.hasOtherHosts(device) || slices.ContainsFunc(m.Site.Subnets, ignoresSubnetHosts) {
		sites = m.Site.Selections()
	}
	for _, site := range sites {
		for _, c := range m.Clients {
			out = append(out, forecast{site: site, client: c, subnet: m.Site.Subnets[0], device: device})
		}
	}
	return out
}

// hasOtherHosts reports whether any reservation but the desired one concerns the device. Most devices
// have none, and need no prediction of what is hidden.
func (s serverViews) hasOtherHosts(device kea.Identifier) bool {
	m := s.primary.Machine
	return m != nil && slices.ContainsFunc(m.Site.Hosts, func(h kea.Reservation) bool {
		return h.SubnetID != s.primary.Subnet.ID || h.Identifier != device
	})
}

func (f forecast) predict() selection.Prediction { return selection.Predict(f.site, f.client) }

// with returns the forecast after a write of the desired reservation.
func (f forecast) with(host kea.Reservation) forecast {
	f.site = f.site.With(host)
	return f
}

// without returns the forecast after a deletion of the desired reservation.
func (f forecast) without() forecast {
	f.site = f.site.Without(f.subnet.ID, f.device)
	return f
}

// unobstructed returns the forecast after the leases of all other clients have ended. LeaseConfirmed
// reports a lease that is in the way.
func (f forecast) unobstructed() forecast {
	f.site.Leases = slices.DeleteFunc(slices.Clone(f.site.Leases), func(l kea.Lease) bool { return !f.client.OwnsLease(l) })
	return f
}

// withoutLease returns the forecast after the lease of an address has been deleted.
func (f forecast) withoutLease(a netip.Addr) forecast {
	f.site.Leases = slices.DeleteFunc(slices.Clone(f.site.Leases), func(l kea.Lease) bool { return l.IPAddress == a })
	return f
}

// isOther reports whether a host is a reservation other than the desired one.
func (f forecast) isOther(h *kea.Reservation) bool {
	return h != nil && (h.SubnetID != f.subnet.ID || h.Identifier != f.device)
}

// isOtherOfClient reports whether a host is a reservation other than the desired one that matches the client.
func (f forecast) isOtherOfClient(h *kea.Reservation) bool {
	return f.isOther(h) && slices.Contains(f.client.Identifiers, h.Identifier)
}

// reservedByOther returns an address that the client gets from a reservation other than the desired one,
// and that reservation. It returns nil if there is none.
func (f forecast) reservedByOther() (netip.Addr, *kea.Reservation) {
	for _, o := range f.predict() {
		if o.Host != nil && o.Host.HasAddress(o.Address) && !f.isOther(o.Host) {
			continue // The address comes from the desired reservation.
		}
		for i := range f.site.Hosts {
			h := &f.site.Hosts[i]
			applies := h.SubnetID != 0 || f.subnet.Global || h == o.Host
			if applies && h.HasAddress(o.Address) && f.isOtherOfClient(h) {
				return o.Address, h
			}
		}
	}
	return netip.Addr{}, nil
}

// hiddenBy returns the other reservations whose settings the client gets now, but not after a write.
func (f forecast) hiddenBy(host kea.Reservation) (out []*kea.Reservation) {
	after := f.with(host).predict()
	for _, before := range f.predict() {
		if !f.isOther(before.Host) {
			continue
		}
		stillUsesOther := func(o selection.Outcome) bool { return o.SubnetID == before.SubnetID && f.isOther(o.Host) }
		if after.Uses(host.SubnetID, host.Identifier) && !slices.ContainsFunc(after, stillUsesOther) {
			out = append(out, before.Host)
		}
	}
	return out
}

// otherHost returns another reservation in a subnet that matches the client, or nil.
func (f forecast) otherHost() *kea.Reservation {
	for i := range f.site.Hosts {
		if h := &f.site.Hosts[i]; h.SubnetID != 0 && f.isOtherOfClient(h) {
			return h
		}
	}
	return nil
}

// canLease reports whether the client can get a lease in the subnet of the desired reservation.
func (f forecast) canLease() bool {
	return slices.ContainsFunc(f.predict(), func(o selection.Outcome) bool { return o.SubnetID == f.subnet.ID && o.Served() })
}

// gets reports whether the client is certain to get one of the addresses.
func (f forecast) gets(addresses []netip.Addr) bool {
	for _, o := range f.predict() {
		if !slices.Contains(addresses, o.Address) {
			return false
		}
	}
	return true
}

// addresses returns the addresses that the client may get; nil if it may get a new pool address or none.
func (f forecast) addresses() (out []netip.Addr) {
	for _, o := range f.predict() {
		if !o.Address.IsValid() {
			return nil
		}
		out = append(out, o.Address)
	}
	return out
}

// keepsAnswer reports whether a client that is served stays served after a write, at the same address if
// it has one.
func (f forecast) keepsAnswer(host kea.Reservation) bool {
	after := f.with(host)
	before := f.predict()
	if !before.Served() {
		return true
	}
	if current := f.addresses(); current != nil {
		return after.gets(current)
	}
	later := after.predict()
	if !later.Served() {
		return false
	}
	for _, earlier := range before {
		sameAddress := func(o selection.Outcome) bool { return o.Address == earlier.Address }
		if earlier.Address.IsValid() && !slices.ContainsFunc(later, sameAddress) {
			return false
		}
	}
	return true
}

// closesPool reports whether a write shuts the client out of a pool.
func (f forecast) closesPool(host kea.Reservation) bool {
	var open []kea.Pool
	for _, o := range f.with(host).predict() {
		open = append(open, o.Pools...)
	}
	isClosed := func(p kea.Pool) bool { return !slices.Contains(open, p) }
	return slices.ContainsFunc(f.predict(), func(o selection.Outcome) bool { return slices.ContainsFunc(o.Pools, isClosed) })
}

// runsAt returns the address that the client has leased and would keep, or the zero Addr.
func (f forecast) runsAt() netip.Addr {
	for _, l := range f.site.Leases {
		if l.Active(f.site.Now) && f.client.OwnsLease(l) && f.gets([]netip.Addr{l.IPAddress}) {
			return l.IPAddress
		}
	}
	return netip.Addr{}
}

// untilFree returns UntilLeaseEnds for the lease of an address, or "" if it has none.
func (f forecast) untilFree(addresses ...netip.Addr) string {
	for _, l := range f.site.Leases {
		if slices.Contains(addresses, l.IPAddress) {
			return " " + UntilLeaseEnds(l)
		}
	}
	return ""
}

// silenced reports whether the desired reservation, as Kea has it, leaves the client without an answer.
func (f forecast) silenced() bool {
	return !f.unobstructed().predict().Served() && f.without().predict().Served()
}

// addressesOfOther returns the addresses in the subnet that another reservation gives the device. The
// device keeps them if the desired reservation hides that reservation.
func addressesOfOther(servers []serverViews, device kea.Identifier) []netip.Addr {
	for _, server := range servers {
		for _, f := range server.forecasts(device) {
			if f.silenced() {
				f = f.without()
			}
			if a, h := f.reservedByOther(); f.subnet.Prefix.Contains(a) {
				return slices.DeleteFunc(h.Addresses(), func(a netip.Addr) bool { return !f.subnet.Prefix.Contains(a) })
			}
		}
	}
	return nil
}

// InheritedAddress returns the address to reserve if only another reservation of the device determines
// it, and otherwise the zero Addr.
func InheritedAddress(views []View, desired Desired) netip.Addr {
	if len(desired.Addresses) > 0 {
		return netip.Addr{}
	}
	inherited := firstOf(addressesOfOther(byServer(views), desired.Device))
	if inherited == Address(views, desired) {
		return inherited
	}
	return netip.Addr{}
}

// PreviousAddress returns the address of an expired lease that Kea would give the device again, or the
// zero Addr.
func PreviousAddress(views []View, device kea.Identifier) netip.Addr {
	for _, server := range byServer(views) {
		for _, f := range server.forecasts(device) {
			if all := f.addresses(); all != nil {
				return all[0]
			}
		}
	}
	return netip.Addr{}
}
