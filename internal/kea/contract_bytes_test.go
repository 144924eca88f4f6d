// SPDX-License-Identifier: Apache-2.0

package kea_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/util/version"

	"github.com/vitistack/provider-kea/internal/kea"
)

// hostWithInvalidUTF8 returns a reservation whose texts all contain the invalid UTF-8 byte E9
// next to a valid multi-byte character.
func hostWithInvalidUTF8() kea.Reservation {
	const text = "a\xe9\u00fcb"
	r := host(hw1, "10.123.0.51")
	r.Hostname = text
	r.ServerHostname = text
	r.BootFileName = text
	r.ClientClasses = []string{text}
	r.UserContext = map[string]any{"key": text, text: []any{text}}
	r.OptionData = []kea.OptionData{option("domain-name", 15, true, text), option("", 230, false, "E9")}
	return r
}

// Invalid UTF-8 round-trips unchanged. PostgreSQL rejects it, and in an update does so after Kea
// has deleted the host.
func contractBytes(t *testing.T, st stand) {
	s := st.start(t, setup{})
	want := hostWithInvalidUTF8()
	if st.target == kea.TargetMemory {
		s.mustAdd(t, s.target, want)
		for range 2 {
			got, err := s.Reservation(t.Context(), s.target, subnetA, hw1)
			if diff := cmp.Diff(want, got, compare); err != nil || diff != "" {
				t.Errorf("%v, -want +got:\n%s", err, diff)
			}
			wantClass(t, "the update", s.UpdateReservation(t.Context(), s.target, got), "ok")
		}
		if diff := cmp.Diff([]kea.Reservation{want}, s.all(t), compare); diff != "" {
			t.Errorf("ReservationPages: -want +got:\n%s", diff)
		}
		// The same bytes, as another client would escape them.
		wantResult(t, "the add", s.raw(t, "reservation-add",
			`{"operation-target": "memory", "reservation": {"subnet-id": 1, "hw-address": "`+hw2.Value+`", "boot-file-name": "\u00e9"}}`), 0)
		got, err := s.Reservation(t.Context(), s.target, subnetA, hw2)
		if err != nil || got.BootFileName != "\xe9" {
			t.Errorf("got %q, %v, want the byte E9", got.BootFileName, err)
		}
		return
	}
	wantClass(t, "an add of bytes to the database", s.AddReservation(t.Context(), s.target, want), "rejected")
	s.mustAdd(t, s.target, host(hw1, "10.123.0.51"))
	wantClass(t, "an update to bytes", s.UpdateReservation(t.Context(), s.target, want), "rejected")
	_, err := s.Reservation(t.Context(), s.target, subnetA, hw1)
	wantClass(t, "the host after it", err, "not found")
}

// cutsClassesInMySQL reports whether a version of Kea stores only the first 254 bytes of the client classes in MySQL.
func cutsClassesInMySQL(text string) bool {
	v := version.MustParseGeneric(text)
	series := fmt.Sprintf("%d.%d", v.Major(), v.Minor())
	firstRelease := map[string]string{"3.0": "3.0.5", "3.2": "3.2.1"}[series]
	if firstRelease == "" {
		firstRelease = "3.3.1"
	}
	return v.AtLeast(version.MustParseGeneric(firstRelease))
}

