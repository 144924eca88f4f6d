// SPDX-License-Identifier: Apache-2.0

package kea_test

import (
	"encoding/json"
	"net/netip"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vitistack/provider-kea/internal/kea"
)

// extra builds unknown members from pairs of name and JSON.
func extra(pairs ...string) map[string]json.RawMessage {
	out := map[string]json.RawMessage{}
	for i := 0; i < len(pairs); i += 2 {
		out[pairs[i]] = json.RawMessage(pairs[i+1])
	}
	return out
}

func contractRead(t *testing.T, st stand) {
	s := st.start(t, setup{})
	a := host(hw1, "10.123.0.51")
	b := hostIn(subnetB, hw1, "10.124.0.51")
	s.mustAdd(t, s.target, a, b)

	gets := map[string]struct {
		reason   string
		subnetID uint32
		hw       kea.Identifier
		want     string
	}{
		"There":         {"The host is returned from the requested subnet only.", subnetA, hw1, "ok"},
		"UpperCase":     {"Case does not matter.", subnetA, kea.HWAddress("00:00:00:00:0A:01"), "ok"},
		"NotThere":      {"A missing host is reported as not found.", subnetA, hw2, "not found"},
		"UnknownSubnet": {"A host in an unknown subnet is reported as not found.", unknownSubnet, hw1, "not found"},
		"NoHWAddress":   {"The client rejects an empty identifier before sending the command.", subnetA, kea.Identifier{}, "other"},
	}
	for name, tc := range gets {
		t.Run("Reservation/"+name, func(t *testing.T) {
			got, err := s.Reservation(t.Context(), s.target, tc.subnetID, tc.hw)
			wantClass(t, tc.reason, err, tc.want)
			if diff := cmp.Diff(a, got, compare); err == nil && diff != "" {
				t.Errorf("%s: -want +got:\n%s", tc.reason, diff)
			}
		})
	}

	addresses := map[string]struct {
		reason   string
		subnetID uint32
		ip       string
		want     []kea.Reservation
		class    string
	}{
		"There":         {"The host with the address is returned.", subnetA, "10.123.0.51", []kea.Reservation{a}, "ok"},
		"NotThere":      {"An address without a host returns an empty list and no error.", subnetA, "10.123.0.59", nil, "ok"},
		"OtherSubnet":   {"A host with the address in another subnet is not returned.", subnetB, "10.123.0.51", nil, "ok"},
		"UnknownSubnet": {"Kea rejects a lookup by address in an unknown subnet.", unknownSubnet, "10.123.0.51", nil, "rejected"},
		"NoIPv4":        {"The client rejects an IPv6 address before sending the command.", subnetA, "2001:db8::1", nil, "other"},
	}
	for name, tc := range addresses {
		t.Run("ReservationsByAddress/"+name, func(t *testing.T) {
			got, err := s.ReservationsByAddress(t.Context(), s.target, tc.subnetID, netip.MustParseAddr(tc.ip))
			wantClass(t, tc.reason, err, tc.class)
			if diff := cmp.Diff(tc.want, got, compare); diff != "" {
				t.Errorf("%s: -want +got:\n%s", tc.reason, diff)
			}
		})
	}

	for hw, want := range map[kea.Identifier][]kea.Reservation{hw1: {a, b}, hw2: nil} {
		got, err := s.ReservationsByID(t.Context(), hw)
		if diff := cmp.Diff(want, got, compare); err != nil || diff != "" {
			t.Errorf("ReservationsByID(%s): %v, -want +got:\n%s", hw, err, diff)
		}
	}
}

