// SPDX-License-Identifier: Apache-2.0

package apply

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// Kea accepts some hosts into a hosts-database and then cannot read them (see kea.UnreadableError).
// Such a host still exists, so the provider does not restore it, reassign its address or treat it
// as deleted. Its device gets no DHCP answer, however, so a resource replaces or removes its own
// unreadable host without reading it.

// ownerKind says who owns a host that Kea cannot read.
type ownerKind int

const (
	unknownOwner ownerKind = iota
	anotherOwner
	ownHost
)

// ownerOfUnreadable determines the owner of a host from its last known marker, or else from the
// resource's status and annotations.
func (s server) ownerOfUnreadable(k mirror.Key, ownsUnmarked bool) ownerKind {
	copies := slices.DeleteFunc(s.copies(), func(c decide.Copy) bool {
		return c.Store.Place != kea.TargetDatabase || keyOf(c.Host) != k
	})
	switch {
	case len(decide.Remains(copies, s.owner, s.desired.Grant, ownsUnmarked)) > 0:
		return ownHost
	case len(copies) > 0:
		return anotherOwner
	case s.desired.Past.WriteStarted:
		return ownHost
	case ownsUnmarked && !s.mirror.Settings(s.Name).MayServeOtherDaemon:
		return ownHost
	default:
		return unknownOwner
	}
}

// readOwn is readHostIn before a write. It ignores that the resource's own host is
// unreadable, because Kea can replace a host without reading it.
func (s server) readOwn(ctx context.Context, stores []kea.Store, k mirror.Key) error {
	err := s.readHostIn(ctx, stores, k)
	if kea.IsUnreadable(err) && s.ownerOfUnreadable(k, s.desired.Past.Managed) == ownHost {
		return nil
	}
	return err
}

// replaceUnreadable updates an unreadable reservation after Kea refused to add a duplicate. If the
// new reservation is unreadable too, it stays in Kea so that no other device gets its address.
func (s server) replaceUnreadable(ctx context.Context, step decide.Step) error {
	k := keyOf(step.Want)
	if s.ownerOfUnreadable(k, s.desired.Past.Managed) != ownHost {
		return errors.New("another client added a reservation for the device, and Kea cannot read that reservation")
	}
	if err := s.Client().UpdateReservation(ctx, step.Store.Place, step.Want); err != nil {
		return wrap("cannot replace the reservation that Kea cannot read", err)
	}
	s.accept(step) // Kea has changed, even if the read-back fails.
	got, err := s.FetchHost(ctx, step.Store, k)
	if unreadable, ok := errors.AsType[*kea.UnreadableError](err); ok {
		return s.refuse(step, untilRestart, fmt.Sprintf("Kea still cannot read the reservation after it was rewritten: %v", unreadable.Refusal))
	}
	if err == nil && got == nil {
		err = errors.New("Kea accepted the reservation but does not return it")
	}
	if err != nil {
		return wrap("cannot read the reservation back", err)
	}
	s.record(step, got)
	return s.checkReadBack(ctx, step, got, nil)
}

// takeBack removes a reservation that Kea accepted but cannot read, and restores the previous one.
// The change is not retried until Kea reloads its configuration, which may change the option's
// type.
func (s server) takeBack(ctx context.Context, step decide.Step, cause error) error {
	k := keyOf(step.Want)
	s.noteFailed(step)
	if err := s.Client().DeleteReservation(ctx, step.Store.Place, k.SubnetID, k.ID); err != nil && !errors.Is(err, kea.ErrNotFound) {
		return errors.Join(cause, wrap("cannot remove the unreadable reservation", err))
	}
	s.noteRollback(removalOf(step.Store, step.Want))
	message := "Kea accepted the reservation but cannot read it back, so the reservation was removed"
	if step.Old == nil {
		s.record(step, nil)
		if !step.Restore { // The refusal of the desired reservation must outlast a failed restore.
			s.mirror.Forget(s.query(), s.owner) // The tombstone may have the same unreadable content.
		}
	} else {
		// The old reservation may already have been unreadable. It is restored all the same.
		if err := s.putOldBack(ctx, step); err != nil && !kea.IsUnreadable(err) {
			return errors.Join(cause, err)
		}
		message = "Kea accepted the change but cannot read the reservation back, so the previous reservation was restored"
	}
	if unreadable, ok := errors.AsType[*kea.UnreadableError](cause); ok {
		message += ": " + unreadable.Refusal.Error()
	}
	return s.refuse(step, untilRestart, message)
}
