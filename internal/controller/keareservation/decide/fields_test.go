// SPDX-License-Identifier: Apache-2.0

package decide_test

import (
	"encoding/json"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
)

// TestDecideFields checks the fields of the reservation that a plan writes.
func TestDecideFields(t *testing.T) {
	t.Parallel()
	cases := map[string]struct {
		reason   string
		observed *kea.Reservation
		change   func(*decide.Desired)
		want     kea.Reservation
	}{
		"New": {
			reason: "A new reservation has only an identifier, an address and a marker.",
			change: func(*decide.Desired) {},
			want:   kea.Reservation{SubnetID: 1, Identifier: mac, IPAddress: ip(50), UserContext: marked(me)},
		},
		"All": {
			reason: "Every field of the spec is written, and the marker lists the fields in sorted order.",
			change: func(i *decide.Desired) {
				i.Texts["hostname"] = new("a")
				i.Texts["next-server"] = new("10.0.0.7")
				i.Texts["server-hostname"] = new("boot")
				i.Texts["boot-file-name"] = new("x.efi")
				i.ClientClasses = []string{"gold"}
				i.OptionData = []kea.OptionData{{Code: 6, Data: "10.0.0.9"}}
			},
			want: kea.Reservation{
				SubnetID:       1,
				Identifier:     mac,
				IPAddress:      ip(50),
				Hostname:       "a",
				NextServer:     "10.0.0.7",
				ServerHostname: "boot",
				BootFileName:   "x.efi",
				ClientClasses:  []string{"gold"},
				OptionData:     []kea.OptionData{{Code: 6, Data: "10.0.0.9"}},
				UserContext:    marked(me, "boot-file-name", "client-classes", "hostname", "next-server", "option-data/dhcp4/6", "server-hostname"),
			},
		},
		"OthersSurvive": {
			reason: "Fields that the spec does not set are preserved, including unknown keys in the marker.",
			observed: &kea.Reservation{
				SubnetID:      1,
				Identifier:    mac,
				Hostname:      "a",
				BootFileName:  "caf\xe9",
				ClientClasses: []string{"gold"},
				OptionData:    []kea.OptionData{keaDNS},
				UserContext: map[string]any{
					"note":       "keep",
					"crossplane": map[string]any{"cluster": me.Cluster, "resource": me.Resource, "since": "2024"},
				},
				Extra: map[string]json.RawMessage{"new-member": json.RawMessage(`1`)},
			},
			change: func(*decide.Desired) {},
			want: kea.Reservation{
				SubnetID:      1,
				Identifier:    mac,
				IPAddress:     ip(50),
				Hostname:      "a",
				BootFileName:  "caf\xe9",
				ClientClasses: []string{"gold"},
				OptionData:    []kea.OptionData{keaDNS},
				UserContext: map[string]any{
					"note":       "keep",
					"crossplane": map[string]any{"cluster": me.Cluster, "resource": me.Resource, "since": "2024"},
				},
				Extra: map[string]json.RawMessage{"new-member": json.RawMessage(`1`)},
			},
		},
		"NoLongerWanted": {
			reason: "A field that was removed from the spec reverts to Kea's default, and a field that was never managed keeps its value.",
			observed: &kea.Reservation{
				SubnetID:      1,
				Identifier:    mac,
				Hostname:      "ours",
				BootFileName:  "theirs",
				ClientClasses: []string{"gold"},
				UserContext:   marked(me, "hostname", "client-classes"),
			},
			change: func(*decide.Desired) {},
			want:   kea.Reservation{SubnetID: 1, Identifier: mac, IPAddress: ip(50), BootFileName: "theirs", UserContext: marked(me)},
		},
		"Emptied": {
			reason:   "An empty value in the spec clears the field, unlike an unset value.",
			observed: &kea.Reservation{SubnetID: 1, Identifier: mac, Hostname: "a", ClientClasses: []string{"gold"}},
			change: func(i *decide.Desired) {
				i.Texts["hostname"] = new("")
				i.ClientClasses = []string{}
			},
			want: kea.Reservation{SubnetID: 1, Identifier: mac, IPAddress: ip(50), UserContext: marked(me, "client-classes", "hostname")},
		},
		"TakenOver": {
			reason: "A field that only the former owner managed keeps its value.",
			observed: &kea.Reservation{
				SubnetID:    1,
				Identifier:  mac,
				Hostname:    "theirs",
				NextServer:  "10.0.0.7",
				UserContext: marked(vm02, "hostname"),
			},
			change: adopt,
			want: kea.Reservation{
				SubnetID:    1,
				Identifier:  mac,
				IPAddress:   ip(50),
				Hostname:    "theirs",
				NextServer:  "10.0.0.7",
				UserContext: marked(me),
			},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			v := view("memory@kea1", has(tc.observed))
			var before kea.Reservation
			if tc.observed != nil {
				before = tc.observed.Clone()
			}
			step := onlyStep(t, decide.Decide([]decide.View{v}, desiredAt(ip(50), tc.change), me))
			if diff := cmp.Diff(tc.want, step.Want, equate()); diff != "" {
				t.Errorf("%s\nDecide(...): -want, +got:\n%s", tc.reason, diff)
			}
			if tc.observed == nil {
				return
			}
			if diff := cmp.Diff(before, *tc.observed, equate()); diff != "" {
				t.Errorf("Decide(...) modified its arguments: -before, +after:\n%s", diff)
			}
			if diff := cmp.Diff(&before, step.Old, equate()); diff != "" {
				t.Errorf("Decide(...): Step.Old is not the existing reservation: -want, +got:\n%s", diff)
			}
		})
	}
}

