// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"net/netip"
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// This file generates the hand-made sites of TestWorkingSites. Add a quirk for each new refusal, so that the refusal
// cannot cost a site its service that Kea already serves with the problem.

// A topology is a way to run a site's servers.
type topology string

const (
	standalone    topology = "Standalone"
	hostsDatabase topology = "HostsDatabase"
	hotStandby    topology = "HotStandby"
	loadBalancing topology = "LoadBalancing"
	// sharedLeases is one lease database, and proxiedLeases is one that the second server reaches through a proxy.
	sharedLeases  topology = "SharedLeases"
	proxiedLeases topology = "ProxiedLeases"
	// emptySecondary has an independent second server without the subnets, as kea-operator allows.
	emptySecondary topology = "EmptySecondary"
	// copiedSecondary has an independent second server with a copy of the first server's file.
	copiedSecondary topology = "CopiedSecondary"
	// twoURLs lists one server twice.
	twoURLs topology = "TwoURLs"
)

// layouts are the topologies of each family. Consecutive seeds take turns.
var layouts = []struct {
	family   kea.Family
	topology topology
}{
	{kea.DHCPv4, standalone},
	{kea.DHCPv4, hostsDatabase},
	{kea.DHCPv4, hotStandby},
	{kea.DHCPv4, loadBalancing},
	{kea.DHCPv4, sharedLeases},
	{kea.DHCPv4, proxiedLeases},
	{kea.DHCPv4, emptySecondary},
	{kea.DHCPv4, copiedSecondary},
	{kea.DHCPv4, twoURLs},
	{kea.DHCPv6, hostsDatabase},
	{kea.DHCPv6, proxiedLeases},
	{kea.DHCPv6, emptySecondary},
}

// A siteSpec describes a site, and what is left of the site for its rebuild.
type siteSpec struct {
	family   kea.Family
	topology topology
	subnets  []*subnetSpec
	// newSubnets are created by resources after the adoption.
	newSubnets []*subnetSpec
	// keepsFile means that the subnets stay in Kea's file until the rebuild.
	keepsFile bool
	// keepsNames and keepsLeases are the evidence of a rebuild. At least one is set.
	keepsNames, keepsLeases bool
	// sharesRelay means that all subnets list one relay, which works because the requests name their link.
	sharesRelay bool
}

// String describes the site for a failed test.
func (s siteSpec) String() string {
	text := fmt.Sprintf("file: %t, names: %t, leases: %t, one relay: %t", s.keepsFile, s.keepsNames, s.keepsLeases, s.sharesRelay)
	for _, sub := range slices.Concat(s.subnets, s.newSubnets) {
		text += fmt.Sprintf(", %s: %s", sub.prefix, sub.quirk)
	}
	return text
}

// A subnetSpec is a hand-made subnet with its clients.
type subnetSpec struct {
	testNetwork

	quirk  string
	prefix string
	// pool is nil if the subnet serves only its reservations.
	pool jsonObject
	// sparePool is a second pool, which the machines do not need, or nil.
	sparePool     jsonObject
	settings      jsonObject
	sharedNetwork string
	// hosts contains the reservations by the number of their machine.
	hosts map[int]jsonObject
	// keepsNames is siteSpec.keepsNames.
	keepsNames bool
	// sendsClientIDs means that the DHCPv4 clients send a client ID.
	sendsClientIDs bool
	// hasAddedMachine is set once the addedMachine has its reservation.
	hasAddedMachine bool
}

// serves reports whether a machine is a client of the subnet.
func (s *subnetSpec) serves(machine int) bool {
	if machine == addedMachine {
		return s.hasAddedMachine
	}
	return s.pool != nil || s.hosts[machine] != nil
}

// mayLeavePool reports whether a machine can have a lease in the pool, and then move to a reserved address without
// losing an option of the pool.
func (s *subnetSpec) mayLeavePool() bool {
	return s.pool != nil && s.pool["option-data"] == nil && s.sparePool == nil
}

