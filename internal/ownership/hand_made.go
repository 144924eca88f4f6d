// SPDX-License-Identifier: Apache-2.0

package ownership

import (
	"crypto/sha256"
	"encoding/hex"
	"maps"
	"slices"
)

// A HandMadeForm records an adopted object as one server has loaded it from its file. Kea loads that form again at each
// restart, with the fields that the resource has removed since, and without the marker that would show their removal.
type HandMadeForm struct {
	// Digest identifies the form.
	Digest string
	// Removed contains the marker's entries for the fields that the resource has removed from the form.
	Removed []string
}

// HandMadeForms contains the forms by server. Its methods do not change the receiver.
type HandMadeForms map[string]HandMadeForm

// Observing returns the forms after a server has shown its object. encode returns the object in a form that is the same
// in every version. If an unmarked object differs from the recorded form, the file was edited, and all of its fields apply.
func (f HandMadeForms) Observing(server string, userContext map[string]any, encode func() []byte) HandMadeForms {
	if _, marked := MarkOf(userContext); marked {
		return f
	}
	sum := sha256.Sum256(encode())
	digest := hex.EncodeToString(sum[:4])
	if digest == f[server].Digest {
		return f
	}
	out := HandMadeForms{}
	maps.Copy(out, f)
	out[server] = HandMadeForm{Digest: digest}
	return out
}

// Recalling returns the user-context of a server's object. If the object has no marker, the result has a marker that lists
// the removed fields, so that they are removed again. Call Observing first.
func (f HandMadeForms) Recalling(server string, userContext map[string]any, me Owner) map[string]any {
	removed := f[server].Removed
	if _, marked := MarkOf(userContext); marked || len(removed) == 0 {
		return userContext
	}
	return WithMark(userContext, me, removed)
}

// Changing returns the forms after the resource's managed fields have changed. The change applies to every server,
// including those that cannot be reached.
func (f HandMadeForms) Changing(before, after []string) HandMadeForms {
	out := maps.Clone(f)
	for server, form := range f {
		removed := slices.DeleteFunc(slices.Concat(form.Removed, before), func(name string) bool { return slices.Contains(after, name) })
		slices.Sort(removed)
		form.Removed = slices.Compact(removed)
		out[server] = form
	}
	return out
}
