// SPDX-License-Identifier: Apache-2.0

package kea

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Hidden replaces a value, or a part of a value, that may be a secret.
const Hidden = "(hidden)"

// WithoutCredentials hides the login and the query of a URL, such as a boot file or an iSCSI root path. It
// does not parse the URL, because a malformed URL can contain a password too.
func WithoutCredentials(value string) string {
	value, query, hasQuery := strings.Cut(value, "?")
	if strings.Contains(query, "@") {
		return Hidden // The question mark may be part of a password.
	}
	if login, location, hasLogin := strings.CutLast(value, "@"); hasLogin {
		scheme := ""
		if name, _, found := strings.Cut(login, "://"); found && !strings.Contains(name, ":") {
			scheme = name + "://"
		}
		value = scheme + Hidden + "@" + location
	}
	if hasQuery {
		value += "?" + Hidden
	}
	return value
}

// MayContainCredentials reports whether a text may contain the login or the query of a URL.
func MayContainCredentials(text string) bool { return strings.ContainsAny(text, "@?") }

// These patterns match the refusals in which Kea quotes the data of an option (TestRefusedOptionDataIsHidden). The first
// group is the text before the data.
var (
	invalidBytes = regexp.MustCompile(`^(.*? string of hexadecimal digits: )`)
	invalidValue = regexp.MustCompile(`^(.*? option definition \(space: (\S+), code: (\d+)\): )`)
)

// positionStart begins the position in the command, which follows the data in Kea's refusal unless the text was cut.
const positionStart = " (<string>:"

// optionWithInvalidValue returns the option whose data Kea's refusal may quote, and the text before the data. The text
// is empty for any other refusal.
func optionWithInvalidValue(refusal string) (option OptionData, start string) {
	match := invalidValue.FindStringSubmatch(refusal)
	if match == nil || strings.Contains(refusal, refusalOfTypeEmpty) {
		return OptionData{}, ""
	}
	code, _ := strconv.ParseUint(match[3], 10, 16) // A larger code is no standard option either.
	return OptionData{Space: match[2], Code: uint16(code)}, match[1]
}

// withoutOptionData hides the data in a line of Kea's refusal, if the option's data may be a secret.
func withoutOptionData(refusal string) string {
	if start := invalidBytes.FindString(refusal); start != "" {
		return start + Hidden
	}
	if option, start := optionWithInvalidValue(refusal); start != "" && option.MayBeSecret() {
		return start + Hidden
	}
	return refusal
}

// hideCredentials hides the data in Kea's refusal of a standard option whose data may contain credentials. It judges
// the options that were sent, because Kea quotes only one comma-separated part, which may be half of a password.
func hideCredentials(err error, sent []OptionData) {
	rejected, ok := errors.AsType[*RejectedError](err)
	if !ok {
		return
	}
	refused, start := optionWithInvalidValue(rejected.Text)
	hasCredentials := func(o OptionData) bool {
		definition, _ := o.Definition(nil)
		return definition.Code == refused.Code && MayContainCredentials(o.Data)
	}
	if start == "" || !slices.ContainsFunc(sent, hasCredentials) {
		return
	}
	_, position, isWhole := strings.CutLast(rejected.Text, positionStart)
	rejected.Text = start + Hidden
	if isWhole {
		rejected.Text += positionStart + position
	}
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
	quoted, _, isWhole := strings.Cut(rejected.Text[len(start):], positionStart)
	for _, o := range sent {
		_, isStandard := o.Definition(nil)
		isQuoted := o.Data == quoted || (!isWhole && strings.HasPrefix(o.Data, quoted))
		if o.Code != 0 && !isStandard && isQuoted {
			return fmt.Errorf("%s: %w", OptionName(o), err)
		}
	}
	return err
}
