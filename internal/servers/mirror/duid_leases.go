// SPDX-License-Identifier: Apache-2.0

package mirror

import (
	"strings"

	"github.com/vitistack/provider-kea/internal/kea"
)

// DUID returns the DUID that a topic names, and whether the topic names one.
func (t Topic) DUID() (kea.Identifier, bool) {
	value, ok := strings.CutPrefix(string(t), string(DeviceTopic(kea.Identifier{Type: kea.TypeDUID})))
	return kea.Identifier{Type: kea.TypeDUID, Value: value}, ok
}

// HWAddressesOf returns the hardware addresses in the leases of a DUID, on all servers and in all
// subnets. It may return duplicates.
func (m *Mirror) HWAddressesOf(duid kea.Identifier) []kea.Identifier {
	m.mu.RLock()
	defer m.mu.RUnlock()
	var out []kea.Identifier
	for _, s := range m.servers {
		for _, lease := range s.leases.ofDevice(duid) {
			out = append(out, lease.HWAddress)
		}
	}
	return out
}
