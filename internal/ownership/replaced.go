// SPDX-License-Identifier: Apache-2.0

package ownership

import (
	"bytes"
	"maps"
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/option"
)

const (
	// replacedKey is the object in the marker that keeps the hand-made values that edits of the spec have replaced, under
	// Kea's names. The values can be secrets, so no status or message contains them.
	replacedKey = "replaced"
	// maxReplaced limits that object, in bytes. MariaDB stores at most 64 KiB of user-context.
	maxReplaced = 16 << 10

	// MemberOptions is Kea's name for a list of options.
	MemberOptions = "option-data"
)

// ReplacedIn returns the hand-made values in a marker.
func ReplacedIn(userContext map[string]any) kea.Members {
	marker, _ := userContext[markKey].(map[string]any)
	values, _ := marker[replacedKey].(map[string]any)
	out := kea.Members{}
	for name, value := range values {
		out.Set(name, value)
	}
	return out
}

// WithReplaced returns a copy of a marked user-context with other hand-made values. It omits the members that exceed
// maxReplaced, which are the largest.
func WithReplaced(userContext map[string]any, replaced kea.Members) map[string]any {
	out, marker := cloneWithMarker(userContext)
	delete(marker, replacedKey)
	fitting := maps.Clone(replaced)
	for len(fitting.String()) > maxReplaced {
		bySize := func(a, b string) int { return len(fitting[a]) - len(fitting[b]) }
		delete(fitting, slices.MaxFunc(slices.Sorted(maps.Keys(fitting)), bySize))
	}
	if len(fitting) > 0 {
		marker[replacedKey] = kea.ParseUserContext(fitting.String())
	}
	return out
}

// An Edit is the application of a spec to a reservation, a subnet or a pool. Its methods change After and Replaced.
type Edit struct {
	// Before and After are the settings, without those that the object inherits.
	Before, After kea.Members
	// Managed and Manages are the marker's lists of fields before and after the edit.
	Managed, Manages []string
	// Replaced contains the hand-made values of the managed fields.
	Replaced kea.Members
	// Kept lists the managed fields whose value in Before is known to be hand-made. See HandMadeForm.Kept.
	Kept []string
}

// ConcernsHandMadeValues reports whether Undo or Keep can change anything. It does not need Before and After.
func (e Edit) ConcernsHandMadeValues() bool {
	return len(e.Replaced) > 0 || len(e.Kept) > 0 || !slices.Equal(e.Managed, e.Manages)
}

// Undo returns the hand-made values to the fields that leave the spec.
func (e Edit) Undo() {
	for name, value := range e.Replaced {
		leaves := slices.Contains(e.Managed, name) && !slices.Contains(e.Manages, name)
		if leaves {
			e.After[name] = value
			delete(e.Replaced, name)
		}
	}
	kept := optionsIn(e.Replaced)
	after := optionsIn(e.After)
	leaving := option.Unnamed(option.Marked(optionsIn(e.Before), e.Managed), option.Marked(after, e.Manages))
	if returning := option.Named(kept, leaving); len(returning) > 0 {
		setOptions(e.After, append(after, option.Unnamed(returning, after)...))
		setOptions(e.Replaced, option.Unnamed(kept, leaving))
	}
}

// Keep stores the hand-made values of the fields that enter the spec. A value that the spec only repeats is stored if
// the edit changes anything else in Kea, because reverting that edit must not remove the value. Otherwise, the spec
// takes the value over.
func (e Edit) Keep(changesKea bool) {
	for _, name := range e.Manages {
		wasLost := slices.Contains(e.Kept, name) && e.Replaced[name] == nil // Kea has lost the marker.
		if slices.Contains(e.Managed, name) && !wasLost {
			continue
		}
		delete(e.Replaced, name)
		value, isSet := e.Before[name]
		isKept := changesKea || wasLost || !bytes.Equal(value, e.After[name])
		if isSet && isKept {
			e.Replaced[name] = value
		}
	}
	e.keepOptions(changesKea)
}

func (e Edit) keepOptions(changesKea bool) {
	before := optionsIn(e.Before)
	inSpec := option.Marked(optionsIn(e.After), e.Manages)
	lost := option.Unnamed(option.Marked(before, e.Kept), optionsIn(e.Replaced))
	entering := option.Unnamed(inSpec, option.Unnamed(option.Marked(before, e.Managed), lost))
	kept := option.Unnamed(optionsIn(e.Replaced), entering)
	for _, o := range option.Named(before, entering) {
		isKept := changesKea || option.HasValue(lost, o) || !option.HasValue(inSpec, o)
		if isKept && !o.Opaque() { // Kea does not return the content of an opaque option.
			kept = append(kept, o)
		}
	}
	setOptions(e.Replaced, kept)
}

func optionsIn(settings kea.Members) (options []kea.OptionData) {
	settings.Get(MemberOptions, &options)
	return options
}

func setOptions(settings kea.Members, options []kea.OptionData) {
	delete(settings, MemberOptions)
	if len(options) > 0 {
		settings.Set(MemberOptions, options)
	}
}
