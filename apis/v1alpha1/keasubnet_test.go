// SPDX-License-Identifier: Apache-2.0

package v1alpha1_test

import (
	"fmt"
	"strings"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
)

const (
	wantNetPrefix     = "subnet must be an IPv4 prefix in CIDR notation, such as 10.64.3.0/24: for IPv6, use a KeaSubnet6"
	wantFirst         = "first must be an IPv4 address, such as 10.64.3.100"
	wantLast          = "last must be an IPv4 address, such as 10.64.3.200"
	wantPools         = "pools must not overlap: change the ranges so that each address is in one pool only"
	wantInSubnet      = "pools must be inside the subnet: correct the pool or the subnet"
	wantReversed      = "first must not be higher than last: swap the two addresses"
	wantPoolNetwork   = "first must not be the network address of the subnet: in 10.64.3.0/24, start at 10.64.3.1 or later"
	wantPoolBroadcast = "last must not be the broadcast address of the subnet: in 10.64.3.0/24, end at 10.64.3.254 or earlier"
	wantPoolForm      = "a pool needs either first and last, or pool: for example, {first: 10.64.3.100, last: 10.64.3.200} or {pool: 10.64.3.64/26}"
	wantPoolText      = "pool must be an IPv4 range such as 10.64.3.100 - 10.64.3.200, or a prefix such as 10.64.3.64/26"
	wantLifetimes     = "lifetimes must satisfy minValidLifetime <= validLifetime <= maxValidLifetime, for example 30m, 1h and 2h"
	wantTimers        = "timers must satisfy renewTimer <= rebindTimer <= validLifetime, for example 30m, 50m and 1h"
	wantRelay         = "a relay address must be an IPv4 address, such as 10.0.0.1"
)

// subnet returns a KeaSubnet with forProvider in YAML.
func subnet(t *testing.T, forProvider string) *unstructured.Unstructured {
	t.Helper()
	return fromYAML(t, v1alpha1.KeaSubnetKind, "forProvider: "+forProvider)
}

func TestKeaSubnetPrefix(t *testing.T) {
	cases := map[string]check{
		"24":       {reason: "subnet is the only required field.", object: `{subnet: 10.64.3.0/24}`},
		"32":       {reason: "A /32 subnet is accepted, as in Kea.", object: `{subnet: 10.64.3.5/32}`},
		"HostBits": {reason: "Kea accepts host bits, so a spec can be copied from its configuration.", object: `{subnet: 10.64.3.5/24}`},
		"Address":  {reason: "A subnet without a prefix length is rejected.", object: `{subnet: 10.64.3.0}`, want: wantNetPrefix},
		"Zeros": {
			reason: "A prefix with leading zeros is rejected, because some parsers read them as octal.",
			object: `{subnet: 010.064.003.000/24}`,
			want:   wantNetPrefix,
		},
		"IPv6": {
			reason: "A long IPv6 prefix is rejected with the IPv4 message, not with a length error.",
			object: `{subnet: "2001:0db8:0123:4567:89ab:cdef:0000:0000/112"}`,
			want:   wantNetPrefix,
		},
		"None": {reason: "A KeaSubnet without subnet is rejected.", object: `{subnetId: 1}`, want: "subnet: Required value"},
		"ID":   {reason: "Kea's largest subnet ID is accepted.", object: `{subnet: 10.64.3.0/24, subnetId: 4294967294}`},
		"IDZero": {
			reason: "Subnet ID 0 is rejected, because Kea uses it for global reservations.",
			object: `{subnet: 10.64.3.0/24, subnetId: 0}`,
			want:   "greater than or equal to 1",
		},
		"IDTooBig": {
			reason: "Subnet ID 4294967295 is rejected, as in Kea.",
			object: `{subnet: 10.64.3.0/24, subnetId: 4294967295}`,
			want:   "less than or equal to 4294967294",
		},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) { try(t, subnet(t, c.object), c) })
	}
}

