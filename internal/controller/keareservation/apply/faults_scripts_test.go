// SPDX-License-Identifier: Apache-2.0

package apply_test

import (
	"net/netip"
	"strings"

	"github.com/vitistack/provider-kea/internal/kea"
)

// setup describes the servers that a script runs on.
type setup struct {
	name, what string
	// config contains the arguments of the step `config`, and store is where the servers store reservations.
	config string
	store  kea.OperationTarget
	// bare means that the database has no reservations of other owners. A lost database then looks the same as
	// an empty database.
	bare bool
	// saved means that Kea's memory is saved to its file a few seconds after a change.
	saved bool
	// dhcpv6 means that the servers are kea-dhcp6.
	dhcpv6 bool
}

var setups = []setup{
	{name: "memory", what: "One server with reservations in memory.", store: kea.TargetMemory},
	{
		name:   "memory, saved",
		what:   "One server that also saves its reservations with `config-write`.",
		config: "persist",
		store:  kea.TargetMemory,
		saved:  true,
	},
	{name: "database", what: "One server with a hosts database.", config: "database dhcp4-only", store: kea.TargetDatabase},
	{
		name:   "empty database",
		what:   "One server whose hosts database contains no other reservations.",
		config: "database dhcp4-only",
		store:  kea.TargetDatabase,
		bare:   true,
	},
	{name: "pair, memory", what: "Two servers with reservations in memory.", config: "servers=2", store: kea.TargetMemory},
	{
		name:   "pair, a database each",
		what:   "Two servers with separate hosts databases.",
		config: "servers=2 databases=2 dhcp4-only",
		store:  kea.TargetDatabase,
	},
	{
		name:   "pair, one database",
		what:   "Two servers that share a hosts database.",
		config: "servers=2 database shared dhcp4-only",
		store:  kea.TargetDatabase,
	},
	{name: "DHCPv6, memory", what: "One kea-dhcp6 server with reservations in memory.", store: kea.TargetMemory, dhcpv6: true},
	{
		name:   "DHCPv6, database",
		what:   "One kea-dhcp6 server with a hosts database.",
		config: "database",
		store:  kea.TargetDatabase,
		dhcpv6: true,
	},
	{
		name:   "DHCPv6, pair",
		what:   "Two kea-dhcp6 servers with reservations in memory.",
		config: "servers=2",
		store:  kea.TargetMemory,
		dhcpv6: true,
	},
}

func (s setup) servers() int {
	if strings.Contains(s.config, "servers=2") {
		return 2
	}
	return 1
}

func (s setup) shared() bool { return strings.Contains(s.config, "shared") }

// script is a sequence of user actions and events in Kea, with the expected result.
type script struct {
	name, what string
	// file contains the initial reservations in Kea's configuration file or database.
	file []string
	// before contains the steps that run without faults, and act the steps that run with faults.
	before, act []string
	// hosts are the expected reservations at the end, except those of other owners. resources are the expected
	// states of the resources.
	hosts, resources []string
	// reads means that faults are also injected into the routine reads. These reads are the same
	// after every script, and some scripts exist to test them.
	reads bool
	// on reports whether the script can run on a setup; nil if it can run on every setup.
	on func(setup) bool
}

const (
	mac  = "02:00:00:01:00:01"
	mac2 = "02:00:00:01:00:02"
	mac3 = "02:00:00:01:00:03"
)

