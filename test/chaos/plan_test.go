// SPDX-License-Identifier: Apache-2.0

package chaos

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
)

// planner generates a history. It tracks the effect of each step, so that users only edit resources
// that exist.
type planner struct {
	rand   *rand.Rand
	fleet  fleet
	names  []string // the existing resources, in a deterministic order
	free   []int    // devices that a machine has released
	number int      // the last number used for a name, device, address or network
	steps  history
}

// A shape sets the size of a history.
type shape struct {
	first        int           // the number of the first device
	fleet        int           // the initial number of machines and reservations
	start        time.Duration // the period in which users create them
	length       time.Duration // the duration of the history
	change       time.Duration // the mean time between two changes to machines and reservations
	fault        time.Duration // the mean time between two faults
	faults       []fault       // the faults to choose from
	subnetChange time.Duration // the mean time between two steps on KeaSubnets; 0 for no KeaSubnets
	rangeChange  time.Duration // the mean time between two steps in address ranges; 0 for no allocation
	boot         time.Duration // the mean time between two new machines that boot from the network; 0 for none
	contends     bool          // whether resources may specify an address that another resource owns
	moves        bool          // whether namespaces move to other servers
}

// round returns the shape of the nth round. On average, machines and reservations change twice a
// second, KeaSubnets change once a second, address ranges change twice a second, a new machine boots
// from the network every four seconds, and a fault begins every two seconds.
// Consecutive rounds use different devices.
func round(n int) shape {
	return shape{
		first:        firstDevice + n%rounds*numbersPerRound,
		fleet:        20,
		start:        time.Second,
		length:       roundLength,
		change:       500 * time.Millisecond,
		fault:        2 * time.Second,
		faults:       allFaults(),
		moves:        true,
		contends:     true,
		subnetChange: time.Second,
		rangeChange:  500 * time.Millisecond,
		boot:         4 * time.Second,
	}
}

// plan generates a history.
func plan(random *rand.Rand, of shape) history {
	p := &planner{rand: random, fleet: newFleet(), number: of.first}
	for range of.fleet {
		p.create(p.within(of.start))
	}
	for at := of.start; at < of.length; at += p.about(of.change) {
		p.change(at, of)
	}
	p.faults(of)
	if of.subnetChange > 0 {
		p.subnets(of)
	}
	if of.rangeChange > 0 {
		p.ranges(of)
	}
	if of.boot > 0 {
		p.boots(of)
	}
	slices.SortStableFunc(p.steps, func(a, b step) int { return cmp.Compare(a.at, b.at) })
	return p.steps
}

const (
	firstDevice = 256
	// numbersPerRound is how many numbers a round can use for its devices and networks.
	numbersPerRound = 250
	// rounds is the number of rounds after which the numbers repeat.
	rounds = 100
	// addressOffset separates the addresses that KeaReservations specify from the leased addresses,
	// which have their devices' numbers.
	addressOffset = 100 * 256
	// secondOffset does the same for the second address of a KeaReservation6.
	secondOffset = 1 << 16
)

func (p *planner) add(at time.Duration, verb string, args ...string) {
	p.steps = append(p.steps, step{at: at.Round(10 * time.Millisecond), verb: verb, args: args})
}

// next returns an unused number.
func (p *planner) next() int {
	p.number++
	return p.number
}

// about returns an exponentially distributed duration with the mean d.
func (p *planner) about(d time.Duration) time.Duration {
	return time.Duration(float64(d) * p.rand.ExpFloat64())
}

// within returns a uniformly distributed duration below d.
func (p *planner) within(d time.Duration) time.Duration {
	return time.Duration(p.rand.Int64N(int64(d)))
}

func (p *planner) pick[T any](from []T) T { return from[p.rand.IntN(len(from))] }

// change adds a random step of a user or an administrator.
func (p *planner) change(at time.Duration, of shape) {
	if len(p.names) < of.fleet/4 {
		p.create(at)
		return
	}
	name := p.pick(p.names)
	switch n := p.rand.IntN(20); {
	case n < 5:
		p.create(at)
	case n < 10:
		p.delete(at, name)
	case n < 13:
		p.disturb(at, name)
	case n < 14 && of.moves:
		p.move(at, p.pick(namespaces))
	case n < 17 && of.contends && p.fleet.reservations[name] != nil:
		p.contend(at, name)
	default:
		p.edit(at, name)
	}
}

func (p *planner) create(at time.Duration) {
	p.number++
	name := fmt.Sprintf("%s/vm%d", p.pick(namespaces), p.number)
	switch roll := p.rand.IntN(9); {
	case roll < 2:
		r := &reserved{config: p.pick(configs), id: identity{p.pick(identifierTypes), p.number}}
		p.add(at, "reserve", name, r.config, r.id.String(), p.addresses(r.family))
		p.fleet.reservations[name] = r
	case roll < 4:
		p.fleet.reservations[name] = p.reserve6(at, name)
	default:
		m := &machine{devices: p.devices(at, 1+p.rand.IntN(2))}
		p.add(at, "machine", name, formatNumbers(m.devices))
		p.fleet.machines[name] = m
	}
	p.names = append(p.names, name)
}

// reserve6 adds a KeaReservation6. If leases contain its type of identifier, the resource waits for
// a lease with a probability of 50%.
func (p *planner) reserve6(at time.Duration, name string) *reserved {
	r := &reserved{family: kea.DHCPv6, config: p.pick(configs6), id: identity{p.pick(identifierTypes6), p.number}}
	addresses := p.addresses(r.family)
	if r.id.by.InLeases() && p.rand.IntN(2) == 0 {
		addresses = fromLease
		p.lease(at, "lease6", r.id)
	}
	p.add(at, "reserve6", name, r.config, r.id.String(), addresses)
	return r
}

