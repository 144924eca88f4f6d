// SPDX-License-Identifier: Apache-2.0

package plan_test

import (
	"fmt"
	"net/netip"
	"strings"
	"testing"
	"testing/synctest"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/vitistack/provider-kea/internal/cli/plan"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/keatest"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// host6 returns a KeaReservation6 of device n in 2001:db8::/64.
func host6(name string, n int, fields string) string {
	return resource("KeaReservation6", name, fmt.Sprintf("subnet: '2001:db8::/64', hwAddress: '%s', %s", device(n), fields))
}

// newKea6 returns a kea-dhcp6 whose subnet has the same ID as that of newKea. Device n has the
// address 2001:db8::n, and owners[n-1] as its owner.
func newKea6(t *testing.T, owners ...string) *keatest.Server {
	k := keatest.NewOffline(t, keatest.Options{
		DHCPv6:  true,
		Subnets: []keatest.SubnetConfig{subnetWithFreePool("2001:db8::/64", "2001:db8::ffff")},
	})
	for i, owner := range owners {
		r := existing(i+1, "", owner)
		if mark, marked := ownership.MarkOf(r.UserContext); marked {
			mark.Kind = ownership.KindOf(kea.DHCPv6)
			r.UserContext = ownership.WithMark(nil, mark, nil)
		}
		r.IPAddress = netip.MustParseAddr(fmt.Sprint("2001:db8::", i+1))
		r.SetDelegatedPrefixes([]kea.DelegatedPrefix{{Prefix: fmt.Sprintf("2001:db8:%d::/56", i+1)}})
		k.PutReservation(kea.TargetMemory, r)
	}
	return k
}

// TestDualStack plans without a cluster. The resources of both kinds share names and devices.
func TestDualStack(t *testing.T) {
	manifests := host("same", 1, "") + host6("same", 1, "ipAddresses: ['2001:DB8:0::01']") + host6(named("adopts", device(2)), 2, "hostname: vm2") +
		host6("renamed", 3, "") + host6("new", 4, "ipAddresses: ['2001:db8::40', '2001:db8::41']") +
		host6("second-address-taken", 5, "ipAddresses: ['2001:db8::50', '2001:db8::41']") + host6("no-lease", 6, "") +
		host6("options", 7, "ipAddresses: ['2001:db8::70'], optionData: [{name: dns-servers, data: '2001:db8::53'}, {name: routers, data: x}]")
	synctest.Test(t, func(t *testing.T) {
		report := planOf(t, manifests, nil, newKea(t, "10.0.0.0/24", existing(1, "", "c1:dhcp/same")), newKea6(t, "c1:dhcp/same", "", "c1:dhcp/former-name"))
		testenv.Golden(t, "testdata/dual-stack.txt", textOf(t, report))
	})
}

func TestDHCPv6NotRead(t *testing.T) {
	for name, want := range map[string]string{"Down": "Server kea1 of kea-dhcp6 could not be read", "NotSelected": "add --kea-dhcp6-url"} {
		synctest.Test(t, func(t *testing.T) {
			keas := []*keatest.Server{newKea(t, "10.0.0.0/24")}
			if name == "Down" {
				keas = append(keas, newKea6(t))
				keas[1].Fail(keatest.Fault{Kind: keatest.Refuse})
			}
			report := planOf(t, host("a", 1, "ipAddress: 10.0.0.1")+host6("a", 1, "ipAddresses: ['2001:db8::1']"), nil, keas...)
			if text := textOf(t, report); !strings.Contains(text, want) || !strings.Contains(text, "Incomplete plan: 1 to create, 1 unknown.") {
				t.Errorf("%s: want an incomplete plan with %q, got:\n%s", name, want, text)
			}
		})
	}
}

// TestStoredAddresses6 checks that a manifest without ipAddresses keeps the stored addresses.
func TestStoredAddresses6(t *testing.T) {
	in := clusterWith(t, host6("a", 1, "ipAddresses: ['2001:db8::9']"), xpv2.Available())
	report := planOf(t, host6("a", 1, ""), in, newKea(t, "10.0.0.0/24"), newKea6(t))
	if text := textOf(t, report); report.Summary[plan.Create] != 1 || !strings.Contains(text, "2001:db8::9") {
		t.Errorf("want the stored address to be restored, got:\n%s", text)
	}
}
