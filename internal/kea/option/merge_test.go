// SPDX-License-Identifier: Apache-2.0

package option_test

import (
	"encoding/json"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/option"
)

// Options in the form that Kea returns.
var (
	keaDNS = kea.OptionData{
		Name:       "domain-name-servers",
		Code:       6,
		Space:      "dhcp4",
		Data:       "10.0.0.2, 10.0.0.3",
		CSVFormat:  new(true),
		AlwaysSend: new(false),
		NeverSend:  new(false),
	}
	keaRouters = kea.OptionData{
		Name:       "routers",
		Code:       3,
		Space:      "dhcp4",
		Data:       "10.123.0.1",
		CSVFormat:  new(true),
		AlwaysSend: new(false),
		NeverSend:  new(false),
	}
)

// vendor is an entry of option 125, for one vendor.
func vendor(enterprise string) kea.OptionData {
	return kea.OptionData{Name: "vivso-suboptions", Code: 125, Space: "dhcp4", Data: enterprise, CSVFormat: new(true)}
}

func change(o kea.OptionData, with func(*kea.OptionData)) kea.OptionData {
	o = o.Clone()
	with(&o)
	return o
}

// opaque returns option 43 in the form that Kea returns, which is without its content.
func opaque() kea.OptionData {
	return kea.OptionData{Name: "vendor-encapsulated-options", Code: 43, Space: "dhcp4", CSVFormat: new(false)}
}

