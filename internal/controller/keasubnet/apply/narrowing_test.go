// SPDX-License-Identifier: Apache-2.0

package apply_test

import (
	"fmt"
	"net/netip"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/vitistack/provider-kea/internal/controller/keasubnet/apply"
	"github.com/vitistack/provider-kea/internal/controller/keasubnet/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/keatest"
	"github.com/vitistack/provider-kea/internal/ownership"
)

// TestContentOutsideNarrowerPrefix checks which reservations and leases keep a subnet from being narrowed.
func TestContentOutsideNarrowerPrefix(t *testing.T) {
	const subnetID = 5
	device := kea.HWAddress("00:02:12:34:56:7d")
	marker := ownership.WithMark(nil, ownership.Owner{Cluster: "c1", Resource: "web/vm"}, nil)
	addHost := func(userContext map[string]any, addresses ...string) func(*standalone) {
		return func(fx *standalone) {
			r := kea.Reservation{SubnetID: subnetID, Identifier: device, UserContext: userContext}
			for _, a := range addresses {
				r.SetAddresses(append(r.Addresses(), netip.MustParseAddr(a))...)
			}
			fx.must(fx.admin.AddReservation(fx.t.Context(), kea.TargetMemory, r))
		}
	}
	leaseOf := func(address string, lifetime time.Duration) kea.Lease {
		return kea.Lease{
			SubnetID:      subnetID,
			IPAddress:     netip.MustParseAddr(address),
			HWAddress:     device,
			CLTT:          time.Now(),
			ValidLifetime: lifetime,
		}
	}
	addLease := func(address string, lifetime time.Duration) func(*standalone) {
		return func(fx *standalone) { fx.kea.AddLease(leaseOf(address, lifetime)) }
	}
	cases := map[string]struct {
		family  kea.Family
		prepare func(*standalone)
		// unseen means that no snapshot follows prepare.
		unseen bool
		// recorded is the address that a resource restores, or "".
		recorded string
		// want is a part of the error, or "" if the subnet is narrowed.
		want string
	}{
		"LostHostInside":     {prepare: func(*standalone) {}, recorded: "10.5.0.10"},
		"LostHostOutside":    {prepare: func(*standalone) {}, recorded: "10.5.1.10", want: "has 1 reservation (web/vm) outside"},
		"HostInside":         {prepare: addHost(marker, "10.5.0.10")},
		"HostWithoutAddress": {prepare: addHost(marker)},
		"HostOutside":        {prepare: addHost(marker, "10.5.1.10"), want: "has 1 reservation (web/vm) outside"},
		"HostAtBroadcast":    {prepare: addHost(marker, "10.5.0.255"), want: "has 1 reservation (web/vm) outside"},
		"UnseenHost":         {prepare: addHost(nil, "10.5.1.10"), unseen: true, want: "has 1 unowned reservation (00:02:12:34:56:7d)"},
		"HeldHost": {
			prepare: func(fx *standalone) {
				hold := ownership.Hold{Since: time.Now(), Until: time.Now().Add(time.Hour)}
				addHost(ownership.WithHold(marker, hold), "10.5.1.10")(fx)
			},
			want: "has 1 held reservation (00:02:12:34:56:7d)",
		},
		"LeaseInside":  {prepare: addLease("10.5.0.10", time.Hour)},
		"ExpiredLease": {prepare: addLease("10.5.1.10", time.Second)},
		"UnseenLease":  {prepare: addLease("10.5.1.10", time.Hour), unseen: true, want: "has 1 active lease (10.5.1.10)"},
		"UnreadableLeases": {
			prepare: func(fx *standalone) { fx.kea.Fail(keatest.Fault{Command: "lease4-get-all", Kind: keatest.Reject}) },
			unseen:  true,
			want:    "cannot read the leases",
		},
		"SecondAddress": {
			family:  kea.DHCPv6,
			prepare: addHost(marker, "2001:db8:5::10", "2001:db8:5:1::10"),
			want:    "has 1 reservation (web/vm) outside",
		},
		"DelegatedPrefix": {
			family:  kea.DHCPv6,
			prepare: func(fx *standalone) { fx.kea.AddPrefixLease(leaseOf("2001:db8:900::", time.Hour), 56) },
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				wide := netip.MustParsePrefix([]string{kea.DHCPv4: "10.5.0.0/23", kea.DHCPv6: "2001:db8:5::/63"}[tc.family])
				narrow := netip.PrefixFrom(wide.Addr(), wide.Bits()+1)
				fx := newStandalone(t, keatest.Options{DHCPv6: tc.family == kea.DHCPv6}, false)
				desired := decide.Desired{Prefix: wide, ID: subnetID, Resource: "web/net"}
				_, err := apply.Apply(t.Context(), fx.set, desired)
				fx.must(err)
				tc.prepare(fx)
				if !tc.unseen {
					fx.advance(2 * interval)
				}

				desired.Prefix = narrow
				desired.Past.Subnet = kea.Subnet{ID: subnetID, Prefix: wide}
				if tc.recorded != "" {
					addresses := []netip.Addr{netip.MustParseAddr(tc.recorded)}
					desired.Reservations = []decide.Reservation{{Resource: "web/vm", Device: device, Addresses: addresses}}
				}
				_, err = apply.Apply(t.Context(), fx.set, desired)
				if (err == nil) != (tc.want == "") || !strings.Contains(fmt.Sprint(err), tc.want) {
					t.Errorf("Apply returned %v, want %q", err, tc.want)
				}
				got, err := fx.admin.SubnetConfig(t.Context(), subnetID)
				fx.must(err)
				if isNarrowed := got.Prefix == narrow; isNarrowed != (tc.want == "") {
					t.Errorf("Kea has %s", got.Prefix)
				}
			})
		})
	}
}

