// SPDX-License-Identifier: Apache-2.0

package kea_test

import (
	"net/netip"
	"testing"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
	"github.com/vitistack/provider-kea/internal/testenv/relay6"
)

// kea-dhcp6 honours a reservation by hardware address exactly when the client's lease shows that
// address. The provider relies on this to choose the identifier of a DHCPv6 reservation.
func TestMACInDHCPv6(t *testing.T) {
	t.Parallel()
	var o testenv.KeaOptions
	relay := relay6.New(t, &o)
	c := newClient(t, kea.Config{URL: testenv.StartKea(t, o).URL, Family: kea.DHCPv6})
	address := netip.MustParseAddr("2001:db8:123::10")
	for _, tc := range []struct {
		name, mac string
		device    relay6.Device
		shown     bool
	}{
		{"DUID-LL", "52:54:00:00:00:01", relay6.Device{DUID: relay6.LinkLayerDUID("52:54:00:00:00:01"), IAID: 7}, true},
		{"DUID-LLT", "52:54:00:00:00:02", relay6.Device{DUID: "00:01:00:01:2a:00:00:00:52:54:00:00:00:02"}, true},
		{"DUID-EN with option 79", "52:54:00:00:00:03", relay6.Device{
			DUID:     "00:02:00:00:ab:11:03:03",
			Option79: "52:54:00:00:00:03",
		}, true},
		{"DUID-EN", "52:54:00:00:00:04", relay6.Device{DUID: "00:02:00:00:ab:11:04:04"}, false},
	} {
		address = address.Next()
		mac := kea.HWAddress(tc.mac)
		if err := c.AddReservation(t.Context(), kea.TargetMemory, kea.Reservation{SubnetID: 1, Identifier: mac, IPAddress: address}); err != nil {
			t.Fatalf("%s: %v", tc.name, err)
		}
		got, err := relay.Lease(tc.device, address, testenv.Patience)
		if err != nil || (got == address) != tc.shown {
			t.Errorf("%s: got %s, %v; want the reserved address %s: %t", tc.name, got, err, address, tc.shown)
		}
		leases, err := c.LeasesOf(t.Context(), kea.Identifier{Type: kea.TypeDUID, Value: tc.device.DUID})
		if err != nil || len(leases) != 1 {
			t.Fatalf("%s: got the leases %v, %v; want one", tc.name, leases, err)
		}
		l := leases[0]
		if l.IPAddress != got || l.IAID != tc.device.IAID {
			t.Errorf("%s: got the lease %+v; want %s with the IAID %d", tc.name, l, got, tc.device.IAID)
		}
		if l.BelongsTo(mac) != tc.shown || !l.MayBelongTo(mac) {
			t.Errorf("%s: got the lease %+v; want it to show the MAC address: %t", tc.name, l, tc.shown)
		}
	}
}
