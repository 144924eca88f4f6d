// SPDX-License-Identifier: Apache-2.0

package keatest

import (
	"encoding/json"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/vitistack/provider-kea/internal/kea"
)

// family returns the version of DHCP that the server serves.
func (o *Options) family() kea.Family {
	if o.DHCPv6 {
		return kea.DHCPv6
	}
	return kea.DHCPv4
}

// ofOtherFamily reports whether a command is named after the other family. The hook libraries
// register such commands in both daemons, which answer them as if they had no subnets and no leases.
func (o *Options) ofOtherFamily(command string) bool {
	return strings.Contains(command, o.family().Other().Name("4-"))
}

// defaultIdentifiers returns the default of host-reservation-identifiers.
func (o *Options) defaultIdentifiers() []string {
	if o.DHCPv6 {
		return []string{kindHWAddress, kindDUID}
	}
	return []string{kindHWAddress, kindDUID, kindCircuitID, kindClientID}
}

// refusesMember reports whether a member of a host is known only to the daemon of the other family.
func (o *Options) refusesMember(name string) bool {
	if o.DHCPv6 {
		return slices.Contains([]string{"ip-address", "next-server", "server-hostname", "boot-file-name", kindClientID, kindCircuitID}, name)
	}
	return name == "ip-addresses" || isPrefixMember(name)
}

func isPrefixMember(name string) bool { return name == memberPrefixes || name == "excluded-prefixes" }

// AddPrefixLease adds the lease of a delegated prefix (IA_PD) that begins at l.IPAddress.
func (s *Server) AddPrefixLease(l kea.Lease, bits int) { s.setLease(lease{Lease: l, prefixBits: bits}) }

func (s *Server) leaseGetByDUID(raw json.RawMessage) answer {
	var args struct {
		DUID string `json:"duid"`
	}
	if err := json.Unmarshal(raw, &args); err != nil {
		return failure("bad arguments: %v", err)
	}
	return leaseList(s.leasesWhere(func(l lease) bool { return strings.EqualFold(l.DUID, args.DUID) }), nil)
}

// addToMemory6 adds a host as kea-dhcp6 does in memory. It stores the host first, and then indexes
// the addresses one by one. If an address is taken, it reports an error but keeps the host, which
// cannot be found by that address or the later ones.
func (s *Server) addToMemory6(r kea.Reservation) error {
	h := host{Reservation: r}
	addresses := r.Addresses()
	taken := slices.IndexFunc(addresses, func(a netip.Addr) bool {
		inSubnet := s.memory.find(func(o kea.Reservation) bool { return o.SubnetID == r.SubnetID })
		return slices.ContainsFunc(inSubnet, func(o host) bool { return o.isFoundBy(a) })
	})
	if taken >= 0 && !s.options.AddressesNotUnique {
		h.unindexed = addresses[taken:]
	}
	result := s.memory.add(h, allowSharedAddresses)
	if err := s.clashError(result, s.memory, r); err != nil {
		return err
	}
	if h.unindexed == nil {
		return nil
	}
	return fmt.Errorf("failed to add address reservation for host using %s to the IPv6 subnet id '%d' for address/prefix %s: "+
		"There's already reservation for this address/prefix", r.Identifier, r.SubnetID, h.unindexed[0])
}

// isFoundBy reports whether a lookup of an address finds the host.
func (h host) isFoundBy(a netip.Addr) bool {
	return h.HasAddress(a) && !slices.Contains(h.unindexed, a)
}
