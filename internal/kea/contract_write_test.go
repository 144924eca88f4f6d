// SPDX-License-Identifier: Apache-2.0

package kea_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vitistack/provider-kea/internal/kea"
)

func contractAdd(t *testing.T, st stand) {
	cases := map[string]struct {
		reason string
		r      kea.Reservation
		want   string
	}{
		"InPool":           {"Kea accepts a reserved address inside a pool.", host(kea.HWAddress("00:00:00:00:0a:01"), "10.123.0.150"), "ok"},
		"OutOfPool":        {"Kea accepts a reserved address outside all pools.", host(kea.HWAddress("00:00:00:00:00:02"), "10.123.0.9"), "ok"},
		"NoAddress":        {"A host need not have an address.", host(kea.HWAddress("00:00:00:00:00:03"), ""), "ok"},
		"NetworkAddress":   {"Kea accepts the network address, so the caller must reject it.", host(kea.HWAddress("00:00:00:00:00:04"), "10.123.0.0"), "ok"},
		"Broadcast":        {"Kea accepts the broadcast address, so the caller must reject it.", host(kea.HWAddress("00:00:00:00:00:05"), "10.123.0.255"), "ok"},
		"OutsideTheSubnet": {"Kea rejects an address outside the subnet.", host(kea.HWAddress("00:00:00:00:00:06"), "10.124.0.9"), "rejected"},
		"UnknownSubnet":    {"Kea rejects a host in an unknown subnet.", hostIn(unknownSubnet, kea.HWAddress("00:00:00:00:00:07"), ""), "rejected"},
		"BadHWAddress":     {"Kea rejects a hardware address that is not hexadecimal.", host(kea.HWAddress("00:00:zz"), ""), "rejected"},
		"ShortHWAddress":   {"Kea accepts a 3-byte hardware address, which no client matches.", host(kea.HWAddress("00:00:08"), ""), "ok"},
		"ColonlessAddress": {"Kea accepts a hardware address without colons.", host(kea.HWAddress("000000000009"), ""), "ok"},
		"Dashes":           {"Kea rejects a hardware address with dashes, so ParseHWAddress converts them to colons.", host(kea.HWAddress("00-00-00-00-00-0a"), ""), "rejected"},
		"UpperCase":        {"Kea accepts an uppercase hardware address.", host(kea.HWAddress("00:00:00:00:00:0B"), ""), "ok"},
		"OddHostname": {"Kea accepts a hostname with invalid characters.", kea.Reservation{
			SubnetID:   subnetA,
			Identifier: kea.HWAddress("00:00:00:00:00:0c"),
			Hostname:   "_odd name!",
		}, "ok"},
		"ClientID": {"Kea accepts a client ID as the identifier.", kea.Reservation{
			SubnetID:   subnetA,
			Identifier: kea.Identifier{Type: kea.TypeClientID, Value: "01:aa:bb"},
		}, "ok"},
		"TwoIdentifiers": {"Kea rejects a host with two identifiers.", kea.Reservation{
			SubnetID:   subnetA,
			Identifier: kea.HWAddress("00:00:00:00:00:0d"),
			Extra:      extra("duid", `"01:02"`),
		}, "rejected"},
		"UnknownMember": {"Kea rejects an unknown member, which the client sends unchanged.", kea.Reservation{
			SubnetID:   subnetA,
			Identifier: kea.HWAddress("00:00:00:00:00:0e"),
			Extra:      extra("foo", "1"),
		}, "rejected"},
		"UnknownOption": {"Kea rejects an option name without a definition.", kea.Reservation{
			SubnetID:   subnetA,
			Identifier: kea.HWAddress("00:00:00:00:00:0f"),
			OptionData: []kea.OptionData{{Name: "nonesuch", Data: "1"}},
		}, "rejected"},
		"WithoutSubnetID":   {"The client rejects a host without a subnet ID, which Kea would store as a global host.", hostIn(0, kea.HWAddress("00:00:00:00:00:10"), ""), "other"},
		"WithoutIdentifier": {"The client rejects a host without an identifier before sending the command.", kea.Reservation{SubnetID: subnetA}, "other"},
	}
	s := st.start(t, setup{})
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			wantClass(t, tc.reason, s.AddReservation(t.Context(), s.target, tc.r), tc.want)
		})
	}
	if got := s.AddReservation(t.Context(), "all", host(kea.HWAddress("00:00:00:00:00:11"), "")); class(got) != "other" {
		t.Errorf("a target that is neither memory nor database: got %v, want it refused before it is sent", got)
	}
}

