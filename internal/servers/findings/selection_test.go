// SPDX-License-Identifier: Apache-2.0

package findings

import (
	"fmt"
	"net/netip"
	"testing"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
)

func TestCheckSelection(t *testing.T) {
	const mac, hidden, silences = "02:00:00:00:00:01", "warning reservation-selection", "error reservation-selection"
	clientID := func(value string) func(*kea.Reservation) {
		return func(r *kea.Reservation) { r.Identifier = kea.Identifier{Type: kea.TypeClientID, Value: value} }
	}
	lease := func(s *Server, hw, clientID string) {
		s.Leases = append(s.Leases, kea.Lease{
			IPAddress:     netip.AddrFrom4([4]byte{10, 0, 0, byte(100 + len(s.Leases))}),
			SubnetID:      10,
			CLTT:          now,
			ValidLifetime: time.Hour,
			HWAddress:     kea.HWAddress(hw),
			ClientID:      clientID,
		})
	}
	twoHosts := func(s *Server, id string) {
		s.reserve(memory, 10, 1, "10.0.0.5")
		s.reserve(memory, 10, 0, "10.0.0.6", clientID(id))
	}
	global := func(s *Server, address string) {
		s.editSubnet(10, func(p *kea.ConfiguredSubnet) { p.ReservationsGlobal = true })
		s.reserve(memory, 0, 1, address)
	}
	onlyUnknown := func(s *Server) { s.Configuration.Subnets[10].Pools[0].Admitted = []string{"UNKNOWN"} }
	for name, tc := range map[string]struct {
		edit       func(*Server)
		want, text string
	}{
		"EmbeddedMAC": {func(s *Server) { twoHosts(s, "01020000000001") },
			hidden, "client-id 01020000000001 with 10.0.0.6 in subnet-id 10: Kea uses " + mac + " with 10.0.0.5"},
		"ClientIDFirst": {func(s *Server) {
			twoHosts(s, "01020000000001")
			s.Configuration.Identifiers = []string{"client-id", "hw-address"}
		}, hidden, "Kea uses client-id"},
		"LinkedByLease": {func(s *Server) {
			twoHosts(s, "AABB")
			lease(s, mac, "aa:bb")
		}, hidden, "client-id AABB"},
		"NotLinked": {edit: func(s *Server) { twoHosts(s, "AABB") }},
		"UsedByAnotherClient": {edit: func(s *Server) {
			twoHosts(s, "AABB")
			lease(s, mac, "aa:bb")
			lease(s, "02:00:00:00:00:02", "aa:bb")
		}},
		"LinkedInAnotherNetwork": {func(s *Server) {
			twoHosts(s, "AABB")
			lease(s, mac, "aa:bb")
			s.addSubnet(11, "10.0.1.0/24")
			s.Leases[0].SubnetID = 11
			s.Leases[0].IPAddress = netip.MustParseAddr("10.0.1.100")
		}, hidden, "client-id AABB"},
		"LinkedByExpiredLease": {edit: func(s *Server) {
			twoHosts(s, "AABB")
			lease(s, mac, "aa:bb")
			s.Leases[0].CLTT = now.Add(-2 * time.Hour)
		}},
		"UsedByLastOfManyClients": {edit: func(s *Server) {
			twoHosts(s, "AABB")
			s.addSubnet(10, "10.0.0.0/24", "10.0.0.100-10.0.0.200")
			s.Subnets = s.Subnets[:1]
			for range 20 {
				lease(s, mac, "aa:bb")
			}
			lease(s, "02:00:00:00:00:02", "aa:bb")
		}},
		"IgnoredType": {func(s *Server) {
			twoHosts(s, "01020000000001")
			s.Configuration.Identifiers = []string{"hw-address"}
		},
			"error ignored-reservations", ""},
		"TwoNetworks": {edit: func(s *Server) {
			s.addSubnet(11, "10.0.1.0/24")
			s.reserve(memory, 10, 1, "10.0.0.5")
			s.reserve(memory, 11, 1, "10.0.1.5")
		}},
		"SharedNetwork": {func(s *Server) {
			s.addSubnet(11, "10.0.1.0/24")
			s.Configuration.NetworkMembers = map[string][]uint32{"floor": {10, 11}}
			s.editSubnet(10, func(o *kea.ConfiguredSubnet) { o.SharedNetwork = "floor" })
			s.editSubnet(11, func(o *kea.ConfiguredSubnet) { o.SharedNetwork = "floor" })
			s.reserve(memory, 10, 1, "")
			s.reserve(memory, 11, 1, "10.0.1.5")
		}, hidden, mac + " in subnet-id 10: Kea uses"},
		"GlobalUsed": {edit: func(s *Server) { global(s, "10.0.0.5") }},
		"GlobalHidden": {func(s *Server) {
			global(s, "10.0.0.5")
			s.reserve(memory, 10, 1, "10.0.0.6")
		}, hidden, "global reservations: Kea uses"},
		"GlobalAddressOfDHCPv6": {edit: func(s *Server) {
			s.Family = kea.DHCPv6
			s.Configuration.Identifiers = []string{"hw-address", "duid"}
			s.addSubnet(10, "2001:db8::/64")
			global(s, "2001:db8::5")
			s.reserve(memory, 10, 1, "")
		}},

		"HidesGlobalAddress": {func(s *Server) {
			global(s, "10.0.0.5")
			s.reserve(memory, 10, 1, "")
		}, silences, "(1 reservation)"},
		"PoolForUnknown": {func(s *Server) {
			onlyUnknown(s)
			s.reserve(memory, 10, 1, "")
		}, silences, mac + " in subnet-id 10"},
		"GlobalMakesKnown": {func(s *Server) {
			onlyUnknown(s)
			global(s, "")
			lease(s, mac, "")
		}, silences, "global reservations"},
		"NoPoolAnyway": {edit: func(s *Server) {
			s.addSubnet(11, "10.0.1.0/24")
			s.reserve(memory, 11, 1, "")
		}},
	} {
		t.Run(name, func(t *testing.T) {
			s := healthy("kea1")
			tc.edit(s)
			expect(t, checkAll([]*Server{s}), tc.want, tc.text)
		})
	}
}

func BenchmarkCheckSelection(b *testing.B) {
	for _, n := range []int{5_000, 50_000} {
		s := healthy("kea1")
		s.addSubnet(11, "10.1.0.0/16")
		for i, a := 0, netip.MustParseAddr("10.1.0.1"); i < n; i, a = i+1, a.Next() {
			hw := kea.HWAddress(fmt.Sprintf("02:00:00:00:%02x:%02x", i/256, i%256))
			s.reserve(memory, 11, 0, a.String(), func(r *kea.Reservation) { r.Identifier = hw })
			s.Leases = append(s.Leases, kea.Lease{
				IPAddress:     a,
				SubnetID:      11,
				HWAddress:     hw,
				ClientID:      "01:" + hw.Value,
				CLTT:          now,
				ValidLifetime: time.Hour,
			})
		}
		s.fillMirror()
		b.Run(fmt.Sprint(n), func(b *testing.B) {
			for b.Loop() {
				checkSelection(s)
			}
		})
	}
}
