// SPDX-License-Identifier: Apache-2.0

package imports

import (
	"cmp"
	"context"
	"net/netip"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers"
)

// A Server is a server that was read, with indexes of its subnets.
type Server struct {
	*servers.Server

	// ListsSubnets is false if the subnets could not be read. Subnets is then empty.
	ListsSubnets bool
	Subnets      []kea.Subnet
	// Configuration is nil if it could not be read.
	Configuration *kea.Configuration
	// Prefixes contains the prefix of each subnet ID, and Uses counts the subnets of each prefix.
	// Both are nil if neither the subnets nor the configuration could be read.
	Prefixes map[uint32]netip.Prefix
	Uses     map[netip.Prefix]int
}

func newServer(set *servers.Set, s *servers.Server) *Server {
	settings := set.Mirror.Settings(s.Name)
	out := &Server{
		Server:        s,
		ListsSubnets:  settings.SubnetsKnown,
		Subnets:       set.Mirror.Subnets(s.Name),
		Configuration: settings.Configuration,
	}
	if !out.ListsSubnets && out.Configuration == nil {
		return out
	}
	out.Prefixes = map[uint32]netip.Prefix{}
	out.Uses = map[netip.Prefix]int{}
	for id, configured := range settings.Subnets {
		out.Prefixes[id] = configured.Prefix.Masked()
	}
	for _, sub := range out.Subnets {
		out.Prefixes[sub.ID] = sub.Prefix
	}
	for _, prefix := range out.Prefixes {
		out.Uses[prefix]++
	}
	return out
}

// MayHave reports whether the server has a subnet. If the subnets are unknown, any ID may exist.
func (s *Server) MayHave(ref kea.SubnetRef) bool {
	if ref.Prefix.IsValid() {
		return s.Uses[ref.Prefix] > 0
	}
	return s.Prefixes == nil || s.Prefixes[ref.ID].IsValid()
}

// Definitions returns the entries of option-def, or nil if they are unknown.
func (s *Server) Definitions() []kea.OptionDefinition {
	if s.Configuration == nil {
		return nil
	}
	return s.Configuration.Globals.OptionDefinitions
}

// Document returns the details of the configuration, or nil if it could not be read.
func (s *Server) Document() *kea.Document {
	if s.Configuration == nil {
		return nil
	}
	return s.Configuration.Document
}

// ResolvesPrefixes reports whether reservations should name their subnet by its prefix. They must not if the provider
// can already use the server, but cannot list its subnets.
func (s *Server) ResolvesPrefixes() bool {
	if !s.ListsSubnets {
		return false
	}
	usableOnlyByID := s.Lacks(kea.HookSubnetCmds) && !s.Lacks(kea.HookHostCmds)
	return !usableOnlyByID
}

// SubnetConfig returns the configuration of a subnet. It sends a command only if the Document lacks the subnet.
func (s *Server) SubnetConfig(ctx context.Context, id uint32) (kea.SubnetConfig, error) {
	if d := s.Document(); d != nil && d.Subnets[id].ID == id {
		return d.Subnets[id].Clone(), nil
	}
	return s.Client().SubnetConfig(ctx, id)
}

// SharedNetwork is like SubnetConfig for a shared network. It fills in the global value of authoritative.
func (s *Server) SharedNetwork(ctx context.Context, name string) (kea.SharedNetwork, error) {
	network, err := s.Client().SharedNetworkIn(ctx, s.Configuration, name)
	if s.Configuration != nil {
		network.Authoritative = cmp.Or(network.Authoritative, &s.Configuration.Globals.Authoritative)
	}
	return network, err
}
