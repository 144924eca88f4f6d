// SPDX-License-Identifier: Apache-2.0

package apply

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/servers"
	"github.com/vitistack/provider-kea/internal/servers/findings"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// A Deletion contains the input that only the deletion of a resource needs.
type Deletion struct {
	// Time is when the resource was deleted.
	Time time.Time
	// Unmarked means that a reservation without an ownership marker is deleted too, if the resource may use
	// the subnet.
	Unmarked bool
	// KeepsLease means that the machine remains in use, so that spec.release.expireLease does not apply.
	KeepsLease bool
	// Abandon names the servers that the deletion does not wait for.
	Abandon []string
}

func (d Deletion) executor(set *servers.Set, desired decide.Desired) *executor {
	e := newExecutor(set, desired)
	e.deletion = d
	e.deletion.Unmarked = d.Unmarked && set.Allows(desired.Subnet, desired.Grant)
	return e
}

// abandons reports whether the deletion proceeds without a server.
func (d Deletion) abandons(server string) bool { return slices.Contains(d.Abandon, server) }

// WaitingError reports that a reservation has been removed from every reachable server, but
// unreachable servers may still have it.
type WaitingError struct {
	// Servers are the unreachable servers.
	Servers []string
	Family  kea.Family
}

// Error names the servers and the remedies.
func (e *WaitingError) Error() string {
	return fmt.Sprintf("cannot remove the reservation from %s, which is unavailable (see the status of the provider configuration): "+
		"the deletion continues when the server returns; to leave the reservation there, set the annotation kea.crossplane.io/abandon: %s on this resource, "+
		"or take the server out of %s",
		decide.ServerLabel(e.Family, strings.Join(e.Servers, ", ")), strings.Join(e.Servers, ","), findings.ServersSetting(e.Family))
}

// isWaiting reports whether err is a *WaitingError.
func isWaiting(err error) bool {
	_, ok := errors.AsType[*WaitingError](err)
	return ok
}

// Remains reports whether Delete has work to do. It is true until every server has confirmed that
// the reservation is gone, so it is also true after an error, which Delete then reports. Remains
// sends no command if the mirror contains the reservation.
func Remains(ctx context.Context, set *servers.Set, desired decide.Desired, d Deletion) bool {
	e := d.executor(set, desired)
	for _, s := range set.All() {
		known := decide.Remains(server{s, e}.copies(), e.owner, desired.Grant, e.deletion.Unmarked)
		if len(known) > 0 && !d.abandons(s.Name) {
			return true
		}
	}
	var remains atomic.Bool
	servers.Each(set.All(), func(one *servers.Server) error {
		s := server{one, e}
		left, err := s.leftovers(ctx)
		if servers.IsUnavailable(err) {
			left = s.lastKnownLeftovers()
			err = nil
		}
		if len(left) > 0 || err != nil {
			remains.Store(true)
		}
		return nil
	})
	return remains.Load()
}

// Delete deletes the reservations that carry the resource's ownership marker from all servers, or holds
// them if the set has a release delay. A reservation with delegated prefixes is only reduced to
// [decide.Unreserved].
//
// Delete returns nil once every server has confirmed that nothing remains. It returns a
// *WaitingError if only unavailable servers may still store the reservation; the resource is
// enqueued when they return.
func Delete(ctx context.Context, set *servers.Set, desired decide.Desired, d Deletion) error {
	e := d.executor(set, desired)
	if run := set.DryRun; run != nil {
		return e.simulateRelease(ctx, &run.Write)
	}
	return e.release(ctx)
}

func (e *executor) release(ctx context.Context) error {
	hold, holds := e.newHold()
	leaseErrs := map[*servers.Server]error{}
	if !holds && e.expiresLease() {
		// The leases end first: once a shared database has lost the reservation, nothing would repeat this.
		results := servers.Each(e.set.All(), func(one *servers.Server) error {
			s := server{one, e}
			left, err := s.leftovers(ctx)
			return cmp.Or(err, s.endLeases(ctx, left))
		})
		for _, r := range results {
			// The lease on a server that is down expires by itself, or is replaced when the server synchronizes.
			skipsServer := r.Server.CheckUsable() != nil || e.deletion.abandons(r.Server.Name)
			if r.Err != nil && e.set.IsShared() && !skipsServer {
				r.Server.EnqueueOnReturn(e.topic())
				return e.withAbandonHint(r)
			}
			leaseErrs[r.Server] = r.Err
		}
	}
	results := servers.EachForWrite(e.set.All(), func(one *servers.Server, _ []error) error {
		if err := leaseErrs[one]; err != nil {
			return err
		}
		s := server{one, e}
		left, err := s.leftovers(ctx)
		for _, c := range left {
			if err := s.releaseCopy(ctx, c, hold); err != nil {
				return err
			}
		}
		return err
	})
	e.logRelease()
	return e.releaseError(results)
}

// withAbandonHint returns the error of a server on which a lease could not be ended.
func (e *executor) withAbandonHint(r servers.Result) error {
	if e.held != nil {
		return r.Err // A held reservation has no resource.
	}
	return fmt.Errorf("%w; to leave the lease on that server, set the annotation kea.crossplane.io/abandon: %s on this resource", r.Err, r.Server.Name)
}