// TestDecideTombstone checks which fields of a lost reservation are restored.
func TestDecideTombstone(t *testing.T) {
	t.Parallel()
	before := host(ip(50), ownedBy(me), func(r *kea.Reservation) { r.Hostname = "theirs" }, withOptions(keaRouters, opaque()))
	listsLoss := func(r *kea.Reservation) {
		r.UserContext = ownership.WithList(r.UserContext, "lost", []string{"option 43 (vendor-encapsulated-options)"})
	}
	raw := kea.OptionData{Code: 43, Data: "0104", CSVFormat: new(false)}
	taken := withHolders(kea.Reservation{SubnetID: 1, Identifier: otherMAC, IPAddress: ip(51)})
	nothing := func(*decide.View) {}
	cases := map[string]struct {
		reason  string
		view    func(*decide.View)
		desired decide.Desired
		want    kea.Reservation
	}{
		"PutBack": {
			reason:  "A lost reservation is restored with its former address and known fields while another host has the desired address.",
			view:    taken,
			desired: desiredAt(ip(51)),
			want:    *host(ip(50), ownedBy(me), func(r *kea.Reservation) { r.Hostname = "theirs" }, withOptions(keaRouters), listsLoss),
		},
		"Restored": {
			view:    nothing,
			reason:  "A lost reservation is restored with all known fields, and its marker lists the lost options.",
			desired: desiredAt(none),
			want:    *host(ip(50), ownedBy(me), func(r *kea.Reservation) { r.Hostname = "theirs" }, withOptions(keaRouters), listsLoss),
		},
		"SetByTheSpec": {
			view:    nothing,
			reason:  "An opaque option is restored with its data if the spec sets the option.",
			desired: desiredAt(none, options(raw)),
			want:    *host(ip(50), ownedBy(me, "option-data/dhcp4/43"), func(r *kea.Reservation) { r.Hostname = "theirs" }, withOptions(keaRouters, raw)),
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			p := decide.Decide([]decide.View{view("memory@kea1", lost(before), tc.view)}, tc.desired, me)
			if diff := cmp.Diff(tc.want, onlyStep(t, p).Want, equate()); diff != "" {
				t.Errorf("%s\nDecide(...): -want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}

// TestRemovedCopyWarning checks that the removal of a copy in memory names the values that it loses.
func TestRemovedCopyWarning(t *testing.T) {
	t.Parallel()
	inMemory := host(ip(50), func(r *kea.Reservation) { r.Hostname = "by-hand" })
	p := decide.Decide([]decide.View{
		view("database@kea1", has(host(ip(50), ownedBy(me)))),
		view("memory@kea1", notPrimary, has(inMemory)),
	}, desiredAt(ip(50)), me)
	want := []string{"removed the copy in memory that hid the reservation in the database; the copy differed: hostname by-hand, wanted none"}
	if diff := cmp.Diff(want, p.Warnings); diff != "" {
		t.Errorf("warnings: -want, +got:\n%s", diff)
	}
}
