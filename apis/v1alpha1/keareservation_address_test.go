// SPDX-License-Identifier: Apache-2.0

package v1alpha1_test

import (
	"fmt"
	"testing"
)

const (
	wantAddress   = "ipAddress must be an IPv4 address, such as 10.123.0.50: omit it to reserve the address of the client's lease"
	wantSpecial   = "ipAddress must not be 0.0.0.0 or 255.255.255.255: choose a host address, or omit ipAddress to reserve the address of the client's lease"
	wantInside    = "ipAddress must be inside the subnet: choose another address, or omit ipAddress to reserve the address of the client's lease"
	wantNetwork   = "ipAddress must not be the network address of the subnet: choose a host address"
	wantBroadcast = "ipAddress must not be the broadcast address of the subnet: choose a host address"
)

func TestKeaReservationIPAddressSyntax(t *testing.T) {
	cases := map[string]check{
		"Usual":   {reason: "An IPv4 address in dotted-decimal notation is accepted.", object: "10.123.0.50"},
		"Longest": {reason: "An IPv4 address of the maximum length, 15 characters, is accepted.", object: "255.255.255.254"},
		"IPv6":    {reason: "A KeaReservation rejects an IPv6 address.", object: "2001:db8::1", want: wantAddress},
		"LongIPv6": {
			reason: "A long IPv6 address is rejected with the IPv4 message, not with a length error.",
			object: "2001:0db8:0123:4567:89ab:cdef:0123:4567",
			want:   wantAddress,
		},
		"MappedIPv4": {reason: "An IPv4-mapped IPv6 address is rejected.", object: "::ffff:10.123.0.50", want: wantAddress},
		"LeadingZeros": {
			reason: "An address with leading zeros is rejected, because some parsers read them as octal.",
			object: "010.123.000.050",
			want:   wantAddress,
		},
		"ThreeBytes": {
			reason: "An address with three octets is rejected, although inet_aton accepts that form.",
			object: "10.123.50",
			want:   wantAddress,
		},
		"TooBig": {reason: "An octet above 255 is rejected.", object: "10.123.0.256", want: wantAddress},
		"Prefix": {
			reason: "An address with a prefix length is rejected.",
			object: "10.123.0.50/24",
			want:   "ipAddress must not have a prefix length: omit the suffix, such as /24",
		},
		"Blank":     {reason: "An address with a trailing space is rejected.", object: "10.123.0.50 ", want: wantAddress},
		"Rubbish":   {reason: "A hostname is not a valid ipAddress.", object: "vm01.example.com", want: wantAddress},
		"Empty":     {reason: "An empty ipAddress is rejected: the field must be omitted instead.", object: "", want: wantAddress},
		"Zero":      {reason: "ipAddress must not be 0.0.0.0, which Kea rejects.", object: "0.0.0.0", want: wantSpecial},
		"Broadcast": {reason: "ipAddress must not be 255.255.255.255, which Kea rejects.", object: "255.255.255.255", want: wantSpecial},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			try(t, reservation(t, fmt.Sprintf(`{subnetId: 1, hwAddress: "00:02:12:34:56:78", ipAddress: "%s"}`, c.object)), c)
		})
	}
}