var scripts = append([]script{
	{
		name:      "Create",
		reads:     true,
		what:      "A reservation is created.",
		act:       []string{"want vm01 " + mac + " 10.64.0.50 hostname=a"},
		hosts:     []string{mac + " 10.64.0.50 a owner ns/vm01"},
		resources: []string{"vm01 Reserved 10.64.0.50"},
	},
	{
		name:      "Pin",
		what:      "A leased address is pinned.",
		before:    []string{"lease " + mac + " 10.64.0.50"},
		act:       []string{"want vm01 " + mac},
		hosts:     []string{mac + " 10.64.0.50 owner ns/vm01"},
		resources: []string{"vm01 Reserved 10.64.0.50"},
	},
	{
		name:      "Adopt",
		what:      "An unowned reservation is adopted with all its settings.",
		file:      []string{mac + " 10.64.0.60 hostname=by-hand option=6:10.0.0.2 site=oslo"},
		act:       []string{"want vm01 " + mac + " import"},
		hosts:     []string{mac + " 10.64.0.60 by-hand option 6=10.0.0.2 owner ns/vm01 site oslo"},
		resources: []string{"vm01 Reserved 10.64.0.60"},
		// kea-dhcp6 never marks a database row without the adopt annotation.
		on: func(s setup) bool { return !s.dhcpv6 || s.store == kea.TargetMemory },
	},
	{
		name:  "AlreadyExists",
		what:  "A resource without an external name neither changes nor deletes a hand-made reservation.",
		file:  []string{mac + " 10.64.0.60 hostname=by-hand"},
		act:   []string{"want vm01 " + mac + " 10.64.0.60 hostname=vm01", "delete vm01"},
		hosts: []string{mac + " 10.64.0.60 by-hand"},
	},
	{
		name:      "AdoptAnnotated",
		what:      "The adopt annotation takes over another cluster's reservation and changes its address.",
		file:      []string{mac + " 10.64.0.60 hostname=by-hand owner=c2:x site=oslo"},
		act:       []string{"want vm01 " + mac + " 10.64.0.50 adopt"},
		hosts:     []string{mac + " 10.64.0.50 by-hand owner ns/vm01 site oslo"},
		resources: []string{"vm01 Reserved 10.64.0.50"},
	},
	{
		name:      "Update",
		what:      "Several fields change, and one is reset.",
		before:    []string{"want vm01 " + mac + " 10.64.0.50 hostname=a boot=x"},
		act:       []string{"want vm01 " + mac + " 10.64.0.50 hostname=b option=6:10.0.0.2"},
		hosts:     []string{mac + " 10.64.0.50 b option 6=10.0.0.2 owner ns/vm01"},
		resources: []string{"vm01 Reserved 10.64.0.50"},
	},
	{
		name:      "MoveAddress",
		what:      "A reservation gets another address.",
		before:    []string{"want vm01 " + mac + " 10.64.0.50"},
		act:       []string{"want vm01 " + mac + " 10.64.0.51"},
		hosts:     []string{mac + " 10.64.0.51 owner ns/vm01"},
		resources: []string{"vm01 Reserved 10.64.0.51"},
	},
	{
		name:      "MoveSubnet",
		what:      "A machine is reserved in a new subnet, and then deleted from the old subnet.",
		before:    []string{"want vm01 " + mac + " 10.64.0.50"},
		act:       []string{"want vm01-moved " + mac + " 10.65.0.50 subnet=10.65.0.0/16", "delete vm01"},
		hosts:     []string{mac + " 10.65.0.50 in subnet 2 owner ns/vm01-moved"},
		resources: []string{"vm01-moved Reserved 10.65.0.50"},
	},
	{
		name:      "Delete",
		what:      "One of two reservations is deleted.",
		before:    []string{"want vm01 " + mac + " 10.64.0.50", "want vm02 " + mac2 + " 10.64.0.52"},
		act:       []string{"delete vm01"},
		hosts:     []string{mac2 + " 10.64.0.52 owner ns/vm02"},
		resources: []string{"vm02 Reserved 10.64.0.52"},
	},
	{
		name:   "DeleteLast",
		what:   "The last reservation is deleted.",
		before: []string{"want vm01 " + mac + " 10.64.0.50"},
		act:    []string{"delete vm01"},
	},
	{
		name:      "Restore",
		reads:     true,
		what:      "Kea restarts and loses its in-memory reservations.",
		before:    []string{"want vm01 " + mac + " 10.64.0.50 hostname=a", "want vm02 " + mac2 + " 10.64.0.52"},
		act:       []string{"kea restart"},
		hosts:     []string{mac + " 10.64.0.50 a owner ns/vm01", mac2 + " 10.64.0.52 owner ns/vm02"},
		resources: []string{"vm01 Reserved 10.64.0.50", "vm02 Reserved 10.64.0.52"},
	},
	{
		name:      "Drift",
		reads:     true,
		what:      "One reservation is deleted by hand, and another is changed.",
		before:    []string{"want vm01 " + mac + " 10.64.0.50 hostname=a", "want vm02 " + mac2 + " 10.64.0.52"},
		act:       []string{"kea del STORE " + mac, "kea put STORE " + mac2 + " 10.64.0.59 owner=vm02"},
		hosts:     []string{mac + " 10.64.0.50 a owner ns/vm01", mac2 + " 10.64.0.52 owner ns/vm02"},
		resources: []string{"vm01 Reserved 10.64.0.50", "vm02 Reserved 10.64.0.52"},
	},
	{
		name:  "CatchUp",
		reads: true,
		what:  "A server returns after missing a creation, an update and a deletion.",
		before: []string{
			"want vm01 " + mac + " 10.64.0.50 hostname=a", "want vm02 " + mac2 + " 10.64.0.52", "kea2 fail any Refuse", "tick 10s",
			"want vm01 " + mac + " 10.64.0.50 hostname=b", "delete vm02", "want vm03 " + mac3 + " 10.64.0.53",
		},
		act:       []string{"kea2 heal"},
		hosts:     []string{mac + " 10.64.0.50 b owner ns/vm01", mac3 + " 10.64.0.53 owner ns/vm03"},
		resources: []string{"vm01 Reserved 10.64.0.50", "vm03 Reserved 10.64.0.53"},
		on:        func(s setup) bool { return s.servers() > 1 },
	},
}, dhcpv6Scripts...)

