// SPDX-License-Identifier: Apache-2.0

package decide

import (
	"fmt"
	"net/netip"
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
)

// Narrows reports whether the desired prefix lacks addresses of the last observed prefix. After a widening that
// never reached Kea, the desired prefix can even lie outside the last one.
func (desired Desired) Narrows() bool {
	last := desired.Past.Subnet.Prefix
	if !last.IsValid() || desired.ObserveOnly {
		return false
	}
	return desired.Prefix.Bits() > last.Bits() || !desired.Prefix.Contains(last.Addr())
}

// Excludes reports whether no host can have an address in the desired prefix.
func (desired Desired) Excludes(a netip.Addr) bool { return kea.WhyUnusable(desired.Prefix, a) != "" }

// checkNarrowing keeps the subnet at its last prefix until narrowing it takes neither an address nor a router from a
// client, and every server can be narrowed at once.
func checkNarrowing(s *situation) *finding {
	if !s.desired.Narrows() {
		return nil
	}
	last := s.desired.Past.Subnet.Prefix
	cannotNarrow := fmt.Sprintf("cannot narrow %s to %s", last, s.desired.Prefix)
	for _, v := range s.available {
		if v.Outside != "" {
			return &finding{Harmful, fmt.Sprintf("%s, because server %s has %s outside the new prefix: %s",
				cannotNarrow, v.Server, v.Outside, s.howToNarrow(v))}
		}
	}
	for _, v := range s.views {
		if v.Unavailable != nil {
			// The server could return with the wider subnet, which Find would no longer find.
			return &finding{AwaitingServer, fmt.Sprintf("%s while server %s cannot be reached: "+
				"restore the connection, or set spec.forProvider.subnet back to %s", cannotNarrow, v.Server, last)}
		}
	}
	for _, v := range s.available {
		// The reservations of a lost subnet can be restored, and therefore counted, only after the subnet.
		if v.Config == nil && len(s.lastGoodSteps()) > 0 {
			return &finding{AwaitingServer, fmt.Sprintf("%s until the subnet is restored on server %s", cannotNarrow, v.Server)}
		}
		// checkPools covers only the pools of the spec. Kea would refuse the others without naming the remedy.
		for _, p := range s.wants[v.Server].Pools {
			if !s.desired.Prefix.Contains(p.Range.First) || !s.desired.Prefix.Contains(p.Range.Last) {
				return &finding{Refused, fmt.Sprintf("%s, because server %s has the pool %s: "+
					"set spec.forProvider.pools to ranges inside the new prefix", cannotNarrow, v.Server, p.Range)}
			}
		}
		// This check is the last, so that a new router in the spec reaches the clients at once. The router is usually the
		// relay too, and Kea selects the subnet by the relay's address.
		for _, router := range s.formAfter(v).nextHops() {
			if last.Contains(router) && s.desired.Excludes(router) {
				return &finding{Harmful, fmt.Sprintf("%s, because the clients of server %s could not use the router %s: "+
					"move the router and the relay into the new prefix, and set the option routers in the subnet. "+
					"Correct the router in any pool, reservation or option classless-static-route that has it. "+
					"Keep the old address until the clients have renewed their leases. "+
					"To cancel, set spec.forProvider.subnet back to %s", cannotNarrow, v.Server, router, last)}
			}
		}
	}
	return nil
}

// howToNarrow returns the remedies for the reservations and leases outside the desired prefix.
func (s *situation) howToNarrow(v *View) string {
	const vacate = "move any reservations to addresses in the new prefix, and wait until the leases and release delays have ended"
	last := s.desired.Past.Subnet.Prefix
	before, _, _ := s.before(v)
	reachesOutside := func(p kea.PoolConfig) bool {
		return s.desired.Excludes(p.Range.First) || s.desired.Excludes(p.Range.Last)
	}
	if slices.ContainsFunc(before.Pools, reachesOutside) {
		// The pools of a blocked spec are not written, so the clients would renew their leases forever.
		return fmt.Sprintf("Kea's pools still contain such addresses, so first set spec.forProvider.subnet back to %s, with pools inside %s. "+
			"Then %s. Finally, narrow the subnet again", last, s.desired.Prefix, vacate)
	}
	return fmt.Sprintf("%s. To cancel, set spec.forProvider.subnet back to %s", vacate, last)
}

// withLastPrefix returns an observed subnet with the last prefix if a narrowing has not reached every server. Find
// recognizes the wider subnet only while the resource's status has its prefix.
func (s *situation) withLastPrefix(observed *kea.SubnetConfig) *kea.SubnetConfig {
	last := s.desired.Past.Subnet.Prefix
	hasLastPrefix := func(v View) bool {
		own, _ := Find(v.Subnets, s.desired)
		return own.Prefix == last
	}
	if !s.desired.Narrows() || !slices.ContainsFunc(s.views, hasLastPrefix) {
		return observed
	}
	out := *observed
	out.Prefix = last
	return &out
}
