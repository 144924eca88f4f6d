// SPDX-License-Identifier: Apache-2.0

package decide_test

import (
	"flag"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
)

// Each property is checked 1,000 times instead of rapid's default of 100, because most failures need a rare
// combination of values. The seed is fixed, so that a new finding cannot block an unrelated change. To search further:
//
//	go test ./internal/controller/keareservation/decide -run TestDecideConverges -rapid.checks=100000 -rapid.seed=0
func init() {
	_ = flag.Set("rapid.checks", "1000")
	_ = flag.Set("rapid.seed", "1")
}

// TestDecideConverges executes plans on a small model of Kea. For any content of the stores, two rounds must
// end in an up-to-date or blocked state, and no step may do harm.
func TestDecideConverges(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		m := drawModel(t)
		desired := drawDesired(t)
		before := m.clone()
		started := decide.Decide(m.views(desired), desired, me)
		var p decide.Plan
		for range 2 {
			p = decide.Decide(m.views(desired), desired, me)
			if len(p.Steps) == 0 {
				break
			}
			for _, step := range p.Steps {
				m.checkStep(t, step, desired)
				m.execute(t, step, desired)
			}
		}
		p = decide.Decide(m.views(desired), desired, me)
		if len(p.Steps) > 0 {
			t.Fatalf("two rounds were not enough: %+v (%s), after %+v\n%s", planOf(p), p.Difference(), planOf(started), m)
		}
		if !decide.InfoOf(p.State).UpToDate && !decide.InfoOf(p.State).Blocked {
			t.Fatalf("the plan has no steps, but is neither up to date nor blocked: %+v", planOf(p))
		}
		checkUnharmed(t, before, m, desired)
		if p.State == decide.Reserved {
			checkReserved(t, m, desired, p)
		}
	})
}

// checkStep checks that a step is harmless, before the step is executed.
func (m *model) checkStep(t *rapid.T, step decide.Step, desired decide.Desired) {
	if step.Want.Identifier != mac {
		t.Fatalf("a step for another device: %+v", step)
	}
	st := m.stores[step.Store]
	observed := st.hosts[hostKey{step.Want.SubnetID, mac}]
	if observed != nil && ownedByOther(observed) && !desired.Adopt {
		t.Fatalf("a step on a reservation of another owner: %+v", step)
	}
	if step.Action == decide.Remove {
		if st.primary || observed == nil {
			t.Fatalf("a step removes %+v, which is not a copy", step)
		}
		return
	}
	for _, o := range step.Want.OptionData {
		if o.Opaque() && !slices.ContainsFunc(desired.OptionData, func(w kea.OptionData) bool { return w.Code == o.Code && w.Opaque() }) {
			t.Fatalf("a step would erase option %d: %+v", o.Code, step)
		}
	}
}

// mustStayUnchanged reports whether an existing reservation of the desired device must stay unchanged if no
// reservation has the resource's own marker. A hidden reservation gives the device no address.
func mustStayUnchanged(r *kea.Reservation, hidden bool, desired decide.Desired) bool {
	take, allowed := desired.Grant.Allows(subnet.Prefix)
	_, marked := ownership.OwnerOf(r)
	switch {
	case !allowed:
		return true
	case marked:
		takesOver := desired.Adopt && take == ownership.TakeAny
		return ownedByOther(r) && !takesOver
	case desired.Past.Managed:
		return false
	case take == ownership.TakeNothing:
		return true
	}
	givesAddress := !hidden && r.IPAddress.IsValid()
	wouldMove := givesAddress && len(desired.Addresses) > 0 && r.IPAddress != desired.Addresses[0]
	return wouldMove && !desired.Adopt
}

// ownsOne reports whether any reservation has the resource's own marker.
func (m *model) ownsOne() bool {
	for _, st := range m.stores {
		for _, r := range st.hosts {
			if owner, marked := ownership.OwnerOf(r); marked && owner == me {
				return true
			}
		}
	}
	return false
}

func ownedByOther(r *kea.Reservation) bool {
	owner, marked := ownership.OwnerOf(r)
	return marked && owner != me
}

