// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	corev1 "k8s.io/api/core/v1"
	kerrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
)

// TestLifecycle checks the rules that every kind of managed resource follows. The provider does not
// poll, so each reaction to a change in Kea comes from a snapshot.
func TestLifecycle(t *testing.T) {
	t.Parallel()
	cases := map[string]func(*lifecycleFixture){
		"OtherCluster":             testOtherCluster,
		"RebuiltCluster":           testRebuiltCluster,
		"OtherNamespace":           testOtherNamespace,
		"Adoption":                 testAdoption,
		"AlreadyExists":            testAlreadyExists,
		"AlreadyExistsUnseen":      testAlreadyExistsUnseen,
		"AlreadyExistsOnOneServer": testAlreadyExistsOnOneServer,
		"MarkerOnOneServer":        testMarkerOnOneServer,
		"RenameWithoutMarker":      testRenameWithoutMarker,
		"AdoptionDenied":           testAdoptionDenied,
		"ForgedStatus":             testForgedStatus,
		"DeletedWhileBlocked":      testDeletedWhileBlocked,
		"ForeignUserContext":       testForeignUserContext,
		"OldestAdopter":            testOldestAdopter,
		"OpaqueOption":             testOpaqueOption,
		"OpaqueOptionLost":         testOpaqueOptionLost,
		"RenameCreateFirst":        testRenameCreateFirst,
		"RenameDeleteFirst":        testRenameDeleteFirst,
		"Recreated":                testRecreated,
		"Drift":                    testDrift,
		"RestartBeforeSave":        testRestartBeforeSave,
		"Refusal":                  testRefusal,
		"Observe":                  testObserve,
		"WithoutCreate":            testWithoutCreate,
		"WithoutUpdate":            testWithoutUpdate,
		"WithoutDelete":            testWithoutDelete,
		"Pause":                    testPause,
		"PausedSuccessor":          testPausedSuccessor,
		"ConnectionSecret":         testConnectionSecret,
		"AbandonOneServer":         testAbandonOneServer,
		"AbandonAllServers":        testAbandonAllServers,
		"AppliedAfterAbandon":      testAppliedAfterAbandon,
		"Metrics":                  testMetrics,
	}
	// These cases create, adopt, update, restore, report and delete an object.
	forEveryKind := []string{"AlreadyExists", "Adoption", "Drift", "WithoutDelete", "Metrics"}
	for _, kind := range lifecycleKinds {
		for name, run := range cases {
			t.Run(kind.name+kind.variant+"/"+name, func(t *testing.T) {
				if !slices.Contains(forEveryKind, name) {
					kind.skipRepetition(t)
				}
				t.Parallel()
				s := newLifecycleFixture(t, &shared.environment, kind)
				run(s)
				s.expectNothingStale()
			})
		}
	}
}

// Another cluster's object can be observed. It is neither changed nor deleted without the adopt
// annotation, even by a resource with an external name.
func testOtherCluster(s *lifecycleFixture) {
	theirs := newHandMadeObject(handMadeFile)
	theirs.userContext = s.newForeignMarker("prod/web")
	s.setKeaObject(theirs)
	s.awaitSnapshots(2)
	blocked := syncedButNotReady(v1alpha1.ReasonOwnedByAnother, "a "+s.kind.name+" of another cluster")
	r := s.createReadyResource("first", withPolicies(observeOnly...))
	s.updateResource(r, withPolicies(xpv2.ManagementActionAll))
	s.awaitConditions(r, blocked...)
	s.deleteObjectAndWait(r)
	s.expectKeaState(keaState{"prod/web", handMadeFile, handMadeServer})

	r = s.createResource("second", withExternalName)
	s.awaitConditions(r, blocked...)
	s.updateResource(r, withAdopt("True"))
	s.awaitKeaState(adoptedBy(r, firstFile))
	s.awaitConditions(r, isReady, isSynced)
	s.awaitLogLine(`"operation":"adopt"`, `{"field":"owner","old":"prod/web of cluster another","new":"`+lifecycle.Name(r)+`"}`)
}

