// SPDX-License-Identifier: Apache-2.0

package v1alpha1_test

import (
	"fmt"
	"strings"
	"testing"
)

const (
	wantClassName    = "a class name must not contain commas or control characters: list each class as a separate item"
	wantOptionName   = "an option name must not contain spaces: use Kea's name, such as domain-name-servers"
	wantOptionSpace  = "space must be a DHCPv4 option space made of letters, digits, hyphens and underscores, such as vendor-4491: omit it to use dhcp4"
	wantOptionHex    = "with csvFormat: false, data must be hexadecimal digits such as 0a000002, or text in single quotes: omit csvFormat to use comma-separated values"
	wantOptionBytes  = "data must not exceed 4096 bytes: shorten it (a non-ASCII character takes 2 to 4 bytes)"
	wantOptionString = `data must be a string: put a number in quotes, as in data: "9000"`
	wantOptionNull   = "data must not contain a null character, at which Kea's hosts database would truncate it: remove the character"
	wantFileBytes    = "bootFileName must not exceed 127 bytes: shorten it (a non-ASCII character takes 2 to 4 bytes)"
	wantFileControl  = "bootFileName must not contain control characters such as a line break: use a value such as pxelinux.0"
	wantServerBytes  = "serverHostname must not exceed 63 bytes: shorten it (a non-ASCII character takes 2 to 4 bytes)"
	wantServerNoCtrl = "serverHostname must not contain control characters such as a line break: use a value such as boot.example.com"
	wantNextServer   = "nextServer must not be 255.255.255.255: use the address of the boot server, such as 10.0.0.5"
)

// The limits of DHCP's header fields are bytes, and so are those of Kea. Each was tried on Kea 3.0.3.
func TestKeaReservationBootFieldLimits(t *testing.T) {
	e := func(n int) string { return strings.Repeat("é", n) } // two bytes each
	cases := map[string]check{
		"FileBytes":         {reason: "127 bytes in 64 letters.", object: `bootFileName: "a` + e(63) + `"`},
		"FileTooManyBytes":  {reason: "128 bytes in 64 letters: Kea refuses it.", object: `bootFileName: "` + e(64) + `"`, want: wantFileBytes},
		"FileBlank":         {reason: "A blank is a letter as any other.", object: `bootFileName: "a b"`},
		"FileNewline":       {reason: "A template's stray end of line.", object: `bootFileName: "pxelinux.0\n"`, want: wantFileControl},
		"FileNull":          {reason: "PostgreSQL keeps what is before it.", object: `bootFileName: "a\0b"`, want: wantFileControl},
		"ServerBytes":       {reason: "63 bytes in 32 letters.", object: `serverHostname: "a` + e(31) + `"`},
		"ServerTooMany":     {reason: "64 bytes in 32 letters: Kea refuses it.", object: `serverHostname: "` + e(32) + `"`, want: wantServerBytes},
		"ServerNull":        {reason: "PostgreSQL keeps what is before it.", object: `serverHostname: "a\0b"`, want: wantServerNoCtrl},
		"NextServerAll":     {reason: "Kea refuses it.", object: `nextServer: 255.255.255.255`, want: wantNextServer},
		"NextServerAllButA": {reason: "Kea takes it.", object: `nextServer: 255.255.255.254`},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) { try(t, inSubnet1(t, c.object), c) })
	}
}

// How many bytes of them are kept depends on where Kea keeps reservations.
func TestKeaReservationClientClassNames(t *testing.T) {
	cases := map[string]check{
		"Many":      {reason: "More than a hosts-database keeps.", object: "[" + strings.Repeat("a"+strings.Repeat("b", 127)+", ", 64) + "]"},
		"Comma":     {reason: "A hosts-database returns two classes.", object: `["a,b"]`, want: wantClassName},
		"Null":      {reason: "A hosts-database cuts the name off.", object: `["a\0b"]`, want: wantClassName},
		"Inner":     {reason: "Kea keeps a blank inside a name.", object: `["a b"]`},
		"Leading":   {reason: "Kea removes it.", object: `[" a"]`},
		"Trailing":  {reason: "Kea removes it.", object: `["a "]`},
		"LineBreak": {reason: "Kea removes it. A template's block of text ends with one.", object: `["a\n"]`},
		"Twice":     {reason: "Kea keeps one.", object: `[a, b, a]`},
		"OtherCase": {reason: "Two classes.", object: `[a, A]`},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) { try(t, inSubnet1(t, "clientClasses: "+c.object), c) })
	}
}

func TestKeaReservationOptionTwice(t *testing.T) {
	long := func(n int, last string) string {
		var out strings.Builder
		for i := range n {
			fmt.Fprintf(&out, "{code: 125, data: %s%0*d%s}, ", strings.Repeat("a", 4090), 4, i, last)
		}
		return "[" + out.String() + "]"
	}
	cases := map[string]check{
		"Data":       {reason: "Two vendors' options of one code.", object: `[{code: 125, data: "2234"}, {code: 125, data: "3561"}]`},
		"Classes":    {reason: "One for a class, one for the others.", object: `[{name: routers, data: 10.0.0.1}, {name: routers, data: 10.0.0.1, clientClasses: [gold]}]`},
		"Same":       {reason: "Kea keeps both, and the second one says nothing. Lists that a template puts together have such.", object: `[{name: routers, data: 10.0.0.1}, {name: routers, data: 10.0.0.1}]`},
		"AlwaysSend": {reason: "Kea sends the first.", object: `[{code: 80, alwaysSend: true}, {code: 80, alwaysSend: false}]`},
		"Longest":    {reason: "Rules cost, and this is affordable.", object: long(32, "bb")},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) { try(t, inSubnet1(t, "optionData: "+c.object), c) })
	}
}

