// SPDX-License-Identifier: Apache-2.0

package expand

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/vitistack/provider-kea/internal/kea/keatest"
	"github.com/vitistack/provider-kea/internal/servers"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// TestSubnetStateAfterEmptyStart checks that no subnet is missing while kea-dhcp6 may still get its configuration.
// A machine that has moved to a network without a subnet would lose its KeaReservation6.
func TestSubnetStateAfterEmptyStart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		k := keatest.NewOffline(t, keatest.Options{DHCPv6: true, Subnets: []keatest.SubnetConfig{}})
		set, err := servers.New(servers.Config{
			Storage:  servers.StorageAuto,
			Interval: 30 * time.Second,
			Cluster:  "c1",
			Servers:  []servers.ServerConfig{{Name: "kea1", Kea: k.ClientConfig()}},
		})
		if err != nil {
			t.Fatal(err)
		}
		go set.Run(t.Context())
		at := &Target{Subnet: "2001:db8:123::/64"}

		time.Sleep(mirror.SubnetGrace - time.Second)
		if got := SubnetStateOf(set, at); got != SubnetUnknown {
			t.Errorf("the state is %d in the first minute, want SubnetUnknown", got)
		}
		time.Sleep(2 * time.Second)
		if got := SubnetStateOf(set, at); got != SubnetMissing {
			t.Errorf("the state is %d after the first minute, want SubnetMissing", got)
		}
	})
}
