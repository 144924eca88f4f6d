// SPDX-License-Identifier: Apache-2.0

package mirror_test

import (
	"testing"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// snapshotAfterRestart is like takeSnapshot, for a Kea that has restarted since the last snapshot.
func snapshotAfterRestart(m *mirror.Mirror, c content, at time.Time) {
	sc := m.BeginSnapshot("kea1", at)
	sc.SetMemoryLost()
	fill(sc, c, at)
	m.Commit(sc, inMemory, at)
}

// TestPutBack restores a lost reservation, and checks whether it must be read back from Kea.
func TestPutBack(t *testing.T) {
	t.Parallel()
	original := host(mac1, ip(1), ownedBy(me), named("vm1"))
	full := content{subnets: []kea.Subnet{subnet1}, memory: []kea.Reservation{original}}
	gone := content{subnets: full.subnets}
	restart := func(m *mirror.Mirror) { snapshotAfterRestart(m, gone, noon.Add(time.Minute)) }
	restartAgain := func(m *mirror.Mirror) { snapshotAfterRestart(m, gone, noon.Add(5*time.Minute)) }
	putBack := func(m *mirror.Mirror) { m.PutBack(memory, key(mac1), original) }
	listed := func(m *mirror.Mirror) { takeSnapshot(m, full, inMemory, noon.Add(2*time.Minute)) }
	disappear := func(m *mirror.Mirror) { takeSnapshot(m, gone, inMemory, noon.Add(3*time.Minute)) }
	cases := map[string]struct {
		reason string
		before []func(*mirror.Mirror)
		added  kea.Reservation
		want   bool
	}{
		"AsItWas": {
			reason: "A host that was lost in a restart and restored unchanged needs no read.",
			before: []func(*mirror.Mirror){restart},
			added:  original,
			want:   true,
		},
		"Otherwise": {
			reason: "A host that is restored with another hostname must be read, because Kea may store it differently.",
			before: []func(*mirror.Mirror){restart},
			added:  host(mac1, ip(1), ownedBy(me), named("vm2")),
		},
		"OtherOwner": {
			reason: "A host that is restored with another ownership marker must be read.",
			before: []func(*mirror.Mirror){restart},
			added:  host(mac1, ip(1), ownedBy(other), named("vm1")),
		},
		"OtherContext": {
			reason: "A host that is restored with another user-context must be read.",
			before: []func(*mirror.Mirror){restart},
			added: host(mac1, ip(1), named("vm1"), func(r *kea.Reservation) {
				ownedBy(me)(r)
				r.UserContext["site"] = "rack7"
			}),
		},
		"GoneWithoutStart": {
			reason: "A host that disappeared without a restart must be read.",
			before: []func(*mirror.Mirror){disappear},
			added:  original,
		},
		"GoneAgain": {
			reason: "A restored host that disappears again without a restart must be read.",
			before: []func(*mirror.Mirror){restart, putBack, disappear},
			added:  original,
		},
		"StartedAgain": {
			reason: "A restored host that a snapshot has listed needs no read after another restart.",
			before: []func(*mirror.Mirror){restart, putBack, listed, restartAgain},
			added:  original,
			want:   true,
		},
		"StartedTwice": {
			reason: "A host needs no read if Kea restarts twice before the host is restored.",
			before: []func(*mirror.Mirror){restart, restartAgain},
			added:  original,
			want:   true,
		},
		"StartedAgainUnread": {
			reason: "A restored host that no snapshot has listed must be read after another restart.",
			before: []func(*mirror.Mirror){restart, putBack, restartAgain},
			added:  original,
		},
		"StartedAfterItWent": {
			reason: "A host that disappeared before the restart must be read.",
			before: []func(*mirror.Mirror){disappear, restartAgain},
			added:  original,
		},
		"ReadAndGone": {
			reason: "A host that was read after the restart and then disappeared must be read again.",
			before: []func(*mirror.Mirror){restart, func(m *mirror.Mirror) { m.PutHost(memory, key(mac1), &original, "ns/a") }, disappear},
			added:  original,
		},
		"ListedAndGone": {
			reason: "A host that a snapshot listed after the restart and that then disappeared must be read.",
			before: []func(*mirror.Mirror){restart, listed, disappear},
			added:  original,
		},
		"SnapshotFailed": {
			reason: "A restored host needs no read even if the first snapshot after the restart failed.",
			before: []func(*mirror.Mirror){func(m *mirror.Mirror) {
				sc := m.BeginSnapshot("kea1", noon.Add(time.Minute))
				sc.SetMemoryLost()
				m.Abandon(sc)
			}, restart},
			added: original,
			want:  true,
		},
		"DatabaseGone": {
			reason: "A host that was lost with the database rather than with Kea's memory must be read.",
			before: []func(*mirror.Mirror){func(m *mirror.Mirror) {
				takeSnapshot(m, content{subnets: full.subnets, database: full.memory}, inDatabase, noon.Add(time.Minute))
			}, restartAgain},
			added: original,
		},
		"SecondSnapshot": {
			reason: "A host that is restored after a second snapshot still needs no read.",
			before: []func(*mirror.Mirror){restart, disappear},
			added:  original,
			want:   true,
		},
		"Forgotten": {
			reason: "A host whose tombstone was dropped by Forget must be read.",
			before: []func(*mirror.Mirror){restart, func(m *mirror.Mirror) { m.Forget(queryFor(mac1), me) }},
			added:  original,
		},
		"ReadMeanwhile": {
			reason: "A host must be read if a read after the restart found another host for the device.",
			before: []func(*mirror.Mirror){restart, func(m *mirror.Mirror) { m.PutHost(memory, key(mac1), new(host(mac1, ip(1))), "") }},
			added:  original,
		},
		"NeverThere": {
			reason: "A host that Kea did not have before the restart must be read.",
			before: []func(*mirror.Mirror){restart},
			added:  host(mac2, ip(2), ownedBy(other)),
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			m := withSnapshot(full, inMemory)
			for _, do := range tc.before {
				do(m)
			}
			k := key(tc.added.Identifier)
			m.SetUnconfirmed(memory, k, nil)
			ok := m.PutBack(memory, k, tc.added)
			if ok != tc.want || m.Unconfirmed("kea1", k) == tc.want {
				t.Errorf("%s\nPutBack(...): %t, unconfirmed after it: %t; want %t, %t",
					tc.reason, ok, m.Unconfirmed("kea1", k), tc.want, !tc.want)
			}
			v := viewOf(t, m, mac1, noon)
			restored := v.Host != nil && v.Host.Hostname == "vm1" && v.Tombstone == nil
			if tc.want && !restored {
				t.Errorf("%s\nViews(...): %+v, want the host, and no tombstone", tc.reason, v)
			}
		})
	}
}

// TestPutBackDuringSnapshot checks that a restored host survives a snapshot that read the store before
// the restore.
func TestPutBackDuringSnapshot(t *testing.T) {
	t.Parallel()
	original := host(mac1, ip(1), ownedBy(me))
	full := content{subnets: []kea.Subnet{subnet1}, memory: []kea.Reservation{original}}
	gone := content{subnets: full.subnets}
	m := withSnapshot(full, inMemory)
	snapshotAfterRestart(m, gone, noon.Add(time.Minute))
	sc := m.BeginSnapshot("kea1", noon.Add(2*time.Minute))
	fill(sc, gone, noon.Add(2*time.Minute))
	if !m.PutBack(memory, key(mac1), original) {
		t.Fatal("PutBack(...): false, want true")
	}
	m.Commit(sc, inMemory, noon.Add(2*time.Minute))
	if !m.HasHost(memory, key(mac1)) {
		t.Error("the snapshot removed the restored host")
	}
}