// An add that conflicts with another host in the target store.
func contractAddConflict(t *testing.T, st stand) {
	there := host(kea.HWAddress("00:00:00:00:0a:01"), "10.123.0.50")
	cases := map[string]struct {
		reason string
		r      kea.Reservation
		want   string
	}{
		"Identical":          {"Kea rejects a repeated add, so the caller must read the host after a lost response.", there, "rejected"},
		"SameHWAddress":      {"Kea rejects a second host with the same identifier in a subnet.", host(kea.HWAddress("00:00:00:00:0a:01"), "10.123.0.51"), "rejected"},
		"SameAddress":        {"Kea rejects a second host with the same address.", host(kea.HWAddress("00:00:00:00:00:02"), "10.123.0.50"), "rejected"},
		"OtherSubnet":        {"The same identifier in another subnet is another host.", hostIn(subnetB, kea.HWAddress("00:00:00:00:0a:01"), "10.124.0.50"), "ok"},
		"FreeAddress":        {"A host with a new identifier and a free address is accepted.", host(kea.HWAddress("00:00:00:00:00:03"), "10.123.0.53"), "ok"},
		"BothWithoutAddress": {"Two hosts without an address do not conflict.", host(kea.HWAddress("00:00:00:00:00:04"), ""), "ok"},
	}
	s := st.start(t, setup{})
	s.mustAdd(t, s.target, there, host(kea.HWAddress("00:00:00:00:00:09"), ""))
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			wantClass(t, tc.reason, s.AddReservation(t.Context(), s.target, tc.r), tc.want)
			got, err := s.Reservation(t.Context(), s.target, subnetA, there.Identifier)
			if diff := cmp.Diff(there, got, compare); err != nil || diff != "" {
				t.Errorf("the host that was there: %v, -want +got:\n%s", err, diff)
			}
		})
	}
}

// Kea treats a host without subnet-id and address as global, which is why Client rejects it.
func contractAddGlobal(t *testing.T, st stand) {
	s := st.start(t, setup{})
	if got := s.raw(t, "reservation-add", `{"operation-target": "`+string(s.target)+`", "reservation": {"hw-address": "00:00:00:00:0a:01"}}`); got != 0 {
		t.Errorf("an add without subnet-id: got result %d, want 0", got)
	}
	got, err := s.ReservationsByID(t.Context(), kea.HWAddress("00:00:00:00:0a:01"))
	if diff := cmp.Diff([]kea.Reservation{hostIn(0, kea.HWAddress("00:00:00:00:0a:01"), "")}, got, compare); err != nil || diff != "" {
		t.Errorf("what was added: %v, -want +got:\n%s", err, diff)
	}
}

