// SPDX-License-Identifier: Apache-2.0

package kea

import (
	"encoding/hex"
	"fmt"
	"strconv"
	"strings"
)

// DecodeOptionBytes decodes the data of an option whose csv-format is false. It accepts the same forms as Kea
// (contract test OptionBytes): text in single quotes, bytes of one or two digits that are separated by colons or by
// spaces, and any number of digits after an optional 0x. The result is nil if the data is invalid.
func DecodeOptionBytes(data string) ([]byte, error) {
	if text := quotedText(data); text != "" {
		return []byte(text), nil
	}
	for _, separator := range []string{":", " "} {
		if strings.Contains(data, separator) {
			return decodeSeparatedBytes(data, separator)
		}
	}
	return decodeDigits(data)
}

// quotedText returns the text between single quotes, or "". Kea removes blanks on both sides of each quote.
func quotedText(data string) string {
	const blanks = " \t\n"
	text, opens := strings.CutPrefix(strings.Trim(data, blanks), "'")
	text, closes := strings.CutSuffix(text, "'")
	if !opens || !closes {
		return ""
	}
	return strings.Trim(text, blanks)
}

func decodeSeparatedBytes(data, separator string) ([]byte, error) {
	var out []byte
	for digits := range strings.SplitSeq(data, separator) {
		value, err := strconv.ParseUint(digits, 16, 8)
		if err != nil || len(digits) > 2 {
			return nil, fmt.Errorf("byte %d is not one or two hexadecimal digits", len(out)+1)
		}
		out = append(out, byte(value))
	}
	return out, nil
}

// decodeDigits decodes digits without separators. Kea skips tabs and line breaks, but counts them when it decides
// whether a leading zero is missing.
func decodeDigits(data string) ([]byte, error) {
	digits := data
	if data != "0x" {
		digits = strings.TrimPrefix(data, "0x")
	}
	if len(digits)%2 != 0 {
		digits = "0" + digits
	}
	out, err := hex.DecodeString(lineBreaksAndTabs.Replace(digits))
	if err != nil {
		return nil, fmt.Errorf("cannot decode hexadecimal digits: %w", err)
	}
	return out, nil
}

var lineBreaksAndTabs = strings.NewReplacer("\t", "", "\n", "", "\v", "", "\f", "", "\r", "")
