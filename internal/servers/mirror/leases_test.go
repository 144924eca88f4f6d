// SPDX-License-Identifier: Apache-2.0

package mirror_test

import (
	"net/netip"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// addresses returns the addresses of the leases, in the same order.
func addresses(all []kea.Lease) []string {
	var out []string
	for _, l := range all {
		out = append(out, l.IPAddress.String())
	}
	return out
}

// TestLeases checks which leases of a device a view contains.
func TestLeases(t *testing.T) {
	t.Parallel()
	cases := map[string]struct {
		reason string
		leases []kea.Lease
		at     time.Duration
		want   []string
	}{
		"Several": {
			reason: "The device's leases are sorted by address, in whatever order Kea lists them.",
			leases: []kea.Lease{lease(mac1, ip(2), noon), lease(mac1, ip(1), noon.Add(-time.Minute)), lease(mac2, ip(3), noon)},
			want:   []string{"10.1.0.1", "10.1.0.2"},
		},
		"OtherSubnet": {
			reason: "A lease in another subnet is not in the view.",
			leases: []kea.Lease{lease(mac1, ip(1), noon, func(l *kea.Lease) { l.SubnetID = 2 })},
		},
		"Past": {
			reason: "Released, reclaimed, declined and expired leases are not in the view.",
			leases: []kea.Lease{
				lease(mac1, ip(1), noon, state(kea.LeaseStateReleased)), lease(mac1, ip(2), noon, state(kea.LeaseStateExpiredReclaimed)),
				lease(mac1, ip(3), noon, state(kea.LeaseStateDeclined)), lease(mac1, ip(4), noon.Add(-2*time.Hour)),
			},
		},
		"Again": {
			reason: "If an address is listed twice, the last lease applies.",
			leases: []kea.Lease{lease(mac2, ip(1), noon), lease(mac1, ip(1), noon)},
			want:   []string{"10.1.0.1"},
		},
		"PassedOn": {
			reason: "A device loses its lease if the address is listed again for another device.",
			leases: []kea.Lease{lease(mac1, ip(1), noon), lease(mac2, ip(1), noon)},
		},
		"EndsSince": {
			reason: "A lease that has expired since it was read is not in the view.",
			leases: []kea.Lease{lease(mac1, ip(1), noon)},
			at:     time.Hour,
		},
		"Infinite": {
			reason: "An infinite lease never expires.",
			leases: []kea.Lease{lease(mac1, ip(1), noon, func(l *kea.Lease) { l.ValidLifetime = kea.InfiniteLifetime })},
			at:     1000 * time.Hour,
			want:   []string{"10.1.0.1"},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			m := withSnapshot(content{subnets: []kea.Subnet{subnet1}, leases: tc.leases}, inMemory)
			got := addresses(viewOf(t, m, mac1, noon.Add(tc.at)).Leases)
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("%s\nViews(...): -want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}

// listing returns a listing of kea1's leases, with one page per lease.
func listing(m *mirror.Mirror, asked time.Time, all ...kea.Lease) *mirror.LeaseListing {
	l := m.NewLeaseListing("kea1", asked)
	for i := range all {
		l.Add(all[i : i+1])
	}
	return l
}

// TestPutLeases covers lease reads that complete out of order. Each case starts with the lease of
// 10.1.0.1, which was requested at noon.
func TestPutLeases(t *testing.T) {
	t.Parallel()
	readAll := func(m *mirror.Mirror, after time.Duration, leases ...kea.Lease) mirror.Changes {
		return m.PutLeases("kea1", listing(m, noon.Add(after), leases...))
	}
	lookUp := func(m *mirror.Mirror, after time.Duration, leases ...kea.Lease) mirror.Changes {
		return m.PutLeasesOf("kea1", mac1, leases, noon.Add(after))
	}
	first := lease(mac1, ip(1), noon)
	second := lease(mac1, ip(2), noon.Add(time.Second))
	both := enqueued([]kea.Identifier{mac1}, ip(1), ip(2))
	cases := map[string]struct {
		reason string
		do     func(*mirror.Mirror) mirror.Changes
		want   changes
		leases []string
		age    time.Duration
	}{
		"Renewed": {
			reason: "A renewal in a device lookup changes no topic.",
			age:    50 * time.Second,
			leases: []string{"10.1.0.1"},
			do: func(m *mirror.Mirror) mirror.Changes {
				return lookUp(m, 10*time.Second, lease(mac1, ip(1), noon.Add(5*time.Second)))
			},
		},
		"AllRenewed": {
			reason: "A renewal in a paged read changes no topic.",
			age:    50 * time.Second,
			leases: []string{"10.1.0.1"},
			do: func(m *mirror.Mirror) mirror.Changes {
				return readAll(m, 10*time.Second, lease(mac1, ip(1), noon.Add(5*time.Second)))
			},
		},
		"RenewedOneOfTwo": {
			reason: "A renewal changes the topic of a device with two leases, because it shows which lease is in use.",
			age:    40 * time.Second,
			leases: []string{"10.1.0.1", "10.1.0.2"},
			want:   enqueued([]kea.Identifier{mac1}),
			do: func(m *mirror.Mirror) mirror.Changes {
				readAll(m, 10*time.Second, first, second)
				return readAll(m, 20*time.Second, lease(mac1, ip(1), noon.Add(15*time.Second)), second)
			},
		},
		"Other": {
			reason: "A new address in a device lookup changes the topics of the device and both addresses.",
			age:    50 * time.Second,
			leases: []string{"10.1.0.2"},
			want:   both,
			do:     func(m *mirror.Mirror) mirror.Changes { return lookUp(m, 10*time.Second, second) },
		},
		"AllOther": {
			reason: "A new address in a paged read changes the topics of the device and both addresses.",
			age:    50 * time.Second,
			leases: []string{"10.1.0.2"},
			want:   both,
			do:     func(m *mirror.Mirror) mirror.Changes { return readAll(m, 10*time.Second, second) },
		},
		"None": {
			reason: "A device lookup without leases removes the device's lease.",
			age:    50 * time.Second,
			want:   enqueued([]kea.Identifier{mac1}, ip(1)),
			do:     func(m *mirror.Mirror) mirror.Changes { return lookUp(m, 10*time.Second) },
		},
		"AskedBefore": {
			reason: "A device lookup that was requested before the last paged read is ignored.",
			age:    time.Minute,
			leases: []string{"10.1.0.1"},
			do:     func(m *mirror.Mirror) mirror.Changes { return lookUp(m, -time.Second, second) },
		},
		"Overtaken": {
			reason: "Of two lookups for a device, the lookup that was requested later wins.",
			age:    50 * time.Second,
			leases: []string{"10.1.0.2"},
			do: func(m *mirror.Mirror) mirror.Changes {
				lookUp(m, 10*time.Second, second)
				return lookUp(m, 5*time.Second, first)
			},
		},
		"PagesOvertaken": {
			reason: "A device lookup wins over a paged read that was requested earlier.",
			age:    50 * time.Second,
			leases: []string{"10.1.0.2"},
			do: func(m *mirror.Mirror) mirror.Changes {
				lookUp(m, 10*time.Second, second)
				return readAll(m, 5*time.Second, first)
			},
		},
		"PagesByPages": {
			reason: "Of two paged reads, the read that was requested later wins.",
			age:    50 * time.Second,
			leases: []string{"10.1.0.2"},
			do: func(m *mirror.Mirror) mirror.Changes {
				readAll(m, 10*time.Second, second)
				return readAll(m, 5*time.Second, first)
			},
		},
		"SnapshotByPages": {
			reason: "A paged read wins over a snapshot whose leases were requested earlier.",
			age:    50 * time.Second,
			leases: []string{"10.1.0.2"},
			do: func(m *mirror.Mirror) mirror.Changes {
				sc := m.BeginSnapshot("kea1", noon)
				fill(sc, content{subnets: []kea.Subnet{subnet1}, leases: []kea.Lease{first}}, noon.Add(5*time.Second))
				readAll(m, 10*time.Second, second)
				return m.Commit(sc, inMemory, noon.Add(11*time.Second))
			},
		},
		"PagesAfter": {
			reason: "A paged read wins over a device lookup that was requested earlier.",
			age:    50 * time.Second,
			leases: []string{"10.1.0.1"},
			want:   both,
			do: func(m *mirror.Mirror) mirror.Changes {
				lookUp(m, 5*time.Second, second)
				return readAll(m, 10*time.Second, first)
			},
		},
		"SnapshotOvertaken": {
			reason: "A device lookup wins over a snapshot whose leases were requested earlier.",
			age:    50 * time.Second,
			leases: []string{"10.1.0.2"},
			do: func(m *mirror.Mirror) mirror.Changes {
				sc := m.BeginSnapshot("kea1", noon)
				fill(sc, content{subnets: []kea.Subnet{subnet1}, leases: []kea.Lease{first}}, noon.Add(5*time.Second))
				lookUp(m, 10*time.Second, second)
				return m.Commit(sc, inMemory, noon.Add(11*time.Second))
			},
		},
		"NoneOvertaken": {
			reason: "An empty device lookup wins over a paged read that was requested earlier.",
			age:    50 * time.Second,
			do: func(m *mirror.Mirror) mirror.Changes {
				lookUp(m, 10*time.Second)
				return readAll(m, 5*time.Second, first)
			},
		},
		"OtherServer": {
			reason: "A server without a snapshot has no leases.",
			age:    time.Minute,
			leases: []string{"10.1.0.1"},
			do: func(m *mirror.Mirror) mirror.Changes {
				c := m.PutLeases("kea2", listing(m, noon, second))
				c.Merge(m.PutLeasesOf("kea2", mac1, []kea.Lease{second}, noon))
				return c
			},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			m := withSnapshot(content{subnets: []kea.Subnet{subnet1}, leases: []kea.Lease{first}}, inMemory)
			checkChanges(t, tc.reason, tc.want, tc.do(m))
			if diff := cmp.Diff(tc.leases, addresses(viewOf(t, m, mac1, noon).Leases)); diff != "" {
				t.Errorf("%s\nViews(...): -want, +got:\n%s", tc.reason, diff)
			}
			if age := m.AgeOfLeases("kea1", mac1, noon.Add(time.Minute)); age != tc.age {
				t.Errorf("%s\nAgeOfLeases(...): %s, want %s", tc.reason, age, tc.age)
			}
		})
	}
	if age := mirror.New(cluster).AgeOfLeases("kea1", mac1, noon); age < 1000*time.Hour {
		t.Errorf("AgeOfLeases(...) of a server without a snapshot: %s, want a long time", age)
	}
}

// TestPutLeasesOfPassedOn checks that a lookup of an address's former holder does not remove the lease
// of its new holder.
func TestPutLeasesOfPassedOn(t *testing.T) {
	t.Parallel()
	m := withSnapshot(content{subnets: []kea.Subnet{subnet1}, leases: []kea.Lease{lease(mac1, ip(9), noon)}}, inMemory)
	m.PutLeasesOf("kea1", mac2, []kea.Lease{lease(mac2, ip(9), noon.Add(time.Second))}, noon.Add(2*time.Second))
	m.PutLeasesOf("kea1", mac1, nil, noon.Add(3*time.Second))
	q := queryFor(mac1)
	q.Addresses = []netip.Addr{ip(9)}
	views, _ := m.Views([]string{"kea1"}, q, noon.Add(4*time.Second))
	if o := views[0].Occupants; len(o) != 1 || o[0].HWAddress != mac2 {
		t.Errorf("Views(...): occupants %+v, want %s", o, mac2)
	}
}

// TestOccupants checks which leases of other devices occupy a requested address.
func TestOccupants(t *testing.T) {
	t.Parallel()
	declined := lease(kea.Identifier{}, ip(9), noon, state(kea.LeaseStateDeclined))
	cases := map[string]struct {
		reason string
		leases []kea.Lease
		at     time.Duration
		want   []string
	}{
		"Own": {reason: "A device's own lease does not occupy the requested address.", leases: []kea.Lease{lease(mac1, ip(9), noon)}},
		"Others": {
			reason: "Another device's lease occupies the requested address.",
			leases: []kea.Lease{lease(mac2, ip(9), noon)},
			want:   []string{"10.1.0.9"},
		},
		"Ended": {
			reason: "Another device's expired lease does not occupy the address.",
			leases: []kea.Lease{lease(mac2, ip(9), noon)},
			at:     time.Hour,
		},
		"Declined": {
			reason: "A declined address stays occupied even after the lease's lifetime.",
			leases: []kea.Lease{declined},
			at:     2 * time.Hour,
			want:   []string{"10.1.0.9"},
		},
		"Released": {
			reason: "A released lease does not occupy the address.",
			leases: []kea.Lease{lease(mac2, ip(9), noon, state(kea.LeaseStateReleased))},
		},
		"Else": {
			reason: "A lease of another address does not occupy the requested address.",
			leases: []kea.Lease{lease(mac2, ip(8), noon)},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			m := withSnapshot(content{subnets: []kea.Subnet{subnet1}, leases: tc.leases}, inMemory)
			q := queryFor(mac1)
			q.Addresses = []netip.Addr{ip(9)}
			views, _ := m.Views([]string{"kea1"}, q, noon.Add(tc.at))
			if diff := cmp.Diff(tc.want, addresses(views[0].Occupants)); diff != "" {
				t.Errorf("%s\nViews(...): -want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}

// TestListingCopiesPage checks that the mirror does not refer to a page, because the client reuses
// the page's memory.
func TestListingCopiesPage(t *testing.T) {
	m := mirror.New(cluster)
	c := fleetOf(1)
	takeSnapshot(m, c, inMemory, noon)
	want := c.leases[0]
	c.leases[0] = kea.Lease{}
	views, errs := m.Views([]string{"kea1"}, fleetQuery(0), noon)
	if len(views) != 1 || len(views[0].Leases) != 1 || views[0].Leases[0] != want {
		t.Errorf("Views(...): %+v, %v; want the lease %+v", views, errs, want)
	}
}