// With ip-reservations-unique false an address can have several hosts.
func contractNotUnique(t *testing.T, st stand) {
	s := st.start(t, setup{notUnique: true})
	a := host(hw1, "10.123.0.51")
	b := host(hw2, "10.123.0.51")
	s.mustAdd(t, s.target, a, b)
	got, err := s.ReservationsByAddress(t.Context(), s.target, subnetA, a.IPAddress)
	if diff := cmp.Diff([]kea.Reservation{a, b}, got, compare); err != nil || diff != "" {
		t.Errorf("ReservationsByAddress: %v, -want +got:\n%s", err, diff)
	}
	// This is why ReservationsByAddress does not use reservation-get.
	want := 0 // In memory, Kea returns the first host.
	if st.target == kea.TargetDatabase {
		want = 1
	}
	wantResult(t, "reservation-get by address", s.raw(t, "reservation-get", `{"subnet-id": 1, "ip-address": "10.123.0.51"}`), want)

	wantClass(t, "the same identifier stays a conflict", s.AddReservation(t.Context(), s.target, host(hw1, "10.123.0.52")), "rejected")
	c := host(kea.HWAddress("00:00:00:00:00:03"), "10.123.0.53")
	s.mustAdd(t, s.target, c)
	wantClass(t, "an update to a taken address", s.UpdateReservation(t.Context(), s.target, host(c.Identifier, "10.123.0.51")), "ok")

	// A delete by address removes all hosts with the address, which is why DeleteReservation names the identifier.
	wantResult(t, "reservation-del by address", s.raw(t, "reservation-del",
		`{"operation-target": "`+string(s.target)+`", "subnet-id": 1, "ip-address": "10.123.0.51"}`), 0)
	if got := s.all(t); got != nil {
		t.Errorf("after reservation-del by address: got %+v, want none", got)
	}
}

// fullReservation returns a host with every field that this client knows, plus Kea fields that it does not.
func fullReservation() kea.Reservation {
	r := host(hw1, "10.123.0.51")
	r.Hostname = "host.Example"
	r.ClientClasses = []string{"b", "a"}
	r.NextServer = "10.0.0.9"
	r.ServerHostname = "boot.example"
	r.BootFileName = "/boot/file"
	r.OptionData = []kea.OptionData{
		{
			Name:       "domain-name-servers",
			Code:       6,
			Space:      "dhcp4",
			Data:       "10.0.0.2, 10.0.0.3",
			AlwaysSend: new(false),
			NeverSend:  new(false),
			CSVFormat:  new(true),
		},
		{
			Code:       222,
			Space:      "dhcp4",
			Data:       "0102",
			AlwaysSend: new(true),
			NeverSend:  new(true),
			CSVFormat:  new(false),
			Extra:      extra("user-context", `{"x":1}`),
		},
	}
	r.UserContext = map[string]any{
		"crossplane": map[string]any{"cluster": "6a7f", "resource": "ns/name"},
		"number":     json.Number("12345678901234567"),
		"fraction":   json.Number("1.5"),
		"list":       []any{nil, true, "text", map[string]any{"deep": json.Number("1")}},
	}
	return r
}

// A host round-trips unchanged, so fields that other tools set survive an update.
func contractRoundTrip(t *testing.T, st stand) {
	s := st.start(t, setup{})
	want := fullReservation()
	s.mustAdd(t, s.target, want)
	for _, after := range []string{"the add", "the first update", "the second update"} {
		got, err := s.Reservation(t.Context(), s.target, subnetA, want.Identifier)
		if diff := cmp.Diff(want, got, compare); err != nil || diff != "" {
			t.Fatalf("after %s: %v, -want +got:\n%s", after, err, diff)
		}
		if err := s.UpdateReservation(t.Context(), s.target, got); err != nil {
			t.Fatalf("after %s: %v", after, err)
		}
	}
	if diff := cmp.Diff([]kea.Reservation{want}, s.all(t), compare); diff != "" {
		t.Errorf("ReservationPages: -want +got:\n%s", diff)
	}
	found, err := s.ReservationsByID(t.Context(), want.Identifier)
	if diff := cmp.Diff([]kea.Reservation{want}, found, compare); err != nil || diff != "" {
		t.Errorf("ReservationsByID: %v, -want +got:\n%s", err, diff)
	}
}

