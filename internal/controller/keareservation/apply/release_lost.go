// SPDX-License-Identifier: Apache-2.0

package apply

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/servers"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// lostCopies returns the reservation that a server has lost from its memory, if its release does more than delete it.
// The resource's status counts only for a server that was unusable during the deletion, because any other
// server may have released the reservation already.
func (s server) lostCopies() []decide.Copy {
	if s.held != nil {
		return nil
	}
	if s.set.Release().Delay == 0 && !s.expiresLease() {
		return nil // The release would only delete the reservation.
	}
	views, _ := s.mirror.Views([]string{s.Name}, s.query(), time.Now())
	if len(views) == 0 {
		return nil
	}
	primary := views[0]
	if !primary.SubnetFound || primary.Store.Place != kea.TargetMemory {
		return nil
	}
	if slices.ContainsFunc(views, func(v mirror.View) bool { return v.Host != nil }) {
		return nil // The reservation is not lost.
	}
	desired := s.desired
	if !s.deletion.Unmarked || s.Since().Before(s.deletion.Time) {
		desired.Past.LastObserved = nil
	}
	const unavailable = false // leftovers has checked that the server answers.
	last := decide.LastGood(s.view(primary, unavailable), desired, s.owner)
	if last == nil || decide.IsHeld(last) || len(primary.Occupants) > 0 {
		return nil
	}
	lost := decide.Copy{Store: primary.Store, Primary: true, Host: *last, Lost: true}
	const ownsUnmarked = false
	return decide.Remains([]decide.Copy{lost}, s.owner, desired.Grant, ownsUnmarked)
}

// holdLost adds a lost reservation with its hold, unless there is no hold or another device has the address now.
func (s server) holdLost(ctx context.Context, c decide.Copy, hold ownership.Hold) error {
	if hold.Until.IsZero() || s.addressTaken(ctx, c.Host) {
		return nil
	}
	err := s.take(ctx, decide.Step{
		Server:  s.Name,
		Store:   c.Store,
		Action:  decide.Add,
		Want:    decide.WithHold(c.Host, s.desired, s.owner, hold),
		Restore: true,
	})
	if _, refused := errors.AsType[*servers.BlockedError](err); refused {
		return nil // Kea's new configuration rejects the reservation, which must not block the deletion.
	}
	return err
}

// releaseLostHeld ends the hold of a reservation that a server has lost. The server may still have its leases.
func (s server) releaseLostHeld(ctx context.Context, h mirror.Held, keepsLease bool) error {
	s.deletion = Deletion{Time: h.Since, KeepsLease: keepsLease}
	if s.expiresLease() {
		if err := s.endLeases(ctx, []decide.Copy{{Host: h.Reservation()}}); err != nil {
			return err
		}
	}
	s.mirror.ForgetHeld(h)
	return nil
}
