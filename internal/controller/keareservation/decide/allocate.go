// SPDX-License-Identifier: Apache-2.0

package decide

import (
	"fmt"
	"net/netip"
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers/allocation"
)

// An Allocation asks for a free address.
type Allocation struct {
	// Range contains the addresses to choose from. The zero value selects the subnet's pools.
	Range kea.Pool
}

// An Offer is a free address, or the reason why none can be allocated.
type Offer struct {
	Address netip.Addr

	// State and Message are set if there is no address.
	State   State
	Message string
	// Shortage is set if every address is in use.
	Shortage allocation.Usage
}

// NeedsAllocation reports whether the device is to get a free address, because it has no address in
// its spec, in a reservation or in a lease.
func NeedsAllocation(views []View, desired Desired) bool {
	return desired.Allocation != nil && !promisedAddress(views, desired).IsValid() && leaseInUse(views) == nil
}

// OfferFrom returns a free address of a subnet. layouts and uses describe the subnet on each server.
// It prefers the device's previous address, which may be the zero Addr.
func OfferFrom(subnet netip.Prefix, previous netip.Addr, layouts []kea.Layout, uses []func(netip.Addr) allocation.Use, desired Desired) Offer {
	wanted := desired.Allocation.Range
	namedByOther := desired.Others.NamesAddress
	where := "the pools of " + subnet.String()
	remedy := "free an address, add a pool, or set a range outside the pools in "
	if wanted != (kea.Pool{}) {
		where = fmt.Sprintf("the range %s-%s", wanted.First, wanted.Last)
		remedy = "free an address, or set a larger range in "
		if !subnet.Contains(wanted.First) || !subnet.Contains(wanted.Last) {
			return Offer{State: NoFreeAddress, Message: fmt.Sprintf("%s is not inside %s: correct %s", where, subnet, rangeFields)}
		}
	}
	space := allocation.SpaceOf(subnet, wanted, layouts...)
	if space.Size() == 0 {
		return Offer{State: NoFreeAddress, Message: whyEmpty(subnet, where, layouts, wanted)}
	}
	useOf := func(a netip.Addr) (use allocation.Use) {
		for _, useOnServer := range uses {
			use = max(use, useOnServer(a))
		}
		if use < allocation.Leased && namedByOther != nil && namedByOther(subnet, a) {
			return allocation.Reserved
		}
		return use
	}
	if space.Contains(previous) && useOf(previous) < allocation.Leased {
		return Offer{Address: previous}
	}
	address, usage := space.Pick(desired.Device, useOf)
	if address.IsValid() {
		return Offer{Address: address}
	}
	if last := desired.Past.Shortage; last.Total == usage.Total {
		usage = last
	}
	return Offer{
		State:    NoFreeAddress,
		Shortage: usage,
		Message: fmt.Sprintf(
			"all %d usable addresses in %s are in use (%d reserved, %d leased or declined): %s",
			usage.Total, where, usage.Reserved, usage.Leased, remedy+rangeFields),
	}
}

const rangeFields = "spec.forProvider.allocate.first and last"

// whyEmpty explains why an allocation selects no address at all.
func whyEmpty(subnet netip.Prefix, where string, layouts []kea.Layout, wanted kea.Pool) string {
	const remedy = ": set " + rangeFields + " to a range"
	switch hasRange := wanted != (kea.Pool{}); {
	case !hasRange && len(layouts[0].Pools) == 0:
		return fmt.Sprintf("%s has no pool to allocate from", subnet) + remedy + " in the subnet"
	case allocation.SpaceOf(subnet, wanted, unrestricted(layouts)...).Size() == 0:
		return "every address in " + where + " is the network or broadcast address, or belongs to a router, relay or server" + remedy + " of other addresses"
	case allocation.SpaceOf(subnet, wanted, withFirstAndLast(layouts)...).Size() > 0:
		return "every usable address in " + where + " ends in .0 or .255, and Kea has exclude-first-last-24" + remedy + " of other addresses"
	case slices.ContainsFunc(layouts, allocation.OutOfPool):
		return fmt.Sprintf("reservations-out-of-pool is true for %s, so Kea ignores reservations inside its pools", subnet) + remedy + " outside the pools"
	default:
		return "every usable address in " + where + " is restricted to a client class" + remedy + " outside the restricted pools"
	}
}

// unrestricted returns layouts in which neither client classes nor reservations-out-of-pool exclude a
// pool.
func unrestricted(layouts []kea.Layout) []kea.Layout {
	out := make([]kea.Layout, len(layouts))
	for i, l := range layouts {
		out[i].Infrastructure = l.Infrastructure
		for _, p := range l.Pools {
			out[i].Pools = append(out[i].Pools, kea.PoolWithClasses{Range: p.Range})
		}
	}
	return out
}

// withFirstAndLast returns the layouts without exclude-first-last-24.
func withFirstAndLast(layouts []kea.Layout) []kea.Layout {
	out := slices.Clone(layouts)
	for i := range out {
		out[i].ExcludesFirstLast = false
	}
	return out
}

// checkOffer finds that no address can be allocated. Nothing is written then, because a device
// without an address is not expected to boot.
//
// It also finds an address that the device has turned out to have since the offer was made. That
// address must be published before the reservation gets the ownership marker. Otherwise it would
// look like a tentative address, which may be withdrawn.
func checkOffer(s *situation) *finding {
	switch offer := s.desired.Offer; {
	case !s.address.IsValid() && offer.State != "":
		return &finding{state: offer.State, message: offer.Message}
	case offer.Address.IsValid() && offer.Address != s.address:
		return &finding{state: Pending, message: "the device already has " + s.address.String()}
	default:
		return nil
	}
}
