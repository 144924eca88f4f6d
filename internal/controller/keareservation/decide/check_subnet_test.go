// SPDX-License-Identifier: Apache-2.0

package decide_test

import (
	"net/netip"
	"testing"

	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/kea"
)

func TestDecideSubnet(t *testing.T) {
	t.Parallel()
	other := kea.Subnet{ID: 7, Prefix: netip.MustParsePrefix("10.9.0.0/16")}
	var many []kea.Subnet
	for i := range 12 {
		many = append(many, kea.Subnet{ID: uint32(i + 1), Prefix: netip.PrefixFrom(netip.AddrFrom4([4]byte{10, byte(i), 0, 0}), 16)})
	}
	unlisted := func(v *decide.View) {
		v.SubnetFound = false
		v.Settings.SubnetsKnown = false
		v.Subnet = kea.Subnet{}
		v.Subnets = nil
	}
	runDecide(t, map[string]decideCase{
		"NotInKea": {
			reason:  "The message names the missing subnet and lists the existing subnets.",
			views:   []decide.View{view("memory@kea1", noSubnet(other))},
			desired: desiredAt(ip(50)),
			want: plan{
				State:   decide.SubnetNotFound,
				Message: "server kea1 has no 10.123.0.0/24; its subnets are: 10.9.0.0/16 (subnet-id 7)",
				Address: "10.123.0.50",
				Servers: []string{"kea1 SubnetNotFound"},
			},
		},
		"NoneAtAll": {
			reason:  "The message reports that the server has no subnets.",
			views:   []decide.View{view("memory@kea1", noSubnet())},
			desired: desiredAt(none),
			want: plan{
				State:   decide.SubnetNotFound,
				Message: "server kea1 has no 10.123.0.0/24; its subnets are: none",
				Address: "none",
				Servers: []string{"kea1 SubnetNotFound"},
			},
		},
		"Many": {
			reason:  "The message lists at most ten subnets.",
			views:   []decide.View{view("memory@kea1", noSubnet(many...))},
			desired: desiredAt(ip(50), func(i *decide.Desired) { i.Subnet = kea.SubnetRef{ID: 99} }),
			want: plan{
				State: decide.SubnetNotFound,
				Message: "server kea1 has no subnet-id 99; its subnets are: 10.0.0.0/16 (subnet-id 1), 10.1.0.0/16 (subnet-id 2), 10.2.0.0/16 (subnet-id 3), " +
					"10.3.0.0/16 (subnet-id 4), 10.4.0.0/16 (subnet-id 5), 10.5.0.0/16 (subnet-id 6), 10.6.0.0/16 (subnet-id 7), " +
					"10.7.0.0/16 (subnet-id 8), 10.8.0.0/16 (subnet-id 9), 10.9.0.0/16 (subnet-id 10) and 2 more",
				Address: "10.123.0.50",
				Servers: []string{"kea1 SubnetNotFound"},
			},
		},
		"HookMissing": {
			reason:  "A server that cannot list subnets is reported as HookMissing, not SubnetNotFound.",
			views:   []decide.View{view("memory@kea1", unlisted)},
			desired: desiredAt(ip(50)),
			want: plan{
				State: decide.HookMissing,
				Message: "server kea1 does not load libdhcp_subnet_cmds.so, so 10.123.0.0/24 cannot be looked up: " +
					"add the library to hooks-libraries, or use subnetId in a new resource",
				Address: "10.123.0.50",
				Servers: []string{"kea1 HookMissing"},
			},
		},
		"OnOneOfTwo": {
			reason:  "If only one server has the subnet, that server gets the reservation.",
			views:   []decide.View{view("memory@kea1", noSubnet(other)), view("memory@kea2")},
			desired: desiredAt(ip(50)),
			want: plan{
				State:   decide.Pending,
				Message: "the reservation is missing",
				Address: "10.123.0.50",
				Steps:   []string{"add memory@kea2 10.123.0.50"},
				Servers: []string{"kea2 Pending", "kea1 SubnetNotFound"},
			},
		},
		"OnNeitherOfTwo": {
			reason:  "If no server has the subnet, the message comes from the first server that can list subnets.",
			views:   []decide.View{view("memory@kea1", unlisted), view("memory@kea2", noSubnet(other))},
			desired: desiredAt(ip(50)),
			want: plan{
				State:   decide.SubnetNotFound,
				Message: "server kea2 has no 10.123.0.0/24; its subnets are: 10.9.0.0/16 (subnet-id 7)",
				Address: "10.123.0.50",
				Servers: []string{"kea1 HookMissing", "kea2 SubnetNotFound"},
			},
		},
		"OtherID": {
			reason: "Each server's reservation uses that server's subnet-id for the prefix.",
			views: []decide.View{
				view("memory@kea1"), view("memory@kea2", func(v *decide.View) { v.Subnet.ID = 20 }),
			},
			desired: desiredAt(ip(50)),
			want: plan{
				State:   decide.Pending,
				Message: "the reservation is missing",
				Address: "10.123.0.50",
				Steps:   []string{"add memory@kea1 10.123.0.50", "add memory@kea2 10.123.0.50"},
				Servers: []string{"kea1 Pending", "kea2 Pending"},
			},
		},
	})
}
