// SPDX-License-Identifier: Apache-2.0

package mirror_test

import (
	"net/netip"
	"slices"
	"testing"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

var ip6 = netip.MustParseAddr("2001:db8::1")

// TestRenewed checks that every kind of lease read reports a DHCPv6 renewal, and reports no other
// lease as renewed.
func TestRenewed(t *testing.T) {
	t.Parallel()
	later := noon.Add(time.Minute)
	reads := map[string]func(*mirror.Mirror, kea.Lease) mirror.Changes{
		"Snapshot": func(m *mirror.Mirror, l kea.Lease) mirror.Changes {
			return takeSnapshot(m, content{leases: []kea.Lease{l}}, inMemory, later)
		},
		"Pages": func(m *mirror.Mirror, l kea.Lease) mirror.Changes {
			return m.PutLeases("kea1", listing(m, later, l))
		},
		"ByDevice": func(m *mirror.Mirror, l kea.Lease) mirror.Changes {
			return m.PutLeasesOf("kea1", l.HWAddress, []kea.Lease{l}, later)
		},
		"ByAddress": func(m *mirror.Mirror, l kea.Lease) mirror.Changes {
			return m.PutLeaseOfAddress("kea1", l.IPAddress, &l, later)
		},
	}
	cases := map[string]struct {
		reason        string
		before, after kea.Lease
		want          []kea.Lease
		wantEmpty     bool
	}{
		"DHCPv6": {
			reason: "A DHCPv6 renewal is a change, although it affects no topic.",
			before: lease(mac1, ip6, noon),
			after:  lease(mac1, ip6, later),
			want:   []kea.Lease{lease(mac1, ip6, later)},
		},
		"Unchanged": {
			reason:    "An unchanged lease is not a renewal.",
			before:    lease(mac1, ip6, noon),
			after:     lease(mac1, ip6, noon),
			wantEmpty: true,
		},
		"NewHolder": {
			reason: "A lease that passes to another device is not a renewal.",
			before: lease(mac1, ip6, noon),
			after:  lease(mac2, ip6, later),
		},
		"DHCPv4": {
			reason:    "A DHCPv4 renewal is not reported.",
			before:    lease(mac1, ip(1), noon),
			after:     lease(mac1, ip(1), later),
			wantEmpty: true,
		},
	}
	for name, tc := range cases {
		for readName, read := range reads {
			t.Run(name+"/"+readName, func(t *testing.T) {
				m := withSnapshot(content{leases: []kea.Lease{tc.before}}, inMemory)
				got := read(m, tc.after)
				if !slices.Equal(got.Renewed, tc.want) {
					t.Errorf("%s\nRenewed: %+v, want %+v", tc.reason, got.Renewed, tc.want)
				}
				if got.Empty() != tc.wantEmpty {
					t.Errorf("%s\nEmpty(): %t, want %t", tc.reason, got.Empty(), tc.wantEmpty)
				}
			})
		}
	}
}

// TestMergeKeepsOwnRenewals checks that Merge keeps the renewals of its receiver, because a snapshot
// merges further changes before it notifies. Merge ignores the renewals of its argument, so that
// pending changes do not grow with each renewal.
func TestMergeKeepsOwnRenewals(t *testing.T) {
	t.Parallel()
	own := lease(mac1, ip6, noon)
	c := mirror.Changes{Renewed: []kea.Lease{own}}
	c.Merge(mirror.Changes{Renewed: []kea.Lease{lease(mac2, ip6.Next(), noon)}})
	if want := []kea.Lease{own}; !slices.Equal(c.Renewed, want) {
		t.Errorf("Merge(...): Renewed is %+v, want %+v", c.Renewed, want)
	}
}
