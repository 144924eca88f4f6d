// SPDX-License-Identifier: Apache-2.0

package explain

import (
	"fmt"
	"net/netip"
	"regexp"
	"slices"
	"strings"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/servers/findings"
)

// A Question names a device by an identifier, by the address or the hostname of a reservation or a lease, or by
// the owner of a reservation.
type Question struct {
	Device   kea.Identifier
	Address  netip.Addr
	Hostname string
	// Owner is a resource's "namespace/name".
	Owner string
	// Subnets replaces the subnets in which the device has a reservation or a lease, unless it is empty.
	Subnets []kea.SubnetRef
}

var ownerPattern = regexp.MustCompile(`^[a-z0-9-]+/[a-z0-9.-]+$`)

// ParseQuestion parses a hardware address, TYPE=VALUE, an IP address, a hostname or an owner.
func ParseQuestion(text string) (Question, error) {
	if a, err := netip.ParseAddr(text); err == nil {
		return Question{Address: a.Unmap()}, nil
	}
	if ownerPattern.MatchString(text) {
		return Question{Owner: text}, nil
	}
	id, err := kea.ParseExternalName(text)
	if err != nil && isHostname(text) {
		return Question{Hostname: text}, nil
	}
	if err != nil && !strings.Contains(text, "=") {
		return Question{}, fmt.Errorf("cannot explain %q: write a MAC address, an IP address, a hostname, an owner as NAMESPACE/NAME, or an identifier such as client-id=01:52:54:00:12:34:56 or duid=00:03:00:01:52:54:00:12:34:56", text)
	}
	if err != nil {
		return Question{}, fmt.Errorf("cannot explain %q: %w", text, err)
	}
	return Question{Device: id}, nil
}

// devices returns the identifiers to explain on the servers of one family. It returns one identifier for each machine.
func (q Question) devices(servers []*findings.Server) (out []kea.Identifier) {
	if !q.Device.IsZero() {
		return []kea.Identifier{q.Device}
	}
	add := func(ids ...kea.Identifier) {
		known := func(id kea.Identifier) bool {
			return slices.Contains(out, id) || slices.Contains(out, id.EmbeddedMAC())
		}
		if len(ids) > 0 && !slices.ContainsFunc(ids, known) {
			out = append(out, ids[0])
		}
	}
	for _, s := range servers {
		for _, h := range s.AllHosts() {
			if q.namesHost(h) {
				add(h.Identifier)
			}
		}
	}
	for _, s := range servers {
		for _, l := range s.Leases {
			if q.namesLease(l) {
				add(slices.Collect(l.Identifiers())...)
			}
		}
	}
	return out
}

func (q Question) namesHost(h *kea.Host) bool {
	if q.Owner != "" {
		owner, _ := ownership.MarkOf(h.UserContext())
		return owner.Resource == q.Owner
	}
	if q.Hostname != "" {
		return matchesHostname(q.Hostname, h.Reservation().Hostname)
	}
	return reserves(h, q.Address)
}

func (q Question) namesLease(l kea.Lease) bool {
	if q.Hostname != "" {
		return matchesHostname(q.Hostname, l.Hostname)
	}
	return l.IPAddress == q.Address
}

// revealedDUIDs returns the DUIDs that only the client IDs of DHCPv4 leases link to the device (RFC 4361).
func (q Question) revealedDUIDs(dhcp4, dhcp6 []*findings.Server) (out []kea.Identifier) {
	for _, s := range dhcp4 {
		for _, l := range tracesOf(s, q.Device).leases {
			duid := l.Identifier(kea.TypeDUID)
			if duid.IsZero() || duid == q.Device || slices.Contains(out, duid) {
				continue
			}
			isLinked := func(s *findings.Server) bool { return tracesOf(s, q.Device).hasIdentifier(duid) }
			if !slices.ContainsFunc(dhcp6, isLinked) {
				out = append(out, duid)
			}
		}
	}
	return out
}

