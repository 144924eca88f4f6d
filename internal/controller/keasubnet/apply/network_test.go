// SPDX-License-Identifier: Apache-2.0

package apply_test

import (
	"net/netip"
	"slices"
	"testing"
	"testing/synctest"

	"github.com/vitistack/provider-kea/internal/controller/keasubnet/apply"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/keatest"
)

// TestRestoreIntoNetworks checks that a restored subnet rejoins its shared network, even if another
// restored subnet's shared network no longer exists.
func TestRestoreIntoNetworks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p, stop := newPair(t, hotStandby)
		defer stop()
		there := keatest.Subnet(1, "10.123.0.0/24")
		there.SharedNetwork = "lan"
		p.keas[0].SetSubnets(there)
		for id, network := range map[uint32]string{5: "gone", 6: "lan"} {
			config := kea.SubnetConfig{ID: id, Prefix: netip.PrefixFrom(netip.AddrFrom4([4]byte{10, byte(id), 0, 0}), 24)}
			apply.KeepSubnet(p.set.All()[0], config, network)
		}
		p.advance(2 * interval)
		client, err := kea.NewClient(p.keas[0].ClientConfig())
		if err != nil {
			t.Fatal(err)
		}
		defer client.Close()
		got, err := client.Subnets(t.Context())
		want := kea.Subnet{ID: 6, Prefix: netip.MustParsePrefix("10.6.0.0/24"), SharedNetwork: "lan"}
		if err != nil || len(got) != 3 || !slices.Contains(got, want) {
			t.Errorf("the server has %v, want %v in it: %v", got, want, err)
		}
	})
}
