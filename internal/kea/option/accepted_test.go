// SPDX-License-Identifier: Apache-2.0

package option_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/option"
)

func forGoldClass(o *kea.OptionData) { o.ClientClasses = []string{"gold"} }

// option43 returns a desired entry of option 43. Kea returns such an entry without its data.
func option43(data string, classes ...string) kea.OptionData {
	return kea.OptionData{Code: 43, Data: data, CSVFormat: new(false), ClientClasses: classes}
}

// TestWithAcceptedSpelling checks that Kea's own spelling of a desired option does not count as a difference.
func TestWithAcceptedSpelling(t *testing.T) {
	t.Parallel()
	never := kea.OptionData{Name: "ntp-servers", Code: 42, Space: "dhcp4", NeverSend: new(true)}
	other := change(change(keaRouters, forGoldClass), func(o *kea.OptionData) { o.Data = "10.123.0.7" })
	otherWant := kea.OptionData{Code: 3, Data: "10.123.0.8", ClientClasses: []string{"gold"}}
	cases := map[string]struct {
		reason                   string
		want, observed, accepted []kea.OptionData
		// These are the numbers of differences without and with the accepted options.
		withoutAccepted, withAccepted int
	}{
		"Hex": {
			reason:   "Hexadecimal data is the same in every spelling.",
			want:     []kea.OptionData{{Code: 222, Data: "0xcafe", CSVFormat: new(false)}},
			observed: []kea.OptionData{{Code: 222, Space: "dhcp4", Data: "CAFE", CSVFormat: new(false)}},
		},
		"Blanks": {
			reason:   "Kea writes a blank after a comma.",
			want:     []kea.OptionData{{Code: 6, Data: "10.0.0.2,10.0.0.3"}},
			observed: []kea.OptionData{keaDNS},
		},
		"NeverSend": {
			reason:          "Kea returns a never-send option without its data.",
			want:            []kea.OptionData{{Code: 42, Data: "10.123.0.1", NeverSend: new(true)}},
			observed:        []kea.OptionData{never},
			accepted:        []kea.OptionData{never},
			withoutAccepted: 1,
		},
		"OneOfTwo": {
			reason:          "Each of two entries for an option is compared with its own accepted form.",
			want:            []kea.OptionData{{Code: 3, Data: "10.123.0.1"}, otherWant},
			observed:        []kea.OptionData{keaRouters, other},
			accepted:        []kea.OptionData{keaRouters, other},
			withoutAccepted: 1,
		},
		"TwoHidden": {
			reason:          "Each of two entries whose data Kea does not return is compared with its own accepted form.",
			want:            []kea.OptionData{option43("0104"), option43("0105", "gold")},
			observed:        []kea.OptionData{opaque(), change(opaque(), forGoldClass)},
			accepted:        []kea.OptionData{opaque(), change(opaque(), forGoldClass)},
			withoutAccepted: 2,
		},
		"Drifted": {
			reason:          "An option that differs from both the desired and the accepted form has drifted.",
			want:            []kea.OptionData{{Code: 3, Data: "10.123.0.9"}},
			observed:        []kea.OptionData{keaRouters},
			accepted:        []kea.OptionData{change(keaRouters, func(o *kea.OptionData) { o.Data = "10.123.0.8" })},
			withoutAccepted: 1,
			withAccepted:    1,
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			merged := option.Merge(tc.observed, tc.want, option.Marks(tc.observed, tc.want))
			if all := option.Differences(tc.observed, merged); len(all) != tc.withoutAccepted {
				t.Errorf("%s\nDifferences(...): %v, want %d", tc.reason, all, tc.withoutAccepted)
			}
			if all := option.Differences(tc.observed, option.WithAcceptedSpelling(merged, tc.want, tc.observed, tc.accepted)); len(all) != tc.withAccepted {
				t.Errorf("%s\nDifferences(...) with the accepted options: %v, want %d", tc.reason, all, tc.withAccepted)
			}
		})
	}
}