// Kea escapes each byte above 0x7f as a separate character in its responses, and rejects escapes
// above \u00ff.
func contractText(t *testing.T, st stand) {
	s := st.start(t, setup{})
	for name, text := range map[string]string{
		"ASCII":         `plain "quoted" back\slash <&> /`,
		"Umlaut":        "Schlüssel",
		"Wide":          "\u65e5\u672c\u8a9e \U0001f99c",
		"LineSeparator": "one\u2028two\u2029three",
		"Replacement":   "\ufffd",
		"Control":       "tab\t newline\n bell\a",
		"LooksEscaped":  `\u00c3\u00bc \\u2028`,
	} {
		t.Run(name, func(t *testing.T) {
			r := host(hw1, "10.123.0.51")
			r.UserContext = map[string]any{"text": text}
			s.mustAdd(t, s.target, r)
			for range 2 {
				got, err := s.Reservation(t.Context(), s.target, subnetA, r.Identifier)
				if diff := cmp.Diff(r, got, compare); err != nil || diff != "" {
					t.Errorf("%v, -want +got:\n%s", err, diff)
				}
				wantClass(t, "the update", s.UpdateReservation(t.Context(), s.target, got), "ok")
			}
			wantClass(t, "clean up", s.DeleteReservation(t.Context(), s.target, subnetA, r.Identifier), "ok")
		})
	}
}

// Identifiers are returned in canonical form, and unset fields decode as zero values.
func contractDefaults(t *testing.T, st stand) {
	cases := map[string]struct{ sent, want kea.Reservation }{
		"HWAddress": {
			kea.Reservation{Identifier: kea.HWAddress("00:00:00:00:00:AB")},
			kea.Reservation{Identifier: kea.HWAddress("00:00:00:00:00:ab")},
		},
		"ShortHWAddress": {
			kea.Reservation{Identifier: kea.HWAddress("00:00:01")},
			kea.Reservation{Identifier: kea.HWAddress("00:00:01")},
		},
		"ColonlessAddress": {
			kea.Reservation{Identifier: kea.HWAddress("000000000004")},
			kea.Reservation{Identifier: kea.HWAddress("00:00:00:00:00:04")},
		},
		"DUID": {
			kea.Reservation{Identifier: kea.Identifier{Type: kea.TypeDUID, Value: "01:02:AA:BB"}},
			kea.Reservation{Identifier: kea.Identifier{Type: kea.TypeDUID, Value: "01:02:aa:bb"}},
		},
		"ClientID": {
			kea.Reservation{Identifier: kea.Identifier{Type: kea.TypeClientID, Value: "01:aa:bb"}},
			kea.Reservation{Identifier: kea.Identifier{Type: kea.TypeClientID, Value: "01AABB"}},
		},
		"CircuitID": {
			kea.Reservation{Identifier: kea.Identifier{Type: kea.TypeCircuitID, Value: "aabb"}},
			kea.Reservation{Identifier: kea.Identifier{Type: kea.TypeCircuitID, Value: "AABB"}},
		},
		"FlexID": {
			kea.Reservation{Identifier: kea.Identifier{Type: kea.TypeFlexID, Value: "'abc'"}},
			kea.Reservation{Identifier: kea.Identifier{Type: kea.TypeFlexID, Value: "616263"}},
		},
		"NextServer": {kea.Reservation{Identifier: hw1, NextServer: "0.0.0.0"}, kea.Reservation{Identifier: hw1}},
		"OptionByName": {
			kea.Reservation{Identifier: hw1, OptionData: []kea.OptionData{{Name: "domain-name-servers", Data: "10.0.0.2"}}},
			kea.Reservation{
				Identifier: hw1,
				OptionData: []kea.OptionData{{
					Name:       "domain-name-servers",
					Code:       6,
					Space:      "dhcp4",
					Data:       "10.0.0.2",
					AlwaysSend: new(false),
					NeverSend:  new(false),
					CSVFormat:  new(true),
				}},
			},
		},
		"OptionByCode": {
			kea.Reservation{Identifier: hw1, OptionData: []kea.OptionData{{Code: 222, Data: "0102"}}},
			kea.Reservation{
				Identifier: hw1,
				OptionData: []kea.OptionData{{
					Code:       222,
					Space:      "dhcp4",
					Data:       "0102",
					AlwaysSend: new(false),
					NeverSend:  new(false),
					CSVFormat:  new(false),
				}},
			},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			s := st.start(t, setup{})
			tc.sent.SubnetID = subnetA
			tc.want.SubnetID = subnetA
			s.mustAdd(t, s.target, tc.sent)
			if diff := cmp.Diff([]kea.Reservation{tc.want}, s.all(t), compare); diff != "" {
				t.Errorf("-want +got:\n%s", diff)
			}
		})
	}
}
