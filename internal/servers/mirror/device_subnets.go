// SPDX-License-Identifier: Apache-2.0

package mirror

import (
	"maps"
	"math"
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
)

// deviceSubnets contains the ID of the subnet in which a device has a host, so that a search for the device need not
// try every subnet. The key is a short hash of the identifier, which limits the index to about 20 bytes per host.
type deviceSubnets map[uint32]uint32

// anySubnet replaces the subnet ID once two hosts have the same hash, whether they belong to one device or to two. It
// stays until the next snapshot builds a new index.
const anySubnet = math.MaxUint32

func shortHashOf(id kea.Identifier) uint32 { return uint32(hashOf(id) & math.MaxUint32) }

// add adds a host that is not in the index.
func (d deviceSubnets) add(k Key) {
	hash := shortHashOf(k.ID)
	if _, taken := d[hash]; taken {
		d[hash] = anySubnet
		return
	}
	d[hash] = k.SubnetID
}

// remove removes a host that is in the index.
func (d deviceSubnets) remove(k Key) {
	hash := shortHashOf(k.ID)
	if d[hash] != anySubnet {
		delete(d, hash)
	}
}

// ofDevice returns a device's hosts in all subnets, in no particular order.
func (h *hosts) ofDevice(id kea.Identifier) []*entry {
	indexed, found := h.byDevice[shortHashOf(id)]
	if !found {
		return nil
	}
	candidates := []uint32{indexed}
	if indexed == anySubnet {
		candidates = slices.Collect(maps.Keys(h.subnets))
	}
	var out []*entry
	for _, subnetID := range candidates {
		if e := h.byKey[Key{subnetID, id}]; e != nil {
			out = append(out, e)
		}
	}
	return out
}
