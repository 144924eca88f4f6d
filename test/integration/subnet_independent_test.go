// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"context"
	"errors"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// TestIndependentServersSharePool appends a server without the high-availability hook.
func TestIndependentServersSharePool(t *testing.T) {
	t.Parallel()
	const problem = "do not share their leases"
	relays := []*testenv.Relay{testenv.NewRelay(t, 1), testenv.NewRelay(t, 1)}
	fx := newFixture(t, relayedOptions(relays[0], 0))
	second := testenv.StartKea(t, relayedOptions(relays[1], 0))
	n := fx.createSubnet("web", poolUpTo(119))
	fx.awaitConditions(n, readyOnAllServers...)
	expectNoWarning(t, n)
	expectContains(t, "the warnings of the plan", fx.getPlanWarnings(t, poolUpTo(119), fx.kea, second), problem)

	updateObject(fx, fx.newConfigRef(), func(c *v1alpha1.ClusterProviderConfig) {
		c.Spec.Servers = append(c.Spec.Servers, v1alpha1.Server{Name: "kea2", URL: second.URL})
	})
	warning := condition{
		Type:    v1alpha1.TypeWarning,
		Status:  corev1.ConditionTrue,
		Reason:  v1alpha1.ReasonPoolAddresses,
		Message: "kea1 and kea2 " + problem,
	}
	fx.awaitConditions(n, append([]condition{warning}, readyOnAllServers...)...)
	expectEqual(t, "the address that the second server gives to another device",
		awaitLeaseIn(t, relays[1], macOf(2), "10.64.3.1"), awaitLeaseIn(t, relays[0], macOf(1), "10.64.3.1"))

	// No KeaSubnet manages the subnet in the servers' files.
	fx.awaitServerWarning(problem, subnet)
	expectContains(t, "the report of doctor", runProgram(t, 0, "", "doctor", "--kea-url", fx.kea.URL, "--kea-url", second.URL, "-o", "json").stdout, problem)

	before := n.GetCondition(v1alpha1.TypeWarning)
	second.Stop()
	fx.awaitServingCount("1/2")
	fx.awaitSubnetIdle(n)
	expectEqual(t, "the warning while a server is down", n.GetCondition(v1alpha1.TypeWarning), before)

	updateObject(fx, fx.newConfigRef(), func(c *v1alpha1.ClusterProviderConfig) { c.Spec.Servers = c.Spec.Servers[:1] })
	testenv.Eventually(t, "the warning to be removed", func(ctx context.Context) error {
		err := fx.client.Get(ctx, client.ObjectKeyFromObject(n), n)
		if c := n.GetCondition(v1alpha1.TypeWarning); c.Message != "" {
			return errors.New(c.Message)
		}
		return err
	})
}

// TestFirstSharedPool has two servers without the high-availability hook. Only the first has a hand-made subnet.
func TestFirstSharedPool(t *testing.T) {
	t.Parallel()
	refused := isNotReady(v1alpha1.ReasonRefused, "do not share their leases")
	o := testenv.KeaOptions{Subnets: []testenv.Subnet{{ID: 9, Prefix: "10.9.0.0/24"}}}
	second := newMember(t, "kea2", testenv.StartKea(t, o), o)
	fx := newRelayedSite(t, testenv.KeaOptions{}, func(c *v1alpha1.ClusterProviderConfig) {
		c.Spec.Servers = append(c.Spec.Servers, v1alpha1.Server{Name: second.name, URL: second.URL})
	})

	web := fx.createSubnet("web", subnetParams{})
	fx.awaitConditions(web, readyOnAllServers...)
	updateObject(fx.fixture, web, func(n *v1alpha1.KeaSubnet) { n.Spec.ForProvider.Pools = poolIn("10.64.3") })
	fx.awaitConditions(web, refused)
	expectEqual(t, "the number of pools", len(fx.getSubnetInKea(web).Pools), 0)
	updateObject(fx.fixture, web, func(n *v1alpha1.KeaSubnet) { n.Spec.ForProvider.Pools = nil })
	fx.awaitConditions(web, readyOnAllServers...)

	adopted := fx.adoptSubnet("adopted", subnetParams{Subnet: subnet})
	fx.awaitConditions(adopted, refused)
	fx.awaitRequestedReconcile(adopted)
	fx.awaitConditions(adopted, refused)
	awaitNoSubnetInKea(t, second.keaClient, 1)
	leased := awaitLease(t, fx.relay, macOf(1))
	pinned := fx.createReservation(1, reservationParams{})
	fx.awaitConditions(pinned, isReady)
	expectEqual(t, "the pinned address", fx.getHost(macOf(1)).IPAddress.String(), leased)

	updateObject(fx.fixture, fx.newConfigRef(), func(c *v1alpha1.ClusterProviderConfig) { c.Spec.Servers = c.Spec.Servers[:1] })
	fx.awaitConditions(adopted, readyOnAllServers...)
}

// TestServersShareLeaseDatabase covers two servers without the high-availability hook.
func TestServersShareLeaseDatabase(t *testing.T) {
	t.Parallel()
	db := testenv.StartPostgres(t)
	options := testenv.KeaOptions{Postgres: db, Extra: jsonObject{"lease-database": db.HostsDatabase(nil)}}
	first := testenv.StartKea(t, options)
	second := testenv.StartKea(t, options)

	report := runProgram(t, 0, "", "doctor", "--kea-url", first.URL, "--kea-url", second.URL, "-o", "json").stdout
	if strings.Contains(report, "do not share their leases") {
		t.Errorf("doctor reports a shared pool: %s", report)
	}
}
