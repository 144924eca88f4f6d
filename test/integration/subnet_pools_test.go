// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// relayedOptions returns the options of the n-th Kea behind a relay.
func relayedOptions(relay *testenv.Relay, n int) testenv.KeaOptions {
	o := testenv.KeaOptions{Subnets: []testenv.Subnet{testenv.DefaultSubnet()}}
	relay.Configure(n, &o)
	return o
}

// poolUpTo returns the settings of a subnet whose pool starts at 10.64.3.100.
func poolUpTo(last int) subnetParams {
	return subnetParams{Pools: []v1alpha1.SubnetPool{{First: "10.64.3.100", Last: fmt.Sprintf("10.64.3.%d", last)}}}
}

// awaitPools waits until both servers have the same pools, which are given by the last bytes of their ranges.
func (p *pair) awaitPools(want string) {
	p.t.Helper()
	for _, m := range p.getMembers() {
		testenv.Eventually(p.t, "the pools "+want+" on "+m.name, func(ctx context.Context) error {
			config, err := m.keaClient.SubnetConfig(ctx, derivedSubnetID)
			var pools []string
			for _, pool := range config.Pools {
				pools = append(pools, fmt.Sprintf("%d-%d %s", pool.Range.First.As4()[3], pool.Range.Last.As4()[3], pool.ClientClasses))
			}
			if got := strings.Join(pools, ", "); got != want {
				return errors.Join(err, fmt.Errorf("the pools are %s", got))
			}
			return nil
		})
	}
}

// expectRenewals renews each lease, and fails the test if a server refuses.
func expectRenewals(t *testing.T, relay *testenv.Relay, leases map[string]netip.Addr) {
	t.Helper()
	for hw, address := range leases {
		var err error
		testenv.Eventually(t, "an answer for "+hw, func(context.Context) error {
			if err = relay.Renew(hw, address, time.Second); errors.Is(err, testenv.ErrNAK) {
				return nil
			}
			return err
		})
		if err != nil {
			t.Fatalf("%s cannot renew %s: %v", hw, address, err)
		}
	}
}

// TestBalancedPoolGrows checks that unreserved clients of a load-balancing pair keep their addresses when
// the pool grows, and when both servers and the provider restart afterwards.
func TestBalancedPoolGrows(t *testing.T) {
	t.Parallel()
	c := borrowCluster(t)
	c.startProvider()
	relay := testenv.NewRelay(t, 2)
	p := newPairInMode(t, c.environment, testenv.LoadBalancing, relayedOptions(relay, 0), relayedOptions(relay, 1))
	n := p.createSubnet("web", poolUpTo(119))
	p.awaitConditions(n, readyOnAllServers...)
	leases := map[string]netip.Addr{}
	for i := range 8 {
		leases[macOf(i)] = awaitLeaseIn(t, relay, macOf(i), "10.64.3.1")
	}

	for _, last := range []int{139, 159} {
		expectEqual(t, "the warnings of the plan", p.getPlanWarnings(t, poolUpTo(last), p.kea1.Kea, p.kea2.Kea), "")
		p.updateObject(n, func(n *v1alpha1.KeaSubnet) { n.Spec.ForProvider.Pools = poolUpTo(last).Pools })
		p.awaitConditions(n, readyOnAllServers...)
		expectRenewals(t, relay, leases)
	}
	const division = "100-109 [HA_kea1], 110-129 [HA_kea2], 130-149 [HA_kea1], 150-159 [HA_kea2]"
	p.awaitPools(division)

	c.provider.stop()
	for _, m := range p.getMembers() {
		m.Restart(t)
	}
	c.startProvider()
	p.awaitPools(division)
	for _, m := range p.getMembers() {
		m.AwaitHAState(t, testenv.LoadBalancing)
	}
	expectRenewals(t, relay, leases)

	// Only kea1 has addresses in the smaller pool, so kea2 gets half of them.
	expectContains(t, "the warnings of the plan", p.getPlanWarnings(t, poolUpTo(103), p.kea1.Kea, p.kea2.Kea), "another load-balancing server")
	p.updateObject(n, func(n *v1alpha1.KeaSubnet) { n.Spec.ForProvider.Pools = poolUpTo(103).Pools })
	p.awaitPools("100-101 [HA_kea1], 102-103 [HA_kea2]")
}
