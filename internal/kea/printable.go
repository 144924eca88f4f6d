// SPDX-License-Identifier: Apache-2.0

package kea

import (
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Length limits for texts, in bytes.
const (
	// MaxMessage limits a condition, event or log message that quotes text from Kea.
	MaxMessage = 4 << 10
	// maxText limits how much of a response's text is kept, and maxReason how much of that appears
	// in an error.
	maxText   = 1 << 10
	maxReason = 512
	// maxName bounds names, states and versions.
	maxName = 128
)

// Printable sanitizes arbitrary bytes from a server for display and for the Kubernetes API. The
// result is one line of valid UTF-8, at most MaxMessage bytes long. Invalid UTF-8 becomes U+FFFD,
// control characters become spaces, and truncated text ends in an ellipsis. Printable is
// idempotent.
func Printable(s string) string { return PrintableUpTo(s, MaxMessage) }

// PrintableUpTo is Printable with another limit in bytes.
func PrintableUpTo(s string, limit int) string {
	whole := len(s) <= limit
	if !whole {
		s = truncate(s, limit)
	}
	s = strings.ToValidUTF8(s, string(utf8.RuneError))
	s = strings.Map(func(r rune) rune {
		if unicode.IsControl(r) || r == '\u2028' || r == '\u2029' {
			return ' '
		}
		return r
	}, s)
	if whole && len(s) <= limit {
		return s
	}
	return truncate(s, limit-len(ellipsis)) + ellipsis
}

const ellipsis = "…"

// truncate cuts s to at most limit bytes without splitting a UTF-8 character.
func truncate(s string, limit int) string {
	if len(s) <= limit {
		return s
	}
	end := max(limit, 0)
	for back := 0; back < utf8.UTFMax && end > 0 && !utf8.RuneStart(s[end]); back++ {
		end--
	}
	return s[:end]
}

// Join joins addresses or prefixes for a message.
func Join[T fmt.Stringer](all []T) string {
	texts := make([]string, len(all))
	for i, a := range all {
		texts[i] = a.String()
	}
	return strings.Join(texts, ", ")
}