// begin creates the servers of a script, adds the reservations of other owners, and runs the steps
// that precede the script. It returns those reservations.
func (s script) begin(fx *fixture, on setup) (theirs []string) {
	if on.dhcpv6 {
		fx.useDHCPv6()
	}
	fx.runSteps(on, []string{"config subnet=2:10.65.0.0/16 " + on.config})
	fx.startKeas()
	for i, k := range fx.keas {
		for _, r := range others(on, i) {
			supported := true
			if on.dhcpv6 {
				r.host, supported = inDHCPv6(r.host)
			}
			if supported {
				k.PutReservation(r.store, r.host)
			}
		}
	}
	theirs = fx.allHosts()
	for i, k := range fx.keas {
		for _, text := range on.translate(s.file...) {
			if i == 0 || !on.shared() {
				k.PutReservation(on.store, fx.host(strings.Fields(text)))
			}
		}
		k.KeepInFile()
	}
	fx.start()
	fx.runSteps(on, s.before)
	if on.saved {
		fx.advance(3 * retryInterval)
	}
	return theirs
}

// runSteps runs steps in the setup's family and store.
func (fx *fixture) runSteps(on setup, steps []string) {
	for _, step := range on.translate(steps...) {
		if lease, ok := strings.CutPrefix(step, "lease "); ok { // Servers of a pair exchange leases.
			for _, k := range fx.keas {
				k.AddLease(fx.lease(strings.Fields(lease)))
			}
			continue
		}
		fx.step(strings.ReplaceAll(step, "STORE", string(on.store)))
	}
}

// stored is a reservation in a store.
type stored struct {
	store kea.OperationTarget
	host  kea.Reservation
}

// others returns reservations of other owners that could be mistaken for the resource's reservation. They have
// a neighboring address, the same device in another subnet or globally, the device's bytes as another
// identifier type, another cluster's marker, or an option whose content Kea does not return.
func others(on setup, server int) []stored {
	mark := map[string]any{"crossplane": map[string]any{"cluster": "c2", "resource": "ns/vm01"}, "note": "theirs"}
	ip := func(last byte) netip.Addr { return netip.AddrFrom4([4]byte{10, 64, 0, last}) }
	hosts := []kea.Reservation{
		{
			SubnetID:    1,
			Identifier:  kea.HWAddress("02:00:00:0f:00:01"),
			IPAddress:   ip(90),
			Hostname:    "theirs",
			UserContext: map[string]any{"site": "bergen"},
		},
		{SubnetID: 1, Identifier: kea.HWAddress("02:00:00:0f:00:02"), IPAddress: ip(91), UserContext: mark, ClientClasses: []string{"pxe"}},
		{
			SubnetID:   1,
			Identifier: kea.HWAddress("02:00:00:0f:00:03"),
			IPAddress:  ip(92),
			OptionData: []kea.OptionData{{Code: 43, Data: "0102", CSVFormat: new(false)}},
		},
		{SubnetID: 1, Identifier: kea.Identifier{Type: kea.TypeClientID, Value: "020000010001"}, IPAddress: ip(93)},
		{SubnetID: 1, Identifier: kea.Identifier{Type: kea.TypeDUID, Value: "02:00:00:01:00:01"}, IPAddress: ip(94)},
		{SubnetID: 1, Identifier: kea.Identifier{Type: kea.TypeCircuitID, Value: "020000010001"}, IPAddress: ip(95)},
		{SubnetID: 1, Identifier: kea.Identifier{Type: kea.TypeFlexID, Value: "020000010001"}, IPAddress: ip(96)},
		{SubnetID: 0, Identifier: kea.HWAddress(mac), Hostname: "global"},
		{SubnetID: 3, Identifier: kea.HWAddress(mac), IPAddress: netip.AddrFrom4([4]byte{10, 66, 0, 50}), Hostname: "elsewhere"},
	}
	var out []stored
	for _, h := range hosts {
		// Only a database can store a host of a subnet that is not configured.
		lacksSubnet := h.SubnetID == 3
		// An option whose content Kea does not return prevents every save.
		blocksSave := on.saved && len(h.OptionData) > 0
		// kea-dhcp6 cannot update a host in memory with one command if its device has a global host.
		blocksUpdate := h.SubnetID == 0 && on.dhcpv6 && on.store == kea.TargetMemory
		if !lacksSubnet && !blocksSave && !blocksUpdate {
			out = append(out, stored{kea.TargetMemory, h})
		}
	}
	filledByFirstServer := on.shared() && server > 0
	if on.store == kea.TargetMemory || on.bare || filledByFirstServer {
		return out
	}
	for i, h := range hosts {
		if h.Identifier != kea.HWAddress(mac) && !h.Identifier.IsZero() {
			h.Identifier = kea.HWAddress("02:00:00:0e:00:0" + string(rune('1'+i)))
		}
		if h.SubnetID == 1 {
			h.IPAddress = ip(byte(100 + i))
		}
		out = append(out, stored{kea.TargetDatabase, h})
	}
	return out
}
