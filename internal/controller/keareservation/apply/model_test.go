// SPDX-License-Identifier: Apache-2.0

package apply_test

import (
	"flag"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"pgregory.net/rapid"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/controller/keareservation"
	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/keatest"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/lifecycle/convert"
	"github.com/vitistack/provider-kea/internal/ownership"
)

// TestModel applies random steps to a few devices: resources are created, edited and deleted, other clients
// change Kea, Kea restarts, loses its database or fails, and time passes. Then all faults end, and the
// provider settles. Kea's content and the state of each resource must match a small reference implementation.
// A failure prints the shortest failing history as a script. To run more than 100 histories per case, with a
// random seed:
//
//	go test ./internal/controller/keareservation/apply -run TestModel -rapid.checks=2000 -rapid.seed=0
func TestModel(t *testing.T) {
	skipIfShort(t)
	cases := map[string]struct {
		database bool
		servers  int
	}{"Memory": {false, 1}, "Database": {true, 1}, "Pair": {false, 2}}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			history := rapid.SliceOfN(operation(c.database, c.servers), 1, 40)
			rapid.Check(t, func(rt *rapid.T) {
				// Draw outside the synctest bubble, because rapid must stay on its own goroutine.
				steps := history.Draw(rt, "history")
				var errs []string
				synctest.Test(t, func(t *testing.T) { errs = runModel(t, c.database, c.servers, steps) })
				if len(errs) > 0 {
					rt.Errorf("%s\n\nafter:\n-- %s --", strings.Join(errs, "\n"), strings.Join(steps, " --\n-- "))
				}
			})
		})
	}
}

// The seed is fixed, so that a newly found failure cannot block an unrelated change.
func init() { _ = flag.Set("rapid.seed", "1") }

const (
	devices   = 4
	addresses = 5
)

func device(i int) string { return fmt.Sprintf("02:00:00:01:00:%02x", i) }

// operation draws a step. Devices 1 and 2 have resources; devices 3 and 4 belong to other owners.
func operation(database bool, servers int) *rapid.Generator[string] {
	store := kea.TargetMemory
	if database {
		store = kea.TargetDatabase
	}
	return rapid.Custom(func(rt *rapid.T) string {
		pick := func(label string, from ...string) string { return rapid.SampledFrom(from).Draw(rt, label) }
		ours := rapid.IntRange(1, 2).Draw(rt, "ours")
		every := rapid.IntRange(1, devices).Draw(rt, "device")
		ip := fmt.Sprintf("10.64.0.%d", 50+rapid.IntRange(1, addresses).Draw(rt, "address"))
		command := pick("command", "reservation-add", "reservation-update", "reservation-del", "reservation-get", "reservation-get-page", "status-get")
		fault := pick("fault", "Refuse", "LoseAnswer", "CutJSON", "Unauthorized", "ServerError", "Hang", "Reject")
		fields := pick("fields", "", " hostname=a", " hostname=b", " option=6:10.0.0.2", " hostname=a option=43:010102,hex")
		mark := ""
		if every > 2 {
			mark = pick("mark", "", " owner=c2:x", " option=43:0102,hex")
		}
		at := pick("server", []string{"kea", "kea2"}[:servers]...)
		put := fmt.Sprintf("%s put %s %s %s site=s%d%s", at, store, device(every), ip, ours, mark)
		steps := []string{
			// The resources adopt, because other clients reserve different addresses for these devices.
			fmt.Sprintf("want vm%d %s%s adopt",
				ours, device(ours), fields), fmt.Sprintf("want vm%d %s %s%s adopt", ours, device(ours), ip, fields),
			fmt.Sprintf("delete vm%d", ours), put, fmt.Sprintf("%s del %s %s", at, store, device(every)),
			fmt.Sprintf("%s lease %s %s", at, device(every), ip), at + " release " + ip, at + " restart", at + " reload",
			fmt.Sprintf("%s fail %s %s 1", at, command, fault), at + " fail any Hang", at + " fail any Refuse", at + " heal", "tick 1s", "tick 5s", "tick 30s", "provider restart",
		}
		if database {
			steps = append(steps, "kea lose-database", "kea restore-database")
		}
		return pick("step", steps...)
	})
}