func TestKeaSubnetPools(t *testing.T) {
	many := func(n int) string {
		var out strings.Builder
		for i := range n {
			fmt.Fprintf(&out, "10.64.%d.100-10.64.%d.200 ", 100+i, 100+i)
		}
		return out.String()
	}
	type args struct{ subnet, pools string }
	cases := map[string]struct {
		reason string
		args   args
		want   string
	}{
		"None": {reason: "A subnet without pools is accepted.", args: args{"10.64.3.0/24", ""}},
		"All": {
			reason: "A pool may contain every host address of the subnet.",
			args:   args{"10.64.3.0/24", "10.64.3.1-10.64.3.254"},
		},
		"One": {reason: "A pool of one address is accepted.", args: args{"10.64.3.0/24", "10.64.3.9-10.64.3.9"}},
		"Neighbours": {
			reason: "Adjacent pools are accepted, because addresses are compared as numbers, not as text.",
			args:   args{"10.64.3.0/24", "10.64.3.20-10.64.3.99 10.64.3.100-10.64.3.200"},
		},
		"Most": {reason: "32 pools stay within the CEL cost budget.", args: args{"10.64.0.0/16", many(32)}},
		"TooMany": {
			reason: "More than 32 pools are rejected.",
			args:   args{"10.64.0.0/16", many(33)},
			want:   "must have at most 32 items",
		},
		"Reversed": {
			reason: "A pool whose first address is higher than its last address is rejected, as in Kea.",
			args:   args{"10.64.3.0/24", "10.64.3.200-10.64.3.100"},
			want:   wantReversed,
		},
		"ReversedInOne": {
			reason: "A pool that is reversed only in the third octet is rejected.",
			args:   args{"10.64.0.0/16", "10.64.4.1-10.64.3.200"},
			want:   wantReversed,
		},
		"Overlap": {
			reason: "Pools that overlap by a single address are rejected, as in Kea.",
			args:   args{"10.64.3.0/24", "10.64.3.20-10.64.3.100 10.64.3.100-10.64.3.200"},
			want:   wantPools,
		},
		"Inside": {
			reason: "A pool inside another pool is rejected.",
			args:   args{"10.64.3.0/24", "10.64.3.20-10.64.3.100 10.64.3.30-10.64.3.40"},
			want:   wantPools,
		},
		"Twice": {
			reason: "Two identical pools are rejected, as in Kea.",
			args:   args{"10.64.3.0/24", "10.64.3.20-10.64.3.100 10.64.3.20-10.64.3.100"},
			want:   wantPools,
		},
		"Unordered": {
			reason: "Pools are accepted in any order, as in Kea.",
			args:   args{"10.64.3.0/24", "10.64.3.100-10.64.3.200 10.64.3.20-10.64.3.99"},
		},
		"UnorderedOverlap": {
			reason: "The overlapping pools need not be neighbors in the list.",
			args:   args{"10.64.3.0/24", "10.64.3.100-10.64.3.200 10.64.3.5-10.64.3.9 10.64.3.20-10.64.3.100"},
			want:   wantPools,
		},
		"SubnetHostBits": {reason: "The host bits of the subnet are ignored.", args: args{"10.64.3.7/24", "10.64.3.1-10.64.3.254"}},
		"SubnetHostBitsNetwork": {
			reason: "The network address is that of the masked prefix.",
			args:   args{"10.64.3.7/24", "10.64.3.0-10.64.3.254"},
			want:   wantPoolNetwork,
		},
		"Below": {
			reason: "A pool that starts below the subnet is rejected.",
			args:   args{"10.64.3.0/24", "10.64.2.200-10.64.3.100"},
			want:   wantInSubnet,
		},
		"Above": {
			reason: "A pool that ends above the subnet is rejected.",
			args:   args{"10.64.3.0/24", "10.64.3.100-10.64.4.1"},
			want:   wantInSubnet,
		},
		"SecondElsewhere": {
			reason: "Every pool must be inside the subnet, not only the first pool.",
			args:   args{"10.64.3.0/24", "10.64.3.100-10.64.3.200 10.65.3.100-10.65.3.200"},
			want:   wantInSubnet,
		},
		"Network": {
			reason: "first must not be the network address, which Kea would lease to a client.",
			args:   args{"10.64.3.0/24", "10.64.3.0-10.64.3.100"},
			want:   wantPoolNetwork,
		},
		"Broadcast": {
			reason: "last must not be the broadcast address, which Kea would lease to a client.",
			args:   args{"10.64.3.0/24", "10.64.3.100-10.64.3.255"},
			want:   wantPoolBroadcast,
		},
		"Broadcast29": {
			reason: "last must not be the broadcast address of a /29, which need not end in .255.",
			args:   args{"10.64.3.8/29", "10.64.3.9-10.64.3.15"},
			want:   wantPoolBroadcast,
		},
		"Inner255": {
			reason: "A pool in a /16 may contain host addresses that end in .0 and .255.",
			args:   args{"10.64.0.0/16", "10.64.3.0-10.64.3.255"},
		},
		"31": {
			reason: "A pool may contain both addresses of a /31 (RFC 3021).",
			args:   args{"10.64.3.4/31", "10.64.3.4-10.64.3.5"},
		},
		"First": {
			reason: "A malformed first address causes only one error.",
			args:   args{"10.64.3.0/24", "10.64.3-10.64.3.100"},
			want:   wantFirst,
		},
		"LastIPv6": {
			reason: "An IPv6 last address causes only one error.",
			args:   args{"10.64.3.0/24", "10.64.3.1-2001:0db8:0123:4567:89ab:cdef:0123:4567"},
			want:   wantLast,
		},
		"HostBits": {
			reason: "A malformed subnet causes no additional error for its pools.",
			args:   args{"10.64.3.0", "10.64.3.20-10.64.3.100"},
			want:   wantNetPrefix,
		},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			var pools strings.Builder
			for pool := range strings.FieldsSeq(c.args.pools) {
				first, last, _ := strings.Cut(pool, "-")
				fmt.Fprintf(&pools, `{first: "%s", last: "%s"}, `, first, last)
			}
			u := subnet(t, fmt.Sprintf(`{subnet: "%s", pools: [%s]}`, c.args.subnet, &pools))
			try(t, u, check{reason: c.reason, want: c.want})
		})
	}
}

