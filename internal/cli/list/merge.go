// SPDX-License-Identifier: Apache-2.0

package list

import (
	"cmp"
	"net/netip"
	"slices"
	"time"

	"github.com/vitistack/provider-kea/internal/cli/explain"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
)

// A reserved is one address of a reservation. The address is zero if the reservation has none.
type reserved struct {
	*Reservation

	address netip.Addr
	subnet  netip.Prefix
	client  kea.Identifier
}

// reservations returns the reservations of all servers, sorted by address. Reservations that a row would show
// alike are merged.
func (from *Source) reservations() []reserved {
	type stored struct {
		address netip.Addr
		host    *kea.Host
		server  *server
	}
	var all []stored
	for _, s := range from.servers {
		for _, h := range s.AllHosts() {
			if !h.IPAddress.IsValid() {
				all = append(all, stored{host: h, server: s})
			}
			for _, address := range h.Addresses() {
				all = append(all, stored{address, h, s})
			}
		}
	}
	slices.SortStableFunc(all, func(a, b stored) int {
		return cmp.Or(a.address.Compare(b.address), a.host.Identifier.Compare(b.host.Identifier))
	})

	var out []reserved
	first := 0 // out[first:] has the address and the client of the current host.
	for _, one := range all {
		next := from.reservedOf(one.server, one.host, one.address)
		if first < len(out) && (out[first].address != next.address || out[first].client != next.client) {
			first = len(out)
		}
		i := slices.IndexFunc(out[first:], next.looksLike)
		if i < 0 {
			i = len(out) - first
			out = append(out, next)
		}
		out[first+i].add(one.server)
	}
	for _, r := range out {
		r.MissingOn = from.missingOn(r.Servers, r.subnet, (*server).reservationsRead)
	}
	return out
}

func (from *Source) reservedOf(s *server, h *kea.Host, address netip.Addr) reserved {
	parsed := h.Reservation()
	return reserved{
		address: address,
		subnet:  s.prefixOf(h.SubnetID, address),
		client:  h.Identifier,
		Reservation: &Reservation{
			Hostname:       kea.Printable(parsed.Hostname),
			Owner:          explain.OwnerOf(parsed.UserContext, from.kinds[lifecycle.Reservation]),
			Global:         h.SubnetID == 0,
			WithoutAddress: !address.IsValid(),
		},
	}
}

// looksLike compares two reservations of the same address and client.
func (r reserved) looksLike(o reserved) bool {
	sameScope := r.subnet == o.subnet && r.Global == o.Global
	return sameScope && r.Hostname == o.Hostname && sameOwner(r.Owner, o.Owner)
}

// sameOwner ignores the time of release, which is later on a server that was down during the deletion.
func sameOwner(a, b *explain.Owner) bool {
	if a == nil || b == nil {
		return a == b
	}
	sameResource := a.Kind == b.Kind && a.Resource == b.Resource && a.Cluster == b.Cluster
	return sameResource && a.HeldUntil.IsZero() == b.HeldUntil.IsZero()
}

// A leased is a merged lease. latest is the copy that ends last.
type leased struct {
	*Lease

	latest *kea.Lease
	subnet netip.Prefix
}

// leases returns the active and declined leases of all servers, sorted by address. One client's leases of an
// address are merged.
func (from *Source) leases(now time.Time) []leased {
	type stored struct {
		lease  *kea.Lease
		server *server
	}
	var all []stored
	for _, s := range from.servers {
		for i := range s.Leases {
			if l := &s.Leases[i]; l.Active(now) || l.State == kea.LeaseStateDeclined {
				all = append(all, stored{l, s})
			}
		}
	}
	slices.SortStableFunc(all, func(a, b stored) int { return compareLeases(a.lease, b.lease) })

	var out []leased
	for _, one := range all {
		if len(out) == 0 || compareLeases(out[len(out)-1].latest, one.lease) != 0 {
			subnet := one.server.prefixOf(one.lease.SubnetID, one.lease.IPAddress)
			out = append(out, leased{Lease: &Lease{}, latest: one.lease, subnet: subnet})
		}
		merged := &out[len(out)-1]
		merged.add(one.server)
		if endOf(one.lease).After(endOf(merged.latest)) {
			merged.latest = one.lease
		}
	}
	for _, l := range out {
		l.Hostname = kea.Printable(l.latest.Hostname)
		l.Declined = l.latest.State == kea.LeaseStateDeclined
		l.MissingOn = from.missingOn(l.Servers, l.subnet, (*server).leasesRead)
		if end, ends := l.latest.Expires(); ends {
			l.Expires = end.UTC().Truncate(time.Second)
		}
	}
	return out
}

// endOf orders leases by their end. An infinite lifetime is longer than any other.
func endOf(l *kea.Lease) time.Time { return l.CLTT.Add(l.ValidLifetime) }

func compareLeases(a, b *kea.Lease) int {
	if a.IPAddress != b.IPAddress {
		return a.IPAddress.Compare(b.IPAddress)
	}
	return cmp.Or(cmp.Compare(a.State, b.State), clientOf(a).Compare(clientOf(b)))
}

// clientOf returns the identifier that names a lease's client, preferably its MAC address.
func clientOf(l *kea.Lease) kea.Identifier {
	for id := range l.Identifiers() {
		return id
	}
	return kea.Identifier{}
}

// add records that a server has the object. A server can have a reservation in both of its stores.
func (p *Presence) add(s *server) {
	if !slices.Contains(p.Servers, s.Name) {
		p.Servers = append(p.Servers, s.Name)
	}
}