// model is a fixture together with the state that the test tracks independently.
type model struct {
	*fixture

	store kea.OperationTarget
	errs  []string
	// foreign contains each server's reservations of devices without a resource, as they were last written.
	foreign []map[string]string
	// leases contains each server's leases by address.
	leases []map[string]kea.Lease
}

func (m *model) errorf(format string, args ...any) {
	m.errs = append(m.errs, fmt.Sprintf(format, args...))
}

// runModel runs the steps, lets the provider settle, and returns the violations.
func runModel(t *testing.T, database bool, servers int, steps []string) []string {
	m := &model{fixture: newFixture(t), store: kea.TargetMemory}
	m.fail = m.errorf
	m.servers = servers
	for range servers {
		m.foreign = append(m.foreign, map[string]string{})
		m.leases = append(m.leases, map[string]kea.Lease{})
	}
	if database {
		m.options.Database = keatest.NewDatabase()
		m.store = kea.TargetDatabase
	}
	m.start()
	defer m.stop()
	for _, line := range steps {
		m.runIfPossible(line)
	}
	m.endFaults()
	m.check()
	return m.errs
}

// runIfPossible runs a step, unless the API server or Kea would refuse it.
func (m *model) runIfPossible(line string) {
	words := strings.Fields(line)
	verb := words[0]
	server := 0
	if number, ok := strings.CutPrefix(verb, "kea"); ok {
		verb = "kea " + words[1]
		if number == "2" {
			server = 1
		}
	}
	switch verb {
	case "delete":
		if r := m.api.Stored(words[1]); r == nil || meta.WasDeleted(r) {
			return
		}
	case "want":
		if r := m.api.Stored(words[1]); r != nil && meta.WasDeleted(r) {
			return
		}
	case "kea put":
		if m.taken(server, words[4], words[3]) {
			return // Kea refuses it.
		}
	}
	m.step(line)
	switch verb {
	case "kea put":
		if hw := words[3]; hw > device(2) {
			m.foreign[server][hw] = m.line(server, hw)
		}
	case "kea del":
		delete(m.foreign[server], words[3])
	case "kea lease":
		m.leases[server][words[3]] = m.lease(words[2:])
	case "kea release":
		delete(m.leases[server], words[2])
	case "kea restart", "kea reload":
		if m.store == kea.TargetMemory {
			clear(m.foreign[server])
		}
		m.tick(2 * time.Second) // Two restarts within one second are indistinguishable.
	}
}

// taken reports whether a device other than hw has the address on a server.
func (m *model) taken(server int, ip, hw string) bool {
	return slices.ContainsFunc(m.keas[server].Reservations(m.store), func(h kea.Reservation) bool {
		return h.IPAddress == netip.MustParseAddr(ip) && h.Identifier.Value != hw
	})
}

// line describes a device's reservation on a server, or returns "" if there is none.
func (m *model) line(server int, hw string) string {
	for _, h := range m.keas[server].Reservations(m.store) {
		if h.Identifier.Value == hw {
			return hostLine(h)
		}
	}
	return ""
}

// endFaults ends all faults, lets the provider settle, and checks that it then writes nothing.
func (m *model) endFaults() {
	for _, k := range m.keas {
		k.ClearFaults()
		k.RestoreDatabase()
	}
	const ticks = 40
	for range ticks {
		m.tick(5 * time.Second)
	}
	for _, k := range m.keas {
		k.ResetLog()
	}
	m.tick(time.Minute)
	for _, k := range m.keas {
		for _, line := range k.Log() {
			if strings.HasPrefix(line, "reservation-add") || strings.HasPrefix(line, "reservation-update") || strings.HasPrefix(line, "reservation-del") {
				m.errorf("Kea is written to though nothing happens: %s", line)
			}
		}
	}
}

