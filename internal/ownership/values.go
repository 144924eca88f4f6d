// SPDX-License-Identifier: Apache-2.0

package ownership

import (
	"crypto/sha256"
	"encoding/hex"
	"strings"

	"github.com/vitistack/provider-kea/internal/kea/option"
)

// Values returns an object's value for a field of the marker, or "" if the object has none. Statuses store digests of the
// values, so the result must be the same in every version.
type Values func(field string) string

func (v Values) entry(field string) string { return field + "=" + digestOf([]byte(v(field))) }

func fieldOf(entry string) string {
	field, _, _ := strings.Cut(entry, "=")
	return field
}

// exact returns a name for an option that also identifies the option in Kea's file, which can have more options with its
// code. It returns any other field as it is.
func (v Values) exact(field string) string {
	if !option.EndsWithMark(field) {
		return field
	}
	fingerprints := strings.Fields(v(field))
	if len(fingerprints) != 1 {
		return field // The parts of a pool can have different values.
	}
	return withoutFingerprint(field) + "#" + fingerprints[0]
}

func withoutFingerprint(field string) string {
	name, _, _ := strings.Cut(field, "#")
	return name
}

func digestOf(raw []byte) string {
	sum := sha256.Sum256(raw)
	return hex.EncodeToString(sum[:4])
}
