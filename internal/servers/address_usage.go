// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"net/netip"
	"time"

	"github.com/vitistack/provider-kea/internal/servers/allocation"
)

// AddressUsage returns mirror.Mirror.Usage for all servers. It sends no command, but walks over all
// reservations and leases. As in an allocation, the last known reservations and leases of an
// unreachable server still count, but the pools come from a reachable server if there is one.
func (set *Set) AddressUsage() (counted []allocation.SubnetUsage, unknown []netip.Prefix) {
	var reachable, unreachable []string
	for _, s := range set.All() {
		if s.CheckAnswers() == nil {
			reachable = append(reachable, s.Name)
		} else {
			unreachable = append(unreachable, s.Name)
		}
	}
	return set.Mirror.Usage(append(reachable, unreachable...), set.Addresses(), time.Now())
}
