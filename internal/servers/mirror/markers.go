// SPDX-License-Identifier: Apache-2.0

package mirror

import (
	"slices"
)

// Owners returns the resources of this cluster, as "namespace/name", in the markers of a device's
// reservations on the named servers. formerClusters contains the cluster's earlier UIDs. Owners skips
// the servers for which Views returns an error.
func (m *Mirror) Owners(names []string, q Query, formerClusters []string) []string {
	m.mu.RLock()
	defer m.mu.RUnlock()
	var out []string
	for _, name := range names {
		s, ok := m.servers[name]
		if !ok || s.checkMissing(q.Subnet(name)) != nil {
			continue
		}
		subnet, found := s.resolve(q.Subnet(name))
		for _, st := range s.stores {
			switch e := st.byKey[Key{subnet.ID, q.Device}]; {
			case !found || e == nil:
			case e.ours():
				out = append(out, e.resource)
			case len(formerClusters) > 0:
				if owner, _ := e.owner(); owner.Kind == m.kind && slices.Contains(formerClusters, owner.Cluster) {
					out = append(out, owner.Resource)
				}
			}
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}
