// SPDX-License-Identifier: Apache-2.0

package v1alpha1_test

import (
	"fmt"
	"strings"
	"testing"
)

// Error messages that several tests expect. Each message states the remedy.
const (
	wantOneSubnet = "set exactly one of subnet (such as 10.123.0.0/24) and subnetId (such as 1)"
	wantMAC       = "hwAddress must be six hexadecimal bytes, such as 00:02:12:34:56:78"
	wantPrefix    = "subnet must be an IPv4 prefix in CIDR notation, such as 10.123.0.0/24: use a KeaReservation6 for IPv6"
	wantHostname  = "hostname must be a DNS name such as vm01.example.com: use labels of up to 63 bytes of letters, digits, hyphens and underscores, separated by dots"
	wantServer    = "nextServer must be an IPv4 address, such as 10.0.0.5"
	wantOption    = "an option needs a name or a code, such as name: domain-name-servers or code: 6"
)

func TestKeaReservationSubnetAndDevice(t *testing.T) {
	cases := map[string]check{
		"Subnet": {
			reason: "A prefix and a MAC are all that is needed.",
			object: `{subnet: 10.123.0.0/24, hwAddress: "00:02:12:34:56:78"}`,
		},
		"SubnetID": {reason: "subnetId is accepted instead of subnet.", object: `{subnetId: 1, hwAddress: "00:02:12:34:56:78"}`},
		"Both": {
			reason: "Setting both subnet and subnetId is rejected, because they could name different subnets.",
			object: `{subnet: 10.123.0.0/24, subnetId: 1, hwAddress: "00:02:12:34:56:78"}`,
			want:   wantOneSubnet,
		},
		"Neither": {
			reason: "subnet or subnetId is required, because a MAC address can be reserved in several subnets.",
			object: `{hwAddress: "00:02:12:34:56:78"}`,
			want:   wantOneSubnet,
		},
		"SubnetIDZero": {
			reason: "Subnet ID 0 is rejected, because Kea uses it for global reservations.",
			object: `{subnetId: 0, hwAddress: "00:02:12:34:56:78"}`,
			want:   "greater than or equal to 1",
		},
		"SubnetIDLargest": {
			reason: "Kea's largest subnet ID is accepted.",
			object: `{subnetId: 4294967294, hwAddress: "00:02:12:34:56:78"}`,
		},
		"SubnetIDTooBig": {
			reason: "Subnet ID 4294967295 is rejected, because Kea reserves that value.",
			object: `{subnetId: 4294967295, hwAddress: "00:02:12:34:56:78"}`,
			want:   "less than or equal to 4294967294",
		},
		"NoMAC": {
			reason: "A reservation without a client identifier is rejected.",
			object: `{subnetId: 1}`,
			want:   "set exactly one of hwAddress",
		},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) { try(t, reservation(t, c.object), c) })
	}
}

