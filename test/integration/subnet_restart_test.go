// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// forEachRestorePath runs a test once for each way of restoring a subnet: by the server's loop, and from the
// resource's status, as after a restart of the provider.
func forEachRestorePath(t *testing.T, test func(t *testing.T, fromStatus bool)) {
	t.Helper()
	for name, fromStatus := range map[string]bool{"Loop": false, "Status": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t, fromStatus)
		})
	}
}

// pauseSubnetIf pauses a KeaSubnet if forget is true, so that the servers' loops do not restore it. It
// returns the function that resumes the resource.
func pauseSubnetIf(fx *fixture, n *v1alpha1.KeaSubnet, forget bool) (resume func()) {
	if !forget {
		return func() {}
	}
	const paused = meta.AnnotationKeyReconciliationPaused
	fx.updateObject(n, func(n *v1alpha1.KeaSubnet) { metav1.SetMetaDataAnnotation(&n.ObjectMeta, paused, "true") })
	fx.awaitConditions(n, condition{Type: xpv2.TypeSynced, Status: corev1.ConditionFalse, Reason: xpv2.ReasonReconcilePaused})
	return func() { fx.updateObject(n, func(n *v1alpha1.KeaSubnet) { delete(n.Annotations, paused) }) }
}

// TestRestoreFetchesLeases checks that a primary which synchronized before its subnet was restored
// does not assign an address that the standby has leased meanwhile.
func TestRestoreFetchesLeases(t *testing.T) {
	t.Parallel()
	forEachRestorePath(t, func(t *testing.T, fromStatus bool) {
		relay := testenv.NewRelay(t, 2)
		named := testenv.DefaultSubnet()
		named.Extra = jsonObject{"user-context": jsonObject{"ha-server-name": "kea1"}}
		var options [2]testenv.KeaOptions
		for i := range options {
			options[i] = testenv.KeaOptions{Subnets: []testenv.Subnet{named}}
			relay.Configure(i, &options[i])
		}
		p := newPairInMode(t, &shared.environment, testenv.HotStandby, options[0], options[1])
		primary, err := url.Parse(p.kea1.URL)
		if err != nil {
			t.Fatal(err)
		}
		var cut atomic.Bool
		proxy := httputil.NewSingleHostReverseProxy(primary)
		proxy.ErrorHandler = func(http.ResponseWriter, *http.Request, error) { panic(http.ErrAbortHandler) }
		link := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if cut.Load() {
				panic(http.ErrAbortHandler)
			}
			proxy.ServeHTTP(w, r)
		}))
		t.Cleanup(link.Close)
		p.updateObject(p.newConfig(), func(c *v1alpha1.ClusterProviderConfig) { c.Spec.Servers[0].URL = link.URL })
		p.awaitConditions(p.newConfig(), isHealthy)
		n := p.createSubnet("web", subnetParams{Pools: poolIn("10.64.3")})
		p.awaitConditions(n, readyOnAllServers...)
		p.kea2.AwaitHAState(t, testenv.HotStandby)

		resume := pauseSubnetIf(p.fixture, n, fromStatus)
		cut.Store(true)
		p.kea1.Stop()
		standby := *p.fixture
		standby.kea = p.kea2.Kea
		standby.sendCommand("ha-maintenance-start", nil) // The standby takes over from a partner that does not answer.
		first := awaitLeaseIn(t, relay, macOf(1), "10.64.3.1")
		p.kea1.Start(t)
		p.kea1.AwaitHAState(t, testenv.HotStandby)
		p.kea2.AwaitHAState(t, testenv.HotStandby)
		cut.Store(false)
		resume()

		if second := awaitLeaseIn(t, relay, macOf(2), "10.64.3.1"); second == first {
			t.Fatalf("two devices have %s", first)
		}
		testenv.Eventually(t, "the first device to renew", func(context.Context) error { return relay.Renew(macOf(1), first, time.Second) })
		p.awaitConditions(n, readyOnAllServers...)
		p.expectNoLeaseConflicts()
	})
}

