// SPDX-License-Identifier: Apache-2.0

package findings

import (
	"net/netip"
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/selection"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// checkSelection finds reservations that Kea passes over for another reservation of the same machine,
// and reservations because of which a client gets no address.
func checkSelection(s *Server) []Finding {
	subnetsOf := s.expectedSubnets()
	inMemory := kea.Store{Server: s.Name, Place: kea.TargetMemory}
	var hidden, silencing []string
	denied := newDeniedHosts(s.Configuration.Globals)
	for store, h := range s.AllHosts() {
		if store == kea.TargetDatabase && s.Mirror.HasHost(inMemory, mirror.Key{SubnetID: h.SubnetID, ID: h.Identifier}) {
			continue // A database row behind a copy in memory is checked as that copy.
		}
		var machines []*selection.Machine
		for _, id := range subnetsOf(h) {
			machines = append(machines, s.Mirror.ActiveMachine(s.Name, id, h.Identifier, s.ReadAt))
		}
		denied.add(h, machines)
		if winner, silences := PreferredTo(h, machines...); silences {
			silencing = append(silencing, describeHost(h))
		} else if winner != nil {
			hidden = append(hidden, describeHost(h)+": Kea uses "+describeHost(new(kea.HostOf(winner))))
		}
	}
	return slices.Concat(Listing(silencing, "reservation", Finding{
		Severity: Error,
		Message:  "clients get no address because of their own reservation",
		Remedy:   "add an address of the client's subnet to each reservation, or delete the reservation unless it is meant to block the client",
	}), Listing(hidden, "reservation", Finding{
		Severity: Warning,
		Message:  "reservations have no effect, because Kea prefers another reservation of the same machine",
		Remedy:   "move the settings that you need to the reservation that Kea uses, and delete the unused reservation",
	}), denied.findings())
}

// PreferredTo returns a host that Kea uses instead of h if no known client uses h, and whether h leaves a
// client without an address. machines describe the device of h in each of its subnets, and may contain nil.
func PreferredTo(h *kea.Host, machines ...*selection.Machine) (winner *kea.Reservation, silences bool) {
	used := false
	for _, m := range machines {
		if m == nil || !honors(m.Site, h) {
			continue
		}
		for _, client := range m.Clients {
			// The leases of other clients only delay a reservation.
			site := m.Site
			site.Leases = slices.DeleteFunc(slices.Clone(site.Leases), func(l kea.Lease) bool {
				return !slices.ContainsFunc(client.Identifiers, l.BelongsTo)
			})
			got := selection.Predict(site, client)
			// Kea also fails to serve a global address if a host without an address hides it. That host is the cause.
			mayBeCause := !got.Served() && !site.Subnets[0].Prefix.Contains(h.IPAddress)
			if mayBeCause && !silences {
				silences = selection.Predict(site.Without(h.SubnetID, h.Identifier), client).Served()
			}
			if !used {
				used = got.Uses(h.SubnetID, h.Identifier) || got.TakesFrom(site, new(h.Reservation()))
			}
			if got[0].Host != nil {
				winner = got[0].Host
			}
		}
	}
	if used {
		return nil, silences
	}
	return winner, silences
}

// expectedSubnets returns a function that lists the subnets in which a host's machine is expected. For a global
// host, these are the subnets that contain its address or a lease of its client.
func (s *Server) expectedSubnets() func(*kea.Host) []uint32 {
	byPrefix := map[netip.Prefix]uint32{}
	for id, p := range s.Configuration.Subnets {
		byPrefix[p.Prefix] = id
	}
	return func(h *kea.Host) []uint32 {
		if h.SubnetID != mirror.GlobalSubnetID {
			return []uint32{h.SubnetID}
		}
		out := s.Mirror.LeasedSubnets(s.Name, h.Identifier)
		for bits := range h.IPAddress.BitLen() {
			if id, ok := byPrefix[netip.PrefixFrom(h.IPAddress, bits+1).Masked()]; ok {
				out = append(out, id)
			}
		}
		slices.Sort(out)
		return slices.Compact(out)
	}
}

// honors reports whether the settings let Kea use a host at a site. checkIgnoredReservations reports the
// hosts that the settings disable.
func honors(site selection.Site, h *kea.Host) bool {
	sub := site.Subnets[0]
	if !slices.Contains(site.Identifiers, h.Identifier.Type.String()) {
		return false
	}
	if h.SubnetID == mirror.GlobalSubnetID {
		return sub.Global
	}
	return sub.Honors(h.IPAddress)
}
