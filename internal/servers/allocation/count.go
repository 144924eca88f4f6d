// SPDX-License-Identifier: Apache-2.0

package allocation

import (
	"net/netip"
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
)

// Scope names the addresses of a subnet that a SubnetUsage counts.
type Scope string

// Scopes.
const (
	// InPools contains the addresses that an allocation without a range chooses from.
	InPools Scope = "pools"
	// OutsidePools applies if the pools offer no address to an allocation. It contains the addresses
	// that an allocation with a range can choose from.
	OutsidePools Scope = "outside-pools"
)

// SubnetUsage is the usage of the addresses that can be allocated in a subnet.
type SubnetUsage struct {
	Subnet netip.Prefix
	Scope  Scope
	Usage

	// ReservedOutsideScope counts the reserved addresses of the subnet that Usage does not count.
	ReservedOutsideScope uint64
}

// Count returns the usage of a subnet, given its layout on each server. The lists may contain
// duplicates and unrelated addresses. The cost depends on their length, not on the size of the pools.
func Count(subnet netip.Prefix, layouts []kea.Layout, reserved, leased []netip.Addr) SubnetUsage {
	whole := kea.Pool{First: subnet.Masked().Addr(), Last: kea.LastAddress(subnet)}
	scope := InPools
	space := SpaceOf(subnet, kea.Pool{}, layouts...)
	if space.Size() == 0 {
		scope = OutsidePools
		space = SpaceOf(subnet, whole, layouts...)
	}
	inUse := space.addDistinct(nil, reserved)
	usage := Usage{Total: space.Size(), Reserved: uint64(len(inUse))}
	usage.Leased = uint64(len(space.addDistinct(inUse, leased))) - usage.Reserved
	var all Space
	all.fill([]span{spanOf(whole)}, nil)
	allReserved := all.addDistinct(nil, reserved)
	return SubnetUsage{subnet, scope, usage, uint64(len(allReserved)) - usage.Reserved}
}

// addDistinct adds the addresses that are in the space to a list of numbers, without duplicates.
func (s Space) addDistinct(numbers []uint64, addresses []netip.Addr) []uint64 {
	numbers = slices.Grow(numbers, len(addresses))
	for _, a := range addresses {
		if s.Contains(a) {
			numbers = append(numbers, number(a))
		}
	}
	slices.Sort(numbers)
	return slices.Compact(numbers)
}

// UsedShare returns the share of the addresses that are reserved or leased, from 0 to 1. It is 0 for
// an empty space.
func (u Usage) UsedShare() float64 { return float64(u.Reserved+u.Leased) / float64(max(u.Total, 1)) }
