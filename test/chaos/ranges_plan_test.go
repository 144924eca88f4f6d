// SPDX-License-Identifier: Apache-2.0

package chaos

import (
	"fmt"
	"slices"
	"strconv"
	"time"
)

// rangePlanner generates the steps that concern allocated addresses.
type rangePlanner struct {
	*planner

	device int // the last device; these devices are not counted in numbersPerRound
	ranges []*plannedRange
}

// plannedRange tracks the users of an address range.
type plannedRange struct {
	addressRange

	resources    []plannedResource
	leased       []int      // address numbers
	leaseholders []identity // devices that have a lease and will get a resource
}

type plannedResource struct {
	name string
	id   identity
}

// ranges adds the steps that concern allocated addresses. At the start, each provider configuration
// allocates from the pool of the fixed subnet.
func (p *planner) ranges(of shape) {
	rp := &rangePlanner{planner: p, device: of.first + addressOffset}
	for _, config := range configs {
		rp.open(p.within(of.start), addressRange{config, poolFirst})
	}
	for at := of.start; at < of.length; at += p.about(of.rangeChange) {
		rp.change(at)
	}
}

// open starts to use a range. Its leases and explicit addresses come first, so the allocations
// must avoid them. The allocations follow at once, while the provider's snapshot is out of date.
func (p *rangePlanner) open(at time.Duration, of addressRange) {
	r := &plannedRange{addressRange: of}
	p.ranges = append(p.ranges, r)
	for _, address := range r.usable() {
		switch p.rand.IntN(6) {
		case 0:
			id := p.nextIdentity()
			p.add(at, "reserve", p.addResource(r, id), r.config, id.String(), strconv.Itoa(address))
		case 1, 2:
			id := p.nextIdentity()
			p.add(at, "occupy", r.config, id.String(), strconv.Itoa(address))
			r.leased = append(r.leased, address)
			if id.by.InLeases() {
				r.leaseholders = append(r.leaseholders, id)
			}
		}
	}
	for range 1 + p.rand.IntN(4) {
		p.allocate(at, r, p.nextIdentity())
	}
}

// change adds a random step. The steps keep the demand for addresses close to a range's size.
func (p *rangePlanner) change(at time.Duration) {
	r := p.pick(p.ranges)
	switch roll := p.rand.IntN(20); {
	case roll < 2 && len(p.ranges) < maxRanges:
		p.open(at, addressRange{p.pick(configs), poolFirst + len(p.ranges)*rangeSize})
	case roll < 4 && len(r.leased) > 0:
		p.add(at, "vacate", r.config, strconv.Itoa(r.leased[0]))
		r.leased = r.leased[1:]
	case roll < 6 && len(r.resources) > 0:
		p.add(at, "remove", p.pick(serversOf[r.config]), p.pick(r.resources).id.String())
	case roll < 12 && len(r.resources) > 0:
		i := p.rand.IntN(len(r.resources))
		p.add(at, "delete", r.resources[i].name)
		r.resources = slices.Delete(r.resources, i, i+1)
	case roll < 16 && len(r.leaseholders) > 0:
		p.allocate(at, r, r.leaseholders[0])
		r.leaseholders = r.leaseholders[1:]
	default:
		p.allocate(at, r, p.nextIdentity())
	}
}

func (p *rangePlanner) allocate(at time.Duration, r *plannedRange, id identity) {
	p.add(at, "allocate", p.addResource(r, id), r.config, id.String(), strconv.Itoa(r.first))
}

// addResource records a device's KeaReservation, and returns its name.
func (p *rangePlanner) addResource(r *plannedRange, id identity) string {
	name := fmt.Sprintf("%s/vm%d", rangeNamespace, id.device)
	r.resources = append(r.resources, plannedResource{name, id})
	return name
}

func (p *rangePlanner) nextIdentity() identity {
	p.device++
	return identity{p.pick(identifierTypes), p.device}
}