// TestPartnersSyncInTurn restores the subnets of two partners that lose them at the same moment. Without a
// dedicated listener, two concurrent ha-sync commands would block each other until they fail.
func TestPartnersSyncInTurn(t *testing.T) {
	t.Parallel()
	relay := testenv.NewRelay(t, 2)
	named := testenv.DefaultSubnet()
	named.Extra = jsonObject{"user-context": jsonObject{"ha-server-name": "kea1"}}
	var options [2]testenv.KeaOptions
	for i := range options {
		options[i] = testenv.KeaOptions{Subnets: []testenv.Subnet{named}, NoDedicatedListener: true}
		relay.Configure(i, &options[i])
	}
	p := newPairInMode(t, &shared.environment, testenv.HotStandby, options[0], options[1])
	var stalled sync.RWMutex // is locked to block the provider's heartbeats
	var heartbeats, syncing, added atomic.Int32
	bothAdded := make(chan struct{})
	p.updateObject(p.newConfig(), func(c *v1alpha1.ClusterProviderConfig) {
		c.Spec.Timeout.Duration = time.Minute
		for i, m := range p.getMembers() {
			target, _ := url.Parse(m.URL)
			proxy := httputil.NewSingleHostReverseProxy(target)
			link := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				body, _ := io.ReadAll(r.Body)
				r.Body = io.NopCloser(bytes.NewReader(body))
				if bytes.Contains(body, []byte(`"status-get"`)) {
					heartbeats.Add(1)
					stalled.RLock()
					defer stalled.RUnlock()
					heartbeats.Add(-1)
				}
				if bytes.Contains(body, []byte(`"ha-sync"`)) {
					expectEqual(t, "the number of running ha-sync commands", syncing.Add(1), 1)
					defer syncing.Add(-1)
					select {
					case <-bothAdded:
					case <-r.Context().Done():
						t.Error("a server did not get its subnets while its partner was synchronizing")
					}
				}
				proxy.ServeHTTP(w, r)
				if bytes.Contains(body, []byte(`"dhcp-enable"`)) && added.Add(1) == 2 { // This command ends a bulk addition.
					close(bothAdded)
				}
			}))
			t.Cleanup(link.Close)
			c.Spec.Servers[i].URL = link.URL
		}
	})
	p.awaitConditions(p.newConfig(), isHealthy)
	var all []*v1alpha1.KeaSubnet
	for i := range 20 {
		network := fmt.Sprint("10.64.", i)
		all = append(all, p.createSubnet(fmt.Sprint("net", i), subnetParams{Subnet: network + ".0/24", Pools: poolIn(network)}))
	}
	for _, n := range all {
		p.awaitConditions(n, readyOnAllServers...)
	}
	p.awaitSnapshots(2)

	func() {
		stalled.Lock()
		defer stalled.Unlock()
		testenv.Eventually(t, "a waiting heartbeat for each server", func(context.Context) error {
			return errorIf(heartbeats.Load() < 2, "a snapshot is running")
		})
		p.kea1.Restart(t)
		p.kea2.Restart(t)
		p.kea1.AwaitHAState(t, testenv.HotStandby)
		p.kea2.AwaitHAState(t, testenv.HotStandby)
	}()
	for i := range all {
		awaitLeaseIn(t, relay, macOf(i), fmt.Sprintf("10.64.%d.1", i))
	}
	p.awaitSnapshots(2)
	for _, m := range p.getMembers() {
		expectEqual(t, "the number of ha-sync commands for "+m.name, strings.Count(m.Log(), "Received command 'ha-sync'"), 1)
		expectEqual(t, "the number of failed synchronizations of "+m.name, strings.Count(m.Log(), "HA_SYNC_FAILED"), 0)
	}
	p.expectNoLeaseConflicts()
}

// TestLeasesLostAtRestart checks that the warning appears while a restart deletes the subnet's leases,
// and that persisting the subnet keeps them.
func TestLeasesLostAtRestart(t *testing.T) {
	t.Parallel()
	relay := testenv.NewRelay(t, 1)
	o := testenv.KeaOptions{Extra: jsonObject{"sanity-checks": jsonObject{"lease-checks": "fix-del"}}}
	relay.Configure(0, &o)
	fx := newFixture(t, o)
	n := fx.createSubnet("web", subnetParams{Pools: poolIn("10.64.3")})
	fx.awaitConditions(n, isReady, hasWarning(v1alpha1.ReasonLeasesLostAtRestart, "ConfigWrite"))
	leased := awaitLeaseIn(t, relay, macOf(1), "10.64.3.1")
	fx.kea.Restart(t)
	expectEqual(t, "the second device's address", awaitLeaseIn(t, relay, macOf(2), "10.64.3.1"), leased)

	fx.updateObject(fx.newConfig(), func(c *v1alpha1.ClusterProviderConfig) { c.Spec.Hosts.Persist = v1alpha1.HostPersistenceConfigWrite })
	fx.awaitConditions(n, isReady, isPersisted)
	fx.awaitSubnetIdle(n)
	expectNoWarning(t, n)
	fx.kea.Restart(t)
	if got := awaitLeaseIn(t, relay, macOf(3), "10.64.3.1"); got == leased {
		t.Errorf("two devices have %s", got)
	}
}

