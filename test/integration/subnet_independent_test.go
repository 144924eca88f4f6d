// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	crds "github.com/vitistack/crds/pkg/v1alpha1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/composition/expand"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// isLeftOut is the condition of a subnet that the independent server kea2 does not get.
var isLeftOut = condition{
	Type:    v1alpha1.TypeReplicated,
	Status:  corev1.ConditionFalse,
	Message: "kea2: the server does not get the subnet, because it shares no leases with server kea1",
}

// newIndependentSite starts two servers without the high-availability hook. Only the first has the default subnet.
func newIndependentSite(t *testing.T) (relayedSite, *member) {
	t.Helper()
	o := testenv.KeaOptions{Subnets: []testenv.Subnet{{ID: 9, Prefix: "10.9.0.0/24"}}}
	second := newMember(t, "kea2", testenv.StartKea(t, o), o)
	return newRelayedSite(t, testenv.KeaOptions{}, func(c *v1alpha1.ClusterProviderConfig) {
		c.Spec.Servers = append(c.Spec.Servers, v1alpha1.Server{Name: second.name, URL: second.URL})
	}), second
}

// TestAppendedIndependentServer appends a server without the high-availability hook.
func TestAppendedIndependentServer(t *testing.T) {
	t.Parallel()
	const problem = "do not share their leases"
	fx := newRelayedSite(t, testenv.KeaOptions{})
	o := testenv.KeaOptions{Subnets: []testenv.Subnet{testenv.DefaultSubnet()}}
	second := newMember(t, "kea2", testenv.StartKea(t, o), o)
	n := fx.createSubnet("web", poolUpTo(119))
	fx.awaitConditions(n, readyOnAllServers...)
	id := uint32(*n.Status.AtProvider.SubnetID)
	expectContains(t, "the warnings of the plan", fx.getPlanWarnings(t, poolUpTo(129), fx.kea, second.Kea), isLeftOut.Message)

	fx.updateObject(fx.newConfigRef(), func(c *v1alpha1.ClusterProviderConfig) {
		c.Spec.Servers = append(c.Spec.Servers, v1alpha1.Server{Name: second.name, URL: second.URL})
	})
	fx.awaitConditions(n, isReady, isSynced, isLeftOut)
	expectNoWarning(t, n)
	awaitNoSubnetInKea(t, second.keaClient, id)

	// No KeaSubnet manages the subnet in the servers' files.
	fx.awaitServerWarning(problem, subnet)
	expectContains(t, "the report of doctor", runProgram(t, 0, "", "doctor", "--kea-url", fx.kea.URL, "--kea-url", second.URL, "-o", "json").stdout, problem)

	// Neither an edit nor a restart of either server gives the pool to the second server.
	fx.updateObject(n, func(n *v1alpha1.KeaSubnet) { n.Spec.ForProvider.Pools = poolUpTo(129).Pools })
	fx.awaitConditions(n, isReady, isSynced, isLeftOut)
	second.Restart(t)
	fx.kea.Kill()
	fx.awaitConditions(fx.newConfigRef(), isUnhealthy("server kea1 is Down"))
	fx.awaitServingCount("1/2")
	fx.awaitRequestedReconcile(n) // The outage of a server enqueues no resource.
	fx.awaitConditions(n, condition{Type: isReady.Type, Status: corev1.ConditionTrue, Message: "server kea1 cannot be reached"})
	fx.kea.Start(t)
	awaitLeaseIn(t, fx.relay, macOf(1), "10.64.3.1")
	fx.awaitConditions(n, isReady, isSynced, isLeftOut)
	awaitNoSubnetInKea(t, second.keaClient, id)

	fx.updateObject(fx.newConfigRef(), func(c *v1alpha1.ClusterProviderConfig) { c.Spec.Servers = c.Spec.Servers[:1] })
	fx.awaitConditions(n, readyOnAllServers...)
}

