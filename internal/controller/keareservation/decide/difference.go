// SPDX-License-Identifier: Apache-2.0

package decide

import (
	"cmp"
	"slices"
	"strings"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/option"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/servers/audit"
)

const fieldMark = "user-context"

// describeAll joins differences into one text; "" if there are none.
func describeAll(all []kea.Difference) string {
	texts := make([]string, 0, len(all))
	for _, d := range all {
		texts = append(texts, d.String())
	}
	return strings.Join(texts, "; ")
}

// differences lists the fields in which want differs from observed.
func differences(observed, want kea.Reservation) []kea.Difference {
	out := audit.ReservationDifferences(observed, want)
	if !ownership.SameMark(&observed, &want) {
		out = append(out, kea.Difference{Field: fieldMark, Text: "the ownership marker is missing or differs"})
	}
	return out
}

// NetChange combines the steps of one server. before is nil if the reservation is new, and after is nil
// if the steps write no reservation.
func NetChange(steps []Step, server string) (before, after *kea.Reservation) {
	for _, step := range steps {
		switch {
		case step.Server != server:
		case step.Action == Remove:
			before = cmp.Or(before, &step.Want) // The reservation moves to another store or subnet ID.
		default:
			before = cmp.Or(step.Old, before)
			after = &step.Want
		}
	}
	return before, after
}

// FieldDifferences lists the fields that writing want changes, except for the ownership marker. old
// is nil if the reservation is new.
func FieldDifferences(old *kea.Reservation, want kea.Reservation, desired Desired) []kea.Difference {
	var observed kea.Reservation
	if old != nil {
		observed = *old
		observed.OptionData = option.WithoutSuboptions(old.OptionData, desired.OptionData)
	}
	return audit.ReservationDifferences(observed, want)
}

// isMarkDifference reports whether a difference concerns the ownership marker.
func isMarkDifference(d kea.Difference) bool { return d.Field == fieldMark }

// onlyMark reports whether nothing except the ownership marker differs.
func onlyMark(all []kea.Difference) bool {
	return !slices.ContainsFunc(all, func(d kea.Difference) bool { return d.Field != fieldMark })
}
