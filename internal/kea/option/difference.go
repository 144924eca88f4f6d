// SPDX-License-Identifier: Apache-2.0

package option

import (
	"slices"
	"strings"

	"github.com/vitistack/provider-kea/internal/kea"
)

// OpaqueContent stands for the value of an opaque option in a difference.
const OpaqueContent = "content that Kea does not return"

// Differences lists the options in which want differs from observed, sorted by name.
func Differences(observed, want []kea.OptionData) []kea.Difference {
	gone := except(observed, want)
	left := except(want, observed)
	out := make([]kea.Difference, 0, len(gone)+len(left))
	for _, h := range gone {
		d := kea.Difference{Field: kea.OptionName(h), Observed: shown(h)}
		if i := slices.IndexFunc(left, func(w kea.OptionData) bool { return sameEntry(h, w) }); i >= 0 {
			d.Want = shown(left[i])
			left = slices.Delete(left, i, i+1)
		}
		out = append(out, d)
	}
	for _, w := range left {
		out = append(out, kea.Difference{Field: kea.OptionName(w), Want: shown(w)})
	}
	slices.SortStableFunc(out, func(a, b kea.Difference) int { return strings.Compare(a.Field, b.Field) })
	return out
}

// except returns the options of a that b lacks, counting duplicates. An option with only a name or
// only a code matches an option with both.
func except(a, b []kea.OptionData) []kea.OptionData {
	left := slices.Clone(b)
	var out []kea.OptionData
	for _, o := range a {
		i := slices.IndexFunc(left, func(l kea.OptionData) bool { return sameCode(l, o) && content(l) == content(o) })
		if i >= 0 {
			left = slices.Delete(left, i, i+1)
			continue
		}
		out = append(out, o)
	}
	return out
}

// content returns the data and flags of an option, in a form that can be compared.
func content(o kea.OptionData) string {
	if o.Opaque() {
		return OpaqueContent
	}
	return normalData(o) + attributes(o)
}

// shown is content for a message. It hides the secrets in the data, but not the flags and classes.
func shown(o kea.OptionData) string {
	switch {
	case o.Opaque():
		return OpaqueContent
	case o.MayBeSecret():
		return kea.Hidden + attributes(o)
	default:
		return kea.WithoutCredentials(normalData(o)) + attributes(o)
	}
}

// attributes returns the flags and the client classes of an option, as they follow its data.
func attributes(o kea.OptionData) string {
	var text strings.Builder
	for _, flag := range []struct {
		name string
		set  bool
	}{
		{"always-send", isSet(o.AlwaysSend)}, {"never-send", isSet(o.NeverSend)}, {"csv-format false", inBytes(o)},
	} {
		if flag.set {
			text.WriteString(" (" + flag.name + ")")
		}
	}
	if len(o.ClientClasses) > 0 {
		text.WriteString(" for " + strings.Join(o.ClientClasses, ","))
	}
	return text.String()
}
