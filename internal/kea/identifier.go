// SPDX-License-Identifier: Apache-2.0

package kea

import (
	"cmp"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode"
)

// macBytes is the length of an Ethernet address. Kea silently accepts other lengths, but such a
// reservation never matches a client.
const macBytes = 6

// An Identifier identifies a device to Kea. It is comparable, and the zero value means none.
type Identifier struct {
	Type IdentifierType
	// Value is in the format that Kea returns: lower case with colons for hardware addresses and
	// DUIDs ("00:02:12:34:56:78"), and upper case without separators for other types ("010203AA").
	// A value read from a server can have any length.
	Value string
}

// IdentifierType is the kind of an identifier. Zero is none.
type IdentifierType uint8

// Identifier types. A DHCPv4 host reservation has exactly one identifier (contract test
// TwoIdentifiers).
const (
	TypeHWAddress IdentifierType = iota + 1
	TypeClientID
	TypeDUID
	TypeCircuitID
	TypeFlexID
)

// identifierTypes maps each type to its name in Kea.
var identifierTypes = [...]string{
	TypeHWAddress: memberHWAddress,
	TypeClientID:  memberClientID,
	TypeDUID:      memberDUID,
	TypeCircuitID: memberCircuitID,
	TypeFlexID:    memberFlexID,
}

// String returns Kea's name for the type, such as "client-id", or "" for the zero value.
func (t IdentifierType) String() string { return identifierTypes[t] }

// identifierType returns the type with the given name in Kea, or 0 if there is none.
func identifierType(name string) IdentifierType {
	return IdentifierType(max(0, slices.Index(identifierTypes[:], name))) //nolint:gosec // There are five.
}

// HWAddress returns the Identifier for a hardware address that is already in Kea's format. It
// returns the zero Identifier for "".
func HWAddress(canonical string) Identifier {
	if canonical == "" {
		return Identifier{}
	}
	return Identifier{TypeHWAddress, canonical}
}

// IsZero reports whether there is no identifier.
func (i Identifier) IsZero() bool { return i == Identifier{} }

// String returns a hardware address unchanged, and prefixes other identifiers with their type, as
// in "client-id 010203AA".
func (i Identifier) String() string {
	if i.IsZero() || i.Type == TypeHWAddress {
		return i.Value
	}
	return i.Type.String() + " " + i.Value
}

// Bytes returns the value as lower-case hexadecimal bytes with colons, whatever the type.
func (i Identifier) Bytes() string {
	raw, err := hex.DecodeString(i.Value)
	if err != nil {
		return i.Value // It has colons already.
	}
	return withColons(raw)
}

// ExternalName returns a hardware address unchanged, and other identifiers in the form
// "client-id=01:02:03:aa".
func (i Identifier) ExternalName() string {
	if i.IsZero() || i.Type == TypeHWAddress {
		return i.Value
	}
	return i.Type.String() + "=" + i.Bytes()
}

// ParseExternalName is the inverse of ExternalName. It accepts any spelling of the value.
func ParseExternalName(name string) (Identifier, error) {
	if typeName, value, ok := strings.Cut(name, "="); ok {
		return ParseIdentifier(typeName, value)
	}
	return ParseHWAddress(name)
}

// identifierBytes contains the lengths that Kea accepts in every store (contract test Identifiers).
// Kea also stores a shorter flex-id, but its flex_id hook library never matches a client with it.
var identifierBytes = map[IdentifierType]struct{ least, most int }{
	TypeClientID:  {1, 255},
	TypeDUID:      {3, 130},
	TypeCircuitID: {1, 128},
	TypeFlexID:    {3, 128},
}