// reserves reports whether a host reserves an address, directly or as part of a delegated prefix.
func reserves(h *kea.Host, a netip.Addr) bool {
	if slices.Contains(h.Addresses(), a) {
		return true
	}
	return a.Is6() && delegates(h.Reservation(), a)
}

func delegates(r kea.Reservation, a netip.Addr) bool {
	return slices.ContainsFunc(r.DelegatedPrefixes(), func(p kea.DelegatedPrefix) bool {
		prefix, _ := netip.ParsePrefix(p.Prefix) // An invalid prefix contains no address.
		return prefix.Contains(a)
	})
}

// traces are the reservations and leases that a server links to a device.
type traces struct {
	hosts  []*kea.Host
	leases []kea.Lease
}

func tracesOf(s *findings.Server, device kea.Identifier) (t traces) {
	ids := map[kea.Identifier]bool{device: true, device.EmbeddedMAC(): true, device.DUID(): true}
	delete(ids, kea.Identifier{})
	isLinked := func(id kea.Identifier) bool { return ids[id] || ids[id.EmbeddedMAC()] || ids[id.DUID()] }
	for _, l := range s.Leases {
		if slices.ContainsFunc(slices.Collect(l.Identifiers()), isLinked) {
			t.leases = append(t.leases, l)
		}
	}
	for _, l := range t.leases {
		for id := range l.Identifiers() {
			ids[id] = true
		}
	}
	for _, h := range s.AllHosts() {
		if isLinked(h.Identifier) {
			t.hosts = append(t.hosts, h)
		}
	}
	return t
}

// hasIdentifier reports whether one of the leases or reservations has an identifier.
func (t traces) hasIdentifier(id kea.Identifier) bool {
	return slices.ContainsFunc(t.leases, func(l kea.Lease) bool { return l.BelongsTo(id) }) ||
		slices.ContainsFunc(t.hosts, func(h *kea.Host) bool { return h.Identifier == id })
}

// inSubnet reports whether one of the leases or reservations is in a subnet. A global reservation is in
// the subnets that contain its address.
func (t traces) inSubnet(sub kea.Subnet) bool {
	if slices.ContainsFunc(t.leases, func(l kea.Lease) bool { return l.SubnetID == sub.ID }) {
		return true
	}
	return slices.ContainsFunc(t.hosts, func(h *kea.Host) bool {
		if h.SubnetID == sub.ID {
			return true
		}
		return isGlobal(h) && sub.Prefix.Contains(h.IPAddress)
	})
}

func isGlobal(h *kea.Host) bool { return h.SubnetID == 0 }

// maxGlobalSubnets limits the subnets that are shown only because they look up a device's global reservation.
const maxGlobalSubnets = 5

// subnets returns the IDs of the subnets that concern a device.
func (q Question) subnets(s *findings.Server, t traces) []uint32 {
	if len(q.Subnets) > 0 {
		return subnetIDs(s, q.namesSubnet)
	}
	if ids := subnetIDs(s, t.inSubnet); len(ids) > 0 {
		return ids
	}
	if s.Configuration == nil || !slices.ContainsFunc(t.hosts, isGlobal) {
		return nil
	}
	ids := subnetIDs(s, func(sub kea.Subnet) bool { return s.Configuration.Subnets[sub.ID].ReservationsGlobal })
	return ids[:min(len(ids), maxGlobalSubnets)]
}

func (q Question) namesSubnet(sub kea.Subnet) bool {
	return slices.ContainsFunc(q.Subnets, func(ref kea.SubnetRef) bool { return ref.Names(sub) })
}

// subnetIDs returns the IDs of a server's matching subnets.
func subnetIDs(s *findings.Server, matches func(kea.Subnet) bool) (out []uint32) {
	for _, sub := range s.Subnets {
		if matches(sub) {
			out = append(out, sub.ID)
		}
	}
	return out
}
