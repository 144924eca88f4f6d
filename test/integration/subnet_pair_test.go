// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// newRelayedPair starts a pair whose servers answer the devices behind a relay.
func newRelayedPair(t *testing.T, mode string) (*pair, *testenv.Relay) {
	t.Helper()
	relay := testenv.NewRelay(t, 2)
	var options [2]testenv.KeaOptions
	for i := range options {
		options[i] = testenv.KeaOptions{Subnets: []testenv.Subnet{testenv.DefaultSubnet()}}
		relay.Configure(i, &options[i])
	}
	return newPairInMode(t, &shared.environment, mode, options[0], options[1]), relay
}

// devices simulates DHCP clients that request and renew leases until stop is called.
type devices struct {
	relay *testenv.Relay
	stop  func()

	mu sync.Mutex // guards the following fields
	// addresses and renewals contain each device's address and its number of renewals.
	addresses map[string]netip.Addr
	renewals  map[string]int
	naks      int
}

// startDevices starts DHCP clients in 10.64.3.0/24.
func startDevices(t *testing.T, relay *testenv.Relay, hws ...string) *devices {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	var asking sync.WaitGroup
	d := &devices{
		relay:     relay,
		addresses: map[string]netip.Addr{},
		renewals:  map[string]int{},
		stop: func() {
			cancel()
			asking.Wait()
		},
	}
	t.Cleanup(d.stop)
	for _, hw := range hws {
		asking.Go(func() {
			turns := time.NewTicker(200 * time.Millisecond) // Each device has its own ticker.
			defer turns.Stop()
			for ctx.Err() == nil {
				d.requestOrRenewLease(hw)
				select {
				case <-ctx.Done():
				case <-turns.C:
				}
			}
		})
	}
	return d
}

