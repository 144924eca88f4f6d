// SPDX-License-Identifier: Apache-2.0

package kea

import (
	"regexp"
	"strconv"
	"strings"
)

// hidden replaces a value, or a part of a value, that may be a secret.
const hidden = "(hidden)"

// withoutCredentials hides the login and the query of a URL, such as a boot file or an iSCSI root path. It
// does not parse the URL, because a malformed URL can contain a password too.
func withoutCredentials(value string) string {
	value, query, hasQuery := strings.Cut(value, "?")
	if strings.Contains(query, "@") {
		return hidden // The question mark may be part of a password.
	}
	if login, location, hasLogin := strings.CutLast(value, "@"); hasLogin {
		scheme := ""
		if name, _, found := strings.Cut(login, "://"); found && !strings.Contains(name, ":") {
			scheme = name + "://"
		}
		value = scheme + hidden + "@" + location
	}
	if hasQuery {
		value += "?" + hidden
	}
	return value
}

// These patterns match the refusals in which Kea quotes the data of an option (TestRefusedOptionDataIsHidden). The first
// group is the text before the data.
var (
	invalidBytes = regexp.MustCompile(`^(.*? string of hexadecimal digits: )`)
	invalidValue = regexp.MustCompile(`^(.*? option definition \(space: (\S+), code: (\d+)\): )`)
)

// withoutOptionData hides the data in a line of Kea's refusal, if OptionData.MayBeSecret applies to the option.
func withoutOptionData(refusal string) string {
	if match := invalidBytes.FindStringSubmatch(refusal); match != nil {
		return match[1] + hidden
	}
	match := invalidValue.FindStringSubmatch(refusal)
	hasTypeEmpty := strings.Contains(refusal, "invalid option data field type") // This text names the cause, and no data.
	if match == nil || hasTypeEmpty {
		return refusal
	}
	code, _ := strconv.ParseUint(match[3], 10, 16) // A larger code is no standard option either.
	option := OptionData{Space: match[2], Code: uint16(code)}
	if option.MayBeSecret() {
		return match[1] + hidden
	}
	return refusal
}
