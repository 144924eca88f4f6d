// SPDX-License-Identifier: Apache-2.0

package apply

import (
	"context"
	"net/netip"
	"slices"
	"time"

	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/servers"
	"github.com/vitistack/provider-kea/internal/servers/allocation"
	"github.com/vitistack/provider-kea/internal/servers/dryrun"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// earlyReleases returns the held reservations that must be released before their time, so that the
// device gets its address. The executor's offer must be current.
func (e *executor) earlyReleases(v views) []kea.Reservation {
	if !e.mirror.HasHeld() || !decide.Allowed(v.stores, e.desired) {
		return nil
	}
	held := decide.HeldInTheWay(v.stores, e.desired, e.owner)
	p := decide.Decide(decide.WithoutHosts(v.stores, held), e.desired, e.owner)
	full := p.State == decide.NoFreeAddress && e.desired.Offer.Shortage.Total > 0
	switch {
	case full || p.State == decide.AwaitingLease:
		return append(held, e.oldestHeld(v)...)
	case decide.InfoOf(p.State).Blocked:
		return nil
	default:
		return held
	}
}

// oldestHeld returns the oldest held reservation whose release frees an address of the device's range or
// pools, if those are full. Releasing another namespace's reservation needs the adoption policy Any.
func (e *executor) oldestHeld(v views) []kea.Reservation {
	i := slices.IndexFunc(v.stores, servesSubnet)
	if i < 0 {
		return nil
	}
	at := v.stores[i]
	wanted := decide.Allocation{}
	if e.desired.Allocation != nil {
		wanted = *e.desired.Allocation
	}
	space, full := spaceOf(e.set, at.Server, at.Subnet, wanted.Range)
	if !full && e.desired.Allocation == nil {
		return nil
	}
	takeover, _ := e.desired.Grant.Allows(at.Subnet.Prefix)
	for _, h := range e.mirror.Held() {
		if h.Server != at.Server || h.SubnetID != at.Subnet.ID || !space.Contains(h.IPAddress) {
			continue
		}
		if e.staysLeased(h) || e.isNeeded(h, at.Subnet.Prefix) {
			continue
		}
		formerOwner := ownership.Owner{Cluster: e.owner.Cluster, Resource: h.Resource}
		if takeover == ownership.TakeAny || e.desired.Grant.SameNamespace(formerOwner, e.owner) {
			return []kea.Reservation{h.Reservation()}
		}
	}
	return nil
}

// staysLeased reports whether the address of a held reservation would be leased or declined even after
// the release.
func (e *executor) staysLeased(h mirror.Held) bool {
	lease := e.mirror.LeaseOf(h.Server, h.IPAddress)
	now := time.Now()
	if lease.State == kea.LeaseStateDeclined {
		return true
	}
	if !lease.Active(now) {
		return false
	}
	if !h.ExpireLease || e.isNamed(h.Identifier) {
		return true // The release leaves the device's leases alone.
	}
	return !decide.EndsLease(lease, h.SubnetID, h.Identifier, h.Since, now)
}

// isNeeded reports whether another resource inherits a held reservation or names its address.
func (e *executor) isNeeded(h mirror.Held, subnet netip.Prefix) bool {
	others := e.desired.Others
	if others.HasSuccessor != nil && others.HasSuccessor(h.Resource, h.SubnetID, h.Identifier) {
		return true
	}
	return others.NamesAddress != nil && others.NamesAddress(subnet, h.IPAddress)
}

// isNamed reports whether a resource that is not being deleted names a device.
func (e *executor) isNamed(device kea.Identifier) bool {
	return e.desired.Others.NamesDevice != nil && e.desired.Others.NamesDevice(device)
}

// spaceOf returns the IPv4 addresses of a range, or of the pools for the zero range, and whether a server
// has none of them free.
func spaceOf(set *servers.Set, server string, sub kea.Subnet, wanted kea.Pool) (_ allocation.Space, full bool) {
	layout, _ := set.Mirror.Layout(server, sub.ID)
	space := allocation.SpaceOf(sub.Prefix, wanted, layout)
	free, usage := space.Pick(kea.Identifier{}, set.Mirror.Use(server, sub.ID, time.Now()))
	return space, !free.IsValid() && usage.Total > 0
}

// releaseEarly releases the result of earlyReleases, and reports whether there was any. A server that is
// down releases its copy when it returns.
func (e *executor) releaseEarly(ctx context.Context) (released bool, _ error) {
	if !e.mirror.HasHeld() {
		return false, nil
	}
	v, err := e.viewsOfAnswering()
	if err != nil {
		return false, err
	}
	e.setOffer(v)
	early := e.earlyReleases(v)
	for _, h := range e.mirror.Held() {
		k := mirror.Key{SubnetID: h.SubnetID, ID: h.Identifier}
		selected := slices.ContainsFunc(early, func(r kea.Reservation) bool { return keyOf(r) == k })
		if !selected || v.errs[h.Server] != nil {
			continue
		}
		switch run := e.set.DryRun; {
		case h.Lost:
			e.mirror.ForgetHeld(h)
		case run != nil:
			run.Write.Add(h.Server, []dryrun.Field{{Name: "held reservation", Old: h.Identifier.String()}})
			e.mirror.PutHost(h.Store, k, nil, e.desired.Cause())
		case e.mirror.HasHost(h.Store, k):
			sameMachine := slices.ContainsFunc(v.stores, func(s decide.View) bool {
				return s.Machine != nil && s.Machine.Sends(h.Identifier)
			})
			keepsLease := sameMachine || e.isNamed(h.Identifier)
			err = releaseHeld(ctx, e.set, h, keepsLease)
		}
		if err != nil && !isWaiting(err) {
			return false, wrap("cannot release the reservation of the deleted "+h.Resource, err)
		}
		released = true
	}
	return released, nil
}

// EnqueueStarved enqueues the devices that wait for a lease in a subnet whose pools are full and contain
// held reservations. Nothing else tells their resources that the pools have filled up.
func EnqueueStarved(set *servers.Set) {
	held := map[string]map[uint32]bool{}
	for _, h := range set.Mirror.Held() {
		if held[h.Server] == nil {
			held[h.Server] = map[uint32]bool{}
		}
		held[h.Server][h.SubnetID] = true
	}
	for _, s := range set.All() {
		for id := range held[s.Name] {
			sub, _ := set.Mirror.Resolve(s.Name, kea.SubnetRef{ID: id})
			if waiting := s.AwaitingLease(id); len(waiting) > 0 {
				if _, full := spaceOf(set, s.Name, sub, kea.Pool{}); full {
					s.Notify(mirror.TopicsChanged(waiting...))
				}
			}
		}
	}
}
