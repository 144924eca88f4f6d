// SPDX-License-Identifier: Apache-2.0

package kea_test

import (
	"encoding/hex"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// TestWhole checks that Whole rewrites the data that Kea would truncate, and leaves all other data unchanged.
func TestWhole(t *testing.T) {
	cases := map[string]struct {
		reason    string
		in        kea.OptionData
		data      string
		csvFormat *bool
	}{
		"Comma": {"Text with a comma is sent as bytes, because Kea would truncate the text at the comma.", kea.OptionData{
			Name: "root-path",
			Data: "10.0.0.5:/srv,ro",
		}, "'10.0.0.5:/srv,ro'", new(false)},
		"ByCode":  {"Text with a comma is also sent as bytes if the option is identified by its code.", kea.OptionData{Code: 17, Data: "10.0.0.5:/srv,ro"}, "'10.0.0.5:/srv,ro'", new(false)},
		"Escaped": {"An escaped comma is unescaped and sent as bytes, because a database would truncate the text.", kea.OptionData{Name: "root-path", Data: `a\,b`}, "'a,b'", new(false)},
		"NoComma": {"Text without a comma is unchanged.", kea.OptionData{
			Name: "root-path",
			Data: "10.0.0.5:/srv",
		}, "10.0.0.5:/srv", nil},
		"List": {"A comma-separated address list is unchanged.", kea.OptionData{
			Name: "domain-name-servers",
			Data: "10.0.0.2,10.0.0.3",
		}, "10.0.0.2,10.0.0.3", nil},
		"Search": {"Space-separated search domains are joined with commas.", kea.OptionData{
			Name: "domain-search",
			Data: "a.example b.example",
		}, "a.example, b.example", nil},
		"Domains": {"Space-separated domains are joined with commas in other domain list options too.", kea.OptionData{Code: 141, Data: "a.example b.example"}, "a.example, b.example", nil},
		"Bytes": {"Data with csv-format false is unchanged.", kea.OptionData{
			Name:      "root-path",
			Data:      "'a,b'",
			CSVFormat: new(false),
		}, "'a,b'", new(false)},
		"OtherSpace": {"An option in another option space is unchanged.", kea.OptionData{
			Code:  17,
			Space: "vendor-4491",
			Data:  "a,b",
		}, "a,b", nil},
		"OwnOption": {"A custom option of unknown type is unchanged.", kea.OptionData{Code: 230, Data: "a,b"}, "a,b", nil},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			got := tc.in.Whole()
			if got.Data != tc.data || !cmp.Equal(got.CSVFormat, tc.csvFormat) {
				t.Errorf("%s\nWhole(): %+v", tc.reason, got)
			}
		})
	}
}

// TestTextOptions checks that a real Kea treats each text option as one string, and stores the whole string.
func TestTextOptions(t *testing.T) {
	k := testenv.StartKea(t, testenv.KeaOptions{})
	c := newClient(t, kea.Config{URL: k.URL})
	for _, d := range kea.TextOptions() {
		name := d.Name
		code := d.Code
		r := host(hw1, "10.123.0.51")
		r.SubnetID = 1
		r.OptionData = []kea.OptionData{{Name: name, Data: "no number, no name!"}, kea.OptionData{Name: name, Data: "a,b"}.Whole()}
		if err := c.AddReservation(t.Context(), kea.TargetMemory, r); err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		got, err := c.Reservation(t.Context(), kea.TargetMemory, 1, hw1)
		if err != nil {
			t.Fatal(err)
		}
		if o := got.OptionData[1]; o.Code != code || o.Data != strings.ToUpper(hex.EncodeToString([]byte("a,b"))) {
			t.Errorf("%s is option %d with %s, want %d with all of the text", name, o.Code, o.Data, code)
		}
		if err := c.DeleteReservation(t.Context(), kea.TargetMemory, 1, hw1); err != nil {
			t.Fatal(err)
		}
	}
}
