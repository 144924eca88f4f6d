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
	proxy := c.startAPIProxy()
	c.startProvider()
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
		config := fx.newConfig()
		config.Spec.Hosts.Persist = persist
		fx.createObject(config)
		fx.createReadyReservation(fx.newNumberedReservation(7))
		testenv.Eventually(t, "the save", func(context.Context) error {
			file, err := os.ReadFile(fx.kea.Config)
			if persist == v1alpha1.HostPersistenceConfigWrite && !bytes.Contains(file, []byte(macOf(7))) {
				return errors.Join(err, errors.New("the file lacks the reservation"))
			}
			return err
		})
		checks = append(checks, func() {
			fx.kea.Restart(t)
			expectEqual(t, "the address with persist: "+string(persist), awaitLeaseIn(t, relay, macOf(7), "10.123.0.1"), addr(want))
		})
	}
	proxy.Config.Close()
	testenv.Eventually(t, "the provider to give up its leadership", func(context.Context) error {
		return errorIf(!strings.Contains(c.provider.getLog(), "leader election lost"), "it has not")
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
	fx.connectToKea(fx.kea, "", "")
	config := fx.newConfig()
	fx.createObject(config)
	all := make([]*v1alpha1.KeaReservation, fleet)
	for i := range all {
		all[i] = fx.newNumberedReservation(i + 1)
		fx.createLease(macOf(i+1), all[i].Spec.ForProvider.IPAddress)
		fx.createObject(all[i])
	}
	denied := fx.createReadyReservation(fx.newReservation("denied", v1alpha1.KeaReservationParameters{
		Subnet:    otherSubnet,
		HWAddress: macOf(100),
		IPAddress: "10.124.0.9",
	}))
	fx.awaitEachReservation("Ready", all, hasConditions(isReady, isSynced))

	paused := all[0]
	observed := all[1]
	displaced := all[2]
	restored := all[3:]
	fx.updateObject(paused, func(r *v1alpha1.KeaReservation) {
		meta.AddAnnotations(r, map[string]string{meta.AnnotationKeyReconciliationPaused: "true"})
	})
	fx.updateObject(observed, func(r *v1alpha1.KeaReservation) {
		r.Spec.ManagementPolicies = xpv2.ManagementPolicies{xpv2.ManagementActionObserve}
	})
	fx.updateObject(config, func(c *v1alpha1.ClusterProviderConfig) {
		c.Spec.Access = []v1alpha1.Access{{Subnets: []string{subnet}}}
	})
	fx.awaitConditions(paused, condition{Type: xpv2.TypeSynced, Status: corev1.ConditionFalse, Reason: xpv2.ReasonReconcilePaused})
	fx.awaitConditions(observed, isReady, isSynced)
	fx.awaitConditions(denied, syncedButNotReady(v1alpha1.ReasonNotAllowed, "")...)
	fx.awaitEachReservation("a lease in the status", restored, func(r *v1alpha1.KeaReservation) error {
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
		fx.awaitHost(r.Spec.ForProvider.HWAddress, r.Spec.ForProvider.IPAddress)
		offer, err := relay.Offer(r.Spec.ForProvider.HWAddress, addr("10.123.0.254"), testenv.Patience)
		if err != nil || offer.Address != addr(r.Spec.ForProvider.IPAddress) {
			t.Errorf("%s was offered %s (%v), want %s", r.Name, offer.Address, err, r.Spec.ForProvider.IPAddress)
		}
	}

	// The workers now hang in status writes, which must not keep their resources from being restored.
	fx.awaitSnapshots(2)
	fx.kea.Restart(t)
	for _, r := range restored {
		fx.awaitHost(r.Spec.ForProvider.HWAddress, r.Spec.ForProvider.IPAddress)
	}

	resume()
	fx.awaitConditions(displaced, syncedButNotReady(v1alpha1.ReasonAddressConflict, macOf(200))...)
	fx.awaitEachReservation("no lease in the status", restored, func(r *v1alpha1.KeaReservation) error {
		return errorIf(r.Status.AtProvider.Lease != nil, "a lease")
	})
	fx.awaitEachReservation("Ready", restored, hasConditions(isReady, isSynced))
	expectEqual(t, "the writes to the restarted Kea", fx.countHostWritesInKeaLog(), 2*len(restored))
}
