// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	crds "github.com/vitistack/crds/pkg/v1alpha1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// updateGateway sets a network's gateway in the way that VitiStack's conversion to v1alpha1 does, and requests a subnet.
func updateGateway(fx *fixture, nn *crds.NetworkNamespace, gateway string) {
	fx.t.Helper()
	const data = `{"networkProvisioning":{"value":{"provider":"manual","manual":{"ipv4CIDR":%q,"ipv4Gateway":%q}}}}`
	fx.updateObject(nn, func(nn *crds.NetworkNamespace) {
		nn.Annotations["vitistack.io/conversion-data-v1alpha3"] = fmt.Sprintf(data, nn.Status.IPv4Prefix, gateway)
		nn.Annotations["kea.crossplane.io/subnet"] = "managed"
	})
}

// awaitMisconfiguredEvent waits for an event with the reason Misconfigured that contains a text.
func awaitMisconfiguredEvent(fx *fixture, text string) {
	fx.t.Helper()
	testenv.Eventually(fx.t, "an event with "+text, func(ctx context.Context) error {
		events := &corev1.EventList{}
		if err := fx.client.List(ctx, events, client.InNamespace(fx.namespace), client.MatchingFields{"reason": "Misconfigured"}); err != nil {
			return err
		}
		if !slices.ContainsFunc(events.Items, func(e corev1.Event) bool { return strings.Contains(e.Message, text) }) {
			return fmt.Errorf("the events are %v", events.Items)
		}
		return nil
	})
}

// TestNetworkGateway leases the whole pool of a network whose gateway lies in the middle of the template's pool.
func TestNetworkGateway(t *testing.T) {
	t.Parallel()
	const prefix, gateway, optionRouters = "10.20.0.0/29", "10.20.0.5", 3
	var o testenv.KeaOptions
	relay := testenv.NewRelay(t, 1)
	relay.Configure(0, &o)
	fx := newFixture(t, o)
	nn := fx.createNetworkNamespace(prefix)

	updateGateway(fx, nn, "10.20.0.7")
	awaitMisconfiguredEvent(fx, "which is the broadcast address")

	updateGateway(fx, nn, gateway)
	s := fx.awaitSubnetWithPrefix(prefix)
	offer, err := relay.Offer(macOf(1), addr(gateway), testenv.Patience, optionRouters)
	if err != nil {
		t.Fatal(err)
	}
	expectEqual(t, "the router", net.IP(offer.Options[optionRouters]).String(), gateway)
	leased := []string{awaitLeaseIn(t, relay, macOf(1), gateway).String(), awaitLeaseIn(t, relay, macOf(2), gateway).String()}
	slices.Sort(leased)
	expectEqual(t, "the leased addresses", fmt.Sprint(leased), "[10.20.0.4 10.20.0.6]")

	t.Log("An existing KeaSubnet keeps its router.")
	generation := s.Generation
	updateGateway(fx, nn, "10.20.0.2")
	const difference = "KeaSubnet net has the router " + gateway
	awaitMisconfiguredEvent(fx, difference)
	planned := runProgram(t, 0, "", "plan", "-n", fx.namespace, newKubeconfigFlag(t, shared.plane), "--provider-config=ClusterProviderConfig/"+fx.namespace)
	expectContains(t, "the plan", planned.stdout, difference)
	fx.awaitConditions(s, isReady)
	expectEqual(t, "the generation of the KeaSubnet", s.Generation, generation)
}

// TestGatewayOnlyInV1alpha2 covers VitiStack v1.0.0, whose conversion to v1alpha1 drops the gateway. Without a
// webhook, the API server drops the field too.
func TestGatewayOnlyInV1alpha2(t *testing.T) {
	t.Parallel()
	c := newCluster(t, allCRDs...)
	c.grantPermissions("provider-kea", clusterRole(t).Rules...)
	c.grantPermissions("subnets", rbacv1.PolicyRule{
		APIGroups: []string{v1alpha1.Group},
		Verbs:     crossplaneVerbs,
		Resources: []string{"keasubnets", "keasubnets/status"},
	})
	var o testenv.KeaOptions
	relay := testenv.NewRelay(t, 1)
	relay.Configure(0, &o)
	fx := c.newFixture(t, testenv.StartKea(t, o))
	fx.createObject(fx.newConfig())

	manifest, err := os.ReadFile(filepath.Join(testenv.Root(), "internal", "composition", "vitistack", "testdata", "networknamespaces-v1.0.0.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	var released extv1.CustomResourceDefinition
	if err := yaml.Unmarshal(manifest, &released); err != nil {
		t.Fatal(err)
	}
	fx.updateObject(&extv1.CustomResourceDefinition{ObjectMeta: released.ObjectMeta}, func(crd *extv1.CustomResourceDefinition) {
		crd.Spec.Versions = released.Spec.Versions
	})

	const prefix, gateway, optionRouters = "10.20.0.0/24", "10.20.0.254", 3
	nn := &parseObjects(t, fmt.Sprintf(`
apiVersion: vitistack.io/v1alpha2
kind: NetworkNamespace
metadata:
  namespace: %s
  name: net
  annotations: {kea.crossplane.io/subnet: managed, kea.crossplane.io/provider-config: ClusterProviderConfig/%[1]s}
spec:
  ipAllocation: {type: dhcp}
  networkProvisioning: {provider: manual, manual: {ipv4Gateway: %s}}
`, fx.namespace, gateway))[0]
	testenv.Eventually(t, "v1alpha2 to be served", func(ctx context.Context) error { return fx.client.Create(ctx, nn) })
	nn.Object["status"] = jsonObject{"ipv4Prefix": prefix, "provisioningPhase": "Ready"}
	if err := fx.client.Status().Update(t.Context(), nn); err != nil {
		t.Fatal(err)
	}

	planned := runProgram(t, 1, "", "plan", newKubeconfigFlag(t, c.plane), "--provider-config=ClusterProviderConfig/"+fx.namespace)
	expectContains(t, "the plan", planned.stdout, gateway, "10.20.0.253")

	c.startProvider()
	s := fx.awaitSubnetWithPrefix(prefix)
	expectEqual(t, "the end of the pool", s.Status.AtProvider.Pools[0].Last, "10.20.0.253")
	offer, err := relay.Offer(macOf(1), addr(gateway), testenv.Patience, optionRouters)
	if err != nil {
		t.Fatal(err)
	}
	expectEqual(t, "the router", net.IP(offer.Options[optionRouters]).String(), gateway)
}
