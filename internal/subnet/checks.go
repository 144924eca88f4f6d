// SPDX-License-Identifier: Apache-2.0

package subnet

import (
	"fmt"
	"slices"
	"strings"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
)

// A finding is an obstacle.
type finding struct {
	state   State
	message string
}

// situation is what the checks look at.
type situation struct {
	desired Desired
	owner   ownership.Owner
	views   []View
	// available are the servers that can be asked.
	available []*View
	// id is the subnet-id that the subnet has or is to get, and network its shared network.
	id      uint32
	network string
}

// checks find what is in the way, in the order in which a user should hear of it.
var checks = []func(*situation) *finding{
	checkAllowed, checkHook, checkOwner, checkIDs, checkOverlaps, checkIDInUse, checkLeft, checkNetwork,
}

func (s *situation) check() *finding {
	for _, check := range checks {
		if f := check(s); f != nil {
			return f
		}
	}
	return nil
}

// checkAllowed finds that the resource may not make the subnet. The message does not depend on what Kea has.
func checkAllowed(s *situation) *finding {
	if _, allowed := s.desired.Grant.Allows(s.desired.Prefix); allowed {
		return nil
	}
	namespace, _, _ := strings.Cut(s.desired.Resource, "/")
	return &finding{NotAllowed, fmt.Sprintf("namespace %s may not manage %s of this provider configuration", namespace, s.desired.Prefix)}
}

func checkHook(s *situation) *finding {
	for _, v := range s.available {
		if v.HookMissing {
			return &finding{HookMissing, fmt.Sprintf("server %s cannot change its subnets: add %s to hooks-libraries of its kea-dhcp4", v.Server, kea.HookSubnetCmds)}
		}
	}
	return nil
}

// checkIDs finds different ids of the subnet. Leases have the id, so that those of one server mean nothing to the other.
func checkIDs(s *situation) *finding {
	first := ""
	for _, v := range s.views {
		has, ok := Find(v.Subnets, s.desired)
		switch {
		case !ok:
		case has.ID != s.id:
			return &finding{IDsDiffer, fmt.Sprintf("server %s has it under subnet-id %d, and server %s under %d: give it the same id in the configuration of both", first, s.id, v.Server, has.ID)}
		case s.desired.ID != 0 && has.ID != s.desired.ID:
			return &finding{IDsDiffer, fmt.Sprintf("server %s has it under subnet-id %d: set spec.forProvider.subnetId to that, or leave it out", v.Server, has.ID)}
		case first == "":
			first = v.Server
		}
	}
	return nil
}

// checkOverlaps finds other subnets with some of the addresses. Kea takes both, and serves the clients of both by the one with
// the lower id.
func checkOverlaps(s *situation) *finding {
	for _, v := range s.views {
		own, _ := Find(v.Subnets, s.desired)
		for _, other := range v.Subnets {
			if other.ID != own.ID && other.Prefix.Overlaps(s.desired.Prefix) {
				return &finding{Overlaps, fmt.Sprintf("server %s has %s (subnet-id %d), which overlaps with %s", v.Server, other.Prefix, other.ID, s.desired.Prefix)}
			}
		}
	}
	return nil
}

func checkIDInUse(s *situation) *finding {
	for _, v := range s.views {
		own, _ := Find(v.Subnets, s.desired)
		for _, other := range v.Subnets {
			if other.ID == s.id && own.ID != s.id {
				return &finding{IDInUse, fmt.Sprintf("server %s has %s under subnet-id %d: set another spec.forProvider.subnetId", v.Server, other.Prefix, s.id)}
			}
		}
	}
	return nil
}

// checkLeft finds what a former subnet has left under the id: its devices would get their old addresses in the new network. What
// is left under the resource's own id is its own.
func checkLeft(s *situation) *finding {
	for _, v := range s.available {
		if v.Config == nil && v.Left != "" && s.desired.Last.ID != s.id {
			return &finding{IDInUse, fmt.Sprintf("server %s still has %s under subnet-id %d, of a subnet that is gone: remove them, or set another spec.forProvider.subnetId", v.Server, v.Left, s.id)}
		}
	}
	return nil
}

func checkNetwork(s *situation) *finding {
	for _, v := range s.available {
		if v.Joins(s.network, s.desired) && !slices.Contains(v.Networks, s.network) {
			return &finding{NetworkNotFound, fmt.Sprintf("server %s has no shared network %s", v.Server, s.network)}
		}
	}
	return nil
}
