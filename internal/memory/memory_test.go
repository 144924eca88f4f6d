// SPDX-License-Identifier: Apache-2.0

package memory_test

import (
	"strings"
	"testing"

	"github.com/vitistack/provider-kea/internal/memory"
)

func expectResize(t *testing.T, what string, c *memory.Claim, bytes int, wantGranted bool) {
	t.Helper()
	if err := c.Resize(bytes); memory.IsExceeded(err) == wantGranted {
		t.Errorf("%s: Resize(%d) returns %v", what, bytes, err)
	}
}

func TestBudget(t *testing.T) {
	const granted, refused = true, false
	b := memory.NewBudget(900)
	first := b.Share("large").NewClaim()
	second := b.Share("large").NewClaim()
	newcomer := b.Share("small").NewClaim()

	expectResize(t, "more than two thirds", first, 601, refused)
	expectResize(t, "two thirds", first, 600, granted)
	expectResize(t, "another claim of a full namespace", second, 1, refused)
	expectResize(t, "more than two thirds of the rest", newcomer, 201, refused)
	expectResize(t, "two thirds of the rest", newcomer, 200, granted)
	expectResize(t, "shrinking a namespace that is above its limit", first, 599, granted)
	expectResize(t, "a namespace without a budget", memory.Share{}.NewClaim(), 1<<40, granted)

	first.Release()
	first.Record(100)
	if got := b.Used(); got != 200 {
		t.Errorf("after a release, %d bytes are used, want 200", got)
	}
	expectResize(t, "released memory", second, 400, granted)
}

func TestSizeOf(t *testing.T) {
	type node struct {
		text  string
		lists map[int][]byte
		value any
		next  *node
	}
	shared := make([]byte, 1000)
	n := &node{text: strings.Repeat("x", 1000), lists: map[int][]byte{1: shared, 2: shared}, value: strings.Repeat("y", 1000)}
	n.next = n
	if got := memory.SizeOf(n); got < 3000 || got > 3200 {
		t.Errorf("got %d bytes, want three values of 1,000 bytes and their headers", got)
	}
}