// A resource in another namespace names the owner, inherits nothing, and creates the object anew when
// the owner is deleted.
func testOtherNamespace(s *lifecycleFixture) {
	s.setKeaObject(newHandMadeObject(handMadeFile))
	first := s.createReadyResource("first", withExternalName)
	second := s.createResource("second", inOtherNamespace, withBootFile(secondFile))
	s.awaitConditions(second, syncedButNotReady(v1alpha1.ReasonOwnedByAnother, s.kind.name+" "+lifecycle.Name(first))...)
	s.expectKeaState(adoptedBy(first, firstFile))
	s.deleteObjectAndWait(first)
	s.awaitConditions(second, isReady, isSynced)
	s.expectKeaState(ownedBy(second, secondFile))
}

// An unowned object is adopted with its unmanaged settings, and is then deleted with its resource.
func testAdoption(s *lifecycleFixture) {
	s.setKeaObject(newHandMadeObject(handMadeFile))
	r := s.createReadyResource("web", withExternalName)
	s.awaitKeaState(adoptedBy(r, firstFile))
	value := func(bootFile string) string { return strings.TrimPrefix(s.inFile(bootFile), `"`+s.bootFileField+`": `) }
	replaced := fmt.Sprintf("in Kea: %s %s (now %s).", s.bootFileField, value(handMadeFile), value(firstFile))
	if e := s.awaitAdoptionEvent(r.GetName()); e.Type != corev1.EventTypeWarning || !strings.Contains(e.Message, replaced) {
		s.t.Errorf("want a warning with %q, got %s %q", replaced, e.Type, e.Message)
	}
	s.deleteObjectAndWait(r)
	s.expectKeaState(keaState{})
}

// Without the right to adopt, observing an object gives no claim to it. A resource's own object stays
// its own when the marker is lost.
func testAdoptionDenied(s *lifecycleFixture) {
	s.setKeaObject(newHandMadeObject(firstFile))
	s.awaitSnapshots(2)
	s.updateConfig(func(spec *v1alpha1.ClusterProviderConfigSpec) {
		spec.Access = []v1alpha1.Access{{Namespaces: &v1alpha1.NamespaceSelector{}, Adopt: v1alpha1.TakeoverNever, ManageSubnets: true}}
	})
	r := s.createReadyResource("observer", withPolicies(observeOnly...))
	s.updateResource(r, withPolicies(xpv2.ManagementActionAll), withAdopt("true"))
	s.awaitConditions(r, syncedButNotReady(v1alpha1.ReasonNotAllowed, "spec.access")...)
	s.deleteObjectAndWait(r)
	s.expectKeaState(keaState{"", firstFile, handMadeServer})

	if err := s.kind.remove(s.t.Context(), s.keaClient); err != nil {
		s.t.Fatal(err)
	}
	r = s.createReadyResource("creator")
	s.updateKeaObject(func(o *keaObject) { o.userContext = nil })
	s.awaitKeaState(ownedBy(r, firstFile))
}

// Of two resources with the adopt annotation, the older one keeps the object until it gives it up.
func testOldestAdopter(s *lifecycleFixture) {
	older := s.createReadyResource("older", withAdopt("true"))
	younger := s.createResource("younger", inOtherNamespace, withAdopt("true"), withBootFile(secondFile))
	s.awaitConditions(younger, syncedButNotReady(v1alpha1.ReasonOwnedByAnother, lifecycle.Name(older))...)
	s.expectKeaStateAfterSnapshots(ownedBy(older, firstFile))
	expectEqual(s.t, "the number of writes", s.countWrites(), 1)

	s.updateResource(older, withAdopt("false"))
	s.awaitConditions(younger, isReady, isSynced)
	s.awaitConditions(older, syncedButNotReady(v1alpha1.ReasonOwnedByAnother, lifecycle.Name(younger))...)
	s.expectKeaState(ownedBy(younger, secondFile))
}

// createResourceWithOpaqueOption adopts a hand-made object with an option whose content Kea does not return.
func (s *lifecycleFixture) createResourceWithOpaqueOption() lifecycle.Resource {
	s.t.Helper()
	o := newHandMadeObject(firstFile)
	o.options = []kea.OptionData{s.opaqueOption}
	s.setKeaObject(o)
	s.awaitSnapshots(2)
	return s.createReadyResource("web", withExternalName)
}

