// SPDX-License-Identifier: Apache-2.0

package option

import (
	"strings"
	"unicode"
)

// checkDomains finds a list of domains with a separator other than the comma, or with another
// character that does not belong in a domain. Kea rejects a wrong separator in lists of addresses
// or numbers itself.
func checkDomains(e entry) *Problem {
	if !e.definition.IsDomainList() || inBytes(e.OptionData) || e.suppressed() {
		return nil
	}
	const remedy = "separate the domains with commas, and use only ASCII letters, digits, hyphens and dots in a domain"
	data := normalData(e.OptionData)
	if strings.Trim(data, ".,") == "" {
		return e.problem(Refused, "contains no domain, and Kea would send an empty option: set data to a domain, or remove the entry")
	}
	if r, found := firstRune(data, isEscapedByKea); found {
		return e.problem(Refused, "contains %q, and Kea would send an empty or damaged option: %s", r, remedy)
	}
	if r, found := firstRune(data, isUnusualInDomain); found {
		return e.problem(Warning, "contains %q, which Kea sends as part of a domain: %s", r, remedy)
	}
	return nil
}

// isEscapedByKea reports whether Kea escapes a character in the text form of a domain (RFC 1035,
// section 5.1). Kea accepts a list with such a character, but then fails to encode it.
func isEscapedByKea(r rune) bool { return r <= ' ' || r > '~' || strings.ContainsRune(`"$();@\`, r) }

func isUnusualInDomain(r rune) bool {
	return !unicode.IsLetter(r) && !unicode.IsDigit(r) && !strings.ContainsRune(",.-_", r)
}

func firstRune(s string, matches func(rune) bool) (string, bool) {
	for _, r := range s {
		if matches(r) {
			return string(r), true
		}
	}
	return "", false
}
