// SPDX-License-Identifier: Apache-2.0

package ownership

import (
	"bytes"
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/option"
)

// MemberOptions is Kea's name for a list of options.
const MemberOptions = "option-data"

// An Edit is the application of a spec to a reservation, a subnet or a pool.
type Edit struct {
	// Before and After are the settings, without those that the object inherits.
	Before, After kea.Members
	// Managed and Manages are the marker's lists of fields before and after the edit.
	Managed, Manages []string
	// Replaced contains the hand-made values of the managed fields.
	Replaced kea.Members
	// Kept lists the managed fields whose value in Before is known to be hand-made. See KeptValues.
	Kept []string
	// Pools contains the edits of a subnet's pools.
	Pools []*Edit

	// specOptions contains the options that Manages names before any hand-made option returns. A name in Manages no
	// longer identifies its option once another option has the same code.
	specOptions []kea.OptionData
}

// ConcernsHandMadeValues reports whether Apply can change anything. It does not need Before and After.
func (e *Edit) ConcernsHandMadeValues() bool {
	return len(e.Replaced) > 0 || len(e.Kept) > 0 || !slices.Equal(e.Managed, e.Manages)
}

// Apply returns the hand-made values of the fields that leave the spec to After, and stores those of the fields that enter
// the spec in Replaced. In between, rebuild builds the object from After, and reports whether the object differs from Kea's.
//
// rebuild must apply the spec again, so that the marker tells a returned option from a managed option with the same code.
func (e *Edit) Apply(rebuild func() (changesKea bool)) {
	all := append([]*Edit{e}, e.Pools...)
	for _, edit := range all {
		edit.specOptions = option.Marked(optionsIn(edit.After), edit.Manages)
		edit.undo()
	}
	changesKea := rebuild()
	for _, edit := range all {
		edit.keep(changesKea)
	}
}

// undo returns the hand-made values to the fields that leave the spec.
func (e *Edit) undo() {
	for name, value := range e.Replaced {
		leaves := slices.Contains(e.Managed, name) && !slices.Contains(e.Manages, name)
		if leaves {
			e.After[name] = value
			delete(e.Replaced, name)
		}
	}
	kept := optionsIn(e.Replaced)
	after := optionsIn(e.After)
	leaving := option.Unnamed(option.Marked(optionsIn(e.Before), e.Managed), e.specOptions)
	if returning := option.Named(kept, leaving); len(returning) > 0 {
		setOptions(e.After, append(after, option.Unnamed(returning, after)...))
		setOptions(e.Replaced, option.Unnamed(kept, leaving))
	}
}

// keep stores the hand-made values of the fields that enter the spec. A value that the spec only repeats is stored if
// the edit changes anything else in Kea, because reverting that edit must not remove the value. Otherwise, the spec
// takes the value over.
func (e *Edit) keep(changesKea bool) {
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

func (e *Edit) keepOptions(changesKea bool) {
	before := optionsIn(e.Before)
	lost := option.Unnamed(option.Marked(before, e.Kept), optionsIn(e.Replaced))
	entering := option.Unnamed(e.specOptions, option.Unnamed(option.Marked(before, e.Managed), lost))
	kept := option.Unnamed(optionsIn(e.Replaced), entering)
	for _, o := range option.Named(before, entering) {
		isKept := changesKea || option.HasValue(lost, o) || !option.HasValue(e.specOptions, o)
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
