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
	if s.held != nil || s.set.Release().Delay == 0 && !s.expiresLease() {
		return nil
	}
	views, _ := s.mirror.Views([]string{s.Name}, s.query(), time.Now())
	if len(views) == 0 || !views[0].SubnetFound || views[0].Store.Place != kea.TargetMemory || slices.ContainsFunc(views, func(v mirror.View) bool { return v.Host != nil }) {
		return nil
	}
	desired := s.desired
	if !s.deletion.Unmarked || s.Since().Before(s.deletion.Time) {
		desired.Past.LastObserved = nil
	}
	last := decide.LastGood(s.view(views[0], false), desired, s.owner)
	if last == nil || decide.IsHeld(last) || len(views[0].Occupants) > 0 {
		return nil
	}
	return decide.Remains([]decide.Copy{{Store: views[0].Store, Primary: true, Host: *last, Lost: true}}, s.owner, desired.Grant, false)
}

// holdLost adds a lost reservation with its hold, unless there is no hold or another device has the address now.
func (s server) holdLost(ctx context.Context, c decide.Copy, hold ownership.Hold) error {
	if hold.Until.IsZero() || s.addressTaken(ctx, c.Host) {
		return nil
	}
	err := s.add(ctx, decide.Step{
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
	s.deletion = (Deletion{Time: h.Since, KeepsLease: keepsLease})
	if s.expiresLease() {
		if err := s.endLeases(ctx, []decide.Copy{{Host: h.Reservation()}}); err != nil {
			return err
		}
	}
	s.mirror.ForgetHeld(h)
	return nil
}