// rebuiltHost returns a reservation whose rebuild leaves evidence. Without a name, only a lease is evidence.
func (s *subnetSpec) rebuiltHost() jsonObject {
	if s.keepsNames {
		return s.hosts[reservedIdleMachine]
	}
	return s.hosts[reservedLeasedMachine]
}

// The machines of each subnet. Only leasedMachine and reservedLeasedMachine have a lease.
const (
	reservedIdleMachine = iota + 1
	reservedLeasedMachine
	leasedMachine
	newMachine
	// addedMachine gets its reservation after the adoption.
	addedMachine
	machinesPerSubnet = addedMachine
)

// addedHost is the host part of the address of the addedMachine.
const addedHost = 13

// siteNetwork is the shared network that Kea's file defines if a subnet uses it.
const siteNetwork = "campus"

func newSubnetSpec(n testNetwork) *subnetSpec {
	return &subnetSpec{
		testNetwork: n,
		prefix:      n.prefix(),
		pool:        jsonObject{"pool": n.pool()},
		settings:    n.newFileSubnet().Extra,
		hosts: map[int]jsonObject{
			reservedIdleMachine:   n.newHandMadeHost(reservedIdleMachine, 11),
			reservedLeasedMachine: n.newHandMadeHost(reservedLeasedMachine, 12),
		},
	}
}

func newOption(name, data string) jsonObject { return jsonObject{"name": name, "data": data} }

// addOption adds an option to a subnet, a pool or a host.
func addOption(to jsonObject, name, data string) {
	to["option-data"] = append(withoutOption(to, name), newOption(name, data))
}

func withoutOption(of jsonObject, name string) []jsonObject {
	options, _ := of["option-data"].([]jsonObject)
	return slices.DeleteFunc(slices.Clone(options), func(o jsonObject) bool { return o["name"] == name })
}

// routesWithoutDefault returns a value of classless-static-route that hides the option routers.
func (s *subnetSpec) routesWithoutDefault() string { return "192.0.2.0/24 - " + s.address(253) }

// A quirk is a setting with which Kea serves a subnet, although the provider may warn about it, or refuse it as a change.
type quirk func(*subnetSpec)

// harmlessQuirks and harmlessIPv4Quirks must also be accepted in a new subnet.
var harmlessQuirks = map[string]quirk{
	"None":                     func(*subnetSpec) {},
	"HostBitsInPrefix":         func(s *subnetSpec) { s.prefix = s.address(7) + byFamily(s.family, "/24", "/64") },
	"UndefinedAdditionalClass": func(s *subnetSpec) { s.settings["evaluate-additional-classes"] = []string{"typo"} },
	"Hostname":                 func(s *subnetSpec) { s.hosts[reservedIdleMachine]["hostname"] = "vm" },
	"OutOfPool":                func(s *subnetSpec) { s.settings["reservations-out-of-pool"] = true },
	"NoPool":                   func(s *subnetSpec) { s.pool = nil },
	"ClientIDs":                (*subnetSpec).useClientIDs,
}

var harmlessIPv4Quirks = map[string]quirk{
	"NoRouter": func(s *subnetSpec) { s.settings["option-data"] = withoutOption(s.settings, "routers") },
	"Narrow": func(s *subnetSpec) {
		s.prefix = s.address(0) + "/26"
		s.pool["pool"] = s.address(40) + " - " + s.address(50)
		addOption(s.settings, "routers", s.address(62))
	},
	// Kea ignores the relay, because the requests name their link. The other subnets get this relay in an edit.
	"LinkSelection": func(s *subnetSpec) { s.settings["relay"] = jsonObject{"ip-addresses": []string{addedRelay}} },
	"ReservedNextHop": func(s *subnetSpec) {
		routes := fmt.Sprintf("192.0.2.0/25 - %s, 192.0.2.128/25 - %s, 0.0.0.0/0 - %s", s.address(11), s.address(addedHost), s.address(254))
		addOption(s.settings, "classless-static-route", routes)
	},
}

