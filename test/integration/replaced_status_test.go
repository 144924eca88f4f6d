// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// This file tests the hand-made values that a subnet's status keeps.

// TestRevertAfterPowerCut edits a subnet that is only in Kea's memory, like the subnets of kea-operator. After Kea and the
// provider have restarted together, the status is the only record of the hand-made pool.
func TestRevertAfterPowerCut(t *testing.T) {
	t.Parallel()
	runForEachFamily(t, func(t *testing.T, family kea.Family) {
		c := borrowCluster(t)
		c.startProvider()
		n := c.newTestNetwork(t, family, func(n testNetwork, o *testenv.KeaOptions) {
			neighbor := testNetwork{n.daemon, n.id + 1}
			o.Subnets = []testenv.Subnet{neighbor.newFileSubnet()}
		})
		n.createHandMadeSubnet()
		subnet := n.createResource(named(n.newNetworkSubnet("subnet")), isReady, isSynced)
		before := n.getOffer(dynamicMachine)
		edit := poolField(n.address(200) + " - " + n.address(200))
		edit["optionData"] = []jsonObject{n.dnsOption(editedDNS)}
		n.awaitConditions(n.updateFields(subnet, edit), isReady, isSynced)

		c.provider.stop()
		n.kea.Restart(t)
		c.startProvider()
		expectEqual(t, "the address after the restart", n.getOffer(dynamicMachine).Address, n.address(200))
		n.awaitConditions(n.updateFields(subnet, jsonObject{"pools": nil, "optionData": nil}), isReady, isSynced)
		expectEqual(t, "the offer after the revert", n.getOffer(dynamicMachine), before)
	})
}

// TestReplacedValuesStayPrivate checks that only the owner's status shows a hand-made value that an edit has replaced.
func TestReplacedValuesStayPrivate(t *testing.T) {
	t.Parallel()
	const secret = "replaced-password"
	n := shared.newTestNetwork(t, kea.DHCPv4, func(_ testNetwork, o *testenv.KeaOptions) {
		o.Subnets[0].Extra["option-data"] = []jsonObject{{"name": "root-path", "data": "iscsi://admin:" + secret + "@boot.example.com"}}
	})
	subnet := n.createResource(named(n.newNetworkSubnet("subnet")), isReady, isSynced)
	override := jsonObject{"optionData": []jsonObject{{"name": "root-path", "data": "/srv"}}}
	n.awaitConditions(n.updateFields(subnet, override), isReady, isSynced)
	earlierEntries := len(shared.changes.getEntries(n.namespace)) // They contain the statuses from before the override.
	n.awaitConditions(n.updateFields(subnet, jsonObject{"bootFileName": "edited.efi"}), isReady, isSynced)
	n.kea.Restart(t)
	n.awaitSnapshots(2)
	n.awaitRequestedReconcile(subnet)
	n.awaitConditions(subnet, isReady, isSynced)
	expectContains(t, "the owner's status", n.getFieldJSON(v1alpha1.KeaSubnetKind, subnet.GetName(), "status", "atProvider", "otherSettings"), secret)

	outputs := map[string]string{
		"the owner's conditions": formatConditions(subnet),
		"the change log":         fmt.Sprint(shared.changes.getEntries(n.namespace)[earlierEntries:]),
	}
	expectContains(t, "the change log", outputs["the change log"], "otherSettings")
	target := []string{newKubeconfigFlag(t, shared.plane), "--provider-config=ClusterProviderConfig/" + n.namespace}
	reverted := n.encodeManifest(named(n.newNetworkSubnet("subnet")))
	for _, command := range []struct {
		line   string
		status int
	}{
		{"import --include-managed", 0},
		{"list --output=json", 0},
		{"explain --output=json " + n.address(100), 0},
		{"doctor --output=json", 0},
		{"plan -f -", 1},
		{"plan -f - --output=json", 1},
	} {
		output := runProgram(t, command.status, reverted, append(strings.Fields(command.line), target...)...)
		outputs[command.line] = output.stdout + output.stderr
	}

	tenant := testNetwork{&daemon{fixture: shared.newFixture(t, n.kea)}, n.id}
	readStatus := func(name string, action xpv2.ManagementAction, want condition) {
		r := named(tenant.newNetworkSubnet(name))
		r.SetManagementPolicies(xpv2.ManagementPolicies{action})
		r.SetProviderConfigReference(subnet.GetProviderConfigReference())
		tenant.createResource(r, want)
		outputs["the status of "+name] = tenant.getFieldJSON(v1alpha1.KeaSubnetKind, r.GetName(), "status")
		tenant.deleteObjectAndWait(r)
	}
	readStatus("observer", xpv2.ManagementActionObserve, isReady)
	n.updateAccess(n.newAccessEntry(n.prefix()), tenant.newAccessEntry(n.prefix()))
	readStatus("limited-observer", xpv2.ManagementActionObserve, isReady)
	readStatus("limited-rival", xpv2.ManagementActionAll, isNotReady(v1alpha1.ReasonOwnedByAnother, ""))

	for where, text := range outputs {
		if strings.Contains(text, secret) {
			t.Errorf("%s shows the replaced value:\n%s", where, text)
		}
	}
	tenant.expectNoSecretLeak(secret) // This reads the events, the log and the metrics of all namespaces.
}