func TestKeaReservationIPAddressInSubnet(t *testing.T) {
	type args struct{ subnet, ipAddress string }
	cases := map[string]struct {
		reason string
		args   args
		want   string
		more   bool
	}{
		"24":      {reason: "A host address in a /24 is accepted.", args: args{"10.123.0.0/24", "10.123.0.50"}},
		"24First": {reason: "The first host address of a /24 is accepted.", args: args{"10.123.0.0/24", "10.123.0.1"}},
		"24Last":  {reason: "The last host address of a /24 is accepted.", args: args{"10.123.0.0/24", "10.123.0.254"}},
		"24Network": {
			reason: "The network address of a /24 is rejected.",
			args:   args{"10.123.0.0/24", "10.123.0.0"},
			want:   wantNetwork,
		},
		"24Broadcast": {
			reason: "The broadcast address of a /24 is rejected.",
			args:   args{"10.123.0.0/24", "10.123.0.255"},
			want:   wantBroadcast,
		},
		"24Below": {reason: "An address below a /24 is rejected.", args: args{"10.123.0.0/24", "10.122.255.254"}, want: wantInside},
		"24Above": {
			reason: "The first address above a /24 is rejected.",
			args:   args{"10.123.0.0/24", "10.123.1.0"},
			want:   wantInside,
		},
		"24Elsewhere": {
			reason: "Another subnet's broadcast address is reported as outside the subnet.",
			args:   args{"10.123.0.0/24", "10.124.0.255"},
			want:   wantInside,
		},
		"16":         {reason: "A host address in a /16 is accepted.", args: args{"10.123.0.0/16", "10.123.200.50"}},
		"16Inner0":   {reason: "A host address that ends in .0 is accepted in a /16.", args: args{"10.123.0.0/16", "10.123.1.0"}},
		"16Inner255": {reason: "A host address that ends in .255 is accepted in a /16.", args: args{"10.123.0.0/16", "10.123.0.255"}},
		"16Network": {
			reason: "The network address of a /16 is rejected.",
			args:   args{"10.123.0.0/16", "10.123.0.0"},
			want:   wantNetwork,
		},
		"16Broadcast": {
			reason: "The broadcast address of a /16 is rejected.",
			args:   args{"10.123.0.0/16", "10.123.255.255"},
			want:   wantBroadcast,
		},
		"23Middle": {
			reason: "The address that ends in .255 in the middle of a /23 is accepted.",
			args:   args{"10.122.0.0/23", "10.122.0.255"},
		},
		"23Broadcast": {
			reason: "The broadcast address of a /23 is rejected.",
			args:   args{"10.122.0.0/23", "10.122.1.255"},
			want:   wantBroadcast,
		},
		"29": {reason: "The last host address of a /29 is accepted.", args: args{"10.123.0.8/29", "10.123.0.14"}},
		"29Network": {
			reason: "The network address of a /29 is rejected.",
			args:   args{"10.123.0.8/29", "10.123.0.8"},
			want:   wantNetwork,
		},
		"29Broadcast": {
			reason: "The broadcast address of a /29 is rejected.",
			args:   args{"10.123.0.8/29", "10.123.0.15"},
			want:   wantBroadcast,
		},
		"29Below": {reason: "The last address below a /29 is rejected.", args: args{"10.123.0.8/29", "10.123.0.7"}, want: wantInside},
		"29Above": {
			reason: "The first address above a /29 is rejected.",
			args:   args{"10.123.0.8/29", "10.123.0.16"},
			want:   wantInside,
		},
		"30": {reason: "A host address in a /30 is accepted.", args: args{"10.123.0.4/30", "10.123.0.6"}},
		"30Network": {
			reason: "The network address of a /30 is rejected.",
			args:   args{"10.123.0.4/30", "10.123.0.4"},
			want:   wantNetwork,
		},
		"30Broadcast": {
			reason: "The broadcast address of a /30 is rejected.",
			args:   args{"10.123.0.4/30", "10.123.0.7"},
			want:   wantBroadcast,
		},
		"31Lower": {reason: "The lower address of a /31 is a host address (RFC 3021).", args: args{"10.123.0.4/31", "10.123.0.4"}},
		"31Upper": {reason: "The upper address of a /31 is a host address (RFC 3021).", args: args{"10.123.0.4/31", "10.123.0.5"}},
		"31Above": {
			reason: "The first address above a /31 is rejected.",
			args:   args{"10.123.0.4/31", "10.123.0.6"},
			want:   wantInside,
		},
		"32":      {reason: "The only address of a /32 is a host address.", args: args{"10.123.0.5/32", "10.123.0.5"}},
		"32Other": {reason: "An address outside a /32 is rejected.", args: args{"10.123.0.5/32", "10.123.0.4"}, want: wantInside},
		"0":       {reason: "A host address in 0.0.0.0/0 is accepted.", args: args{"0.0.0.0/0", "10.123.0.255"}},
		"0Network": {
			reason: "0.0.0.0 is rejected both as the network address of a /0 and as a special address.",
			args:   args{"0.0.0.0/0", "0.0.0.0"},
			want:   wantNetwork,
			more:   true,
		},
		"0Broadcast": {
			reason: "255.255.255.255 is rejected both as the broadcast address of a /0 and as a special address.",
			args:   args{"0.0.0.0/0", "255.255.255.255"},
			want:   wantBroadcast,
			more:   true,
		},
		"1Broadcast": {
			reason: "The broadcast address of a /1 is rejected.",
			args:   args{"0.0.0.0/1", "127.255.255.255"},
			want:   wantBroadcast,
		},
		"8Broadcast": {
			reason: "The broadcast address of a /8 is rejected.",
			args:   args{"10.0.0.0/8", "10.255.255.255"},
			want:   wantBroadcast,
		},
		"LastBroadcast": {
			reason: "The broadcast address of the highest /24 is rejected.",
			args:   args{"255.255.255.0/24", "255.255.255.255"},
			want:   wantBroadcast,
			more:   true,
		},
		"BadAddress": {
			reason: "A malformed address is not also reported as outside the subnet.",
			args:   args{"10.123.0.0/24", "10.123.0.050"},
			want:   wantAddress,
		},
		"IPv6Address": {
			reason: "An IPv6 address is not also reported as outside the subnet.",
			args:   args{"10.123.0.0/24", "2001:db8::1"},
			want:   wantAddress,
		},
		"BadSubnet": {
			reason: "A malformed subnet causes no additional error for ipAddress.",
			args:   args{"10.123.0.0", "10.123.0.50"},
			want:   wantPrefix,
		},
		"IPv6Subnet": {
			reason: "An IPv6 subnet causes no additional error for ipAddress.",
			args:   args{"2001:db8::/24", "10.123.0.50"},
			want:   wantPrefix,
		},
		"BothIPv6": {
			reason: "An IPv6 subnet and an IPv6 address are both reported.",
			args:   args{"2001:db8::/64", "2001:db8::1"},
			want:   wantPrefix,
			more:   true,
		},
		"HostBits": {
			reason: "Kea accepts host bits, so a spec can be copied from its configuration.",
			args:   args{"10.123.0.5/24", "10.123.0.5"},
		},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			u := reservation(t, fmt.Sprintf(`{subnet: "%s", ipAddress: "%s", hwAddress: "00:02:12:34:56:78"}`,
				c.args.subnet, c.args.ipAddress))
			try(t, u, check{reason: c.reason, want: c.want, more: c.more})
		})
	}
}
