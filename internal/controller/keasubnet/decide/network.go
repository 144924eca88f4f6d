// SPDX-License-Identifier: Apache-2.0

package decide

import (
	"fmt"

	"github.com/vitistack/provider-kea/internal/kea"
)

// Conflict explains why Kea would refuse to start with the subnet in the shared network, or
// returns "". The subnet commands skip these checks (sharedNetworksSanityChecks in Kea's
// json_config_parser.cc), so the next config-write would leave a file that Kea cannot load.
//
// The caller fills in Authoritative from the global level if the network does not set it.
func Conflict(config kea.SubnetConfig, network kea.SharedNetwork) string {
	const consequence = "Kea cannot start with such a configuration"
	authoritative := network.Authoritative != nil && *network.Authoritative
	if config.Authoritative != nil && *config.Authoritative != authoritative {
		return fmt.Sprintf("authoritative is %t in the subnet but %t in shared network %q, and %s: set spec.forProvider.authoritative to %[2]t",
			*config.Authoritative, authoritative, network.Name, consequence)
	}
	interfaces := []string{network.Selector.Interface}
	for _, member := range network.Members {
		if member.ID == config.ID {
			continue
		}
		if rapidCommit := config.RapidCommit != nil && *config.RapidCommit; rapidCommit != member.RapidCommit {
			return fmt.Sprintf("rapid-commit is %t in the subnet but %t in shared network %q, and %s: set the same value for all its subnets in Kea",
				rapidCommit, member.RapidCommit, network.Name, consequence)
		}
		interfaces = append(interfaces, member.Interface)
	}
	for _, other := range interfaces {
		if config.Interface != "" && other != "" && other != config.Interface {
			return fmt.Sprintf("the subnet uses interface %q but shared network %q uses %q, and %s: set spec.forProvider.interface to %[3]q",
				config.Interface, network.Name, other, consequence)
		}
	}
	return ""
}

// InheritRapidCommit copies rapid-commit from the subnet's shared network into Config. Kea replaces an
// inherited value with false when the subnet is written.
func (v *View) InheritRapidCommit(network string) {
	if v.Config != nil && v.Config.RapidCommit == nil && v.Networks[network].RapidCommit {
		v.Config.RapidCommit = new(true)
	}
}

// network returns the shared network that the subnet is in on the server, or "".
func (v *View) network(desired Desired) string {
	own, _ := Find(v.Subnets, desired)
	if own.SharedNetwork == kea.TemporaryNetwork {
		return ""
	}
	return own.SharedNetwork
}

// networkOn returns the shared network that the subnet will be in on a server. An existing subnet
// is moved only if the spec names a network.
func (s *situation) networkOn(v *View) string {
	if v.Config == nil || s.desired.SharedNetwork != nil {
		return s.network
	}
	return v.network(s.desired)
}

// checkNetwork finds a server that lacks the shared network that the subnet is to join.
func checkNetwork(s *situation) *finding {
	for _, v := range s.available {
		network := s.networkOn(v)
		if _, found := v.Networks[network]; found || network == "" {
			continue
		}
		isMember := v.Config != nil && network == v.network(s.desired)
		if !isMember {
			return &finding{NetworkNotFound, fmt.Sprintf("server %s has no shared network %s", v.Server, network)}
		}
	}
	return nil
}

// checkConflict refuses a change after which Kea could not start. A conflict that the server
// already has is reported as a warning instead, so that it does not block other changes.
func checkConflict(s *situation) *finding {
	for _, v := range s.available {
		conflict := v.conflict(s.wants[v.Server], s.networkOn(v))
		if conflict == "" {
			continue
		}
		existsAlready := v.Config != nil && conflict == v.conflict(*v.Config, v.network(s.desired))
		if !existsAlready {
			return &finding{Refused, fmt.Sprintf("on server %s, %s", v.Server, conflict)}
		}
	}
	return nil
}

func (v *View) conflict(config kea.SubnetConfig, network string) string {
	if n, found := v.Networks[network]; found {
		return Conflict(config, n)
	}
	return ""
}
