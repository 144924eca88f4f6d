// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"maps"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// maxUnsavedRemovals limits the removals that are remembered while saving keeps failing. It exceeds the
// removals between two successful saves, even at 100 per second and the longest pause.
const maxUnsavedRemovals = 100_000

// unsaved records the changes that Kea's configuration file lacks, for all resource kinds. A key
// without a device identifies the subnet itself. The record is empty unless Config.Persist is set.
type unsaved struct {
	// since is the time of the oldest unsaved change, or zero if there is nothing to save.
	since time.Time
	// retryAt is the earliest time at which a failed save is repeated.
	retryAt time.Time
	// savedOnce is set after the first successful save. The provider cannot read the file, so its
	// content is unknown until then.
	savedOnce bool
	// sequence numbers the changes, so that a save does not cover the changes made while it ran.
	sequence uint64
	// writes contains the sequence number of each object that was added or updated.
	writes map[mirror.Key]uint64
	// removals are the deleted objects. A restart of Kea brings them back from the file.
	removals map[mirror.Key]removal
	// savedRemovals are the removals of the latest save, until a heartbeat confirms that save.
	savedRemovals map[mirror.Key]removal
}

// removal is the deletion of one object.
type removal struct {
	owner    ownership.Owner
	sequence uint64
}

// reset empties the record.
func (u *unsaved) reset() {
	*u = unsaved{
		sequence:      u.sequence,
		writes:        map[mirror.Key]uint64{},
		removals:      map[mirror.Key]removal{},
		savedRemovals: map[mirror.Key]removal{},
	}
}

// touch records that there is something to save.
func (u *unsaved) touch() {
	if u.since.IsZero() {
		u.since = time.Now()
	}
	u.sequence++
}

// saved records that the file contains all changes up to a sequence number.
func (u *unsaved) saved(upTo uint64) {
	u.savedOnce = true
	if u.sequence == upTo {
		u.since = time.Time{}
	} else {
		u.since = time.Now() // The remaining changes were made during the save.
	}
	maps.DeleteFunc(u.writes, func(_ mirror.Key, sequence uint64) bool { return sequence <= upTo })
	for k, r := range u.removals {
		if r.sequence <= upTo {
			u.savedRemovals[k] = r
			delete(u.removals, k)
		}
	}
}

// MarkUnsaved records that an object was written or deleted. removed is the owner of a deleted
// object, and nil after any other write. Changes in a database need no saving and are ignored.
func (s *saver) MarkUnsaved(place kea.OperationTarget, k mirror.Key, removed *ownership.Owner) {
	if place != kea.TargetMemory {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.Persists() {
		return
	}
	u := &s.unsaved
	u.touch()
	delete(u.writes, k)
	delete(u.removals, k)
	delete(u.savedRemovals, k)
	if removed == nil {
		u.writes[k] = u.sequence
	} else if len(u.removals) < maxUnsavedRemovals {
		u.removals[k] = removal{owner: *removed, sequence: u.sequence}
	}
}

// MarkFileOverridden records that the provider has replaced or deleted an unmarked reservation in Kea's memory.
// The record ends when Kea restarts. If the reservation returns from the file, its resource replaces it again.
func (s *saver) MarkFileOverridden() {
	if !s.Persists() {
		s.fileOverridden.Store(true)
	}
}

// CancelRemoval records that an object is wanted again, so that it is not deleted after a restart.
func (s *saver) CancelRemoval(k mirror.Key) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.unsaved.removals, k)
	delete(s.unsaved.savedRemovals, k)
}

// UnsavedRemovals returns the deleted objects that Kea's configuration file may still contain, with
// their owners.
func (s *saver) UnsavedRemovals() map[mirror.Key]ownership.Owner {
	s.mu.RLock()
	defer s.mu.RUnlock()
	out := make(map[mirror.Key]ownership.Owner, len(s.unsaved.removals))
	for k, r := range s.unsaved.removals {
		out[k] = r.owner
	}
	return out
}

// Persists reports whether changes are saved to Kea's configuration file.
func (s *saver) Persists() bool { return s.settings().persist }

// HasSaved reports whether a save has succeeded since Config.Persist was set.
func (s *saver) HasSaved() bool {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.unsaved.savedOnce
}

// IsSaved reports whether a save has succeeded since the provider last wrote an object.
func (s *saver) IsSaved(k mirror.Key) bool {
	s.mu.RLock()
	defer s.mu.RUnlock()
	_, written := s.unsaved.writes[k]
	return s.unsaved.savedOnce && !written
}

// confirmSave is called after a heartbeat. If Kea restarted since the previous heartbeat, it may
// have loaded the deleted objects just before config-write, so their removals are unsaved again.
func (s *saver) confirmSave(restarted bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if restarted {
		maps.Copy(s.unsaved.removals, s.unsaved.savedRemovals)
	}
	clear(s.unsaved.savedRemovals)
}