// useClientIDs makes the reservations name client IDs or DUIDs instead of MAC addresses.
func (s *subnetSpec) useClientIDs() {
	s.sendsClientIDs = true
	for machine, host := range s.hosts {
		delete(host, "hw-address")
		host[byFamily(s.family, "client-id", "duid")] = byFamily(s.family, "01:", "00:03:00:01:") + s.mac(machine)
	}
}

var commonQuirks = map[string]quirk{
	"WholePrefixPool": func(s *subnetSpec) { s.pool["pool"] = s.prefix },
}

var ipv4Quirks = map[string]quirk{
	"RouterInPool":                func(s *subnetSpec) { s.pool["pool"] = s.address(200) + " - " + s.address(254) },
	"RouterOutside":               func(s *subnetSpec) { addOption(s.settings, "routers", "192.0.2.1") },
	"RouterIsReserved":            func(s *subnetSpec) { s.hosts[reservedIdleMachine]["ip-address"] = s.address(254) },
	"NoDefaultRoute":              func(s *subnetSpec) { addOption(s.settings, "classless-static-route", s.routesWithoutDefault()) },
	"NoDefaultRouteInPool":        func(s *subnetSpec) { addOption(s.pool, "classless-static-route", s.routesWithoutDefault()) },
	"NoDefaultRouteInHost":        func(s *subnetSpec) { addOption(s.rebuiltHost(), "classless-static-route", s.routesWithoutDefault()) },
	"RouterOutsideInHost":         func(s *subnetSpec) { addOption(s.rebuiltHost(), "routers", "192.0.2.1") },
	"StaleBroadcastAddressInHost": func(s *subnetSpec) { addOption(s.rebuiltHost(), "broadcast-address", s.address(127)) },
	"PoolWithoutRouter": func(s *subnetSpec) {
		s.settings["option-data"] = withoutOption(s.settings, "routers")
		s.sparePool = jsonObject{"pool": s.address(220) + " - " + s.address(229)}
		addOption(s.sparePool, "routers", s.address(254))
	},
	"RouterOnlyInPool": func(s *subnetSpec) {
		s.settings["option-data"] = withoutOption(s.settings, "routers")
		addOption(s.pool, "routers", s.address(254))
	},
	"StaleBroadcastAddress": func(s *subnetSpec) { addOption(s.settings, "broadcast-address", s.address(127)) },
	"SharedNetwork":         func(s *subnetSpec) { s.sharedNetwork = siteNetwork },
}

// generateSite returns the site of a seed.
func generateSite(seed int) siteSpec {
	const subnetsPerSite, newSubnetsPerSite = 6, 2
	const firstNewID = 20 // The prefixes are outside the enclosing subnet.
	random := rand.New(rand.NewPCG(uint64(seed), 0))
	layout := layouts[seed%len(layouts)]
	site := siteSpec{family: layout.family, topology: layout.topology, keepsFile: random.IntN(3) == 0}
	site.keepsNames = random.IntN(3) > 0
	site.keepsLeases = !site.keepsNames || random.IntN(2) == 0
	site.sharesRelay = random.IntN(2) == 0

	harmless := maps.Clone(harmlessQuirks)
	all := maps.Clone(commonQuirks)
	if site.family == kea.DHCPv4 {
		maps.Copy(harmless, harmlessIPv4Quirks)
		maps.Copy(all, ipv4Quirks)
	}
	maps.Copy(all, harmless)
	site.subnets = site.dealQuirks(all, seed, 1, subnetsPerSite)
	site.newSubnets = site.dealQuirks(harmless, seed, firstNewID, newSubnetsPerSite)
	for _, s := range site.subnets {
		if site.sharesRelay && s.settings["relay"] == nil {
			s.settings["relay"] = jsonObject{"ip-addresses": []string{byFamily(site.family, "192.0.2.2", "2001:db8:ffff::2")}}
		}
	}
	// An overlap takes the clients of another subnet, so its rebuild needs both kinds of evidence.
	if site.keepsNames && site.keepsLeases {
		site.subnets = append(site.subnets, site.newEnclosingSubnet())
	}
	return site
}

