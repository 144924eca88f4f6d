// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/option"
	"github.com/vitistack/provider-kea/internal/logs"
	"github.com/vitistack/provider-kea/internal/servers/findings"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
	"github.com/vitistack/provider-kea/internal/servers/snapshot"
)

const (
	// saveDelay is the time from the oldest unsaved change to the save, so that one save covers many changes.
	saveDelay = 5 * time.Second
	// unsaveableDelay is the time until a configuration that cannot be saved safely is checked
	// again, unless Kea reloads first. The check costs Kea as much as a save.
	unsaveableDelay = 10 * time.Minute
)

// saver records the unsaved changes of a server, and saves them with config-write. Only the loop
// saves.
type saver struct {
	name            string
	settings        func() *settings
	monitor         *monitor
	log             logs.Logger
	restartHandlers restartHandlers
	// notBefore returns the earliest time for a save. While Kea may still get its configuration, a save would write
	// a partial configuration, possibly over the file that Kea is about to load. Only the loop calls notBefore.
	notBefore func() time.Time

	// fileOverridden is set by MarkFileOverridden, and cleared by a restart of Kea and by a save.
	fileOverridden atomic.Bool

	// pacer belongs to the loop.
	pacer snapshot.Pacer

	mu      sync.RWMutex // guards unsaved, and changes of SaveErr that depend on it
	unsaved unsaved
}

func newSaver(name string, current func() *settings, m *monitor, log logs.Logger) *saver {
	s := &saver{name: name, settings: current, monitor: m, log: log}
	s.unsaved.reset()
	return s
}

// reset forgets the unsaved changes and the last error, because saving was turned off. The next
// heartbeat announces the status.
func (s *saver) reset() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.unsaved.reset()
	s.monitor.setStatus(func(st *ServerStatus) { st.SaveErr = nil })
}

// retrySave allows the next save immediately, because Kea has another configuration. Only the loop calls it.
func (s *saver) retrySave() {
	s.pacer = snapshot.Pacer{}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.unsaved.retryAt = time.Time{}
}

// nextSave returns when the next save is due, or the zero time if there is nothing to save.
func (s *saver) nextSave() time.Time {
	s.mu.RLock()
	defer s.mu.RUnlock()
	if s.unsaved.since.IsZero() {
		return time.Time{}
	}
	limits := []time.Time{s.unsaved.since.Add(saveDelay), s.unsaved.retryAt, s.pacer.Next(), s.notBefore()}
	return slices.MaxFunc(limits, time.Time.Compare)
}

// hasUnsaved reports whether there is anything to save.
func (s *saver) hasUnsaved() bool {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return !s.unsaved.since.IsZero()
}

// isTooEarly reports whether a save must wait for Kea's configuration.
func (s *saver) isTooEarly() bool { return time.Now().Before(s.notBefore()) }

// saveLast saves the remaining changes when the loop ends, unless a save has just failed.
func (s *saver) saveLast(ctx context.Context) {
	if s.isTooEarly() {
		return
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), saveDelay)
	defer cancel()
	s.mu.RLock()
	retryAt := s.unsaved.retryAt
	s.mu.RUnlock()
	if s.hasUnsaved() && !time.Now().Before(retryAt) {
		s.save(ctx)
	}
}