func TestKeaSubnetPoolNotation(t *testing.T) {
	cases := map[string]check{
		"Range": {
			reason: "A range with spaces around the hyphen, as in Kea's manual, is accepted.",
			object: `{pool: 10.64.3.100 - 10.64.3.200}`,
		},
		"RangeNoSpaces": {reason: "A range without spaces, as Kea returns it, is accepted.", object: `{pool: 10.64.3.100-10.64.3.200}`},
		"Prefix":        {reason: "A pool in prefix notation is accepted.", object: `{pool: 10.64.3.64/26}`},
		"WholeSubnet": {
			reason: "A pool in prefix notation may include the network and broadcast addresses, as in Kea.",
			object: `{pool: 10.64.3.0/24}`,
		},
		"Mixed": {
			reason: "The pools of a subnet may use different notations.",
			object: `{first: 10.64.3.200, last: 10.64.3.210}, {pool: 10.64.3.64/26}, {first: 10.64.3.1, last: 10.64.3.9}`,
		},
		"MixedOverlap": {
			reason: "Pools with first and last are checked for overlap even if another pool uses prefix notation.",
			object: `{first: 10.64.3.5, last: 10.64.3.20}, {pool: 10.64.3.64/26}, {first: 10.64.3.1, last: 10.64.3.9}`,
			want:   wantPools,
		},
		"RangeStart": {
			reason: "A range that starts outside the subnet is rejected.",
			object: `{pool: 10.64.2.100 - 10.64.3.200}`,
			want:   wantInSubnet,
		},
		"RangeEnd": {
			reason: "A range that ends outside the subnet is rejected.",
			object: `{pool: 10.64.3.100 - 10.64.4.200}`,
			want:   wantInSubnet,
		},
		"PrefixOutside": {
			reason: "A pool prefix that is wider than the subnet is rejected.",
			object: `{pool: 10.64.2.0/23}`,
			want:   wantInSubnet,
		},
		"Address": {reason: "Kea rejects a single address.", object: `{pool: 10.64.3.100}`, want: wantPoolText},
		"ShortEnd": {
			reason: "Both ends of a range must be complete addresses.",
			object: `{pool: 10.64.3.100-200}`,
			want:   wantPoolText,
		},
		"BadLength": {reason: "A pool prefix length above 32 is rejected.", object: `{pool: 10.64.3.0/33}`, want: wantPoolText},
		"IPv6":      {reason: "An IPv6 pool is rejected.", object: `{pool: "2001:db8::/64"}`, want: wantPoolText},
		"Empty":     {reason: "An empty pool string is rejected.", object: `{pool: ""}`, want: wantPoolText},
		"Both": {
			reason: "The field pool cannot be combined with first and last.",
			object: `{pool: 10.64.3.64/26, first: 10.64.3.64, last: 10.64.3.127}`,
			want:   wantPoolForm,
		},
		"OnlyFirst": {reason: "A pool with first but without last is rejected.", object: `{first: 10.64.3.64}`, want: wantPoolForm},
		"Neither":   {reason: "A pool without an address range is rejected.", object: `{clientClasses: [a]}`, want: wantPoolForm},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) { try(t, subnet(t, "{subnet: 10.64.3.0/24, pools: ["+c.object+"]}"), c) })
	}
}