// logRelease logs the accepted steps as a deletion or as a hold.
func (e *executor) logRelease() {
	op := servers.OperationDelete
	for _, step := range slices.Concat(e.accepted.steps, e.accepted.unanswered) {
		if step.Action != decide.Remove && decide.IsHeld(&step.Want) {
			op = servers.OperationHold
		}
	}
	e.logChange(op)
}

// releaseError returns the errors of the servers that answered. Without such errors, it returns a
// *WaitingError if an unavailable server may still store the reservation.
func (e *executor) releaseError(results []servers.Result) error {
	waiting := &WaitingError{Family: e.desired.Family}
	var errs []error
	for _, r := range results {
		if !servers.IsUnavailable(r.Err) {
			errs = append(errs, r.Err)
		} else if len((server{r.Server, e}).lastKnownLeftovers()) > 0 {
			r.Server.EnqueueOnReturn(e.topic())
			waiting.Servers = append(waiting.Servers, r.Server.Name)
		}
	}
	err := errors.Join(errs...)
	if err == nil && len(waiting.Servers) > 0 {
		err = waiting
	}
	return err
}

// newHold returns the hold for the reservation of a deleted resource, or false if it is deleted at once.
// The delay starts now, because a resource cannot be recreated while its deletion waits for a server.
func (e *executor) newHold() (ownership.Hold, bool) {
	delay := e.set.Release().Delay
	now := time.Now().Truncate(time.Second)
	if e.held != nil || delay == 0 {
		return ownership.Hold{}, false
	}
	return ownership.Hold{Since: now, Until: now.Add(delay + time.Second), ExpireLease: e.expiresLease()}, true
}

// releaseCopy deletes or holds a copy. hold may be the zero value.
func (s server) releaseCopy(ctx context.Context, c decide.Copy, hold ownership.Hold) error {
	if c.Lost {
		return s.holdLost(ctx, c, hold)
	}
	step := s.releaseStep(c, hold)
	err := s.take(ctx, step)
	s.MarkUnsaved(c.Store.Place, keyOf(c.Host), &s.owner) // AfterRestart must repeat an update too.
	sub, _ := s.mirror.Resolve(s.Name, kea.SubnetRef{ID: c.Host.SubnetID})
	if isRefusal(err) && decide.IsHeld(&step.Want) && isOutside(sub, &step.Want) {
		// Deleting the reservation instead would lose its address if the new prefix is a mistake.
		return fmt.Errorf("%w: Kea cannot hold an address outside its subnet; if the prefix of subnet-id %d is a mistake, correct it in Kea; "+
			"to delete the reservation without a hold, set spec.release.delay of the provider configuration to 0s", err, sub.ID)
	}
	return err
}

// releaseStep returns the step that deletes a copy, or updates it to the host that stays in Kea. Kea refuses to
// update a host of a subnet that it no longer has.
func (s server) releaseStep(c decide.Copy, hold ownership.Hold) decide.Step {
	step := decide.Step{Store: c.Store, Action: decide.Remove, Want: c.Host}
	rest, stays := decide.Unreserved(c.Host, s.desired.OptionData)
	if _, marked := ownership.OwnerOf(&c.Host); marked && !hold.Until.IsZero() {
		rest = decide.WithHold(c.Host, s.desired, s.owner, hold)
		stays = true
	}
	_, served := s.mirror.Resolve(s.Name, kea.SubnetRef{ID: c.Host.SubnetID})
	if stays && served && !c.Unreadable {
		step.Action = decide.Update
		step.Want = rest
		step.Old = &c.Host
	}
	return step
}

// lastKnownLeftovers returns the reservations that may have to be removed from an unreachable
// server. If the server's content is unknown, it returns one empty placeholder. It returns nothing
// for an abandoned server, or for a database from which another server removes them.
func (s server) lastKnownLeftovers() []decide.Copy {
	if s.deletion.abandons(s.Name) {
		return nil
	}
	if s.contentUnknown() {
		return []decide.Copy{{}}
	}
	return decide.Remains(s.copies(), s.owner, s.desired.Grant, s.deletion.Unmarked)
}

// contentUnknown reports whether the mirror cannot tell if the server stores a reservation of the device.
func (s server) contentUnknown() bool {
	sub, found := s.mirror.Resolve(s.Name, s.desired.SubnetOn(s.Name))
	if found && s.mirror.Unconfirmed(s.Name, mirror.Key{SubnetID: sub.ID, ID: s.desired.Device}) {
		return true
	}
	if s.mirror.LastSnapshot(s.Name).IsZero() {
		return true
	}
	if s.mirror.MayHaveHad(s.Name, s.desired.SubnetOn(s.Name)) {
		return true
	}
	// A database that Kea has lost appears to be empty.
	return s.DatabaseLost() && !s.isServedElsewhere()
}

