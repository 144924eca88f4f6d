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
		"Equal": {
			reason: "Identical reservations are the same.",
			want:   host(ip(50), ownedBy(me)),
			got:    host(ip(50), ownedBy(me)),
			same:   true,
		},
		"NameAndCode": {
			reason: "The option name, space and flags that Kea fills in are not a difference.",
			want:   host(ip(50), withOptions(kea.OptionData{Code: 6, Data: "10.0.0.2,10.0.0.3"})),
			got:    host(ip(50), withOptions(keaDNS)),
			same:   true,
		},
		"Mark": {
			reason: "Reservations with different owners differ.",
			want:   host(ip(50), ownedBy(me)),
			got:    host(ip(50), ownedBy(vm02)),
		},
		"Manages": {
			reason: "Reservations whose markers list different managed fields differ.",
			want:   host(ip(50), ownedBy(me, "hostname")),
			got:    host(ip(50), ownedBy(me)),
		},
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
		"Kept": {
			reason:  "Nothing is reported if Kea kept every field that the spec sets.",
			desired: desiredAt(ip(50), hostname("a")),
			got:     func(r *kea.Reservation) { r.Hostname = "a" },
		},
		"OtherSpelling": {
			reason:  "A hostname that Kea returns in a different spelling counts as kept.",
			desired: desiredAt(ip(50), hostname("a")),
			got:     func(r *kea.Reservation) { r.Hostname = "a." },
		},
		"NoHostname": {
			reason:  "A field that the spec sets and Kea returns empty is reported.",
			desired: desiredAt(ip(50), hostname("a")),
			got:     func(*kea.Reservation) {},
			want:    "hostname",
		},
		"Emptied": {
			reason:  "An empty field counts as kept if the spec sets it to empty.",
			desired: desiredAt(ip(50), hostname("")),
			got:     func(*kea.Reservation) {},
		},
		"NotManaged": {
			reason:  "A field that the spec does not set is not reported.",
			desired: desiredAt(ip(50)),
			got:     func(*kea.Reservation) {},
		},
		"BootFileName": {
			reason:  "A dropped field is reported under Kea's name for the field.",
			desired: desiredAt(ip(50), func(i *decide.Desired) { i.Texts["boot-file-name"] = new("x") }),
			got:     func(*kea.Reservation) {},
			want:    "boot-file-name",
		},
		"Classes": {
			reason:  "A dropped client class is reported.",
			desired: desiredAt(ip(50), func(i *decide.Desired) { i.ClientClasses = []string{"a", "b"} }),
			got:     func(r *kea.Reservation) { r.ClientClasses = []string{"a"} },
			want:    "client-classes",
		},
		"LastByte": {
			reason:  "A client class whose last byte Kea reads from MySQL as zero is reported.",
			desired: desiredAt(ip(50), func(i *decide.Desired) { i.ClientClasses = []string{"a", "bc"} }),
			got:     func(r *kea.Reservation) { r.ClientClasses = []string{"a", "b\x00"} },
			want:    "client-classes",
		},
		"Option": {
			reason:  "A dropped option is reported.",
			desired: desiredAt(ip(50), options(kea.OptionData{Code: 6, Data: "10.0.0.2"})),
			got:     withOptions(keaRouters),
			want:    "option 6",
		},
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
			reason: "The old reservation is restored without the attempted changes.",
			old:    host(ip(50), ownedBy(me), withOptions(keaDNS)),
			wanted: host(ip(51), ownedBy(me), withOptions(keaRouters)),
			out:    host(ip(50), ownedBy(me), withOptions(keaDNS)),
		},
		"HiddenData": {
			reason: "An option whose content Kea did not return is restored with the data from the spec.",
			old:    host(ip(50), withOptions(keaDNS, opaque())),
			wanted: host(ip(51), withOptions(keaDNS, raw)),
			out:    host(ip(50), withOptions(keaDNS, raw)),
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			before := tc.old.Clone()
			if diff := cmp.Diff(*tc.out, decide.PutBack(*tc.old, *tc.wanted), equate()); diff != "" {
				t.Errorf("%s\nPutBack(...): -want, +got:\n%s", tc.reason, diff)
			}
			if diff := cmp.Diff(before, *tc.old, equate()); diff != "" {
				t.Errorf("PutBack(...) modified its arguments: -before, +after:\n%s", diff)
			}
		})
	}
}
