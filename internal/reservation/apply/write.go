// SPDX-License-Identifier: Apache-2.0

package apply

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/mirror"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/reservation"
	"github.com/vitistack/provider-kea/internal/servers"
)

// take takes one step.
func (s server) take(ctx context.Context, step reservation.Step) error {
	switch step.Action {
	case reservation.Add:
		return s.add(ctx, step)
	case reservation.Update:
		return s.update(ctx, step)
	case reservation.Remove:
		return s.remove(ctx, step)
	default:
		return fmt.Errorf("cannot take a step of the unknown kind %q", step.Action)
	}
}

// record puts the host of a step into the mirror as it was read, or removed, after the step.
func (s server) record(step reservation.Step, got *kea.Reservation) {
	s.Notify(s.mirror.PutHost(step.Store, keyOf(step.Want), got, s.desired.Cause()))
}

func keyOf(r kea.Reservation) mirror.Key { return mirror.Key{SubnetID: r.SubnetID, ID: r.Identifier} }

// add makes a reservation and reads it back, unless it only restores one that Kea has lost by a restart.
func (s server) add(ctx context.Context, step reservation.Step) error {
	k := keyOf(step.Want)
	s.mirror.SetUnconfirmed(step.Store, k, nil)
	werr := wrap("cannot add the reservation", s.Client().AddReservation(ctx, step.Store.Place, step.Want))
	s.MarkUnsaved(step.Store.Place, k, nil)
	if werr == nil && s.mirror.PutBack(step.Store, k, step.Want) {
		// The pages of the next snapshot confirm it, a thousand at once: all reservations of a server
		// may have to be put back.
		return nil
	}
	ctx = servers.WithReadBack(ctx, werr)
	got, err := s.FetchHost(ctx, step.Store, k)
	if kea.IsUnreadable(err) && isRefusal(werr) {
		return s.replaceUnreadable(ctx, step)
	}
	if kea.IsUnreadable(err) && werr == nil {
		return s.takeBack(ctx, step, err)
	}
	if werr == nil {
		s.accept(step) // Kea has changed, even if the read-back fails.
	}
	if err != nil {
		return errors.Join(werr, wrap("cannot read the reservation back", err))
	}
	s.record(step, got)
	if got == nil && werr == nil {
		return fmt.Errorf("cannot find the reservation of %s on server %s though Kea accepted it", step.Want.Identifier, s.Name)
	}
	return s.judge(ctx, step, got, werr)
}

// update changes a reservation, reads it back, and puts the old one back if Kea lost it:
// reservation-update deletes the host and adds it again, and fails in between where the new one is
// refused (contract suite, UpdateLosesHost).
func (s server) update(ctx context.Context, step reservation.Step) error {
	k := keyOf(step.Want)
	// Whatever happens now, even to the connection: the former host is known.
	s.mirror.SetUnconfirmed(step.Store, k, step.Old)
	werr := wrap("cannot update the reservation", s.Client().UpdateReservation(ctx, step.Store.Place, step.Want))
	s.MarkUnsaved(step.Store.Place, k, nil)
	ctx = servers.WithReadBack(ctx, werr)
	got, err := s.FetchHost(ctx, step.Store, k)
	if kea.IsUnreadable(err) && werr == nil {
		return s.takeBack(ctx, step, err)
	}
	if werr == nil {
		s.accept(step) // Kea has changed, even if the read-back fails.
	}
	if err != nil {
		return errors.Join(werr, wrap("cannot read the reservation back", err))
	}
	if got == nil && errors.Is(werr, kea.ErrNotFound) {
		// It had gone before: someone else has removed it, and that is not undone.
		s.record(step, nil)
		return werr
	}
	if got == nil {
		return s.putBack(ctx, step, werr)
	}
	s.record(step, got)
	if isRefusal(werr) && s.Capabilities().HostCache && step.Store.Place == kea.TargetDatabase {
		return s.refuse(step, untilRestart, fmt.Sprintf("%v: with %s loaded, Kea refuses to update hosts of a database that are in its cache: "+
			"unload the hook library, or flush its cache (cache-flush)", werr, kea.HookHostCache))
	}
	return s.judge(ctx, step, got, werr)
}

// putBack adds the old reservation again after Kea lost it over an update. A change that Kea
// refused is not sent again: the device would be without its reservation each time.
func (s server) putBack(ctx context.Context, step reservation.Step, werr error) error {
	if err := s.putOldBack(ctx, step); err != nil {
		return errors.Join(werr, err)
	}
	if taken := s.addressTaken(ctx, step.Want); isRefusal(werr) && !taken {
		return s.refuse(step, untilSpecChanges, fmt.Sprintf("%v; Kea lost the reservation over it, and the old one was put back", werr))
	}
	return errors.Join(werr, errors.New("Kea lost the reservation over the change, and the old one was put back"))
}

