// SPDX-License-Identifier: Apache-2.0

package findings

import (
	"fmt"
	"net/netip"
	"regexp"
	"testing"

	"github.com/vitistack/provider-kea/internal/kea"
)

// healthy6 returns a kea-dhcp6 server that passes every check. It has subnet 10, 2001:db8::/64.
func healthy6(name string) *Server {
	s := healthy(name)
	s.Family = kea.DHCPv6
	s.Subnets = nil
	s.Configuration.Identifiers = []string{"hw-address", "duid"}
	s.Configuration.MACSources = []string{"any"}
	s.addSubnet(10, "2001:db8::/64")
	s.editSubnet(10, func(o *kea.ConfiguredSubnet) {
		o.MatchClientID = true // This is the default of a setting that kea-dhcp6 does not have.
		o.Pools = []kea.PoolWithClasses{{Range: kea.Pool{
			First: netip.MustParseAddr("2001:db8::"),
			Last:  netip.MustParseAddr("2001:db8::ffff:ffff:ffff:ffff"),
		}}}
	})
	return s
}

func withSecondAddress(address string) func(*kea.Reservation) {
	return func(r *kea.Reservation) { r.SetAddresses(r.IPAddress, netip.MustParseAddr(address)) }
}

func TestCheckDHCPv6(t *testing.T) {
	sources := func(names ...string) func(a, _ *Server) {
		return func(a, _ *Server) { a.Configuration.MACSources = names }
	}
	aboutDHCPv4 := regexp.MustCompile(`dhcp4|subnet4|KeaSubnets?\b|KeaReservations|spec\.servers`)
	for name, tc := range map[string]struct {
		edit       func(a, b *Server)
		want, text string
		// status is the number of warnings in the status of the first server.
		status int
	}{
		"Healthy":         {edit: func(_, _ *Server) {}},
		"ExplicitSources": {edit: sources("duid", "client-link-addr-option")},
		"NoOption79":      {sources("duid", "ipv6-link-local"), "info mac-sources", "option 79", 0},
		"OnlyLinkLocal":   {sources("ipv6-link-local"), "warning mac-sources", `"mac-sources": ["ipv6-link-local","client-link-addr-option","duid"]`, 1},
		"NoHWAddress":     {func(a, _ *Server) { a.Configuration.Identifiers = []string{"duid"} }, "error reservation-settings", `["duid","hw-address"]`, 1},
		"NoDUID": {func(a, _ *Server) {
			a.Configuration.Identifiers = []string{"hw-address"}
		}, "warning reservation-settings", `["hw-address","duid"]`, 1},
		"NoHooks": {func(a, _ *Server) { a.Capabilities.MissingHooks = []string{kea.HookSubnetCmds, kea.HookLeaseCmds} },
			"error hooks", "KeaReservation6s must set ipAddresses", 0},
		"NotSaved": {func(a, _ *Server) { a.Persist = false }, "info restart", "dhcp6.hosts.persist: ConfigWrite", 0},
		"InDatabase": {func(a, _ *Server) {
			a.Persist = false
			a.Storage = database
		}, "info restart", "loses the subnets that", 0},
		"SharedDatabase": {func(a, _ *Server) { a.SharesDatabase = true }, "warning storage", "set dhcp6.hosts.shared", 1},
		"DuplicateSecondAddress": {func(a, b *Server) {
			for _, s := range []*Server{a, b} {
				s.reserve(memory, 10, 1, "2001:db8::5")
				s.reserve(memory, 10, 2, "2001:db8::4", withSecondAddress("2001:db8::5"))
			}
		}, "error duplicate-addresses, error duplicate-addresses", `"service": ["dhcp6"]`, 0},
		"SecondAddressDiffers": {func(a, b *Server) {
			a.reserve(memory, 10, 1, "2001:db8::4")
			b.reserve(memory, 10, 1, "2001:db8::4", withSecondAddress("2001:db8::5"))
		}, "warning reservations-differ", "differs in ip-addresses", 0},
		"AddressesInAnotherOrder": {edit: func(a, b *Server) {
			a.reserve(memory, 10, 1, "2001:db8::5", withSecondAddress("2001:db8::4"))
			b.reserve(memory, 10, 1, "2001:db8::4", withSecondAddress("2001:db8::5"))
		}},
		"SubnetMissing": {func(a, b *Server) {
			a.addSubnet(11, "2001:db8:1::/64")
			a.Configuration.Globals.LeaseDatabase = kea.LeaseDatabase{Type: "postgresql", Name: "kea", Host: "db"}
			b.Configuration.Globals.LeaseDatabase = a.Configuration.Globals.LeaseDatabase
		}, "warning subnets-differ", "subnet6-get", 0},
		"SubnetMissingOnIndependentServer": {func(a, _ *Server) { a.addSubnet(11, "2001:db8:1::/64") },
			"warning subnets-differ", "leave each subnet on one server", 0},
		"PartnerNotGiven": {func(a, _ *Server) { a.addHAPartner("kea3", "hot-standby") },
			"error ha-partner, skipped subnets-differ, skipped subnet-ids-differ, skipped pools-differ, skipped reservations-differ", "spec.dhcp6.servers", 0},
	} {
		t.Run(name, func(t *testing.T) {
			a := healthy6("kea1")
			b := healthy6("kea2")
			tc.edit(a, b)
			found := checkAll([]*Server{a, b})
			expect(t, found, tc.want, tc.text)
			for _, f := range found {
				if text := fmt.Sprint(f, f.Items, f.Paste); f.Daemon != "dhcp6" || aboutDHCPv4.MatchString(text) {
					t.Errorf("a finding about kea-dhcp6 has the daemon %q and the text %q", f.Daemon, text)
				}
			}
			if got := Warnings(a); len(got) != tc.status {
				t.Errorf("want %d warnings in the status, got %q", tc.status, got)
			}
		})
	}
}
