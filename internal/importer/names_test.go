// SPDX-License-Identifier: Apache-2.0

package importer

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/util/validation"
	"pgregory.net/rapid"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
)

// TestReservationName pins the names. A different name would duplicate the resources of an earlier
// import.
func TestReservationName(t *testing.T) {
	spec := v1alpha1.KeaReservationParameters{Subnet: "10.20.0.0/24", HWAddress: "00:02:12:34:56:78"}
	for hostname, want := range map[string]string{
		"":                              "host",
		"принтер":                       "host",
		"Printer_2.Example.COM.":        "printer-2",
		"--Anna's  iPhone--":            "anna-s-iphone",
		"caf\xe9":                       "caf",
		strings.Repeat("a", 99):         strings.Repeat("a", 37),
		strings.Repeat("a", 36) + "-bc": strings.Repeat("a", 36),
	} {
		if got, want := reservationName(spec, hostname), want+"-000212345678-10-20-0-0-24"; got != want {
			t.Errorf("reservationName(%q) = %q, want %q", hostname, got, want)
		}
	}
}

func TestNamesAreValid(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		spec := rapid.SampledFrom([]v1alpha1.KeaReservationParameters{
			{Subnet: "192.168.100.128/25", HWAddress: "ff:ff:ff:ff:ff:ff"},
			{SubnetID: new(int64(4294967294)), HWAddress: "00:00:00:00:00:00"},
		}).Draw(t, "spec")
		hostname := rapid.OneOf(rapid.String(), rapid.StringMatching(`[a-zA-Z0-9_ -]{20,70}`)).Draw(t, "hostname")
		if name := reservationName(spec, hostname); len(validation.IsDNS1123Label(name)) > 0 {
			t.Errorf("%q is not a valid name", name)
		}
	})
}
