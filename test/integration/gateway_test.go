// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	crds "github.com/vitistack/crds/pkg/v1alpha1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/internal/testenv"
)

// setGateway sets a network's gateway in the way that VitiStack's conversion to v1alpha1 does, and requests a subnet.
func (fx *fixture) setGateway(nn *crds.NetworkNamespace, gateway string) {
	fx.t.Helper()
	const data = `{"networkProvisioning":{"value":{"provider":"manual","manual":{"ipv4CIDR":%q,"ipv4Gateway":%q}}}}`
	edit(fx, nn, func(nn *crds.NetworkNamespace) {
		nn.Annotations["vitistack.io/conversion-data-v1alpha3"] = fmt.Sprintf(data, nn.Status.IPv4Prefix, gateway)
		nn.Annotations["kea.crossplane.io/subnet"] = "managed"
	})
}

// awaitMisconfigured waits for an event with the reason Misconfigured that contains a text.
func (fx *fixture) awaitMisconfigured(text string) {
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
	nn := fx.networkNamespace(prefix)

	fx.setGateway(nn, "10.20.0.7")
	fx.awaitMisconfigured("which is the broadcast address")

	fx.setGateway(nn, gateway)
	s := fx.awaitSubnetOf(prefix)
	offer, err := relay.Offer(macOf(1), addr(gateway), testenv.Patience, optionRouters)
	if err != nil {
		t.Fatal(err)
	}
	equal(t, "the router", fmt.Sprint(offer.Options[optionRouters]), fmt.Sprint(addr(gateway).AsSlice()))
	leased := []string{awaitLeaseIn(t, relay, macOf(1), gateway).String(), awaitLeaseIn(t, relay, macOf(2), gateway).String()}
	slices.Sort(leased)
	equal(t, "the leased addresses", fmt.Sprint(leased), "[10.20.0.4 10.20.0.6]")

	t.Log("An existing KeaSubnet keeps its router.")
	generation := s.Generation
	fx.setGateway(nn, "10.20.0.2")
	const difference = "KeaSubnet net has the router " + gateway
	fx.awaitMisconfigured(difference)
	planned := runFor(t, 0, "", "plan", "-n", fx.namespace, kubeconfigOf(t, shared.plane), "--provider-config=ClusterProviderConfig/"+fx.namespace)
	contains(t, "the plan", planned.stdout, difference)
	fx.await(s, isReady)
	equal(t, "the generation of the KeaSubnet", s.Generation, generation)
}