// scheduleUnrecorded schedules a save if a restart handler needs one, and reports whether it is the first
// save. The first save must run immediately, before resources can use the server. They would
// otherwise all report that they are not persisted after each start of the provider, and report the
// opposite a few seconds later.
func (s *saver) scheduleUnrecorded() (first bool) {
	if !s.Persists() || s.hasUnsaved() {
		return false
	}
	if !slices.ContainsFunc(s.restartHandlers, RestartHandler.NeedsSave) {
		return false
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.Persists() {
		return false
	}
	s.unsaved.touch()
	return !s.unsaved.savedOnce
}

// save tells Kea to write its configuration file, unless that would damage the file.
func (s *saver) save(ctx context.Context) {
	s.mu.RLock()
	upTo := s.unsaved.sequence
	s.mu.RUnlock()
	delay := s.settings().interval
	began := time.Now()
	c, err := s.configuration(ctx)
	if err != nil {
		err = fmt.Errorf("cannot check whether saving would lose options: %w", err)
	} else if err = checkSaveable(&c); err != nil {
		delay = unsaveableDelay
	} else if err = checkLoadable(&c); err == nil {
		err = s.settings().client.WriteConfig(ctx)
	}
	s.pacer.Record(time.Since(began))
	s.mu.Lock()
	if s.Persists() { // Saving may have been turned off meanwhile.
		if err != nil {
			s.unsaved.retryAt = time.Now().Add(delay)
		} else {
			s.unsaved.saved(upTo)
		}
		s.monitor.setStatus(func(st *ServerStatus) { st.SaveErr = err })
	}
	s.mu.Unlock()
	s.monitor.announce()
	if err == nil {
		s.fileOverridden.Store(false)
		s.log.Info("Saved Kea's configuration file", "server", s.name)
		s.restartHandlers.eachObserver(func(o ConfigurationObserver) { o.ConfigurationSaved(&c) })
	}
	if errors.Is(err, kea.ErrFileTruncated) {
		s.restartHandlers.eachObserver(ConfigurationObserver.FileTruncated)
	}
}

// configuration reads Kea's configuration, unless the provider could not accept the answer. Kea serves no client
// while it builds the answer.
func (s *saver) configuration(ctx context.Context) (kea.Configuration, error) {
	if err := s.monitor.currentStatus().LimitErr; err != nil {
		return kea.Configuration{}, err
	}
	return s.settings().client.Configuration(ctx)
}

// unsaveableError reports that config-write would damage Kea's configuration file.
type unsaveableError struct{ reason string }

// Error states the damage and the remedy.
func (e *unsaveableError) Error() string { return "config-write is skipped because " + e.reason }

// checkSaveable returns an *unsaveableError if config-write would damage the file. config-write
// writes the result of config-get, which lacks the content of opaque options.
func checkSaveable(c *kea.Configuration) error {
	if c.Backend {
		return &unsaveableError{findings.BackendNotSaved}
	}
	if len(c.OpaqueOptions) == 0 {
		return nil
	}
	return &unsaveableError{"it would erase the content of " + findings.FirstFew(findings.OpaqueOptions(c)) +
		", which Kea does not return: " + option.DefineAsBinary}
}

// IsSaveable reports whether config-write is known to keep a configuration intact. c is nil if the configuration is unknown.
func IsSaveable(c *kea.Configuration) bool { return c != nil && checkSaveable(c) == nil }

// checkLoadable returns an error if Kea could not start from the saved file. The error is no *unsaveableError,
// because a snapshot does not read the configuration again after a change of reservations. Only the next attempt to
// save detects the correction.
func checkLoadable(c *kea.Configuration) error {
	stray := c.StrayReservation
	if stray == nil {
		return nil
	}
	return fmt.Errorf("config-write is skipped because the reserved address %s is outside its subnet %s, "+
		"and Kea could not start from such a file: change or delete that reservation, or restore the subnet's prefix", stray.Address, stray.Subnet)
}

// reportUnsaveable reports that the configuration cannot be saved, or can be saved again, without
// waiting for the next attempt. A server that writes reservations to a database may never need a
// save, so the problem is only reported once it has unsaved changes.
func (s *saver) reportUnsaveable(settings mirror.Settings) {
	if !s.Persists() || settings.Configuration == nil {
		return
	}
	err := checkSaveable(settings.Configuration)
	_, reported := errors.AsType[*unsaveableError](s.monitor.currentStatus().SaveErr)
	switch {
	case err != nil && (settings.Primary == kea.TargetMemory || s.hasUnsaved()):
		s.monitor.updateStatus(func(st *ServerStatus) { st.SaveErr = err })
	case err == nil && reported:
		s.retrySave()
		s.monitor.updateStatus(func(st *ServerStatus) { st.SaveErr = nil })
	}
}
