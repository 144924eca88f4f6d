// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"os"
	"strings"
	"testing"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// This file checks that no error, edit or restart changes whether a resource manages its object.

const handMadeComment = "Tromsø, rack 4"

// forbidAdoption leaves a resource only the rights that its status records.
func forbidAdoption(spec *v1alpha1.ClusterProviderConfigSpec) {
	spec.Access = []v1alpha1.Access{{Adopt: v1alpha1.TakeoverNever, ManageSubnets: true}}
}

func (s *lifecycleFixture) expectManagement(r lifecycle.Resource, want v1alpha1.Management) {
	s.t.Helper()
	got := s.getFieldJSON(s.kind.name, r.GetName(), "status", "atProvider", "management")
	expectEqual(s.t, "the management", strings.Trim(got, `"`), string(want))
}

// An object from Kea's file stays adopted although Kea starts once without subnet_cmds. A running provider
// would wait for mirror.SubnetGrace before it reports HookMissing.
func prepareHookMissingOnce(s *lifecycleFixture) (whileStopped, afterStart func()) {
	s.setKeaObject(newHandMadeObject(handMadeFile))
	s.sendCommand("config-write", jsonObject{})
	file, err := os.ReadFile(s.kea.Config)
	if err != nil {
		s.t.Fatal(err)
	}
	r := s.createReadyResource("web", withExternalName)
	s.updateConfig(forbidAdoption)
	whileStopped = func() {
		s.kea.EditConfig(s.t, func(o *testenv.KeaOptions) { o.Hooks = []string{testenv.HookHostCmds, testenv.HookLeaseCmds} })
		s.kea.Restart(s.t)
	}
	return whileStopped, func() {
		s.awaitConditions(r, isNotReady(v1alpha1.ReasonHookMissing, ""))
		s.expectManagement(r, v1alpha1.ManagementManaged)

		if err := os.WriteFile(s.kea.Config, file, 0o600); err != nil {
			s.t.Fatal(err)
		}
		s.kea.Restart(s.t)
		s.awaitKeaState(adoptedBy(r, firstFile))
	}
}

// An adopted object without a marker is deleted with its resource, whatever Ready reports.
func testDeletedWhileBlocked(s *lifecycleFixture) {
	r := s.createResourceWithOpaqueOption()
	s.updateResource(r, withBootFile(secondFile))
	s.awaitConditions(r, syncedButNotReady(v1alpha1.ReasonOpaqueOption, "")...)
	s.deleteObjectAndWait(r)
	s.expectKeaState(keaState{})
}

// A resource that may adopt nothing names the field that a restored provider configuration lacks.
func testRebuiltCluster(s *lifecycleFixture) {
	object := newHandMadeObject(firstFile)
	object.userContext = s.newForeignMarker(s.namespace + "/web")
	s.setKeaObject(object)
	s.updateConfig(forbidAdoption)
	s.awaitSnapshots(2)
	s.awaitConditions(s.createResource("web"), condition{Type: xpv2.TypeReady, Status: corev1.ConditionFalse, Message: "set formerClusterUIDs"})
}

// Neither an observer nor a rival shows a tenant the user-context of another owner.
func testForeignUserContext(s *lifecycleFixture) {
	object := newHandMadeObject(firstFile)
	object.userContext = s.newForeignMarker("other/web")
	object.userContext["comment"] = handMadeComment
	s.setKeaObject(object)
	s.awaitSnapshots(2)
	s.updateConfig(func(spec *v1alpha1.ClusterProviderConfigSpec) { spec.Access = []v1alpha1.Access{{ManageSubnets: true}} })
	observer := s.createReadyResource("observer", withPolicies(observeOnly...))
	rival := s.createResource("rival")
	s.awaitConditions(rival, isNotReady(v1alpha1.ReasonOwnedByAnother, ""))
	for _, r := range []lifecycle.Resource{observer, rival} {
		s.expectManagement(r, v1alpha1.ManagementObserved)
		if status := s.getFieldJSON(s.kind.name, r.GetName(), "status"); strings.Contains(status, handMadeComment) {
			s.t.Errorf("the status of %s shows the comment: %s", r.GetName(), status)
		}
	}
}

