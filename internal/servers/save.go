// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/mirror"
	"github.com/vitistack/provider-kea/internal/ownership"
)

const (
	// saveDelay is how long reservations in memory have to be left alone before Kea saves them.
	saveDelay = 5 * time.Second
	// unsaveableDelay is when a configuration that cannot be saved without loss is looked at again,
	// unless Kea reads another one before: looking is as costly as saving.
	unsaveableDelay = 10 * time.Minute
	// maxUnsavedRemovals bounds how many removals are remembered where saving fails for long.
	maxUnsavedRemovals = 10000
)

// unsaved are the changes of reservations in memory that Kea's configuration file lacks.
type unsaved struct {
	// since is when the last of them was made; zero if there are none.
	since time.Time
	// retryAt is when saving is tried again after it has failed.
	retryAt time.Time
	// removals are the reservations that were removed, with their owners. A restart of Kea brings them back.
	removals map[mirror.Key]ownership.Owner
	// savedRemovals are the removals of the last save, until a heartbeat confirms the save.
	savedRemovals map[mirror.Key]ownership.Owner
}

// MarkUnsaved records that a reservation was written or removed. The owner is that of a removed one; nil after
// other writes.
func (s *Server) MarkUnsaved(place kea.Target, k mirror.Key, removed *ownership.Owner) {
	if place != kea.TargetMemory || !s.current.Load().persist {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.unsaved.since = time.Now()
	delete(s.unsaved.savedRemovals, k)
	if removed == nil {
		delete(s.unsaved.removals, k)
	} else if len(s.unsaved.removals) < maxUnsavedRemovals {
		s.unsaved.removals[k] = *removed
	}
}

// retrySave lets a save that has failed be tried again at once.
func (s *Server) retrySave() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.unsaved.retryAt = time.Time{}
}

// confirmSave is called after a heartbeat. If Kea restarted since the previous heartbeat, it may have
// reloaded the removed reservations just before config-write, so the removals are unsaved again.
func (s *Server) confirmSave(restarted bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if restarted {
		maps.Copy(s.unsaved.removals, s.unsaved.savedRemovals)
	}
	clear(s.unsaved.savedRemovals)
}

// saveLast saves the last changes when the loop ends.
func (s *Server) saveLast(ctx context.Context) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), saveDelay)
	defer cancel()
	if at := s.nextSave(0); !at.IsZero() && !time.Now().Before(at) {
		s.save(ctx)
	}
}

// nextSave returns when reservations in memory are to be saved, once they have not changed for some time; the zero time if
// there is nothing to save.
func (s *Server) nextSave(after time.Duration) time.Time {
	s.mu.RLock()
	defer s.mu.RUnlock()
	at := s.unsaved.since
	if at.IsZero() {
		return at
	}
	if at = at.Add(after); at.Before(s.unsaved.retryAt) {
		at = s.unsaved.retryAt
	}
	return at
}

// save lets Kea write its configuration file. It does not where that would empty options in the file: config-write
// writes the result of config-get.
func (s *Server) save(ctx context.Context) {
	s.mu.RLock()
	since := s.unsaved.since
	s.mu.RUnlock()
	subnets := s.unsavedSubnets()
	delay := s.interval()
	c, err := s.Client().Configuration(ctx)
	switch {
	case err != nil:
		err = fmt.Errorf("cannot check whether saving would lose options: %w", err)
	case len(c.OpaqueOptions) > 0:
		err, delay = errUnsaveable(c), unsaveableDelay
	default:
		err = s.Client().WriteConfig(ctx)
	}
	s.mu.Lock()
	switch {
	case err != nil:
		s.unsaved.retryAt = time.Now().Add(delay)
	case s.unsaved.since.Equal(since):
		s.unsaved.since = time.Time{}
		maps.Copy(s.unsaved.savedRemovals, s.unsaved.removals)
		clear(s.unsaved.removals)
	}
	s.mu.Unlock()
	s.updateStatus(func(st *ServerStatus) { st.SaveErr = err })
	if err == nil {
		s.set.log.Info("Saved Kea's configuration file", "server", s.Name)
		s.subnetsSaved(subnets)
	}
}

// removeAgain removes the reservations that a restart of Kea has brought back from its configuration file. Their
// resources have gone, so that nothing else would.
func (s *Server) removeAgain(ctx context.Context, snapshot *mirror.Snapshot) error {
	s.mu.RLock()
	removals := maps.Clone(s.unsaved.removals)
	s.mu.RUnlock()
	at := kea.Store{Server: s.Name, Place: kea.TargetMemory}
	for k, owner := range removals {
		if !snapshot.Lists(at.Place, k) {
			continue
		}
		got, err := s.FetchHost(ctx, at, k)
		if err != nil {
			return fmt.Errorf("cannot tell whether a removed reservation has come back: %w", err)
		}
		if has, marked := ownership.OwnerOf(got); !marked || has != owner {
			continue
		}
		if err := s.Client().DeleteReservation(ctx, at.Place, k.SubnetID, k.ID); err != nil && !errors.Is(err, kea.ErrNotFound) {
			return fmt.Errorf("cannot remove a reservation that has come back: %w", err)
		}
		s.set.LogChange(ReservationChange(OperationDelete, owner.Resource, *got, s.Name))
		s.MarkUnsaved(at.Place, k, &owner)
		s.Notify(s.mirror.PutHost(at, k, nil, ""))
	}
	return nil
}

// unsaveableError reports that the configuration has options which config-write would empty.
type unsaveableError struct{ options string }

// Error names the options and the remedy.
func (e *unsaveableError) Error() string {
	return "config-write is not sent, since it would erase the content of " + e.options + ", which Kea does not return: remove it from Kea's configuration"
}

func errUnsaveable(c kea.Configuration) error {
	const maxName = 128
	options := make([]string, 0, len(c.OpaqueOptions))
	for _, o := range c.OpaqueOptions {
		options = append(options, kea.Printable(kea.OptionName(o.Option), maxName)+" of "+o.Where)
	}
	slices.Sort(options)
	return &unsaveableError{options: firstFew(slices.Compact(options), strings.Compare)}
}

// reportUnsaveable reports that the configuration cannot be saved, or that it can be again, as soon
// as that is known.
func (s *Server) reportUnsaveable(settings mirror.Settings) {
	if !s.current.Load().persist || settings.Primary != kea.TargetMemory || s.inspection.configuration == nil {
		return
	}
	var unsaveable *unsaveableError
	switch {
	case len(s.inspection.configuration.OpaqueOptions) > 0:
		s.updateStatus(func(st *ServerStatus) { st.SaveErr = errUnsaveable(*s.inspection.configuration) })
	case errors.As(s.currentStatus().SaveErr, &unsaveable):
		s.retrySave()
		s.updateStatus(func(st *ServerStatus) { st.SaveErr = nil })
	}
}
