// SPDX-License-Identifier: Apache-2.0

package findings

import (
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

var now = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

// healthy returns a server that passes every check. It has subnet 10, 10.0.0.0/24, with a pool of
// ten addresses.
func healthy(name string) *Server {
	s := &Server{
		Name:         name,
		URL:          "https://" + name + ":8000",
		HasLogin:     true,
		Persist:      true,
		Storage:      kea.TargetMemory,
		ReadAt:       now,
		Packets:      &Packets{},
		Capabilities: kea.Capabilities{Version: "3.0.3"},
		Hosts:        map[kea.OperationTarget][]kea.Host{},
		Configuration: &kea.Configuration{
			Identifiers:     []string{"hw-address", "client-id"},
			AddressesUnique: true,
			Document:        &kea.Document{},
			Globals: kea.Globals{
				Interfaces: []string{"eth0"},
				Classes:    map[string]kea.Class{"gold": {}, "late": {OnlyAdditional: true}},
			},
			Subnets: map[uint32]kea.ConfiguredSubnet{},
		},
	}
	s.addSubnet(10, "10.0.0.0/24", "10.0.0.100-10.0.0.109")
	return s
}

func (s *Server) addSubnet(id uint32, prefix string, pools ...string) {
	p := netip.MustParsePrefix(prefix)
	s.Subnets = append(s.Subnets, kea.Subnet{ID: id, Prefix: p})
	sub := kea.ConfiguredSubnet{Prefix: p, ReservationsInSubnet: true}
	for _, text := range pools {
		sub.Pools = append(sub.Pools, kea.PoolWithClasses{Range: pool(text)})
	}
	s.Configuration.Subnets[id] = sub
}

func pool(text string) (p kea.Pool) {
	if err := p.UnmarshalText([]byte(text)); err != nil {
		panic(err)
	}
	return p
}

func (s *Server) editSubnet(id uint32, edit func(*kea.ConfiguredSubnet)) {
	p := s.Configuration.Subnets[id]
	edit(&p)
	s.Configuration.Subnets[id] = p
}

func (s *Server) setSelector(id uint32, selector kea.Selector) {
	s.editSubnet(id, func(sub *kea.ConfiguredSubnet) { sub.Selector = selector })
	s.Configuration.Selectors = append(s.Configuration.Selectors, kea.SubnetSelector{Selector: selector, ID: id})
}

// reserve adds a reservation for the hardware address 02:00:00:00:00:<device>.
func (s *Server) reserve(store kea.OperationTarget, subnetID uint32, device int, address string, edits ...func(*kea.Reservation)) {
	r := kea.Reservation{SubnetID: subnetID, Identifier: kea.HWAddress(fmt.Sprintf("02:00:00:00:00:%02d", device))}
	r.IPAddress, _ = netip.ParseAddr(address)
	for _, edit := range edits {
		edit(&r)
	}
	s.Hosts[store] = append(s.Hosts[store], kea.HostOf(&r))
}

func owned(r *kea.Reservation) { r.UserContext = map[string]any{kea.MarkerKey: map[string]any{}} }

// lease leases the first n addresses of the pool of subnet 10.
func (s *Server) lease(n int) {
	a := netip.MustParseAddr("10.0.0.100")
	for range n {
		s.Leases = append(s.Leases, kea.Lease{IPAddress: a, SubnetID: 10, CLTT: now, ValidLifetime: time.Hour})
		a = a.Next()
	}
}

func (s *Server) addHAPartner(partner, state string) {
	s.HA = append(s.HA, kea.HAStatus{ServerName: s.Name, Role: "primary", State: state, PeerName: partner})
}

func (s *Server) setHAServerName(id uint32, name string) {
	s.editSubnet(id, func(p *kea.ConfiguredSubnet) { p.HAServerName = name })
}

func (s *Server) enableOutOfPool() {
	s.editSubnet(10, func(p *kea.ConfiguredSubnet) {
		p.ReservationsOutOfPool = true
	})
}

// checkAll is Check for servers whose mirror is not filled yet.
func checkAll(servers []*Server) []Finding {
	for _, s := range servers {
		s.fillMirror()
	}
	return Check(servers)
}

func (s *Server) fillMirror() {
	s.Mirror = mirror.NewOf(s.Family, "")
	snapshot := s.Mirror.BeginSnapshot(s.Name, now)
	snapshot.SetSubnets(s.Subnets)
	for store, hosts := range s.Hosts {
		snapshot.AddHosts(store, hosts)
	}
	snapshot.BeginLeases(now).Add(s.Leases)
	s.Mirror.Commit(snapshot, mirror.Settings{
		Primary:       memory,
		Database:      true,
		SubnetsKnown:  true,
		LeasesKnown:   true,
		Configuration: s.Configuration,
	}, now)
}

// expect checks the severity and code of every finding that is not OK, and that their texts contain a
// substring.
func expect(t *testing.T, found []Finding, want, text string) {
	t.Helper()
	var got []string
	all := ""
	for _, f := range found {
		if f.Message == "" {
			t.Errorf("%s has no message", f.Code)
		}
		if f.Severity != OK {
			got = append(got, string(f.Severity)+" "+f.Code)
			all += fmt.Sprintf("%s\n%s\n%s\n", f, strings.Join(f.Items, "\n"), f.Paste)
		}
	}
	if strings.Join(got, ", ") != want || !strings.Contains(all, text) {
		t.Errorf("want %q with %q\ngot  %q:\n%s", want, text, strings.Join(got, ", "), all)
	}
}

const (
	memory   = kea.TargetMemory
	database = kea.TargetDatabase
)

func TestCheckOneServer(t *testing.T) {
	for name, tc := range map[string]struct {
		edit       func(*Server)
		want, text string
		// status is the number of warnings in the status of a provider configuration.
		status int
	}{
		"Healthy": {edit: func(s *Server) {
			s.reserve(memory, 10, 1, "10.0.0.5")
			s.lease(8)
		}},
		"PlainPassword": {func(s *Server) {
			s.URL = "http://kea1"
			s.PlainPassword = true
		}, "warning tls", "unencrypted", 0},
		"ControlAgent": {func(s *Server) {
			s.URL = "http://kea1"
			s.PlainPassword = true
			s.Configuration.Document.Sockets = []kea.ControlSocket{{Type: "unix", Path: "/run/kea/kea4-ctrl-socket"}}
		}, "warning tls, warning control-sockets", "enable TLS in the Control Agent", 0},
		"ControlAgentOnTheSuggestedPort": {func(s *Server) {
			s.URL = "https://kea1:8004"
			s.Configuration.Document.Sockets = []kea.ControlSocket{{Type: "unix", Path: "/run/kea/kea4-ctrl-socket"}}
		}, "warning control-sockets", `"socket-port": 8014`, 0},
		"OptionInKeasTerms": {func(s *Server) {
			s.Configuration.Document.Global.Options = []kea.OptionData{{Code: 26, Data: "1500, 9000"}}
		}, "error options", "set csv-format: false", 0},
		"Open": {func(s *Server) {
			s.URL = "http://kea1"
			s.HasLogin = false
		}, "info tls, info login", "without a password", 0},
		"OldVersion": {func(s *Server) { s.Capabilities.Version = "2.6.1" }, "error version", "upgrade to Kea 3.0", 0},
		"NoHooks": {func(s *Server) {
			s.Capabilities.MissingHooks = []string{kea.HookHostCmds, kea.HookLeaseCmds}
			s.Storage = ""
			s.HostsErr = &kea.UnsupportedError{Hook: kea.HookHostCmds}
		}, "error hooks, skipped snapshot, skipped storage, skipped ignored-reservations, skipped reservation-selection, skipped options, skipped full-pools, skipped duplicate-addresses, skipped unreadable-rows",
			`{"library": "libdhcp_host_cmds.so"}, {"library": "libdhcp_lease_cmds.so"}`, 0},
		"NoLeases": {func(s *Server) {
			s.LeasesErr = &kea.UnsupportedError{Hook: kea.HookLeaseCmds}
		}, "skipped reservation-selection, skipped full-pools", "without libdhcp_lease_cmds.so", 0},
		"HostCache": {func(s *Server) {
			s.Capabilities.HostCache = true
			s.Storage = database
		}, "warning hooks", "host_cache", 0},
		"NoConfiguration": {func(s *Server) {
			s.Configuration = nil
			s.ConfigurationErr = errors.New("forbidden")
		},
			"skipped control-sockets, skipped serving, warning configuration, skipped restart, skipped reservation-settings, skipped ignored-reservations, skipped reservation-selection, skipped match-client-id, " +
				"skipped undefined-classes, skipped options, skipped full-pools, skipped ha-server-name", "forbidden", 1},
		"ConfigurationTooLarge": {func(s *Server) {
			s.Configuration = nil
			s.ConfigurationErr = kea.ErrConfigurationTooLarge
		},
			"skipped control-sockets, skipped serving, error configuration, skipped restart, skipped reservation-settings, skipped ignored-reservations, skipped reservation-selection, skipped match-client-id, " +
				"skipped undefined-classes, skipped options, skipped full-pools, skipped ha-server-name", "to a hosts-database", 1},
		"DatabaseUnread": {func(s *Server) { s.DatabaseErr = errors.New("no hook") },
			"skipped snapshot, skipped ignored-reservations, skipped reservation-selection, skipped options, skipped full-pools, skipped duplicate-addresses, skipped unreadable-rows", "checked in part", 0},
		"DatabaseLost":   {func(s *Server) { s.Disabled = kea.DisabledByDatabase }, "error serving", "lost a database", 0},
		"Paused":         {func(s *Server) { s.Disabled = kea.DisabledByProgram }, "warning serving", "paused", 0},
		"SocketFailed":   {func(s *Server) { s.SocketErrors = []string{"eth0 is down"} }, "error serving", "eth0 is down", 0},
		"SnapshotFailed": {func(s *Server) { s.SnapshotErr = errors.New("database lost") }, "error snapshot", "database lost", 0},
		"Clock":          {func(s *Server) { s.ClockAhead = -10*time.Minute - 7*time.Second }, "warning clock", "10 min behind", 1},

		"Unwritable": {func(s *Server) {
			s.Storage = ""
			s.StorageErr = errors.New("no database")
		}, "error storage", "no database", 1},
		"ReadOnly": {func(s *Server) {
			s.Storage = database
			s.Configuration.HostDatabases = []kea.HostDatabase{{}, {ReadOnly: true}}
		},
			"error storage", "read-only", 1},
		"Backend":        {func(s *Server) { s.Configuration.Backend = true }, "warning storage, info restart", "persist to Never", 1},
		"SharedDatabase": {func(s *Server) { s.SharesDatabase = true }, "warning storage", "shared to true", 1},
		"NotSaved": {func(s *Server) {
			s.Persist = false
			s.reserve(memory, 10, 1, "")
		}, "info restart", "persist: ConfigWrite", 0},
		"SavingFlattens": {func(s *Server) { s.Persist = false }, "info restart", "removes its comments and replaces each <?include?>", 0},
		"NotSavedOwned": {func(s *Server) {
			s.Persist = false
			s.reserve(memory, 10, 1, "", owned)
		}, "warning restart", "(1 object now)", 0},
		"NotSavedDatabase": {func(s *Server) {
			s.Persist = false
			s.Storage = database
			s.reserve(database, 10, 1, "", owned)
		},
			"info restart", "loses the subnets that", 0},
		"VolatileLeases": {func(s *Server) { s.Configuration.VolatileLeases = true }, "warning restart", "loses all leases", 0},
		"VolatileLeasesWithoutHook": {func(s *Server) {
			s.Configuration.VolatileLeases = true
			s.Capabilities.MissingHooks = []string{kea.HookLeaseCmds}
		}, "error hooks, warning restart", "cannot save the current leases", 0},
		"DropsLeases": {func(s *Server) {
			s.Persist = false
			s.Configuration.DropsLeases = true
			s.editSubnet(10, func(p *kea.ConfiguredSubnet) { p.Digest.Marked = true })
		}, "error restart, warning restart", `"lease-checks": "warn"`, 0},
		"OpaqueOption": {func(s *Server) {
			s.Configuration.OpaqueOptions = []kea.ConfiguredOption{{Option: kea.OptionData{Code: 43}, Where: "class gold"}}
		}, "info restart, warning restart", "of class gold", 0},

		"NoHWAddress": {func(s *Server) { s.Configuration.Identifiers = []string{"duid"} }, "error reservation-settings", `["duid","hw-address"]`, 1},
		"OtherType": {func(s *Server) {
			s.reserve(memory, 10, 1, "", func(r *kea.Reservation) { r.Identifier = kea.Identifier{Type: kea.TypeFlexID, Value: "AA"} })
		}, "error ignored-reservations", `["hw-address","client-id","flex-id"]`, 0},
		"NotInSubnet": {func(s *Server) {
			s.editSubnet(10, func(p *kea.ConfiguredSubnet) { p.ReservationsInSubnet = false })
			s.reserve(memory, 10, 1, "")
		}, "warning reservation-settings, error ignored-reservations", "false for 10.0.0.0/24", 1},
		"OutsidePool": {func(s *Server) {
			s.enableOutOfPool()
			s.reserve(memory, 10, 1, "10.0.0.5")
		}, "warning reservation-settings", pasteOutOfPool, 1},
		"InsidePool": {func(s *Server) {
			s.enableOutOfPool()
			s.reserve(memory, 10, 1, "10.0.0.105")
		},
			"warning reservation-settings, error ignored-reservations", "02:00:00:00:00:01 with 10.0.0.105", 1},
		"GlobalIgnored": {func(s *Server) { s.reserve(memory, 0, 1, "") }, "error ignored-reservations", `"reservations-global": true`, 0},
		"GlobalUsed": {edit: func(s *Server) {
			s.reserve(memory, 0, 1, "")
			s.editSubnet(10, func(p *kea.ConfiguredSubnet) { p.ReservationsGlobal = true })
		}},
		"UnknownSubnet": {func(s *Server) { s.reserve(database, 77, 1, "") }, "warning ignored-reservations", "subnet-id 77", 0},
		"MatchClientID": {func(s *Server) {
			s.editSubnet(10, func(o *kea.ConfiguredSubnet) { o.MatchClientID = true })
		}, "info match-client-id", "10.0.0.0/24", 0},
		"MatchClientIDWithReservation": {func(s *Server) {
			s.editSubnet(10, func(o *kea.ConfiguredSubnet) { o.MatchClientID = true })
			s.reserve(memory, 10, 1, "10.0.0.5")
		}, "info match-client-id", "10.0.0.0/24", 0},
		"MatchClientIDWithTwoLeases": {func(s *Server) {
			s.editSubnet(10, func(o *kea.ConfiguredSubnet) { o.MatchClientID = true })
			s.reserve(memory, 10, 1, "10.0.0.5")
			for _, address := range []string{"10.0.0.100", "10.0.0.101"} {
				s.Leases = append(s.Leases, kea.Lease{
					IPAddress:     netip.MustParseAddr(address),
					HWAddress:     kea.HWAddress("02:00:00:00:00:09"),
					SubnetID:      10,
					CLTT:          now,
					ValidLifetime: time.Hour,
				})
			}
		}, "warning match-client-id", "10.0.0.0/24", 0},

		"SameRelay": {func(s *Server) {
			s.addSubnet(11, "10.0.1.0/24")
			relay := kea.Selector{Relays: []netip.Addr{netip.MustParseAddr("10.9.9.9")}}
			s.setSelector(10, relay)
			s.setSelector(11, relay)
		}, "warning overlapping-subnets", "Kea selects 10.0.0.0/24, not 10.0.1.0/24", 0},
		"Adjacent": {edit: func(s *Server) { s.addSubnet(1, "10.0.1.0/24") }},
		"Hidden":   {func(s *Server) { s.addSubnet(1, "10.0.0.0/8") }, "error overlapping-subnets", "10.0.0.0/24 (subnet-id 10) is inside 10.0.0.0/8", 0},
		"HiddenByGrandparent": {func(s *Server) {
			s.addSubnet(1, "10.0.0.0/8")
			s.addSubnet(20, "10.0.0.0/16")
		},
			"error overlapping-subnets", "10.0.0.0/24 (subnet-id 10) is inside 10.0.0.0/8", 0},
		"HiddenSibling": {func(s *Server) {
			s.addSubnet(20, "10.0.0.0/8")
			s.addSubnet(30, "10.9.0.0/24")
		},
			"error overlapping-subnets, warning overlapping-subnets", "10.9.0.0/24 (subnet-id 30) is inside 10.0.0.0/8", 0},
		"SamePrefix": {func(s *Server) { s.addSubnet(11, "10.0.0.0/24") }, "error overlapping-subnets", "(subnet-id 11) is inside", 0},
		"Nested":     {func(s *Server) { s.addSubnet(20, "10.0.0.0/8") }, "warning overlapping-subnets", "", 0},
		"NestedByInterface": {func(s *Server) {
			s.addSubnet(1, "10.0.0.0/8")
			s.setSelector(10, kea.Selector{Interface: "eth1"})
		}, "warning overlapping-subnets", "", 0},
		"NestedByClass": {func(s *Server) {
			s.addSubnet(1, "10.0.0.0/8")
			s.editSubnet(1, func(o *kea.ConfiguredSubnet) { o.Admitted = []string{"gold"} })
		}, "warning overlapping-subnets", "", 0},

		"DefinedClasses": {edit: func(s *Server) {
			s.editSubnet(10, func(o *kea.ConfiguredSubnet) {
				o.Admitted = []string{"gold", "HA_kea1"}
				o.Additional = []string{"late"}
			})
		}},
		"UndefinedGuard": {func(s *Server) {
			s.editSubnet(10, func(o *kea.ConfiguredSubnet) { o.Admitted = []string{"glod"} })
		}, "error undefined-classes", `"glod" is not defined`, 0},
		"OneGuardWorks": {func(s *Server) {
			s.editSubnet(10, func(o *kea.ConfiguredSubnet) { o.Admitted = []string{"late", "gold"} })
		}, "warning undefined-classes", "only-in-additional-list", 0},
		"PoolGuard": {func(s *Server) {
			s.Configuration.Subnets[10].Pools[0].Admitted = []string{"vip"}
		}, "warning undefined-classes", "admits to pool", 0},
		"PoolGuardAssigned": {edit: func(s *Server) {
			s.Configuration.Subnets[10].Pools[0].Admitted = []string{"vip"}
			s.reserve(memory, 10, 1, "", func(r *kea.Reservation) { r.ClientClasses = []string{"vip"} })
		}},
		"NetworkClass": {func(s *Server) {
			s.Configuration.NetworkClasses = map[string]kea.ClassLists{"floor": {Additional: []string{"x"}}}
		},
			"warning undefined-classes", "shared network floor", 0},
		"NetworkGuard": {func(s *Server) {
			s.Configuration.NetworkClasses = map[string]kea.ClassLists{"floor": {Admitted: []string{"x"}}}
			s.editSubnet(10, func(o *kea.ConfiguredSubnet) { o.SharedNetwork = "floor" })
		}, "error undefined-classes", `no client to shared network "floor"`, 0},
		"KnownOnSubnet": {func(s *Server) {
			s.editSubnet(10, func(o *kea.ConfiguredSubnet) { o.Admitted = []string{"KNOWN"} })
		}, "error undefined-classes", "only after Kea has selected", 0},
		"Closed": {func(s *Server) {
			s.editSubnet(10, func(o *kea.ConfiguredSubnet) { o.Admitted = []string{kea.ClosedClass} })
		}, "warning undefined-classes", "keeps it closed", 0},

		"NearlyFull": {func(s *Server) { s.lease(9) }, "warning full-pools", "9 of 10", 0},
		"Full": {func(s *Server) {
			s.lease(9)
			s.reserve(memory, 10, 1, "10.0.0.109")
		}, "error full-pools", "10 of 10 addresses are used, 9 of them leased", 0},
		"Declined": {func(s *Server) {
			s.lease(10)
			s.Leases[0].State = kea.LeaseStateDeclined
		}, "error full-pools", "10 of 10", 0},
		"Expired": {edit: func(s *Server) {
			s.lease(10)
			s.ReadAt = now.Add(2 * time.Hour)
		}},
		"LeasedOnce": {edit: func(s *Server) {
			s.lease(8)
			s.reserve(memory, 10, 1, "10.0.0.100")
		}},
		"FreeInNetwork": {func(s *Server) {
			s.lease(10)
			s.addSubnet(11, "10.0.1.0/24", "10.0.1.0/25")
			s.editSubnet(10, func(o *kea.ConfiguredSubnet) { o.SharedNetwork = "floor" })
			s.editSubnet(11, func(o *kea.ConfiguredSubnet) { o.SharedNetwork = "floor" })
		}, "warning full-pools", "10 of 10", 0},

		"Duplicate": {func(s *Server) {
			s.reserve(database, 10, 1, "10.0.0.5")
			s.reserve(database, 10, 2, "10.0.0.5")
		},
			"error duplicate-addresses", `"identifier": "02:00:00:00:00:02", "operation-target": "database"`, 0},
		"DuplicateOfOwned": {func(s *Server) {
			s.reserve(memory, 10, 1, "10.0.0.5")
			s.reserve(database, 10, 2, "10.0.0.5", owned)
		},
			"error duplicate-addresses", `"identifier": "02:00:00:00:00:01", "operation-target": "memory"`, 0},
		"DuplicateAllowed": {func(s *Server) {
			s.Configuration.AddressesUnique = false
			s.reserve(memory, 10, 1, "10.0.0.5")
			s.reserve(memory, 10, 2, "10.0.0.5")
		}, "info duplicate-addresses", "10.0.0.5", 0},
		"OneClientInBothStores": {edit: func(s *Server) {
			s.reserve(memory, 10, 1, "10.0.0.5")
			s.reserve(database, 10, 1, "10.0.0.5")
		}},
		"NoAddresses": {edit: func(s *Server) {
			s.reserve(memory, 10, 1, "")
			s.reserve(memory, 10, 2, "")
		}},
		"UnreadableRows": {func(s *Server) { s.UnreadableRows = []*kea.UnreadableError{{First: 41, Last: 45}} },
			"error unreadable-rows", "WHERE host_id BETWEEN 41 AND 45;", 1},
		"Unparsable": {func(s *Server) { s.Unparsable = 3 }, "warning unreadable-rows", "3 items", 1},

		"PassiveBackup": {edit: func(s *Server) { s.addHAPartner("", "passive-backup") }},
		"Terminated":    {func(s *Server) { s.addHAPartner("", "terminated") }, "error ha-state", "ha-reset", 0},
		"PartnerDown":   {func(s *Server) { s.addHAPartner("", "partner-down") }, "warning ha-state", "alone", 0},
		"Interrupted": {func(s *Server) {
			s.addHAPartner("", "hot-standby")
			s.HA[0].PeerInterrupted = true
			s.HA[0].Scopes = []string{s.HA[0].ServerName}
		}, "warning ha-state", "lost contact", 0},
		"Waiting": {func(s *Server) { s.addHAPartner("", "waiting") }, "warning ha-state", "not normal operation", 0},
		"NamedWithoutHA": {edit: func(s *Server) {
			s.addSubnet(11, "10.0.1.0/24")
			s.setHAServerName(10, "kea1")
		}},
		"AllNamed": {edit: func(s *Server) {
			s.addHAPartner("", "hot-standby")
			s.setHAServerName(10, "kea1")
		}},
		"MixedNames": {func(s *Server) {
			s.addHAPartner("", "hot-standby")
			s.addSubnet(11, "10.0.1.0/24")
			s.setHAServerName(10, "kea1")
		},
			"error ha-server-name", "set for 10.0.0.0/24 but not for 10.0.1.0/24", 1},
		"HubWithoutNames": {func(s *Server) {
			s.addHAPartner("", "hot-standby")
			s.addHAPartner("", "hot-standby")
		}, "error ha-server-name", "missing for 10.0.0.0/24", 1},
	} {
		t.Run(name, func(t *testing.T) {
			s := healthy("kea1")
			tc.edit(s)
			expect(t, checkAll([]*Server{s}), tc.want, tc.text)
			if got := Warnings(s); len(got) != tc.status {
				t.Errorf("want %d warnings in the status, got %q", tc.status, got)
			}
		})
	}
}

func TestCheckSeveralServers(t *testing.T) {
	const comparisonsSkipped = "skipped subnets-differ, skipped subnet-ids-differ, skipped pools-differ, skipped reservations-differ"
	renumber := func(s *Server) {
		s.Subnets = nil
		s.Configuration.Subnets = map[uint32]kea.ConfiguredSubnet{}
		s.addSubnet(11, "10.0.0.0/24", "10.0.0.100-10.0.0.109")
	}
	for name, tc := range map[string]struct {
		edit       func(a, b *Server)
		want, text string
	}{
		"Equal": {edit: func(a, b *Server) {
			a.reserve(memory, 10, 1, "10.0.0.5", owned)
			b.reserve(database, 10, 1, "10.0.0.5")
		}},
		"Subnet": {func(_, b *Server) {
			b.addSubnet(11, "10.0.1.0/24")
			b.reserve(memory, 11, 1, "")
		},
			"error subnets-differ", "kea1 lacks 10.0.1.0/24, which kea2 has"},
		"IDs": {func(a, b *Server) {
			renumber(b)
			a.reserve(memory, 10, 1, "")
			b.reserve(memory, 11, 1, "")
		},
			"error subnet-ids-differ", "ID 10 on kea1 and ID 11 on kea2"},
		"IndependentIDs": {func(a, b *Server) {
			renumber(b)
			a.HA = nil
			b.HA = nil
		}, "warning subnet-ids-differ", "KeaSubnet"},
		"SharedIDs": {func(a, b *Server) {
			renumber(b)
			a.HA = nil
			b.HA = nil
			a.Shared = true
		}, "error subnet-ids-differ", "shared hosts-database"},
		"Pools": {func(_, b *Server) {
			b.editSubnet(10, func(o *kea.ConfiguredSubnet) { o.Pools = nil })
		}, "warning pools-differ", "no pool on kea2"},
		"Missing": {func(_, b *Server) { b.reserve(memory, 10, 1, "") }, "error reservations-differ", "is missing on kea1"},
		"Fields": {func(a, b *Server) {
			a.reserve(memory, 10, 1, "10.0.0.5")
			b.reserve(memory, 10, 1, "10.0.0.6", func(r *kea.Reservation) {
				r.Hostname = "b"
				r.ClientClasses = []string{"gold"}
				r.OptionData = []kea.OptionData{{Code: 3, Data: "10.0.0.1"}}
			})
		}, "error reservations-differ", "differs in ip-address, hostname, client-classes, option-data"},
		"MemoryHidesDatabase": {func(a, b *Server) {
			a.reserve(database, 10, 1, "10.0.0.5")
			b.reserve(database, 10, 1, "10.0.0.5")
			b.reserve(memory, 10, 1, "10.0.0.6")
		}, "error reservations-differ", "differs in ip-address"},
		"PartnerNotGiven":     {func(_, b *Server) { b.HA = nil }, "error ha-partner, " + comparisonsSkipped, "partner kea2 was not given"},
		"PartnerInHelmValues": {func(_, b *Server) { b.HA = nil }, "error ha-partner, " + comparisonsSkipped, "kea.secondaryUrl"},
	} {
		t.Run(name, func(t *testing.T) {
			a := healthy("kea1")
			b := healthy("kea2")
			a.addHAPartner("kea2", "hot-standby")
			b.addHAPartner("kea1", "hot-standby")
			tc.edit(a, b)
			expect(t, checkAll([]*Server{a, b}), tc.want, tc.text)
		})
	}
}

// TestCheckHub checks that each branch is compared only with its own subnets on the hub.
func TestCheckHub(t *testing.T) {
	hub := healthy("hub")
	east := healthy("east")
	west := healthy("west")
	west.Subnets = nil
	west.Configuration.Subnets = map[uint32]kea.ConfiguredSubnet{}
	for _, s := range []*Server{hub, west} {
		s.addSubnet(11, "10.0.1.0/24")
		s.reserve(memory, 11, 1, "")
	}
	for id, branch := range map[uint32]*Server{10: east, 11: west} {
		hub.addHAPartner(branch.Name, "hot-standby")
		hub.setHAServerName(id, branch.Name)
		branch.addHAPartner("hub", "hot-standby")
	}
	expect(t, checkAll([]*Server{east, west, hub}), "", "")
	hub.addSubnet(12, "10.0.2.0/24")
	hub.setHAServerName(12, "west")
	expect(t, checkAll([]*Server{east, west, hub}), "error subnets-differ", "west lacks 10.0.2.0/24")
}

// TestUnreadServer checks that no check passes for a server that could not be read.
func TestUnreadServer(t *testing.T) {
	for name, tc := range map[string]struct {
		err  error
		want []string
	}{
		"Down":     {&kea.UnreachableError{Reason: "connection refused"}, []string{"error connection"}},
		"Password": {&kea.UnauthorizedError{Status: 401}, []string{"ok connection", "ok tls", "error login"}},
	} {
		t.Run(name, func(t *testing.T) {
			var codes, got []string
			for _, f := range checkAll([]*Server{healthy("kea1"), {Name: "kea2", URL: "https://kea2", Err: tc.err}}) {
				if f.Server == "kea1" {
					continue
				}
				codes = append(codes, f.Code)
				if f.Severity != Skipped {
					got = append(got, string(f.Severity)+" "+f.Code)
				}
			}
			if !slices.Equal(got, tc.want) || !slices.Equal(codes, Codes(kea.DHCPv4)) {
				t.Errorf("want %q and every other check skipped, got %q of %q", tc.want, got, codes)
			}
		})
	}
}

// TestWarningsDoNotVary checks that Kea's defaults cause no warning, and that the warnings do not
// change with the leases.
func TestWarningsDoNotVary(t *testing.T) {
	s := healthy("kea1")
	s.Persist = false
	s.URL = "http://kea1"
	s.HasLogin = false
	s.editSubnet(10, func(o *kea.ConfiguredSubnet) { o.MatchClientID = true })
	s.lease(10)
	if got := Warnings(s); got != nil {
		t.Errorf("Kea's defaults cause warnings: %q", got)
	}
	s.Unparsable = 1
	s.ClockAhead = 5 * time.Minute
	before := Warnings(s)
	s.Unparsable = 2
	s.ClockAhead = 5*time.Minute + 6*time.Second
	if diff := cmp.Diff(before, Warnings(s)); diff != "" || len(before) != 2 {
		t.Errorf("want two unchanging warnings, got %q and the change:\n%s", before, diff)
	}
}

func TestRemedies(t *testing.T) {
	rejected := &kea.UnauthorizedError{Status: 401, Hint: "no password was given"}
	opaque := healthy("kea1")
	opaque.Configuration.OpaqueOptions = []kea.ConfiguredOption{{Option: kea.OptionData{Code: 43}, Where: "class gold"}}
	for want, found := range map[string][]Finding{
		"curl --user 'admin' ":                         checkLogin(&Server{HasLogin: true, Curl: kea.CurlOptions{Username: "admin"}, Err: rejected}),
		"curl --user 'USERNAME' ":                      checkLogin(&Server{HasLogin: true, Err: rejected}),
		"a password (HTTP 401); no password was given": checkLogin(&Server{Curl: kea.CurlOptions{Username: "admin"}, Err: rejected}),
		`"code": 43, "type": "binary"`:                 checkRestart(opaque),
	} {
		if !slices.ContainsFunc(found, func(f Finding) bool { return strings.Contains(f.Message+f.Paste, want) }) {
			t.Errorf("want %q in %+v", want, found)
		}
	}
}
