// SPDX-License-Identifier: Apache-2.0

package keareservation

import (
	"net/netip"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/util/validation"
	"pgregory.net/rapid"

	"github.com/vitistack/provider-kea/internal/kea"
)

// TestReservationName pins the names. A different name would duplicate the resources of an earlier
// import.
func TestReservationName(t *testing.T) {
	key := hostKey{prefix: netip.MustParsePrefix("10.20.0.0/24"), device: kea.HWAddress("00:02:12:34:56:78")}
	for hostname, want := range map[string]string{
		"":                              "host",
		"принтер":                       "host",
		"Printer_2.Example.COM.":        "printer-2",
		"--Anna's  iPhone--":            "anna-s-iphone",
		"caf\xe9":                       "caf",
		strings.Repeat("a", 99):         strings.Repeat("a", 37),
		strings.Repeat("a", 36) + "-bc": strings.Repeat("a", 36),
	} {
		want += "-000212345678-10-20-0-0-24"
		if got := reservationName(key, hostname); got != want {
			t.Errorf("reservationName(%q) = %q, want %q", hostname, got, want)
		}
	}
	for want, key := range map[string]hostKey{
		"vm-client-id-54fe49226f760ee3-10-20-0-0-24": {prefix: key.prefix, device: kea.Identifier{Type: kea.TypeClientID, Value: "0102AA"}},
		"vm-duid-54fe49226f760ee3-id7":               {subnetID: 7, device: kea.Identifier{Type: kea.TypeDUID, Value: "01:02:aa"}},
		"vm-000212345678-2001-db8-66-64":             {prefix: netip.MustParsePrefix("2001:db8:66::/64"), device: key.device},
	} {
		if got := reservationName(key, "vm"); got != want {
			t.Errorf("reservationName(%v) = %q, want %q", key, got, want)
		}
	}
}

func TestNamesAreValid(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		key := rapid.SampledFrom([]hostKey{
			{prefix: netip.MustParsePrefix("192.168.100.128/25")},
			{prefix: netip.MustParsePrefix("ffff:ffff:ffff:ffff::/64")},
			{prefix: netip.MustParsePrefix("ffff:ffff:ffff:ffff:ffff:ffff:ffff:ff00/120")},
			{subnetID: 4294967294},
		}).Draw(t, "subnet")
		key.device = rapid.SampledFrom([]kea.Identifier{
			kea.HWAddress("ff:ff:ff:ff:ff:ff"), {Type: kea.TypeCircuitID, Value: strings.Repeat("AB", 128)},
		}).Draw(t, "device")
		hostname := rapid.OneOf(rapid.String(), rapid.StringMatching(`[a-zA-Z0-9_ -]{20,70}`)).Draw(t, "hostname")
		if name := reservationName(key, hostname); len(validation.IsDNS1123Label(name)) > 0 {
			t.Errorf("%q is not a valid name", name)
		}
	})
}