// An object with an opaque option is never written, not even to mark it, but is deleted with its
// resource.
func testOpaqueOption(s *lifecycleFixture) {
	r := s.createResourceWithOpaqueOption()
	s.awaitAdoptionEvent(r.GetName())
	s.updateResource(r, withBootFile(secondFile))
	s.awaitConditions(r, syncedButNotReady(v1alpha1.ReasonOpaqueOption, s.getOpaqueOptionName())...)
	s.updateResource(r, withBootFile(firstFile))
	s.awaitConditions(r, isReady, isSynced)
	s.expectKeaState(keaState{"", firstFile, handMadeServer})
	expectEqual(s.t, "the number of writes", s.countWrites(), 0)

	// Without a marker, a resource in another namespace holds the object too. The last one deletes it.
	duplicate := s.createReadyResource("duplicate", inOtherNamespace, withExternalName)
	s.deleteObjectAndWait(duplicate)
	s.expectKeaState(keaState{"", firstFile, handMadeServer})
	expectEqual(s.t, "the number of writes", s.countWrites(), 0)
	s.deleteObjectAndWait(r)
	s.expectKeaState(keaState{})
}

// A lost object is restored without its opaque option, and the loss is reported.
func testOpaqueOptionLost(s *lifecycleFixture) {
	r := s.createResourceWithOpaqueOption()
	s.kea.Restart(s.t)
	s.awaitKeaState(adoptedBy(r, firstFile))
	expectEqual(s.t, "the number of options", len(s.getKeaObject().options), 0)
	s.awaitResourceEvent(r, "ContentLost", s.getOpaqueOptionName())
	s.awaitConditions(r, isReady, isSynced)
}

// A renamed resource inherits the object, with its unmanaged settings and everything in it.
func testRenameCreateFirst(s *lifecycleFixture) {
	s.setKeaObject(newHandMadeObject(handMadeFile))
	before := s.createReadyResource("before", withExternalName)
	awaitDependent := s.createDependent()
	after := s.createResource("after", withBootFile(secondFile))
	s.awaitConditions(after, syncedButNotReady(v1alpha1.ReasonOwnedByAnother, lifecycle.Name(before))...)
	s.deleteObjectAndWait(before)
	s.awaitConditions(after, isReady, isSynced)
	s.awaitKeaState(adoptedBy(after, secondFile))
	awaitDependent()
}

// The successor also inherits from a resource whose deletion is waiting.
func testRenameDeleteFirst(s *lifecycleFixture) {
	s.setKeaObject(newHandMadeObject(handMadeFile))
	before := s.createReadyResource("before", withExternalName)
	awaitDependent := s.createDependent()
	if s.kind.newDependent == nil {
		s.updateResource(before, withPaused("true")) // Nothing else would delay the deletion.
		s.awaitConditions(before, isPaused)
	}
	s.deleteObject(before)
	s.awaitConditions(before, condition{Type: xpv2.TypeSynced, Status: corev1.ConditionFalse})
	after := s.createReadyResource("after", withBootFile(secondFile))
	if s.kind.newDependent == nil {
		s.updateResource(before, withPaused("false"))
	}
	s.awaitDeletion(before)
	s.awaitKeaState(adoptedBy(after, secondFile))
	awaitDependent()
	s.kea.Restart(s.t)
	s.awaitKeaState(adoptedBy(after, secondFile))
	awaitDependent()
}

// A resource that is recreated under the same name resets no field of its predecessor, even if it only
// observes the object at first. It resets a field that its own spec has set.
func testRecreated(s *lifecycleFixture) {
	omitBootFile := fmt.Sprintf(`{"forProvider":{%q:null}}`, s.bootFileSpec)
	s.deleteObjectAndWait(s.createReadyResource("web", withPolicies(withoutDelete...)))
	r := s.createResource("web", withPaused("true"), withPolicies(observeOnly...))
	s.patchSpec(r, omitBootFile)
	s.updateResource(r, withPaused("false"))
	s.awaitConditions(r, isReady, isSynced)
	s.updateResource(r, withPolicies(xpv2.ManagementActionAll))
	s.awaitConditions(r, isReady, isSynced)
	s.expectKeaStateAfterSnapshots(ownedBy(r, firstFile))

	s.updateResource(r, withBootFile(secondFile))
	s.awaitKeaState(ownedBy(r, secondFile))
	s.patchSpec(r, omitBootFile)
	s.awaitKeaState(ownedBy(r, firstFile))

	// The resource takes the predecessor's value over, and then removes it.
	s.updateResource(r, withBootFile(firstFile))
	s.awaitConditions(r, isReady, isSynced)
	s.patchSpec(r, omitBootFile)
	s.awaitKeaState(ownedBy(r, ""))
}

