// SPDX-License-Identifier: Apache-2.0

package decide_test

import (
	"net/netip"
	"testing"

	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

func TestDecideAwaitingLease(t *testing.T) {
	t.Parallel()
	noHook := func(v *decide.View) { v.Settings.LeasesKnown = false }
	const message = "00:02:12:34:56:78 has no active lease in 10.123.0.0/24"
	waiting := func(steps, servers []string) plan {
		return plan{State: decide.AwaitingLease, Message: message, Address: "none", Steps: steps, Servers: servers}
	}
	refused := func(v *decide.View) {
		want := host(none, ownedBy(me))
		v.Refusal = &mirror.Refusal{Want: *want, Message: "Kea does not like it"}
	}
	runDecide(t, map[string]decideCase{
		"NoLease": {
			reason:  "Nothing is written without an address or a lease.",
			views:   []decide.View{view("memory@kea1"), view("memory@kea2")},
			desired: desiredAt(none),
			want:    waiting(nil, []string{"kea1 AwaitingLease", "kea2 AwaitingLease"}),
		},
		"Marked": {
			reason:  "A reservation without an address is marked while it waits for a lease, so that it is deleted with its resource.",
			views:   []decide.View{view("memory@kea1"), view("memory@kea2", has(host(none)))},
			desired: desiredAt(none),
			want:    waiting([]string{"update memory@kea2 none"}, []string{"kea1 AwaitingLease", "kea2 AwaitingLease"}),
		},
		"NothingLeftToDo": {
			reason:  "A marked reservation that waits for a lease needs no write.",
			views:   []decide.View{view("memory@kea1", has(host(none, ownedBy(me))))},
			desired: desiredAt(none),
			want:    waiting(nil, []string{"kea1 AwaitingLease"}),
		},
		"Opaque": {
			reason:  "A reservation stays unmarked if the write would erase an option.",
			views:   []decide.View{view("memory@kea1", has(host(none, withOptions(opaque()))))},
			desired: desiredAt(none),
			want:    waiting(nil, []string{"kea1 AwaitingLease"}),
		},
		"Refused": {
			reason:  "A marker that Kea refused is not sent again.",
			views:   []decide.View{view("memory@kea1", has(host(none)), refused)},
			desired: desiredAt(none),
			want:    waiting(nil, []string{"kea1 AwaitingLease"}),
		},
		"LeaseOnTheOther": {
			reason:  "An address leased on one server is reserved on all servers.",
			views:   []decide.View{view("memory@kea1"), view("memory@kea2", leased(lease(ip(60), noon)))},
			desired: desiredAt(none),
			want: plan{
				State:   decide.Pending,
				Message: "the reservation is missing",
				Address: "10.123.0.60",
				Steps:   []string{"add memory@kea1 10.123.0.60", "add memory@kea2 10.123.0.60"},
				Servers: []string{"kea1 Pending", "kea2 Pending"},
			},
		},
		"HookMissing": {
			reason:  "A server that cannot list leases is reported as HookMissing, not AwaitingLease.",
			views:   []decide.View{view("memory@kea1", noHook)},
			desired: desiredAt(none),
			want: plan{
				State: decide.HookMissing,
				Message: "server kea1 does not load libdhcp_lease_cmds.so, so the lease of 00:02:12:34:56:78 cannot be looked up: " +
					"add the library to hooks-libraries, or set ipAddress",
				Address: "none",
				Servers: []string{"kea1 HookMissing"},
			},
		},
		"HookOnOneOfTwo": {
			reason:  "The resource waits for a lease if at least one server can list leases.",
			views:   []decide.View{view("memory@kea1", noHook), view("memory@kea2")},
			desired: desiredAt(none),
			want:    waiting(nil, []string{"kea1 AwaitingLease", "kea2 AwaitingLease"}),
		},
		"HookNotNeeded": {
			reason:  "An address in the spec needs no lease.",
			views:   []decide.View{view("memory@kea1", noHook)},
			desired: desiredAt(ip(50)),
			want: plan{
				State:   decide.Pending,
				Message: "the reservation is missing",
				Address: "10.123.0.50",
				Steps:   []string{"add memory@kea1 10.123.0.50"},
				Servers: []string{"kea1 Pending"},
			},
		},
	})
}

func TestDecideAddressInSubnet(t *testing.T) {
	t.Parallel()
	cases := map[string]struct {
		reason  string
		subnet  string
		address string
		want    decide.State
		message string
	}{
		"Host": {
			reason:  "A host address is reserved.",
			subnet:  "10.1.0.0/24",
			address: "10.1.0.7",
			want:    decide.Pending,
			message: "the reservation is missing",
		},
		"Outside": {
			reason:  "Kea would not use an address of another subnet.",
			subnet:  "10.1.0.0/24",
			address: "10.2.0.7",
			want:    decide.AddressNotInSubnet,
			message: "10.2.0.7 is not inside 10.1.0.0/24",
		},
		"Network": {
			reason:  "The network address is rejected.",
			subnet:  "10.1.0.0/24",
			address: "10.1.0.0",
			want:    decide.AddressNotInSubnet,
			message: "10.1.0.0 is the network address of 10.1.0.0/24",
		},
		"Broadcast": {
			reason:  "The broadcast address is rejected.",
			subnet:  "10.1.0.0/22",
			address: "10.1.3.255",
			want:    decide.AddressNotInSubnet,
			message: "10.1.3.255 is the broadcast address of 10.1.0.0/22",
		},
		"InnerZero": {
			reason:  "In a larger subnet a host can have an address that ends in 0.",
			subnet:  "10.1.0.0/22",
			address: "10.1.1.0",
			want:    decide.Pending,
			message: "the reservation is missing",
		},
		"InnerOnes": {
			reason:  "In a larger subnet a host can have an address that ends in 255.",
			subnet:  "10.1.0.0/22",
			address: "10.1.1.255",
			want:    decide.Pending,
			message: "the reservation is missing",
		},
		"Slash30": {
			reason:  "The broadcast address of a /30 is rejected.",
			subnet:  "10.1.0.0/30",
			address: "10.1.0.3",
			want:    decide.AddressNotInSubnet,
			message: "10.1.0.3 is the broadcast address of 10.1.0.0/30",
		},
		"Slash31Low": {
			reason:  "A /31 has no network address, so its first address is usable (RFC 3021).",
			subnet:  "10.1.0.0/31",
			address: "10.1.0.0",
			want:    decide.Pending,
			message: "the reservation is missing",
		},
		"Slash31High": {
			reason:  "A /31 has no broadcast address, so its last address is usable (RFC 3021).",
			subnet:  "10.1.0.0/31",
			address: "10.1.0.1",
			want:    decide.Pending,
			message: "the reservation is missing",
		},
		"Slash32": {
			reason:  "The only address of a /32 is usable.",
			subnet:  "10.1.0.9/32",
			address: "10.1.0.9",
			want:    decide.Pending,
			message: "the reservation is missing",
		},
		"Slash32Else": {
			reason:  "A /32 has one address.",
			subnet:  "10.1.0.9/32",
			address: "10.1.0.8",
			want:    decide.AddressNotInSubnet,
			message: "10.1.0.8 is not inside 10.1.0.9/32",
		},
		"Unknown": {
			reason:  "If the subnet's prefix is unknown, validating the address is left to Kea.",
			address: "10.1.0.0",
			want:    decide.Pending,
			message: "the reservation is missing",
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			v := view("memory@kea1", func(v *decide.View) { v.Subnet.Prefix = netip.Prefix{} })
			if tc.subnet != "" {
				v.Subnet.Prefix = netip.MustParsePrefix(tc.subnet)
			}
			p := decide.Decide([]decide.View{v}, desiredAt(netip.MustParseAddr(tc.address)), me)
			if p.State != tc.want || p.Message != tc.message {
				t.Errorf("%s\nDecide(...): %s %q, want %s %q", tc.reason, p.State, p.Message, tc.want, tc.message)
			}
			if blocked := tc.want != decide.Pending; blocked != (len(p.Steps) == 0) {
				t.Errorf("%s\nDecide(...): %d steps", tc.reason, len(p.Steps))
			}
		})
	}
}