// TestUndecodableValues checks that fields that are declared as int-or-string store only strings. One
// stored object that the Go types cannot decode would stop the controller's cache.
func TestUndecodableValues(t *testing.T) {
	for _, value := range []string{"4000", "0", "-1", "4000.5", "1e30", "true", "[1h]", "{}"} {
		for _, fields := range []string{"validLifetime: %s", "ddnsTtl: %s", "optionData: [{code: 26, data: %s}]"} {
			spec := "{subnet: 10.64.3.0/24, " + fmt.Sprintf(fields, value) + "}"
			if err := kube.Create(t.Context(), subnet(t, spec), client.DryRunAll); !apierrors.IsInvalid(err) {
				t.Errorf("%s: want it rejected as invalid, got %v", spec, err)
			}
		}
	}
}

func TestKeaSubnetTimes(t *testing.T) {
	between := func(field string) string {
		return field + " must be from 1s to 4294967295s, in whole hours (h), minutes (m) or seconds (s): for example, write 4000s instead of 4000, and 24h instead of 1d"
	}
	valid := between("validLifetime")
	cases := map[string]check{
		"Usual":    {reason: "A lifetime in hours is accepted.", object: `validLifetime: 1h`},
		"Units":    {reason: "A lifetime with several units, as Go formats it, is accepted.", object: `validLifetime: 1h6m40s`},
		"Smallest": {reason: "The minimum lifetime of 1s is accepted.", object: `validLifetime: 1s`},
		"Infinite": {
			reason: "Kea's value for a lease that never expires is accepted.",
			object: `validLifetime: 4294967295s, maxValidLifetime: 4294967295s`,
		},
		"InfiniteByGo":  {reason: "Go writes the infinite lifetime in hours.", object: `validLifetime: 1193046h28m15s`},
		"AboveInfinite": {reason: "Kea would truncate the value to 0.", object: `validLifetime: 4294967296s`, want: valid},
		"TooLong":       {reason: "The value exceeds the range of Go's durations.", object: `validLifetime: 99999999999s`, want: valid},
		"Zero": {
			reason: "A lifetime of 0s is rejected, because leases would expire immediately.",
			object: `validLifetime: 0s`,
			want:   valid,
		},
		"Negative": {reason: "A negative lifetime is rejected.", object: `validLifetime: -1h`, want: valid},
		"Fraction": {reason: "A lifetime must be a whole number of seconds.", object: `validLifetime: 1500ms`, want: valid},
		"NoUnit":   {reason: "A lifetime without a unit is rejected.", object: `validLifetime: "3600"`, want: valid},
		"Number": {
			reason: "A number of seconds, as in Kea's configuration, is rejected, because the Go type cannot decode it.",
			object: `validLifetime: 4000`,
			want:   valid,
		},
		"Days": {reason: "The Go type cannot decode days.", object: `validLifetime: 1d`, want: valid},
		"NumberBetween": {
			reason: "A number causes no additional error from the rules that compare durations.",
			object: `minValidLifetime: 1h, validLifetime: 4000, maxValidLifetime: 2h, renewTimer: 5m`,
			want:   valid,
		},
		"MinNumber": {
			reason: "A number is rejected as minValidLifetime.",
			object: `minValidLifetime: 4000`,
			want:   between("minValidLifetime"),
		},
		"MaxNumber": {
			reason: "A number is rejected as maxValidLifetime.",
			object: `maxValidLifetime: 4000`,
			want:   between("maxValidLifetime"),
		},
		"RenewNumber":  {reason: "A number is rejected as renewTimer.", object: `renewTimer: 4000`, want: between("renewTimer")},
		"RebindNumber": {reason: "A number is rejected as rebindTimer.", object: `rebindTimer: 4000`, want: between("rebindTimer")},
		"TTLNumber":    {reason: "A number is rejected as ddnsTtl.", object: `ddnsTtl: 4000`, want: between("ddnsTtl")},
		"TTLMinNumber": {reason: "A number is rejected as ddnsTtlMin.", object: `ddnsTtlMin: 4000`, want: between("ddnsTtlMin")},
		"TTLMaxNumber": {reason: "A number is rejected as ddnsTtlMax.", object: `ddnsTtlMax: 4000`, want: between("ddnsTtlMax")},
		"TTLOrder": {
			reason: "A ddnsTtlMin above ddnsTtlMax is rejected, as in Kea.",
			object: `ddnsTtlMin: 2h, ddnsTtlMax: 1h`,
			want:   "ddnsTtlMin must not exceed ddnsTtlMax",
		},
		"TTLAndLimit": {
			reason: "ddnsTtl combined with ddnsTtlMax is rejected, as in Kea.",
			object: `ddnsTtl: 2h, ddnsTtlMax: 3h`,
			want:   "ddnsTtl cannot be combined",
		},
		"Empty": {reason: "An empty validLifetime is rejected.", object: `validLifetime: ""`, want: valid},
		"Min": {
			reason: "A minValidLifetime of 0s is rejected.",
			object: `minValidLifetime: 0s`,
			want:   between("minValidLifetime"),
		},
		"Max": {
			reason: "A maxValidLifetime of 0s is rejected.",
			object: `maxValidLifetime: 0s`,
			want:   between("maxValidLifetime"),
		},
		"Renew":  {reason: "A renewTimer of 0s is rejected.", object: `renewTimer: 0s`, want: between("renewTimer")},
		"Rebind": {reason: "A rebindTimer of 0s is rejected.", object: `rebindTimer: 0s`, want: between("rebindTimer")},
		"Order": {
			reason: "Lifetimes and timers in the required order are accepted.",
			object: `minValidLifetime: 30m, validLifetime: 1h, maxValidLifetime: 2h, renewTimer: 1800s, rebindTimer: 50m`,
		},
		"Equal": {
			reason: "The minimum, default and maximum lifetimes may be equal.",
			object: `minValidLifetime: 1h, validLifetime: 60m, maxValidLifetime: 3600s`,
		},
		"MinOverValid": {
			reason: "A minValidLifetime above validLifetime is rejected, as in Kea.",
			object: `minValidLifetime: 61m, validLifetime: 1h`,
			want:   wantLifetimes,
		},
		"ValidOverMax": {
			reason: "A validLifetime above maxValidLifetime is rejected, as in Kea.",
			object: `validLifetime: 61m, maxValidLifetime: 1h`,
			want:   wantLifetimes,
		},
		"MinOverMax": {
			reason: "A minValidLifetime above maxValidLifetime is rejected, as in Kea.",
			object: `minValidLifetime: 61m, maxValidLifetime: 1h`,
			want:   wantLifetimes,
		},
		"RenewOver":  {reason: "Kea would not send renewTimer.", object: `renewTimer: 51m, rebindTimer: 50m`, want: wantTimers},
		"RebindOver": {reason: "Kea would not send rebindTimer.", object: `rebindTimer: 61m, validLifetime: 1h`, want: wantTimers},
		"OnlyOneBadOne": {
			reason: "A malformed duration causes no additional error about the order of lifetimes.",
			object: `minValidLifetime: 1h, validLifetime: x, maxValidLifetime: 2h`,
			want:   valid,
		},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) { try(t, subnet(t, "{subnet: 10.64.3.0/24, "+c.object+"}"), c) })
	}
}