// The spec changes while Kea and the provider restart. The hand-made settings return from the status.
func prepareEditedMeanwhile(s *lifecycleFixture) (whileStopped, afterStart func()) {
	object := newHandMadeObject(handMadeFile)
	object.userContext = jsonObject{"comment": handMadeComment}
	s.setKeaObject(object)
	r := s.createReadyResource("web", withExternalName)
	whileStopped = func() {
		s.updateResource(r, withBootFile(secondFile))
		s.kea.Restart(s.t)
	}
	return whileStopped, func() {
		s.awaitKeaState(adoptedBy(r, secondFile))
		expectEqual(s.t, "the comment", s.getKeaObject().userContext["comment"], handMadeComment)
	}
}

// Under spec.access, a tool adds a condition while the status is the only record of the object.
func prepareForeignCondition(s *lifecycleFixture) (whileStopped, afterStart func()) {
	s.setKeaObject(newHandMadeObject(handMadeFile))
	r := s.createReadyResource("web", withExternalName)
	s.updateConfig(forbidAdoption)
	return s.kea.Stop, func() {
		s.awaitConditions(r, isNotSynced(""))
		scanned := r.DeepCopyObject().(lifecycle.Resource)
		scanned.SetConditions(xpv2.Condition{Type: "Scanned", Status: corev1.ConditionTrue, Reason: "Passed", LastTransitionTime: metav1.Now()})
		s.updateStatusAs(s.client, r, scanned)
		s.awaitRequestedReconcile(r)
		s.kea.Start(s.t)
		s.awaitKeaState(adoptedBy(r, firstFile))
	}
}

// TestEditsAroundCrash checks that the address in Kea's file does not return if Kea dies during an edit, and a
// second edit follows.
func TestEditsAroundCrash(t *testing.T) {
	t.Parallel()
	inFile := testenv.DefaultSubnet()
	inFile.Reservations = []jsonObject{{"hw-address": mac, "ip-address": addressOf(40)}}
	o := testenv.KeaOptions{Subnets: []testenv.Subnet{inFile}}
	relay := testenv.NewRelay(t, 1)
	relay.Configure(0, &o)
	fx := shared.newFixture(t, testenv.StartKea(t, o))
	fx.connectToKea(fx.kea, "", "")
	proxy := newInterceptor(t, fx.kea)
	config := fx.newConfig()
	config.Spec.Servers[0].URL = proxy.URL
	fx.createObject(config)
	r := fx.createReadyReservation(named(fx.newStaticReservation("vm", addressOf(40))))
	fx.updateObject(r, withAddress(addressOf(50)))
	fx.awaitAddress(r, addressOf(50))

	proxy.runBefore("reservation-update", mac, func() bool {
		fx.kea.Kill()
		return false
	})
	for _, hostname := range []string{"first", "second"} {
		fx.updateObject(r, func(r *v1alpha1.KeaReservation) { r.Spec.ForProvider.Hostname = &hostname })
		fx.awaitConditions(r, isNotSynced(""))
	}
	fx.kea.Start(t)
	fx.awaitConditions(r, isReady, isSynced)
	expectEqual(t, "the leased address", awaitLease(t, relay, mac), addressOf(50))
}

// TestFieldRemovedDuringRestart checks that the status tells a field that the spec has dropped from a hand-made field.
func TestFieldRemovedDuringRestart(t *testing.T) {
	t.Parallel()
	c := borrowCluster(t)
	c.startProvider()
	s := newLifecycleFixture(t, c.environment, lifecycleKinds[0])
	s.setKeaObject(newHandMadeObject(handMadeFile))
	r := s.createReadyResource("web", withExternalName)
	c.provider.stop()
	s.patchSpec(r, `{"forProvider": {"bootFileName": null}}`)
	s.kea.Restart(t)
	c.startProvider()
	s.awaitKeaState(adoptedBy(r, ""))
}
