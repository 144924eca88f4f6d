// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/mirror"
	"github.com/vitistack/provider-kea/internal/ownership"
)

// managedSubnets are the subnets of a server that resources manage. Kea has what it is told in memory only: after a restart, the
// loop restores them before it reads anything else, so that their devices and reservations do not notice.
type managedSubnets struct {
	// byID has each subnet as it is wanted, with the shared network that it is in.
	byID map[uint32]ManagedSubnet
	// unsaved are those that Kea's configuration file lacks.
	unsaved map[uint32]bool
	// written is set if one was written since the subnets were last found changed.
	written bool
	// deleted are those that were deleted since the loop last looked for lost ones.
	deleted map[uint32]bool
}

// A ManagedSubnet is a subnet as it is wanted on a server.
type ManagedSubnet struct {
	Config        kea.SubnetConfig
	SharedNetwork string
}

func (m ManagedSubnet) topic() mirror.Topic { return mirror.ConfigTopic(m.Config.Prefix) }

func (m ManagedSubnet) matches(sub kea.Subnet) bool {
	return sub.ID == m.Config.ID && sub.Prefix == m.Config.Prefix
}

// ChangeSubnets calls a function that changes subnets on some of the servers. Only one runs at a time: Kea takes subnets that
// overlap, so that what was looked at before a write must still be so.
func (set *Set) ChangeSubnets(change func() error) error {
	set.changingSubnets.Lock()
	defer set.changingSubnets.Unlock()
	return change()
}

// KeepSubnet has a subnet restored when Kea has lost it. With written, Kea has just been told.
func (s *Server) KeepSubnet(m ManagedSubnet, written bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.subnets.byID[m.Config.ID] = m
	delete(s.subnets.deleted, m.Config.ID)
	if written {
		s.subnets.unsaved[m.Config.ID] = true
		s.subnetsWritten()
	}
}

// KeptSubnet returns the subnet that is restored under an id; not ok if there is none.
func (s *Server) KeptSubnet(id uint32) (m ManagedSubnet, ok bool) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	m, ok = s.subnets.byID[id]
	return m, ok
}

// keptSubnetIDs returns the ids of the subnets that are restored.
func (s *Server) keptSubnetIDs() []uint32 {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return slices.Collect(maps.Keys(s.subnets.byID))
}

// ForgetSubnet has a subnet no longer restored. With removed, Kea is told to delete it, or does not have it.
func (s *Server) ForgetSubnet(id uint32, removed bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.subnets.byID, id)
	delete(s.subnets.unsaved, id)
	if removed {
		s.subnets.deleted[id] = true
		s.subnetsWritten()
	}
}

// subnetsWritten has Kea's configuration file written, if it is to be. It needs the lock.
func (s *Server) subnetsWritten() {
	s.subnets.written = true
	if s.current.Load().persist {
		s.unsaved.since = time.Now()
	}
}

// IsSubnetSaved reports whether Kea's configuration file has a subnet as it is.
func (s *Server) IsSubnetSaved(id uint32) bool {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.current.Load().persist && !s.subnets.unsaved[id]
}

// subnetsSaved records that Kea's configuration file has all subnets that were there at a time, and notifies those who manage
// them.
func (s *Server) subnetsSaved(saved map[uint32]bool) {
	var topics []mirror.Topic
	s.mu.Lock()
	for id := range saved {
		delete(s.subnets.unsaved, id)
		topics = append(topics, s.subnets.byID[id].topic())
	}
	s.mu.Unlock()
	s.Notify(mirror.TopicsChanged(topics...))
}

// unsavedSubnets returns the ids of the subnets that Kea's configuration file lacks.
func (s *Server) unsavedSubnets() map[uint32]bool {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return maps.Clone(s.subnets.unsaved)
}

// subnetsChanged has the managed subnets looked at, since Kea has others or other settings of them now. If some of them were
// written, that is the cause most likely: another one is found with the next poll. After a restart, Kea has what is in its file.
func (s *Server) subnetsChanged(restarted bool) {
	s.mu.Lock()
	written := s.subnets.written
	s.subnets.written = false
	var topics []mirror.Topic
	for _, m := range s.subnets.byID {
		topics = append(topics, m.topic())
	}
	s.mu.Unlock()
	if len(topics) > 0 && (restarted || !written) {
		s.enqueueWhenUsable(topics)
	}
}

// enqueueWhenUsable enqueues resources during a snapshot. If the server is returning, they wait for
// the end of the snapshot, because a reconcile would still get the error of the outage.
func (s *Server) enqueueWhenUsable(topics []mirror.Topic) {
	if s.CheckUsable() != nil {
		s.EnqueueOnReturn(topics...)
		return
	}
	s.Notify(mirror.TopicsChanged(topics...))
}

