// SPDX-License-Identifier: Apache-2.0

// Package sizelimit limits the size of the reservations and subnets that the provider writes. Every
// snapshot reads all objects of a server, so large objects of one tenant would slow down the server for
// all others.
//
// An object that Kea already has may exceed the limit, and may be written as long as it does not grow.
// A tenant can write the status of its resources, so an object that only a status describes is restored
// only up to a second limit.
package sizelimit

import (
	"fmt"
	"maps"
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/option"
)

// Limits in bytes of Kea's JSON. A DHCP packet usually has at most 1,500 bytes.
const (
	// Reservation and Subnet limit an object that a spec describes.
	Reservation = 32 << 10
	Subnet      = 128 << 10
	// RestoredReservation and RestoredSubnet limit an object that a status describes.
	RestoredReservation = 128 << 10
	RestoredSubnet      = 1 << 20

	// maxMarker limits the ownership marker of an object above the limit. Parts of the marker come from the
	// status.
	maxMarker = 32 << 10
)

// CheckReservation returns an error if want exceeds the limit, and is larger than all copies that Kea has
// or had.
func CheckReservation(want kea.Reservation, limit int, copies []kea.Reservation) error {
	return check("reservation", want, limit, copies, func(r kea.Reservation) int {
		r.SetAddresses()
		r.UserContext = withoutMarker(r.UserContext)
		r.OptionData = option.PutBack(r.OptionData, want.OptionData)
		return r.Size()
	})
}

// CheckSubnet is like CheckReservation for a subnet with its pools.
func CheckSubnet(want kea.SubnetConfig, limit int, copies []kea.SubnetConfig) error {
	return check("subnet", want, limit, copies, func(s kea.SubnetConfig) int {
		s = s.Clone()
		s.UserContext = withoutMarker(s.UserContext)
		s.OptionData = option.PutBack(s.OptionData, want.OptionData)
		for i, p := range s.Pools {
			if j := slices.IndexFunc(want.Pools, func(w kea.PoolConfig) bool { return w.Range == p.Range }); j >= 0 {
				s.Pools[i].OptionData = option.PutBack(p.OptionData, want.Pools[j].OptionData)
			}
		}
		return s.Size()
	})
}

// check applies the limit to an object of any kind. contentSize returns a size that can be compared with
// Kea's copies: it omits the marker and the addresses, which an adoption changes, and includes the data that
// Kea does not return.
func check[T interface{ Size() int }](noun string, want T, limit int, copies []T, contentSize func(T) int) error {
	size := want.Size()
	if size <= limit {
		return nil
	}
	content := contentSize(want)
	doesNotGrow := slices.ContainsFunc(copies, func(c T) bool { return content <= contentSize(c) })
	if doesNotGrow && size-content <= maxMarker {
		return nil
	}
	return fmt.Errorf("the %s would take %d KiB in Kea, but the limit is %d KiB for a new or growing %[1]s: "+
		"remove or shorten its options or client classes", noun, (size+1023)>>10, limit>>10)
}

func withoutMarker(userContext map[string]any) map[string]any {
	out := maps.Clone(userContext)
	delete(out, kea.MarkerKey)
	return out
}