// requestOrRenewLease renews a device's lease, or requests a lease if the device has none.
func (d *devices) requestOrRenewLease(hw string) {
	const patience = time.Second // A device retries after this time.
	d.mu.Lock()
	has, leased := d.addresses[hw]
	d.mu.Unlock()
	var err error
	if leased {
		err = d.relay.Renew(hw, has, patience)
	} else {
		has, err = d.relay.Lease(hw, addr("10.64.3.1"), patience)
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	switch {
	case errors.Is(err, testenv.ErrNAK):
		d.naks++
		delete(d.addresses, hw)
	case err == nil && leased:
		d.renewals[hw]++
	case err == nil:
		d.addresses[hw] = has
	}
}

// awaitRenewedLeases waits until each device has a distinct address that a function accepts, and has renewed
// its lease since the call.
func (d *devices) awaitRenewedLeases(t *testing.T, hws []string, accepts func(hw string, a netip.Addr) bool) {
	t.Helper()
	d.mu.Lock()
	clear(d.renewals)
	d.mu.Unlock()
	testenv.Eventually(t, "all devices to have and renew their leases", func(context.Context) error {
		d.mu.Lock()
		defer d.mu.Unlock()
		holder := map[netip.Addr]string{}
		for _, hw := range hws {
			has, leased := d.addresses[hw]
			if !leased || !accepts(hw, has) || d.renewals[hw] == 0 {
				return fmt.Errorf("%s has %s, renewed %d times", hw, has, d.renewals[hw])
			}
			if holder[has] != "" {
				return fmt.Errorf("%s and %s have %s", hw, holder[has], has)
			}
			holder[has] = hw
		}
		return nil
	})
}

// getLeaseConflicts returns the log lines about lease updates that one server has rejected. Such conflicts
// make the servers terminate high availability.
func (p *pair) getLeaseConflicts() (out []string) {
	for _, m := range p.getMembers() {
		for line := range strings.Lines(m.Log()) {
			if strings.Contains(line, "HA_LEASE_UPDATE_CONFLICT") || strings.Contains(line, "HA_TERMINATED") {
				out = append(out, m.name+": "+line)
			}
		}
	}
	return out
}

// expectNoLeaseConflicts fails the test if a server has rejected a lease update of its partner.
func (p *pair) expectNoLeaseConflicts() {
	p.t.Helper()
	for _, line := range p.getLeaseConflicts() {
		p.t.Error(line)
	}
}

// useDefaultHeartbeatDelay gives a stopped server Kea's default heartbeat-delay. After a restart, the server
// then waits about ten seconds for its partner. With the shorter delay of other tests, it may serve before a
// busy provider has read it.
func (m *member) useDefaultHeartbeatDelay() {
	m.t.Helper()
	b, err := os.ReadFile(m.Config)
	if err != nil {
		m.t.Fatal(err)
	}
	delay := regexp.MustCompile(`"heartbeat-delay": [0-9]+,`)
	if !delay.Match(b) {
		m.t.Fatal("the configuration has no heartbeat-delay")
	}
	b = delay.ReplaceAll(b, nil)
	if err := os.WriteFile(m.Config, b, 0o600); err != nil {
		m.t.Fatal(err)
	}
}

// TestSubnetPair creates a subnet and its reservations together while devices send requests continuously. All
// devices must be served, and neither server may reject a lease of its partner. Both servers then restart
// with files that lack the subnet, which must be restored before any device loses its address. Finally, the
// subnet is deleted while the requests continue.
func TestSubnetPair(t *testing.T) {
	t.Parallel()
	for _, mode := range []string{testenv.HotStandby, testenv.LoadBalancing} {
		t.Run(mode, func(t *testing.T) {
			t.Parallel()
			p, relay := newRelayedPair(t, mode)
			var hws []string
			reserved := map[string]netip.Addr{}
			for n := range 20 {
				hws = append(hws, macOf(n))
				if n < 10 {
					reserved[macOf(n)] = addr(fmt.Sprintf("10.64.3.%d", 10+n))
				}
			}
			d := startDevices(t, relay, hws...)
			n := p.newSubnet("web", v1alpha1.KeaSubnetParameters{Pools: []v1alpha1.SubnetPool{{First: "10.64.3.100", Last: "10.64.3.200"}}})
			p.createObject(n)
			var machines []*v1alpha1.KeaReservation
			for hw := range reserved {
				machines = append(machines, p.newReservation("vm"+hw[15:], reservationParams{
					HWAddress: hw,
					Subnet:    "10.64.3.0/24",
					IPAddress: reserved[hw].String(),
				}))
				p.createObject(machines[len(machines)-1])
			}
			p.awaitConditions(n, readyOnAllServers...)
			for _, m := range machines {
				p.awaitConditions(m, readyOnAllServers...)
			}
			isExpectedAddress := func(hw string, a netip.Addr) bool {
				if own, isReserved := reserved[hw]; isReserved {
					return a == own
				}
				return a.Compare(addr("10.64.3.100")) >= 0
			}
			d.awaitRenewedLeases(t, hws, isExpectedAddress)
			p.expectNoLeaseConflicts()

			d.mu.Lock()
			d.naks = 0
			d.mu.Unlock()
			p.kea1.Stop()
			p.kea2.Stop()
			p.kea1.useDefaultHeartbeatDelay()
			p.kea2.useDefaultHeartbeatDelay()
			p.kea1.Start(t)
			p.kea2.Start(t)
			for _, m := range p.getMembers() {
				awaitSubnetInKea(t, m.keaClient, derivedSubnetID)
			}
			d.awaitRenewedLeases(t, hws, isExpectedAddress)
			d.mu.Lock()
			expectEqual(t, "the number of devices that lost their address", d.naks, 0)
			d.mu.Unlock()

			for _, m := range machines {
				p.deleteObject(m)
			}
			p.updateObject(n, func(n *v1alpha1.KeaSubnet) {
				metav1.SetMetaDataAnnotation(&n.ObjectMeta, v1alpha1.AnnotationKeyConfirmRemovals, "true")
			})
			p.deleteObjectAndWait(n)
			d.stop()
			p.expectNoLeaseConflicts()

			one := kea.SubnetConfig{
				ID:     derivedSubnetID,
				Prefix: netip.MustParsePrefix("10.64.3.0/24"),
				Pools:  []kea.PoolConfig{{Range: kea.Pool{First: addr("10.64.3.100"), Last: addr("10.64.3.200")}}},
			}
			if err := p.kea1.keaClient.AddSubnet(t.Context(), one); err != nil {
				t.Fatal(err)
			}
			next := len(hws)
			testenv.Eventually(t, "a refusal where one server alone has the subnet, without which this test would see nothing", func(context.Context) error {
				next++
				has, err := relay.Lease(macOf(next), addr("10.64.3.1"), time.Second)
				if len(p.getLeaseConflicts()) == 0 {
					return errors.Join(err, fmt.Errorf("there is none: a new device gets %s", has))
				}
				return nil
			})
		})
	}
}

// TestSubnetAdoptedByPair adopts a subnet that exists on only one server of a load-balancing pair, as
// kea-operator leaves it. Each server must get half of the pool, although the spec names no pool, and no
// address may be leased to two devices.
func TestSubnetAdoptedByPair(t *testing.T) {
	t.Parallel()
	p, relay := newRelayedPair(t, testenv.LoadBalancing)
	p.sendCommand("subnet4-add", jsonObject{"subnet4": []jsonObject{{
		"id":     7,
		"subnet": "10.64.3.0/24",
		"pools":  []jsonObject{{"pool": "10.64.3.4 - 10.64.3.254", "pool-id": 1}},
	}}})
	n := named(p.newSubnet("web", v1alpha1.KeaSubnetParameters{}))
	p.createObject(n)
	p.awaitConditions(n, readyOnAllServers...)
	for _, m := range p.getMembers() {
		if has, err := m.keaClient.SubnetConfig(t.Context(), 7); err != nil || len(has.Pools) != 2 {
			t.Errorf("%s has the pools %v, want two: %v", m.name, has.Pools, err)
		}
	}
	var hws []string
	for i := range 20 {
		hws = append(hws, macOf(i))
	}
	startDevices(t, relay, hws...).awaitRenewedLeases(t, hws, func(string, netip.Addr) bool { return true })
	p.expectNoLeaseConflicts()
}

// TestSubnetWithoutPartner makes one server of a pair unreachable for the provider. While the partners still
// cooperate, the provider writes nothing and reports why. Once the reachable server serves alone, it gets new
// subnets immediately. The other server gets them when it returns, without polling.
func TestSubnetWithoutPartner(t *testing.T) {
	t.Parallel()
	p, relay := newRelayedPair(t, testenv.HotStandby)
	proxy := newCuttableProxy(t, p.kea2.Kea)
	p.updateObject(p.newConfig(), func(c *v1alpha1.ClusterProviderConfig) { c.Spec.Servers[1].URL = proxy.URL })
	p.awaitConditions(p.newConfig(), isHealthy)

	proxy.cut.Store(true)
	p.awaitConditions(p.newConfig(), isReady, condition{Type: "Healthy", Status: corev1.ConditionFalse, Message: "kea2"})
	n := p.newSubnet("web", v1alpha1.KeaSubnetParameters{Pools: []v1alpha1.SubnetPool{{First: "10.64.3.100", Last: "10.64.3.200"}}})
	p.createObject(n)
	p.awaitConditions(n, condition{
		Type:    xpv2.TypeReady,
		Status:  corev1.ConditionFalse,
		Reason:  v1alpha1.ReasonAwaitingServer,
		Message: "server kea2 cannot be reached",
	})
	awaitNoSubnetInKea(t, p.kea1.keaClient, derivedSubnetID)
	proxy.cut.Store(false)
	p.awaitConditions(n, readyOnAllServers...)

	// An update also waits, and the subnet keeps serving.
	proxy.cut.Store(true)
	p.awaitConditions(p.newConfig(), isReady, condition{Type: "Healthy", Status: corev1.ConditionFalse, Message: "kea2"})
	p.updateObject(n, func(n *v1alpha1.KeaSubnet) { n.Spec.ForProvider.BootFileName = new("new") })
	p.awaitConditions(n, isReady, condition{Type: xpv2.TypeSynced, Status: corev1.ConditionFalse, Message: "server kea2 cannot be reached"})
	proxy.cut.Store(false)
	p.awaitConditions(n, readyOnAllServers...)

	p.kea2.Stop()
	p.sendCommand("ha-maintenance-start", nil) // kea1 takes over from a partner that does not answer.
	d := startDevices(t, relay, macOf(1), macOf(2))
	down := p.newSubnet("db", v1alpha1.KeaSubnetParameters{Subnet: "10.64.4.0/24"})
	p.createObject(down)
	p.awaitConditions(down, readyExceptOn(p.kea2)...)
	awaitSubnetInKea(t, p.kea1.keaClient, derivedSubnetID+256)
	p.kea2.Start(t)
	awaitSubnetInKea(t, p.kea2.keaClient, derivedSubnetID+256)
	awaitSubnetInKea(t, p.kea2.keaClient, derivedSubnetID)
	p.awaitConditions(down, readyOnAllServers...)
	p.awaitSubnetIdle(down)
	d.awaitRenewedLeases(t, []string{macOf(1), macOf(2)}, func(string, netip.Addr) bool { return true })
	p.expectNoLeaseConflicts()
}
