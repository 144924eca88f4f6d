// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/netip"
	"net/url"
	"os"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// servingPair is a pair in a mode whose servers answer the devices behind a relay.
func servingPair(t *testing.T, mode string) (*pair, *testenv.Relay) {
	t.Helper()
	relay := testenv.NewRelay(t, 2)
	var options [2]testenv.KeaOptions
	for i := range options {
		options[i] = testenv.KeaOptions{Subnets: []testenv.Subnet{testenv.DefaultSubnet()}}
		relay.Configure(i, &options[i])
	}
	return pairOf(t, &shared.environment, mode, options[0], options[1]), relay
}

// devices ask for addresses, and renew their leases, until they are stopped.
type devices struct {
	relay *testenv.Relay
	stop  func()

	mu sync.Mutex // guards what follows
	// has is the address of each device, and renewed how often it has been renewed.
	has     map[string]netip.Addr
	renewed map[string]int
	naks    int
}

// connect has devices of 10.64.3.0/24 ask for addresses from now on.
func connect(t *testing.T, relay *testenv.Relay, hws ...string) *devices {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	var asking sync.WaitGroup
	d := &devices{
		relay:   relay,
		has:     map[string]netip.Addr{},
		renewed: map[string]int{},
		stop: func() {
			cancel()
			asking.Wait()
		},
	}
	t.Cleanup(d.stop)
	for _, hw := range hws {
		asking.Go(func() {
			turns := time.NewTicker(200 * time.Millisecond) // Each device has its times.
			defer turns.Stop()
			for ctx.Err() == nil {
				d.ask(hw)
				select {
				case <-ctx.Done():
				case <-turns.C:
				}
			}
		})
	}
	return d
}

// ask has a device do what is next: get an address, or renew the lease.
func (d *devices) ask(hw string) {
	const patience = time.Second // Then a device asks again.
	d.mu.Lock()
	has, leased := d.has[hw]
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
		delete(d.has, hw)
	case err == nil && leased:
		d.renewed[hw]++
	case err == nil:
		d.has[hw] = has
	}
}

// await waits until all devices have an address that a function accepts, and have renewed the lease since.
func (d *devices) await(t *testing.T, hws []string, accepts func(hw string, a netip.Addr) bool) {
	t.Helper()
	d.mu.Lock()
	clear(d.renewed)
	d.mu.Unlock()
	testenv.Eventually(t, "all devices to have and renew their leases", func(context.Context) error {
		d.mu.Lock()
		defer d.mu.Unlock()
		holder := map[netip.Addr]string{}
		for _, hw := range hws {
			has, leased := d.has[hw]
			if !leased || !accepts(hw, has) || d.renewed[hw] == 0 {
				return fmt.Errorf("%s has %s, renewed %d times", hw, has, d.renewed[hw])
			}
			if holder[has] != "" {
				return fmt.Errorf("%s and %s have %s", hw, holder[has], has)
			}
			holder[has] = hw
		}
		return nil
	})
}

// refusals returns what the servers' logs say of leases that one has refused to the other, after which they give up high
// availability.
func (p *pair) refusals() (out []string) {
	for _, m := range p.members() {
		for line := range strings.Lines(m.Log()) {
			if strings.Contains(line, "HA_LEASE_UPDATE_CONFLICT") || strings.Contains(line, "HA_TERMINATED") {
				out = append(out, m.name+": "+line)
			}
		}
	}
	return out
}

// checkHA fails the test if a server has refused a lease.
func (p *pair) checkHA() {
	p.t.Helper()
	for _, line := range p.refusals() {
		p.t.Error(line)
	}
}

