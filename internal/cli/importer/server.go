// SPDX-License-Identifier: Apache-2.0

package importer

import (
	"context"
	"errors"
	"fmt"
	"net/netip"

	subnet "github.com/vitistack/provider-kea/internal/controller/keasubnet/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers"
)

// server is a server that was read, with indexes of its subnets.
type server struct {
	*servers.Server

	// listsSubnets is false if the server lacks the subnet commands. subnets is then empty.
	listsSubnets bool
	subnets      []kea.Subnet
	// configuration is nil if it could not be read.
	configuration *kea.Configuration
	// prefixes contains the prefix of each subnet ID, and uses counts the subnets of each prefix.
	// Both are nil if neither the subnets nor the configuration could be read.
	prefixes map[uint32]netip.Prefix
	uses     map[netip.Prefix]int
	// networks caches the shared networks. Kea's answer for a network contains all its subnets.
	networks map[string]kea.SharedNetwork
}

func newServer(set *servers.Set, s *servers.Server) *server {
	settings := set.Mirror.Settings(s.Name)
	out := &server{
		Server: s, listsSubnets: settings.SubnetsKnown, subnets: set.Mirror.Subnets(s.Name),
		configuration: settings.Configuration, networks: map[string]kea.SharedNetwork{},
	}
	if !out.listsSubnets && out.configuration == nil {
		return out
	}
	out.prefixes, out.uses = map[uint32]netip.Prefix{}, map[netip.Prefix]int{}
	for id, policy := range settings.Policies {
		out.prefixes[id] = policy.Prefix.Masked()
	}
	for _, sub := range out.subnets {
		out.prefixes[sub.ID] = sub.Prefix
	}
	for _, prefix := range out.prefixes {
		out.uses[prefix]++
	}
	return out
}

// mayHave reports whether the server has a subnet. If the subnets are unknown, any ID may exist.
func (s *server) mayHave(ref kea.SubnetRef) bool {
	if ref.Prefix.IsValid() {
		return s.uses[ref.Prefix] > 0
	}
	return s.prefixes == nil || s.prefixes[ref.ID].IsValid()
}

// definitions returns the entries of option-def, or nil if they are unknown.
func (s *server) definitions() []kea.OptionDefinition {
	if s.configuration == nil {
		return nil
	}
	return s.configuration.Globals.OptionDefinitions
}

// view reads a subnet and its shared network, if the server has the subnet.
func (s *server) view(ctx context.Context, prefix netip.Prefix) (subnet.View, error) {
	v := subnet.View{Server: s.Name, HA: s.HA(), Subnets: s.subnets, Networks: s.networks, Configuration: s.configuration}
	own, found := subnet.Find(s.subnets, subnet.Desired{Prefix: prefix})
	if !found {
		return v, nil
	}
	config, err := s.Client().SubnetConfig(ctx, own.ID)
	if err != nil {
		return v, fmt.Errorf("cannot read %s from server %s: %w", prefix, s.Name, err)
	}
	v.Config = &config
	if _, cached := s.networks[own.SharedNetwork]; cached || own.SharedNetwork == "" {
		return v, nil
	}
	switch network, err := s.Client().SharedNetwork(ctx, own.SharedNetwork); {
	case err == nil:
		s.networks[own.SharedNetwork] = network
	case !errors.Is(err, kea.ErrNotFound): // A name that is not printable is not found.
		return v, fmt.Errorf("cannot read shared network %q from server %s: %w", own.SharedNetwork, s.Name, err)
	}
	return v, nil
}
