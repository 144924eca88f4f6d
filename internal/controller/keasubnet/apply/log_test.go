// SPDX-License-Identifier: Apache-2.0

package apply_test

import (
	"fmt"
	"testing"
	"testing/synctest"

	"github.com/vitistack/provider-kea/internal/controller/keasubnet/apply"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/keatest"
	"github.com/vitistack/provider-kea/internal/logs/logstest"
	"github.com/vitistack/provider-kea/internal/servers"
)

// changed returns the log line for a change of the subnet.
func changed(operation, names string) string {
	return fmt.Sprintf("Changed Kea kind=KeaSubnet resource=web/web operation=%s servers=[%s] address=%s", operation, names, prefix)
}

func TestLog(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		log := &logstest.Recorder{}
		p, stop := newPair(t, hotStandby, func(c *servers.Config) { c.Log = log })
		defer stop()
		for _, file := range []string{"a", "a", "b"} {
			p.setBootFile(file)
			p.reconcile()
		}
		log.Expect(t, changed("create", "kea1 kea2"), changed("update", "kea1 kea2"))

		p.advance(interval)
		p.keas[0].Restart()
		p.advance(interval)
		log.Expect(t, "Kea server restarted or reloaded its configuration server=kea1", changed("restore", "kea1"))

		p.keas[0].Fail(keatest.Fault{Kind: keatest.Reject, Command: update})
		p.setBootFile("c")
		p.reconcile()
		log.Expect(t, changed("update", "kea2"), changed("rollback", "kea2"))

		if err := apply.Delete(t.Context(), p.set, p.desired, false); err != nil {
			t.Fatal(err)
		}
		log.Expect(t, changed("delete", "kea1 kea2"))
	})
}

func TestLogAdoption(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		log := &logstest.Recorder{}
		p, stop := newPair(t, hotStandby, func(c *servers.Config) { c.Log = log })
		defer stop()
		handMade := kea.SubnetConfig{ID: id, Prefix: prefix}
		for _, s := range p.set.All() {
			if err := s.Client().AddSubnet(t.Context(), handMade); err != nil {
				t.Fatal(err)
			}
		}
		expect := func(adopted bool, lines ...string) {
			t.Helper()
			p.reconcile()
			log.Expect(t, lines...)
			if p.adopted != adopted {
				t.Errorf("Apply(...): adopted is %t, want %t", p.adopted, adopted)
			}
		}
		p.keas[0].Fail(keatest.Fault{Kind: keatest.Reject, Command: update, Times: 1})
		expect(false, changed("adopt", "kea2"), changed("rollback", "kea2"))
		expect(true, changed("adopt", "kea1 kea2"))

		// Restoring a lost marker is not a second adoption.
		if err := p.set.All()[0].Client().UpdateSubnet(t.Context(), handMade); err != nil {
			t.Fatal(err)
		}
		expect(false, changed("restore", "kea1"))
	})
}