// putOldBack adds the reservation that an update replaced, and reads it back.
func (s server) putOldBack(ctx context.Context, step reservation.Step) error {
	k := keyOf(step.Want)
	if err := s.Client().AddReservation(ctx, step.Store.Place, reservation.PutBack(*step.Old, step.Want)); err != nil {
		return wrap("cannot put the old reservation back", err)
	}
	s.MarkUnsaved(step.Store.Place, k, nil)
	got, err := s.FetchHost(ctx, step.Store, k)
	if err == nil && got == nil {
		err = errors.New("it is not there, though Kea accepted it")
	}
	if err != nil {
		return wrap("cannot read the old reservation back", err)
	}
	s.record(step, got)
	return nil
}

// judge compares the host that was read back with the one that was written.
func (s server) judge(ctx context.Context, step reservation.Step, got *kea.Reservation, werr error) error {
	switch {
	case got != nil && reservation.Same(step.Want, *got):
		return nil // Also where the answer to a write that took effect was lost.
	case kea.IsInvalid(werr):
		return s.refuse(step, untilRestart, werr.Error()+optionAdvice(werr))
	case werr != nil:
		_ = s.addressTaken(ctx, step.Want)
		return werr
	}
	wanted, _ := ownership.OwnerOf(&step.Want)
	has, _ := ownership.OwnerOf(got)
	if got.IPAddress != step.Want.IPAddress || wanted != has {
		// The nearest kind of error is a refusal: the plan is made again.
		return &kea.RejectedError{Command: "the write", Text: "someone else has changed the reservation meanwhile"}
	}
	if field := reservation.NotKept(step.Want, *got, s.desired); field != "" && !step.Restore {
		return s.refuse(step, untilRestart, "Kea accepted the change, but did not keep "+field)
	}
	s.mirror.PutNormalizedForm(step.Store, keyOf(step.Want), mirror.NormalizedForm{Want: step.Want, Got: *got})
	return nil
}

// optionAdvice returns the remedy for an option that Kea cannot read, where its answer does not say so; "" for others.
func optionAdvice(err error) string {
	const inBytes = "write its bytes with csvFormat: false (0a000005 for 10.0.0.5, text in single quotes)"
	text := err.Error()
	switch {
	case strings.Contains(text, "having code"), strings.Contains(text, "string of hexadecimal digits"):
		return ": Kea has no definition of the option: " + inBytes + ", or define it in Kea (option-def)"
	case strings.Contains(text, "definition for the option"):
		return ": Kea has no option of that name: write it as Kea's manual does, for example domain-name-servers, or define it in Kea (option-def)"
	case strings.Contains(text, "invalid option data field type"): // Of type empty, as vendor-encapsulated-options is.
		return ": Kea takes no values for the option: " + inBytes
	default:
		return ""
	}
}

// refusalPeriod is how long a change that Kea did not accept is not sent again.
type refusalPeriod int

const (
	untilSpecChanges refusalPeriod = iota
	untilRestart
)

// refuse remembers a change that Kea does not accept.
func (s server) refuse(step reservation.Step, period refusalPeriod, message string) error {
	message = kea.Printable(message, kea.MaxMessage)
	hasRefusal := func(v reservation.View) bool { return v.Store == step.Store && v.Refusal != nil }
	if step.Restore && slices.ContainsFunc(s.views((*servers.Server).CheckAnswers).stores, hasRefusal) {
		s.mirror.AddRefusal(step.Store, keyOf(step.Want), step.Want)
		return &BlockedError{State: reservation.Refused, Message: message}
	}
	s.mirror.PutRefusal(step.Store, keyOf(step.Want), mirror.Refusal{Want: step.Want, Message: message, UntilRestart: period == untilRestart})
	return &BlockedError{State: reservation.Refused, Message: message}
}

// addressTaken reports whether another device has the address by now, and has the next plan say
// which. It explains a failure: where it cannot be read, it is not known to be taken.
func (s server) addressTaken(ctx context.Context, want kea.Reservation) bool {
	if !want.IPAddress.IsValid() {
		return false
	}
	taken, _ := s.readHoldersOf(ctx, want.SubnetID, want.IPAddress, want.Identifier)
	return taken
}

// remove removes a reservation from one store, as it was read just before.
func (s server) remove(ctx context.Context, step reservation.Step) error {
	k := keyOf(step.Want)
	err := s.Client().DeleteReservation(ctx, step.Store.Place, k.SubnetID, k.ID)
	s.MarkUnsaved(step.Store.Place, k, &s.owner)
	if errors.Is(err, kea.ErrNotFound) {
		err = s.confirmAbsent(ctx, step.Store, k)
	}
	if err != nil {
		s.mirror.SetUnconfirmed(step.Store, k, nil)
		return errors.Join(wrap("cannot remove the reservation", err), s.readHost(servers.WithReadBack(ctx, err), step.Store, k))
	}
	s.record(step, nil)
	return nil
}

// confirmAbsent verifies that Kea was right not to find a reservation that was read a moment ago.
func (s server) confirmAbsent(ctx context.Context, at kea.Store, k mirror.Key) error {
	if at.Place == kea.TargetDatabase {
		if err := s.CheckDatabase(ctx); err != nil {
			return err
		}
	}
	got, err := s.FetchHost(ctx, at, k)
	if got != nil {
		return fmt.Errorf("server %s reported that the reservation does not exist, but still returns it", s.Name)
	}
	return err
}

func wrap(what string, err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%s: %w", what, err)
}