// ParseIdentifier parses an identifier other than a hardware address. The value consists of whole
// hexadecimal bytes ("01:02:03:aa", "010203AA" or "0x010203AA") or of text in single quotes.
func ParseIdentifier(typeName, value string) (Identifier, error) {
	t := identifierType(typeName)
	length, ok := identifierBytes[t]
	if !ok {
		return Identifier{}, fmt.Errorf("unknown identifier type %q: use client-id, duid, circuit-id or flex-id", typeName)
	}
	raw, err := hex.DecodeString(withoutSeparators(strings.TrimPrefix(value, "0x")))
	if isSingleQuoted(value) {
		raw = []byte(value[1 : len(value)-1])
		err = nil
	}
	if err != nil {
		return Identifier{}, fmt.Errorf("cannot read %q as a %s: write whole hexadecimal bytes, as in 01:02:03:aa, or text in single quotes", value, t)
	}
	if len(raw) < length.least || len(raw) > length.most {
		return Identifier{}, fmt.Errorf("cannot use %q as a %s: it has %d bytes, but must have %d to %d",
			value, t, len(raw), length.least, length.most)
	}
	if t == TypeDUID {
		return Identifier{t, withColons(raw)}, nil
	}
	return Identifier{t, strings.ToUpper(hex.EncodeToString(raw))}, nil
}

func isSingleQuoted(s string) bool {
	return len(s) >= len("''") && strings.HasPrefix(s, "'") && strings.HasSuffix(s, "'")
}

// Compare orders identifiers by type and value.
func (i Identifier) Compare(o Identifier) int {
	return cmp.Or(cmp.Compare(i.Type, o.Type), cmp.Compare(i.Value, o.Value))
}

// readIdentifier returns an identifier that was read from JSON.
func readIdentifier(t IdentifierType, value string) Identifier {
	if t == TypeHWAddress {
		value = strings.ToLower(value)
	}
	return Identifier{t, value}
}

// identifiers contains a host's identifier members in Kea's JSON. At most one is set.
type identifiers struct {
	HWAddress string `json:"hw-address,omitempty"`
	ClientID  string `json:"client-id,omitempty"`
	DUID      string `json:"duid,omitempty"`
	CircuitID string `json:"circuit-id,omitempty"`
	FlexID    string `json:"flex-id,omitempty"`
}

// members returns pointers to the fields in IdentifierType order.
func (m *identifiers) members() [TypeFlexID]*string {
	return [...]*string{&m.HWAddress, &m.ClientID, &m.DUID, &m.CircuitID, &m.FlexID}
}

// identifiersOf returns the JSON members that represent id.
func identifiersOf(id Identifier) identifiers {
	var m identifiers
	if !id.IsZero() {
		*m.members()[id.Type-1] = id.Value
	}
	return m
}

// identifier returns the identifier that is set, if any.
func (m *identifiers) identifier() Identifier {
	for i, value := range m.members() {
		if *value != "" {
			return readIdentifier(IdentifierType(i+1), *value) //nolint:gosec // There are five.
		}
	}
	return Identifier{}
}

// DUID returns the DUID inside a client-id of type 255, which consists of a four-byte IAID and a DUID
// (RFC 4361, section 6.1). It returns the zero value for any other identifier.
func (i Identifier) DUID() Identifier {
	const beforeDUID = len("FF00000000")
	if i.Type != TypeClientID || !strings.HasPrefix(i.Value, "FF") || len(i.Value) <= beforeDUID {
		return Identifier{}
	}
	return Identifier{TypeDUID, Identifier{Value: i.Value[beforeDUID:]}.Bytes()}
}

