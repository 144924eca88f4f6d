// SPDX-License-Identifier: Apache-2.0

package decide

import (
	"fmt"
	"net/netip"
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
)

// A finding is an obstacle that prevents every write.
type finding struct {
	state   State
	message string
}

// situation is the input of the checks.
type situation struct {
	desired Desired
	owner   ownership.Owner
	views   []View
	// available contains the servers that can be reached.
	available []*View
	// id and network are the subnet's current or future ID and shared network.
	id      uint32
	network string
	// wants contains the desired configuration for each server.
	wants map[string]kea.SubnetConfig
	// handMadeForms includes the forms that the servers have now.
	handMadeForms ownership.HandMadeForms
	// kept contains the hand-made values in the current and the last known markers of all servers.
	kept ownership.KeptValues
}

// checks are listed in the order in which a user should learn about their findings.
var checks = []func(*situation) *finding{
	checkAllowed, checkHook, checkOwner, checkIDs, checkOverlaps, checkSettingsKnown, checkPrefixPools, checkIDInUse, checkClaims,
	checkExisting, checkLeft, checkNetwork, checkReach, checkConflict, checkHAName, checkPools, checkOptions, checkNarrowing,
	checkSelectors, checkHarms, checkReservationsKnown,
}

func (s *situation) check() *finding {
	for _, check := range checks {
		if f := check(s); f != nil {
			return f
		}
	}
	return nil
}

// before returns the configuration and the shared network that the subnet had before this plan: on
// the given server, or else on another server, or else according to the resource's status. Checks
// refuse only what a plan would add to it, so that a working subnet can always be restored.
func (s *situation) before(v *View) (config kea.SubnetConfig, network string, existed bool) {
	v = s.source(v)
	if v.Config != nil {
		return *v.Config, v.network(s.desired), true
	}
	return s.desired.Past.Config, s.desired.Past.Subnet.SharedNetwork, s.desired.Past.HadSubnet()
}

// source returns the server whose configuration of the subnet is the basis for the given server.
func (s *situation) source(v *View) *View {
	if v.Config != nil {
		return v
	}
	if first := s.firstWithSubnet(); first != nil {
		return first
	}
	return v
}

func checkHook(s *situation) *finding {
	for _, v := range s.available {
		if v.HookMissing {
			return &finding{HookMissing, fmt.Sprintf("server %s cannot change its subnets: add %s to hooks-libraries of its %s",
				v.Server, kea.HookSubnetCmds, kea.FamilyOf(s.desired.Prefix.Addr()).Daemon())}
		}
	}
	return nil
}

// checkIDs finds a subnet whose ID differs between servers, or from the spec. Leases refer to the
// ID, so servers with different IDs refuse each other's leases.
func checkIDs(s *situation) *finding {
	first := ""
	for _, v := range s.views {
		has, ok := Find(v.Subnets, s.desired)
		switch {
		case !ok:
		case has.ID != s.id:
			return &finding{IDsDiffer, fmt.Sprintf("the subnet has ID %d on server %s and ID %d on server %s: "+
				"give it the same ID in both configurations, and update the leases and database rows that refer to the old ID",
				s.id, first, has.ID, v.Server)}
		case s.desired.ID != 0 && has.ID != s.desired.ID:
			return &finding{IDsDiffer, fmt.Sprintf("the subnet has ID %d on server %s: set spec.forProvider.subnetId to that ID, or omit it", has.ID, v.Server)}
		case first == "":
			first = v.Server
		}
	}
	return nil
}

// checkOverlaps refuses a new overlap with another subnet. Kea accepts both subnets, and serves
// their common addresses from the one with the lower ID. Nested subnets that Kea already has, or
// had before it lost this subnet, are the administrator's choice.
func checkOverlaps(s *situation) *finding {
	accepted := s.overlaps()
	isRebuilt := s.isProvenRebuild()
	for _, v := range s.views {
		own, _ := Find(v.Subnets, s.desired)
		for _, other := range v.Subnets {
			if other.ID == own.ID || !other.Prefix.Overlaps(s.desired.Prefix) || slices.Contains(accepted, other.Prefix) {
				continue
			}
			if isRebuilt && other.ID != s.id {
				continue
			}
			problem := fmt.Sprintf("server %s has %s (subnet-id %d), which overlaps with %s", v.Server, s.name(other), other.ID, s.desired.Prefix)
			if other.ID == s.desired.Past.Subnet.ID {
				return &finding{Overlaps, problem + ": if Kea has loaded this subnet's wider prefix from its configuration file, " +
					"narrow the subnet in that file too, and reload Kea; to keep the wider prefix, set it in spec.forProvider.subnet"}
			}
			if own.ID != 0 {
				return &finding{Overlaps, problem + `: choose another prefix, or follow "Joining two subnets" in the manual`}
			}
			return s.overlap(problem)
		}
	}
	return nil
}

