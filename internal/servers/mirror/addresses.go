// SPDX-License-Identifier: Apache-2.0

package mirror

import (
	"iter"
	"net/netip"
	"slices"
)

type addressKey struct {
	subnetID uint32
	address  netip.Addr
}

// addresses indexes hosts by address.
type addresses struct {
	first map[addressKey]*entry
	// rest contains the additional hosts in the rare case that several hosts have one address.
	rest map[addressKey][]*entry
}

func newAddresses(room int) addresses {
	return addresses{first: make(map[addressKey]*entry, room), rest: map[addressKey][]*entry{}}
}

// add adds a host under each of its addresses.
func (a addresses) add(e *entry) {
	for _, address := range e.Addresses() {
		if k := (addressKey{e.SubnetID, address}); a.first[k] == nil {
			a.first[k] = e
		} else {
			a.rest[k] = append(a.rest[k], e)
		}
	}
}

// remove removes a host if it is present.
func (a addresses) remove(e *entry) {
	for _, address := range e.Addresses() {
		a.removeAt(addressKey{e.SubnetID, address}, e)
	}
}

func (a addresses) removeAt(k addressKey, e *entry) {
	rest := a.rest[k]
	switch {
	case a.first[k] != e:
		rest = slices.DeleteFunc(rest, func(o *entry) bool { return o == e })
	case len(rest) > 0:
		// Use two statements, because Go does not define the order of the read and the deletion in one.
		a.first[k] = rest[0]
		rest = slices.Delete(rest, 0, 1)
	default:
		delete(a.first, k)
	}
	if len(rest) == 0 {
		delete(a.rest, k)
		return
	}
	a.rest[k] = rest
}

// drop removes all hosts with an address.
func (a addresses) drop(k addressKey) {
	delete(a.first, k)
	delete(a.rest, k)
}

// of returns an iterator over the hosts with an address.
func (a addresses) of(k addressKey) iter.Seq[*entry] {
	return func(yield func(*entry) bool) {
		if e := a.first[k]; e == nil || !yield(e) {
			return
		}
		for _, e := range a.rest[k] {
			if !yield(e) {
				return
			}
		}
	}
}

// count returns how many hosts have an address.
func (a addresses) count(k addressKey) int {
	if a.first[k] == nil {
		return 0
	}
	return 1 + len(a.rest[k])
}
