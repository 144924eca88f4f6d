// SPDX-License-Identifier: Apache-2.0

package apply

import (
	"slices"
	"strings"

	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/servers"
)

// WithResizedSubnet returns desired with the subnet of the device's reservation, if Kea no longer has the prefix in the
// spec. A renamed or restored resource has no status that would name the subnet's ID. The reservation's marker must
// name the same namespace, and its address must be inside the prefix. It sends no command, and set may be nil.
func WithResizedSubnet(set *servers.Set, desired decide.Desired) decide.Desired {
	if set == nil || SubnetID(set, desired) != 0 {
		return desired
	}
	namespace, _, _ := strings.Cut(desired.Resource, "/")
	for _, s := range set.All() {
		for _, c := range set.Mirror.Copies(s.Name, desired.Device) {
			owner, _ := ownership.OwnerOf(&c.Host)
			addresses := c.Host.Addresses()
			i := slices.IndexFunc(addresses, desired.Subnet.Prefix.Contains)
			if i < 0 || !strings.HasPrefix(owner.Resource, namespace+"/") {
				continue
			}
			resized := desired
			resized.Subnet.ID = c.Host.SubnetID
			resized.Subnet.Address = addresses[i]
			if SubnetID(set, resized) != 0 {
				return resized
			}
		}
	}
	return desired
}
