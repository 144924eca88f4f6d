// SPDX-License-Identifier: Apache-2.0

package reservation

import (
	"cmp"
	"net/netip"
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
)

// View is the last known content of one store, as one of its servers sees it, as far as it concerns
// one desired reservation. The fields about the server (subnets, leases, configuration) are the
// same in each View of that server.
type View struct {
	Server string
	// Store of the server. Several servers have the same one if they share a hosts-database.
	Store kea.Store
	// Primary reports whether the server's reservations are written to this store. A server has one
	// primary store; in another one Kea finds copies.
	Primary bool
	// Unavailable reports that the server cannot be reached: the view is as it was last seen.
	// Nothing is planned for it, and it refuses nothing.
	Unavailable bool

	// MayServeDHCPv6 reports that a host of the store may be one of kea-dhcp6, too. Kea shows the half that is for
	// DHCPv4, and replaces or removes all of it.
	MayServeDHCPv6 bool

	// Subnet is the subnet that the desired reservation names, if SubnetFound.
	Subnet      kea.Subnet
	SubnetFound bool
	// SubnetsKnown is false where the server cannot list its Subnets (hook library missing).
	SubnetsKnown bool
	Subnets      []kea.Subnet

	// Policy of the subnet, with inherited values, and Identifiers by which Kea looks for
	// reservations; nil where they are not known.
	Policy      *kea.SubnetPolicy
	Identifiers []string
	// OptionDefinitions are the entries of option-def; nil if they are unknown.
	OptionDefinitions []kea.OptionDefinition

	// Host is the device's reservation in the subnet; nil if there is none. Unreadable means that Kea has it
	// and cannot read it any more: Host is as it was.
	Host       *kea.Reservation
	Unreadable bool
	// Former is the resource's own reservation of the device under the subnet-id that the network had before;
	// nil if there is none.
	Former *kea.Reservation
	// ForeignTombstone reports that another resource's reservation of the device has gone without the provider's
	// doing, and may be about to be restored.
	ForeignTombstone bool
	// Tombstone is the last known reservation of a device whose reservation has gone without the
	// provider's doing; nil if Host is not, and if another resource's mark was on it.
	Tombstone *kea.Reservation
	// NormalizedForm has the last write and the result, if Kea changed something; nil otherwise.
	NormalizedForm *NormalizedForm
	// Refusal is a change that Kea did not accept.
	Refusal *Refusal

	// Holders are the hosts, other than the device, that have one of the addresses that the desired
	// reservation may end up with.
	Holders []kea.Reservation

	// Leases are the device's active leases in the subnet, the newest first.
	Leases      []kea.Lease
	LeasesKnown bool
	// Occupants are the active leases that other devices have of one of the addresses that the
	// desired reservation may end up with, and the declined leases of these addresses.
	Occupants []kea.Lease
}

// NormalizedForm records that Kea answered Got after it was given Want: it writes some values in its own
// way.
type NormalizedForm struct {
	Want, Got kea.Reservation
}

// Refusal records that Kea did not accept Want, and why.
type Refusal struct {
	Want    kea.Reservation
	Message string
	// UntilRestart reports that a restart or reload of Kea may have mended it.
	UntilRestart bool
	// Restored are lost reservations that Kea did not accept either when they were to be put back meanwhile.
	Restored []kea.Reservation
}

// covers reports whether Kea did not accept a reservation.
func (r *Refusal) covers(want kea.Reservation) bool {
	isWant := func(refused kea.Reservation) bool { return len(differences(refused, want)) == 0 }
	return r != nil && (isWant(r.Want) || slices.ContainsFunc(r.Restored, isWant))
}

// hides reports whether Kea finds a host of this store before that of the primary one: it looks in
// memory first (facts pinned by the contract suite, Targets).
func (v *View) hides() bool { return !v.Primary && v.Store.Place == kea.TargetMemory }

// serverViews are the views of one server that has the subnet.
type serverViews struct {
	primary *View
	// copy is the other store; nil if the server has one store.
	copy *View
}

// firstWith returns the place of the first server whose reservations are written to a store; -1 if there is none.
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
	if s.primary.Host == nil || (s.copy.hides() && s.copy.Host.IPAddress.IsValid()) {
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

func (v *View) holder(a netip.Addr) *kea.Reservation {
	for i := range v.Holders {
		if v.Holders[i].IPAddress == a {
			return &v.Holders[i]
		}
	}
	return nil
}

// split returns the views of servers that can be reached, and those of the others.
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

// Address returns the address to reserve: the one asked for; or the one of the existing reservation, which
// the device was promised; or the one of its newest active lease. The zero Addr
// if there is none. A server that can be reached knows better than one that cannot.
func Address(views []View, desired Desired) netip.Addr {
	if a := promisedAddress(views, desired); a.IsValid() {
		return a
	}
	if lease := newestLease(views); lease != nil {
		return lease.IPAddress
	}
	return netip.Addr{}
}

// AddressComesFromLease reports whether nothing but a lease says which address to reserve.
func AddressComesFromLease(views []View, desired Desired) bool {
	return !promisedAddress(views, desired).IsValid() && newestLease(views) != nil
}

// NeedsLease reports whether there is no address to reserve until the device has a lease, on a
// server that can be reached, has the subnet and can list its leases.
func NeedsLease(views []View, desired Desired) bool {
	available, _ := split(views)
	for _, s := range byServer(available) {
		if s.primary.LeasesKnown {
			return !Address(views, desired).IsValid()
		}
	}
	return false
}

// promisedBy returns the address of the present or former reservation of the device; the zero Addr if there is
// none.
func (desired Desired) promisedBy(views []View) netip.Addr {
	desired.Address = netip.Addr{}
	return promisedAddress(views, desired)
}

func promisedAddress(views []View, desired Desired) netip.Addr {
	if desired.Address.IsValid() {
		return desired.Address
	}
	available, unavailable := split(views)
	servers := append(byServer(available), byServer(unavailable)...)
	for _, s := range servers {
		if r := s.inForce(); r != nil && r.IPAddress.IsValid() {
			return r.IPAddress
		}
	}
	for _, s := range servers {
		if r := s.primary.Former; r != nil && r.IPAddress.IsValid() {
			return r.IPAddress
		}
		if r := s.primary.Tombstone; r != nil && r.IPAddress.IsValid() {
			return r.IPAddress
		}
	}
	if r := cmp.Or(desired.Accepted, desired.LastObserved); r != nil {
		return r.IPAddress
	}
	return netip.Addr{}
}

// newestLease returns the newest active lease of the device in the subnet, over all servers; nil if
// there is none.
func newestLease(views []View) *kea.Lease {
	var newest *kea.Lease
	for _, v := range views {
		if len(v.Leases) > 0 && (newest == nil || v.Leases[0].CLTT.After(newest.CLTT)) {
			newest = &v.Leases[0]
		}
	}
	return newest
}
