// SPDX-License-Identifier: Apache-2.0

package imports

import (
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/vitistack/provider-kea/internal/kea"
)

// An Omission is a setting in Kea that an imported spec has a field for but does not contain. The
// provider keeps such a setting in Kea.
type Omission struct {
	// Setting is Kea's name for the setting. Setting and Reason can contain text from Kea.
	Setting, Reason string
}

// A SpecBuilder assembles a spec of type P from settings, and omits those that it cannot contain.
type SpecBuilder[P any] struct {
	// Required has the fields that identify the object.
	Required P
	settings []setting[P]
	omitted  []Omission
}

// A setting is an optional part of a spec.
type setting[P any] struct {
	// name and value are shown in an Omission.
	name, value string
	set         func(*P)
}

// Add adds a setting, or records its problem if there is a problem.
func (b *SpecBuilder[P]) Add(name, value, problem string, set func(*P)) {
	if problem != "" {
		b.omitted = append(b.omitted, Omission{Setting: name, Reason: problem})
		return
	}
	b.settings = append(b.settings, setting[P]{name, value, set})
}

// Omit records a setting that the spec has no field for.
func (b *SpecBuilder[P]) Omit(name, reason string) { b.Add(name, "", reason, nil) }

// Build returns the spec with every setting that validate accepts. If two settings are invalid only
// in combination, the later setting is omitted. Build fails if the required fields are invalid.
func (b *SpecBuilder[P]) Build(validate func(P) error) (P, []Omission, error) {
	with := func(settings []setting[P]) P {
		spec := b.Required
		for _, s := range settings {
			s.set(&spec)
		}
		return spec
	}
	if spec := with(b.settings); validate(spec) == nil {
		return spec, b.omitted, nil
	}
	if err := validate(b.Required); err != nil {
		return b.Required, nil, fmt.Errorf("the API server would reject it: %w", err)
	}
	var accepted []setting[P]
	for _, s := range b.settings {
		if err := validate(with(append(accepted, s))); err != nil {
			reason := fmt.Sprintf("the API server would reject %s: %v", quoteShort(s.value), err)
			b.omitted = append(b.omitted, Omission{Setting: s.name, Reason: reason})
			continue
		}
		accepted = append(accepted, s)
	}
	return with(accepted), b.omitted, nil
}

// AddClasses adds a list of client classes, unless the list is empty.
func (b *SpecBuilder[P]) AddClasses(name string, classes []string, set func(*P, []string)) {
	if len(classes) > 0 {
		b.Add(name, strings.Join(classes, ", "), ClassesProblem(classes), func(spec *P) { set(spec, classes) })
	}
}

// TextProblem explains why a manifest cannot contain one of the texts, or returns "".
func TextProblem(texts ...string) string {
	for _, text := range texts {
		if !utf8.ValidString(text) {
			return fmt.Sprintf("%.64q is not valid UTF-8", text)
		}
	}
	return ""
}

// ClassesProblem explains why a spec cannot reproduce a list of client classes, or returns "".
func ClassesProblem(names []string) string {
	if !slices.Equal(kea.ClassNames(names), names) {
		return "a class name is empty, repeated or surrounded by spaces"
	}
	return TextProblem(names...)
}

// quoteShort quotes a value for an Omission. An ellipsis shows that a long value was cut.
func quoteShort(value string) string {
	if len([]rune(value)) > 64 {
		return fmt.Sprintf("%.64q...", value)
	}
	return fmt.Sprintf("%q", value)
}