func TestMerge(t *testing.T) {
	t.Parallel()
	cases := map[string]struct {
		reason   string
		observed []kea.OptionData
		before   []string
		want     []kea.OptionData
		options  []kea.OptionData
		marks    []string
	}{
		"Added": {
			reason:   "A desired option is added in the spec's spelling, and other options are unchanged.",
			observed: []kea.OptionData{keaRouters},
			want:     []kea.OptionData{{Name: "domain-name-servers", Data: "10.0.0.9"}},
			options:  []kea.OptionData{keaRouters, {Name: "domain-name-servers", Data: "10.0.0.9"}},
			marks:    []string{"option-data/dhcp4/domain-name-servers"},
		},
		"ByCode": {
			reason:   "An option is matched by its code, and the fields that the spec omits are reset to Kea's defaults.",
			observed: []kea.OptionData{keaRouters, keaDNS},
			want:     []kea.OptionData{{Code: 6, Data: "10.0.0.9"}},
			options:  []kea.OptionData{keaRouters, {Name: "domain-name-servers", Code: 6, Data: "10.0.0.9"}},
			marks:    []string{"option-data/dhcp4/6"},
		},
		"AsItIs": {
			reason:   "An option that matches the spec keeps Kea's spelling.",
			observed: []kea.OptionData{keaDNS},
			want:     []kea.OptionData{{Name: "domain-name-servers", Data: "10.0.0.2,10.0.0.3"}},
			options:  []kea.OptionData{keaDNS},
			marks:    []string{"option-data/dhcp4/domain-name-servers"},
		},
		"OtherSpace": {
			reason:   "The same code in another space is another option.",
			observed: []kea.OptionData{{Code: 6, Space: "vendor-4491", Data: "1"}},
			want:     []kea.OptionData{{Code: 6, Data: "10.0.0.9"}},
			options:  []kea.OptionData{{Code: 6, Space: "vendor-4491", Data: "1"}, {Code: 6, Data: "10.0.0.9"}},
			marks:    []string{"option-data/dhcp4/6"},
		},
		"NoLongerWanted": {
			reason:   "A managed option that is no longer wanted is removed, and an unmanaged option is kept.",
			observed: []kea.OptionData{keaRouters, keaDNS},
			before:   []string{"option-data/dhcp4/domain-name-servers"},
			options:  []kea.OptionData{keaRouters},
		},
		"NoLongerWantedByCode": {
			reason:   "An option that is no longer wanted is removed if the marker lists it by code.",
			observed: []kea.OptionData{keaRouters, keaDNS},
			before:   []string{"option-data/dhcp4/6"},
			options:  []kea.OptionData{keaRouters},
		},
		"TwoVendors": {
			reason:  "The entries of option 125 for two vendors get separate names in the marker.",
			want:    []kea.OptionData{{Code: 125, Data: "2234"}, {Code: 125, Data: "3561"}},
			options: []kea.OptionData{{Code: 125, Data: "2234"}, {Code: 125, Data: "3561"}},
			marks:   []string{"option-data/dhcp4/125#14aa8c36", "option-data/dhcp4/125#48c1d011"},
		},
		"SecondVendorStays": {
			reason:   "Another vendor's entry is kept, although the marker lists the option without a fingerprint.",
			observed: []kea.OptionData{vendor("2234"), vendor("3561")},
			before:   []string{"option-data/dhcp4/125"},
			want:     []kea.OptionData{{Code: 125, Data: "2234"}},
			options:  []kea.OptionData{vendor("2234"), vendor("3561")},
			marks:    []string{"option-data/dhcp4/125#14aa8c36"},
		},
		"SecondVendorAdded": {
			reason:   "An existing entry for another vendor is kept when a new vendor's entry is added.",
			observed: []kea.OptionData{vendor("2234")},
			want:     []kea.OptionData{{Code: 125, Data: "3561"}},
			options:  []kea.OptionData{vendor("2234"), {Code: 125, Data: "3561"}},
			marks:    []string{"option-data/dhcp4/125#48c1d011"},
		},
		"SecondVendorGoes": {
			reason:   "The fingerprint in the marker selects which vendor's entry is removed.",
			observed: []kea.OptionData{vendor("2234"), vendor("3561")},
			before:   []string{"option-data/dhcp4/125#14aa8c36"},
			options:  []kea.OptionData{vendor("3561")},
		},
		"VendorInHex": {
			reason:   "The enterprise number is read from hexadecimal data too.",
			observed: []kea.OptionData{change(vendor("000008BA"), func(o *kea.OptionData) { o.CSVFormat = new(false) }), vendor("3561")},
			want:     []kea.OptionData{{Code: 125, Data: "0x000008ba", CSVFormat: new(false)}},
			options:  []kea.OptionData{change(vendor("000008BA"), func(o *kea.OptionData) { o.CSVFormat = new(false) }), vendor("3561")},
			marks:    []string{"option-data/dhcp4/125#1fd86e28"},
		},
		"Guarded": {
			reason:   "An entry for a client class is kept when an unrestricted entry is added.",
			observed: []kea.OptionData{change(keaRouters, forGoldClass)},
			want:     []kea.OptionData{{Name: "routers", Data: "10.123.0.2"}},
			options:  []kea.OptionData{change(keaRouters, forGoldClass), {Name: "routers", Data: "10.123.0.2"}},
			marks:    []string{"option-data/dhcp4/routers#0ecd895f"},
		},
		"GuardedReplaced": {
			reason:   "Of several entries, the managed entry with the same client classes is replaced.",
			observed: []kea.OptionData{change(keaRouters, forGoldClass), keaRouters},
			before:   []string{"option-data/dhcp4/routers#2e5fb1e6"},
			want:     []kea.OptionData{{Name: "routers", Data: "10.123.0.2"}},
			options:  []kea.OptionData{change(keaRouters, forGoldClass), {Name: "routers", Code: 3, Data: "10.123.0.2"}},
			marks:    []string{"option-data/dhcp4/routers#0ecd895f"},
		},
		"HiddenReplaced": {
			reason:   "Of several entries whose data Kea does not return, each is replaced by the one for the same classes.",
			observed: []kea.OptionData{opaque(), change(opaque(), forGoldClass)},
			want: []kea.OptionData{
				{Code: 43, Data: "0104", CSVFormat: new(false)},
				{Code: 43, Data: "0105", CSVFormat: new(false), ClientClasses: []string{"gold"}},
			},
			options: []kea.OptionData{
				{Name: "vendor-encapsulated-options", Code: 43, Data: "0104", CSVFormat: new(false)},
				{Name: "vendor-encapsulated-options", Code: 43, Data: "0105", CSVFormat: new(false), ClientClasses: []string{"gold"}},
			},
			marks: []string{"option-data/dhcp4/43#0dd2bf1c", "option-data/dhcp4/43#6908e908"},
		},
		"AlwaysSendReset": {
			reason:   "A flag that the spec does not set is reset to Kea's default.",
			observed: []kea.OptionData{change(keaDNS, func(o *kea.OptionData) { o.AlwaysSend = new(true) })},
			before:   []string{"option-data/dhcp4/domain-name-servers"},
			want:     []kea.OptionData{{Name: "domain-name-servers", Data: "10.0.0.2, 10.0.0.3"}},
			options:  []kea.OptionData{{Name: "domain-name-servers", Code: 6, Data: "10.0.0.2, 10.0.0.3"}},
			marks:    []string{"option-data/dhcp4/domain-name-servers"},
		},
		"NeverSendReset": {
			reason:   "A never-send option, which Kea returns without data, is replaced if the spec sets the option.",
			observed: []kea.OptionData{{Name: "routers", Code: 3, Space: "dhcp4", NeverSend: new(true)}},
			want:     []kea.OptionData{{Name: "routers", Data: "10.123.0.1"}},
			options:  []kea.OptionData{{Name: "routers", Code: 3, Data: "10.123.0.1"}},
			marks:    []string{"option-data/dhcp4/routers"},
		},
		"NeverSendStays": {
			reason:   "A never-send option that the spec does not set is kept.",
			observed: []kea.OptionData{{Name: "routers", Code: 3, Space: "dhcp4", NeverSend: new(true)}},
			options:  []kea.OptionData{{Name: "routers", Code: 3, Space: "dhcp4", NeverSend: new(true)}},
		},
		"FormatChanges": {
			reason: "Text data replaces hexadecimal data, and resets csv-format.",
			observed: []kea.OptionData{change(keaDNS, func(o *kea.OptionData) {
				o.Data = "0A000002"
				o.CSVFormat = new(false)
			})},
			before:  []string{"option-data/dhcp4/domain-name-servers"},
			want:    []kea.OptionData{{Name: "domain-name-servers", Data: "10.0.0.2"}},
			options: []kea.OptionData{{Name: "domain-name-servers", Code: 6, Data: "10.0.0.2"}},
			marks:   []string{"option-data/dhcp4/domain-name-servers"},
		},
		"TextAndHexAlike": {
			reason:   "Text that looks like hexadecimal digits is not the same as these digits.",
			observed: []kea.OptionData{{Name: "host-name", Code: 12, Space: "dhcp4", Data: "cafe", CSVFormat: new(true)}},
			want:     []kea.OptionData{{Name: "host-name", Data: "cafe", CSVFormat: new(false)}},
			options:  []kea.OptionData{{Name: "host-name", Code: 12, Data: "cafe", CSVFormat: new(false)}},
			marks:    []string{"option-data/dhcp4/host-name"},
		},
		"UserContextOfOption": {
			reason: "An option's user-context is kept when its data changes.",
			observed: []kea.OptionData{change(keaDNS, func(o *kea.OptionData) {
				o.Extra = map[string]json.RawMessage{"user-context": json.RawMessage(`{"a":1}`)}
			})},
			want: []kea.OptionData{{Name: "domain-name-servers", Data: "10.0.0.9"}},
			options: []kea.OptionData{{
				Name:  "domain-name-servers",
				Code:  6,
				Data:  "10.0.0.9",
				Extra: map[string]json.RawMessage{"user-context": json.RawMessage(`{"a":1}`)},
			}},
			marks: []string{"option-data/dhcp4/domain-name-servers"},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			got := option.Merge(tc.observed, tc.want, tc.before)
			if diff := cmp.Diff(tc.options, got); diff != "" {
				t.Errorf("%s\nMerge(...): -want, +got:\n%s", tc.reason, diff)
			}
			if diff := cmp.Diff(tc.marks, option.Marks(got, tc.want)); diff != "" {
				t.Errorf("%s\nMarks(...): -want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}

// TestWithoutSuboptions checks that the sub-options that Kea appends to an option's data are removed, and that any
// other data is kept.
func TestWithoutSuboptions(t *testing.T) {
	t.Parallel()
	container := kea.OptionData{Code: 223, Data: "05", CSVFormat: new(false)}
	inside := kea.OptionData{Code: 1, Space: "inside", Data: "07", CSVFormat: new(false)}
	for data, want := range map[string]string{
		"05":             "05",
		"05010107":       "05",
		"05010107010107": "05",       // Kea has appended the sub-option twice.
		"05020107":       "05020107", // There is no such sub-option.
		"0501":           "0501",
		"06010107":       "06010107",
	} {
		observed := []kea.OptionData{change(container, func(o *kea.OptionData) { o.Data = data }), inside}
		if got := option.WithoutSuboptions(observed, []kea.OptionData{container, inside}); got[0].Data != want || observed[0].Data != data {
			t.Errorf("Kea has %s: WithoutSuboptions(...) returns %s, want %s", data, got[0].Data, want)
		}
	}
}

// TestTextInQuotes checks that quoted text equals the hexadecimal data that Kea returns for it. The marker must also
// identify such an entry when the entry is no longer wanted.
func TestTextInQuotes(t *testing.T) {
	t.Parallel()
	path := func(data, class string) kea.OptionData {
		return kea.OptionData{Name: "root-path", Code: 17, Data: data, CSVFormat: new(false), ClientClasses: []string{class}}
	}
	want := []kea.OptionData{path("'/a,ro'", "a"), path("'/b,ro'", "b")}
	observed := []kea.OptionData{path("2F612C726F", "a"), path("2F622C726F", "b")}
	marks := option.Marks(want, want)
	if all := option.Differences(observed, option.Merge(observed, want, marks)); len(all) > 0 {
		t.Errorf("Kea's hexadecimal data counts as a difference: %v", all)
	}
	if diff := cmp.Diff(observed[:1], option.Merge(observed, want[:1], marks)); diff != "" {
		t.Errorf("An entry that is no longer wanted stays: -want, +got:\n%s", diff)
	}
}

// TestSpellingOfBytes checks that no spelling of bytes differs from the digits that Kea returns for it.
func TestSpellingOfBytes(t *testing.T) {
	t.Parallel()
	for _, space := range []string{"dhcp4", "dhcp6"} {
		observed := []kea.OptionData{{Code: 230, Space: space, Data: "0104AC", CSVFormat: new(false)}}
		for data, differences := range map[string]int{"0104AC": 0, "1:4:ac": 0, "1 4 ac": 0, "104ac": 0, "0x104ac": 0, "10:4:ac": 1} {
			for _, csvFormat := range []*bool{new(false), nil} {
				want := []kea.OptionData{{Code: 230, Space: space, Data: data, CSVFormat: csvFormat}}
				if all := option.Differences(observed, option.Merge(observed, want, nil)); len(all) != differences {
					t.Errorf("%s in %s: got the differences %v, want %d", data, space, all, differences)
				}
			}
		}
	}
}

// TestCutText checks that an option that Kea would truncate is rewritten, even if its spelling is among the accepted
// options.
func TestCutText(t *testing.T) {
	t.Parallel()
	for _, o := range []kea.OptionData{
		{Name: "root-path", Code: 17, Data: "/srv,ro"},
		{Name: "domain-search", Code: 119, Data: "a.example b.example"},
	} {
		want := []kea.OptionData{o.Whole()}
		o.CSVFormat = new(true)
		observed := []kea.OptionData{o}
		merged := option.WithAcceptedSpelling(option.Merge(observed, want, nil), want, observed, observed)
		if all := option.Differences(observed, merged); len(all) != 1 {
			t.Errorf("%s: Differences(...): %v, want one", o.Name, all)
		}
	}
}
