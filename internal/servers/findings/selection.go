// SPDX-License-Identifier: Apache-2.0

package findings

import (
	"net/netip"
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/selection"
)

// checkSelection finds reservations that Kea passes over for another reservation of the same machine,
// and reservations because of which a client gets no address.
func checkSelection(s *Server) []Finding {
	x := newMachineIndex(s)
	var hidden, silencing []string
	for _, h := range s.AllHosts() {
		if x.hosts[hostKey{h.SubnetID, h.Identifier}] != h {
			continue // A database row behind a copy in memory is checked as that copy.
		}
		winner, silences := x.preferredTo(h)
		if silences {
			silencing = append(silencing, Describe(h))
		} else if winner != nil {
			hidden = append(hidden, Describe(h)+": Kea uses "+Describe(x.hosts[hostKey{winner.SubnetID, winner.Identifier}]))
		}
	}
	return slices.Concat(Listing(silencing, "reservation", Finding{
		Severity: Error, Message: "clients get no address because of their own reservation",
		Remedy: "add an address of the client's subnet to each reservation, or delete the reservation unless it is meant to block the client",
	}), Listing(hidden, "reservation", Finding{
		Severity: Warning, Message: "reservations have no effect, because Kea prefers another reservation of the same machine",
		Remedy: "move the settings that you need to the reservation that Kea uses, and delete the unused reservation",
	}))
}

type hostKey struct {
	subnetID uint32
	id       kea.Identifier
}

// A machineIndex finds the reservations and leases of one machine without a search through all of them.
type machineIndex struct {
	*Server

	hosts map[hostKey]*kea.Host
	// embedding contains the reserved identifiers by their subnet and their EmbeddedMAC.
	embedding map[hostKey][]kea.Identifier
	leases    map[kea.Identifier][]kea.Lease
	subnetIDs map[netip.Prefix]uint32
}

func newMachineIndex(s *Server) *machineIndex {
	x := &machineIndex{s, map[hostKey]*kea.Host{}, map[hostKey][]kea.Identifier{}, map[kea.Identifier][]kea.Lease{}, map[netip.Prefix]uint32{}}
	for _, h := range s.AllHosts() {
		if k := (hostKey{h.SubnetID, h.Identifier}); x.hosts[k] == nil {
			x.hosts[k] = h
			if mac := (hostKey{h.SubnetID, h.Identifier.EmbeddedMAC()}); !mac.id.IsZero() {
				x.embedding[mac] = append(x.embedding[mac], h.Identifier)
			}
		}
	}
	for _, l := range s.Leases {
		for id := range l.Identifiers() {
			x.leases[id] = append(x.leases[id], l)
		}
	}
	for id, p := range s.Configuration.Subnets {
		x.subnetIDs[p.Prefix] = id
	}
	return x
}

// preferredTo returns a host that Kea uses instead of h if no known client uses h, and whether h leaves a
// client without an address.
func (x *machineIndex) preferredTo(h *kea.Host) (winner *kea.Reservation, silences bool) {
	used := false
	for _, subnetID := range x.subnetsOf(h) {
		site, known := selection.SiteOf(x.Family, x.Configuration, subnetID)
		if !known || !x.honors(site, h) {
			continue
		}
		site.Now = x.ReadAt
		for _, client := range x.clientsOf(site, h.Identifier) {
			site := x.withClient(site, client)
			got := selection.Predict(site, client)
			// Kea also fails to serve a global address if a host without an address hides it. That host is the cause.
			if !got.Served() && !site.Subnets[0].Prefix.Contains(h.IPAddress) {
				silences = silences || selection.Predict(site.Without(h.SubnetID, h.Identifier), client).Served()
			}
			used = used || got.Uses(h.SubnetID, h.Identifier) || got.TakesFrom(site, new(h.Reservation()))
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

// subnetsOf returns the subnets in which a host's machine is expected. For a global host, these are the
// subnets that contain its address or a lease of its client.
func (x *machineIndex) subnetsOf(h *kea.Host) []uint32 {
	if h.SubnetID != 0 {
		return []uint32{h.SubnetID}
	}
	var out []uint32
	for bits := range h.IPAddress.BitLen() {
		if id, ok := x.subnetIDs[netip.PrefixFrom(h.IPAddress, bits+1).Masked()]; ok {
			out = append(out, id)
		}
	}
	for _, l := range x.leases[h.Identifier] {
		out = append(out, l.SubnetID)
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// honors reports whether the settings let Kea use a host at a site. checkIgnoredReservations reports the
// hosts that the settings disable.
func (x *machineIndex) honors(site selection.Site, h *kea.Host) bool {
	sub := site.Subnets[0]
	return x.looksUp(h.Identifier.Type) && (h.SubnetID == 0 && sub.Global || h.SubnetID != 0 && sub.Honors(h.IPAddress))
}

// clientsOf returns the clients of a site that send an identifier.
func (x *machineIndex) clientsOf(site selection.Site, id kea.Identifier) []selection.Client {
	embedding := slices.Clone(x.embedding[hostKey{0, id}])
	for _, sub := range site.Subnets {
		embedding = append(embedding, x.embedding[hostKey{sub.ID, id}]...)
	}
	return selection.Clients(x.Family, id, x.leases[id], embedding)
}

// withClient returns a site with a client's hosts and leases. It omits the leases of other clients, which
// only delay a reservation.
func (x *machineIndex) withClient(site selection.Site, client selection.Client) selection.Site {
	for _, id := range client.Identifiers {
		site.Leases = append(site.Leases, x.leases[id]...)
		for _, sub := range append([]selection.Subnet{{ID: 0}}, site.Subnets...) {
			if h := x.hosts[hostKey{sub.ID, id}]; h != nil {
				site.Hosts = append(site.Hosts, h.Reservation())
			}
		}
	}
	return site
}
