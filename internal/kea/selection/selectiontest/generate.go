// SPDX-License-Identifier: Apache-2.0

package selectiontest

import (
	"fmt"
	"math/rand/v2"
	"net/netip"
	"slices"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
)

// hostClass is the class that hosts assign and that guards pools.
const hostClass = "gold"

// Dice make seeded random choices.
type Dice struct{ *rand.Rand }

// NewDice returns the dice of a seed. Each stream is an independent sequence.
func NewDice(seed, stream uint64) Dice {
	return Dice{rand.New(rand.NewPCG(seed, stream))} //nolint:gosec // Tests must be repeatable.
}

// Percent returns true with a probability of p percent.
func (d Dice) Percent(p int) bool { return d.IntN(100) < p }

// Pick returns a random element.
func Pick[T any](d Dice, from ...T) T { return from[d.IntN(len(from))] }

type generator struct {
	Dice
	*Site
}

// Generate returns the site of a seed. 40% of the sites are simple. The others have tiny pools and use
// few addresses, so that hosts and leases collide.
func Generate(f kea.Family, seed uint64) *Site {
	g := generator{NewDice(seed, uint64(f)), &Site{Seed: seed, Family: f}}
	g.Simple = g.Percent(40)
	if g.Simple {
		sub := newSubnet(f, 1)
		sub.Pools = []Pool{{Range: kea.Pool{First: sub.Address(10), Last: sub.Address(19)}}}
		g.Subnets = []Subnet{sub}
	} else {
		g.addSettings()
		g.addSubnets()
	}
	link := Pick(g.Dice, 1, Pick(g.Dice, g.Subnets...).ID)
	for n := range 2 + g.Uint32N(3) {
		if g.Network == nil { // A shared network has one relay.
			link = Pick(g.Dice, g.Subnets...).ID
		}
		m := g.machine(n+1, link)
		g.Machines = append(g.Machines, m)
		g.addHosts(m)
		g.addOldLeases(m)
	}
	return g.Site
}

func newSubnet(f kea.Family, id uint32) Subnet {
	format := "10.0.%d.0/24"
	if f == kea.DHCPv6 {
		format = "2001:db8:%d::/64"
	}
	return Subnet{ID: id, Prefix: netip.MustParsePrefix(fmt.Sprintf(format, id))}
}

func (g generator) addSettings() {
	g.Settings = g.inheritable(70)
	if g.Percent(20) {
		g.Settings["early-global-reservations-lookup"] = true
	}
	if g.Percent(30) {
		order := []string{"hw-address", "duid"}
		if g.Family == kea.DHCPv4 {
			order = append(order, "circuit-id", "client-id")
		}
		g.Shuffle(len(order), func(i, j int) { order[i], order[j] = order[j], order[i] })
		g.Settings["host-reservation-identifiers"] = order[Pick(g.Dice, 0, 0, 0, 1):]
	}
}

// inheritable returns the settings that subnets inherit, each with a probability of p percent.
func (g generator) inheritable(p int) map[string]any {
	out := map[string]any{}
	set := func(name string, percentTrue int) {
		if g.Percent(p) {
			out[name] = g.Percent(percentTrue)
		}
	}
	set("reservations-global", 70)
	set("reservations-in-subnet", 85)
	set("reservations-out-of-pool", 20)
	if g.Family == kea.DHCPv4 {
		set("match-client-id", 65)
	}
	return out
}

func (g generator) addSubnets() {
	count := 1 + g.Uint32N(3)
	shared := g.Percent(10)
	if !shared && count > 1 {
		shared = g.Percent(70)
	}
	if shared {
		g.Network = g.inheritable(15)
	}
	for id := range count {
		sub := newSubnet(g.Family, id+1)
		sub.Settings = g.inheritable(20)
		poolCount := Pick(g.Dice, 0, 1, 1, 1, 1, 1, 2, 2)
		for _, first := range []byte{10, 20}[:poolCount] {
			sub.Pools = append(sub.Pools, Pool{
				Range:   kea.Pool{First: sub.Address(first), Last: sub.Address(first + 2)},
				Classes: Pick(g.Dice, nil, nil, nil, nil, []string{"KNOWN"}, []string{"UNKNOWN"}, []string{hostClass}),
			})
		}
		g.Subnets = append(g.Subnets, sub)
	}
}

func identifier(typeName, value string) kea.Identifier {
	id, err := kea.ParseIdentifier(typeName, value)
	if err != nil {
		panic(err)
	}
	return id
}

