// SPDX-License-Identifier: Apache-2.0

package decide_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/kea"
)

func TestSame(t *testing.T) {
	t.Parallel()
	cases := map[string]struct {
		reason    string
		want, got *kea.Reservation
		same      bool
	}{
		"Equal":       {reason: "What was read back is what was written.", want: host(ip(50), ownedBy(me)), got: host(ip(50), ownedBy(me)), same: true},
		"NameAndCode": {reason: "Kea fills in an option's name, space and flags.", want: host(ip(50), withOptions(kea.OptionData{Code: 6, Data: "10.0.0.2,10.0.0.3"})), got: host(ip(50), withOptions(keaDNS)), same: true},
		"Mark":        {reason: "Another owner has written since.", want: host(ip(50), ownedBy(me)), got: host(ip(50), ownedBy(vm02))},
		"Manages":     {reason: "The fields in the mark differ.", want: host(ip(50), ownedBy(me, "hostname")), got: host(ip(50), ownedBy(me))},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if same := decide.Same(*tc.want, *tc.got); same != tc.same {
				t.Errorf("%s\nSame(...): %t, want %t", tc.reason, same, tc.same)
			}
		})
	}
}

func TestNotKept(t *testing.T) {
	t.Parallel()
	cases := map[string]struct {
		reason  string
		desired decide.Desired
		got     func(*kea.Reservation)
		want    string
	}{
		"Kept":          {reason: "All that the spec sets is there.", desired: in(ip(50), hostname("a")), got: func(r *kea.Reservation) { r.Hostname = "a" }},
		"OtherSpelling": {reason: "Another spelling is kept.", desired: in(ip(50), hostname("a")), got: func(r *kea.Reservation) { r.Hostname = "a." }},
		"NoHostname":    {reason: "A field that is empty is not.", desired: in(ip(50), hostname("a")), got: func(*kea.Reservation) {}, want: "hostname"},
		"Emptied":       {reason: "One that is to be empty is.", desired: in(ip(50), hostname("")), got: func(*kea.Reservation) {}},
		"NotManaged":    {reason: "What the spec does not set is not its loss.", desired: in(ip(50)), got: func(*kea.Reservation) {}},
		"BootFileName":  {reason: "The field is named as Kea does.", desired: in(ip(50), func(i *decide.Desired) { i.Texts["boot-file-name"] = new("x") }), got: func(*kea.Reservation) {}, want: "boot-file-name"},
		"Classes": {
			reason: "One class less.", desired: in(ip(50), func(i *decide.Desired) { i.ClientClasses = []string{"a", "b"} }),
			got: func(r *kea.Reservation) { r.ClientClasses = []string{"a"} }, want: "client-classes",
		},
		"LastByte": {
			reason: "Of 255 bytes that are in MySQL, Kea reads the last one as zero.", desired: in(ip(50), func(i *decide.Desired) { i.ClientClasses = []string{"a", "bc"} }),
			got: func(r *kea.Reservation) { r.ClientClasses = []string{"a", "b\x00"} }, want: "client-classes",
		},
		"Option": {reason: "The option is not there.", desired: in(ip(50), options(kea.OptionData{Code: 6, Data: "10.0.0.2"})), got: withOptions(keaRouters), want: "option 6"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			p := decide.Decide([]decide.View{view("memory@kea1")}, tc.desired, me)
			if diff := cmp.Diff(tc.want, decide.NotKept(onlyStep(t, p).Want, *host(ip(50), ownedBy(me), tc.got), tc.desired)); diff != "" {
				t.Errorf("%s\nNotKept(...): -want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}

func TestPutBack(t *testing.T) {
	t.Parallel()
	raw := kea.OptionData{Code: 43, Data: "0104", CSVFormat: new(false)}
	cases := map[string]struct {
		reason           string
		old, wanted, out *kea.Reservation
	}{
		"AsItWas": {
			reason: "The old reservation comes back, without what was to change.",
			old:    host(ip(50), ownedBy(me), withOptions(keaDNS)), wanted: host(ip(51), ownedBy(me), withOptions(keaRouters)), out: host(ip(50), ownedBy(me), withOptions(keaDNS)),
		},
		"HiddenData": {
			reason: "An option whose content Kea did not return has that of the spec.",
			old:    host(ip(50), withOptions(keaDNS, opaque())), wanted: host(ip(51), withOptions(keaDNS, raw)), out: host(ip(50), withOptions(keaDNS, raw)),
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			before := tc.old.Clone()
			if diff := cmp.Diff(*tc.out, decide.PutBack(*tc.old, *tc.wanted), equate()); diff != "" {
				t.Errorf("%s\nPutBack(...): -want, +got:\n%s", tc.reason, diff)
			}
			if diff := cmp.Diff(before, *tc.old, equate()); diff != "" {
				t.Errorf("PutBack(...) changed what it was given: -before, +after:\n%s", diff)
			}
		})
	}
}
