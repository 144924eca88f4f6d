// SPDX-License-Identifier: Apache-2.0

package apply

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/vitistack/provider-kea/internal/controller/keasubnet/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/servers"
	"github.com/vitistack/provider-kea/internal/servers/audit"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// confirm is the remedy for a user who accepts that devices lose their addresses.
const confirm = "set the annotation kea.crossplane.io/confirm-removals: \"true\" here, which also deletes hand-made reservations in the subnet"

// InUseError reports that a subnet is not deleted because it contains reservations or leases.
type InUseError struct {
	obstacle string
	// toKeep and toDelete tell the user how to keep the subnet, and how to finish its deletion.
	toKeep, toDelete string
}

// Error names the reservations and leases, and the remedies.
func (e *InUseError) Error() string { return e.obstacle + ": " + e.toDelete + ". " + e.toKeep }

// advise completes the remedies for a deleted resource.
func (e *InUseError) advise(desired decide.Desired) {
	e.toKeep = howToKeep(desired)
	if desired.IsJoined {
		e.toDelete = fmt.Sprintf(`another %s waits to be widened over this subnet, so follow "Joining two subnets" in the manual, `+
			"and the machines keep their addresses", decide.KindOf(desired.Prefix))
	}
}

// Remains reports whether Delete has work to do. It is true until every server has confirmed that
// the subnet is gone, so it is also true after an error, which Delete then reports.
func Remains(ctx context.Context, set *servers.Set, desired decide.Desired) bool {
	own, lost, _, err := newExecutor(set, desired).owned(ctx)
	return err != nil || len(own)+len(lost) > 0
}

// InUse reports whether the last known reservations and leases block the deletion of the resource's last subnet,
// even if no server has that subnet. confirmed is described in Delete.
func InUse(set *servers.Set, desired decide.Desired, confirmed bool) bool {
	var left leftovers
	for _, s := range set.All() {
		left.add(set.Mirror.Content(s.Name, desired.Past.Subnet.ID, time.Now()))
	}
	left.addRecorded(desired.Reservations, set.Cluster)
	return left.blockDeletion(confirmed)
}

// CheckReservationsKnown returns an error while a deletion must wait for the list of desired.Reservations.
func CheckReservationsKnown(desired decide.Desired) error {
	if desired.ReservationsUnknown == nil {
		return nil
	}
	return fmt.Errorf("cannot delete the subnet, because %w: the provider tries again", desired.ReservationsUnknown)
}

// Delete deletes the subnet from all servers on which it belongs to the resource.
// It returns an *InUseError while the subnet contains reservations or active leases. If confirmed is
// true, leases and unmarked reservations do not block the deletion, and are lost. This cluster's
// held reservations never block the deletion, and are deleted with the subnet.
func Delete(ctx context.Context, set *servers.Set, desired decide.Desired, confirmed bool) error {
	e := newExecutor(set, desired)
	if run := set.DryRun; run != nil {
		return e.simulateDeletion(ctx, &run.Write, confirmed)
	}
	defer func() { e.notify() }()
	return changeSubnets(set, func() error {
		own, lost, shareLoad, err := e.owned(ctx)
		if err != nil || len(own)+len(lost) == 0 {
			return err
		}
		held := e.heldIn(slices.Concat(own, lost))
		if err := e.checkEmpty(ctx, own, lost, held, confirmed); err != nil {
			if !desired.NoCreate {
				for _, o := range own {
					e.keepObserved(o.server, o.config, o.subnet.SharedNetwork)
				}
			}
			if inUse, ok := errors.AsType[*InUseError](err); ok {
				inUse.advise(desired)
			}
			return err
		}
		released, err := e.deleteHeld(ctx, held)
		// The tombstones come last, because a held reservation is restored while its subnet exists.
		defer func() {
			for _, h := range released {
				e.changes.Merge(set.Mirror.PutHost(h.Store, mirror.Key{SubnetID: h.SubnetID, ID: h.Identifier}, nil, ""))
			}
		}()
		if err != nil {
			return err
		}
		for _, o := range lost {
			forgetDeletedSubnet(o.server, o.subnet.ID)
		}
		if shareLoad && len(own) > 0 {
			// Both peers serve clients, and a peer without the subnet would reject its partner's leases.
			if err := e.closeAll(ctx, own[:len(own)-1]); err != nil {
				return err
			}
		}
		return e.removeAll(ctx, own)
	})
}

// closeAll stops servers from serving a subnet that is about to be deleted.
func (e *executor) closeAll(ctx context.Context, own []ownedSubnet) error {
	defer e.logJournal(servers.OperationUpdate, audit.CauseDeletion)
	for _, o := range own {
		closed := decide.Restorable(decide.Closed(o.config, e.owner), e.desired)
		err := e.update(ctx, o.server, closed)
		e.journal.note(o.writeTo(&managedSubnet{Config: closed, SharedNetwork: o.subnet.SharedNetwork}), err)
		if err != nil {
			return fmt.Errorf("cannot delete %s from server %s: %w", o.subnet.Prefix, o.server.Name, err)
		}
	}
	return nil
}

