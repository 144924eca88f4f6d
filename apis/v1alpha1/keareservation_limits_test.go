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

// DHCP and Kea limit the header fields in bytes, not in characters. Each limit was verified on Kea 3.0.3.
func TestKeaReservationBootFieldLimits(t *testing.T) {
	e := func(n int) string { return strings.Repeat("é", n) } // two bytes each
	cases := map[string]check{
		"FileBytes": {
			reason: "A bootFileName of 127 bytes in 64 characters is accepted.",
			object: `bootFileName: "a` + e(63) + `"`,
		},
		"FileTooManyBytes": {
			reason: "A bootFileName of 128 bytes in 64 characters is rejected, as in Kea.",
			object: `bootFileName: "` + e(64) + `"`,
			want:   wantFileBytes,
		},
		"FileBlank": {reason: "bootFileName may contain a space.", object: `bootFileName: "a b"`},
		"FileNewline": {
			reason: "A bootFileName with a trailing newline is rejected.",
			object: `bootFileName: "pxelinux.0\n"`,
			want:   wantFileControl,
		},
		"FileNull": {
			reason: "A bootFileName with a null character is rejected, because PostgreSQL would truncate the value.",
			object: `bootFileName: "a\0b"`,
			want:   wantFileControl,
		},
		"ServerBytes": {
			reason: "A serverHostname of 63 bytes in 32 characters is accepted.",
			object: `serverHostname: "a` + e(31) + `"`,
		},
		"ServerTooMany": {
			reason: "A serverHostname of 64 bytes in 32 characters is rejected, as in Kea.",
			object: `serverHostname: "` + e(32) + `"`,
			want:   wantServerBytes,
		},
		"ServerNull": {
			reason: "A serverHostname with a null character is rejected, because PostgreSQL would truncate the value.",
			object: `serverHostname: "a\0b"`,
			want:   wantServerNoCtrl,
		},
		"NextServerAll": {
			reason: "255.255.255.255 is rejected as nextServer, as in Kea.",
			object: `nextServer: 255.255.255.255`,
			want:   wantNextServer,
		},
		"NextServerAllButA": {reason: "255.255.255.254 is accepted as nextServer, as in Kea.", object: `nextServer: 255.255.255.254`},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) { try(t, inSubnet1(t, c.object), c) })
	}
}