func contractUpdate(t *testing.T, st stand) {
	old := host(kea.HWAddress("00:00:00:00:0a:01"), "10.123.0.50")
	old.Hostname = "old"
	old.ClientClasses = []string{"one"}
	cases := map[string]struct {
		reason string
		r      kea.Reservation
		want   string
		left   kea.Reservation
	}{
		"Replaces":         {"An update erases the fields that it omits.", host(old.Identifier, "10.123.0.51"), "ok", host(old.Identifier, "10.123.0.51")},
		"KeepsItsAddress":  {"A host's own address is not a conflict.", host(old.Identifier, "10.123.0.50"), "ok", host(old.Identifier, "10.123.0.50")},
		"TakesNoAddress":   {"An update without an address erases the address.", host(old.Identifier, ""), "ok", host(old.Identifier, "")},
		"NotThere":         {"An update of a missing host is recognized as not found from Kea's error text.", host(kea.HWAddress("00:00:00:00:00:09"), "10.123.0.59"), "not found", old},
		"OutsideTheSubnet": {"Kea rejects an address outside the subnet and keeps the old host.", host(old.Identifier, "10.124.0.50"), "rejected", old},
		"UnknownSubnet":    {"Kea rejects an unknown subnet and keeps the old host.", hostIn(unknownSubnet, old.Identifier, ""), "rejected", old},
		"WithoutSubnetID":  {"The client rejects an update without a subnet ID before sending the command.", hostIn(0, old.Identifier, ""), "other", old},
	}
	s := st.start(t, setup{})
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			s.mustAdd(t, s.target, old)
			wantClass(t, tc.reason, s.UpdateReservation(t.Context(), s.target, tc.r), tc.want)
			got, err := s.Reservation(t.Context(), s.target, subnetA, old.Identifier)
			if diff := cmp.Diff(tc.left, got, compare); err != nil || diff != "" {
				t.Errorf("what is left: %v, -want +got:\n%s", err, diff)
			}
			wantClass(t, "clean up", s.DeleteReservation(t.Context(), s.target, subnetA, old.Identifier), "ok")
		})
	}
}

// An update to another host's address is refused and deletes the host. This is a bug in Kea. Once
// it is fixed, the provider no longer needs to restore the host after a refused update.
func contractUpdateLosesHost(t *testing.T, st stand) {
	s := st.start(t, setup{})
	loser := host(kea.HWAddress("00:00:00:00:0a:01"), "10.123.0.51")
	holder := host(kea.HWAddress("00:00:00:00:00:02"), "10.123.0.52")
	s.mustAdd(t, s.target, loser, holder)
	wantClass(t, "the update", s.UpdateReservation(t.Context(), s.target, host(loser.Identifier, "10.123.0.52")), "rejected")
	_, err := s.Reservation(t.Context(), s.target, subnetA, loser.Identifier)
	wantClass(t, "the host that was to be updated", err, "not found")
	got, err := s.Reservation(t.Context(), s.target, subnetA, holder.Identifier)
	if diff := cmp.Diff(holder, got, compare); err != nil || diff != "" {
		t.Errorf("the host that has the address: %v, -want +got:\n%s", err, diff)
	}
	wantClass(t, "putting it back", s.AddReservation(t.Context(), s.target, loser), "ok")
}

func contractDelete(t *testing.T, st stand) {
	s := st.start(t, setup{})
	r := host(kea.HWAddress("00:00:00:00:0a:01"), "10.123.0.51")
	s.mustAdd(t, s.target, r)
	wantClass(t, "another subnet", s.DeleteReservation(t.Context(), s.target, subnetB, r.Identifier), "not found")
	wantClass(t, "an unknown subnet", s.DeleteReservation(t.Context(), s.target, unknownSubnet, r.Identifier), "not found")
	wantClass(t, "no subnet", s.DeleteReservation(t.Context(), s.target, 0, r.Identifier), "other")
	wantClass(t, "no address", s.DeleteReservation(t.Context(), s.target, subnetA, kea.Identifier{}), "other")
	wantClass(t, "another host", s.DeleteReservation(t.Context(), s.target, subnetA, kea.HWAddress("00:00:00:00:00:09")), "not found")
	wantClass(t, "the host, in upper case", s.DeleteReservation(t.Context(), s.target, subnetA, kea.HWAddress("00:00:00:00:0A:01")), "ok")
	wantClass(t, "once more", s.DeleteReservation(t.Context(), s.target, subnetA, r.Identifier), "not found")
}