// removeAll deletes a subnet from servers. The active server comes first, so that it offers no address that
// its partner would reject.
func (e *executor) removeAll(ctx context.Context, own []ownedSubnet) error {
	defer e.logJournal(servers.OperationDelete, audit.CauseDeletion)
	for _, o := range slices.Backward(own) {
		err := e.remove(ctx, o.server, o.subnet)
		e.journal.note(o.writeTo(nil), err)
		if err != nil {
			return fmt.Errorf("cannot delete %s from server %s: %w", o.subnet.Prefix, o.server.Name, err)
		}
	}
	return nil
}

// heldIn returns the held reservations that the servers have in the subnet.
func (e *executor) heldIn(subnets []ownedSubnet) []mirror.Held {
	return slices.DeleteFunc(e.set.Mirror.Held(), func(h mirror.Held) bool {
		return h.Lost || !slices.ContainsFunc(subnets, func(o ownedSubnet) bool {
			return o.server.Name == h.Server && o.subnet.ID == h.SubnetID
		})
	})
}

// deleteHeld deletes held reservations, and returns those that are gone. subnet4-del would leave them
// in a hosts-database.
func (e *executor) deleteHeld(ctx context.Context, held []mirror.Held) ([]mirror.Held, error) {
	for i, h := range held {
		s := e.server(h.Server)
		if s == nil {
			continue // The server has just been removed from the provider configuration.
		}
		err := s.Client().DeleteReservation(ctx, h.Store.Place, h.SubnetID, h.Identifier)
		e.set.LogCommand(s.DeletionOf(h.Store, h.Resource, h.Reservation(), nil), err)
		if err != nil && !errors.Is(err, kea.ErrNotFound) {
			return held[:i], fmt.Errorf("cannot delete the held reservation of %s from server %s: %w", h.Identifier, h.Server, err)
		}
	}
	return held, nil
}

// ownedSubnet is the subnet on one server.
type ownedSubnet struct {
	server *servers.Server
	subnet kea.Subnet
	config kea.SubnetConfig
}

// writeTo returns the write that replaces the subnet, or that deletes it if after is nil.
func (o ownedSubnet) writeTo(after *managedSubnet) write {
	before := &managedSubnet{Config: o.config, SharedNetwork: o.subnet.SharedNetwork}
	return write{server: o.server.Name, before: before, after: after}
}

// owned returns the resource's subnet on each server, in the order in which servers get a subnet, and
// whether the servers are load-balancing peers. lost lists the servers that have restarted and are
// about to restore the subnet. A subnet is deleted from all servers together, so an unavailable
// server causes an error unless it is abandoned.
func (e *executor) owned(ctx context.Context) (own, lost []ownedSubnet, shareLoad bool, err error) {
	source := fromKea
	if e.set.DryRun != nil {
		source = fromMirror
	}
	views, err := e.views(ctx, source)
	if servers.IsUnavailable(err) {
		var awaited []string
		for _, s := range e.set.All() {
			if !slices.Contains(e.desired.Abandon, s.Name) {
				awaited = append(awaited, s.Name)
			}
		}
		if len(awaited) == 0 {
			return nil, nil, false, nil
		}
		err = waitingFor(awaited, err)
	}
	if err != nil {
		return nil, nil, false, err
	}
	id := decide.ID(views, e.desired)
	for _, v := range decide.InOrder(views, e.desired) {
		s := e.server(v.Server)
		if s == nil {
			continue // The server has just been removed from the provider configuration.
		}
		if v.Unavailable != nil {
			if slices.Contains(e.desired.Abandon, v.Server) {
				continue
			}
			return nil, nil, false, waitingFor([]string{v.Server}, v.Unavailable)
		}
		subnet, found := decide.Find(v.Subnets, e.desired)
		if !found || v.Config == nil {
			if kept, ok := keptSubnet(s, id); ok && !kept.NeedsHA && e.isOwn(kept.Config) {
				lost = append(lost, ownedSubnet{s, kea.Subnet{
					ID:            id,
					Prefix:        kept.Config.Prefix.Masked(),
					SharedNetwork: kept.SharedNetwork,
				}, kept.Config})
			}
			continue
		}
		if e.isOwn(*v.Config) {
			own = append(own, ownedSubnet{s, subnet, *v.Config})
		}
	}
	return own, lost, decide.ShareLoad(views, e.desired), nil
}

// hasOwnMarker reports whether a subnet carries the marker of the resource or of a predecessor.
func (e *executor) hasOwnMarker(s kea.SubnetConfig) bool {
	return e.desired.Verdict(e.owner, s) == ownership.Own
}

