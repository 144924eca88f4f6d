// SPDX-License-Identifier: Apache-2.0

package apply

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"

	"github.com/vitistack/provider-kea/internal/controller/keasubnet/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers"
)

// An Orphan is a subnet on one server whose marker names a missing resource of this cluster.
type Orphan struct {
	kea.Subnet

	// Resource is the "namespace/name" in the marker.
	Resource string
	Server   string
}

// Orphans returns the orphaned subnets of all servers. exists reports whether a resource exists and
// names a prefix. Orphans changes nothing in Kea.
//
// A subnet is read only to learn an unknown marker or to confirm an orphan. For an unavailable server,
// the last known markers are used. After an error, the result is incomplete.
func Orphans(ctx context.Context, set *servers.Set, exists func(resource string, prefix netip.Prefix) (bool, error)) ([]Orphan, error) {
	var out []Orphan
	for _, s := range set.All() {
		set.Mirror.PruneSubnetOwners(s.Name)
		configuration := set.Mirror.Settings(s.Name).Configuration
		lastKnown := func(sub kea.Subnet) (o Orphan, orphaned, known bool, err error) {
			owner, known := set.Mirror.SubnetOwner(s.Name, sub.Prefix)
			if !known && configuration != nil {
				configured, listed := configuration.Subnets[sub.ID]
				known = listed && !configured.Digest.Marked
			}
			if owner.Cluster != set.Cluster || owner.Resource == "" {
				return Orphan{}, false, known, nil
			}
			found, err := exists(owner.Resource, sub.Prefix)
			return Orphan{sub, owner.Resource, s.Name}, !found, known, err
		}
		for _, sub := range set.Mirror.Subnets(s.Name) {
			o, orphaned, known, err := lastKnown(sub)
			if err != nil {
				return out, err
			}
			needsRead := orphaned || !known
			if needsRead && s.CheckAnswers() == nil {
				config, readErr := s.Client().SubnetConfig(ctx, sub.ID)
				if errors.Is(readErr, kea.ErrNotFound) {
					continue
				}
				if readErr != nil {
					return out, fmt.Errorf("cannot read %s from server %s: %w", sub.Prefix, s.Name, readErr)
				}
				set.Mirror.PutSubnetOwner(s.Name, config)
				o, orphaned, _, err = lastKnown(sub)
				if err != nil {
					return out, err
				}
			}
			if orphaned {
				out = append(out, o)
			}
		}
	}
	return out, nil
}

// Inherits reports whether a predecessor has left the desired subnet to the resource, according to
// the last known markers. It sends no command.
func Inherits(set *servers.Set, desired decide.Desired) bool {
	me := newExecutor(set, desired).owner
	return slices.ContainsFunc(set.All(), func(s *servers.Server) bool {
		owner, _ := set.Mirror.SubnetOwner(s.Name, desired.Prefix)
		return desired.Grant.SameNamespace(owner, me) && desired.SiblingIsGone(owner.Resource)
	})
}