// dealQuirks returns subnets with consecutive IDs and one quirk each. The seeds of one round through the layouts
// take turns from one shuffled list, so that each round covers every IPv4 quirk.
func (s siteSpec) dealQuirks(quirks map[string]quirk, seed, firstID, count int) (out []*subnetSpec) {
	names := slices.Sorted(maps.Keys(quirks))
	round := uint64(seed / len(layouts))
	order := rand.New(rand.NewPCG(round, 1)).Perm(len(names))
	for i := range count {
		sub := newSubnetSpec(s.network(firstID + i))
		sub.quirk = names[order[(seed*count+i)%len(names)]]
		sub.keepsNames = s.keepsNames
		quirks[sub.quirk](sub)
		out = append(out, sub)
	}
	return out
}

// network returns the addresses of a numbered subnet. The result has no servers.
func (s siteSpec) network(id int) testNetwork {
	return testNetwork{&daemon{fixture: &fixture{family: s.family}}, id}
}

// newEnclosingSubnet returns a subnet that contains the site's other subnets, and has the highest ID.
func (s siteSpec) newEnclosingSubnet() *subnetSpec {
	outer := newSubnetSpec(s.network(9))
	outer.quirk = "Enclosing"
	outer.prefix = netip.PrefixFrom(addr(outer.address(0)), byFamily(s.family, 12, 44)).Masked().String()
	return outer
}

// spareSubnets returns the subnets that stay in Kea's file. The file needs a subnet only to define siteNetwork.
func (s siteSpec) spareSubnets() []testenv.Subnet {
	usesNetwork := slices.ContainsFunc(s.subnets, func(sub *subnetSpec) bool { return sub.sharedNetwork != "" })
	if !usesNetwork {
		return []testenv.Subnet{}
	}
	return []testenv.Subnet{{ID: 99, Prefix: s.network(99).prefix(), SharedNetwork: siteNetwork}}
}

// fileSubnets returns all subnets in the format of Kea's file.
func (s siteSpec) fileSubnets() []testenv.Subnet {
	out := s.spareSubnets()
	for _, sub := range s.subnets {
		settings := maps.Clone(sub.settings)
		settings["pools"] = sub.poolsIn(s.topology)
		inFile := testenv.Subnet{ID: sub.id, Prefix: sub.prefix, SharedNetwork: sub.sharedNetwork, Extra: settings}
		if s.topology != hostsDatabase {
			inFile.Reservations = sub.sortedHosts()
		}
		out = append(out, inFile)
	}
	return out
}

func (s *subnetSpec) poolsIn(t topology) []jsonObject {
	switch {
	case s.pool == nil:
		return []jsonObject{}
	case t == loadBalancing:
		return s.dividedPools()
	case s.sparePool != nil:
		return []jsonObject{s.pool, s.sparePool}
	default:
		return []jsonObject{s.pool}
	}
}

func (s *subnetSpec) sortedHosts() (out []jsonObject) {
	for _, machine := range slices.Sorted(maps.Keys(s.hosts)) {
		out = append(out, s.hosts[machine])
	}
	return out
}

// dividedPools returns the pool for the primary and another pool for the secondary, as Kea's manual describes.
func (s *subnetSpec) dividedPools() []jsonObject {
	first := maps.Clone(s.pool)
	first["client-classes"] = []string{"HA_kea1"}
	if s.pool["pool"] == s.prefix {
		first["pool"] = s.address(0) + " - " + s.address(19)
	}
	second := maps.Clone(s.pool)
	second["client-classes"] = []string{"HA_kea2"}
	second["pool"] = s.address(20) + " - " + s.address(29)
	if s.sparePool == nil {
		return []jsonObject{first, second}
	}
	spare := maps.Clone(s.sparePool)
	spare["client-classes"] = []string{"HA_kea1"}
	return []jsonObject{first, second, spare}
}
