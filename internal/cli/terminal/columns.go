// SPDX-License-Identifier: Apache-2.0

package terminal

import (
	"slices"

	"github.com/charmbracelet/x/ansi"
)

// minCell keeps a MAC address whole.
const minCell = len("00:00:00:00:00:00")

// Columns measures the columns of a table, and shortens the widest ones until the table fits.
type Columns struct{ widths []int }

// Measure widens the columns to hold a row.
func (c *Columns) Measure(cells []string) {
	if c.widths == nil {
		c.widths = make([]int, len(cells))
	}
	for i, cell := range cells {
		c.widths[i] = max(c.widths[i], ansi.StringWidth(cell))
	}
}

// Fit narrows the columns until their sum is at most total. The first column identifies a row, and stays whole.
func (c *Columns) Fit(total int) {
	excess := -total
	for _, width := range c.widths {
		excess += width
	}
	others := c.widths[1:]
	for ; excess > 0 && slices.Max(others) > minCell; excess-- {
		others[slices.Index(others, slices.Max(others))]--
	}
}

// Shorten cuts the cells of a row to their columns. It changes nothing before the first call of Measure.
func (c *Columns) Shorten(cells []string) {
	for i, width := range c.widths {
		cells[i] = ansi.Truncate(cells[i], width, "…")
	}
}
