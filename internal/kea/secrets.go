// SPDX-License-Identifier: Apache-2.0

package kea

import (
	"errors"
	"fmt"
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

// MayContainCredentials reports whether a text may contain the login or the query of a URL. A URL's start is enough,
// because Kea splits the data of an option at commas, which a password can contain.
func MayContainCredentials(text string) bool {
	return strings.Contains(text, "://") || strings.ContainsAny(text, "@?")
}

// These patterns match the refusals in which Kea quotes the data of an option (TestRefusedOptionDataIsHidden). The first
// group is the text before the data.
var (
	invalidBytes = regexp.MustCompile(`^(.*? string of hexadecimal digits: )`)
	invalidValue = regexp.MustCompile(`^(.*? option definition \(space: (\S+), code: (\d+)\): )`)
)

// withoutOptionData hides the data in a line of Kea's refusal, if the data may be a secret or contain credentials.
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
	if option.MayBeSecret() || MayContainCredentials(refusal) {
		return match[1] + hidden
	}
	return refusal
}

// withOptionName adds the name of an undefined option to Kea's refusal. Kea identifies such an option only by its data,
// which withoutOptionData hides. sent are the options of the command.
func withOptionName(err error, sent []OptionData) error {
	rejected, ok := errors.AsType[*RejectedError](err)
	if !ok {
		return err
	}
	start := invalidBytes.FindString(rejected.Text)
	if start == "" {
		return err
	}
	// The position in the command follows the data, unless the text was cut.
	quoted, _, isWhole := strings.Cut(rejected.Text[len(start):], " (<string>:")
	for _, o := range sent {
		_, isStandard := o.Definition(nil)
		isQuoted := o.Data == quoted || (!isWhole && strings.HasPrefix(o.Data, quoted))
		if o.Code != 0 && !isStandard && isQuoted {
			return fmt.Errorf("%s: %w", OptionName(o), err)
		}
	}
	return err
}
