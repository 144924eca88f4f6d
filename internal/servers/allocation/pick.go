// SPDX-License-Identifier: Apache-2.0

package allocation

import (
	"crypto/sha256"
	"encoding/binary"
	"net/netip"

	"github.com/vitistack/provider-kea/internal/kea"
)

// Use is the use of an address. If an address has several uses, the greatest value applies.
type Use uint8

// Uses of an address.
const (
	// Unused means that Kea has no record of the address.
	Unused Use = iota
	// Expired means that the address is free, but its former client may come back for it.
	Expired
	// Leased means that the address has an active or a declined lease.
	Leased
	// Reserved means that a reservation in Kea or a resource has the address.
	Reserved
)

// Usage counts the addresses of a space. A reserved address does not also count as leased.
type Usage struct {
	Total, Reserved, Leased uint64
}

// Free returns the number of addresses that are neither reserved nor leased.
func (u Usage) Free() uint64 { return u.Total - u.Reserved - u.Leased }

// Pick returns a free address for a device, and prefers an unused address to an expired one. If no
// address is free, it returns the zero Addr and the usage of the space.
//
// Each device visits the addresses in its own order, so that independent writers rarely choose the
// same address. Both the start and the stride depend on the device: with a stride of one, all
// devices that start in a block of used addresses would choose the address after that block.
func (s Space) Pick(device kea.Identifier, use func(netip.Addr) Use) (netip.Addr, Usage) {
	usage := Usage{Total: s.Size()}
	if usage.Total == 0 {
		return netip.Addr{}, usage
	}
	hash := sha256.Sum256([]byte(device.ExternalName()))
	i := binary.BigEndian.Uint64(hash[:]) % usage.Total
	stride := binary.BigEndian.Uint64(hash[8:]) % usage.Total
	for gcd(stride, usage.Total) != 1 { // Only then does the walk visit every address.
		stride++
	}
	var expired netip.Addr
	for range usage.Total {
		switch a := s.at(i); use(a) {
		case Unused:
			return a, Usage{}
		case Expired:
			if !expired.IsValid() {
				expired = a
			}
		case Leased:
			usage.Leased++
		case Reserved:
			usage.Reserved++
		}
		i = (i + stride) % usage.Total
	}
	return expired, usage
}

func gcd(a, b uint64) uint64 {
	for b != 0 {
		a, b = b, a%b
	}
	return a
}
