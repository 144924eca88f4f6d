// SPDX-License-Identifier: Apache-2.0

package ownership

import (
	"maps"
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/option"
)

// This file maintains HandMadeForm.Removed.

// maxRemoved limits the entries of a form, because each edit of the spec can add one.
const maxRemoved = 200

// Forgetting returns the forms without the entries of a server. An adoption that has failed has removed nothing.
func (f HandMadeForms) Forgetting(server string) HandMadeForms {
	if len(f[server].Removed) == 0 {
		return f
	}
	return f.with(server, HandMadeForm{})
}

// AdoptedFields returns the fields that an adoption takes over for good, given the new marker's fields and the options
// before and after. The marker's name for an option can depend on its value, so the result names the former options.
func AdoptedFields(manages []string, before, after []kea.OptionData) []string {
	replaced := option.Named(before, option.Marked(after, manages))
	return append(without(manages, option.IsMark), option.Marks(before, replaced)...)
}

// Changing returns the forms after a write. managed lists the fields that the resource has managed before the write, or
// that it adopts. The change applies to every server, including those that cannot be reached.
func (f HandMadeForms) Changing(managed []string, before, after Values) HandMadeForms {
	if len(f) == 0 {
		return f
	}
	out := maps.Clone(f)
	kept := f.Kept()
	for _, field := range managed {
		value := before(field)
		field = before.exact(field)
		entry := before.entry(field)
		if value == "" || value == after(field) || slices.Contains(kept, entry) {
			continue
		}
		for server, form := range out {
			out[server] = form.recording(entry)
		}
	}
	return out
}

// recording returns the form with an entry, which replaces an entry of the same field that has no value.
func (form HandMadeForm) recording(entry string) HandMadeForm {
	if slices.Contains(form.Removed, entry) {
		return form
	}
	removed := slices.DeleteFunc(slices.Clone(form.Removed), func(other string) bool { return other == withoutFingerprint(fieldOf(entry)) })
	removed = append(removed, entry)
	if len(removed) > maxRemoved {
		i := leastLikelyInFile(removed)
		removed = slices.Delete(removed, i, i+1)
	}
	form.Removed = removed
	return form
}

// leastLikelyInFile returns the index of the oldest entry that is neither the first nor the last value of its field, or
// else 0. A file usually has the value from the time of the adoption, or a recent value.
func leastLikelyInFile(entries []string) int {
	for i, entry := range entries {
		hasSameField := func(other string) bool {
			return withoutFingerprint(fieldOf(other)) == withoutFingerprint(fieldOf(entry))
		}
		if slices.ContainsFunc(entries[:i], hasSameField) && slices.ContainsFunc(entries[i+1:], hasSameField) {
			return i
		}
	}
	return 0
}