func TestKeaReservationOptionFields(t *testing.T) {
	hex := func(n int) string { return strings.Repeat("0A", n) }
	separated := func(n int, by string) string { return strings.Repeat("0a"+by, n-1) + "0a" }
	raw := func(data string) string { return `code: 222, csvFormat: false, data: "` + data + `"` }
	cases := map[string]check{
		"NameBlank":      {reason: "Kea refuses it.", object: `name: domain name servers`, want: wantOptionName},
		"SpaceVendor":    {reason: "A vendor's.", object: `code: 1, space: vendor-4491`},
		"SpaceOneLetter": {reason: "One's own.", object: `code: 1, space: x`},
		"SpaceEmpty":     {reason: "The default.", object: `code: 1, space: ""`},
		"SpaceBlank":     {reason: "Kea refuses it.", object: `code: 1, space: "my space"`, want: wantOptionSpace},
		"SpaceDash":      {reason: "Kea refuses it.", object: `code: 1, space: -x`, want: wantOptionSpace},
		"SpaceDot":       {reason: "Kea refuses it.", object: `code: 1, space: a.b`, want: wantOptionSpace},
		"SpaceDHCPv6":    {reason: "Kea refuses it.", object: `code: 1, space: dhcp6`, want: wantOptionSpace},
		"NeverSend":      {reason: "It needs no data.", object: `name: routers, neverSend: true`},
		"Classes":        {reason: "For some only.", object: `name: routers, data: 10.0.0.1, clientClasses: [gold, silver]`},
		"ClassTwice":     {reason: "Kea keeps one.", object: `name: routers, clientClasses: [gold, gold]`},
		"ClassEmpty":     {reason: "A class has a name.", object: `name: routers, clientClasses: [""]`, want: "at least 1 chars long"},
		"DataBytes":      {reason: "4096 bytes in 2048 letters.", object: `code: 15, data: "` + strings.Repeat("é", 2048) + `"`},
		"DataTooMany":    {reason: "4097 bytes in 2049 letters.", object: `code: 15, data: "a` + strings.Repeat("é", 2048) + `"`, want: wantOptionBytes},
		"DataNull":       {reason: "A hosts-database cuts it off.", object: `code: 67, data: "a\0b"`, want: wantOptionNull},
		"DataNewline":    {reason: "Some options are text.", object: `code: 67, data: "a\nb"`},

		"Hex":           {reason: "The usual way.", object: raw("0a000002")},
		"HexPrefix":     {reason: "Kea takes it.", object: raw("0xcafe")},
		"HexOdd":        {reason: "Kea puts a 0 before it.", object: raw("A0B")},
		"HexEmpty":      {reason: "No data.", object: raw("")},
		"HexColons":     {reason: "Kea takes it.", object: raw("0a:b:0C")},
		"HexBlanks":     {reason: "Kea takes it.", object: raw("0a b 0C")},
		"HexQuoted":     {reason: "Kea takes it as text.", object: raw("'héllo: w'")},
		"HexQuotedOut":  {reason: "Kea takes it as text.", object: raw(" 'hello' ")},
		"HexText":       {reason: "Kea refuses it.", object: raw("hello"), want: wantOptionHex},
		"HexAddress":    {reason: "Values need csvFormat.", object: raw("10.0.0.2"), want: wantOptionHex},
		"HexOnlyPrefix": {reason: "Kea refuses it.", object: raw("0x"), want: wantOptionHex},
		"HexUpperX":     {reason: "Kea refuses it.", object: raw("0X0a"), want: wantOptionHex},
		"HexColonEnd":   {reason: "Kea refuses it.", object: raw("0a:"), want: wantOptionHex},
		"HexMixed":      {reason: "Kea refuses it.", object: raw("0a0b:0c"), want: wantOptionHex},
		"HexTwoBlanks":  {reason: "Kea refuses it.", object: raw("0a  0b"), want: wantOptionHex},
		"HexNewline":    {reason: "Kea refuses it.", object: raw(`0a\n`), want: wantOptionHex},
		"HexQuotedNone": {reason: "Kea refuses it.", object: raw("''"), want: wantOptionHex},
		"CSVText":       {reason: "Values need not be digits.", object: `code: 222, csvFormat: true, data: hello`},
		"DefaultText":   {reason: "Only Kea knows whether it has a definition.", object: `code: 222, data: hello`},

		"HexMost":       {reason: "More than a hosts-database keeps, and less than memory does.", object: raw(hex(2048))},
		"HexTooMany":    {reason: "As any data.", object: raw(hex(2049)), want: "may not be more than 4096 bytes"},
		"HexColonsMany": {reason: "The same with colons.", object: raw(separated(1365, ":"))},
		"HexBlanksMany": {reason: "The same with blanks.", object: raw(separated(1365, " "))},
		"HexQuotedMany": {reason: "The same as text.", object: raw("'" + strings.Repeat("a", 4094) + "'")},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) { try(t, inSubnet1(t, "optionData: [{"+c.object+"}]"), c) })
	}
}
