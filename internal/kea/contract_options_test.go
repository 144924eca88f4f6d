// SPDX-License-Identifier: Apache-2.0

package kea_test

import (
	"net/netip"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// option returns an option in the form that Kea returns.
func option(name string, code uint16, csv bool, data string) kea.OptionData {
	return kea.OptionData{
		Name:       name,
		Code:       code,
		Space:      "dhcp4",
		Data:       data,
		AlwaysSend: new(false),
		NeverSend:  new(false),
		CSVFormat:  &csv,
	}
}

// How Kea normalizes each option, and that it keeps their order.
func contractOptions(t *testing.T, st stand) {
	noData := option("routers", 3, true, "")
	noData.NeverSend = new(true)
	noData.CSVFormat = nil
	never := option("routers", 3, true, "10.123.0.1")
	never.NeverSend = new(true)
	always := option("routers", 3, true, "10.123.0.1")
	always.AlwaysSend = new(true)
	s := st.start(t, setup{})
	gold := option("", 230, false, "0102")
	if st.target == kea.TargetMemory || s.isAtLeast(t, 3, 1) {
		gold.ClientClasses = []string{"gold"}
	}
	cases := map[string]struct {
		reason string
		sent   []kea.OptionData
		want   []kea.OptionData // nil: refused
	}{
		"SeveralOfOneCode": {
			"Kea keeps several entries with the same option code.",
			[]kea.OptionData{{Code: 125, Data: "2234"}, {Code: 125, Data: "3561"}},
			[]kea.OptionData{option("vivso-suboptions", 125, true, "2234"), option("vivso-suboptions", 125, true, "3561")},
		},
		"Twice": {
			"Kea keeps duplicate option entries.",
			[]kea.OptionData{
				{Name: "routers", Data: "10.123.0.1"},
				{Name: "routers", Data: "10.123.0.1"},
				{Name: "routers", Data: "10.123.0.1", AlwaysSend: new(true)},
			},
			[]kea.OptionData{option("routers", 3, true, "10.123.0.1"), option("routers", 3, true, "10.123.0.1"), always},
		},
		"Hexadecimal": {
			"Kea returns binary data as uppercase hexadecimal, whichever notation was sent.",
			[]kea.OptionData{
				{Code: 230, Data: "0xcafe"},
				{Code: 231, Data: "ca:fe"},
				{Code: 232, Data: "ca fe"},
				{Code: 233, Data: "'foo'"},
			},
			[]kea.OptionData{
				option("", 230, false, "CAFE"),
				option("", 231, false, "CAFE"),
				option("", 232, false, "CAFE"),
				option("", 233, false, "666F6F"),
			},
		},
		"DefinedAsHexadecimal": {
			"Kea keeps csv-format false for an option that has a definition.",
			[]kea.OptionData{{Name: "domain-name-servers", Data: "0a000002", CSVFormat: new(false)}},
			[]kea.OptionData{option("domain-name-servers", 6, false, "0A000002")},
		},
		"Text": {
			"Kea returns text data unchanged, including spaces, case, trailing dots and leading zeros.",
			[]kea.OptionData{
				{
					Name: "domain-name-servers",
					Data: "10.0.0.2,10.0.0.3 ,  10.0.0.4",
				}, {Name: "domain-search", Data: "A.Example.COM,b.example.com."},
				{Name: "interface-mtu", Data: "01500"},
			},
			[]kea.OptionData{
				option("domain-name-servers", 6, true, "10.0.0.2,10.0.0.3 ,  10.0.0.4"), option("domain-search", 119, true, "A.Example.COM,b.example.com."),
				option("interface-mtu", 26, true, "01500"),
			},
		},
		"TextAsHexadecimal": {
			"csv-format false with text is refused.",
			[]kea.OptionData{{Name: "domain-name-servers", Data: "10.0.0.2", CSVFormat: new(false)}}, nil,
		},
		"TextOfTypeEmpty": {
			"Kea rejects text data for an option of type empty, which accepts only bytes.",
			[]kea.OptionData{{Code: 43, Data: "0104"}}, nil,
		},
		"UndefinedAsText": {
			"csv-format true needs a definition.",
			[]kea.OptionData{{Code: 230, Data: "0102", CSVFormat: new(true)}}, nil,
		},
		"NeverSend": {
			"Kea returns neither data nor csv-format for a never-send option without data.",
			[]kea.OptionData{{Name: "routers", NeverSend: new(true)}, {Name: "routers", NeverSend: new(true), Data: "10.123.0.1"}},
			[]kea.OptionData{noData, never},
		},
		"ClientClasses": {
			"Kea keeps an option's client classes in memory. A database loses them in Kea 3.0, and keeps them in later versions.",
			[]kea.OptionData{{Code: 230, Data: "0102", ClientClasses: []string{"gold"}}}, []kea.OptionData{gold},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			r := host(hw1, "10.123.0.51")
			r.OptionData = tc.sent
			err := s.AddReservation(t.Context(), s.target, r)
			if tc.want == nil {
				wantClass(t, tc.reason, err, "rejected")
				if !kea.IsInvalid(err) {
					t.Errorf("%s IsInvalid(%v) = false, want true", tc.reason, err)
				}
				return
			}
			for range 2 {
				wantClass(t, tc.reason, err, "ok")
				got, readErr := s.Reservation(t.Context(), s.target, subnetA, hw1)
				if diff := cmp.Diff(tc.want, got.OptionData, compare); readErr != nil || diff != "" {
					t.Errorf("%s %v, -want +got:\n%s", tc.reason, readErr, diff)
				}
				err = s.UpdateReservation(t.Context(), s.target, got)
			}
			wantClass(t, "clean up", s.DeleteReservation(t.Context(), s.target, subnetA, hw1), "ok")
		})
	}
}

