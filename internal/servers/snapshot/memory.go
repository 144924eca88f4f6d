// SPDX-License-Identifier: Apache-2.0

package snapshot

import (
	"sync"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/memory"
)

// keptMemory is the claim on the memory that a server takes between snapshots. Running snapshots and
// responses have their own claims.
type keptMemory struct {
	claim *memory.Claim

	mu sync.Mutex // guards measured, and is taken before the mirror's lock
	// measured is the size of the mirror and the configuration at the last measureMemory, without the bytes
	// that the mirror counted as added at that time.
	measured int
}

// configurationSize caches the size of a configuration.
type configurationSize struct {
	of    *kea.Configuration
	bytes int
}

// RecordMemory adds the results of single reads to the server's claim. It takes constant time.
func (s *Source) RecordMemory() {
	if !s.memory.IsLimited() {
		return
	}
	s.kept.mu.Lock()
	defer s.kept.mu.Unlock()
	s.kept.claim.Record(s.kept.measured + s.mirror.Added(s.name))
}

// ReleaseMemory releases the claim of a server that is no longer used.
func (s *Source) ReleaseMemory() { s.kept.claim.Release() }

// measureMemory sets the server's claim to the size of its mirror and its configuration.
func (r *Reader) measureMemory() {
	if !r.memory.IsLimited() {
		return
	}
	if c := r.inspection.configuration; c != r.configurationSize.of {
		r.configurationSize = configurationSize{of: c, bytes: memory.SizeOf(c)}
	}
	r.kept.mu.Lock()
	added := r.mirror.Added(r.name)
	r.kept.measured = r.mirror.Memory(r.name) - added + r.configurationSize.bytes
	r.kept.mu.Unlock()
	r.RecordMemory()
}

// worthDiscarding is the number of bytes from which Discard drops a server's content.
const worthDiscarding = 1 << 20

// Discard drops the content of a server that does not fit into its share, unless the content is small. A
// snapshot needs memory beside the previous content, so the content could otherwise never be replaced by a
// smaller one. The server is then unknown, as it is before its first snapshot. Discard reports whether it
// has dropped the content.
func (r *Reader) Discard() bool {
	if r.mirror.Memory(r.name)+r.configurationSize.bytes < worthDiscarding {
		return false
	}
	r.mirror.Drop(r.name)
	r.inspection = inspection{due: true}
	r.measureMemory()
	return true
}
