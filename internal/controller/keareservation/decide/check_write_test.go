// SPDX-License-Identifier: Apache-2.0

package decide_test

import (
	"testing"

	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

func TestDecideOpaque(t *testing.T) {
	t.Parallel()
	const remedy = "set the option's data in spec.forProvider.optionData, or remove the option in Kea"
	message := func(why string) string {
		return "Kea does not return the content of option 43 (vendor-encapsulated-options), and updating the reservation would erase that content (" +
			why + "): " + remedy
	}
	note := "the reservation has no ownership marker, because Kea does not return the content of option 43 (vendor-encapsulated-options), " +
		"and an update would erase that content: to add the marker, " + remedy
	setsIt := options(kea.OptionData{Code: 43, Data: "0104", CSVFormat: new(false)})
	runDecide(t, map[string]decideCase{
		"MarkOnly": {
			reason:  "A reservation that lacks only the marker is Reserved, with a note, if marking it would erase an option.",
			views:   []decide.View{view("database@kea1", has(host(ip(50), withOptions(opaque()))))},
			desired: desiredAt(ip(50)),
			want:    plan{State: decide.Reserved, Message: note, Address: "10.123.0.50", Servers: []string{"kea1 Reserved"}},
		},
		"MarkOnlyOnOneOfTwo": {
			reason:  "An opaque option on one server does not prevent marking the reservation on the other server.",
			views:   []decide.View{view("memory@kea1", has(host(ip(50), withOptions(opaque())))), view("memory@kea2", has(host(ip(50))))},
			desired: desiredAt(ip(50)),
			want: plan{
				State:   decide.Pending,
				Message: "the ownership marker is missing or differs",
				Address: "10.123.0.50",
				Steps:   []string{"update memory@kea2 10.123.0.50"},
				Servers: []string{"kea1 Reserved", "kea2 Pending"},
			},
		},
		"MarkOnlyOnOneOfTwoAfter": {
			reason: "With several servers, the note names the server whose reservation stays unmarked.",
			views: []decide.View{
				view("memory@kea1", has(host(ip(50), withOptions(opaque())))), view("memory@kea2", has(host(ip(50), ownedBy(me)))),
			},
			desired: desiredAt(ip(50)),
			want: plan{
				State:   decide.Reserved,
				Message: "on server kea1: " + note,
				Address: "10.123.0.50",
				Servers: []string{"kea1 Reserved", "kea2 Reserved"},
			},
		},
		"Field": {
			reason:  "A field is not updated if the update would erase an opaque option.",
			views:   []decide.View{view("memory@kea1", has(host(ip(50), withOptions(opaque()))))},
			desired: desiredAt(ip(50), hostname("vm01")),
			want: plan{
				State:   decide.OpaqueOption,
				Message: message("hostname none, wanted vm01; the ownership marker is missing or differs"),
				Address: "10.123.0.50",
				Servers: []string{"kea1 OpaqueOption"},
			},
		},
		"OnOneOfTwo": {
			reason:  "No server is changed if the update would erase an opaque option on one server.",
			views:   []decide.View{view("memory@kea1"), view("memory@kea2", has(host(ip(51), ownedBy(me), withOptions(opaque()))))},
			desired: desiredAt(ip(50)),
			want: plan{
				State:   decide.OpaqueOption,
				Address: "10.123.0.50",
				Message: "on server kea2: " + message("ip-address 10.123.0.51, wanted 10.123.0.50"),
				Servers: []string{"kea1 Pending", "kea2 OpaqueOption"},
			},
		},
		"SetByTheSpec": {
			reason:  "An option that the spec sets is written.",
			views:   []decide.View{view("memory@kea1", has(host(ip(50), withOptions(opaque()))))},
			desired: desiredAt(ip(50), setsIt),
			want: plan{
				State:   decide.Pending,
				Address: "10.123.0.50",
				Servers: []string{"kea1 Pending"},
				Steps:   []string{"update memory@kea1 10.123.0.50"},
				Message: "option 43 (vendor-encapsulated-options) content that Kea does not return, wanted (hidden) (csv-format false); " +
					"the ownership marker is missing or differs",
			},
		},
		"CopyFirst": {
			reason:  "A copy in memory is not moved into the database without the option's content.",
			views:   []decide.View{view("database@kea1"), view("memory@kea1", notPrimary, has(host(ip(50), withOptions(opaque()))))},
			desired: desiredAt(ip(50)),
			want: plan{
				State:   decide.OpaqueOption,
				Message: message("the reservation is in memory but not in the database"),
				Address: "10.123.0.50",
				Servers: []string{"kea1 OpaqueOption"},
			},
		},
		"CopyBeside": {
			reason: "A copy in memory is not removed if Kea does not return the content of one of its options.",
			views: []decide.View{
				view("database@kea1", has(host(ip(50), ownedBy(me)))), view("memory@kea1", notPrimary, has(host(ip(50), withOptions(opaque())))),
			},
			desired: desiredAt(ip(50)),
			want: plan{
				State:   decide.OpaqueOption,
				Message: message("a copy in memory hides the reservation in the database"),
				Address: "10.123.0.50",
				Servers: []string{"kea1 OpaqueOption"},
			},
		},
	})
}

func TestDecideRefusal(t *testing.T) {
	t.Parallel()
	refusal := func(want *kea.Reservation) func(*decide.View) {
		return func(v *decide.View) {
			v.Refusal = &mirror.Refusal{Want: *want, Message: "cannot update the reservation: Kea says no"}
		}
	}
	wanted := func(name string) *kea.Reservation {
		return host(ip(50), ownedBy(me, "hostname"), func(r *kea.Reservation) { r.Hostname = name })
	}
	runDecide(t, map[string]decideCase{
		"Same": {
			reason:  "A change that Kea refused is not sent again.",
			views:   []decide.View{view("memory@kea1", has(host(ip(50), ownedBy(me))), refusal(wanted("a")))},
			desired: desiredAt(ip(50), hostname("a")),
			want: plan{
				State:   decide.Refused,
				Message: "cannot update the reservation: Kea says no",
				Address: "10.123.0.50",
				Servers: []string{"kea1 Refused"},
			},
		},
		"Other": {
			reason:  "A change that differs from the refused change is sent.",
			views:   []decide.View{view("memory@kea1", has(host(ip(50), ownedBy(me))), refusal(wanted("a")))},
			desired: desiredAt(ip(50), hostname("b")),
			want: plan{
				State:   decide.Pending,
				Message: "hostname none, wanted b; the ownership marker is missing or differs",
				Address: "10.123.0.50",
				Steps:   []string{"update memory@kea1 10.123.0.50"},
				Servers: []string{"kea1 Pending"},
			},
		},
		"NoLongerWanted": {
			reason:  "A refusal is ignored once the spec no longer needs the refused change.",
			views:   []decide.View{view("memory@kea1", has(host(ip(50), ownedBy(me))), refusal(wanted("a")))},
			desired: desiredAt(ip(50)),
			want:    plan{State: decide.Reserved, Address: "10.123.0.50", Servers: []string{"kea1 Reserved"}},
		},
		"OnOneOfTwo": {
			reason: "A change that one server refused is not sent to the other server.",
			views: []decide.View{
				view("memory@kea1", has(host(ip(50), ownedBy(me)))), view("memory@kea2", has(host(ip(50), ownedBy(me))), refusal(wanted("a"))),
			},
			desired: desiredAt(ip(50), hostname("a")),
			want: plan{
				State:   decide.Refused,
				Message: "on server kea2: cannot update the reservation: Kea says no",
				Address: "10.123.0.50",
				Servers: []string{"kea1 Pending", "kea2 Refused"},
			},
		},
	})
}

func TestDecidePending(t *testing.T) {
	t.Parallel()
	const hidden = "a copy in memory hides the reservation in the database"
	pending := func(message string, steps ...string) plan {
		return plan{State: decide.Pending, Message: message, Address: "10.123.0.50", Steps: steps, Servers: []string{"kea1 Pending"}}
	}
	runDecide(t, map[string]decideCase{
		"New": {
			reason:  "An address that is free is reserved.",
			views:   []decide.View{view("memory@kea1")},
			desired: desiredAt(ip(50)),
			want:    pending("the reservation is missing", "add memory@kea1 10.123.0.50"),
		},
		"Adopted": {
			reason:  "An unmarked reservation is marked and keeps its address.",
			views:   []decide.View{view("memory@kea1", has(host(ip(50))))},
			desired: desiredAt(none),
			want:    pending("the ownership marker is missing or differs", "update memory@kea1 10.123.0.50"),
		},
		"Upgraded": {
			reason:  "A reservation without an address gets the leased address.",
			views:   []decide.View{view("memory@kea1", has(host(none, ownedBy(me))), leased(lease(ip(50), noon)))},
			desired: desiredAt(none),
			want:    pending("ip-address none, wanted 10.123.0.50", "update memory@kea1 10.123.0.50"),
		},
		"Tombstone": {
			reason:  "A lost reservation is restored with its former address, not the leased address.",
			views:   []decide.View{view("memory@kea1", lost(host(ip(50), ownedBy(me))), leased(lease(ip(60), noon)))},
			desired: desiredAt(none),
			want:    pending("the reservation is missing", "add memory@kea1 10.123.0.50"),
		},
		"CopyBeside": {
			reason: "A copy in memory that hides the reservation in the database is removed.",
			views: []decide.View{
				view("database@kea1", has(host(ip(50), ownedBy(me)))),
				view("memory@kea1", notPrimary, has(host(ip(50)))),
			},
			desired: desiredAt(ip(50)),
			want:    pending(hidden, "remove memory@kea1 10.123.0.50"),
		},
		"CopyAlone": {
			reason:  "A reservation that exists only in memory is added to the database with the same address, then removed from memory.",
			views:   []decide.View{view("database@kea1"), view("memory@kea1", notPrimary, has(host(ip(50))))},
			desired: desiredAt(none),
			want:    pending("the reservation is in memory but not in the database", "add database@kea1 10.123.0.50", "remove memory@kea1 10.123.0.50"),
		},
		"CopyOtherAddress": {
			reason: "If memory and database differ, the address in memory is kept because Kea uses it.",
			views: []decide.View{
				view("database@kea1", has(host(ip(51), ownedBy(me)))),
				view("memory@kea1", notPrimary, has(host(ip(50)))),
			},
			desired: desiredAt(none),
			want:    pending("ip-address 10.123.0.51, wanted 10.123.0.50; "+hidden, "update database@kea1 10.123.0.50", "remove memory@kea1 10.123.0.50"),
		},
		"CopyInDatabase": {
			reason: "A copy in the database hides nothing, so it stays.",
			views: []decide.View{
				view("memory@kea1", has(host(ip(50), ownedBy(me)))),
				view("database@kea1", notPrimary, has(host(ip(51)))),
			},
			desired: desiredAt(ip(50)),
			want:    plan{State: decide.Reserved, Address: "10.123.0.50", Servers: []string{"kea1 Reserved"}},
		},
		"OneOfTwo": {
			reason:  "A server whose reservation is up to date is not written to.",
			views:   []decide.View{view("memory@kea1", has(host(ip(50), ownedBy(me)))), view("memory@kea2")},
			desired: desiredAt(none),
			want: plan{
				State:   decide.Pending,
				Message: "the reservation is missing",
				Address: "10.123.0.50",
				Steps:   []string{"add memory@kea2 10.123.0.50"},
				Servers: []string{"kea1 Reserved", "kea2 Pending"},
			},
		},
		"TwoAddresses": {
			reason: "If two servers reserve different addresses, the address on the first server is used.",
			views: []decide.View{
				view("memory@kea1", has(host(ip(50), ownedBy(me)))),
				view("memory@kea2", has(host(ip(51), ownedBy(me)))),
			},
			desired: desiredAt(none),
			want: plan{
				State:   decide.Pending,
				Message: "ip-address 10.123.0.51, wanted 10.123.0.50",
				Address: "10.123.0.50",
				Steps:   []string{"update memory@kea2 10.123.0.50"},
				Servers: []string{"kea1 Reserved", "kea2 Pending"},
			},
		},
	})
}

// TestRestoreRefused checks that a lost reservation is restored without its options if Kea refuses an option,
// and that a refused restore is not repeated.
func TestRestoreRefused(t *testing.T) {
	t.Parallel()
	lostHost := host(ip(50), ownedBy(me, "option-data/dhcp4/222"), withOptions(kea.OptionData{Code: 222, Data: "x"}))
	desired := desiredAt(ip(50), options(kea.OptionData{Code: 222, Data: "x"}))
	refusal := &mirror.Refusal{Want: *lostHost, Message: "no definition"}
	plan := func() decide.Plan {
		return decide.Decide([]decide.View{view("memory@kea1", lost(lostHost), func(v *decide.View) { v.Refusal = refusal })}, desired, me)
	}
	got := plan()
	if got.State != decide.Refused {
		t.Fatalf("Decide(...): %s, want %s", got.State, decide.Refused)
	}
	restored := onlyStep(t, got).Want
	if restored.IPAddress != ip(50) || len(restored.OptionData) > 0 {
		t.Fatalf("Decide(...) restores %+v, want only the address", restored)
	}
	refusal.Restored = []kea.Reservation{restored}
	if got := plan(); got.State != decide.Refused || len(got.Steps) > 0 {
		t.Errorf("Decide(...) after a refused restore: %s %+v, want nothing to be sent", got.State, got.Steps)
	}
}
