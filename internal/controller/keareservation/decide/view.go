// SPDX-License-Identifier: Apache-2.0

package decide

import (
	"cmp"
	"net/netip"
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// View is the mirror's view of one store for one resource. Its Former and Tombstone are nil if they belong to
// another resource.
type View struct {
	mirror.View

	// Unavailable means that the server is unreachable and the view shows its last known state.
	// Such a view gets no steps and blocks nothing.
	Unavailable bool
	// ForeignTombstone means that another resource's reservation of the device has disappeared from
	// Kea and may be about to be restored.
	ForeignTombstone bool
}

// wasRefused reports whether Kea did not accept a reservation. r may be nil.
func wasRefused(r *mirror.Refusal, want kea.Reservation) bool {
	isWant := func(refused kea.Reservation) bool { return len(differences(refused, want)) == 0 }
	return r != nil && (isWant(r.Want) || slices.ContainsFunc(r.Restored, isWant))
}

// hides reports whether this store takes precedence over the primary store. Kea searches its memory
// first (contract test Targets).
func (v *View) hides() bool { return !v.Primary && v.Store.Place == kea.TargetMemory }

// serverViews are the views of one server that has the subnet.
type serverViews struct {
	primary *View
	// copy is the other store; nil if the server has one store.
	copy *View
}

// firstWith returns the index of the first server whose primary store is store, or -1.
func firstWith(servers []serverViews, store kea.Store) int {
	return slices.IndexFunc(servers, func(s serverViews) bool { return s.primary.Store == store })
}

// byServer returns the views of each server that has the subnet, in their order.
func byServer(views []View) []serverViews {
	var out []serverViews
	for i := range views {
		if v := &views[i]; v.Primary && v.SubnetFound {
			out = append(out, serverViews{primary: v})
		}
	}
	for i := range out {
		for j := range views {
			if v := &views[j]; !v.Primary && v.Server == out[i].primary.Server {
				out[i].copy = v
			}
		}
	}
	return out
}

// hosts returns the device's reservations on the server, the primary store's first.
func (s serverViews) hosts() []*kea.Reservation {
	var out []*kea.Reservation
	if s.primary.Host != nil {
		out = append(out, s.primary.Host)
	}
	if s.copy != nil && s.copy.Host != nil {
		out = append(out, s.copy.Host)
	}
	return out
}

// hidingCopy returns the device's reservation in a store that Kea looks in before the primary one;
// nil if there is none.
func (s serverViews) hidingCopy() *kea.Reservation {
	if s.copy == nil || !s.copy.hides() {
		return nil
	}
	return s.copy.Host
}

// inForce returns the reservation that Kea uses; nil if there is none.
func (s serverViews) inForce() *kea.Reservation {
	if s.copy == nil || s.copy.Host == nil {
		return s.primary.Host
	}
	if s.primary.Host == nil {
		return s.copy.Host
	}
	if s.copy.hides() && s.copy.Host.IPAddress.IsValid() {
		return s.copy.Host
	}
	return s.primary.Host
}

// holder returns a host, other than the device, that has the address on the server.
func (s serverViews) holder(a netip.Addr) *kea.Reservation {
	if h := s.primary.holder(a); h != nil || s.copy == nil {
		return h
	}
	return s.copy.holder(a)
}

// isTaken reports whether another host has any of the addresses on the server.
func (s serverViews) isTaken(addresses ...netip.Addr) bool {
	return slices.ContainsFunc(addresses, func(a netip.Addr) bool { return s.holder(a) != nil })
}

func (v *View) holder(a netip.Addr) *kea.Reservation {
	for i := range v.Holders {
		if v.Holders[i].HasAddress(a) {
			return &v.Holders[i]
		}
	}
	return nil
}

// split separates the views of reachable servers from those of unreachable servers.
func split(views []View) (available, unavailable []View) {
	if !slices.ContainsFunc(views, func(v View) bool { return v.Unavailable }) {
		return views, nil
	}
	for _, v := range views {
		if v.Unavailable {
			unavailable = append(unavailable, v)
		} else {
			available = append(available, v)
		}
	}
	return available, unavailable
}

// Addresses returns the addresses to reserve. In order of precedence, these are the desired
// addresses, the addresses of the device's current or former reservation, those of a reservation that
// it hides, the address of the lease that it uses, or the offered address. It returns nil if there is
// none. Reachable servers take precedence over unreachable ones.
func Addresses(views []View, desired Desired) []netip.Addr {
	if promised := promisedAddresses(views, desired); promised != nil {
		return promised
	}
	if lease := leaseInUse(views); lease != nil {
		return []netip.Addr{lease.IPAddress}
	}
	return listOf(desired.Offer.Address)
}

// Address returns the first of Addresses, or the zero Addr.
func Address(views []View, desired Desired) netip.Addr {
	return firstOf(Addresses(views, desired))
}

// AddressComesFromLease reports whether only a lease determines the address to reserve.
func AddressComesFromLease(views []View, desired Desired) bool {
	return !promisedAddress(views, desired).IsValid() && leaseInUse(views) != nil
}

// NeedsLease reports whether the reservation has to wait for a lease, and a reachable server with
// the subnet can list its leases.
func NeedsLease(views []View, desired Desired) bool {
	available, _ := split(views)
	for _, s := range byServer(available) {
		if s.primary.Settings.LeasesKnown && !s.primary.Anonymous {
			return desired.Allocation == nil && !Address(views, desired).IsValid()
		}
	}
	return false
}

// promisedBy returns the addresses of the present or former reservation of the device; nil if there
// is none.
func (desired Desired) promisedBy(views []View) []netip.Addr {
	desired.Addresses = nil
	return promisedAddresses(views, desired)
}

// promisedAddress returns the first of promisedAddresses, or the zero Addr.
func promisedAddress(views []View, desired Desired) netip.Addr {
	return firstOf(promisedAddresses(views, desired))
}

func promisedAddresses(views []View, desired Desired) []netip.Addr {
	if len(desired.Addresses) > 0 {
		return desired.Addresses
	}
	available, unavailable := split(views)
	servers := append(byServer(available), byServer(unavailable)...)
	for _, s := range servers {
		if r := s.inForce(); r != nil && r.IPAddress.IsValid() {
			return r.Addresses()
		}
	}
	var remembered []*kea.Reservation
	for _, s := range servers {
		remembered = append(remembered, s.primary.Former, s.primary.Tombstone)
	}
	remembered = append(remembered, cmp.Or(desired.Past.Accepted, desired.Past.LastObserved))
	isOutside := func(a netip.Addr) bool { return isOutsidePrefix(a, servers, desired) }
	for _, r := range remembered {
		if r == nil {
			continue
		}
		if addresses := slices.DeleteFunc(r.Addresses(), isOutside); len(addresses) > 0 {
			return addresses
		}
	}
	return addressesOfOther(servers, desired.Device)
}

// leaseInUse returns the active lease that the device uses in the subnet, over all servers; nil if
// there is none.
func leaseInUse(views []View) *kea.Lease {
	var used *kea.Lease
	severalAddresses := false
	for i := range views {
		for j := range views[i].Leases {
			l := &views[i].Leases[j]
			if used != nil && l.IPAddress != used.IPAddress {
				severalAddresses = true
			}
			if used == nil || l.CLTT.After(used.CLTT) {
				used = l
			}
		}
	}
	if !severalAddresses {
		return used // Most devices have one lease, which needs no copy.
	}

	var leases []kea.Lease
	var configuration *kea.Configuration
	for i := range views {
		leases = append(leases, views[i].Machine.WithoutReservedNames(views[i].Leases)...)
		configuration = cmp.Or(configuration, views[i].Settings.Configuration)
	}
	reservesHostname := func(v View) bool { return v.Host != nil && v.Host.Hostname != "" }
	if slices.ContainsFunc(views, reservesHostname) {
		for i := range leases {
			leases[i].Hostname = "" // Kea stores the reserved name, even if the client has sent none.
		}
	}
	kea.SortByUse(leases, configuration)
	return &leases[0]
}
