// SPDX-License-Identifier: Apache-2.0

package decide

import (
	"net/netip"
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/selection"
)

// A predictor calls selection.Predict for one client of the device and one server.
type predictor struct {
	site   selection.Site
	client selection.Client
	// subnet and device identify the desired reservation.
	subnet selection.Subnet
	device kea.Identifier
}

// predictors returns a predictor for each client of a device; nil if the server's configuration is unknown.
// In a shared network, the device's relay may select any subnet, which can change the reservation that
// Kea uses. Each selection that can make a difference therefore has its own predictors.
func (s serverViews) predictors(device kea.Identifier) (out []predictor) {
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
			out = append(out, predictor{site: site, client: c, subnet: m.Site.Subnets[0], device: device})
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

func (p predictor) predict() selection.Prediction { return selection.Predict(p.site, p.client) }

// with returns a predictor for the state after a write of the desired reservation.
func (p predictor) with(host kea.Reservation) predictor {
	p.site = p.site.With(host)
	return p
}

// without returns a predictor for the state after a deletion of the desired reservation.
func (p predictor) without() predictor {
	p.site = p.site.Without(p.subnet.ID, p.device)
	return p
}

// unobstructed returns a predictor for the state after the leases of all other clients have ended. LeaseConfirmed
// reports a lease that is in the way.
func (p predictor) unobstructed() predictor {
	p.site.Leases = slices.DeleteFunc(slices.Clone(p.site.Leases), func(l kea.Lease) bool { return !p.client.OwnsLease(l) })
	return p
}

// withoutLease returns a predictor for the state after the lease of an address has been deleted.
func (p predictor) withoutLease(a netip.Addr) predictor {
	p.site.Leases = slices.DeleteFunc(slices.Clone(p.site.Leases), func(l kea.Lease) bool { return l.IPAddress == a })
	return p
}

// isOther reports whether a host is a reservation other than the desired one.
func (p predictor) isOther(h *kea.Reservation) bool {
	return h != nil && (h.SubnetID != p.subnet.ID || h.Identifier != p.device)
}

// isOtherOfClient reports whether a host is a reservation other than the desired one that matches the client.
func (p predictor) isOtherOfClient(h *kea.Reservation) bool {
	return p.isOther(h) && slices.Contains(p.client.Identifiers, h.Identifier)
}

// reservedByOther returns an address that the client gets from a reservation other than the desired one,
// and that reservation. It returns nil if there is none.
func (p predictor) reservedByOther() (netip.Addr, *kea.Reservation) {
	for _, o := range p.predict() {
		if o.Host != nil && o.Host.HasAddress(o.Address) && !p.isOther(o.Host) {
			continue // The address comes from the desired reservation.
		}
		for i := range p.site.Hosts {
			h := &p.site.Hosts[i]
			applies := h.SubnetID != 0 || p.subnet.Global || h == o.Host
			if applies && h.HasAddress(o.Address) && p.isOtherOfClient(h) {
				return o.Address, h
			}
		}
	}
	return netip.Addr{}, nil
}

// hiddenBy returns the other reservations whose settings the client gets now, but not after a write.
func (p predictor) hiddenBy(host kea.Reservation) (out []*kea.Reservation) {
	after := p.with(host).predict()
	for _, before := range p.predict() {
		if !p.isOther(before.Host) {
			continue
		}
		stillUsesOther := func(o selection.Outcome) bool { return o.SubnetID == before.SubnetID && p.isOther(o.Host) }
		if after.Uses(host.SubnetID, host.Identifier) && !slices.ContainsFunc(after, stillUsesOther) {
			out = append(out, before.Host)
		}
	}
	return out
}

// otherHost returns another reservation in a subnet that matches the client, or nil.
func (p predictor) otherHost() *kea.Reservation {
	for i := range p.site.Hosts {
		if h := &p.site.Hosts[i]; h.SubnetID != 0 && p.isOtherOfClient(h) {
			return h
		}
	}
	return nil
}

// canLease reports whether the client can get a lease in the subnet of the desired reservation.
func (p predictor) canLease() bool {
	return slices.ContainsFunc(p.predict(), func(o selection.Outcome) bool { return o.SubnetID == p.subnet.ID && o.Served() })
}

// gets reports whether the client is certain to get one of the addresses.
func (p predictor) gets(addresses []netip.Addr) bool {
	for _, o := range p.predict() {
		if !slices.Contains(addresses, o.Address) {
			return false
		}
	}
	return true
}

// addresses returns the addresses that the client may get; nil if it may get a new pool address or none.
func (p predictor) addresses() (out []netip.Addr) {
	for _, o := range p.predict() {
		if !o.Address.IsValid() {
			return nil
		}
		out = append(out, o.Address)
	}
	return out
}

// keepsAnswer reports whether a client that is served stays served after a write, at the same address if
// it has one.
func (p predictor) keepsAnswer(host kea.Reservation) bool {
	after := p.with(host)
	before := p.predict()
	if !before.Served() {
		return true
	}
	if current := p.addresses(); current != nil {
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
func (p predictor) closesPool(host kea.Reservation) bool {
	var open []kea.Pool
	for _, o := range p.with(host).predict() {
		open = append(open, o.Pools...)
	}
	isClosed := func(pool kea.Pool) bool { return !slices.Contains(open, pool) }
	return slices.ContainsFunc(p.predict(), func(o selection.Outcome) bool { return slices.ContainsFunc(o.Pools, isClosed) })
}

// runsAt returns the address that the client has leased and would keep, or the zero Addr.
func (p predictor) runsAt() netip.Addr {
	for _, l := range p.site.Leases {
		if l.Active(p.site.Now) && p.client.OwnsLease(l) && p.gets([]netip.Addr{l.IPAddress}) {
			return l.IPAddress
		}
	}
	return netip.Addr{}
}

// untilFree returns UntilLeaseEnds for the lease of an address, or "" if it has none.
func (p predictor) untilFree(command kea.LeaseCommand, addresses ...netip.Addr) string {
	for _, l := range p.site.Leases {
		if slices.Contains(addresses, l.IPAddress) {
			return " " + UntilLeaseEnds(l, command)
		}
	}
	return ""
}

// silenced reports whether the desired reservation, as Kea has it, leaves the client without an answer.
func (p predictor) silenced() bool {
	return !p.unobstructed().predict().Served() && p.without().predict().Served()
}

// addressesOfOther returns the addresses in the subnet that another reservation gives the device. The
// device keeps them if the desired reservation hides that reservation.
func addressesOfOther(servers []serverViews, device kea.Identifier) []netip.Addr {
	for _, server := range servers {
		for _, p := range server.predictors(device) {
			if p.silenced() {
				p = p.without()
			}
			if a, h := p.reservedByOther(); p.subnet.Prefix.Contains(a) {
				return slices.DeleteFunc(h.Addresses(), func(a netip.Addr) bool { return !p.subnet.Prefix.Contains(a) })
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
		for _, p := range server.predictors(device) {
			if all := p.addresses(); all != nil {
				return all[0]
			}
		}
	}
	return netip.Addr{}
}