// TestNarrowingIsRolledBack changes one server of a pair after the provider has checked it, just before the write.
func TestNarrowingIsRolledBack(t *testing.T) {
	narrow := netip.PrefixFrom(prefix.Addr(), prefix.Bits()+1)
	device := kea.HWAddress("00:02:12:34:56:7d")
	addHost := func(address string) func(*keatest.Server) {
		return func(k *keatest.Server) {
			k.PutReservation(kea.TargetMemory, kea.Reservation{SubnetID: id, Identifier: device, IPAddress: netip.MustParseAddr(address)})
		}
	}
	cases := map[string]struct {
		change func(*keatest.Server)
		// want is a part of the error, or "" if the subnet stays narrow.
		want string
	}{
		"HostInside":  {change: addHost("10.64.3.10")},
		"HostOutside": {change: addHost("10.64.3.200"), want: "1 unowned reservation (00:02:12:34:56:7d)"},
		"LeaseOutside": {
			change: func(k *keatest.Server) {
				k.AddLease(kea.Lease{
					SubnetID:      id,
					IPAddress:     netip.MustParseAddr("10.64.3.200"),
					HWAddress:     device,
					CLTT:          time.Now(),
					ValidLifetime: time.Hour,
				})
			},
			want: "1 active lease (10.64.3.200)",
		},
		"UnreadableHosts": {
			change: func(k *keatest.Server) { k.Fail(keatest.Fault{Command: "reservation-get-all", Kind: keatest.Reject}) },
			want:   "cannot read the reservations",
		},
	}
	for name, tc := range cases {
		for _, mode := range []string{hotStandby, loadBalancing} {
			for server := range 2 {
				t.Run(fmt.Sprintf("%s/%s/kea%d", name, mode, server+1), func(t *testing.T) {
					synctest.Test(t, func(t *testing.T) {
						p, stop := newPair(t, mode)
						defer stop()
						p.reconcile()
						p.desired.Past.Subnet = kea.Subnet{ID: id, Prefix: prefix}
						p.desired.Prefix = narrow
						p.before = func(n int, _ string) {
							if n == server {
								p.before = nil
								tc.change(p.keas[n])
							}
						}

						p.reconcile()
						if (p.err == nil) != (tc.want == "") || !strings.Contains(fmt.Sprint(p.err), tc.want) {
							t.Errorf("Apply returned %v, want %q", p.err, tc.want)
						}
						if tc.want == "" {
							p.expectPrefix(narrow)
						} else {
							p.expectPrefix(prefix)
						}
					})
				})
			}
		}
	}
}

// expectPrefix checks the prefix that both servers have, and would get back after a restart.
func (p *pair) expectPrefix(want netip.Prefix) {
	p.t.Helper()
	for _, s := range p.set.All() {
		inKea, err := s.Client().SubnetConfig(p.t.Context(), id)
		kept, _ := apply.KeptSubnet(s, id)
		if err != nil || inKea.Prefix != want || kept.Config.Prefix != want {
			p.t.Errorf("%s has %s and would restore %s, want %s: %v", s.Name, inKea.Prefix, kept.Config.Prefix, want, err)
		}
	}
}
