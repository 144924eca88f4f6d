// SPDX-License-Identifier: Apache-2.0

package connection

import (
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// DecodeText returns the content of a file or a Secret as UTF-8. A byte order mark, which many Windows programs
// write, selects the encoding.
func DecodeText(v []byte) []byte {
	text, _, _ := transform.Bytes(unicode.BOMOverride(transform.Nop), v) // Invalid UTF-16 becomes U+FFFD.
	return text
}