// In every store, a device receives an option in full if it is written whole, and otherwise only
// the part before the first comma.
func contractSentOptions(t *testing.T, st stand) {
	client := testenv.NewRelay(t, 1)
	s := st.start(t, setup{custom: customization{real: func(o *testenv.KeaOptions) { client.Configure(0, o) }}})
	if s.fake != nil {
		return // keatest serves no DHCP clients.
	}
	escaped := map[kea.OperationTarget]string{kea.TargetMemory: "a,b", kea.TargetDatabase: `a\`}[s.target]
	for _, tc := range []struct {
		code       byte
		data       string
		cut, whole string
	}{
		{17, "10.0.0.5:/srv,ro", "10.0.0.5:/srv", "10.0.0.5:/srv,ro"},
		{17, `a\,b`, escaped, "a,b"},
		{119, "a.example b.example", "", "\x01a\aexample\x00\x01b\aexample\x00"},
	} {
		o := kea.OptionData{Code: uint16(tc.code), Data: tc.data}
		for want, o := range map[*string]kea.OptionData{&tc.cut: o, &tc.whole: o.Whole()} {
			r := host(relayed, "10.123.0.51")
			r.OptionData = []kea.OptionData{o}
			s.mustAdd(t, s.target, r)
			if got := offered(t, client, netip.MustParseAddr("10.123.0.0"), tc.code)[tc.code]; string(got) != *want {
				t.Errorf("a device gets %q of %q, want %q", got, o.Data, *want)
			}
			wantClass(t, "clean up", s.DeleteReservation(t.Context(), s.target, subnetA, relayed), "ok")
		}
	}
}

// Kea does not return the content of an option of type empty, so the option looks the same with and
// without content. Writing the returned option back erases its content.
func contractOpaqueOptions(t *testing.T, st stand) {
	s := st.start(t, setup{custom: allSettings})
	r := host(hw1, "10.123.0.51")
	r.OptionData = []kea.OptionData{
		{Code: 43, CSVFormat: new(false), Data: "01040A00004D"},
		{Code: 82, CSVFormat: new(false), Data: "0104"},
		{Code: 222, CSVFormat: new(false), Data: "010107"},
		{Code: 43},
		{Code: 230},
		{Code: 223, CSVFormat: new(false), Data: "05010107"},
	}
	s.mustAdd(t, s.target, r)
	want := []kea.OptionData{
		option("vendor-encapsulated-options", 43, false, ""),
		option("dhcp-agent-options", 82, false, ""),
		option("container", 222, false, ""),
		option("vendor-encapsulated-options", 43, false, ""),
		option("", 230, false, ""),
		option("number", 223, false, "05010107"), // This option also encapsulates a space, but its type is not empty.
	}
	got, err := s.Reservation(t.Context(), s.target, subnetA, hw1)
	if diff := cmp.Diff(want, got.OptionData, compare); err != nil || diff != "" {
		t.Errorf("%v, -want +got:\n%s", err, diff)
	}
	for i, o := range got.OptionData {
		if want := i < 5; o.Opaque() != want {
			t.Errorf("Opaque of option %d: got %t, want %t", o.Code, o.Opaque(), want)
		}
	}
	if s.fake == nil {
		return
	}
	if kept := s.fake.Reservations(s.target)[0].OptionData[0].Data; kept != "01040A00004D" {
		t.Errorf("what keatest keeps: got %q", kept)
	}
}
