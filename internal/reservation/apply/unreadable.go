// SPDX-License-Identifier: Apache-2.0

package apply

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/mirror"
	"github.com/vitistack/provider-kea/internal/reservation"
)

// Kea accepts some hosts into a hosts-database that it cannot read again (see kea.UnreadableError). Such a
// host is there: nothing is restored, given away or released because of it. But its device gets no answer,
// so a resource replaces or removes its own without reading it.

// ownerKind says who owns a host that Kea cannot read.
type ownerKind int

const (
	unknownOwner ownerKind = iota
	anotherOwner
	ownHost
)

// ownerOfUnreadable returns the owner of a host by its last known mark; or if there is none, by the status
// and annotations of the resource.
func (s server) ownerOfUnreadable(k mirror.Key, wasReserved bool) ownerKind {
	copies := slices.DeleteFunc(s.copies(), func(c reservation.Copy) bool {
		return c.Store.Place != kea.TargetDatabase || keyOf(c.Host) != k
	})
	switch {
	case len(reservation.Remains(copies, s.owner, s.desired.Grant, wasReserved)) > 0:
		return ownHost
	case len(copies) > 0:
		return anotherOwner
	case s.desired.Begun || wasReserved && !s.mirror.Settings(s.Name).MayServeDHCPv6:
		return ownHost
	default:
		return unknownOwner
	}
}

// readOwn is readHostEverywhere before a write, for which the resource's own host need not be read: Kea
// replaces it without that.
func (s server) readOwn(ctx context.Context, k mirror.Key) error {
	err := s.readHostEverywhere(ctx, k)
	if kea.IsUnreadable(err) && s.ownerOfUnreadable(k, s.desired.WasReserved) == ownHost {
		return nil
	}
	return err
}

// replaceUnreadable writes a reservation that Kea refused to add, as it has one that it cannot read. If it
// cannot read the new one either, that stays, so that its address is not given away.
func (s server) replaceUnreadable(ctx context.Context, step reservation.Step) error {
	k := keyOf(step.Want)
	if s.ownerOfUnreadable(k, s.desired.WasReserved) != ownHost {
		return errors.New("another reservation of the device has come meanwhile, which Kea cannot read")
	}
	if err := s.Client().UpdateReservation(ctx, step.Store.Place, step.Want); err != nil {
		return wrap("cannot replace the reservation that Kea cannot read", err)
	}
	got, err := s.FetchHost(ctx, step.Store, k)
	if unreadable, ok := errors.AsType[*kea.UnreadableError](err); ok {
		return s.refuse(step, untilRestart, fmt.Sprintf("Kea cannot read the reservation, also after it was written again: %v", unreadable.Refusal))
	}
	if err == nil && got == nil {
		err = errors.New("it is not there, though Kea accepted it")
	}
	if err != nil {
		return wrap("cannot read the reservation back", err)
	}
	s.record(step, got)
	return s.judge(ctx, step, got, nil)
}

// takeBack removes a reservation that Kea has accepted and cannot read again, and puts the former one back.
// The same is not sent again until Kea has read its configuration, in which the option may have another type.
func (s server) takeBack(ctx context.Context, step reservation.Step, cause error) error {
	k := keyOf(step.Want)
	if err := s.Client().DeleteReservation(ctx, step.Store.Place, k.SubnetID, k.ID); err != nil && !errors.Is(err, kea.ErrNotFound) {
		return errors.Join(cause, wrap("cannot take the reservation back", err))
	}
	message := "Kea accepted the reservation and cannot read it again, so it was taken back"
	if step.Old == nil {
		s.record(step, nil)
		if !step.Restore { // The refusal of the desired reservation must outlast a failed restore.
			s.mirror.Forget(s.query(), s.owner) // The tombstone may have the same unreadable content.
		}
	} else {
		// The old one may have become unreadable before. It is back then, too.
		if err := s.putOldBack(ctx, step); err != nil && !kea.IsUnreadable(err) {
			return errors.Join(cause, err)
		}
		message = "Kea accepted the change and cannot read the reservation again, so the old one was put back"
	}
	if unreadable, ok := errors.AsType[*kea.UnreadableError](cause); ok {
		message += ": " + unreadable.Refusal.Error()
	}
	return s.refuse(step, untilRestart, message)
}