// addresses returns the address for the last used number. In DHCPv6, it may add a second address.
func (p *planner) addresses(family kea.Family) string {
	if family == kea.DHCPv6 && p.rand.IntN(2) == 0 {
		return formatNumbers([]int{p.number + addressOffset, p.number + secondOffset})
	}
	return strconv.Itoa(p.number + addressOffset)
}

// lease adds a lease in 7 of 8 cases, between 2 s before and 6 s after the given time.
func (p *planner) lease(at time.Duration, verb string, id identity) {
	if p.rand.IntN(8) > 0 {
		p.add(max(0, at+p.within(8*time.Second)-2*time.Second), verb, id.String())
	}
}

// devices returns n devices that belong to no machine. Most have leases, or get leases soon. Some
// DHCPv6 leases contain only a DUID, which the device's DHCPv4 lease links to its MAC.
func (p *planner) devices(at time.Duration, n int) []int {
	var out []int
	for range n {
		if len(p.free) > 0 && p.rand.IntN(2) == 0 {
			out = append(out, p.free[0])
			p.free = p.free[1:]
			continue
		}
		p.number++
		out = append(out, p.number)
		id := identity{p.pick([]kea.IdentifierType{kea.TypeHWAddress, kea.TypeHWAddress, kea.TypeDUID}), p.number}
		p.lease(at, "lease", id)
		p.lease(at, "lease6", id)
	}
	return out
}

func (p *planner) delete(at time.Duration, name string) {
	p.add(at, "delete", name)
	if m, found := p.fleet.machines[name]; found {
		p.free = append(p.free, m.devices...)
	}
	delete(p.fleet.machines, name)
	delete(p.fleet.reservations, name)
	p.names = slices.DeleteFunc(p.names, func(n string) bool { return n == name })
}

// disturb adds a step in which an administrator changes or deletes a reservation in Kea.
func (p *planner) disturb(at time.Duration, name string) {
	var servers []string
	var id identity
	if m, found := p.fleet.machines[name]; found {
		namespace, _, _ := strings.Cut(name, "/")
		config := p.fleet.configs[namespace]
		servers = slices.Concat(serversOf[config], servers6Of[config])
		id = byMAC(m.devices[0])
	} else if r := p.fleet.reservations[name]; r.family == kea.DHCPv6 {
		servers = servers6Of[r.config]
		id = r.id
	} else {
		servers = serversOf[r.config]
		id = r.id
	}
	p.add(at, p.pick([]string{"remove", "rename"}), p.pick(servers), id.String())
}

// move adds a step that moves the machines of a namespace to other servers.
func (p *planner) move(at time.Duration, namespace string) {
	from := p.fleet.configs[namespace]
	to := p.pick(slices.DeleteFunc(slices.Clone(configs), func(c string) bool { return c == from }))
	p.fleet.configs[namespace] = to
	p.add(at, "move", namespace, to)
}

// edit adds a step that edits a machine or a reservation.
func (p *planner) edit(at time.Duration, name string) {
	m, isMachine := p.fleet.machines[name]
	switch n := p.rand.IntN(2); {
	case !isMachine && n == 0:
		p.number++
		p.add(at, "readdress", name, p.addresses(p.fleet.reservations[name].family))
	case !isMachine:
		p.add(at, "hostname", name, fmt.Sprintf("host%d", p.rand.IntN(100)))
	case len(m.devices) > 1:
		p.free = append(p.free, m.devices[0])
		m.devices = m.devices[1:]
		p.add(at, "devices", name, formatNumbers(m.devices))
	default:
		m.devices = append(m.devices, p.devices(at, 1)...)
		p.add(at, "devices", name, formatNumbers(m.devices))
	}
}

// fault names a target, and the verbs that begin and end a fault on it.
type fault struct{ on, begin, end string }

// allFaults returns every possible fault.
func allFaults() []fault {
	var out []fault
	for _, target := range slices.Concat(keaNames, replicas, []string{"apiserver", "postgres", "mysql", "webhook"}) {
		out = append(out, fault{target, "kill", "start"})
		if target != "postgres" && target != "webhook" {
			out = append(out, fault{target, "freeze", "thaw"})
		}
	}
	links := []string{"provider1-apiserver", "provider2-apiserver", "kea1-kea2", "kea2-kea1", "kea1v6-kea2v6", "kea2v6-kea1v6"}
	for _, name := range keaNames {
		links = append(links, "provider-"+name)
	}
	for _, link := range links {
		out = append(out, fault{link, "cut", "mend"}, fault{link, "sever", "mend"})
	}
	return out
}

// faults adds random faults. Faults can overlap, but each target has at most one at a time.
func (p *planner) faults(of shape) {
	until := map[string]time.Duration{}
	for at := of.start + time.Second; at < of.length; at += p.about(of.fault) {
		f := p.pick(of.faults)
		if until[f.on] > at {
			continue
		}
		lasts := time.Second + p.within(5*time.Second)
		if p.rand.IntN(5) == 0 {
			lasts += 15 * time.Second // This exceeds the lease of the leader election.
		}
		until[f.on] = at + lasts
		p.add(at, f.begin, f.on)
		p.add(min(at+lasts, of.length), f.end, f.on)
	}
}
