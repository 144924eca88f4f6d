// SPDX-License-Identifier: Apache-2.0

package option

import (
	"encoding/binary"

	"github.com/vitistack/provider-kea/internal/kea"
)

// isTopLevel reports whether an entry is an option of DHCPv4 or DHCPv6, rather than a sub-option.
func isTopLevel(o kea.OptionData) bool { return space(o) == kea.DHCPv4.Space() || isDHCPv6(o) }

// isDHCPv6 reports whether an entry is a top-level DHCPv6 option. Such an entry always names its space.
func isDHCPv6(o kea.OptionData) bool { return o.Space == kea.DHCPv6.Space() }

// firstSuboption splits the data of an option into the code of its first sub-option and the data
// after that sub-option. The code and the length take one byte each in DHCPv4 (RFC 2132), and two
// bytes each in DHCPv6 (RFC 8415, section 21.1).
func firstSuboption(parent kea.OptionData, data []byte) (code uint16, rest []byte, ok bool) {
	var end int
	switch {
	case isDHCPv6(parent) && len(data) >= 4:
		code = binary.BigEndian.Uint16(data)
		end = 4 + int(binary.BigEndian.Uint16(data[2:]))
	case !isDHCPv6(parent) && len(data) >= 2:
		code = uint16(data[0])
		end = 2 + int(data[1])
	default:
		return 0, nil, false
	}
	if end > len(data) {
		return 0, nil, false
	}
	return code, data[end:], true
}
