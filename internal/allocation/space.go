// SPDX-License-Identifier: Apache-2.0

// Package allocation chooses free IPv4 addresses and counts the addresses in use. The package is
// pure: it uses no clock, lock or I/O. Its callers know which addresses are in use, and verify the
// choice in Kea.
package allocation

import (
	"encoding/binary"
	"net/netip"
	"slices"
	"strings"

	"github.com/vitistack/provider-kea/internal/kea"
)

// A Space is a set of IPv4 addresses that may be allocated. The zero value is empty.
type Space struct {
	// spans are sorted and disjoint.
	spans []span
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
func SpaceOf(subnet netip.Prefix, wanted kea.Pool, layouts ...kea.Layout) Space {
	var s Space
	if wanted != (kea.Pool{}) {
		s.add(spanOf(wanted))
	} else if len(layouts) > 0 {
		for _, p := range layouts[0].Pools {
			s.add(spanOf(p.Range))
		}
	}
	hosts := spanOf(kea.Pool{First: subnet.Masked().Addr(), Last: kea.LastAddress(subnet)})
	if subnet.Bits() <= 30 { // A /31 and a /32 have no network or broadcast address (RFC 3021).
		hosts = span{hosts.from + 1, hosts.to - 1}
	}
	s.remove(span{0, hosts.from})
	s.remove(span{hosts.to, 1 << 32})
	for _, l := range layouts {
		for _, p := range l.Pools {
			if OutOfPool(l) || isGuarded(p) {
				s.remove(spanOf(p.Range))
			}
		}
		for _, a := range l.Infrastructure {
			s.remove(spanOf(kea.Pool{First: a, Last: a}))
		}
	}
	return s
}

// OutOfPool reports whether reservations-out-of-pool is known to be true.
func OutOfPool(l kea.Layout) bool { return l.OutOfPool != nil && *l.OutOfPool }

// isGuarded reports whether a pool is restricted to certain clients. The classes of the
// high-availability hook only divide the pools between the servers.
func isGuarded(p kea.PoolOutline) bool {
	return slices.ContainsFunc(p.Admitted, func(class string) bool { return !strings.HasPrefix(class, "HA_") })
}

func (s *Space) add(n span) {
	if n.from >= n.to {
		return
	}
	s.remove(n)
	i := slices.IndexFunc(s.spans, func(o span) bool { return o.from > n.from })
	if i < 0 {
		i = len(s.spans)
	}
	s.spans = slices.Insert(s.spans, i, n)
}

func (s *Space) remove(gap span) {
	if gap.from >= gap.to {
		return
	}
	var rest []span
	for _, o := range s.spans {
		for _, part := range [...]span{{o.from, min(o.to, gap.from)}, {max(o.from, gap.to), o.to}} {
			if part.from < part.to {
				rest = append(rest, part)
			}
		}
	}
	s.spans = rest
}

// Size returns the number of addresses.
func (s Space) Size() uint64 {
	var n uint64
	for _, o := range s.spans {
		n += o.to - o.from
	}
	return n
}

// Contains reports whether an address is in the space.
func (s Space) Contains(a netip.Addr) bool {
	return a.Is4() && slices.ContainsFunc(s.spans, func(o span) bool { return o.from <= number(a) && number(a) < o.to })
}

// at returns the address with an index below Size.
func (s Space) at(i uint64) netip.Addr {
	for _, o := range s.spans {
		if i < o.to-o.from {
			return address(o.from + i)
		}
		i -= o.to - o.from
	}
	return netip.Addr{}
}
