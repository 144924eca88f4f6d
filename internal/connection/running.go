// SPDX-License-Identifier: Apache-2.0

package connection

import "github.com/vitistack/provider-kea/internal/servers"

// AllRunning returns the set of each provider configuration that has one. It does not block.
func (sets *Sets) AllRunning() map[Ref]*servers.Set {
	sets.mu.Lock()
	defer sets.mu.Unlock()
	out := map[Ref]*servers.Set{}
	for ref, e := range sets.entries {
		if e.set != nil {
			out[ref] = e.set
		}
	}
	return out
}
