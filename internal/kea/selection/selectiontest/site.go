// SPDX-License-Identifier: Apache-2.0

// Package selectiontest generates random sites from seeds, and runs them on a real Kea. It does not
// use package selection, so that tests can judge by real DHCP exchanges alone.
package selectiontest

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"

	"github.com/vitistack/provider-kea/internal/kea"
)

// A Site is a Kea configuration with the machines that it serves.
type Site struct {
	Seed   uint64
	Family kea.Family
	// Simple means one subnet with a large open pool, default settings, and reservations only by MAC.
	Simple bool
	// Settings are the global settings. Network contains the settings of the shared network of all
	// subnets, and is nil if the subnets are separate.
	Settings, Network map[string]any
	Subnets           []Subnet
	Hosts             []kea.Reservation
	Machines          []Machine
	// OldLeases were assigned under an earlier configuration, so they can contradict this one.
	OldLeases []kea.Lease
}

// A Subnet of a site. The IDs count from 1.
type Subnet struct {
	ID       uint32
	Prefix   netip.Prefix
	Pools    []Pool
	Settings map[string]any
}

// A Pool admits the clients of its classes, or all clients if it has no class.
type Pool struct {
	Range   kea.Pool `json:"pool"`
	Classes []string `json:"client-classes,omitempty"`
}

// Address returns the n-th address of the subnet.
func (s Subnet) Address(n byte) netip.Addr {
	b := s.Prefix.Addr().AsSlice()
	b[len(b)-1] = n
	a, _ := netip.AddrFromSlice(b)
	return a
}

// A State is the history of a machine.
type State string

// The states of a machine after Server.Boot.
const (
	Running   State = "running"
	Stopped   State = "stopped" // Its leases have expired.
	NeverSeen State = "never seen"
)

// A Machine is a DHCP client.
type Machine struct {
	MAC kea.Identifier
	// Identifiers are the identifiers that Kea can derive from the machine's messages.
	Identifiers []kea.Identifier
	IAID        uint32
	// Option79 means that the DHCPv6 relay reports the MAC.
	Option79 bool
	// Link is the ID of the subnet that the machine's relay selects.
	Link  uint32
	State State
}

// Identifier returns the machine's identifier of a type, or the zero value.
func (m Machine) Identifier(t kea.IdentifierType) kea.Identifier {
	if i := slices.IndexFunc(m.Identifiers, func(id kea.Identifier) bool { return id.Type == t }); i >= 0 {
		return m.Identifiers[i]
	}
	return kea.Identifier{}
}

// Sends reports whether an identifier is one of the machine's.
func (m Machine) Sends(id kea.Identifier) bool { return slices.Contains(m.Identifiers, id) }

// OwnsLease reports whether a lease, in any state, was assigned to the machine.
func (m Machine) OwnsLease(l kea.Lease) bool {
	if l.IPAddress.Is6() {
		return l.BelongsTo(m.Identifier(kea.TypeDUID)) && l.IAID == m.IAID
	}
	hasOtherClientID := l.ClientID != "" && !l.BelongsTo(m.Identifier(kea.TypeClientID))
	return l.BelongsTo(m.MAC) && !hasOtherClientID
}

// Subnet returns the subnet with an ID.
func (s *Site) Subnet(id uint32) Subnet { return s.Subnets[id-1] }

// SubnetOf returns the ID of the subnet that contains an address, or 0.
func (s *Site) SubnetOf(a netip.Addr) uint32 {
	for _, sub := range s.Subnets {
		if sub.Prefix.Contains(a) {
			return sub.ID
		}
	}
	return 0
}

// Reachable returns the subnets from which a machine can get an address.
func (s *Site) Reachable(m Machine) []Subnet {
	if s.Network != nil {
		return s.Subnets
	}
	return []Subnet{s.Subnet(m.Link)}
}

// controlSubnet returns a subnet outside the site that always has a free address.
func controlSubnet(f kea.Family) Subnet {
	sub := newSubnet(f, 99)
	sub.Pools = []Pool{{Range: kea.Pool{First: sub.Address(10), Last: sub.Address(10)}}}
	return sub
}

// configuration returns the site's members of Dhcp4 or Dhcp6.
func (s *Site) configuration() map[string]any {
	key := "subnet4"
	if s.Family == kea.DHCPv6 {
		key = "subnet6"
	}
	var subnets, networks []any
	for _, sub := range s.Subnets {
		subnets = append(subnets, s.subnetConfiguration(sub))
	}
	if s.Network != nil {
		networks = []any{merged(s.Network, map[string]any{"name": "shared", key: subnets})}
		subnets = nil
	}
	return merged(s.Settings, map[string]any{
		key:               append(subnets, s.subnetConfiguration(controlSubnet(s.Family))),
		"shared-networks": append([]any{}, networks...),
		"reservations":    s.reservations(0),
		"client-classes":  []any{map[string]any{"name": hostClass}},
	})
}

func (s *Site) subnetConfiguration(sub Subnet) map[string]any {
	return merged(sub.Settings, map[string]any{
		"id":           sub.ID,
		"subnet":       sub.Prefix,
		"pools":        append([]Pool{}, sub.Pools...),
		"reservations": s.reservations(sub.ID),
	})
}

// reservations returns the hosts of a subnet in the format of Kea's configuration.
func (s *Site) reservations(subnetID uint32) []any {
	out := []any{}
	for _, h := range s.Hosts {
		if h.SubnetID == subnetID {
			var members map[string]any
			_ = json.Unmarshal([]byte(toJSON(h)), &members) // After an error, members is null, which Kea rejects.
			delete(members, "subnet-id")
			out = append(out, members)
		}
	}
	return out
}

func merged(a, b map[string]any) map[string]any {
	out := map[string]any{}
	maps.Copy(out, a)
	maps.Copy(out, b)
	return out
}

func toJSON(v any) string {
	b, err := json.Marshal(v)
	if err != nil {
		return err.Error()
	}
	return string(b)
}

// String describes the configuration and the machines, one item per line.
func (s *Site) String() string {
	lines := []string{fmt.Sprintf("%s -first-seed=%d -sites=1, simple: %t, settings %v", s.Family, s.Seed, s.Simple, s.Settings)}
	if s.Network != nil {
		lines = append(lines, fmt.Sprint("shared network ", s.Network))
	}
	for _, sub := range s.Subnets {
		lines = append(lines, fmt.Sprintf("subnet %d %s %v pools %v", sub.ID, sub.Prefix, sub.Settings, sub.Pools))
	}
	for _, h := range s.Hosts {
		lines = append(lines, DescribeHost(h))
	}
	for i, m := range s.Machines {
		lines = append(lines, fmt.Sprintf("machine %d on link %d, %s: %v IAID %d", i, m.Link, m.State, m.Identifiers, m.IAID))
	}
	return strings.Join(lines, "\n")
}

// DescribeHost describes a host in one line.
func DescribeHost(h kea.Reservation) string {
	return fmt.Sprintf("host %q in subnet %d: %s, addresses %v, prefixes %v, classes %v",
		h.Hostname, h.SubnetID, h.Identifier, h.Addresses(), h.DelegatedPrefixes(), h.ClientClasses)
}

// DescribeLeases describes leases, one per line.
func DescribeLeases(leases []kea.Lease) string {
	var lines []string
	for _, l := range leases {
		lines = append(lines, fmt.Sprintf("lease %s: %v IAID %d, state %d, expired: %t",
			l.IPAddress, slices.Collect(l.Identifiers()), l.IAID, l.State, Expired(l)))
	}
	return strings.Join(lines, "\n")
}