func TestKeaReservationHWAddressSyntax(t *testing.T) {
	cases := map[string]check{
		"Lower":        {reason: "A lowercase MAC address with colons, Kea's format, is accepted.", object: "00:02:12:ab:cd:ef"},
		"Upper":        {reason: "An uppercase MAC address is accepted.", object: "00:02:12:AB:CD:EF"},
		"Dashes":       {reason: "A MAC address with hyphens, the Windows format, is accepted.", object: "00-02-12-AB-cd-ef"},
		"Empty":        {reason: "An empty hwAddress is rejected.", object: "", want: wantMAC},
		"NoSeparators": {reason: "A MAC address without separators is accepted.", object: "000212ABCDEF"},
		"Cisco":        {reason: "A MAC address in Cisco's format, three groups with dots, is accepted.", object: "0002.12ab.cdef"},
		"HP":           {reason: "A MAC address in HP's format, two groups with a hyphen, is accepted.", object: "000212-abcdef"},
		"Dots":         {reason: "A MAC address with dots between the bytes is accepted.", object: "00.02.12.ab.cd.ef"},
		"ColonedQuads": {reason: "A MAC address with colons between groups of four digits is accepted.", object: "0002:12ab:cdef"},
		"Mixed":        {reason: "A MAC address with mixed separators is rejected.", object: "00:02-12:ab:cd:ef", want: wantMAC},
		"FiveBytes":    {reason: "A MAC address of five bytes is rejected.", object: "00:02:12:ab:cd", want: wantMAC},
		"EightBytes":   {reason: "An EUI-64 is rejected, because it is not an Ethernet address.", object: "00:02:12:ff:fe:ab:cd:ef", want: wantMAC},
		"InfiniBand": {
			reason: "A 20-byte InfiniBand address is rejected.",
			object: "80:00:02:08:fe:80:00:00:00:00:00:00:00:02:c9:03:00:00:00:01",
			want:   wantMAC,
		},
		"OneDigit": {
			reason: "A MAC address without leading zeros, the Solaris format, is rejected.",
			object: "0:2:12:ab:cd:ef",
			want:   wantMAC,
		},
		"NotHex": {reason: "A MAC address with a non-hexadecimal character is rejected.", object: "00:02:12:ab:cd:eg", want: wantMAC},
		"Space":  {reason: "A MAC address with a leading space is accepted.", object: " 00:02:12:ab:cd:ef"},
		"WebDashes": {
			reason: "A MAC address with non-ASCII hyphens is rejected.",
			object: "00‑02‑12‑ab‑cd‑ef",
			want:   "hwAddress contains non-ASCII characters",
		},
		"SecondLine": {
			reason: "A valid MAC address followed by a second line is rejected.",
			object: `00:02:12:ab:cd:ef\nx`,
			want:   wantMAC,
		},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) { try(t, reservation(t, fmt.Sprintf(`{subnetId: 1, hwAddress: "%s"}`, c.object)), c) })
	}
}

func TestKeaReservationSubnetSyntax(t *testing.T) {
	cases := map[string]check{
		"24":      {reason: "A /24 prefix is accepted.", object: "10.123.0.0/24"},
		"32":      {reason: "A /32 prefix is accepted.", object: "10.123.0.5/32"},
		"31":      {reason: "A /31 prefix is accepted (RFC 3021).", object: "10.123.0.4/31"},
		"0":       {reason: "The prefix 0.0.0.0/0 is accepted, as in Kea.", object: "0.0.0.0/0"},
		"Longest": {reason: "An IPv4 prefix of the maximum length, 18 characters, is accepted.", object: "255.255.255.252/30"},
		"IPv6":    {reason: "A KeaReservation rejects an IPv6 prefix.", object: "2001:db8::/64", want: wantPrefix},
		"LongIPv6": {
			reason: "A long IPv6 prefix is rejected with the IPv4 message, not with a length error.",
			object: "2001:0db8:0123:4567:89ab:cdef:0000:0000/112",
			want:   wantPrefix,
		},
		"MappedIPv4":   {reason: "An IPv4-mapped IPv6 prefix is rejected.", object: "::ffff:10.123.0.0/120", want: wantPrefix},
		"HostBits":     {reason: "Kea accepts host bits, so a spec can be copied from its configuration.", object: "10.123.0.5/24"},
		"HostBits31":   {reason: "Kea accepts host bits, so a spec can be copied from its configuration.", object: "10.123.0.5/31"},
		"HostBits0":    {reason: "Kea accepts host bits, so a spec can be copied from its configuration.", object: "10.0.0.0/0"},
		"NoLength":     {reason: "A subnet without a prefix length is rejected.", object: "10.123.0.0", want: wantPrefix},
		"EmptyLength":  {reason: "A subnet with an empty prefix length is rejected.", object: "10.123.0.0/", want: wantPrefix},
		"LengthTooBig": {reason: "A prefix length above 32 is rejected.", object: "10.123.0.0/33", want: wantPrefix},
		"Netmask": {
			reason: "A netmask in place of the prefix length is rejected.",
			object: "10.123.0.0/255.255.255.0",
			want:   wantPrefix,
		},
		"LeadingZeros": {
			reason: "A prefix with leading zeros is rejected, because some parsers read them as octal.",
			object: "010.123.000.000/24",
			want:   wantPrefix,
		},
		"Short":   {reason: "A prefix with fewer than four octets is rejected.", object: "10.123/16", want: wantPrefix},
		"Rubbish": {reason: "A name in place of a prefix is rejected.", object: "office", want: wantPrefix},
		"Empty":   {reason: "An empty subnet is rejected.", object: "", want: wantPrefix},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			try(t, reservation(t, fmt.Sprintf(`{subnet: "%s", hwAddress: "00:02:12:34:56:78"}`, c.object)), c)
		})
	}
}