// checkUnharmed checks that everything outside the control of the desired reservation is unchanged.
func checkUnharmed(t *rapid.T, before, after *model, desired decide.Desired) {
	for at, old := range before.stores {
		current := after.stores[at]
		for k, r := range old.hosts {
			now := current.hosts[k]
			memory := before.stores[kea.Store{Server: at.Server, Place: kea.TargetMemory}]
			hidden := at.Place == kea.TargetDatabase && memory != nil && memory.hosts[k] != nil
			claimed := before.ownsOne() && !ownedByOther(r)
			protected := mustStayUnchanged(r, hidden, desired) && !claimed
			_, allowed := desired.Grant.Allows(subnet.Prefix)
			if k.hw != mac || protected || !allowed {
				if diff := cmp.Diff(r, now, equate()); diff != "" {
					t.Fatalf("%s: a reservation that does not belong to the resource has changed: -before, +after:\n%s", at, diff)
				}
				continue
			}
			if now == nil && !old.primary {
				// The copy was removed. If the primary store had no reservation, it must have received the copy's content.
				if primary := before.primaryOf(at); before.stores[primary].hosts[k] != nil {
					continue
				}
				now = after.stores[after.primaryOf(at)].hosts[k]
			}
			if now == nil {
				t.Fatalf("%s: the reservation is gone: %+v", at, r)
			}
			checkKept(t, r, now, desired)
		}
		for k, r := range current.hosts {
			if old.hosts[k] == nil && k.hw != mac {
				t.Fatalf("%s: a reservation of another device has been added: %+v", at, r)
			}
		}
	}
}

// checkKept checks that a reservation keeps every value that the spec does not set and that its former marker
// does not list.
func checkKept(t *rapid.T, old, now *kea.Reservation, desired decide.Desired) {
	marks := managesOf(old)
	for _, f := range []struct {
		name     string
		wanted   *string
		old, now string
	}{
		{"hostname", desired.Texts["hostname"], old.Hostname, now.Hostname},
		{"boot-file-name", desired.Texts["boot-file-name"], old.BootFileName, now.BootFileName},
		{"client-classes", classesText(desired.ClientClasses), strings.Join(old.ClientClasses, ","), strings.Join(now.ClientClasses, ",")},
	} {
		if f.wanted == nil && !slices.Contains(marks, f.name) && f.old != f.now {
			t.Fatalf("%s was %q, and is %q", f.name, f.old, f.now)
		}
	}
	if old.UserContext["note"] != now.UserContext["note"] {
		t.Fatalf("user-context was %v, and is %v", old.UserContext, now.UserContext)
	}
	if diff := cmp.Diff(old.Extra, now.Extra, equate()); diff != "" {
		t.Fatalf("members that the client does not know: -before, +after:\n%s", diff)
	}
	for _, o := range old.OptionData {
		managed := slices.ContainsFunc(marks, func(f string) bool {
			return strings.HasPrefix(f, "option-data/dhcp4/"+o.Name) || strings.HasPrefix(f, fmt.Sprintf("option-data/dhcp4/%d", o.Code))
		})
		wanted := slices.ContainsFunc(desired.OptionData, func(w kea.OptionData) bool {
			otherVendor := o.Code == 125 && w.Data != o.Data // Option 125 occurs once for each vendor.
			return w.Code == o.Code && slices.Equal(w.ClientClasses, o.ClientClasses) && !otherVendor
		})
		kept := slices.ContainsFunc(now.OptionData, func(n kea.OptionData) bool { return cmp.Equal(o, n, equate()) })
		if !managed && !wanted && !kept {
			t.Fatalf("option %+v was lost: now %+v", o, now.OptionData)
		}
	}
}

func classesText(classes []string) *string {
	if classes == nil {
		return nil
	}
	return new(strings.Join(classes, ","))
}

func managesOf(r *kea.Reservation) []string {
	fields, _ := r.UserContext["crossplane"].(map[string]any)
	list, _ := fields["manages"].([]any)
	var out []string
	for _, f := range list {
		out = append(out, f.(string))
	}
	return out
}