// The total length of the class names that Kea can store depends on the storage of the reservations.
func TestKeaReservationClientClassNames(t *testing.T) {
	cases := map[string]check{
		"Many": {
			reason: "64 class names of 128 bytes are accepted, although a hosts database stores less.",
			object: "[" + strings.Repeat("a"+strings.Repeat("b", 127)+", ", 64) + "]",
		},
		"Comma": {
			reason: "A class name with a comma is rejected, because a hosts database would return two classes.",
			object: `["a,b"]`,
			want:   wantClassName,
		},
		"Null": {
			reason: "A class name with a null character is rejected, because a hosts database would truncate the name.",
			object: `["a\0b"]`,
			want:   wantClassName,
		},
		"Inner":     {reason: "A class name may contain a space, which Kea preserves.", object: `["a b"]`},
		"Leading":   {reason: "A class name may have a leading space, which Kea removes.", object: `[" a"]`},
		"Trailing":  {reason: "A class name may have a trailing space, which Kea removes.", object: `["a "]`},
		"LineBreak": {reason: "A class name may have a trailing newline, which Kea removes.", object: `["a\n"]`},
		"Twice":     {reason: "Duplicate class names are accepted, because Kea removes the duplicates.", object: `[a, b, a]`},
		"OtherCase": {reason: "Class names that differ only in case are accepted.", object: `[a, A]`},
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
		"Data": {
			reason: "Two options with the same code and different data are accepted.",
			object: `[{code: 125, data: "2234"}, {code: 125, data: "3561"}]`,
		},
		"Classes": {
			reason: "An option may appear once with client classes and once without.",
			object: `[{name: routers, data: 10.0.0.1}, {name: routers, data: 10.0.0.1, clientClasses: [gold]}]`,
		},
		"Same": {
			reason: "Identical options are accepted, because Kea stores both and templates can produce duplicates.",
			object: `[{name: routers, data: 10.0.0.1}, {name: routers, data: 10.0.0.1}]`,
		},
		"AlwaysSend": {
			reason: "Two options that differ only in alwaysSend are accepted.",
			object: `[{code: 80, alwaysSend: true}, {code: 80, alwaysSend: false}]`,
		},
		"Longest": {reason: "32 options with 4096 bytes of data each stay within the CEL cost budget.", object: long(32, "bb")},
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
		"NameBlank": {
			reason: "An option name with spaces is rejected, as in Kea.",
			object: `name: domain name servers`,
			want:   wantOptionName,
		},
		"SpaceVendor":    {reason: "A vendor option space is accepted.", object: `code: 1, space: vendor-4491`},
		"SpaceOneLetter": {reason: "A custom option space with a one-letter name is accepted.", object: `code: 1, space: x`},
		"SpaceEmpty":     {reason: "An empty option space is accepted and means the default.", object: `code: 1, space: ""`},
		"SpaceBlank": {
			reason: "An option space name that contains whitespace is rejected, as in Kea.",
			object: `code: 1, space: "my space"`,
			want:   wantOptionSpace,
		},
		"SpaceDash": {
			reason: "An option space name that starts with a hyphen is rejected, as in Kea.",
			object: `code: 1, space: -x`,
			want:   wantOptionSpace,
		},
		"SpaceDot": {
			reason: "An option space name that contains a dot is rejected, as in Kea.",
			object: `code: 1, space: a.b`,
			want:   wantOptionSpace,
		},
		"SpaceDHCPv6": {
			reason: "The option space dhcp6 is rejected in a DHCPv4 reservation, as in Kea.",
			object: `code: 1, space: dhcp6`,
			want:   wantOptionSpace,
		},
		"NeverSend": {reason: "An option with neverSend needs no data.", object: `name: routers, neverSend: true`},
		"Classes": {
			reason: "An option may be limited to client classes.",
			object: `name: routers, data: 10.0.0.1, clientClasses: [gold, silver]`,
		},
		"ClassTwice": {
			reason: "An option may list a class twice, because Kea removes the duplicate.",
			object: `name: routers, clientClasses: [gold, gold]`,
		},
		"ClassEmpty": {
			reason: "An empty class name in an option is rejected.",
			object: `name: routers, clientClasses: [""]`,
			want:   "at least 1 chars long",
		},
		"DataBytes": {
			reason: "Option data of 4096 bytes in 2048 characters is accepted.",
			object: `code: 15, data: "` + strings.Repeat("é", 2048) + `"`,
		},
		"DataTooMany": {
			reason: "Option data of 4097 bytes in 2049 characters is rejected.",
			object: `code: 15, data: "a` + strings.Repeat("é", 2048) + `"`,
			want:   wantOptionBytes,
		},
		"DataNull": {
			reason: "Option data with a null character is rejected, because a hosts database would truncate the data.",
			object: `code: 67, data: "a\0b"`,
			want:   wantOptionNull,
		},
		"DataNewline": {reason: "Option data may contain a newline, because some options are text.", object: `code: 67, data: "a\nb"`},

		"Hex":          {reason: "With csvFormat: false, plain hexadecimal data is accepted.", object: raw("0a000002")},
		"HexPrefix":    {reason: "Hexadecimal data with the prefix 0x is accepted, as in Kea.", object: raw("0xcafe")},
		"HexOdd":       {reason: "An odd number of hexadecimal digits is accepted, because Kea adds a leading 0.", object: raw("A0B")},
		"HexEmpty":     {reason: "With csvFormat: false, empty data is accepted.", object: raw("")},
		"HexColons":    {reason: "Hexadecimal bytes separated by colons are accepted, as in Kea.", object: raw("0a:b:0C")},
		"HexBlanks":    {reason: "Hexadecimal bytes separated by spaces are accepted, as in Kea.", object: raw("0a b 0C")},
		"HexQuoted":    {reason: "With csvFormat: false, text in single quotes is accepted, as in Kea.", object: raw("'héllo: w'")},
		"HexQuotedOut": {reason: "With csvFormat: false, spaces around quoted text are accepted, as in Kea.", object: raw(" 'hello' ")},
		"HexText": {
			reason: "With csvFormat: false, unquoted text is rejected, as in Kea.",
			object: raw("hello"),
			want:   wantOptionHex,
		},
		"HexAddress":    {reason: "With csvFormat: false, an IP address is not valid data.", object: raw("10.0.0.2"), want: wantOptionHex},
		"HexOnlyPrefix": {reason: "The prefix 0x without digits is rejected, as in Kea.", object: raw("0x"), want: wantOptionHex},
		"HexUpperX":     {reason: "The uppercase prefix 0X is rejected, as in Kea.", object: raw("0X0a"), want: wantOptionHex},
		"HexColonEnd": {
			reason: "Hexadecimal data with a trailing colon is rejected, as in Kea.",
			object: raw("0a:"),
			want:   wantOptionHex,
		},
		"HexMixed": {
			reason: "A colon-separated group of more than two hexadecimal digits is rejected, as in Kea.",
			object: raw("0a0b:0c"),
			want:   wantOptionHex,
		},
		"HexTwoBlanks": {
			reason: "Two spaces between hexadecimal bytes are rejected, as in Kea.",
			object: raw("0a  0b"),
			want:   wantOptionHex,
		},
		"HexNewline": {
			reason: "Hexadecimal data with a trailing newline is rejected, as in Kea.",
			object: raw(`0a\n`),
			want:   wantOptionHex,
		},
		"HexQuotedNone": {
			reason: "With csvFormat: false, empty quoted text is rejected, as in Kea.",
			object: raw("''"),
			want:   wantOptionHex,
		},
		"CSVText": {reason: "With csvFormat: true, data need not be hexadecimal.", object: `code: 222, csvFormat: true, data: hello`},
		"DefaultText": {
			reason: "Without csvFormat, text is accepted, because only Kea knows whether the option has a definition.",
			object: `code: 222, data: hello`,
		},

		"HexMost": {reason: "4096 hexadecimal digits are accepted, although a hosts database stores less.", object: raw(hex(2048))},
		"HexTooMany": {
			reason: "The limit of 4096 bytes also applies to hexadecimal data.",
			object: raw(hex(2049)),
			want:   "may not be more than 4096 bytes",
		},
		"HexColonsMany": {
			reason: "Colon-separated hexadecimal data is accepted up to the length limit.",
			object: raw(separated(1365, ":")),
		},
		"HexBlanksMany": {
			reason: "Space-separated hexadecimal data is accepted up to the length limit.",
			object: raw(separated(1365, " ")),
		},
		"HexQuotedMany": {reason: "Quoted text is accepted up to the length limit.", object: raw("'" + strings.Repeat("a", 4094) + "'")},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) { try(t, inSubnet1(t, "optionData: [{"+c.object+"}]"), c) })
	}
}
