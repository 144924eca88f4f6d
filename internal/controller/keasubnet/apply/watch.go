// SPDX-License-Identifier: Apache-2.0

package apply

import (
	"maps"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// watch follows the subnets in Kea's configuration, to find those that were edited and those that
// the configuration file lacks. The restart handler's mutex guards it.
type watch struct {
	// current and saved contain the subnets as Kea last returned them and as Kea last wrote them to
	// its file. Each is nil until that has happened, and is never modified.
	current, saved map[uint32]kea.SubnetDigest
	// written contains the IDs that the provider wrote since the latest snapshot began, and
	// unverified the IDs that it wrote earlier. Both are enqueued once even if their digest is
	// unchanged, because somebody may have reverted the write before Kea's configuration was read.
	written, unverified map[uint32]bool
	// awaitingSave contains the IDs for which isSubnetSaved returned false.
	awaitingSave map[uint32]bool
}

func newWatch() watch {
	return watch{written: map[uint32]bool{}, unverified: map[uint32]bool{}, awaitingSave: map[uint32]bool{}}
}

// isInFile reports whether the latest save contained a subnet in its current form.
func (w *watch) isInFile(id uint32) bool {
	saved, ok := w.saved[id]
	return ok && saved == w.current[id]
}

// isSubnetSaved reports whether Kea's configuration file contains the subnet in its current form.
// After a result of false, the next save enqueues the subnet's resource.
func isSubnetSaved(s *servers.Server, id uint32) (saved bool) {
	withRestartHandler(s, func(r *restartHandler) {
		saved = s.IsSaved(unsavedKey(id)) && r.isInFile(id)
		if !saved && s.Persists() {
			r.awaitingSave[id] = true
		}
	})
	return saved
}

// beginSnapshot notes that the snapshot which begins now sees all writes so far.
func (r *restartHandler) beginSnapshot() {
	r.mu.Lock()
	defer r.mu.Unlock()
	maps.Copy(r.unverified, r.written)
	clear(r.written)
}

// ConfigurationChanged enqueues the resources of the subnets that changed. If it cannot tell which
// subnets those are, it enqueues the resources of all managed subnets.
func (r *restartHandler) ConfigurationChanged(c *kea.Configuration, reloaded bool) {
	r.mu.Lock()
	all := reloaded || c == nil || r.current == nil
	var topics []mirror.Topic
	if c != nil {
		topics = r.update(c)
	}
	for id, m := range r.kept {
		if all || r.unverified[id] {
			topics = append(topics, m.topic())
		}
	}
	clear(r.unverified)
	r.mu.Unlock()
	r.server.EnqueueWhenUsable(topics...)
}

// ConfigurationSaved enqueues the resources that were waiting for the save.
func (r *restartHandler) ConfigurationSaved(c *kea.Configuration) {
	r.mu.Lock()
	topics := r.update(c)
	r.saved = r.current
	for id := range r.awaitingSave {
		if sub, ok := c.Subnets[id]; ok {
			topics = append(topics, mirror.ConfigTopic(sub.Prefix))
			delete(r.awaitingSave, id)
		}
	}
	r.mu.Unlock()
	r.server.EnqueueWhenUsable(topics...)
}

// FileTruncated enqueues the resources whose subnets were saved.
func (r *restartHandler) FileTruncated() {
	r.mu.Lock()
	var topics []mirror.Topic
	for id, m := range r.kept {
		if r.isInFile(id) {
			topics = append(topics, m.topic())
		}
	}
	r.saved = nil
	r.mu.Unlock()
	r.server.EnqueueWhenUsable(topics...)
}

// update records the subnets of a configuration, and returns the topics of those that changed.
func (w *watch) update(c *kea.Configuration) (changed []mirror.Topic) {
	digests := make(map[uint32]kea.SubnetDigest, len(c.Subnets))
	for id, sub := range c.Subnets {
		digests[id] = sub.Digest
		if w.current != nil && w.current[id] != sub.Digest {
			changed = append(changed, mirror.ConfigTopic(sub.Prefix))
		}
	}
	w.current = digests
	return changed
}

// NeedsSave reports whether Kea has a managed subnet that the latest save did not contain in its
// current form. Before the first save, no resource may have been reconciled yet, so any subnet with
// an ownership marker counts.
func (r *restartHandler) NeedsSave() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	neverSaved := !r.server.HasSaved()
	for id, digest := range r.current {
		_, kept := r.kept[id]
		mayBeManaged := kept || digest.Marked
		if neverSaved && mayBeManaged {
			return true
		}
		if kept && !r.isInFile(id) {
			return true
		}
	}
	return false
}
