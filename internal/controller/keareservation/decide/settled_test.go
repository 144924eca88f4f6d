// SPDX-License-Identifier: Apache-2.0

package decide_test

import (
	"testing"

	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// TestDecideSpelling checks values that Kea returns in a different spelling from the one that was written.
func TestDecideSpelling(t *testing.T) {
	t.Parallel()
	raw43 := kea.OptionData{Code: 43, Data: "010104", CSVFormat: new(false)}
	named := func(name string, manages ...any) *kea.Reservation {
		return host(ip(50), ownedBy(me, manages...), func(r *kea.Reservation) { r.Hostname = name })
	}
	with43 := host(ip(50), ownedBy(me, "option-data/dhcp4/43"), withOptions(opaque()))
	normalizedForm := func(want, got *kea.Reservation) func(*decide.View) {
		return func(v *decide.View) { v.NormalizedForm = &mirror.NormalizedForm{Want: *want, Got: *got} }
	}
	accepted := func(r *kea.Reservation) func(*decide.Desired) {
		return func(i *decide.Desired) { i.Past.Accepted = r }
	}
	fine := plan{State: decide.Reserved, Address: "10.123.0.50", Servers: []string{"kea1 Reserved"}}
	update := func(message string) plan {
		return plan{
			State:   decide.Pending,
			Message: message,
			Address: "10.123.0.50",
			Steps:   []string{"update memory@kea1 10.123.0.50"},
			Servers: []string{"kea1 Pending"},
		}
	}
	runDecide(t, map[string]decideCase{
		"HostnameDrift": {
			reason:  "A different hostname is drift unless it is known to be Kea's normalized form of the desired hostname.",
			views:   []decide.View{view("memory@kea1", has(named("vm.example.com.", "hostname")))},
			desired: desiredAt(ip(50), hostname("vm.example.com")),
			want:    update("hostname vm.example.com., wanted vm.example.com"),
		},
		"HostnameNormalized": {
			reason: "Kea's normalized form of the last written hostname is not drift.",
			views: []decide.View{view("memory@kea1", has(named("vm.example.com.", "hostname")),
				normalizedForm(named("vm.example.com", "hostname"), named("vm.example.com.", "hostname")))},
			desired: desiredAt(ip(50), hostname("vm.example.com")),
			want:    fine,
		},
		"HostnameAccepted": {
			reason:  "A normalized hostname that the status records for the same spec is not drift.",
			views:   []decide.View{view("memory@kea1", has(named("vm.example.com.", "hostname")))},
			desired: desiredAt(ip(50), hostname("vm.example.com"), accepted(named("vm.example.com."))),
			want:    fine,
		},
		"HostnameChangedSince": {
			reason:  "A hostname that matches neither the spec nor its recorded normalized form is drift.",
			views:   []decide.View{view("memory@kea1", has(named("other", "hostname")))},
			desired: desiredAt(ip(50), hostname("vm.example.com"), accepted(named("vm.example.com."))),
			want:    update("hostname other, wanted vm.example.com"),
		},
		"NormalizedFormOfOtherWrite": {
			reason: "The normalized form of an earlier hostname does not apply to a new desired hostname.",
			views: []decide.View{view("memory@kea1", has(named("vm.example.com.", "hostname")),
				normalizedForm(named("vm.example.com", "hostname"), named("vm.example.com.", "hostname")))},
			desired: desiredAt(ip(50), hostname("vm2.example.com")),
			want:    update("hostname vm.example.com., wanted vm2.example.com"),
		},
		"ClassesAccepted": {
			reason: "A client class order that the status records for the same spec is not drift.",
			views: []decide.View{view("memory@kea1", has(host(ip(50), ownedBy(me, "client-classes"),
				func(r *kea.Reservation) { r.ClientClasses = []string{"a", "b"} })))},
			desired: desiredAt(ip(50), func(i *decide.Desired) { i.ClientClasses = []string{"b", "a"} },
				accepted(&kea.Reservation{ClientClasses: []string{"a", "b"}})),
			want: fine,
		},
		"HiddenData": {
			reason:  "An option whose data Kea does not return is written if no earlier write is recorded.",
			views:   []decide.View{view("memory@kea1", has(with43))},
			desired: desiredAt(ip(50), options(raw43)),
			want:    update("option 43 (vendor-encapsulated-options) content that Kea does not return, wanted (hidden) (csv-format false)"),
		},
		"HiddenDataNormalized": {
			reason: "An option whose data Kea does not return is not rewritten after the same data was written.",
			views: []decide.View{view("memory@kea1", has(with43),
				normalizedForm(host(ip(50), ownedBy(me, "option-data/dhcp4/43"), withOptions(raw43)), with43))},
			desired: desiredAt(ip(50), options(raw43)),
			want:    fine,
		},
		"HiddenDataChanged": {
			reason: "An option whose data Kea does not return is rewritten when the data in the spec changes.",
			views: []decide.View{view("memory@kea1", has(with43),
				normalizedForm(host(ip(50), ownedBy(me, "option-data/dhcp4/43"), withOptions(raw43)), with43))},
			desired: desiredAt(ip(50), options(kea.OptionData{Code: 43, Data: "0105", CSVFormat: new(false)})),
			want:    update("option 43 (vendor-encapsulated-options) content that Kea does not return, wanted (hidden) (csv-format false)"),
		},
		"HiddenDataAccepted": {
			reason:  "An option whose data Kea does not return is not rewritten if the status records the write.",
			views:   []decide.View{view("memory@kea1", has(with43))},
			desired: desiredAt(ip(50), options(raw43), accepted(with43)),
			want:    fine,
		},
	})
}
