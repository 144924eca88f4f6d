// SPDX-License-Identifier: Apache-2.0

package apply

import (
	"cmp"
	"context"
	"fmt"
	"net/netip"
	"slices"

	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// plan reads the hosts that the plan depends on, and returns the plan for the reachable servers.
// With trustsKea, it skips reads for conflicts that Kea detects itself.
func (e *executor) plan(ctx context.Context, trustsKea bool) (decide.Plan, error) {
	v, err := e.viewsOfAnswering()
	if err != nil {
		return decide.Plan{}, err
	}
	if !decide.Allowed(v.stores, e.desired) {
		return e.decide(v), nil
	}
	hosts := true
	holders := true
	if trustsKea {
		hosts, holders = e.hostsToRead(v)
	}
	if hosts {
		if err := e.readHosts(ctx, v); err != nil {
			return decide.Plan{}, err
		}
	}
	if holders {
		if err := e.readHolders(ctx); err != nil {
			return decide.Plan{}, err
		}
	}
	v, err = e.viewsOfAnswering()
	if err != nil {
		return decide.Plan{}, err
	}
	p := e.decide(v)
	e.enqueueForPlan(p, v)
	return p, nil
}

// hostsToRead reports whether the device's hosts and the holders of its address must be read before
// planning. Kea refuses to add a duplicate host to a store, and by default a duplicate address too
// (contract tests AddConflict and NotUnique). That suffices for an add to a single server with a
// single store. In all other cases the reads are needed: with several servers, nothing may be
// written if one of them would refuse; Kea does not check other stores or global reservations; and
// an update or adoption needs the current host. kea-dhcp6 serves a host even after it has refused
// the host's address, so its holders are always read.
func (e *executor) hostsToRead(v views) (hosts, holders bool) {
	singleStore := len(v.servers) == 1 && len(v.stores) == 1
	if !singleStore || v.stores[0].Store.Place != kea.TargetMemory {
		return true, true
	}
	view := v.stores[0]
	s := v.servers[0]
	hostMayExist := view.Host != nil || e.mirror.Unconfirmed(s.Name, e.key(view))
	if hostMayExist || s.Capabilities().HostCache || usesGlobalReservations(view) {
		return true, true
	}
	p := e.decide(v)
	onlyAdds := p.State == decide.Pending && len(p.Steps) == 1 && p.Steps[0].Action == decide.Add
	if !onlyAdds {
		return true, true
	}
	mayServeDuplicate := !s.AddressesUnique() || e.desired.Family == kea.DHCPv6
	return false, mayServeDuplicate
}

// readHosts reads the device's host in every store.
func (e *executor) readHosts(ctx context.Context, v views) error {
	return e.onEachStore(v, func(s server, v decide.View, stores []kea.Store) error {
		if err := s.CheckUnknownDatabase(ctx, v.Store); err != nil {
			return err
		}
		if v.Former != nil {
			// The former reservation is copied and then removed.
			if err := s.readHostEverywhere(ctx, keyOf(*v.Former)); err != nil {
				return err
			}
		}
		return s.readOwn(ctx, stores, e.key(v))
	})
}

// readHostEverywhere is readHostIn for every store of the server.
func (s server) readHostEverywhere(ctx context.Context, k mirror.Key) error {
	return s.readHostIn(ctx, s.stores(), k)
}

// readHostIn reads a host from stores of the server into the mirror. An unreadable
// host does not stop the other reads, and is an error only in the primary store.
func (s server) readHostIn(ctx context.Context, stores []kea.Store, k mirror.Key) error {
	var unreadable error
	for _, at := range stores {
		err := s.readHost(ctx, at, k)
		switch {
		case kea.IsUnreadable(err) && at.Place == s.mirror.Settings(s.Name).Primary:
			unreadable = err
		case err != nil && !kea.IsUnreadable(err):
			return err
		}
	}
	return unreadable
}

// readHost reads a host from one store into the mirror.
func (s server) readHost(ctx context.Context, at kea.Store, k mirror.Key) error {
	r, err := s.FetchHost(ctx, at, k)
	if err != nil {
		return err
	}
	s.Notify(s.mirror.PutHost(at, k, r, ""))
	return nil
}

// readHolders reads the hosts that have the addresses to be written. Kea checks for a duplicate
// address only in the store that it writes to, and not at all if ip-reservations-unique is false
// (contract tests AddConflict and NotUnique).
func (e *executor) readHolders(ctx context.Context) error {
	v := e.views((*servers.Server).CheckAnswers)
	addresses := decide.Addresses(v.stores, e.desired)
	return e.onEachStore(v, func(s server, v decide.View, stores []kea.Store) error {
		return s.readHoldersIn(ctx, stores, v, addressesToCheck(v, addresses, e.desired.Past.LastObserved))
	})
}

// readHoldersIn reads the hosts that have one of the addresses in the subnet of a view.
func (s server) readHoldersIn(ctx context.Context, stores []kea.Store, v decide.View, addresses []netip.Addr) error {
	for _, a := range addresses {
		for _, id := range subnetsOfHolders(v) {
			if _, err := s.readHoldersOf(ctx, stores, id, a, s.desired.Device); err != nil {
				return err
			}
		}
	}
	return nil
}

// readHoldersOf reads the holders of an address in stores of the server into the mirror, and reports whether a
// device other than id is among them.
func (s server) readHoldersOf(ctx context.Context, stores []kea.Store, subnetID uint32, a netip.Addr, id kea.Identifier) (taken bool, err error) {
	for _, at := range stores {
		holders, err := s.Client().ReservationsByAddress(ctx, at.Place, subnetID, a)
		if kea.IsUnreadable(err) {
			if _, own := s.FetchHost(ctx, at, mirror.Key{SubnetID: subnetID, ID: id}); kea.IsUnreadable(own) {
				continue // It is the device itself.
			}
		}
		if err != nil {
			return taken, fmt.Errorf("cannot look up the reservations of %s: %w", a, err)
		}
		s.Notify(s.mirror.PutHolders(at, subnetID, a, s.withRefused(holders, at, subnetID, a)))
		if slices.ContainsFunc(holders, func(r kea.Reservation) bool { return r.Identifier != id }) {
			taken = true
		}
	}
	return taken, nil
}

// subnetsOfHolders returns the subnet-ids under which another host may have an address of the
// subnet: the subnet's own id, and the global id if Kea uses global reservations.
func subnetsOfHolders(v decide.View) []uint32 {
	if usesGlobalReservations(v) {
		return []uint32{v.Subnet.ID, mirror.GlobalSubnetID}
	}
	return []uint32{v.Subnet.ID}
}

// usesGlobalReservations reports whether Kea looks up global reservations for the subnet of a view.
func usesGlobalReservations(v decide.View) bool {
	return v.Configured != nil && v.Configured.ReservationsGlobal
}

// addressesToCheck returns the addresses that may be written to a server and that the device does
// not have there: the addresses to reserve, and the addresses of its last good reservation.
func addressesToCheck(v decide.View, addresses []netip.Addr, lastObserved *kea.Reservation) []netip.Addr {
	if !v.Primary || !v.SubnetFound {
		return nil
	}
	out := slices.Clone(addresses)
	if v.Host != nil {
		return slices.DeleteFunc(out, v.Host.HasAddress)
	}
	if last := cmp.Or(v.Tombstone, lastObserved); last != nil {
		for _, a := range last.Addresses() {
			if !slices.Contains(addresses, a) {
				out = append(out, a)
			}
		}
	}
	return out
}