// restoreSubnets adds the expected subnets that the server does not list. A subnet that conflicts
// with another subnet is left to its resource, which is enqueued and reports the conflict. If Kea
// refuses the subnets, all of them are left to their resources.
func (s *Server) restoreSubnets(ctx context.Context, expected []uint32, listed []kea.Subnet) ([]kea.Subnet, error) {
	if slices.ContainsFunc(listed, func(sub kea.Subnet) bool { return sub.SharedNetwork == kea.TemporaryNetwork }) {
		// The provider was killed while it restored them: they share their addresses now.
		if err := s.Client().DissolveTemporaryNetwork(ctx); err != nil {
			return nil, fmt.Errorf("cannot part subnets that were restored: %w", err)
		}
		s.set.log.Info("Removed the temporary shared network of an interrupted restore", "server", s.Name)
	}
	lost := s.lostSubnets(expected, listed)
	if len(lost) == 0 {
		return listed, nil
	}
	configs, topics := make([]kea.SubnetConfig, 0, len(lost)), make([]mirror.Topic, 0, len(lost))
	for _, m := range lost {
		configs, topics = append(configs, m.Config), append(topics, m.topic())
	}
	var err error
	if len(configs) == 1 {
		err = s.Client().AddSubnet(ctx, configs[0])
	} else {
		err = s.Client().AddSubnets(ctx, configs) // One after the other, each takes longer than the one before.
	}
	for _, m := range lost {
		if m.SharedNetwork != "" && !IsUnavailable(err) {
			// Also after a refusal, which may be that of another one.
			err = errors.Join(err, s.Client().AddToSharedNetwork(ctx, m.SharedNetwork, m.Config.ID))
		}
	}
	if IsUnavailable(err) {
		return nil, fmt.Errorf("cannot restore subnets: %w", err)
	}
	s.setUnsaved(lost)
	defer s.enqueueWhenUsable(topics)
	if listed, err = s.Client().Subnets(ctx); err != nil {
		return nil, fmt.Errorf("cannot list subnets: %w", err)
	}
	for _, m := range lost {
		if slices.ContainsFunc(listed, m.matches) {
			s.logSubnet(OperationRestore, m)
		}
	}
	return s.deleteAgain(ctx, lost, listed)
}

func (s *Server) logSubnet(op Operation, m ManagedSubnet) {
	owner, _ := ownership.MarkOf(m.Config.UserContext)
	s.set.LogChange(SubnetChange(op, owner.Resource, m.Config.Prefix, s.Name))
}

// setUnsaved records that Kea's configuration file lacks subnets, unless they were deleted meanwhile.
func (s *Server) setUnsaved(restored []ManagedSubnet) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, m := range restored {
		if _, kept := s.subnets.byID[m.Config.ID]; kept {
			s.subnets.unsaved[m.Config.ID] = true
		}
	}
	s.subnetsWritten()
}

// deleteAgain deletes those of the restored subnets that were deleted meanwhile, when Kea did not have them.
func (s *Server) deleteAgain(ctx context.Context, restored []ManagedSubnet, listed []kea.Subnet) ([]kea.Subnet, error) {
	s.mu.RLock()
	deleted := maps.Clone(s.subnets.deleted)
	s.mu.RUnlock()
	for _, m := range restored {
		i := slices.IndexFunc(listed, m.matches)
		if i < 0 || !deleted[m.Config.ID] {
			continue
		}
		if err := s.Client().DeleteSubnet(ctx, m.Config.ID); err != nil && !errors.Is(err, kea.ErrNotFound) {
			return nil, fmt.Errorf("cannot delete a restored subnet: %w", err)
		}
		s.logSubnet(OperationDelete, m)
		listed = slices.Delete(listed, i, i+1)
	}
	return listed, nil
}

// lostSubnets returns the expected subnets that the server does not list, in order, unless it has another one in their place.
func (s *Server) lostSubnets(expected []uint32, listed []kea.Subnet) []ManagedSubnet {
	s.mu.Lock()
	defer s.mu.Unlock()
	clear(s.subnets.deleted)
	lost := map[uint32]ManagedSubnet{}
	for _, id := range expected {
		if m, kept := s.subnets.byID[id]; kept {
			lost[id] = m
		}
	}
	for _, sub := range listed {
		delete(lost, sub.ID)
	}
	maps.DeleteFunc(lost, func(_ uint32, m ManagedSubnet) bool {
		return slices.ContainsFunc(listed, func(sub kea.Subnet) bool { return sub.Prefix.Overlaps(m.Config.Prefix) })
	})
	return slices.SortedFunc(maps.Values(lost), func(a, b ManagedSubnet) int { return cmp.Compare(a.Config.ID, b.Config.ID) })
}
