// SPDX-License-Identifier: Apache-2.0

package allocation_test

import (
	"fmt"
	"net/netip"
	"testing"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers/allocation"
)

func deviceNumber(n int) kea.Identifier {
	return kea.HWAddress(fmt.Sprintf("52:54:00:00:%02x:%02x", n>>8, n&0xff))
}

func TestPick(t *testing.T) {
	const unused, expired, leased, reserved = allocation.Unused, allocation.Expired, allocation.Leased, allocation.Reserved
	cases := map[string]struct {
		// uses contains the use of each address, starting at 10.0.0.1.
		uses  []allocation.Use
		want  netip.Addr
		usage allocation.Usage
	}{
		"UnusedBeforeExpired": {uses: []allocation.Use{expired, leased, expired, unused, reserved, expired}, want: nth(4)},
		"ExpiredLast":         {uses: []allocation.Use{leased, reserved, expired, leased}, want: nth(3)},
		"Full": {
			uses:  []allocation.Use{leased, reserved, reserved},
			usage: allocation.Usage{Total: 3, Reserved: 2, Leased: 1},
		},
		"Empty": {},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			space := allocation.SpaceOf(netip.PrefixFrom(nth(0), 24), between(1, len(c.uses)))
			for n := range 50 { // Each device visits the addresses in its own order.
				got, usage := space.Pick(deviceNumber(n), func(a netip.Addr) allocation.Use { return c.uses[a.As4()[3]-1] })
				wrongUsage := !got.IsValid() && usage != c.usage // The usage is complete only if no address is free.
				if got != c.want || wrongUsage {
					t.Fatalf("device %d gets %v with the usage %+v, want %v and %+v", n, got, usage, c.want, c.usage)
				}
			}
		})
	}
}

// Independent writers rarely choose the same address, and find a free address quickly, even if one
// block of used addresses fills 95% of a /16.
func TestPickSpreads(t *testing.T) {
	const devices, lastUsed = 200, 65534 * 95 / 100
	space := allocation.SpaceOf(netip.PrefixFrom(nth(0), 16), between(1, 65534))
	chosen := map[netip.Addr]bool{}
	visits := 0
	use := func(a netip.Addr) allocation.Use {
		visits++
		if a.Compare(nth(lastUsed)) <= 0 {
			return allocation.Reserved
		}
		return allocation.Unused
	}
	for n := range devices {
		a, _ := space.Pick(deviceNumber(n), use)
		chosen[a] = true
	}
	// 200 random choices among 3,277 free addresses give 194 different addresses on average.
	if len(chosen) < 185 {
		t.Errorf("%d devices chose %d different addresses, want at least 185", devices, len(chosen))
	}
	if visits > 200*devices {
		t.Errorf("a device visits %d addresses on average, want at most 200", visits/devices)
	}
}