// Every change in Kea is repaired, also while the provider writes other objects.
func testDrift(s *lifecycleFixture) {
	r := s.createReadyResource("web")
	want := ownedBy(r, firstFile)
	unrelated := s.kind.newUnrelatedResource(s.fixture, "unrelated")
	s.createObject(unrelated)
	s.updateKeaObject(func(o *keaObject) { o.bootFile = handMadeFile })
	s.awaitConditions(unrelated, isReady, isSynced)
	s.awaitKeaState(want)

	s.updateKeaObject(func(o *keaObject) { o.userContext = nil })
	s.awaitKeaState(want)
	if err := s.kind.remove(s.t.Context(), s.keaClient); err != nil {
		s.t.Fatal(err)
	}
	s.awaitKeaState(want)
	s.kea.Restart(s.t)
	s.awaitKeaState(want)
	s.awaitConditions(r, isReady, isSynced)
	s.awaitNoActivity(r)
}

// A restart of Kea between a change and its save undoes neither a creation nor a deletion.
func testRestartBeforeSave(s *lifecycleFixture) {
	s.updateConfig(s.enableConfigWrite)
	r := s.createReadyResource("web")
	s.kea.Restart(s.t)
	s.awaitKeaState(ownedBy(r, firstFile))
	s.awaitKeaFile(firstFile, fileContains)

	s.deleteObjectAndWait(r)
	s.kea.Restart(s.t)
	s.awaitKeaFile(firstFile, fileLacks)
	s.expectKeaState(keaState{})
}

// A refused creation or update is reported with Kea's reason and is not sent again. The previous
// object keeps serving, also after a restart of Kea.
func testRefusal(s *lifecycleFixture) {
	refused := syncedButNotReady(v1alpha1.ReasonRefused, refusalText)
	r := s.createResource("web", withOptions(s.refusedOption))
	s.awaitConditions(r, refused...)
	s.awaitRequestedReconcile(r)
	s.expectKeaState(keaState{})
	expectEqual(s.t, "the number of writes", s.countWrites(), 1)

	s.updateResource(r, withOptions())
	s.awaitConditions(r, isReady, isSynced)
	s.updateResource(r, withOptions(s.refusedOption), withBootFile(secondFile))
	s.awaitConditions(r, refused...)
	expectEqual(s.t, "status.observedGeneration", r.GetObservedGeneration(), r.GetGeneration())
	written := s.countWrites()
	s.awaitRequestedReconcile(r)
	s.expectKeaStateAfterSnapshots(ownedBy(r, firstFile))
	expectEqual(s.t, "the number of writes", s.countWrites(), written)

	s.kea.Restart(s.t)
	s.awaitKeaState(ownedBy(r, firstFile))
	s.awaitConditions(r, refused...)
	s.updateResource(r, withOptions())
	s.awaitConditions(r, isReady, isSynced)
	s.expectKeaState(ownedBy(r, secondFile))
}

// An observed object is reported, with its differences, and is never marked, restored or deleted.
func testObserve(s *lifecycleFixture) {
	s.setKeaObject(newHandMadeObject(firstFile))
	s.awaitSnapshots(2)
	r := s.createReadyResource("web", withPolicies(observeOnly...))
	expectEqual(s.t, "the message of Ready", r.GetCondition(xpv2.TypeReady).Message, "")
	expectEqual(s.t, "the boot file in the status", s.kind.observedBootFile(r), firstFile)

	s.updateResource(r, withBootFile(secondFile))
	s.awaitConditions(r, isSynced, condition{Type: xpv2.TypeReady, Status: corev1.ConditionTrue, Message: s.bootFileField})
	if message := r.GetCondition(xpv2.TypeReady).Message; strings.Contains(message, "user-context") {
		s.t.Errorf("Ready reports the missing marker as a difference: %s", message)
	}
	s.kea.Restart(s.t)
	s.expectKeaStateAfterSnapshots(keaState{})
	s.setKeaObject(newHandMadeObject(firstFile))
	s.deleteObjectAndWait(r)
	s.expectKeaState(keaState{"", firstFile, handMadeServer})
	expectEqual(s.t, "the number of writes", s.countWrites(), 0)
}

