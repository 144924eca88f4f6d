// SPDX-License-Identifier: Apache-2.0

package decide_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/kea"
)

// TestDecideDatabaseLimits: what a hosts-database does not keep is not sent to it, and is in memory as wanted.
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
		want   string // "" if a database keeps it
	}{
		"Classes":     {reason: "127 + 1 + 127 are 255.", change: classes(127, 127)},
		"ClassesMany": {reason: "Twelve of 31 are 383 with their commas.", change: classes(slices.Repeat([]int{31}, 12)...), want: tooManyClasses},
		"Digits":      {reason: "253 bytes.", change: raw(strings.Repeat("0A", 253))},
		"DigitsMany":  {reason: "254 bytes.", change: raw(strings.Repeat("0A", 254)), want: tooLongOption},
		"Prefix":      {reason: "253 bytes behind it.", change: raw("0x" + strings.Repeat("0A", 253))},
		"Odd":         {reason: "Kea puts a 0 before 507 digits.", change: raw("1" + strings.Repeat("0A", 253)), want: tooLongOption},
		"Colons":      {reason: "253 bytes of one or two digits.", change: raw(strings.Repeat("a:0A:", 126) + "0A")},
		"ColonsMany":  {reason: "254 bytes of one or two digits.", change: raw(strings.Repeat("a:0A:", 126) + "0A:a"), want: tooLongOption},
		"Blanks":      {reason: "253 bytes.", change: raw(strings.Repeat("0A ", 252) + "0A")},
		"BlanksMany":  {reason: "254 bytes.", change: raw(strings.Repeat("0A ", 253) + "0A"), want: tooLongOption},
		"Text":        {reason: "253 bytes between quotes.", change: raw(" '" + strings.Repeat(": ", 126) + ":' ")},
		"TextMany":    {reason: "127 letters of two bytes.", change: raw("'" + strings.Repeat("é", 127) + "'"), want: tooLongOption},
		"Values":      {reason: "A database keeps them as text.", change: options(kea.OptionData{Code: 15, Data: strings.Repeat("a", 254), CSVFormat: new(true)})},
		"EscapedComma": {reason: "Kea honors the escape only in memory.", change: options(kea.OptionData{Code: 222, Data: `a\,b`}),
			want: "Kea would cut option 222 at the escaped comma when it reads the option from its hosts-database; set csvFormat: false and put the text in single quotes"},
		"MaybeNoValues": {reason: "Only Kea knows whether it has a definition.", change: options(kea.OptionData{Code: 222, Data: strings.Repeat("0A", 254)})},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			for store, want := range map[string]string{"memory@kea1": "", "database@kea1": tc.want} {
				state, steps := decide.Pending, 1
				if want != "" {
					state, steps = decide.Refused, 0
				}
				p := decide.Decide([]decide.View{view(store)}, in(ip(50), tc.change), me)
				if p.State != state || len(p.Steps) != steps || want != "" && p.Message != want {
					t.Errorf("%s\nDecide(...) for %s: %s %q, %d steps, want %s %q", tc.reason, store, p.State, p.Message, len(p.Steps), state, want)
				}
			}
		})
	}
}
