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
	"net/netip"
	"slices"
	"sync"
	"testing"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
)

type reservation6Params = v1alpha1.KeaReservation6Parameters

// delegatedPrefixes contains the delegated prefixes of a hand-made DHCPv6 reservation.
var delegatedPrefixes = []kea.DelegatedPrefix{{Prefix: "2001:db8:9000::/56", Excluded: "2001:db8:9000:1::/64"}, {Prefix: "2001:db8:9001::/56"}}

// ip6 returns an address of the subnet that every kea-dhcp6 has, with subnet-id 1.
func ip6(suffix string) string { return "2001:db8:123::" + suffix }

// newFixture6 creates a fixture for a kea-dhcp6, with a provider configuration that has the given
// URLs of the two daemons.
func (env *environment) newFixture6(t testing.TB, k *testenv.Kea, dhcp6URL, dhcp4URL string) *fixture {
	t.Helper()
	fx := env.newFixture(t, k)
	fx.family = kea.DHCPv6
	fx.connectToKea(k, "", "")
	pc := fx.newConfig()
	pc.Spec.Servers[0].URL = dhcp4URL
	pc.Spec.DHCP6 = &v1alpha1.DHCP6{Servers: []v1alpha1.Server{{Name: "kea1", URL: dhcp6URL}}}
	pc.Spec.DHCP6.Hosts.Storage = v1alpha1.HostStorageAuto
	pc.Spec.DHCP6.Hosts.Persist = v1alpha1.HostPersistenceNever
	fx.createObject(pc)
	return fx
}

// newReservation6 returns a KeaReservation6 for the fixture's Kea without creating it.
func (fx *fixture) newReservation6(name, hw string, addresses ...string) *v1alpha1.KeaReservation6 {
	r := &v1alpha1.KeaReservation6{ObjectMeta: metav1.ObjectMeta{Namespace: fx.namespace, Name: name}}
	r.Spec.ForProvider = reservation6Params{Subnet: ip6("/64"), HWAddress: hw, IPAddresses: addresses}
	r.Spec.ProviderConfigReference = &xpv2.ProviderConfigReference{Kind: v1alpha1.ClusterProviderConfigKind, Name: fx.namespace}
	return r
}

// createReadyReservation6 creates a KeaReservation6 and waits until it is Ready.
func (fx *fixture) createReadyReservation6(r *v1alpha1.KeaReservation6) *v1alpha1.KeaReservation6 {
	fx.t.Helper()
	fx.createObject(r)
	fx.awaitConditions(r, isReady, isSynced)
	return r
}

func (fx *fixture) updateReservation6(r *v1alpha1.KeaReservation6, change func(*reservation6Params)) {
	fx.t.Helper()
	updateObject(fx, r, func(r *v1alpha1.KeaReservation6) { change(&r.Spec.ForProvider) })
}

// newHost6 returns a reservation in subnet 1.
func newHost6(hw string, addresses ...string) kea.Reservation {
	r := kea.Reservation{SubnetID: 1, Identifier: kea.HWAddress(hw)}
	for _, a := range addresses {
		r.SetAddresses(append(r.Addresses(), addr(a))...)
	}
	return r
}

// awaitHostAddresses waits until a store has the device's reservation with these addresses in this order.
// Without addresses, it waits until the store has no reservation of the device.
func (fx *fixture) awaitHostAddresses(place kea.OperationTarget, hw string, want ...string) {
	fx.t.Helper()
	testenv.Eventually(fx.t, fmt.Sprintf("Kea to reserve %v for %s", want, hw), func(ctx context.Context) error {
		r, err := fx.keaClient.Reservation(ctx, place, 1, kea.HWAddress(hw))
		if errors.Is(err, kea.ErrNotFound) && len(want) == 0 {
			return nil
		}
		same := slices.EqualFunc(r.Addresses(), want, func(a netip.Addr, text string) bool { return a == addr(text) })
		if err == nil && (!same || len(want) == 0) {
			err = fmt.Errorf("it reserves %v", r.Addresses())
		}
		return err
	})
}

// An interceptor is a proxy in front of Kea that lets a test act just before a command.
type interceptor struct {
	*httptest.Server

	mu    sync.Mutex // guards hooks
	hooks map[string]func() (forward bool)
}

func newInterceptor(t testing.TB, k *testenv.Kea) *interceptor {
	i := &interceptor{hooks: map[string]func() bool{}}
	i.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body) // Kea refuses an incomplete command.
		if hook := i.takeHook(body); hook != nil && !hook() {
			panic(http.ErrAbortHandler)
		}
		forward, _ := http.NewRequestWithContext(r.Context(), http.MethodPost, k.URL, bytes.NewReader(body)) // The URL is valid.
		forward.Header.Set("Content-Type", "application/json")
		resp, err := http.DefaultClient.Do(forward)
		if err != nil {
			panic(http.ErrAbortHandler)
		}
		defer func() { _ = resp.Body.Close() }()
		w.WriteHeader(resp.StatusCode)
		_, _ = io.Copy(w, resp.Body)
	}))
	t.Cleanup(i.Close)
	return i
}

// runBefore runs a function before the next such command for a device. If the function returns false,
// the connection breaks and Kea does not receive the command.
func (i *interceptor) runBefore(command, hw string, hook func() (forward bool)) {
	i.mu.Lock()
	defer i.mu.Unlock()
	i.hooks[command+" "+hw] = hook
}

func (i *interceptor) takeHook(body []byte) func() bool {
	i.mu.Lock()
	defer i.mu.Unlock()
	for key, hook := range i.hooks {
		command, hw, _ := bytes.Cut([]byte(key), []byte(" "))
		if bytes.Contains(body, command) && bytes.Contains(body, hw) {
			delete(i.hooks, key)
			return hook
		}
	}
	return nil
}

// createCompetingHostBefore makes another client reserve an address just before the provider's next such command for
// a device, which is after the provider has found the address to be free.
func (fx *fixture) createCompetingHostBefore(i *interceptor, place kea.OperationTarget, command, hw string, winner kea.Reservation) {
	i.runBefore(command, hw, func() bool {
		if err := fx.keaClient.AddReservation(context.Background(), place, winner); err != nil {
			fx.t.Errorf("cannot add the competing reservation: %v", err)
		}
		return true
	})
}
