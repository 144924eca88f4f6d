// SPDX-License-Identifier: Apache-2.0

package mirror

import (
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
)

// EachMarker calls visit for every reservation that has an ownership marker of any cluster, once per
// server and store. visit is called with the mirror's lock held.
func (m *Mirror) EachMarker(visit func(kea.Identifier, ownership.Owner)) {
	m.mu.RLock()
	defer m.mu.RUnlock()
	for _, s := range m.servers {
		for _, st := range s.stores {
			for _, e := range st.byKey {
				if owner, marked := e.owner(); marked {
					visit(e.Identifier, owner)
				}
			}
		}
	}
}
