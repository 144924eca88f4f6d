// SPDX-License-Identifier: Apache-2.0

package apply

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/vitistack/provider-kea/internal/controller/keasubnet/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/servers/findings"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// leftovers are the reservations and active leases that keep a subnet from being deleted or narrowed.
type leftovers struct {
	// marked, unmarked and held contain the devices with a reservation. leased contains the leased addresses.
	marked                 map[kea.Identifier]ownership.Owner
	unmarked, held, leased map[string]bool
}

func (l *leftovers) add(c mirror.Content) {
	if l.marked == nil {
		l.marked = map[kea.Identifier]ownership.Owner{}
		l.unmarked = map[string]bool{}
		l.held = map[string]bool{}
		l.leased = map[string]bool{}
	}
	for _, h := range c.Hosts {
		switch {
		case h.Held:
			l.held[h.Device.String()] = true
		case h.Marked:
			l.marked[h.Device] = h.Owner
		default:
			l.unmarked[h.Device.String()] = true
		}
	}
	for _, lease := range c.Leases {
		l.leased[lease.Subject()] = true
	}
}

// addRecorded adds the reservations of this cluster's resources. Call it after add: such a reservation is not
// unowned, even if Kea has it without an ownership marker.
func (l *leftovers) addRecorded(all []decide.Reservation, cluster string) {
	for _, r := range all {
		owner := ownership.Owner{Cluster: cluster, Resource: r.Resource}
		l.add(mirror.Content{Hosts: []mirror.HostContent{{Device: r.Device, Owner: owner, Marked: true}}})
		delete(l.unmarked, r.Device.String())
	}
}

// blockDeletion reports whether the leftovers keep a subnet from being deleted.
func (l *leftovers) blockDeletion(confirmed bool) bool {
	if len(l.marked) > 0 {
		return true
	}
	return !confirmed && len(l.unmarked)+len(l.leased) > 0
}

// contentOf converts a server's reservations and leases to the mirror's form.
func contentOf(hosts []kea.Reservation, leases []kea.Lease) mirror.Content {
	var out mirror.Content
	for i := range hosts {
		owner, marked := ownership.OwnerOf(&hosts[i])
		out.Hosts = append(out.Hosts, mirror.HostContent{
			Device:    hosts[i].Identifier,
			Addresses: hosts[i].Addresses(),
			Owner:     owner,
			Marked:    marked,
		})
	}
	for _, l := range leases {
		if l.Active(time.Now()) {
			out.Leases = append(out.Leases, l)
		}
	}
	return out
}

// lists describes each kind of leftovers, except for held reservations. It names this cluster's KeaReservations,
// and the devices of all other reservations.
func (l *leftovers) lists(me ownership.Owner) []string {
	names := map[string]bool{}
	for id, owner := range l.marked {
		if owner.Cluster == me.Cluster && owner.Resource != "" {
			names[owner.Resource] = true
		} else {
			names[id.String()] = true
		}
	}
	return slices.Concat(listOf("reservation", names), listOf("unowned reservation", l.unmarked), listOf("active lease", l.leased))
}

// listOf returns one text such as "2 reservations (a, b)", or nil if there are no names.
func listOf(noun string, names map[string]bool) []string {
	if len(names) == 0 {
		return nil
	}
	sorted := slices.Sorted(maps.Keys(names))
	return []string{fmt.Sprintf("%s (%s)", findings.Count(len(sorted), noun), findings.FirstFew(sorted))}
}