// EmbeddedMAC returns the Ethernet address inside a client-id of type 1 (RFC 2132, section 9.14) or a
// link-layer DUID (RFC 8415, sections 11.2 and 11.4). It returns the zero value for any other identifier.
func (i Identifier) EmbeddedMAC() Identifier {
	const (
		macLength  = len("00:00:00:00:00:00")
		timeLength = len("00:00:00:00:")
	)
	hasForm := func(prefix string, restLength int) bool {
		return strings.HasPrefix(i.Value, prefix) && len(i.Value) == len(prefix)+restLength
	}
	switch i.Type {
	case TypeClientID:
		if hasForm("01", 2*macBytes) {
			return HWAddress(i.Bytes()[len("01:"):])
		}
		return i.DUID().EmbeddedMAC()
	case TypeDUID:
		isLinkLayer := hasForm("00:03:00:01:", macLength)
		isLinkLayerWithTime := hasForm("00:01:00:01:", timeLength+macLength)
		if isLinkLayer || isLinkLayerWithTime {
			return HWAddress(i.Value[len(i.Value)-macLength:])
		}
	}
	return Identifier{}
}

// IsGroup reports whether a hardware address is a multicast or broadcast address, which IEEE 802
// marks with the lowest bit of the first byte. i must come from ParseHWAddress.
func (i Identifier) IsGroup() bool { return strings.ContainsRune("13579bdf", rune(i.Value[1])) }

// LengthError means that a hardware address is well-formed but not six bytes long. InfiniBand
// addresses, for example, have 20 bytes.
type LengthError struct {
	// Bytes is the length of the address.
	Bytes int

	text string
}

// Error names the address.
func (e *LengthError) Error() string {
	return fmt.Sprintf("cannot read %q as a hardware address: it has %d bytes, but an Ethernet address has %d", e.text, e.Bytes, macBytes)
}

// ParseHWAddress parses a six-byte hardware address. It accepts equal-length groups separated by
// colons, dashes or dots ("00-02-12-34-56-78", "0002.1234.5678") or no separators, in either case
// and with surrounding white space. It returns a *LengthError for any other length.
func ParseHWAddress(s string) (Identifier, error) {
	if isCanonical(s) { // Fast path for the common case.
		return HWAddress(s), nil
	}
	text := strings.TrimSpace(s)
	if text == "" {
		return Identifier{}, errors.New("cannot read an empty string as a hardware address")
	}
	raw, err := hex.DecodeString(withoutSeparators(text))
	if err != nil && strings.ContainsFunc(text, func(r rune) bool { return r > unicode.MaxASCII }) {
		return Identifier{}, fmt.Errorf("cannot read %q as a hardware address: it contains non-ASCII characters, such as dashes copied from a web page: retype the address", s)
	}
	if err != nil {
		return Identifier{}, fmt.Errorf("cannot read %q as a hardware address: write six bytes in hexadecimal, as in 00:02:12:34:56:78", s)
	}
	if len(raw) != macBytes {
		return Identifier{}, &LengthError{Bytes: len(raw), text: text}
	}
	return HWAddress(withColons(raw)), nil
}

// withoutSeparators removes the separators from an address. If the groups differ in length, a digit
// is missing, so it returns s unchanged and parsing fails.
func withoutSeparators(s string) string {
	i := strings.IndexAny(s, ":-.")
	if i < 0 {
		return s
	}
	parts := strings.Split(s, s[i:i+1])
	if i%2 != 0 || slices.ContainsFunc(parts, func(p string) bool { return len(p) != i }) {
		return s
	}
	return strings.Join(parts, "")
}

// isCanonical reports whether s is a six-byte address in Kea's format.
func isCanonical(s string) bool {
	if len(s) != 3*macBytes-1 {
		return false
	}
	for i := range len(s) {
		isBetweenBytes := i%3 == 2
		if isBetweenBytes && s[i] != ':' {
			return false
		}
		if !isBetweenBytes && !isLowerHexDigit(s[i]) {
			return false
		}
	}
	return true
}

func isLowerHexDigit(c byte) bool {
	isDecimal := '0' <= c && c <= '9'
	isLetter := 'a' <= c && c <= 'f'
	return isDecimal || isLetter
}

func withColons(raw []byte) string {
	parts := make([]string, len(raw))
	for i, b := range raw {
		parts[i] = hex.EncodeToString([]byte{b})
	}
	return strings.Join(parts, ":")
}