// Without Create, an object is updated but neither created nor restored.
func testWithoutCreate(s *lifecycleFixture) {
	r := s.createResource("web", withPolicies(xpv2.ManagementActionObserve, xpv2.ManagementActionUpdate))
	s.awaitConditions(r, syncedButNotReady(xpv2.ReasonUnavailable, "")...)
	s.expectKeaState(keaState{})
	s.setKeaObject(newHandMadeObject(handMadeFile))
	s.awaitKeaState(adoptedBy(r, firstFile))
	s.awaitConditions(r, isReady, isSynced)
	s.kea.Restart(s.t)
	s.expectKeaStateAfterSnapshots(keaState{})
	s.updateResource(r, withPolicies(xpv2.ManagementActionAll))
	s.awaitKeaState(adoptedBy(r, firstFile))
}

// Without Update, an object is created and deleted, and a difference is only reported.
func testWithoutUpdate(s *lifecycleFixture) {
	r := s.createReadyResource("web", withPolicies(xpv2.ManagementActionObserve, xpv2.ManagementActionCreate, xpv2.ManagementActionDelete))
	s.updateResource(r, withBootFile(secondFile))
	s.awaitConditions(r, isSynced, condition{Type: xpv2.TypeReady, Status: corev1.ConditionTrue, Message: s.bootFileField})
	s.expectKeaState(ownedBy(r, firstFile))
	s.deleteObjectAndWait(r)
	s.expectKeaState(keaState{})
}

// Without Delete, the object stays in Kea with its marker. It is reported as an orphan and left alone,
// and a new resource in the same namespace gets it back.
func testWithoutDelete(s *lifecycleFixture) {
	s.setKeaObject(newHandMadeObject(handMadeFile))
	r := s.createReadyResource("web", withExternalName, withPolicies(withoutDelete...))
	awaitDependent := s.createDependent()
	s.awaitKeaState(adoptedBy(r, firstFile))
	s.deleteObjectAndWait(r)
	s.awaitOrphans(1)
	s.expectKeaState(adoptedBy(r, firstFile))
	awaitDependent()
	expectEqual(s.t, "the list of orphans", s.listOrphans(), fmt.Sprintf("PROVIDER-CONFIG NAMESPACE/NAME %s ClusterProviderConfig/%s %s %s",
		s.kind.orphanHeader, s.namespace, lifecycle.Name(r), s.kind.orphanRow))

	r = s.createReadyResource("renamed")
	s.awaitKeaState(adoptedBy(r, firstFile))
	expectEqual(s.t, "the list of orphans", s.listOrphans(), "")
	s.awaitOrphans(0)
}

// The object of a paused resource is neither updated, nor restored, nor deleted.
func testPause(s *lifecycleFixture) {
	r := s.createReadyResource("web")
	s.updateResource(r, withPaused("true"), withBootFile(secondFile))
	s.awaitConditions(r, isPaused)
	s.expectKeaStateAfterSnapshots(ownedBy(r, firstFile))
	s.kea.Restart(s.t)
	s.expectKeaStateAfterSnapshots(keaState{})
	s.updateResource(r, withPaused("false"))
	s.awaitKeaState(ownedBy(r, secondFile))
	s.awaitConditions(r, isReady, isSynced)

	s.updateResource(r, withPaused("true"))
	s.awaitConditions(r, isPaused)
	s.deleteObject(r)
	s.expectKeaStateAfterSnapshots(ownedBy(r, secondFile))
	s.updateResource(r, withPaused("false"))
	s.awaitDeletion(r)
	s.expectKeaState(keaState{})
}

// An empty list of policies pauses a resource, so the resource inherits nothing.
func testPausedSuccessor(s *lifecycleFixture) {
	before := s.createReadyResource("before")
	after := s.createResource("after")
	s.awaitConditions(after, syncedButNotReady(v1alpha1.ReasonOwnedByAnother, lifecycle.Name(before))...)
	s.patchSpec(after, `{"managementPolicies":[]}`)
	s.awaitConditions(after, isPaused)
	s.deleteObjectAndWait(before)
	s.expectKeaState(keaState{})
}

