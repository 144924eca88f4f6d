// SPDX-License-Identifier: Apache-2.0

package list

import (
	"cmp"
	"net/netip"
	"slices"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers/findings"
)

// Addresses returns the reservations and leases that a filter selects.
func Addresses(sources []*Source, f Filter, now time.Time) (*AddressReport, error) {
	r := &AddressReport{Status: statusOf(sources), now: now}
	isSelected, err := f.selectSubnets(sources, r.Status)
	if err != nil {
		return nil, err
	}
	for _, from := range sources {
		rows := slices.DeleteFunc(from.addresses(now), func(a Address) bool { return !isSelected(a.Subnet) || !f.keeps(a) })
		r.Addresses = append(r.Addresses, rows...)
	}
	return r, nil
}

// addresses joins each reservation with its client's lease, and returns the rows sorted by address.
func (from *Source) addresses(now time.Time) []Address {
	reservations := from.reservations()
	leases := leaseIndex{all: from.leases(now)}
	daemon := findings.Daemon(from.family)
	leaseUnknown := !slices.ContainsFunc(from.servers, (*server).leasesRead)

	rows := make([]Address, 0, max(len(reservations), len(leases.all)))
	joined := map[*Lease]bool{}
	for _, r := range reservations {
		row := Address{
			Daemon:       daemon,
			Address:      r.address,
			Subnet:       r.subnet,
			Client:       kea.Printable(r.client.ExternalName()),
			Reservation:  r.Reservation,
			leaseUnknown: leaseUnknown,
		}
		own := leases.of(r)
		if len(own) == 0 {
			rows = append(rows, row)
		}
		for _, l := range own {
			withLease := row
			withLease.Address = l.latest.IPAddress
			withLease.Subnet = cmp.Or(r.subnet, l.subnet)
			withLease.Lease = l.Lease
			rows = append(rows, withLease)
			joined[l.Lease] = true
		}
	}
	for _, l := range leases.all {
		if joined[l.Lease] {
			continue
		}
		row := Address{Daemon: daemon, Address: l.latest.IPAddress, Subnet: l.subnet, Lease: l.Lease}
		if client := clientOf(l.latest); !client.IsZero() {
			row.Client = kea.Printable(client.ExternalName())
		}
		rows = append(rows, row)
	}
	slices.SortStableFunc(rows, func(a, b Address) int { return a.Address.Compare(b.Address) })
	return rows
}

// A leaseIndex finds the leases of a reservation.
type leaseIndex struct {
	// all is sorted by address.
	all []leased
	// byClient is built for the first reservation without an address. Most sites have none.
	byClient map[kea.Identifier][]leased
}

// of returns the active leases that a reservation's client holds of the reserved address. For a reservation without
// an address, it returns the client's leases in the subnet.
func (x *leaseIndex) of(r reserved) (out []leased) {
	if r.WithoutAddress {
		for _, l := range x.ofClient(r.client) {
			if !l.Declined && (r.Global || l.subnet == r.subnet) {
				out = append(out, l)
			}
		}
		return out
	}
	for _, l := range x.ofAddress(r.address) {
		// A lease shows neither a circuit-id nor a flex-id, so the address alone links it to such a reservation.
		isOwn := l.latest.MayBelongTo(r.client) || !r.client.Type.InLeases()
		if isOwn && !l.Declined {
			out = append(out, l)
		}
	}
	return out
}

func (x *leaseIndex) ofAddress(address netip.Addr) []leased {
	first, _ := slices.BinarySearchFunc(x.all, address, func(l leased, a netip.Addr) int { return l.latest.IPAddress.Compare(a) })
	end := first
	for end < len(x.all) && x.all[end].latest.IPAddress == address {
		end++
	}
	return x.all[first:end]
}

func (x *leaseIndex) ofClient(client kea.Identifier) []leased {
	if x.byClient == nil {
		x.byClient = map[kea.Identifier][]leased{}
		for _, l := range x.all {
			for id := range l.latest.Identifiers() {
				x.byClient[id] = append(x.byClient[id], l)
			}
		}
	}
	return x.byClient[client]
}