// TestPlantedReplacedValues forges a status while no provider runs, so that the next provider trusts it. The planted
// selectors reach the marker of the restored subnet, but cannot return to the subnet.
func TestPlantedReplacedValues(t *testing.T) {
	t.Parallel()
	c := borrowCluster(t)
	c.startProvider()
	fx := c.newFixture(t, testenv.StartKea(t, testenv.KeaOptions{}))
	fx.connectToKea(fx.kea, "", "")
	config := fx.newConfig()
	config.Spec.Access = []v1alpha1.Access{fx.newAccessEntry("10.20.0.0/16")}
	config.Spec.Access[0].Interfaces = []string{"lo"}
	fx.createObject(config)
	allowed := subnetParams{Subnet: "10.20.1.0/24", Interface: new("lo"), Relay: &v1alpha1.SubnetRelay{IPAddresses: []string{"10.20.1.1"}}}
	s := fx.createSubnet("forged", *allowed.DeepCopy())
	fx.awaitConditions(s, isReady, isSynced)

	c.provider.stop()
	fx.kea.Restart(t)
	forged := s.DeepCopy()
	forged.Status.AtProvider.OtherSettings = `{"user-context": {"crossplane": {"resource": "other/lan", "manages": ["next-server"],
		"replaced": {"interface": "eth9", "relay": {"ip-addresses": ["` + foreignRelay + `"]}}}}}`
	fx.updateStatusAs(fx.client, s, forged)
	c.startProvider()
	awaitSubnetInKea(t, fx.keaClient, uint32(*s.Status.AtProvider.SubnetID))
	marker := fx.getSubnetInKea(s).UserContext
	owner, _ := ownership.MarkOf(marker)
	expectEqual(t, "the owner", owner.Resource, lifecycle.Name(s))
	expectEqual(t, "whether next-server is managed", slices.Contains(ownership.ManagedIn(marker), "next-server"), false)

	for refusal, remove := range map[string]func(*subnetParams){
		`interface "eth9"`:      func(p *subnetParams) { p.Interface = nil },
		"relay " + foreignRelay: func(p *subnetParams) { p.Relay = nil },
	} {
		fx.updateObject(s, func(s *v1alpha1.KeaSubnet) {
			s.Spec.ForProvider = *allowed.DeepCopy()
			remove(&s.Spec.ForProvider)
		})
		fx.awaitConditions(s, isNotReady(v1alpha1.ReasonNotAllowed, refusal))
		inKea := fx.getSubnetInKea(s)
		expectEqual(t, "the selectors in Kea", fmt.Sprint(inKea.Interface, inKea.RelayAddresses), "lo[10.20.1.1]")
	}
}
