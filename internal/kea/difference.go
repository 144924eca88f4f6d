// SPDX-License-Identifier: Apache-2.0

package kea

import (
	"cmp"
	"fmt"
)

// OpaqueContent stands for the value of an opaque option in a difference.
const OpaqueContent = "content that Kea does not return"

// A Difference is a field in which Kea differs from the desired state.
type Difference struct {
	Field string
	// Observed and Want are the values for messages; empty if the field has no value.
	Observed, Want string
	// Text describes a difference that does not concern the value of a field. It overrides the
	// other members.
	Text string
	// MayBeSecret makes WithoutSecrets hide the values.
	MayBeSecret bool
}

// String returns for example "hostname a, wanted b". It hides secrets.
func (d Difference) String() string {
	if d.Text != "" {
		return d.Text
	}
	d = d.WithoutSecrets()
	return fmt.Sprintf("%s %s, wanted %s", d.Field, cmp.Or(d.Observed, "none"), cmp.Or(d.Want, "none"))
}

// WithoutSecrets returns the difference as conditions, events, plans and the log may show it.
func (d Difference) WithoutSecrets() Difference {
	show := func(value string) string {
		isKnown := value != "" && value != OpaqueContent
		if d.MayBeSecret && isKnown {
			return hidden
		}
		return withoutCredentials(value)
	}
	d.Observed = show(d.Observed)
	d.Want = show(d.Want)
	return d
}