// isOwn reports whether a subnet belongs to the resource. An unmarked subnet does if the resource
// held it at the last observation and may still use the prefix.
func (e *executor) isOwn(s kea.SubnetConfig) bool {
	switch e.desired.Verdict(e.owner, s) {
	case ownership.Own:
		return true
	case ownership.Unowned:
		_, allowed := e.desired.Grant.Allows(e.desired.Prefix)
		return e.desired.Past.Managed && allowed
	default:
		return false
	}
}

// waitingFor returns the error for a deletion that waits for unavailable servers.
func waitingFor(names []string, cause error) error {
	return fmt.Errorf("cannot delete the subnet while server %s is unavailable: %w; to leave the subnet on that server, set the annotation kea.crossplane.io/abandon: %s here",
		strings.Join(names, ", "), cause, strings.Join(names, ","))
}

// checkEmpty returns an error if the subnet contains reservations or leases that must not be lost.
// For a server that has lost the subnet, its last known content counts.
func (e *executor) checkEmpty(ctx context.Context, own, lost []ownedSubnet, held []mirror.Held, confirmed bool) error {
	all := slices.Concat(own, lost)
	prefix := all[0].subnet.Prefix // It differs from the spec while a resizing waits.
	left := e.knownLeftovers(all)
	if err := left.check(prefix, e.owner, confirmed); err != nil {
		return err
	}
	if err := CheckReservationsKnown(e.desired); err != nil {
		return err
	}
	// The mirror can be a minute old, so read the servers too.
	for _, o := range own {
		hosts, err := o.server.Client().ReservationsIn(ctx, o.subnet.ID)
		if err != nil {
			return fmt.Errorf("cannot read the reservations in %s from server %s: %w", o.subnet.Prefix, o.server.Name, err)
		}
		// A hold that the mirror lacks blocks the deletion until the next snapshot, because deleteHeld would miss it.
		hosts = slices.DeleteFunc(hosts, func(r kea.Reservation) bool {
			_, stillHeld := ownership.HoldOf(r.UserContext)
			return stillHeld && slices.ContainsFunc(held, func(h mirror.Held) bool {
				return h.Server == o.server.Name && h.Identifier == r.Identifier
			})
		})
		left.add(contentOf(hosts, nil))
	}
	if !confirmed { // A confirmed deletion does not depend on the leases.
		for _, o := range all { // The mirror has no leases of delegated prefixes.
			leases, err := o.server.Client().LeasesIn(ctx, o.subnet.ID)
			if err != nil {
				return fmt.Errorf("cannot read the leases in %s from server %s: %w; to delete the subnet regardless of its leases, %s",
					o.subnet.Prefix, o.server.Name, err, confirm)
			}
			left.add(contentOf(nil, leases))
		}
	}
	return left.check(prefix, e.owner, confirmed)
}

// knownLeftovers returns the content of the subnet according to the mirror and the resources. After a restart of Kea,
// the subnet returns before its reservations, and must not seem empty meanwhile.
func (e *executor) knownLeftovers(subnets []ownedSubnet) (left leftovers) {
	for _, o := range subnets {
		left.add(e.set.Mirror.Content(o.server.Name, o.subnet.ID, time.Now()))
	}
	left.addRecorded(e.desired.Reservations, e.owner.Cluster)
	return left
}

// check returns an error if leftovers block the deletion.
func (l *leftovers) check(prefix netip.Prefix, me ownership.Owner, confirmed bool) error {
	if !l.blockDeletion(confirmed) {
		return nil
	}
	return &InUseError{
		obstacle: fmt.Sprintf("cannot delete %s, which has %s", prefix, strings.Join(l.lists(me), ", ")),
		toDelete: l.howToFinish(prefix),
	}
}

// howToFinish tells the user the next step towards an empty subnet.
func (l *leftovers) howToFinish(prefix netip.Prefix) string {
	switch {
	case len(l.marked) > 0:
		return "delete the " + strings.Replace(decide.KindOf(prefix), "Subnet", "Reservation", 1) + "s"
	case len(l.leased) > 0:
		return "turn the devices off and wait until their leases end; to let them lose their addresses now, " + confirm
	default:
		return "delete the reservations in Kea, or " + confirm
	}
}

// howToKeep tells the user how to keep the subnet of a deleted resource. A generated resource gets a successor
// under another name, so its finalizer can stay until that successor can restore the subnet.
func howToKeep(desired decide.Desired) string {
	if desired.NoSuccessorPossible {
		return `To leave the subnet in Kea, set spec.managementPolicies to ["Observe"]`
	}
	kind := decide.KindOf(desired.Prefix)
	if desired.Narrows() {
		return fmt.Sprintf("To keep the subnet, set spec.forProvider.subnet of this resource's successor to %s, "+
			"or create a %s with that prefix in this namespace", desired.Past.Subnet.Prefix, kind)
	}
	if desired.Generated {
		return fmt.Sprintf("To keep the subnet, create a %s or a NetworkNamespace for it in this namespace", kind)
	}
	return fmt.Sprintf("To keep the subnet, create a %s with another name for it in this namespace", kind)
}
