// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"fmt"
	"slices"
)

// A figure is one measurement of a row.
type figure struct {
	what, format string
	value        float64
}

// takeTurns repeats a step, and returns the medians of its figures. With -previous, the two builds take turns
// on the same servers, so that a change in the computer's speed affects both builds.
func (w *world) takeTurns(rounds int, step func() []figure) []row {
	w.b.Helper()
	program := w.program
	var current, previous [][]figure
	for range rounds {
		current = append(current, step())
		if *previousFlag != "" {
			w.program = *previousFlag
			previous = append(previous, step())
			w.program = program
		}
	}
	return append(medianRows(current), ofPreviousBuild(medianRows(previous))...)
}

// medianRows returns a row for each figure, with its median and range over the rounds.
func medianRows(rounds [][]figure) (rows []row) {
	if len(rounds) == 0 {
		return nil
	}
	for i, first := range rounds[0] {
		var values []float64
		for _, figures := range rounds {
			values = append(values, figures[i].value)
		}
		rows = append(rows, row{what: first.what, got: formatMedian(first.format, values)})
	}
	return rows
}

// formatMedian formats the median of several measurements, followed by their range in parentheses.
func formatMedian(format string, values []float64) string {
	sorted := slices.Sorted(slices.Values(values))
	return fmt.Sprintf(format+" ("+format+" to "+format+")", sorted[len(sorted)/2], sorted[0], sorted[len(sorted)-1])
}
