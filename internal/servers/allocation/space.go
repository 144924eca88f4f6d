// SPDX-License-Identifier: Apache-2.0

// Package allocation chooses free IPv4 addresses and counts the addresses in use. The package is
// pure: it uses no clock, lock or I/O. Its callers know which addresses are in use, and verify the
// choice in Kea.
package allocation

import (
	"cmp"
	"encoding/binary"
	"net/netip"
	"slices"
	"sort"
	"strings"

	"github.com/vitistack/provider-kea/internal/kea"
)

// A Space is a set of IPv4 addresses that may be allocated. The zero value is empty.
type Space struct {
	// spans are sorted and disjoint.
	spans []span
	// ends contains, for each span, the number of addresses up to the end of that span.
	ends []uint64
	// excludesFirstLast omits the addresses that end in .0 or .255. The spans include them, because a /8 would
	// otherwise need 65,536 spans.
	excludesFirstLast bool
}

// span is a range of addresses as numbers. It includes from and excludes to.
type span struct{ from, to uint64 }

func spanOf(p kea.Pool) span {
	if !p.First.Is4() || !p.Last.Is4() {
		return span{}
	}
	return span{number(p.First), number(p.Last) + 1}
}

func number(a netip.Addr) uint64 { return uint64(binary.BigEndian.Uint32(a.AsSlice())) }

func address(n uint64) netip.Addr {
	var raw [4]byte
	binary.BigEndian.PutUint32(raw[:], uint32(n)) //nolint:gosec // Spans contain only IPv4 addresses.
	return netip.AddrFrom4(raw)
}

// SpaceOf returns the addresses of a subnet that may be allocated, given its layout on each server.
// They come from wanted, or from the pools of the first layout if wanted is the zero value.
//
// The space lacks the network and broadcast addresses and the addresses of routers, relays and
// servers, all of which Kea would reserve and offer. It also lacks the pools that are meant for
// certain clients, and all pools if reservations-out-of-pool makes Kea ignore reservations in them.
// With exclude-first-last-24, it lacks the addresses that the site's clients may take for invalid.
func SpaceOf(subnet netip.Prefix, wanted kea.Pool, layouts ...kea.Layout) Space {
	var included []span
	if wanted != (kea.Pool{}) {
		included = append(included, spanOf(wanted))
	} else if len(layouts) > 0 {
		for _, p := range layouts[0].Pools {
			included = append(included, spanOf(p.Range))
		}
	}
	hosts := spanOf(kea.Pool{First: subnet.Masked().Addr(), Last: kea.LastAddress(subnet)})
	if hosts.to-hosts.from > 2 { // A /31 and a /32 have no network or broadcast address (RFC 3021).
		hosts = span{hosts.from + 1, hosts.to - 1}
	}
	gaps := []span{{0, hosts.from}, {hosts.to, 1 << 32}}
	var space Space
	for _, l := range layouts {
		if l.ExcludesFirstLast {
			space.excludesFirstLast = true
		}
		for _, p := range l.Pools {
			if OutOfPool(l) || isGuarded(p) {
				gaps = append(gaps, spanOf(p.Range))
			}
		}
		for _, a := range l.Infrastructure {
			gaps = append(gaps, spanOf(kea.Pool{First: a, Last: a}))
		}
	}
	space.fill(included, gaps)
	return space
}

// OutOfPool reports whether reservations-out-of-pool is known to be true.
func OutOfPool(l kea.Layout) bool { return l.OutOfPool != nil && *l.OutOfPool }

// isGuarded reports whether a pool is restricted to certain clients. The classes of the
// high-availability hook only divide the pools between the servers, and a reservation makes its client
// KNOWN.
func isGuarded(p kea.PoolWithClasses) bool {
	if slices.Contains(p.Admitted, "KNOWN") || slices.Contains(p.Admitted, "ALL") {
		return false
	}
	return slices.ContainsFunc(p.Admitted, func(class string) bool { return !strings.HasPrefix(class, "HA_") })
}

// fill adds the addresses that are in an included span and in no gap to an empty space. Both lists may contain
// overlapping spans in any order. A server can have very many pools, so the lists are sorted and
// then read once.
func (s *Space) fill(included, gaps []span) {
	byStart := func(a, b span) int { return cmp.Compare(a.from, b.from) }
	slices.SortFunc(included, byStart)
	slices.SortFunc(gaps, byStart)
	var next uint64 // Every lower address has been added or skipped.
	for _, in := range included {
		for next = max(next, in.from); next < in.to; {
			if len(gaps) > 0 && gaps[0].from <= next {
				next = max(next, gaps[0].to)
				gaps = gaps[1:]
				continue
			}
			end := in.to
			if len(gaps) > 0 {
				end = min(end, gaps[0].from)
			}
			s.spans = append(s.spans, span{next, end})
			s.ends = append(s.ends, s.Size()+s.rank(end)-s.rank(next))
			next = end
		}
	}
}

// usablePer24 is the number of addresses from .1 to .254.
const usablePer24 = 254

// rank returns the number of IPv4 addresses below n, without those that excludesFirstLast omits.
func (s Space) rank(n uint64) uint64 {
	if !s.excludesFirstLast {
		return n
	}
	inOwn24 := max(n%256, 1) - 1
	return n/256*usablePer24 + inOwn24
}

// withRank is the inverse of rank.
func (s Space) withRank(rank uint64) uint64 {
	if !s.excludesFirstLast {
		return rank
	}
	lastByte := rank%usablePer24 + 1
	return rank/usablePer24*256 + lastByte
}

// Size returns the number of addresses.
func (s Space) Size() uint64 {
	if len(s.ends) == 0 {
		return 0
	}
	return s.ends[len(s.ends)-1]
}

// Contains reports whether an address is in the space.
func (s Space) Contains(a netip.Addr) bool {
	if !a.Is4() {
		return false
	}
	if s.excludesFirstLast && kea.IsFirstOrLast(a) {
		return false
	}
	n := number(a)
	i := sort.Search(len(s.spans), func(i int) bool { return n < s.spans[i].to })
	return i < len(s.spans) && s.spans[i].from <= n
}

// at returns the address with an index below Size.
func (s Space) at(index uint64) netip.Addr {
	i, _ := slices.BinarySearch(s.ends, index+1)
	beforeEnd := s.ends[i] - index
	return address(s.withRank(s.rank(s.spans[i].to) - beforeEnd))
}
