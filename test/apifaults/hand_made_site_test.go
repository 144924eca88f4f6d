// SPDX-License-Identifier: Apache-2.0

package apifaults

import (
	"strings"
	"testing"
	"testing/synctest"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	corev1 "k8s.io/api/core/v1"

	"github.com/vitistack/provider-kea/internal/kea/keatest"
	model "github.com/vitistack/provider-kea/test/revertmodel"
)

// This file contains the steps of the histories that the model cannot express, such as edits of Kea's file.

// runOnSite runs a test on servers that have the same hand-made object in their files.
func runOnSite(t *testing.T, k *kind, layout model.Layout, inFile model.Values, test func(revertSite)) {
	synctest.Test(t, func(t *testing.T) {
		s := newRevertSite(t, k, model.Setup{Object: objectOf(k), Storage: model.File, Layout: layout}, inFile)
		defer func() { s.provider.end() }()
		test(s)
	})
}

// newSpec returns spec.forProvider with some settings.
func (s revertSite) newSpec(values spec) map[string]any {
	return s.Object.ForProvider(model.Step{Spec: values})
}

func (s revertSite) adopt(forProvider map[string]any) {
	s.createResource(forProvider)
	s.awaitProvider()
}

func (s revertSite) applySpec(forProvider map[string]any) {
	s.setSpec(forProvider)
	s.awaitProvider()
}

// replaceSubnetInFile restarts a server with another subnet in its file. No simulated time passes meanwhile, so the provider
// sees only the result.
func (s revertSite) replaceSubnetInFile(server int, subnet map[string]any) {
	family := s.kind.family
	subnet["id"] = handMadeSubnetID
	s.keas[server].Restart()
	s.sendCommand(server, family.Name("subnet4-update"), map[string]any{family.Name("subnet4"): []any{subnet}})
	s.sendCommand(server, "config-write", map[string]any{})
	s.keas[server].Restart()
}

// replaceSharedNetworkInFile restarts the only server with a file that has the subnet in another shared network, and that
// lacks the former network.
func (s revertSite) replaceSharedNetworkInFile(former, current int) {
	s.keas[0].Restart()
	s.sendCommand(0, "network4-del", map[string]any{"name": s.Object.Text(model.SharedNetwork, former)})
	s.sendCommand(0, "network4-subnet-add", map[string]any{"name": s.Object.Text(model.SharedNetwork, current), "id": handMadeSubnetID})
	s.sendCommand(0, "config-write", map[string]any{})
	s.keas[0].Restart()
}

// deleteObjectFromFile deletes the hand-made object from a server and its file.
func (s revertSite) deleteObjectFromFile(server int) {
	if s.Object.IsSubnet() {
		s.sendCommand(server, s.kind.family.Name("subnet4-del"), map[string]any{"id": handMadeSubnetID})
	} else {
		host := map[string]any{"subnet-id": 1, "identifier-type": "hw-address", "identifier": s.Object.MAC, "operation-target": "memory"}
		s.sendCommand(server, "reservation-del", host)
	}
	s.sendCommand(server, "config-write", map[string]any{})
}

func (s revertSite) stopServers(servers ...int) {
	for _, server := range servers {
		s.keas[server].Fail(keatest.Fault{Kind: keatest.Refuse})
	}
	s.awaitProvider()
}

// startServers starts one server after the other.
func (s revertSite) startServers(servers ...int) {
	for _, server := range servers {
		s.keas[server].ClearFaults()
		s.keas[server].Restart()
		s.awaitProvider()
	}
}

// restartApart stops both servers of a pair, and starts them one after the other.
func (s revertSite) restartApart() {
	s.stopServers(primary, standby)
	s.startServers(primary, standby)
}

// expectSettings checks that the resource is Ready, and that every server has the settings.
func (s revertSite) expectSettings(want model.Values) {
	s.t.Helper()
	if ready := s.get("a").GetCondition(xpv2.TypeReady); ready.Status != corev1.ConditionTrue {
		s.t.Errorf("the resource is not Ready: %s: %s", ready.Reason, ready.Message)
	}
	for server := range s.keas {
		s.expectSettingsOn(server, want)
	}
}

func (s revertSite) expectSettingsOn(server int, want model.Values) {
	s.t.Helper()
	if got := s.valuesOn(server); got != want {
		s.t.Errorf("kea%d has %v, want %v", server+1, got, want)
	}
}

func (s revertSite) expectBlocked(message string) {
	s.t.Helper()
	ready := s.get("a").GetCondition(xpv2.TypeReady)
	if ready.Status != corev1.ConditionFalse || !strings.Contains(ready.Message, message) {
		s.t.Fatalf("Ready is %s: %s: %s, want False with %q", ready.Status, ready.Reason, ready.Message, message)
	}
}

// expectPoolClasses checks the client classes of the only pool on every server.
func (s revertSite) expectPoolClasses(want string) {
	s.t.Helper()
	for server := range s.keas {
		for _, subnet := range s.subnets(server) {
			if subnet.ID != handMadeSubnetID {
				continue
			}
			if len(subnet.Pools) != 1 || strings.Join(subnet.Pools[0].ClientClasses, " ") != want {
				s.t.Errorf("kea%d has the pools %+v, want one pool with the classes %q", server+1, subnet.Pools, want)
			}
		}
	}
}

// poolOf returns the first pool of a spec, or of a subnet in Kea's format.
func poolOf(subnet map[string]any) map[string]any { return subnet["pools"].([]map[string]any)[0] }