// isServedElsewhere reports whether another server that answers has the same hosts-database.
func (s server) isServedElsewhere() bool {
	return s.mirror.Settings(s.Name).Shared && slices.ContainsFunc(s.set.All(), func(o *servers.Server) bool {
		settings := s.mirror.Settings(o.Name)
		return o.CheckAnswers() == nil && settings.Shared && settings.Primary == kea.TargetDatabase
	})
}

// copies returns the reservations of the device that a server may hold for the desired reservation:
// those in the subnet, and those with its ownership marker in any subnet.
func (s server) copies() []decide.Copy {
	settings := s.mirror.Settings(s.Name)
	sub, found := s.mirror.Resolve(s.Name, s.desired.SubnetOn(s.Name))
	var out []decide.Copy
	for _, c := range s.mirror.Copies(s.Name, s.desired.Device) {
		if !s.isResponsibleFor(c.Host) {
			continue
		}
		owner, marked := ownership.OwnerOf(&c.Host)
		inSubnet := found && c.Host.SubnetID == sub.ID
		hasOwnMarker := marked && s.desired.Grant.IsOwn(owner, s.owner)
		if !inSubnet && !hasOwnMarker {
			continue
		}
		mayServeBothDaemons := c.Store.Place == kea.TargetDatabase && settings.MayServeOtherDaemon
		out = append(out, decide.Copy{
			Store:              c.Store,
			Primary:            c.Store.Place == settings.Primary,
			Host:               c.Host,
			MayHaveOtherFamily: mayServeBothDaemons && !marked && !s.desired.Adopt,
		})
	}
	return out
}

// isResponsibleFor reports whether the executor may release a host. The executor of a held reservation
// releases only the hosts with that hold. A resource's executor skips held hosts while the set has a
// release delay.
func (e *executor) isResponsibleFor(host kea.Reservation) bool {
	hold, held := ownership.HoldOf(host.UserContext)
	if e.held != nil {
		return hold == e.held.Hold
	}
	return !held || e.set.Release().Delay <= 0
}

// leftovers reads the reservations that the server has to release.
func (s server) leftovers(ctx context.Context) ([]decide.Copy, error) {
	if err := s.CheckAnswers(); err != nil {
		return nil, err
	}
	// The result is unknown while the subnet is temporarily missing.
	if _, errs := s.mirror.Views([]string{s.Name}, s.query(), time.Now()); errs[s.Name] != nil {
		return nil, errs[s.Name]
	}
	if s.set.DryRun != nil { // A dry run has just taken its snapshot.
		return decide.Remains(s.copies(), s.owner, s.desired.Grant, s.deletion.Unmarked), nil
	}
	keys := map[mirror.Key]struct{}{}
	if sub, ok := s.mirror.Resolve(s.Name, s.desired.SubnetOn(s.Name)); ok {
		keys[mirror.Key{SubnetID: sub.ID, ID: s.desired.Device}] = struct{}{}
	}
	for _, c := range s.copies() {
		keys[keyOf(c.Host)] = struct{}{}
	}
	var unreadable []mirror.Key
	for k := range keys {
		known := len(s.copies())
		err := s.readHostEverywhere(ctx, k)
		if err == nil && len(s.copies()) < known {
			// Confirm an unexpected miss. Once the resource is gone, nothing would delete the reservation.
			err = s.readHostEverywhere(ctx, k)
		}
		if err == nil {
			continue
		}
		if !kea.IsUnreadable(err) {
			return nil, fmt.Errorf("cannot read the reservation on server %s for %s: %w", s.Name, s.desired.Device, err)
		}
		switch owner := s.ownerOfUnreadable(k, s.deletion.Unmarked); {
		case owner == ownHost:
			unreadable = append(unreadable, k)
		case owner == unknownOwner && !s.deletion.abandons(s.Name):
			return nil, fmt.Errorf("cannot determine the owner of the reservation on server %[1]s for %[2]s: %[3]w; to leave the reservation in Kea, set the annotation kea.crossplane.io/abandon: %[1]s",
				s.Name, s.desired.Device, err)
		}
	}
	left := decide.Remains(s.copies(), s.owner, s.desired.Grant, s.deletion.Unmarked)
	for _, k := range unreadable {
		at := kea.Store{Server: s.Name, Place: kea.TargetDatabase}
		i := slices.IndexFunc(left, func(c decide.Copy) bool { return c.Store.Place == at.Place && keyOf(c.Host) == k })
		if i >= 0 {
			left[i].Unreadable = true
		} else {
			left = append(left, decide.Copy{Store: at, Host: kea.Reservation{SubnetID: k.SubnetID, Identifier: k.ID}})
		}
	}
	left = append(left, s.lostCopies()...)
	if len(left) > 0 {
		return left, nil
	}
	return nil, s.confirmNothingRemains(ctx)
}

// confirmNothingRemains returns an error if Kea may have lost the connection to the database that
// stores the reservation. A lost database and an empty one look the same to a read, so it probes
// with a write command. Otherwise a deleted reservation could remain in the database.
func (s server) confirmNothingRemains(ctx context.Context) error {
	if s.mirror.Settings(s.Name).Primary != kea.TargetDatabase {
		return nil
	}
	return s.CheckUnknownDatabase(ctx, kea.Store{Server: s.Name, Place: kea.TargetDatabase})
}
