// SPDX-License-Identifier: Apache-2.0

package kea

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// ReplacedValues lists the values that changes replace or remove, as in "hostname a (now b)", where label is "now".
// It returns "" if the changes only add values. It omits user-contexts, because merging pools combines them.
func ReplacedValues(changes []Difference, label string) string {
	var replaced []string
	for _, d := range changes {
		if d.Observed == "" || strings.HasSuffix(d.Field, "user-context") {
			continue
		}
		text := fmt.Sprintf("%s %s (%s %s)", d.Field, d.Observed, label, cmp.Or(d.Want, "removed"))
		if !slices.Contains(replaced, text) {
			replaced = append(replaced, text)
		}
	}
	return strings.Join(replaced, "; ")
}
