// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"bytes"
	"context"
	"errors"
	"os"
	"strings"
	"sync"
	"testing"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	corev1 "k8s.io/api/core/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/testenv"
)

func TestRestoreAndAPIServer(t *testing.T) {
	t.Parallel()
	c := borrowCluster(t)
	proxy := c.useProxy()
	c.start()
	t.Run("StalledWrites", func(t *testing.T) { testRestoreWithStalledWrites(t, c, proxy) })
	t.Run("Outage", func(t *testing.T) { testOnlyPersistenceSurvivesOutage(t, c, proxy) })
}

// Without the API server, the provider exits. A restarted Kea then serves a machine only with ConfigWrite.
func testOnlyPersistenceSurvivesOutage(t *testing.T, c *cluster, proxy *apiProxy) {
	var checks []func()
	for persist, want := range map[v1alpha1.HostPersistence]string{
		v1alpha1.HostPersistenceNever:       "10.123.0.100",
		v1alpha1.HostPersistenceConfigWrite: "10.123.0.7",
	} {
		relay := testenv.NewRelay(t, 1)
		options := testenv.KeaOptions{}
		relay.Configure(0, &options)
		fx := c.newFixture(t, testenv.StartKea(t, options))
		config := fx.config()
		config.Spec.Hosts.Persist = persist
		fx.create(config)
		fx.created(fx.numbered(7))
		testenv.Eventually(t, "the save", func(context.Context) error {
			file, err := os.ReadFile(fx.kea.Config)
			return errors.Join(err, errorIf(persist == v1alpha1.HostPersistenceConfigWrite && !bytes.Contains(file, []byte(macOf(7))), "the file lacks the reservation"))
		})
		checks = append(checks, func() {
			fx.kea.Restart(t)
			equal(t, "the address with persist: "+string(persist), awaitLeaseIn(t, relay, macOf(7), "10.123.0.1"), addr(want))
		})
	}
	proxy.Config.Close()
	testenv.Eventually(t, "the provider to give up its leadership", func(context.Context) error {
		return errorIf(!strings.Contains(c.provider.log(), "leader election lost"), "it has not")
	})
	c.provider.cmd.Wait()
	for _, check := range checks {
		check()
	}
}

// Kea loses its leases too, so each resource needs a status write. The API server accepts no such write
// until the machines have their addresses again.
func testRestoreWithStalledWrites(t *testing.T, c *cluster, proxy *apiProxy) {
	const fleet, otherSubnet = 40, "10.124.0.0/24"
	relay := testenv.NewRelay(t, 1)
	options := testenv.KeaOptions{Subnets: []testenv.Subnet{testenv.DefaultSubnet(), {ID: 2, Prefix: otherSubnet}}}
	relay.Configure(0, &options)
	fx := c.newFixture(t, testenv.StartKea(t, options))
	fx.look(fx.kea, "", "")
	config := fx.config()
	fx.create(config)
	all := make([]*v1alpha1.KeaReservation, fleet)
	for i := range all {
		all[i] = fx.numbered(i + 1)
		fx.lease(macOf(i+1), all[i].Spec.ForProvider.IPAddress)
		fx.create(all[i])
	}
	denied := fx.created(fx.reservation("denied", v1alpha1.KeaReservationParameters{
		Subnet:    otherSubnet,
		HWAddress: macOf(100),
		IPAddress: "10.124.0.9",
	}))
	fx.awaitEach("Ready", all, has(isReady, isSynced))

	paused := all[0]
	observed := all[1]
	displaced := all[2]
	restored := all[3:]
	edit(fx, paused, func(r *v1alpha1.KeaReservation) {
		meta.AddAnnotations(r, map[string]string{meta.AnnotationKeyReconciliationPaused: "true"})
	})
	edit(fx, observed, func(r *v1alpha1.KeaReservation) {
		r.Spec.ManagementPolicies = xpv2.ManagementPolicies{xpv2.ManagementActionObserve}
	})
	edit(fx, config, func(c *v1alpha1.ClusterProviderConfig) {
		c.Spec.Access = []v1alpha1.Access{{Subnets: []string{subnet}}}
	})
	fx.await(paused, is{Type: xpv2.TypeSynced, Status: corev1.ConditionFalse, Reason: xpv2.ReasonReconcilePaused})
	fx.await(observed, isReady, isSynced)
	fx.await(denied, notReady(v1alpha1.ReasonNotAllowed, "")...)
	fx.awaitEach("a lease in the status", restored, func(r *v1alpha1.KeaReservation) error {
		return errorIf(r.Status.AtProvider.Lease == nil, "no lease")
	})
	fx.awaitSnapshots(2)

	proxy.stalled.Lock()
	resume := sync.OnceFunc(proxy.stalled.Unlock)
	defer resume()
	fx.kea.Kill()
	options.Port = fx.kea.Port
	options.Subnets[0].Reservations = []map[string]any{{"hw-address": macOf(200), "ip-address": displaced.Spec.ForProvider.IPAddress}}
	fx.kea = testenv.StartKea(t, options)
	for _, r := range restored {
		fx.awaitInKea(r.Spec.ForProvider.HWAddress, r.Spec.ForProvider.IPAddress)
		offer, err := relay.Offer(r.Spec.ForProvider.HWAddress, addr("10.123.0.254"), testenv.Patience)
		if err != nil || offer.Address != addr(r.Spec.ForProvider.IPAddress) {
			t.Errorf("%s was offered %s (%v), want %s", r.Name, offer.Address, err, r.Spec.ForProvider.IPAddress)
		}
	}

	// The workers now hang in status writes, which must not keep their resources from being restored.
	fx.awaitSnapshots(2)
	fx.kea.Restart(t)
	for _, r := range restored {
		fx.awaitInKea(r.Spec.ForProvider.HWAddress, r.Spec.ForProvider.IPAddress)
	}

	resume()
	fx.await(displaced, notReady(v1alpha1.ReasonAddressConflict, macOf(200))...)
	fx.awaitEach("no lease in the status", restored, func(r *v1alpha1.KeaReservation) error {
		return errorIf(r.Status.AtProvider.Lease != nil, "a lease")
	})
	fx.awaitEach("Ready", restored, has(isReady, isSynced))
	equal(t, "the writes to the restarted Kea", fx.keaWrites(), 2*len(restored))
}

// errorIf returns an error with a text if a condition is true.
func errorIf(condition bool, text string) error {
	if condition {
		return errors.New(text)
	}
	return nil
}
