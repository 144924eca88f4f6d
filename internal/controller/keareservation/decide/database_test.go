// SPDX-License-Identifier: Apache-2.0

package decide_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/kea"
)

// TestDecideDatabaseLimits checks that values that a hosts-database cannot store are not sent to the database,
// and that the limits do not apply to reservations in memory.
func TestDecideDatabaseLimits(t *testing.T) {
	t.Parallel()
	const (
		tooManyClasses = "clientClasses take 383 bytes including separators, but Kea's hosts-database stores at most 255; " +
			"the limit does not apply to reservations in memory (spec.hosts.storage of the provider configuration)"
		tooLongOption = "option 222 has 254 bytes, but Kea's hosts-database stores at most 253 bytes of raw data; the limit does not apply to options written as values (see option-def) " +
			"or to reservations in memory (spec.hosts.storage of the provider configuration)"
	)
	classes := func(lengths ...int) func(*decide.Desired) {
		return func(i *decide.Desired) {
			for _, n := range lengths {
				i.ClientClasses = append(i.ClientClasses, strings.Repeat("c", n))
			}
		}
	}
	raw := func(data string) func(*decide.Desired) {
		return options(kea.OptionData{Code: 222, Data: data, CSVFormat: new(false)})
	}
	cases := map[string]struct {
		reason string
		change func(*decide.Desired)
		want   string // "" if a database can store the reservation
	}{
		"Classes": {reason: "Client classes of 255 bytes, including the comma, fit in the database.", change: classes(127, 127)},
		"ClassesMany": {
			reason: "Client classes of 383 bytes, including the commas, do not fit in the database.",
			change: classes(slices.Repeat([]int{31}, 12)...),
			want:   tooManyClasses,
		},
		"Digits": {reason: "An option of 253 bytes in hex digits fits in the database.", change: raw(strings.Repeat("0A", 253))},
		"DigitsMany": {
			reason: "An option of 254 bytes in hex digits does not fit in the database.",
			change: raw(strings.Repeat("0A", 254)),
			want:   tooLongOption,
		},
		"Prefix": {
			reason: "The 0x prefix does not count toward the limit of 253 bytes.",
			change: raw("0x" + strings.Repeat("0A", 253)),
		},
		"Odd": {
			reason: "Kea pads 507 hex digits to 254 bytes, which do not fit in the database.",
			change: raw("1" + strings.Repeat("0A", 253)),
			want:   tooLongOption,
		},
		"Colons": {
			reason: "An option of 253 colon-separated bytes fits in the database.",
			change: raw(strings.Repeat("a:0A:", 126) + "0A"),
		},
		"ColonsMany": {
			reason: "An option of 254 colon-separated bytes does not fit in the database.",
			change: raw(strings.Repeat("a:0A:", 126) + "0A:a"),
			want:   tooLongOption,
		},
		"Blanks": {
			reason: "An option of 253 space-separated bytes fits in the database.",
			change: raw(strings.Repeat("0A ", 252) + "0A"),
		},
		"BlanksMany": {
			reason: "An option of 254 space-separated bytes does not fit in the database.",
			change: raw(strings.Repeat("0A ", 253) + "0A"),
			want:   tooLongOption,
		},
		"Text": {reason: "Quoted text of 253 bytes fits in the database.", change: raw(" '" + strings.Repeat(": ", 126) + ":' ")},
		"TextMany": {
			reason: "Quoted text of 127 two-byte characters does not fit in the database.",
			change: raw("'" + strings.Repeat("é", 127) + "'"),
			want:   tooLongOption,
		},
		"Values": {
			reason: "The limit of 253 bytes does not apply to an option in CSV format, which the database stores as text.",
			change: options(kea.OptionData{Code: 15, Data: strings.Repeat("a", 254), CSVFormat: new(true)}),
		},
		"EscapedComma": {
			reason: "An escaped comma is refused for the database, because Kea honors the escape only in memory.",
			change: options(kea.OptionData{Code: 222, Data: `a\,b`}),
			want:   "Kea would cut option 222 at the escaped comma when it reads the option from its hosts-database; set csvFormat: false and put the text in single quotes",
		},
		"MaybeNoValues": {
			reason: "Without csvFormat the size is not checked, because Kea may have a definition for the option.",
			change: options(kea.OptionData{Code: 222, Data: strings.Repeat("0A", 254)}),
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			for store, want := range map[string]string{"memory@kea1": "", "database@kea1": tc.want} {
				state := decide.Pending
				steps := 1
				if want != "" {
					state = decide.Refused
					steps = 0
				}
				p := decide.Decide([]decide.View{view(store)}, desiredAt(ip(50), tc.change), me)
				wrongMessage := want != "" && p.Message != want
				if p.State != state || len(p.Steps) != steps || wrongMessage {
					t.Errorf("%s\nDecide(...) for %s: %s %q, %d steps, want %s %q",
						tc.reason, store, p.State, p.Message, len(p.Steps), state, want)
				}
			}
		})
	}
}
