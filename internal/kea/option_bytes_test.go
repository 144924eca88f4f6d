// SPDX-License-Identifier: Apache-2.0

package kea_test

import (
	"net/netip"
	"slices"
	"testing"

	"github.com/vitistack/provider-kea/internal/kea"
)

func TestRoutersInBytes(t *testing.T) {
	want := []netip.Addr{netip.MustParseAddr("10.0.0.1")}
	for _, data := range []string{"0A000001", "a000001", "0x0a000001", "a:0:0:1", "0a 00 00 01"} {
		got := kea.RoutingOf([]kea.OptionData{{Name: "routers", Data: data, CSVFormat: new(false)}}).Routers()
		if !slices.Equal(got, want) {
			t.Errorf("%s: got %v, want %v", data, got, want)
		}
	}
}