func TestKeaSubnetOtherFields(t *testing.T) {
	classes := func(n int) string {
		return "[" + strings.Repeat("a"+strings.Repeat("b", 127)+", ", n) + "]"
	}
	var pools strings.Builder
	for i := range 32 {
		fmt.Fprintf(&pools, "{first: 10.64.%d.100, last: 10.64.%d.200, clientClasses: %s, evaluateAdditionalClasses: %s, optionData: [%s]}, ",
			100+i, 100+i, classes(16), classes(16), strings.Repeat("{code: 224, csvFormat: false, data: "+strings.Repeat("ab", 255)+"}, ", 16))
	}
	cases := map[string]check{
		"Everything": {
			reason: "A KeaSubnet that combines many optional fields is accepted.",
			object: `
			subnetId: 169083008, pools: [{first: 10.64.3.100, last: 10.64.3.200, clientClasses: [gold], evaluateAdditionalClasses: [pxe]}],
			optionData: [{name: routers, data: 10.64.0.1}], relay: {ipAddresses: [10.0.0.1]}, clientClasses: [gold], evaluateAdditionalClasses: [pxe],
			minValidLifetime: 30m, validLifetime: 1h, maxValidLifetime: 2h, renewTimer: 30m, rebindTimer: 50m,
			nextServer: 10.0.0.5, serverHostname: boot.example.com, bootFileName: pxelinux.0,
			matchClientId: false, reservationsInSubnet: true, reservationsOutOfPool: false, reservationsGlobal: false,
			sharedNetworkName: floor1, haServerName: kea1, interface: eth1, authoritative: true, comment: "Büro, 1. Stock",
			ddnsSendUpdates: true, ddnsOverrideNoUpdate: true, ddnsOverrideClientUpdate: true, ddnsUpdateOnRenew: true,
			ddnsReplaceClientName: when-present, ddnsGeneratedPrefix: host, ddnsQualifyingSuffix: büro.example.com.,
			ddnsConflictResolutionMode: no-check-with-dhcid, ddnsTtlPercent: 0.5, ddnsTtlMin: 10m, ddnsTtlMax: 1h`,
		},
		"EmptyStrings": {
			reason: "Empty strings are accepted, because they remove a setting or override an inherited value.",
			object: `interface: "", comment: "", ddnsGeneratedPrefix: "", ddnsQualifyingSuffix: ""`,
		},
		"Interface": {
			reason: "Only interfaces-config accepts an address.",
			object: `interface: eth1/10.0.0.1`,
			want:   "interface must be an interface name",
		},
		"ConflictMode": {
			reason: "Kea's command accepts any text, but Kea would not start with it.",
			object: `ddnsConflictResolutionMode: none`,
			want:   "supported values",
		},
		"Suffix": {
			reason: "A ddnsQualifyingSuffix with an empty label is rejected.",
			object: `ddnsQualifyingSuffix: example..com`,
			want:   "ddnsQualifyingSuffix must be a domain name",
		},
		"GeneratedPrefix": {
			reason: "A ddnsGeneratedPrefix with a space is rejected, because the prefix is part of a DNS label.",
			object: `ddnsGeneratedPrefix: my host`,
			want:   "ddnsGeneratedPrefix must be",
		},
		"TinyPercent": {
			reason: "A ddnsTtlPercent of 0.00001 is rejected, because Kea would return 1e-05.0, which is not JSON.",
			object: `ddnsTtlPercent: 0.00001`,
			want:   "greater than or equal to 0.001",
		},
		"OptionNumber": {
			reason: "The Go type cannot decode a number.",
			object: `optionData: [{name: interface-mtu, data: 9000}]`,
			want:   wantOptionString,
		},
		"PoolOptionNumber": {
			reason: "The data of a pool option must be a string.",
			object: `pools: [{pool: 10.64.3.0/25, optionData: [{code: 224, csvFormat: false, data: 9000}]}]`,
			want:   wantOptionString,
		},
		"PoolOptionHex": {
			reason: "With csvFormat: false, unquoted text is rejected as the data of a pool option.",
			object: `pools: [{pool: 10.64.3.0/25, optionData: [{code: 224, csvFormat: false, data: xyz}]}]`,
			want:   wantOptionHex,
		},
		"Most": {
			reason: "32 pools with 16 options and 32 classes each stay within the CEL cost budget.",
			object: `pools: [` + pools.String() + `]`,
		},
		"RouterOutside": {reason: "A router outside the subnet is accepted.", object: `optionData: [{name: routers, data: 10.0.0.1}]`},
		"Option": {
			reason: "A subnet option without a name or a code is rejected.",
			object: `optionData: [{data: 10.0.0.1}]`,
			want:   wantOption,
		},
		"Class": {
			reason: "A name in clientClasses must not contain a comma.",
			object: `clientClasses: ["a,b"]`,
			want:   wantClassName,
		},
		"MoreClass": {
			reason: "A name in evaluateAdditionalClasses must not contain a comma.",
			object: `evaluateAdditionalClasses: ["a,b"]`,
			want:   wantClassName,
		},
		"PoolClass": {
			reason: "A name in a pool's clientClasses must not contain a comma.",
			object: `pools: [{first: 10.64.3.100, last: 10.64.3.200, clientClasses: ["a,b"]}]`,
			want:   wantClassName,
		},
		"PoolMoreClass": {
			reason: "A name in a pool's evaluateAdditionalClasses must not contain a comma.",
			object: `pools: [{first: 10.64.3.100, last: 10.64.3.200, evaluateAdditionalClasses: ["a,b"]}]`,
			want:   wantClassName,
		},
		"NextServer": {
			reason: "A hostname as nextServer is rejected, because the siaddr field contains an IPv4 address.",
			object: `nextServer: boot.example.com`,
			want:   wantServer,
		},
		"ServerHostname": {
			reason: "A serverHostname of 64 bytes is rejected, as in Kea.",
			object: `serverHostname: "` + strings.Repeat("é", 32) + `"`,
			want:   wantServerBytes,
		},
		"ServerHostnameEnd": {
			reason: "A serverHostname with a trailing newline is rejected.",
			object: `serverHostname: "a\n"`,
			want:   wantServerNoCtrl,
		},
		"BootFileName": {
			reason: "A bootFileName of 128 bytes is rejected, because the file field needs a null terminator.",
			object: `bootFileName: "` + strings.Repeat("é", 64) + `"`,
			want:   wantFileBytes,
		},
		"BootFileNameEnd": {
			reason: "A bootFileName with a trailing newline is rejected.",
			object: `bootFileName: "a\n"`,
			want:   wantFileControl,
		},
		"Relay": {
			reason: "DHCPv4 relays have IPv4 addresses.",
			object: `relay: {ipAddresses: ["2001:db8::1"]}`,
			want:   wantRelay,
		},
		"RelayTwice": {
			reason: "A duplicate relay address is rejected, as in Kea.",
			object: `relay: {ipAddresses: [10.0.0.1, 10.0.0.1]}`,
			want:   `Duplicate value: "10.0.0.1"`,
		},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) { try(t, subnet(t, "{subnet: 10.64.0.0/16, "+c.object+"}"), c) })
	}
}