// machine returns the n-th machine. A few machines share a DUID or a circuit-id with the first one.
func (g generator) machine(n, link uint32) Machine {
	mac := fmt.Sprintf("02:00:00:00:00:%02x", n)
	m := Machine{MAC: kea.HWAddress(mac), IAID: n, Link: link, State: Pick(g.Dice, Running, Running, Stopped, NeverSeen)}
	duid := identifier("duid", Pick(g.Dice, "00:03:00:01:"+mac, "00:01:00:01:2a:2a:2a:2a:"+mac, "00:04:aa:aa:aa:aa:aa:aa:aa:aa:aa:aa:"+mac))
	circuit := identifier("circuit-id", fmt.Sprintf("'port%d'", n))
	if n > 1 && !g.Simple && g.Percent(4) {
		circuit = identifier("circuit-id", "'port1'")
		if first := g.Machines[0].Identifier(kea.TypeDUID); !first.IsZero() {
			duid = first
		}
	}
	if g.Family == kea.DHCPv6 {
		m.Identifiers = []kea.Identifier{duid}
		// Kea prefers option 79 to the MAC in a link-layer DUID.
		needsOption79 := g.Simple && duid.EmbeddedMAC().IsZero() // A simple site reserves only by MAC.
		m.Option79 = g.Percent(50) || needsOption79
		if m.Option79 {
			m.Identifiers = append(m.Identifiers, m.MAC)
		} else if embedded := duid.EmbeddedMAC(); !embedded.IsZero() {
			m.Identifiers = append(m.Identifiers, embedded)
		}
		return m
	}
	m.Identifiers = []kea.Identifier{m.MAC}
	switch g.IntN(4) {
	case 0:
		m.Identifiers = append(m.Identifiers, identifier("client-id", "01:"+mac))
	case 1:
		m.Identifiers = append(m.Identifiers, identifier("client-id", fmt.Sprintf("ff:00:00:00:%02x:%s", n, duid.Value)), duid)
	case 2:
		m.Identifiers = append(m.Identifiers, identifier("client-id", fmt.Sprintf("'node%d'", n)))
	}
	if !g.Simple && g.Percent(20) {
		m.Identifiers = append(m.Identifiers, circuit)
	}
	return m
}

// address returns one of a few addresses inside and outside the pools. It never returns the last
// address of a pool, so that hosts alone cannot exhaust a pool.
func (g generator) address(sub Subnet) netip.Addr {
	return sub.Address(Pick[byte](g.Dice, 10, 11, 20, 50, 51))
}

func (g generator) addHosts(m Machine) {
	if g.Simple {
		if g.Percent(35) {
			g.addHost(g.Subnets[0].ID, m.MAC, g.Subnets[0])
		}
		return
	}
	for range Pick(g.Dice, 0, 0, 1, 1, 1, 2, 2, 3, 4) {
		sub := Pick(g.Dice, g.Reachable(m)...)
		id := Pick(g.Dice, m.Identifiers...)
		subnetID := sub.ID
		if g.Percent(30) {
			subnetID = 0
			sub = Pick(g.Dice, sub, Pick(g.Dice, g.Subnets...))
		}
		g.addHost(subnetID, id, sub)
	}
}

// addHost adds a host with its own settings, unless the host exists. Its address is in sub.
func (g generator) addHost(subnetID uint32, id kea.Identifier, sub Subnet) {
	if slices.ContainsFunc(g.Hosts, func(h kea.Reservation) bool { return h.SubnetID == subnetID && h.Identifier == id }) {
		return
	}
	n := len(g.Hosts) + 1
	name := fmt.Sprintf("h%d", n)
	h := kea.Reservation{
		SubnetID:   subnetID,
		Identifier: id,
		Hostname:   name,
		OptionData: []kea.OptionData{{Code: uint16(hostOption[g.Family]), Data: name}},
	}
	a := g.address(sub)
	isTaken := slices.ContainsFunc(g.Hosts, func(h kea.Reservation) bool { return h.SubnetID == subnetID && h.HasAddress(a) })
	if g.Percent(65) && !isTaken {
		h.IPAddress = a
	}
	if !g.Simple && g.Percent(30) {
		h.ClientClasses = []string{hostClass}
	}
	if g.Family == kea.DHCPv4 {
		h.BootFileName = name
	} else {
		h.OptionData = append(h.OptionData, kea.OptionData{Code: optionBootFileURL, Data: name})
		if g.Percent(35) {
			h.SetDelegatedPrefixes([]kea.DelegatedPrefix{{Prefix: fmt.Sprintf("2001:db8:f%03x::/48", n)}})
		}
	}
	g.Hosts = append(g.Hosts, h)
}

func (g generator) addOldLeases(m Machine) {
	if g.Simple || m.State == NeverSeen {
		return
	}
	for range Pick(g.Dice, 0, 0, 0, 1, 1, 2) {
		sub := Pick(g.Dice, g.Reachable(m)...)
		l := kea.Lease{
			IPAddress:     g.address(sub),
			SubnetID:      sub.ID,
			HWAddress:     m.Identifier(kea.TypeHWAddress),
			CLTT:          time.Now().Add(-time.Minute),
			ValidLifetime: time.Hour,
		}
		if g.Family == kea.DHCPv6 {
			l.DUID = m.Identifier(kea.TypeDUID).Value
			l.IAID = m.IAID
		} else if own := m.Identifier(kea.TypeClientID); !own.IsZero() {
			// The firmware sends no client-id, or a different one.
			l.ClientID = Pick(g.Dice, own.Bytes(), own.Bytes(), own.Bytes(), "", "01:"+m.MAC.Value)
		}
		if g.Percent(8) {
			l.State = kea.LeaseStateDeclined
			l.HWAddress = kea.HWAddress("02:00:00:00:00:99")
			l.ClientID = ""
			l.DUID = "00:00:00"
		}
		if m.State == Stopped || g.Percent(30) {
			l.CLTT = l.CLTT.Add(-2 * l.ValidLifetime)
			if l.State == kea.LeaseStateDefault {
				l.State = Pick(g.Dice, kea.LeaseStateDefault, kea.LeaseStateExpiredReclaimed, kea.LeaseStateReleased)
			}
			if l.State == kea.LeaseStateReleased {
				l.ValidLifetime = 0
			}
		}
		if !slices.ContainsFunc(g.OldLeases, func(o kea.Lease) bool { return o.IPAddress == l.IPAddress }) {
			g.OldLeases = append(g.OldLeases, l)
		}
	}
}
