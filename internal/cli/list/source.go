// SPDX-License-Identifier: Apache-2.0

// Package list builds the tables of provider list: the reserved and leased addresses, and the subnets. It merges
// the servers of each daemon, and records where they disagree.
package list

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"

	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/servers"
	"github.com/vitistack/provider-kea/internal/servers/allocation"
	"github.com/vitistack/provider-kea/internal/servers/findings"
)

// A Source contains what was read from the servers of one daemon.
type Source struct {
	family kea.Family
	// kinds contains the kind of the resource in a marker that names no kind.
	kinds map[lifecycle.ObjectType]string
	// servers contains the servers whose reservations could be read.
	servers []*server
	usage   []allocation.SubnetUsage
	// unread contains a sentence for everything that could not be read.
	unread []string
}

// NewSource copies the content of a set that servers.ReadOnce returned. The source does not refer to the set, so
// the memory of the mirror is free for building the table.
func NewSource(kinds lifecycle.Kinds, set *servers.Set) *Source {
	from := &Source{family: set.Family(), kinds: map[lifecycle.ObjectType]string{}}
	for _, k := range kinds.In(set.Family()) {
		from.kinds[k.Info().Object] = cmp.Or(from.kinds[k.Info().Object], k.Info().Name)
	}
	from.usage, _ = set.AddressUsage() // A subnet that cannot be counted has no usage.
	for i, status := range set.Servers() {
		if status.Err != nil {
			from.unread = append(from.unread, from.aboutServer(status.Name, "could not be read", connection.ErrorWithURL(status)))
			continue
		}
		read := set.All()[i].ForChecks()
		read.Mirror = nil
		from.add(read)
	}
	return from
}

// add adds a server whose reservations could be read.
func (from *Source) add(read *findings.Server) {
	s := &server{Server: read, byID: map[uint32]kea.Subnet{}, hasPrefix: map[netip.Prefix]bool{}}
	for _, sub := range read.Subnets {
		s.byID[sub.ID] = sub
		s.hasPrefix[sub.Prefix] = true
	}
	from.servers = append(from.servers, s)
	for _, err := range []error{read.SubnetsErr, read.DatabaseErr, read.LeasesErr, s.checkEntries()} {
		if err != nil {
			from.unread = append(from.unread, from.aboutServer(read.Name, readInPart, err))
		}
	}
}

const readInPart = "could be read only in part"

func (from *Source) aboutServer(name, problem string, err error) string {
	return kea.Printable(fmt.Sprintf("Server %s of %s %s: %v", name, from.family.Daemon(), problem, err))
}

// missingOn returns the servers that should have an object of a subnet, but are not among its holders. A server
// without the subnet, such as another branch of a hub, should not have the object.
func (from *Source) missingOn(holders []string, subnet netip.Prefix, wasRead func(*server) bool) (out []string) {
	for _, s := range from.servers {
		servesSubnet := !subnet.IsValid() || s.hasPrefix[subnet]
		if servesSubnet && wasRead(s) && !slices.Contains(holders, s.Name) {
			out = append(out, s.Name)
		}
	}
	return out
}

// A server is a server's content with an index of its subnets.
type server struct {
	*findings.Server

	byID      map[uint32]kea.Subnet
	hasPrefix map[netip.Prefix]bool
}

func (s *server) subnetsRead() bool      { return s.SubnetsErr == nil }
func (s *server) reservationsRead() bool { return s.DatabaseErr == nil }
func (s *server) leasesRead() bool       { return s.LeasesErr == nil }

// checkEntries returns an error if some reservations or leases were skipped.
func (s *server) checkEntries() error {
	if n := s.Unparsable + len(s.UnreadableRows); n > 0 {
		return fmt.Errorf("%s cannot be read: the doctor command shows details", findings.Count(n, "row"))
	}
	return nil
}

// prefixOf returns the subnet of a reservation or a lease, or the zero Prefix if the server lacks that subnet.
// A global reservation belongs to the first subnet that contains its address.
func (s *server) prefixOf(subnetID uint32, address netip.Addr) netip.Prefix {
	if subnetID != 0 {
		return s.byID[subnetID].Prefix
	}
	for _, sub := range s.Subnets {
		if sub.Prefix.Contains(address) {
			return sub.Prefix
		}
	}
	return netip.Prefix{}
}