func TestNotKept(t *testing.T) {
	t.Parallel()
	guarded := kea.OptionData{Code: 6, Data: "10.0.0.2,10.0.0.3", ClientClasses: []string{"gold"}}
	cases := map[string]struct {
		reason    string
		want, got []kea.OptionData
		names     string
	}{
		"Missing": {
			reason: "An option that Kea did not store is reported.",
			want:   []kea.OptionData{{Code: 6, Data: "10.0.0.2"}},
			got:    []kea.OptionData{keaRouters},
			names:  "option 6",
		},
		"ByName": {
			reason: "A missing option is reported by name if the spec uses its name.",
			want:   []kea.OptionData{{Name: "routers", Data: "10.0.0.2"}},
			got:    []kea.OptionData{keaDNS},
			names:  "option routers",
		},
		"Hidden": {
			reason: "An option whose data Kea does not return counts as stored.",
			want:   []kea.OptionData{option43("0104")},
			got:    []kea.OptionData{opaque()},
		},
		"Guard": {
			reason: "PostgreSQL does not keep the client classes of an option.",
			want:   []kea.OptionData{guarded},
			got:    []kea.OptionData{keaDNS},
			names:  "the client classes of option 6 (domain-name-servers), which a hosts-database stores only with Kea 3.1 or newer",
		},
		"Flag": {
			reason: "An always-send flag that Kea did not store is reported.",
			want:   []kea.OptionData{{Code: 6, Data: "10.0.0.2", AlwaysSend: new(true)}},
			got:    []kea.OptionData{keaDNS},
			names:  "the flags of option 6 (domain-name-servers)",
		},
		"OneOfTwo": {
			reason: "An option is reported if Kea stored only one of its two entries.",
			want:   []kea.OptionData{{Code: 125, Data: "2234"}, {Code: 125, Data: "3561"}},
			got:    []kea.OptionData{vendor("2234")},
			names:  "option 125",
		},
		"TwoEntries": {
			reason: "Nothing is reported if Kea stored both entries of an option.",
			want:   []kea.OptionData{guarded, {Code: 6, Data: "10.0.0.2"}},
			got:    []kea.OptionData{keaDNS, change(keaDNS, forGoldClass)},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if got := option.NotKept(tc.want, tc.got); got != tc.names {
				t.Errorf("%s\nNotKept(...): %q, want %q", tc.reason, got, tc.names)
			}
		})
	}
}

// TestDifferences checks that a duplicate entry counts as a difference.
func TestDifferences(t *testing.T) {
	t.Parallel()
	want := []kea.Difference{{Field: "option 6 (domain-name-servers)", Want: "10.0.0.2,10.0.0.3"}}
	if diff := cmp.Diff(want, option.Differences([]kea.OptionData{keaDNS}, []kea.OptionData{keaDNS, keaDNS})); diff != "" {
		t.Errorf("Differences(...): -want, +got:\n%s", diff)
	}
}

// TestPutBack checks that each opaque entry gets the content of the desired entry with the same client classes.
func TestPutBack(t *testing.T) {
	t.Parallel()
	old := []kea.OptionData{change(opaque(), forGoldClass), opaque(), keaDNS}
	got := option.PutBack(old, []kea.OptionData{option43("0104"), option43("0105", "gold"), keaRouters})
	if diff := cmp.Diff([]kea.OptionData{option43("0105", "gold"), option43("0104"), keaDNS}, got); diff != "" {
		t.Errorf("PutBack(...): -want, +got:\n%s", diff)
	}
}

// TestLost checks that an opaque option counts as lost unless a desired option sets its content.
func TestLost(t *testing.T) {
	t.Parallel()
	other := change(opaque(), func(o *kea.OptionData) {
		o.Name = ""
		o.Code = 224
	})
	want := []kea.OptionData{option43("0104")}
	all := option.Merge([]kea.OptionData{keaDNS, opaque(), other}, want, nil)
	if diff := cmp.Diff([]kea.OptionData{other}, option.Lost(all, want)); diff != "" {
		t.Errorf("Lost(...): -want, +got:\n%s", diff)
	}
	if got := option.WithoutLost(all, want); len(got) != 2 || option.Lost(got, want) != nil {
		t.Errorf("WithoutLost(...): %v", got)
	}
}