// overlap returns the finding for an overlap with another subnet.
func (s *situation) overlap(problem string) *finding {
	message := problem + ": choose another prefix, or remove the other subnet if no client uses it"
	if s.isOnlyInSpec() && s.isNamed() {
		message += "; if Kea has served both subnets before, add this subnet to Kea by hand, so that the resource adopts it"
	}
	return &finding{Overlaps, message}
}

// checkPrefixPools refuses a new overlap with the prefixes that another subnet delegates. Kea would give the
// subnet's addresses to a router as well.
func checkPrefixPools(s *situation) *finding {
	if s.isProvenRebuild() {
		return nil
	}
	for _, v := range s.available {
		if v.Configuration == nil || !v.Configuration.HasPrefixPools {
			continue
		}
		before, _, _ := s.before(v)
		isNewOverlap := func(pool netip.Prefix) bool { return pool.Overlaps(s.desired.Prefix) && !pool.Overlaps(before.Prefix) }
		for _, other := range v.All() {
			if other.ID != s.id && slices.ContainsFunc(v.Configuration.Subnets[other.ID].PrefixPools, isNewOverlap) {
				return s.overlap(fmt.Sprintf("on server %s, the pd-pools of %s (subnet-id %d) overlap with %s",
					v.Server, s.name(other), other.ID, s.desired.Prefix))
			}
		}
	}
	return nil
}

// overlaps returns the sorted prefixes that are nested with the subnet on the servers that have it,
// or, if no server has it, those in the resource's status. A second subnet with the same prefix is
// not nested: reservations could not tell the two apart.
func (s *situation) overlaps() []netip.Prefix {
	var out []netip.Prefix
	exists := false
	for _, v := range s.views {
		own, found := Find(v.Subnets, s.desired)
		if !found {
			continue
		}
		exists = true
		for _, other := range v.Subnets {
			hasSamePrefix := other.Prefix == own.Prefix || other.Prefix == s.desired.Prefix
			if !hasSamePrefix && other.Prefix.Overlaps(own.Prefix) {
				out = append(out, other.Prefix)
			}
		}
	}
	if !exists {
		return s.desired.Past.Overlaps
	}
	slices.SortFunc(out, netip.Prefix.Compare)
	return slices.Compact(out)
}

func checkIDInUse(s *situation) *finding {
	for _, v := range s.views {
		own, _ := Find(v.Subnets, s.desired)
		for _, other := range v.Subnets {
			if other.ID == s.id && own.ID != s.id {
				return &finding{IDInUse, fmt.Sprintf("server %s has %s under subnet-id %d: set another spec.forProvider.subnetId",
					v.Server, s.name(other), s.id)}
			}
		}
	}
	return nil
}

// checkLeft finds reservations and leases that a deleted subnet left under the ID. Their clients
// would get their old addresses in the new network. Leftovers under the ID that the resource
// already had are its own. So are the hand-made rows of a rebuilt subnet, because a hosts database outlives Kea's memory.
func checkLeft(s *situation) *finding {
	takeover, _ := s.desired.Grant.Allows(s.desired.Prefix)
	keepsHandMade := s.hasExisted() && takeover != ownership.TakeNothing
	for _, v := range s.available {
		if v.LeftIsHandMade && keepsHandMade {
			continue
		}
		if v.Config == nil && v.Left != "" && s.desired.Past.Subnet.ID != s.id {
			return &finding{IDInUse, fmt.Sprintf("server %s still has %s under subnet-id %d, left by a deleted subnet: remove them, or set another spec.forProvider.subnetId", v.Server, v.Left, s.id)}
		}
	}
	return nil
}

// A Refusal is a configuration that a server rejected as invalid.
type Refusal struct {
	Server  string
	Want    kea.SubnetConfig
	Message string
}

// refused finds a step that its server has rejected before. Sending it again would pause DHCP on
// the server, and change and revert its partner, with the same result.
func (s *situation) refused(steps []Step) *finding {
	for _, r := range s.desired.Refusals {
		for _, step := range steps {
			if step.Server == r.Server && len(differences(r.Want, step.Want)) == 0 {
				return &finding{Refused, fmt.Sprintf("server %s: %s: correct spec.forProvider or Kea's configuration; "+
					"the change is retried when the spec changes, or when Kea or the provider restarts", r.Server, r.Message)}
			}
		}
	}
	return nil
}
