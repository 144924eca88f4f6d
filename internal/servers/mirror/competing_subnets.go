// SPDX-License-Identifier: Apache-2.0

package mirror

import (
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
)

// addCompetingSubnets adds the subnets of a configuration that compete for clients with a subnet that is different in the
// other configuration. It compares no pairs of selectors, because it runs under the mirror's write lock.
func addCompetingSubnets(c *Changes, in, other *kea.Configuration) {
	subnets := in.SubnetList()
	changed := map[uint32]bool{}
	for _, sub := range subnets {
		sameSettings := in.Subnets[sub.ID].Digest == other.Subnets[sub.ID].Digest
		sameNetwork := sub.SharedNetwork == other.Subnets[sub.ID].SharedNetwork
		if !sameSettings || !sameNetwork {
			changed[sub.ID] = true
		}
	}
	if len(changed) == 0 {
		return
	}
	for _, sub := range slices.Concat(competingBySelector(subnets, in.Subnets, changed), competingByPrefix(subnets, changed)) {
		c.add(ConfigTopic(sub.Prefix), "")
	}
}

// competingBySelector returns the subnets whose selector matches the clients of another, changed subnet.
func competingBySelector(subnets []kea.Subnet, configured map[uint32]kea.ConfiguredSubnet, changed map[uint32]bool) (out []kea.Subnet) {
	changedFor := map[string][]uint32{}
	for id := range changed {
		for _, clients := range configured[id].Selector.Clients() {
			changedFor[clients] = append(changedFor[clients], id)
		}
	}
	for _, sub := range subnets {
		isOther := func(id uint32) bool { return id != sub.ID }
		matchesChanged := func(clients string) bool { return slices.ContainsFunc(changedFor[clients], isOther) }
		if slices.ContainsFunc(configured[sub.ID].Selector.Clients(), matchesChanged) {
			out = append(out, sub)
		}
	}
	return out
}

// competingByPrefix returns the subnets that are nested with another, changed subnet.
func competingByPrefix(subnets []kea.Subnet, changed map[uint32]bool) (out []kea.Subnet) {
	var enclosing []kea.Subnet
	for _, sub := range slices.SortedFunc(slices.Values(subnets), byPrefix) {
		enclosing = slices.DeleteFunc(enclosing, func(outer kea.Subnet) bool { return !outer.Prefix.Overlaps(sub.Prefix) })
		for _, outer := range enclosing {
			if changed[outer.ID] {
				out = append(out, sub)
			}
			if changed[sub.ID] {
				out = append(out, outer)
			}
		}
		enclosing = append(enclosing, sub)
	}
	return out
}
