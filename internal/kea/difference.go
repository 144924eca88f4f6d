// SPDX-License-Identifier: Apache-2.0

package kea

import (
	"cmp"
	"fmt"
)

// A Difference is a field in which Kea differs from the desired state.
type Difference struct {
	Field string
	// Observed and Want are empty if the field has no value. Conditions, events, plans and the log show them, so
	// they must not contain secrets: see Hidden and WithoutCredentials.
	Observed, Want string
	// Text describes a difference that does not concern the value of a field. It overrides the
	// other members.
	Text string
}

// String returns for example "hostname a, wanted b".
func (d Difference) String() string {
	if d.Text != "" {
		return d.Text
	}
	return fmt.Sprintf("%s %s, wanted %s", d.Field, cmp.Or(d.Observed, "none"), cmp.Or(d.Want, "none"))
}