// check compares Kea and the resources with the reference implementation.
func (m *model) check() {
	for server := range m.keas {
		m.checkServer(server)
	}
	for _, name := range m.names() {
		r := m.resource(name)
		state := m.state(name)
		want := decide.Reserved
		ok := true
		for server := range m.keas {
			state, right := m.reference(r, m.expectedAddress(r), m.keas[server].Reservations(m.store))
			if state != decide.Reserved {
				want = state
				ok = right
				break
			}
			ok = ok && right
		}
		if !strings.HasPrefix(state, string(want)) || !ok || strings.Contains(state, "(kea") {
			m.errorf("%s is %q, want %s; Kea has %q", name, state, want, m.line(0, r.Device.Value))
		}
	}
}

func (m *model) checkServer(server int) {
	hosts := m.keas[server].Reservations(m.store)
	for hw, want := range m.foreign[server] {
		if got := m.line(server, hw); got != want {
			m.errorf("the reservation of %s was %q and is %q", hw, want, got)
		}
	}
	for _, h := range hosts {
		owner, marked := ownership.OwnerOf(&h)
		if name := strings.TrimPrefix(owner.Resource, "ns/"); marked && owner.Cluster == cluster && m.api.Stored(name) == nil {
			m.errorf("the resource of %s is gone", hostLine(h))
		}
		same := slices.IndexFunc(hosts, func(o kea.Reservation) bool { return o.IPAddress == h.IPAddress && o.Identifier != h.Identifier })
		if h.IPAddress.IsValid() && same >= 0 {
			m.errorf("%s and %s have one address", hostLine(h), hostLine(hosts[same]))
		}
	}
}

// reference returns the expected state of a resource for a server's final reservations, and whether those
// reservations are correct for that state.
func (m *model) reference(r *keareservation.Reservation, a netip.Addr, hosts []kea.Reservation) (decide.State, bool) {
	var observed *kea.Reservation
	for i, h := range hosts {
		if h.Identifier == r.Device {
			observed = &hosts[i]
		}
	}
	if !a.IsValid() {
		return decide.AwaitingLease, observed == nil || !observed.IPAddress.IsValid()
	}
	for _, h := range hosts {
		if h.IPAddress == a && h.Identifier != r.Device {
			return decide.AddressConflict, true
		}
	}
	if observed == nil {
		return decide.Reserved, false
	}
	owner, _ := ownership.OwnerOf(observed)
	spec := r.Resource.(*v1alpha1.KeaReservation).Spec.ForProvider
	if observed.IPAddress != a || owner.Resource != lifecycle.Name(r) {
		return decide.Reserved, false
	}
	if spec.Hostname != nil && observed.Hostname != *spec.Hostname {
		return decide.Reserved, false
	}
	for _, want := range convert.Each(spec.OptionData, convert.OptionOf) {
		isWanted := func(o kea.OptionData) bool { return o.Code == want.Code && o.Data == want.Data }
		if !slices.ContainsFunc(observed.OptionData, isWanted) {
			return decide.Reserved, false
		}
	}
	return decide.Reserved, true
}

// expectedAddress returns the address that a resource must have.
func (m *model) expectedAddress(r *keareservation.Reservation) netip.Addr {
	if len(r.Addresses) > 0 {
		return r.Addresses[0]
	}
	for _, k := range m.keas {
		for _, h := range k.Reservations(m.store) {
			if h.Identifier == r.Device && h.IPAddress.IsValid() {
				return h.IPAddress
			}
		}
	}
	if lease := m.newestLease(r.Device); lease != nil {
		return lease.IPAddress
	}
	return netip.Addr{}
}

func (m *model) newestLease(hw kea.Identifier) *kea.Lease {
	var newest *kea.Lease
	for _, leases := range m.leases {
		var own *kea.Lease
		for _, l := range leases {
			if l.HWAddress != hw {
				continue
			}
			if own == nil || isPreferred(l, *own) {
				own = &l
			}
		}
		if own != nil && (newest == nil || own.CLTT.After(newest.CLTT)) {
			newest = own
		}
	}
	return newest
}

// isPreferred reports whether lease a is newer than lease b. The lower address breaks a tie.
func isPreferred(a, b kea.Lease) bool {
	if a.CLTT.Equal(b.CLTT) {
		return a.IPAddress.Less(b.IPAddress)
	}
	return a.CLTT.After(b.CLTT)
}
