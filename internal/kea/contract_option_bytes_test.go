// SPDX-License-Identifier: Apache-2.0

package kea_test

import (
	"fmt"
	"testing"

	"github.com/vitistack/provider-kea/internal/kea"
)

// Kea and DecodeOptionBytes accept the same data, and decode it to the same bytes.
func contractOptionBytes(t *testing.T, st stand) {
	const refused = "refused"
	s := st.start(t, setup{})
	for data, want := range map[string]string{
		"caFE":          "CAFE",
		"0xcafe":        "CAFE",
		"abc":           "0ABC",
		"0xabc":         "0ABC",
		"1":             "01",
		"ca:fe":         "CAFE",
		"1:4:ac:10:0:1": "0104AC100001",
		"1 4 ac 10 0 1": "0104AC100001",
		"ca\nfe\n":      "CAFE",
		"'a:b c'":       "613A622063",
		" ' a\t'\n":     "61",
		"'it's'":        "69742773",
		"cafe\n":        refused,
		"0x":            refused,
		"0Xcafe":        refused,
		"0xca:fe":       refused,
		"cafe:01":       refused,
		"001:02":        refused,
		"+1:02":         refused,
		"ca::fe":        refused,
		"ca:fe:":        refused,
		"ca:fe 01":      refused,
		"ca  fe":        refused,
		" cafe":         refused,
		"ca-fe":         refused,
		"''":            refused,
		"' '":           refused,
		"'a":            refused,
	} {
		decoded := refused
		if raw, err := kea.DecodeOptionBytes(data); err == nil {
			decoded = fmt.Sprintf("%X", raw)
		}
		if decoded != want {
			t.Errorf("DecodeOptionBytes(%q): got %s, want %s", data, decoded, want)
		}

		r := host(hw1, "10.123.0.51")
		r.OptionData = []kea.OptionData{{Code: 230, Data: data, CSVFormat: new(false)}}
		err := s.AddReservation(t.Context(), s.target, r)
		if want == refused {
			wantClass(t, fmt.Sprintf("%q", data), err, "rejected")
			continue
		}
		wantClass(t, fmt.Sprintf("%q", data), err, "ok")
		got, err := s.Reservation(t.Context(), s.target, subnetA, hw1)
		if err != nil {
			t.Fatal(err)
		}
		if stored := got.OptionData[0].Data; stored != want {
			t.Errorf("Kea stores %q as %s, want %s", data, stored, want)
		}
		wantClass(t, "clean up", s.DeleteReservation(t.Context(), s.target, subnetA, hw1), "ok")
	}
}
