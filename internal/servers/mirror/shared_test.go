// SPDX-License-Identifier: Apache-2.0

package mirror_test

import (
	"testing"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// TestSharedDatabase checks that a shared hosts-database is one store, regardless of the server
// through which it is read or written.
func TestSharedDatabase(t *testing.T) {
	t.Parallel()
	settings := inDatabase
	settings.Shared = true
	full := content{subnets: []kea.Subnet{subnet1}, database: []kea.Reservation{host(mac1, ip(1), ownedBy(me))}}
	m := mirror.New(cluster)
	begin := func(name string, c content, at time.Time) *mirror.Snapshot {
		sc := m.BeginSnapshot(name, at)
		fill(sc, c, at)
		return sc
	}
	expectHostname := func(when, want string) {
		t.Helper()
		views, errs := m.Views([]string{"kea1", "kea2"}, queryFor(mac1), noon)
		if len(errs) > 0 || len(views) != 4 {
			t.Fatalf("Views(...) %s: %+v, %v, want four views", when, views, errs)
		}
		if views[0].Store != views[2].Store || views[1].Store == views[3].Store {
			t.Fatalf("Views(...) %s: %+v, want one database and two memory stores", when, views)
		}
		for _, v := range []mirror.View{views[0], views[2]} {
			if got := v.Host; got == nil || got.Hostname != want {
				t.Errorf("Views(...) %s: %s has %+v, want %q", when, v.Server, got, want)
			}
		}
	}
	// The first snapshots of both servers run concurrently.
	first := begin("kea1", full, noon)
	second := begin("kea2", full, noon)
	m.Commit(first, settings, noon)
	m.PutHost(database, key(mac1), new(host(mac1, ip(1), ownedBy(me), named("new"))), "ns/a")
	m.Commit(second, settings, noon)
	expectHostname("after a write through kea1 and an older snapshot of kea2", "new")

	// Later, only kea1 reads the database.
	later := noon.Add(time.Minute)
	skips := begin("kea2", content{subnets: full.subnets}, later)
	m.SkipDatabase(skips)
	if n := skips.Count(kea.TargetDatabase); n != 1 {
		t.Errorf("Count(...): %d hosts in the database that is read elsewhere, want 1", n)
	}
	if c := m.Commit(skips, settings, later); !c.Empty() {
		t.Errorf("Commit(...) without the database: %+v, want no changes", c)
	}
	expectHostname("after a snapshot that did not read the database", "new")
	changed := content{subnets: full.subnets, database: []kea.Reservation{host(mac1, ip(1), ownedBy(me), named("changed"))}}
	checkChanges(t, "An external change is reported once.", enqueued([]kea.Identifier{mac1}, ip(1)), m.Commit(begin("kea1", changed, later), settings, later))
	expectHostname("after a snapshot of kea1", "changed")

	// Two concurrent snapshots: the content of the first is kept, together with later single reads.
	first = begin("kea1", changed, later)
	second = begin("kea2", full, later)
	m.Commit(first, settings, later)
	m.PutHost(database, key(mac1), new(host(mac1, ip(1), ownedBy(me), named("newest"))), "ns/a")
	m.Commit(second, settings, later)
	expectHostname("after two snapshots at once", "newest")

	orphans, err := m.Orphans(func(string, kea.Identifier) (bool, error) { return false, nil })
	if err != nil || len(orphans) != 1 || orphans[0].Store != database {
		t.Errorf("Orphans(...): %+v, %v, want one, in %s", orphans, err, database)
	}
	m.Drop("kea1")
	if views, _ := m.Views([]string{"kea2"}, queryFor(mac1), noon); len(views) != 2 || views[0].Host == nil {
		t.Errorf("Views(...) without kea1: %+v, want the host that kea2 has, too", views)
	}

	// Once kea2 stops sharing the database, it gets a separate store.
	m.Commit(begin("kea1", full, later), settings, later)
	if c := m.Commit(begin("kea2", content{subnets: full.subnets}, later), inDatabase, later); c.Empty() {
		t.Error("Commit(...) of a separate, empty database: no changes")
	}
	views, _ := m.Views([]string{"kea1", "kea2"}, queryFor(mac1), noon)
	if views[0].Host == nil || views[2].Host != nil || views[2].Tombstone == nil {
		t.Errorf("Views(...): %+v, want the host on kea1, and a tombstone on kea2", views)
	}
}
