// SPDX-License-Identifier: Apache-2.0

package explain

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers/findings"
)

// A Question names a device by an identifier, or by an address that is reserved for it or leased to it.
type Question struct {
	Device  kea.Identifier
	Address netip.Addr
	// Subnets replaces the subnets in which the device has a reservation or a lease, unless it is empty.
	Subnets []kea.SubnetRef
}

// ParseQuestion parses a hardware address, TYPE=VALUE or an IP address.
func ParseQuestion(text string) (Question, error) {
	if a, err := netip.ParseAddr(text); err == nil {
		return Question{Address: a.Unmap()}, nil
	}
	id, err := kea.ParseExternalName(text)
	if err != nil && !strings.Contains(text, "=") {
		return Question{}, fmt.Errorf("cannot explain %q: write a MAC address, an IP address, or an identifier such as client-id=01:52:54:00:12:34:56 or duid=00:03:00:01:52:54:00:12:34:56", text)
	} else if err != nil {
		return Question{}, fmt.Errorf("cannot explain %q: %w", text, err)
	}
	return Question{Device: id}, nil
}

// devices returns the identifiers to explain on the servers of one family. It returns one identifier for each machine.
func (q Question) devices(servers []*findings.Server) (out []kea.Identifier) {
	if !q.Address.IsValid() {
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
			if slices.Contains(h.Addresses(), q.Address) || q.Address.Is6() && delegates(h.Reservation(), q.Address) {
				add(h.Identifier)
			}
		}
	}
	for _, s := range servers {
		for _, l := range s.Leases {
			if l.IPAddress == q.Address {
				add(slices.Collect(l.Identifiers())...)
			}
		}
	}
	return out
}

// revealedDUIDs returns the DUIDs that only the client IDs of DHCPv4 leases link to the device (RFC 4361).
func (q Question) revealedDUIDs(dhcp4, dhcp6 []*findings.Server) (out []kea.Identifier) {
	for _, s := range dhcp4 {
		for _, l := range tracesOf(s, q.Device).leases {
			duid := l.Identifier(kea.TypeDUID)
			isLinked := func(s *findings.Server) bool {
				t := tracesOf(s, q.Device)
				return slices.ContainsFunc(t.leases, func(l kea.Lease) bool { return l.BelongsTo(duid) }) ||
					slices.ContainsFunc(t.hosts, func(h *kea.Host) bool { return h.Identifier == duid })
			}
			if !duid.IsZero() && duid != q.Device && !slices.Contains(out, duid) && !slices.ContainsFunc(dhcp6, isLinked) {
				out = append(out, duid)
			}
		}
	}
	return out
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

// maxGlobalSubnets limits the subnets that are shown only because they look up a device's global reservation.
const maxGlobalSubnets = 5

// subnets returns the IDs of the subnets that concern a device.
func (q Question) subnets(s *findings.Server, t traces) (out []uint32) {
	where := func(matches func(kea.Subnet) bool) {
		for _, sub := range s.Subnets {
			if matches(sub) {
				out = append(out, sub.ID)
			}
		}
	}
	where(func(sub kea.Subnet) bool {
		if len(q.Subnets) > 0 {
			return slices.Contains(q.Subnets, kea.SubnetRef{Prefix: sub.Prefix}) || slices.Contains(q.Subnets, kea.SubnetRef{ID: sub.ID})
		}
		return slices.ContainsFunc(t.leases, func(l kea.Lease) bool { return l.SubnetID == sub.ID }) ||
			slices.ContainsFunc(t.hosts, func(h *kea.Host) bool {
				return h.SubnetID == sub.ID || h.SubnetID == 0 && sub.Prefix.Contains(h.IPAddress)
			})
	})
	if len(out) == 0 && len(q.Subnets) == 0 && s.Configuration != nil && slices.ContainsFunc(t.hosts, func(h *kea.Host) bool { return h.SubnetID == 0 }) {
		where(func(sub kea.Subnet) bool {
			return len(out) < maxGlobalSubnets && s.Configuration.Subnets[sub.ID].ReservationsGlobal
		})
	}
	return out
}
