// SPDX-License-Identifier: Apache-2.0

package chaos

import (
	"fmt"
	"slices"
	"strconv"
	"time"
)

// subnetPlanner generates the steps that concern KeaSubnets.
type subnetPlanner struct {
	*planner

	live []managedSubnet
}

// subnets adds the steps that concern KeaSubnets. At the start, each provider configuration gets one
// new and one adopted subnet in each of its families.
func (p *planner) subnets(of shape) {
	sp := &subnetPlanner{planner: p}
	for i, config := range slices.Concat(configs, configs6) {
		sp.create(p.within(of.start), handMade[i], config)
		sp.create(p.within(of.start), sp.nextInFamilyOf(handMade[i]), config)
	}
	for at := of.start; at < of.length; at += p.about(of.subnetChange) {
		sp.change(at)
	}
}

// nextInFamilyOf returns an unused network in the same family as n.
func (p *subnetPlanner) nextInFamilyOf(n network) network {
	return network(p.next()) | (n & ipv6)
}

// create adds a KeaSubnet with a machine and a KeaReservation.
func (p *subnetPlanner) create(at time.Duration, n network, config string) {
	p.live = append(p.live, managedSubnet{network: n, config: config})
	p.addFor(at, "subnet", n, config)
	p.addFor(at, "subnet-machine", n, strconv.Itoa(p.next()))
	p.addFor(at, "subnet-reserve", n, strconv.Itoa(p.next()))
}

// change adds a random step. Hand-made subnets are never deleted or removed, because only Kea's
// file stores all of their settings.
func (p *subnetPlanner) change(at time.Duration) {
	i := p.rand.IntN(len(p.live))
	n := p.live[i].network
	servers := byFamily(n, serversOf, servers6Of)[p.live[i].config]
	switch roll := p.rand.IntN(20); {
	case roll < 3:
		p.create(at, p.nextInFamilyOf(n), p.pick(byFamily(n, configs, configs6)))
	case roll < 7 && !n.isHandMade():
		p.addFor(at, "subnet-delete", n)
		p.live = slices.Delete(p.live, i, i+1)
	case roll < 9 && !n.isHandMade():
		p.addFor(at, "subnet-remove", n, p.pick(servers))
	case roll < 11:
		p.addFor(at, "subnet-edit", n, strconv.Itoa(p.rand.IntN(revisions)))
	case roll < 13:
		p.addFor(at, "subnet-drift", n, p.pick(servers))
	case roll < 16:
		p.addFor(at, "subnet-refuse", n)
	case roll < 19:
		p.addFor(at, "subnet-rename", n, fmt.Sprintf("net%d", p.next()))
	default:
		p.addFor(at, p.pick([]string{"subnet-machine", "subnet-reserve"}), n, strconv.Itoa(p.next()))
	}
}

func (p *subnetPlanner) addFor(at time.Duration, verb string, n network, args ...string) {
	p.add(at, verb, append([]string{strconv.Itoa(int(n))}, args...)...)
}
