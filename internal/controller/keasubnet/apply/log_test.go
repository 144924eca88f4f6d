// SPDX-License-Identifier: Apache-2.0

package apply_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/vitistack/provider-kea/internal/controller/keasubnet/apply"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/keatest"
	"github.com/vitistack/provider-kea/internal/kea/option"
	"github.com/vitistack/provider-kea/internal/logs/logstest"
	"github.com/vitistack/provider-kea/internal/servers"
	"github.com/vitistack/provider-kea/internal/servers/audit"
)

// changed returns the log line for a change of the subnet.
func changed(operation, names, cause string, changes ...string) string {
	return fmt.Sprintf("Changed Kea kind=KeaSubnet resource=web/web operation=%s servers=[%s] address=%s cause=%s changes=%v",
		operation, names, prefix, cause, changes)
}

func field(name string, from, to any) string {
	return fmt.Sprintf("%s: %q to %q", name, fmt.Sprint(from), fmt.Sprint(to))
}

func bootFile(from, to string) string { return field("boot-file-name", from, to) }

// vendorOption returns a change of the pair's option 43, whose content Kea does not return.
func vendorOption(from, to string) string {
	return field("option 43 (vendor-encapsulated-options)", from, to)
}

const (
	unknown     = option.OpaqueContent
	hiddenBytes = "(hidden) (csv-format false)"
)

func TestLog(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		log := &logstest.Recorder{}
		p, stop := newPair(t, hotStandby, func(c *servers.Config) { c.Log = log })
		defer stop()
		p.desired.Generation.Progress = audit.New
		for _, file := range []string{"a", "a", "b"} {
			p.setBootFile(file)
			p.reconcile()
		}
		log.Expect(t,
			changed("create", "kea1 kea2", "spec", bootFile("", "a"), field("id", "", id), field("option 43", "", hiddenBytes)),
			changed("update", "kea1 kea2", "spec", bootFile("a", "b"), vendorOption(unknown, hiddenBytes)),
		)

		p.advance(interval)
		p.keas[0].Restart()
		p.advance(interval)
		log.Expect(t,
			"Kea server restarted or reloaded its configuration server=kea1",
			changed("restore", "kea1", "restore", bootFile("", "b"), field("id", "", id), vendorOption("", hiddenBytes)),
		)

		p.keas[0].Fail(keatest.Fault{Kind: keatest.Reject, Command: update})
		p.setBootFile("c")
		p.reconcile()
		log.Expect(t,
			changed("update", "kea2", "spec", bootFile("b", "c"), vendorOption(unknown, hiddenBytes)),
			changed("rollback", "kea2", "spec", bootFile("c", "b"), vendorOption(hiddenBytes, unknown)),
		)

		if err := apply.Delete(t.Context(), p.set, p.desired, false); err != nil {
			t.Fatal(err)
		}
		log.Expect(t, changed("delete", "kea1 kea2", "deletion",
			bootFile("b", ""), field("id", id, ""), field("valid-lifetime", 7200, ""), vendorOption(unknown, "")))
	})
}

func TestLogUnconfirmed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		log := &logstest.Recorder{}
		p, stop := newPair(t, hotStandby, func(c *servers.Config) { c.Log = log })
		defer stop()
		p.setBootFile("a")
		p.reconcile()
		log.Reset()
		p.before = func(n int, command string) {
			if n == 0 && command == update {
				p.keas[0].Fail(keatest.Fault{Kind: keatest.Refuse})
			}
		}
		p.desired.Generation.Progress = audit.New
		p.setBootFile("b")
		p.reconcile()
		changes := []string{bootFile("a", "b"), vendorOption(unknown, hiddenBytes)}
		log.Expect(t,
			changed("update", "kea2", "spec", changes...),
			strings.Replace(changed("update", "kea1", "spec", changes...), "Changed Kea", "Kea did not confirm a change", 1),
		)
	})
}

// TestLogOmitsUserContext deletes a subnet, because that line lists all fields.
func TestLogOmitsUserContext(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		log := &logstest.Recorder{}
		p, stop := newPair(t, hotStandby, func(c *servers.Config) { c.Log = log })
		defer stop()
		var handMade kea.SubnetConfig
		address := prefix.Addr().Next()
		text := fmt.Sprintf(`{"id": %d, "subnet": %q, "ddns-qualifying-suffix": "example.com", "hostname-char-set": "secret",
			"user-context": {"comment": "secret", "token": "secret"},
			"pools": [{"pool": "%[3]s-%[3]s", "user-context": {"token": "secret"}}],
			"option-data": [{"code": 6, "data": "10.0.0.53", "user-context": {"token": "secret"}}]}`, id, prefix, address)
		if err := json.Unmarshal([]byte(text), &handMade); err != nil {
			t.Fatal(err)
		}
		for _, s := range p.set.All() {
			if err := s.Client().AddSubnet(t.Context(), handMade); err != nil {
				t.Fatal(err)
			}
		}
		p.reconcile()
		if err := apply.Delete(t.Context(), p.set, p.desired, false); err != nil {
			t.Fatal(err)
		}
		for _, want := range []string{field("comment", "(hidden)", ""), `"example.com" to ""`, `"10.0.0.53" to ""`, `pool: "` + address.String()} {
			if len(log.Lines(want)) != 1 {
				t.Errorf("want one line with %s, got %q", want, log.Lines(""))
			}
		}
		if leaks := slices.Concat(log.Lines("secret"), log.Lines("user-context")); len(leaks) > 0 {
			t.Errorf("the log contains %q", leaks)
		}
	})
}

func TestLogAdoption(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		log := &logstest.Recorder{}
		p, stop := newPair(t, hotStandby, func(c *servers.Config) { c.Log = log })
		defer stop()
		p.desired.Generation.Progress = audit.New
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
		expect(false, changed("adopt", "kea2", "spec"), changed("rollback", "kea2", "spec"))
		expect(true, changed("adopt", "kea1 kea2", "spec"))
		p.desired.Generation.Progress = audit.Applied

		// Restoring a lost marker is not a second adoption.
		if err := p.set.All()[0].Client().UpdateSubnet(t.Context(), handMade); err != nil {
			t.Fatal(err)
		}
		expect(false, changed("restore", "kea1", "restore"))
	})
}
