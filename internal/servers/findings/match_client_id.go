// SPDX-License-Identifier: Apache-2.0

package findings

import (
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// checkMatchClientID warns only about subnets with reservations whose machines may send several client IDs.
func checkMatchClientID(s *Server) []Finding {
	reserved := map[uint32]bool{}
	for _, h := range s.AllHosts() {
		reserved[h.SubnetID] = true
	}
	hostsUnknown := s.HostsErr != nil || s.DatabaseErr != nil
	twoLeases := subnetsWithTwoLeases(s)
	networkBoot := subnetsWithNetworkBoot(s)
	matchesClientID := func(_ uint32, p kea.ConfiguredSubnet) bool { return p.MatchClientID }
	affected := s.subnetsWith(func(id uint32, p kea.ConfiguredSubnet) bool {
		usesGlobalHosts := p.ReservationsGlobal && reserved[mirror.GlobalSubnetID]
		mayHaveHosts := reserved[id] || usesGlobalHosts || hostsUnknown
		maySendSeveralIDs := twoLeases[id] || networkBoot[id] || networkBoot[mirror.GlobalSubnetID]
		return mayHaveHosts && maySendSeveralIDs && p.MatchClientID
	})
	f := Finding{
		Severity: Warning,
		Message: "match-client-id is true for %s, so a machine whose firmware and operating system send different client IDs " +
			"may not get its reserved address after a network boot",
		Remedy: "unless clients share a MAC address, or you pin leases by client-id or duid, " +
			"delete the unused lease of each machine that has two leases with provider lease delete, " +
			"and then set match-client-id to false for these subnets in kea-dhcp4.conf, or set matchClientId: false in the KeaSubnets " +
			"and in spec.subnetTemplate; to reserve IPv6 addresses, machines then need link-layer DUIDs",
		Paste: pasteMatchClientID,
	}
	if len(affected) > 0 {
		return naming(affected, f)
	}
	return naming(s.subnetsWith(matchesClientID), Finding{
		Severity: Info,
		Message:  "match-client-id is true for %s, which matters only if a machine with a reservation boots from the network",
	})
}

// subnetsWithTwoLeases returns the IDs of the subnets in which a MAC address has several active leases.
func subnetsWithTwoLeases(s *Server) map[uint32]bool {
	out := map[uint32]bool{}
	seen := map[mirror.Key]bool{}
	for _, l := range s.Leases {
		if l.HWAddress.IsZero() || !l.Active(s.ReadAt) {
			continue
		}
		key := mirror.Key{SubnetID: l.SubnetID, ID: l.HWAddress}
		if seen[key] {
			out[l.SubnetID] = true
		}
		seen[key] = true
	}
	return out
}

// subnetsWithNetworkBoot returns the IDs of the subnets in which a client may get a boot file.
// mirror.GlobalSubnetID stands for all subnets.
func subnetsWithNetworkBoot(s *Server) map[uint32]bool {
	out := map[uint32]bool{}
	add := func(subnetID uint32, bootFile string, options []kea.OptionData) {
		if bootFile != "" || slices.ContainsFunc(options, isBootFileOption) {
			out[subnetID] = true
		}
	}
	for _, h := range s.AllHosts() {
		r := h.Reservation()
		add(r.SubnetID, r.BootFileName, r.OptionData)
	}
	if !s.hasDocument() {
		return out
	}
	d := s.Configuration.Document
	for _, level := range append([]kea.Level{d.Global}, d.Classes...) {
		add(mirror.GlobalSubnetID, bootFileIn(level.Settings), level.Options)
	}
	for id, sub := range d.Subnets {
		network := d.Networks[s.Configuration.Subnets[id].SharedNetwork]
		add(id, bootFileIn(network.Settings), network.Options)
		add(id, bootFileIn(sub.Members()), sub.OptionData)
		for _, p := range sub.Pools {
			add(id, "", p.OptionData)
		}
	}
	return out
}

func isBootFileOption(o kea.OptionData) bool {
	const bootFileName = 67 // RFC 2132, section 9.5
	return o.Code == bootFileName && o.Space == "dhcp4"
}

func bootFileIn(settings kea.Members) (name string) {
	settings.Get("boot-file-name", &name)
	return name
}