// TestPoolOnIndependentServers has two servers without the high-availability hook. Both have a subnet in their files.
func TestPoolOnIndependentServers(t *testing.T) {
	t.Parallel()
	const problem = "do not share their leases"
	second := testenv.StartKea(t, testenv.KeaOptions{})
	fx := newFixture(t, testenv.KeaOptions{}, func(c *v1alpha1.ClusterProviderConfig) {
		c.Spec.Servers = append(c.Spec.Servers, v1alpha1.Server{Name: "kea2", URL: second.URL})
	})

	web := fx.createSubnet("web", subnetParams{})
	fx.awaitConditions(web, readyOnAllServers...)
	fx.updateObject(web, func(n *v1alpha1.KeaSubnet) { n.Spec.ForProvider.Pools = poolIn("10.64.3") })
	fx.awaitConditions(web, isNotReady(v1alpha1.ReasonRefused, problem))
	expectEqual(t, "the number of pools", len(fx.getSubnetInKea(web).Pools), 0)

	adopted := fx.adoptSubnet("adopted", subnetParams{Subnet: subnet})
	fx.awaitConditions(adopted, append([]condition{hasWarning(v1alpha1.ReasonPoolAddresses, "kea1 and kea2 "+problem)}, readyOnAllServers...)...)
	before := adopted.GetCondition(v1alpha1.TypeWarning)
	second.Stop()
	fx.awaitServingCount("1/2")
	fx.awaitSubnetIdle(adopted)
	expectEqual(t, "the warning while a server is down", adopted.GetCondition(v1alpha1.TypeWarning), before)

	fx.updateObject(fx.newConfigRef(), func(c *v1alpha1.ClusterProviderConfig) { c.Spec.Servers = c.Spec.Servers[:1] })
	testenv.Eventually(t, "the warning to be removed", func(ctx context.Context) error {
		err := fx.client.Get(ctx, client.ObjectKeyFromObject(adopted), adopted)
		if c := adopted.GetCondition(v1alpha1.TypeWarning); c.Message != "" {
			return errors.New(c.Message)
		}
		return err
	})
}

// TestAdoptionWithIndependentServer adopts a subnet that only the first server has.
func TestAdoptionWithIndependentServer(t *testing.T) {
	t.Parallel()
	fx, second := newIndependentSite(t)

	adopted := fx.adoptSubnet("adopted", subnetParams{Subnet: subnet})
	fx.awaitConditions(adopted, isReady, isSynced, isLeftOut)
	leased := awaitLease(t, fx.relay, macOf(1))
	fx.awaitConditions(fx.createReservation(1, reservationParams{}), isReady)
	expectEqual(t, "the pinned address", fx.getHost(macOf(1)).IPAddress.String(), leased)
	awaitNoSubnetInKea(t, second.keaClient, 1)
}

// TestNewNetworkWithIndependentServer creates a network and a machine, as kea-operator does with such a KEA_SECONDARY_URL.
func TestNewNetworkWithIndependentServer(t *testing.T) {
	t.Parallel()
	const prefix = "10.64.3.0/24"
	fx, second := newIndependentSite(t)
	network := fx.createNetworkNamespace(prefix)
	fx.updateObject(network, func(nn *crds.NetworkNamespace) { nn.Annotations[expand.AnnotationSubnet] = expand.SubnetManaged })
	machine := fx.newNetworkConfiguration("vm", macOf(1))
	fx.createObject(machine)

	generated := fx.awaitSubnetWithPrefix(prefix)
	fx.awaitConditions(generated, isLeftOut)
	leased := awaitLeaseIn(t, fx.relay, macOf(1), "10.64.3.1")
	fx.awaitPhase(machine, "Ready")
	id := uint32(*generated.Status.AtProvider.SubnetID)
	pinned, err := fx.getHostAddress(t.Context(), id, macOf(1))
	if err != nil || pinned != leased.String() {
		t.Errorf("the pinned address is %q, %v, want %s", pinned, err, leased)
	}
	awaitNoSubnetInKea(t, second.keaClient, id)

	fx.deleteObjectAndWait(machine)
	fx.deleteObjectAndWait(network)
	fx.updateObject(generated, func(n *v1alpha1.KeaSubnet) {
		meta.AddAnnotations(n, map[string]string{v1alpha1.AnnotationKeyConfirmRemovals: "true"}) // The lease is still active.
	})
	fx.awaitDeletion(generated)
	awaitNoSubnetInKea(t, fx.keaClient, id)
}

// TestNewPoolWithProxiedLeaseDatabase has two servers that reach one lease database at different ports.
func TestNewPoolWithProxiedLeaseDatabase(t *testing.T) {
	t.Parallel()
	db := createDatabase(t)
	second := testenv.StartKea(t, storingLeasesIn(testenv.KeaOptions{Extra: jsonObject{}}, db, startDatabaseProxy(t, db)))
	fx := newFixture(t, storingLeasesIn(testenv.KeaOptions{Extra: jsonObject{}}, db, db.Port), func(c *v1alpha1.ClusterProviderConfig) {
		c.Spec.Servers = append(c.Spec.Servers, v1alpha1.Server{Name: "kea2", URL: second.URL})
	})

	web := fx.createSubnet("web", poolUpTo(119))
	fx.awaitConditions(web, append([]condition{hasWarning(v1alpha1.ReasonPoolAddresses, "nodes or proxies of one database")}, readyOnAllServers...)...)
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