// writeConnectionSecretToRef creates no Secret, and causes a warning while it is set.
func testConnectionSecret(s *lifecycleFixture) {
	r := s.createReadyResource("web", func(_ *lifecycleFixture, r lifecycle.Resource) {
		r.SetWriteConnectionSecretToReference(&xpv2.LocalSecretReference{Name: "details"})
	})
	s.awaitConditions(r, condition{
		Type:    v1alpha1.TypeWarning,
		Status:  corev1.ConditionTrue,
		Reason:  v1alpha1.ReasonNoConnectionDetails,
		Message: "spec.writeConnectionSecretToRef",
	})
	s.awaitNoActivity(r)
	if err := s.client.Get(s.t.Context(), s.newObjectKey("details"), &corev1.Secret{}); !kerrors.IsNotFound(err) {
		s.t.Errorf("getting the Secret returned %v, want NotFound", err)
	}
	s.patchSpec(r, `{"writeConnectionSecretToRef":null}`)
	s.awaitConditions(r, isReady, isSynced)
	expectEqual(s.t, "the warning", r.GetCondition(v1alpha1.TypeWarning).Message, "")
}

// deleteResourceAndAbandonServer deletes a resource whose server is down, and then abandons the server.
func (s *lifecycleFixture) deleteResourceAndAbandonServer(r lifecycle.Resource, server string) {
	s.t.Helper()
	s.deleteObject(r)
	s.awaitConditions(r, condition{Type: xpv2.TypeSynced, Status: corev1.ConditionFalse, Message: v1alpha1.AnnotationKeyAbandon + ": " + server})
	s.updateResource(r, withAnnotation(v1alpha1.AnnotationKeyAbandon, "unknown, "+server))
	s.awaitDeletion(r)
}

// A deletion waits for a server that is down until the server is abandoned. The other server is
// cleaned up, and the abandoned server does not get the object back.
func testAbandonOneServer(s *lifecycleFixture) {
	second := s.addSecondServer()
	r := s.createResource("web")
	s.awaitConditions(r, readyOnAllServers...)
	second.Kill()
	s.deleteResourceAndAbandonServer(r, "kea2")
	s.expectKeaState(keaState{})

	second.Start(s.t)
	healthy := isHealthy
	if s.family == kea.DHCPv6 {
		healthy.Type = v1alpha1.TypeDHCP6Healthy
	}
	s.awaitConditions(s.newConfigRef(), healthy)
	s.connectToKea(second, "", "")
	s.expectKeaStateAfterSnapshots(keaState{})
}

// The object that an abandoned server had at the last read is the resource's own, so a new resource need not wait.
func testAppliedAfterAbandon(s *lifecycleFixture) {
	second := s.addSecondServer()
	r := s.createResource("web")
	s.awaitConditions(r, readyOnAllServers...)
	second.Kill()
	s.deleteResourceAndAbandonServer(r, "kea2")

	r = s.createResource("web")
	s.awaitConditions(r, isReady)
	s.expectKeaState(ownedBy(r, firstFile))
}

func testAbandonAllServers(s *lifecycleFixture) {
	r := s.createReadyResource("web")
	s.kea.Kill()
	s.deleteResourceAndAbandonServer(r, "kea1")
}

// Resources are counted by condition, and the objects in Kea by server.
func testMetrics(s *lifecycleFixture) {
	first := s.createReadyResource("first")
	s.createResource("second")
	s.awaitMetric(s.kind.conditionsMetric, `condition="Ready",config=%q,reason="`+string(first.GetCondition(xpv2.TypeReady).Reason)+`",status="True"`, 1)
	s.awaitMetric(s.kind.conditionsMetric, `condition="Ready",config=%q,reason="OwnedByAnother",status="False"`, 1)
	s.awaitMetric(s.kind.conditionsMetric, `condition="Synced",config=%q,reason="ReconcileSuccess",status="True"`, 2)
	s.awaitMetric(s.kind.objectsMetric, `config=%q,`+s.getDaemonLabel()+`,server="kea1"`, s.kind.objectsInEmptyKea+1)
}
