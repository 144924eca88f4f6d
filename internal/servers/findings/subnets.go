// SPDX-License-Identifier: Apache-2.0

package findings

import (
	"fmt"
	"net/netip"
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
)

// Hides reports whether Kea selects outer for the clients of inner. Kea selects the matching subnet
// with the lowest ID, not the one with the longest prefix. selector is the selector of inner.
func Hides(outer, inner kea.Subnet, selector kea.Selector) bool {
	if !selector.IsZero() || inner.SharedNetwork != "" {
		return false // The selection of inner does not depend on its prefix alone.
	}
	encloses := outer.Prefix.Bits() <= inner.Prefix.Bits() && outer.Prefix.Overlaps(inner.Prefix)
	return encloses && outer.ID < inner.ID
}

// HiddenSubnetRemedy is the remedy for Hides. A relay address would not do, because it does not select the subnet for
// a unicast renewal.
const HiddenSubnetRemedy = "remove the inner subnet, or create it again with a lower ID than the enclosing subnet, which moves its clients to its own addresses; " +
	"IDs start at 1, so you may first have to renumber the enclosing subnet with its leases and database rows"

func checkOverlaps(s *Server) []Finding {
	var hidden, nested []string
	// enclosing contains the subnets around the current one. Their IDs descend, because a subnet
	// inside one with a lower ID cannot be the lowest match for any address.
	var enclosing []kea.Subnet
	for _, inner := range s.sortedSubnets() {
		for len(enclosing) > 0 && !enclosing[len(enclosing)-1].Prefix.Overlaps(inner.Prefix) {
			enclosing = enclosing[:len(enclosing)-1]
		}
		if len(enclosing) > 0 {
			outer := enclosing[len(enclosing)-1]
			item := fmt.Sprintf("%s (subnet-id %d) is inside %s (subnet-id %d)", inner.Prefix, inner.ID, outer.Prefix, outer.ID)
			// A subnet with client classes passes the other clients on to the next match.
			if c := s.Configuration; c != nil && Hides(outer, inner, c.Subnets[inner.ID].Selector) && len(c.Subnets[outer.ID].Admitted) == 0 {
				hidden = append(hidden, item)
			} else {
				nested = append(nested, item)
			}
			if outer.ID < inner.ID {
				continue
			}
		}
		enclosing = append(enclosing, inner)
	}
	return slices.Concat(Listing(hidden, "subnet", Finding{
		Severity: Error,
		Message:  "a subnet serves no client, because Kea selects an enclosing subnet with a lower ID",
		Remedy:   HiddenSubnetRemedy,
	}), Listing(nested, "subnet", Finding{
		Severity: Warning,
		Message:  "subnets overlap, and Kea selects by relay, interface, client class and lowest ID, not by the longest prefix",
		Remedy:   "check that the overlap is intended, and that the outer subnet's pools exclude the inner subnet",
	}), checkSelectors(s))
}

// FullPercent is the usage at which a pool or a subnet is reported.
const FullPercent = 90

// checkPools counts an address as used if it is leased, declined or reserved.
func checkPools(s *Server) []Finding {
	leased, used := usedAddresses(s)
	// Clients of a shared network can get an address from any of its subnets.
	type network struct {
		name     string
		subnetID uint32
	}
	type crowded struct {
		network network
		text    string
	}
	var pools []crowded
	hasFree := map[network]bool{}
	for _, sub := range s.sortedSubnets() {
		rules := s.Configuration.Subnets[sub.ID].LeaseRules
		n := network{name: rules.SharedNetwork}
		if n.name == "" {
			n.subnetID = sub.ID
		}
		for _, p := range rules.Pools {
			size := poolSize(p.Range)
			taken := countIn(used[sub.ID], p.Range)
			if taken < size {
				hasFree[n] = true
			}
			if taken*100 >= size*FullPercent {
				pools = append(pools, crowded{n, fmt.Sprintf("pool %s of %s: %d of %d addresses are used, %d of them leased",
					p.Range, sub.Prefix, taken, size, countIn(leased[sub.ID], p.Range))})
			}
		}
	}
	var exhausted, nearly []string
	for _, p := range pools {
		if hasFree[p.network] {
			nearly = append(nearly, p.text)
		} else {
			exhausted = append(exhausted, p.text)
		}
	}
	const remedy = "enlarge the pool or add a pool; if leases fill the pool, you can also shorten valid-lifetime"
	return slices.Concat(
		Listing(exhausted, "pool", Finding{
			Severity: Error,
			Message:  "a subnet has no free address, so new clients get no answer",
			Remedy:   remedy,
		}),
		Listing(nearly, "pool", Finding{
			Severity: Warning,
			Message:  fmt.Sprintf("a pool is at least %d%% full", FullPercent),
			Remedy:   remedy,
		}),
	)
}

// usedAddresses returns the leased or declined addresses, and those together with the reserved
// addresses. The lists are sorted, have no duplicates, and are indexed by subnet ID.
func usedAddresses(s *Server) (leased, used map[uint32][]netip.Addr) {
	leased = map[uint32][]netip.Addr{}
	used = map[uint32][]netip.Addr{}
	for _, l := range s.Leases {
		end, _ := l.Expires()
		stillDeclined := l.State == kea.LeaseStateDeclined && end.After(s.ReadAt)
		if l.Active(s.ReadAt) || stillDeclined {
			leased[l.SubnetID] = append(leased[l.SubnetID], l.IPAddress)
			used[l.SubnetID] = append(used[l.SubnetID], l.IPAddress)
		}
	}
	for _, h := range s.AllHosts() {
		if !h.IPAddress.IsValid() {
			continue
		}
		if p := s.Configuration.Subnets[h.SubnetID]; p.ReservationsInSubnet && !p.IgnoresAddress(h.IPAddress) {
			used[h.SubnetID] = append(used[h.SubnetID], h.IPAddress)
		}
	}
	for _, bySubnet := range []map[uint32][]netip.Addr{leased, used} {
		for id, addresses := range bySubnet {
			slices.SortFunc(addresses, netip.Addr.Compare)
			bySubnet[id] = slices.Compact(addresses)
		}
	}
	return leased, used
}

func poolSize(p kea.Pool) int64 {
	number := func(a netip.Addr) (n int64) {
		for _, b := range a.AsSlice() {
			n = n<<8 | int64(b)
		}
		return n
	}
	return number(p.Last) - number(p.First) + 1
}

func countIn(sorted []netip.Addr, p kea.Pool) int64 {
	from, _ := slices.BinarySearchFunc(sorted, p.First, netip.Addr.Compare)
	to, found := slices.BinarySearchFunc(sorted, p.Last, netip.Addr.Compare)
	if found {
		to++
	}
	return int64(to - from)
}