// A database accepts up to 255 bytes of client classes, including commas, and an update beyond that
// loses the host. With exactly 255 bytes in MySQL, Kea reads the last byte back as zero. Newer versions
// accept any length for MySQL, and cut the text. Memory has no limit.
func contractColumns(t *testing.T, st stand) {
	s := st.start(t, setup{})
	r := host(hw1, "10.123.0.51")
	for i := range 6 {
		r.ClientClasses = append(r.ClientClasses, fmt.Sprintf("%042d", i)) // 257 bytes with the commas
	}
	r.ClientClasses[0] = strings.TrimPrefix(r.ClientClasses[0], "00")
	s.mustAdd(t, s.target, r)
	want := r
	cuts := st.mySQL && cutsClassesInMySQL(s.version(t))
	if st.mySQL {
		want.ClientClasses = slices.Clone(r.ClientClasses)
		want.ClientClasses[5] = strings.TrimSuffix(want.ClientClasses[5], "5")
		if !cuts {
			want.ClientClasses[5] += "\x00"
		}
	}
	got, err := s.Reservation(t.Context(), s.target, subnetA, hw1)
	if diff := cmp.Diff(want, got, compare); err != nil || diff != "" {
		t.Errorf("255 bytes: %v, -want +got:\n%s", err, diff)
	}
	r.ClientClasses[0] += "0"
	wantUpdate := "ok"
	wantAfter := "ok"
	if st.target == kea.TargetDatabase && !cuts {
		wantUpdate = "rejected"
		wantAfter = "not found"
	}
	wantClass(t, "an update to 256 bytes", s.UpdateReservation(t.Context(), s.target, r), wantUpdate)
	_, err = s.Reservation(t.Context(), s.target, subnetA, hw1)
	wantClass(t, "the host after it", err, wantAfter)
}

// Kea trims and deduplicates a reservation's client classes. It does neither for an option's
// classes, so a stray space keeps the option from reaching any device.
func contractClassNames(t *testing.T, st stand) {
	s := st.start(t, setup{})
	r := host(hw1, "10.123.0.51")
	r.ClientClasses = []string{" b", "a\t\n", "", "b", "a b", " ", "a"}
	r.OptionData = []kea.OptionData{{Code: 230, Data: "0102", ClientClasses: []string{"b ", "a"}}}
	s.mustAdd(t, s.target, r)
	got, err := s.Reservation(t.Context(), s.target, subnetA, hw1)
	predicted := kea.ClassNames(r.ClientClasses)
	if want := []string{"b", "a", "a b"}; err != nil || !slices.Equal(got.ClientClasses, want) || !slices.Equal(predicted, want) {
		t.Errorf("got %q, %v, and ClassNames returns %q, want %q", got.ClientClasses, err, predicted, want)
	}
	if want := r.OptionData[0].ClientClasses; st.target == kea.TargetMemory && !slices.Equal(got.OptionData[0].ClientClasses, want) {
		t.Errorf("the option: got %q, want %q", got.OptionData[0].ClientClasses, want)
	}
}

// A database accepts up to 253 bytes for an option without a definition or with csv-format false.
// An update beyond that loses the host. Memory accepts longer options.
func contractLongOption(t *testing.T, st stand) {
	s := st.start(t, setup{})
	wantAdd := "ok"
	wantUpdate := "ok"
	wantAfter := "ok"
	if st.target == kea.TargetDatabase {
		wantAdd = "rejected"
		wantUpdate = "rejected"
		wantAfter = "not found"
	}
	for _, o := range []kea.OptionData{{Code: 230}, {Code: 15, CSVFormat: new(false)}} {
		r := host(hw1, "10.123.0.51")
		o.Data = strings.Repeat("0A", 254)
		r.OptionData = []kea.OptionData{o}
		wantClass(t, "an add of 254 bytes", s.AddReservation(t.Context(), s.target, r), wantAdd)
		_ = s.DeleteReservation(t.Context(), s.target, subnetA, hw1)
		r.OptionData[0].Data = strings.Repeat("0A", 253)
		s.mustAdd(t, s.target, r)
		got, err := s.Reservation(t.Context(), s.target, subnetA, hw1)
		if err != nil || got.OptionData[0].Data != r.OptionData[0].Data {
			t.Errorf("253 bytes: got %+v, %v", got.OptionData, err)
		}
		r.OptionData[0].Data = strings.Repeat("0A", 254)
		wantClass(t, "an update to 254 bytes", s.UpdateReservation(t.Context(), s.target, r), wantUpdate)
		_, err = s.Reservation(t.Context(), s.target, subnetA, hw1)
		wantClass(t, "the host after it", err, wantAfter)
		_ = s.DeleteReservation(t.Context(), s.target, subnetA, hw1)
	}
}
