// SPDX-License-Identifier: Apache-2.0

package keareservation

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle/imports"
)

// A name ends with the key of its object in Kea. It is therefore unique, and does not depend on the
// other objects. Names are short enough to be label values too.

// reservationName returns a name such as printer-000212345678-10-20-0-0-24. hostname is the
// reservation's hostname in Kea, even if the spec omits it.
func reservationName(host hostKey, hostname string) string {
	key := "-" + deviceInName(host.device) + "-" + subnetInName(host)

	label, _, _ := strings.Cut(strings.ToLower(hostname), ".")
	words := strings.FieldsFunc(label, isSeparator)
	label = strings.Join(words, "-")
	label = label[:min(len(label), validation.DNS1123LabelMaxLength-len(key))]
	return cmp.Or(strings.TrimSuffix(label, "-"), "host") + key
}

// isSeparator reports whether a character is neither a lowercase ASCII letter nor a digit.
func isSeparator(r rune) bool {
	isLetter := 'a' <= r && r <= 'z'
	isDigit := '0' <= r && r <= '9'
	return !isLetter && !isDigit
}

// deviceInName returns the digits of a hardware address. Other identifiers can have 255 bytes, so
// their type and a digest stand for them.
func deviceInName(device kea.Identifier) string {
	if device.Type == kea.TypeHWAddress {
		return strings.ReplaceAll(device.Value, ":", "")
	}
	return device.Type.String() + "-" + digest(device.Bytes())
}

// subnetInName returns the subnet's ID or prefix, or a digest of an IPv6 prefix that is too long.
func subnetInName(host hostKey) string {
	if !host.prefix.IsValid() {
		return fmt.Sprintf("id%d", host.subnetID)
	}
	prefix := host.prefix.Masked().String()
	if len(prefix) > len("ffff:ffff:ffff:ffff::/64") {
		return digest(prefix)
	}
	return imports.PrefixInName(host.prefix)
}

// digest returns 16 hexadecimal digits, which cannot be mistaken for the 12 of a hardware address.
func digest(text string) string {
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:8])
}