// checkReserved checks that the primary store of every server contains the values that the spec sets.
func checkReserved(t *rapid.T, m *model, desired decide.Desired, p decide.Plan) {
	for at, st := range m.stores {
		if !st.primary {
			if r := st.hosts[hostKey{subnet.ID, mac}]; r != nil && at.Place == kea.TargetMemory {
				t.Fatalf("%s: a copy still hides the reservation in the database: %+v", at, r)
			}
			continue
		}
		r := st.hosts[hostKey{subnet.ID, mac}]
		if r == nil || r.IPAddress != p.Address() {
			t.Fatalf("%s: %+v, want %s", at, r, p.Address())
		}
		if desired.Texts["hostname"] != nil && r.Hostname != strings.TrimSuffix(*desired.Texts["hostname"], ".") {
			t.Fatalf("%s: hostname %q, want %q", at, r.Hostname, *desired.Texts["hostname"])
		}
		if desired.Texts["boot-file-name"] != nil && r.BootFileName != *desired.Texts["boot-file-name"] {
			t.Fatalf("%s: boot-file-name %q, want %q", at, r.BootFileName, *desired.Texts["boot-file-name"])
		}
		for _, w := range desired.OptionData {
			isWanted := func(o kea.OptionData) bool {
				return o.Code == w.Code &&
					strings.EqualFold(o.Data, w.Data) &&
					slices.Equal(o.ClientClasses, w.ClientClasses) &&
					isTrue(o.AlwaysSend) == isTrue(w.AlwaysSend)
			}
			if !slices.ContainsFunc(r.OptionData, isWanted) {
				t.Fatalf("%s: no option %+v in %+v", at, w, r.OptionData)
			}
		}
		owner, marked := ownership.OwnerOf(r)
		hasOwnMarker := marked && owner == me
		if !hasOwnMarker && p.Message == "" {
			t.Fatalf("%s: not marked, and the plan does not say why: %+v", at, r)
		}
	}
}

func isTrue(b *bool) bool { return b != nil && *b }

// drawDesired draws a desired reservation.
func drawDesired(t *rapid.T) decide.Desired {
	desired := desiredAt(none)
	if rapid.Bool().Draw(t, "address given") {
		desired.Addresses = []netip.Addr{drawAddress(t, "wanted address")}
	}
	if rapid.Bool().Draw(t, "hostname set") {
		// The model drops the trailing dot of a name, as an example of all values that Kea normalizes.
		desired.Texts["hostname"] = new(rapid.SampledFrom([]string{"", "a", "b", "a."}).Draw(t, "wanted hostname"))
	}
	if rapid.Bool().Draw(t, "boot file set") {
		desired.Texts["boot-file-name"] = new(rapid.SampledFrom([]string{"", "x.efi"}).Draw(t, "wanted boot file"))
	}
	if rapid.Bool().Draw(t, "classes set") {
		desired.ClientClasses = rapid.SampledFrom([][]string{{}, {"gold"}, {"gold", "vip"}}).Draw(t, "wanted classes")
	}
	for _, o := range []kea.OptionData{
		{Code: 6, Data: "10.0.0.9"},
		{Name: "domain-name-servers", Data: "10.0.0.8", AlwaysSend: new(true)},
		{Code: 43, Data: "0104", CSVFormat: new(false)},
		{Code: 43, Data: "0105", CSVFormat: new(false), ClientClasses: []string{"gold"}},
		{Code: 125, Data: "2234"},
		{Code: 125, Data: "3561"},
		{Code: 222, Data: "cafe", CSVFormat: new(false)},
	} {
		if rapid.IntRange(0, 3).Draw(t, "wanted option") == 0 {
			if o.Name != "" {
				if slices.ContainsFunc(desired.OptionData, func(w kea.OptionData) bool { return w.Code == 6 }) {
					continue
				}
				o.Code = 6
			}
			desired.OptionData = append(desired.OptionData, o)
		}
	}
	desired.Adopt = rapid.IntRange(0, 3).Draw(t, "adopt") == 0
	desired.Past.Managed = rapid.Bool().Draw(t, "was reserved")
	if rapid.Bool().Draw(t, "limited") {
		desired.Grant.Limited = true
		for range rapid.IntRange(0, 2).Draw(t, "rules") {
			desired.Grant.Rules = append(desired.Grant.Rules, ownership.Rule{
				Prefixes: rapid.SampledFrom([][]netip.Prefix{nil, {subnet.Prefix}, {netip.MustParsePrefix("10.99.0.0/16")}}).Draw(t, "prefixes"),
				Takeover: rapid.SampledFrom([]ownership.Takeover{ownership.TakeNothing, ownership.TakeUnmarked, ownership.TakeAny}).Draw(t, "take over"),
			})
		}
	}
	return desired
}

func drawAddress(t *rapid.T, label string) netip.Addr {
	return ip(byte(rapid.IntRange(50, 53).Draw(t, label)))
}