// TestRestoreOutsideNetwork checks that a subnet whose shared network was renamed does not attract
// the clients of the network's relay.
func TestRestoreOutsideNetwork(t *testing.T) {
	t.Parallel()
	forEachRestorePath(t, func(t *testing.T, fromStatus bool) {
		relay := testenv.NewRelay(t, 1)
		o := testenv.KeaOptions{
			Subnets: []testenv.Subnet{
				{ID: 5, Prefix: "10.5.0.0/24", Pools: []string{"10.5.0.100 - 10.5.0.110"}, SharedNetwork: "floor"},
				{ID: 6, Prefix: "10.6.0.0/24", Pools: []string{"10.6.0.100 - 10.6.0.110"}, SharedNetwork: "floor"},
			},
			SharedNetworks: map[string]map[string]any{"floor": {"relay": jsonObject{"ip-addresses": []string{"127.0.0.1"}}}},
		}
		relay.Configure(0, &o)
		fx := newFixture(t, o)
		n := fx.adoptSubnet("web", subnetParams{Subnet: "10.5.0.0/24"})
		fx.awaitConditions(n, readyOnAllServers...)
		expectEqual(t, "the number of relays that Kea copied", len(fx.getSubnetInKea(n).RelayAddresses), 1)

		resume := pauseSubnetIf(fx, n, fromStatus)
		file, err := os.ReadFile(fx.kea.Config)
		for old, replacement := range map[string]string{`"floor"`: `"hall"`, `"id": 5`: `"id": 7`, "10.5.0.": "10.7.0."} {
			file = bytes.ReplaceAll(file, []byte(old), []byte(replacement))
		}
		if err := errors.Join(err, os.WriteFile(fx.kea.Config, file, 0o600)); err != nil {
			t.Fatal(err)
		}
		fx.kea.Restart(t)
		resume()
		awaitSubnetInKea(t, fx.keaClient, 5)
		restored := fx.getSubnetInKea(n)
		expectEqual(t, "the number of restored relays", len(restored.RelayAddresses), 0)
		expectEqual(t, "the address of the subnet's own client", awaitLeaseIn(t, relay, macOf(1), "10.5.0.1"), addr("10.5.0.100"))
		// Without an address in the subnet selection option, Kea selects the subnet by the relay.
		if got := awaitLeaseIn(t, relay, macOf(2), "0.0.0.0"); restored.Prefix.Contains(got) {
			t.Errorf("a client of the shared network got %s", got)
		}
		fx.awaitConditions(n, readyOnAllServers...)
		fx.awaitSubnetIdle(n)
	})
}

// TestDeleteSubnetWithHeldReservation checks that a held reservation is deleted with its subnet.
func TestDeleteSubnetWithHeldReservation(t *testing.T) {
	t.Parallel()
	for _, target := range []kea.OperationTarget{kea.TargetMemory, kea.TargetDatabase} {
		t.Run(string(target), func(t *testing.T) {
			t.Parallel()
			relay := testenv.NewRelay(t, 1)
			o := testenv.KeaOptions{}
			if target == kea.TargetDatabase {
				o.Postgres = createDatabase(t)
			}
			relay.Configure(0, &o)
			fx := newFixture(t, o)
			n := fx.createSubnet("web", subnetParams{Pools: poolIn("10.64.3")})
			fx.awaitConditions(n, isReady)
			owner, _ := ownership.MarkOf(fx.getSubnetInKea(n).UserContext)
			owner.Resource = fx.namespace + "/deleted"
			marker := ownership.WithHold(ownership.WithMark(nil, owner, nil), ownership.Hold{
				Since: time.Now(),
				Until: time.Now().Add(time.Hour),
			})
			held := kea.Reservation{SubnetID: derivedSubnetID, Identifier: kea.HWAddress(mac), IPAddress: addr("10.64.3.10"), UserContext: marker}
			if err := fx.keaClient.AddReservation(t.Context(), target, held); err != nil {
				t.Fatal(err)
			}
			fx.deleteObjectAndWait(n)
			if r, err := fx.keaClient.Reservation(t.Context(), kea.TargetDatabase, derivedSubnetID, held.Identifier); err == nil {
				t.Errorf("the database still has %+v", r)
			}
			fx.awaitConditions(fx.createSubnet("again", subnetParams{Pools: poolIn("10.64.3")}), isReady)
			expectEqual(t, "another device's address", awaitLeaseIn(t, relay, otherMAC, "10.64.3.1"), addr("10.64.3.100"))
		})
	}
}