func TestDecideLeaseOutsideSubnet(t *testing.T) {
	t.Parallel()
	runDecide(t, map[string]decideCase{
		"Renumbered": {
			reason:  "A leased address outside the subnet's prefix is not reserved.",
			views:   []decide.View{view("memory@kea1", leased(lease(netip.MustParseAddr("10.9.0.5"), noon))), view("memory@kea2")},
			desired: desiredAt(none),
			want: plan{
				State:   decide.AddressNotInSubnet,
				Message: "10.9.0.5 is not inside 10.123.0.0/24",
				Address: "10.9.0.5",
				Servers: []string{"kea1 AddressNotInSubnet", "kea2 Pending"},
			},
		},
	})
}

// TestLeaseElsewhere checks that a waiting device's lease in another subnet is named only to a namespace that may use that subnet.
func TestLeaseElsewhere(t *testing.T) {
	t.Parallel()
	v := view("memory@kea1") // The mirror does not have subnet 7 yet.
	v.Elsewhere = []kea.Lease{{SubnetID: 7, IPAddress: netip.MustParseAddr("10.9.0.5")}}
	for allowed, want := range map[string]string{
		"10.0.0.0/8":    " (it has a lease of 10.9.0.5 in another subnet: check the machine's VLAN and relay, or reserve it in that subnet)",
		"10.123.0.0/24": "",
	} {
		p := decide.Decide([]decide.View{v}, desiredAt(none, limit(inside(ownership.TakeAny, allowed))), me)
		if got := decide.QuoteLeaseElsewhere(p.Message); got != want || p.State != decide.AwaitingLease {
			t.Errorf("with access to %s: %s %q, want the ending %q", allowed, p.State, p.Message, want)
		}
	}
}
