// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"net/netip"
	"strings"
	"testing"

	"github.com/vitistack/provider-kea/internal/kea"
)

func TestHAServerNameWarning(t *testing.T) {
	for name, tc := range map[string]struct {
		relationships int
		names         []string // of 10.0.0.0/24, 10.1.0.0/24 and so on
		want          string
	}{
		"None":       {1, []string{"", ""}, ""},
		"All":        {1, []string{"kea1", "kea2"}, ""},
		"Standalone": {0, []string{"kea1", ""}, ""},
		"Mixed":      {1, []string{"kea1", "", ""}, "is set for 10.0.0.0/24 but not for 10.1.0.0/24, 10.2.0.0/24: after an outage"},
		"Hub":        {2, []string{"kea1", ""}, "is missing for 10.1.0.0/24: a server with several"},
	} {
		policies := map[uint32]kea.SubnetPolicy{}
		for i, name := range tc.names {
			policies[uint32(i+1)] = kea.SubnetPolicy{Prefix: netip.PrefixFrom(netip.AddrFrom4([4]byte{10, byte(i)}), 24), HAServerName: name}
		}
		got := haServerNameWarning(make([]kea.HAStatus, tc.relationships), policies)
		if !strings.Contains(got, tc.want) || (got == "") != (tc.want == "") {
			t.Errorf("%s: got %q, want %q in it", name, got, tc.want)
		}
	}
}
