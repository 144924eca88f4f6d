// SPDX-License-Identifier: Apache-2.0

package mirror_test

import (
	"testing"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// TestUnconfirmed checks how long the outcome of a write stays unknown.
func TestUnconfirmed(t *testing.T) {
	t.Parallel()
	full := content{subnets: []kea.Subnet{subnet1}, memory: []kea.Reservation{host(mac1, ip(1), ownedBy(me), named("known"))}}
	mark := func(m *mirror.Mirror) { m.SetUnconfirmed(memory, key(mac1), new(host(mac1, ip(1), named("before")))) }
	cases := map[string]struct {
		reason    string
		do        func(*mirror.Mirror)
		want      bool
		tombstone string
	}{
		"Marked": {reason: "A write stays unconfirmed until the host is read.", do: mark, want: true},
		"Read": {
			reason: "A read of the host clears the unconfirmed state.",
			do: func(m *mirror.Mirror) {
				mark(m)
				m.PutHost(memory, key(mac1), new(host(mac1, ip(2))), "")
			},
		},
		"ReadAndGone": {
			reason: "If a read finds no host, the tombstone contains the host from before the write.",
			do: func(m *mirror.Mirror) {
				mark(m)
				m.PutHost(memory, key(mac1), nil, "ns/a")
			},
			tombstone: "before",
		},
		"Snapshot": {
			reason: "A snapshot that began after the write clears the unconfirmed state.",
			do: func(m *mirror.Mirror) {
				mark(m)
				takeSnapshot(m, full, inMemory, noon.Add(time.Minute))
			},
		},
		"GoneInSnapshot": {
			reason: "If a later snapshot lacks the host, the tombstone contains the last known host.",
			do: func(m *mirror.Mirror) {
				mark(m)
				takeSnapshot(m, content{subnets: full.subnets}, inMemory, noon.Add(time.Minute))
			},
			tombstone: "known",
		},
		"DuringSnapshot": {
			reason: "A snapshot that began before the write leaves the write unconfirmed.",
			want:   true,
			do: func(m *mirror.Mirror) {
				sc := m.BeginSnapshot("kea1", noon.Add(time.Minute))
				fill(sc, full, noon.Add(time.Minute))
				mark(m)
				m.Commit(sc, inMemory, noon.Add(time.Minute))
			},
		},
		"DuringFailedSnapshot": {
			reason: "A failed snapshot leaves the write unconfirmed.",
			want:   true,
			do: func(m *mirror.Mirror) {
				sc := m.BeginSnapshot("kea1", noon.Add(time.Minute))
				mark(m)
				m.Abandon(sc)
			},
		},
		"NotThereBefore": {
			reason: "An unconfirmed write of a new host creates no tombstone.",
			want:   true,
			do:     func(m *mirror.Mirror) { m.SetUnconfirmed(memory, key(mac1), nil) },
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			m := withSnapshot(full, inMemory)
			tc.do(m)
			if got := m.Unconfirmed("kea1", key(mac1)); got != tc.want {
				t.Errorf("%s\nUnconfirmed(...): %t, want %t", tc.reason, got, tc.want)
			}
			if m.Unconfirmed("kea1", key(mac2)) || m.Unconfirmed("kea2", key(mac1)) {
				t.Errorf("%s\nUnconfirmed(...): true for another host or server", tc.reason)
			}
			got := ""
			if v := viewOf(t, m, mac1, noon); v.Tombstone != nil {
				got = v.Tombstone.Hostname
			}
			if got != tc.tombstone {
				t.Errorf("%s\nViews(...): tombstone %q, want %q", tc.reason, got, tc.tombstone)
			}
		})
	}
}

// TestWritesRemembered checks that a view contains the normalized form and the refusal of a write
// until Forget is called.
func TestWritesRemembered(t *testing.T) {
	t.Parallel()
	full := content{subnets: []kea.Subnet{subnet1}, memory: []kea.Reservation{host(mac1, ip(1))}}
	m := withSnapshot(full, inMemory)
	m.PutNormalizedForm(memory, key(mac1), mirror.NormalizedForm{Want: host(mac1, ip(1), named("a")), Got: host(mac1, ip(1), named("a."))})
	m.PutRefusal(memory, key(mac1), mirror.Refusal{Want: host(mac1, ip(1)), Message: "no"})
	takeSnapshot(m, full, inMemory, noon.Add(time.Minute))
	v := viewOf(t, m, mac1, noon)
	if v.NormalizedForm == nil || v.NormalizedForm.Got.Hostname != "a." {
		t.Errorf("Views(...): %+v, want the recorded normalized form", v.NormalizedForm)
	}
	if v.Refusal == nil || v.Refusal.Message != "no" {
		t.Errorf("Views(...): %+v, want the recorded refusal", v.Refusal)
	}
	if v := viewOf(t, m, mac2, noon); v.NormalizedForm != nil || v.Refusal != nil {
		t.Errorf("Views(...) of another device: %+v and %+v, want none", v.NormalizedForm, v.Refusal)
	}
	m.Forget(queryFor(mac1), me)
	if v := viewOf(t, m, mac1, noon); v.NormalizedForm != nil || v.Refusal != nil || v.Host == nil {
		t.Errorf("Views(...) after Forget: %+v and %+v, want none, and the host", v.NormalizedForm, v.Refusal)
	}
}
