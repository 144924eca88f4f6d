// SPDX-License-Identifier: Apache-2.0

package snapshot

import (
	"errors"
	"strings"
	"unicode"

	"github.com/vitistack/provider-kea/internal/kea"
)

// KeepIfSameText returns last if next differs from it only in the numbers of Kea's answer, such as times.
// Otherwise it returns next. A status that contains the result does not change with each answer.
func KeepIfSameText(last, next error) error {
	var rejected *kea.RejectedError
	var malformed *kea.MalformedError
	quotesKea := errors.As(next, &rejected) || errors.As(next, &malformed)
	if quotesKea && last != nil && letters(last.Error()) == letters(next.Error()) {
		return last
	}
	return next
}

// letters returns the letters of a text.
func letters(s string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) {
			return r
		}
		return -1
	}, s)
}