// slowHA gives a stopped server Kea's default heartbeat-delay: after a restart, it waits for its partner for about ten
// seconds before it serves. With the delay of other tests, it may serve before a busy provider has read it.
func (m *member) slowHA() {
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

// TestSubnetPair: a subnet and its machines are applied together, while devices ask all the time. All are served, and no server
// refuses a lease of the other, after which they would give up high availability. So it is when both are restarted with files
// that lack the subnet: it is there again before they serve, and no device loses its address. The subnet is deleted while they still ask.
func TestSubnetPair(t *testing.T) {
	t.Parallel()
	for _, mode := range []string{testenv.HotStandby, testenv.LoadBalancing} {
		t.Run(mode, func(t *testing.T) {
			t.Parallel()
			p, relay := servingPair(t, mode)
			var hws []string
			reserved := map[string]netip.Addr{}
			for n := range 20 {
				hws = append(hws, macOf(n))
				if n < 10 {
					reserved[macOf(n)] = addr(fmt.Sprintf("10.64.3.%d", 10+n))
				}
			}
			d := connect(t, relay, hws...)
			n := p.network("web", v1alpha1.KeaSubnetParameters{Pools: []v1alpha1.SubnetPool{{First: "10.64.3.100", Last: "10.64.3.200"}}})
			p.create(n)
			var machines []*v1alpha1.KeaReservation
			for i := range reserved {
				machines = append(machines, p.reservation("vm"+i[15:], params{
					HWAddress: i,
					Subnet:    "10.64.3.0/24",
					IPAddress: reserved[i].String(),
				}))
				p.create(machines[len(machines)-1])
			}
			p.await(n, replicated...)
			for _, m := range machines {
				p.await(m, replicated...)
			}
			right := func(hw string, a netip.Addr) bool {
				own, isReserved := reserved[hw]
				return isReserved && a == own || !isReserved && addr("10.64.3.100").Compare(a) <= 0
			}
			d.await(t, hws, right)
			p.checkHA()

			d.mu.Lock()
			d.naks = 0
			d.mu.Unlock()
			p.kea1.Stop()
			p.kea2.Stop()
			p.kea1.slowHA()
			p.kea2.slowHA()
			p.kea1.Start(t)
			p.kea2.Start(t)
			for _, m := range p.members() {
				awaitSubnet(t, m.at, networkID, true)
			}
			d.await(t, hws, right)
			d.mu.Lock()
			equal(t, "the number of devices that lost their address", d.naks, 0)
			d.mu.Unlock()

			for _, m := range machines {
				p.delete(m)
			}
			edit(p.fixture, n, func(n *v1alpha1.KeaSubnet) {
				metav1.SetMetaDataAnnotation(&n.ObjectMeta, v1alpha1.AnnotationKeyConfirmRemovals, "true")
			})
			p.delete(n)
			p.awaitGone(n)
			d.stop()
			p.checkHA()

			one := kea.SubnetConfig{
				ID:     networkID,
				Prefix: netip.MustParsePrefix("10.64.3.0/24"),
				Pools:  []kea.PoolConfig{{Range: kea.Pool{First: addr("10.64.3.100"), Last: addr("10.64.3.200")}}},
			}
			if err := p.kea1.at.AddSubnet(t.Context(), one); err != nil {
				t.Fatal(err)
			}
			next := len(hws)
			testenv.Eventually(t, "a refusal where one server alone has the subnet, without which this test would see nothing", func(context.Context) error {
				next++
				has, err := relay.Lease(macOf(next), addr("10.64.3.1"), time.Second)
				if len(p.refusals()) == 0 {
					return errors.Join(err, fmt.Errorf("there is none: a new device gets %s", has))
				}
				return nil
			})
		})
	}
}

// TestSubnetAdoptedByPair: one of two servers that share the load has a subnet, as kea-operator leaves it. Each gets one half of
// its pool, though the spec names none, and no address goes to two devices.
func TestSubnetAdoptedByPair(t *testing.T) {
	t.Parallel()
	p, relay := servingPair(t, testenv.LoadBalancing)
	p.command("subnet4-add", object{"subnet4": []object{{
		"id":     7,
		"subnet": "10.64.3.0/24",
		"pools":  []object{{"pool": "10.64.3.4 - 10.64.3.254", "pool-id": 1}},
	}}})
	n := p.network("web", v1alpha1.KeaSubnetParameters{})
	p.create(n)
	p.await(n, replicated...)
	for _, m := range p.members() {
		if has, err := m.at.SubnetConfig(t.Context(), 7); err != nil || len(has.Pools) != 2 {
			t.Errorf("%s has the pools %v, want two: %v", m.name, has.Pools, err)
		}
	}
	var hws []string
	for i := range 20 {
		hws = append(hws, macOf(i))
	}
	connect(t, relay, hws...).await(t, hws, func(string, netip.Addr) bool { return true })
	p.checkHA()
}

// TestSubnetWithoutPartner: the provider cannot reach one server of a pair. It writes nothing as
// long as the other one works with it, and says so. Once the other server serves alone, it gets new
// subnets at once. The unavailable server gets them when it returns, without polling.
func TestSubnetWithoutPartner(t *testing.T) {
	t.Parallel()
	p, relay := servingPair(t, testenv.HotStandby)
	to, err := url.Parse(p.kea2.URL)
	if err != nil {
		t.Fatal(err)
	}
	var cut atomic.Bool
	through := httputil.NewSingleHostReverseProxy(to)
	through.ErrorHandler = func(http.ResponseWriter, *http.Request, error) { panic(http.ErrAbortHandler) }
	way := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if cut.Load() {
			panic(http.ErrAbortHandler) // It ends the connection.
		}
		through.ServeHTTP(w, r)
	}))
	t.Cleanup(way.Close)
	edit(p.fixture, p.config(), func(c *v1alpha1.ClusterProviderConfig) { c.Spec.Servers[1].URL = way.URL })
	p.await(p.config(), allServe)

	cut.Store(true)
	p.await(p.config(), someServe, is{Type: "Healthy", Status: corev1.ConditionFalse, Message: "kea2"})
	n := p.network("web", v1alpha1.KeaSubnetParameters{Pools: []v1alpha1.SubnetPool{{First: "10.64.3.100", Last: "10.64.3.200"}}})
	p.create(n)
	p.await(n, is{
		Type:    xpv2.TypeReady,
		Status:  corev1.ConditionFalse,
		Reason:  v1alpha1.ReasonAwaitingServer,
		Message: "server kea2 cannot be reached",
	})
	awaitSubnet(t, p.kea1.at, networkID, false)
	cut.Store(false)
	p.await(n, replicated...)

	// A change waits, too, while devices are served as before.
	cut.Store(true)
	p.await(p.config(), someServe, is{Type: "Healthy", Status: corev1.ConditionFalse, Message: "kea2"})
	edit(p.fixture, n, func(n *v1alpha1.KeaSubnet) { n.Spec.ForProvider.BootFileName = new("new") })
	p.await(n, isReady, is{Type: xpv2.TypeSynced, Status: corev1.ConditionFalse, Message: "server kea2 cannot be reached"})
	cut.Store(false)
	p.await(n, replicated...)

	p.kea2.Stop()
	p.command("ha-maintenance-start", nil) // kea1 gives up a partner that does not answer this.
	d := connect(t, relay, macOf(1), macOf(2))
	down := p.network("db", v1alpha1.KeaSubnetParameters{Subnet: "10.64.4.0/24"})
	p.create(down)
	p.await(down, readyWithout(p.kea2)...)
	awaitSubnet(t, p.kea1.at, networkID+256, true)
	p.kea2.Start(t)
	awaitSubnet(t, p.kea2.at, networkID+256, true)
	awaitSubnet(t, p.kea2.at, networkID, true)
	p.await(down, replicated...)
	p.checkSubnetQuiet(down)
	d.await(t, []string{macOf(1), macOf(2)}, func(string, netip.Addr) bool { return true })
	p.checkHA()
}