func TestKeaReservationOtherFields(t *testing.T) {
	label := strings.Repeat("a", 63)
	options := func(n int) string {
		var out strings.Builder
		for i := range n {
			fmt.Fprintf(&out, "{code: %d}, ", i+1)
		}
		return "optionData: [" + out.String() + "]"
	}
	cases := map[string]check{
		"Hostname": {reason: "A hostname of one label is accepted.", object: `hostname: vm01`},
		"HostnameFull": {
			reason: "A fully qualified hostname with a trailing dot is accepted.",
			object: `hostname: vm01.Example.com.`,
		},
		"HostnameUnderscore":   {reason: "A hostname may contain underscores, which some clients send.", object: `hostname: _vm_01`},
		"HostnameEmpty":        {reason: "An empty hostname is accepted and means no hostname.", object: `hostname: ""`},
		"HostnameLongestLabel": {reason: "A hostname label of 63 bytes is accepted.", object: `hostname: ` + label},
		"HostnameLabelTooLong": {
			reason: "A hostname label of more than 63 bytes is rejected.",
			object: `hostname: a` + label,
			want:   wantHostname,
		},
		"HostnameAccents": {
			reason: "A hostname may contain non-ASCII letters, because Kea stores and sends any bytes.",
			object: `hostname: café-büro.example.com`,
		},
		"HostnameCombining": {
			reason: "A hostname may contain combining accents, which macOS produces.",
			object: `hostname: "cafe\u0301"`,
		},
		"HostnameLabelBytes": {
			reason: "The length of a hostname label is counted in bytes.",
			object: `hostname: ` + strings.Repeat("é", 32),
			want:   wantHostname,
		},
		"HostnameBytes": {
			reason: "The length of a hostname is counted in bytes.",
			object: `hostname: ` + strings.Repeat("é.", 85),
			want:   "hostname must not exceed 253 bytes",
		},
		"OptionNumber": {
			reason: "The Go type cannot decode a number.",
			object: `optionData: [{name: interface-mtu, data: 9000}]`,
			want:   wantOptionString,
		},
		"HostnameBlank":      {reason: "A hostname with a space is rejected.", object: `hostname: "vm 01"`, want: wantHostname},
		"HostnameDash":       {reason: "A hostname that ends with a hyphen is rejected.", object: `hostname: vm01-`, want: wantHostname},
		"HostnameEmptyLabel": {reason: "A hostname with an empty label is rejected.", object: `hostname: vm01..com`, want: wantHostname},
		"HostnameTooLong": {
			reason: "A hostname of more than 253 bytes is rejected.",
			object: `hostname: ` + strings.Repeat("a.", 127) + "a",
			want:   "hostname: Too long: may not be more than 253 bytes",
		},
		"NoClasses": {reason: "An empty clientClasses list is accepted and means no classes.", object: `clientClasses: []`},
		"Classes":   {reason: "Typical class names are accepted.", object: `clientClasses: [gold, VENDOR_CLASS_x]`},
		"EmptyClass": {
			reason: "An empty class name is rejected.",
			object: `clientClasses: [""]`,
			want:   "clientClasses[0] in body should be at least 1 chars long",
		},
		"TooManyClasses": {
			reason: "More than 64 client classes are rejected.",
			object: `clientClasses: [` + strings.Repeat("a, ", 65) + `]`,
			want:   "must have at most 64 items",
		},
		"NoOptions": {reason: "An empty optionData list is accepted and means no options.", object: `optionData: []`},
		"OptionByName": {
			reason: "An option may be identified by name.",
			object: `optionData: [{name: domain-name-servers, data: 10.0.0.2}]`,
		},
		"OptionByCode": {
			reason: "An option may be identified by code.",
			object: `optionData: [{code: 254, space: dhcp4, data: "0A00", alwaysSend: true, csvFormat: false}]`,
		},
		"OptionByBoth": {
			reason: "An option may have both a name and a code.",
			object: `optionData: [{name: routers, code: 3, data: 10.0.0.1}]`,
		},
		"OptionNoData": {reason: "An option without data is accepted.", object: `optionData: [{name: rapid-commit}]`},
		"OptionByNeither": {
			reason: "An option without a name or a code is rejected.",
			object: `optionData: [{data: 10.0.0.2}]`,
			want:   wantOption,
		},
		"OptionEmptyName": {
			reason: "An empty option name is rejected.",
			object: `optionData: [{name: "", data: x}]`,
			want:   "should be at least 1 chars long",
		},
		"OptionCodeZero": {
			reason: "Option code 0 (Pad) is rejected.",
			object: `optionData: [{code: 0, data: x}]`,
			want:   "should be greater than or equal to 1",
		},
		"OptionCode255": {
			reason: "Option code 255 (End) is rejected.",
			object: `optionData: [{code: 255, data: x}]`,
			want:   "should be less than or equal to 254",
		},
		"OptionDataLongest": {
			reason: "Option data of 4096 bytes is accepted.",
			object: `optionData: [{code: 6, data: ` + strings.Repeat("a", 4096) + `}]`,
		},
		"OptionDataTooLong": {
			reason: "Option data of more than 4096 bytes is rejected.",
			object: `optionData: [{code: 6, data: ` + strings.Repeat("a", 4097) + `}]`,
			want:   "may not be more than 4096 bytes",
		},
		"OptionsMost":     {reason: "64 options are accepted.", object: options(64)},
		"OptionsTooMany":  {reason: "More than 64 options are rejected.", object: options(65), want: "must have at most 64 items"},
		"NextServer":      {reason: "An IPv4 address is accepted as nextServer.", object: `nextServer: 10.0.0.5`},
		"NextServerEmpty": {reason: "An empty nextServer is accepted and means no boot server.", object: `nextServer: ""`},
		"NextServerIPv6": {
			reason: "An IPv6 nextServer is rejected, because the siaddr field has 4 bytes.",
			object: `nextServer: "2001:0db8:0123:4567:89ab:cdef:0000:0000"`,
			want:   wantServer,
		},
		"NextServerName": {
			reason: "A hostname as nextServer is rejected, because the siaddr field contains an IPv4 address.",
			object: `nextServer: boot.example.com`,
			want:   wantServer,
		},
		"ServerHostnameLongest": {
			reason: "A serverHostname of 63 bytes fits the 64-byte sname field with its null terminator.",
			object: `serverHostname: ` + label,
		},
		"ServerHostnameTooLong": {
			reason: "A serverHostname of 64 bytes is rejected, because the sname field needs a null terminator.",
			object: `serverHostname: a` + label,
			want:   "may not be more than 63 bytes",
		},
		"BootFileNameLongest": {
			reason: "A bootFileName of 127 bytes fits the 128-byte file field with its null terminator.",
			object: `bootFileName: a` + label + label,
		},
		"BootFileNameTooLong": {
			reason: "A bootFileName of 128 bytes is rejected, because the file field needs a null terminator.",
			object: `bootFileName: aa` + label + label,
			want:   "may not be more than 127 bytes",
		},
		"EveryEmpty": {
			reason: "The hostname, classes, options and boot fields may all be empty.",
			object: `hostname: "", clientClasses: [], optionData: [], nextServer: "", serverHostname: "", bootFileName: ""`,
		},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			try(t, inSubnet1(t, c.object), c)
		})
	}
}
