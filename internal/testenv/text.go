// SPDX-License-Identifier: Apache-2.0

package testenv

import (
	"encoding/binary"
	"strings"
	"unicode/utf16"
)

const byteOrderMark = "\uFEFF"

// TextEncodings contains the ways in which editors and shells save text.
var TextEncodings = map[string]func(text string) []byte{
	"Plain":             func(text string) []byte { return []byte(text) },
	"CRLF":              func(text string) []byte { return []byte(withCRLF(text)) },
	"UTF8WithMark":      func(text string) []byte { return []byte(byteOrderMark + withCRLF(text)) },
	"UTF16LittleEndian": func(text string) []byte { return UTF16(binary.LittleEndian, byteOrderMark+withCRLF(text)) },
	"UTF16BigEndian":    func(text string) []byte { return UTF16(binary.BigEndian, byteOrderMark+withCRLF(text)) },
}

func withCRLF(text string) string { return strings.ReplaceAll(text, "\n", "\r\n") }

// UTF16 encodes text without adding a byte order mark.
func UTF16(order binary.AppendByteOrder, text string) (out []byte) {
	for _, unit := range utf16.Encode([]rune(text)) {
		out = order.AppendUint16(out, unit)
	}
	return out
}
