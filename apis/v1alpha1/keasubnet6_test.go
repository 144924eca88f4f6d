// SPDX-License-Identifier: Apache-2.0

package v1alpha1_test

import (
	"strings"
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
)

func TestKeaSubnet6Update(t *testing.T) {
	cases := map[string]check{
		"Wider":     {reason: "subnet may be widened.", object: "2001:db8:66::/48"},
		"Narrower":  {reason: "subnet may be narrowed.", object: "2001:db8:66:1::/64"},
		"Elsewhere": {reason: "subnet cannot name another network.", object: "2001:db8:66:2::/63", want: wantNestedPrefix + "6"},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			u := fromYAML(t, v1alpha1.KeaSubnet6Kind, `forProvider: {subnet: "2001:db8:66::/63"}`)
			create(t, u)
			setSpec(t, u, `forProvider: {subnet: "`+c.object+`"}`)
			checkResponse(t, kube.Update(t.Context(), u, client.DryRunAll), c)
		})
	}
}

func TestKeaSubnet6(t *testing.T) {
	const (
		lab        = `subnet: "2001:db8:66::/64", `
		wantPrefix = "subnet must be a global or unique local IPv6 prefix in CIDR notation, such as 2001:db8:66::/64: for IPv4, use a KeaSubnet"
		wantPool   = "pool must be an IPv6 prefix such as 2001:db8:66:0:1::/80, or a range such as 2001:db8:66::1000 - 2001:db8:66::ffff"
	)
	cases := map[string]check{
		"UniqueLocal": {reason: "Any spelling and host bits are accepted.", object: `subnet: "FD00:0:0:1::7/64"`},
		"IPv4": {
			reason: "An IPv4 prefix causes no additional error for its pool.",
			object: `subnet: 10.0.0.0/24, pools: [{pool: "2001:db8::/80"}]`,
			want:   wantPrefix,
		},
		"LinkLocal": {reason: "A link-local prefix is rejected, although Kea would accept it.", object: `subnet: "fe80::/64"`, want: wantPrefix},
		"Multicast": {reason: "A multicast prefix is rejected, although Kea would accept it.", object: `subnet: "ff02::/64"`, want: wantPrefix},
		"Pools": {
			reason: "A pool is a prefix or a range.",
			object: lab + `pools: [{pool: "2001:db8:66:0:1::/80"}, {pool: "2001:db8:66::1 - 2001:DB8:66::ff"}]`,
		},
		"MostPools": {
			reason: "32 pools stay within the CEL cost budget.",
			object: lab + "pools: [" + strings.Repeat(`{pool: "2001:db8:66::1-2001:db8:66::ff"},`, 32) + "]",
		},
		"PoolAddress": {reason: "A single address is rejected as a pool.", object: lab + `pools: [{pool: "2001:db8:66::1"}]`, want: wantPool},
		"PoolIPv4":    {reason: "An IPv4 pool is rejected.", object: lab + `pools: [{pool: 10.0.0.0/24}]`, want: wantPool},
		"PoolWider": {
			reason: "A pool must not be wider than the subnet.",
			object: lab + `pools: [{pool: "2001:db8:66::/48"}]`,
			want:   wantInSubnet,
		},
		"RangeOutside": {
			reason: "A range must end inside the subnet.",
			object: lab + `pools: [{pool: "2001:db8:66::1-2001:db8:67::1"}]`,
			want:   wantInSubnet,
		},
		"Preferred": {reason: "The lifetimes may be equal.", object: lab + `preferredLifetime: 60m, validLifetime: 1h`},
		"PreferredTooLong": {
			reason: "Kea would ignore the preferred lifetime.",
			object: lab + `preferredLifetime: 2h, validLifetime: 1h`,
			want:   "preferredLifetime must not exceed validLifetime, for example 45m and 1h",
		},
		"Timers": {reason: "Kea would send a timer beyond the lease.", object: lab + `renewTimer: 2h, validLifetime: 1h`, want: wantTimers},
		"Relay": {
			reason: "An IPv4 relay is rejected.",
			object: lab + `relay: {ipAddresses: [10.0.0.1]}`,
			want:   "a relay address must be an IPv6 address, such as 2001:db8::1",
		},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) { try(t, fromYAML(t, v1alpha1.KeaSubnet6Kind, "forProvider: {"+c.object+"}"), c) })
	}
}
