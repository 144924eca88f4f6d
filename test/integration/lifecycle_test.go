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
	"github.com/vitistack/provider-kea/internal/testenv"
)

// TestLifecycle checks the rules that every kind of managed resource follows. The provider does not
// poll, so each reaction to a change in Kea comes from a snapshot.
func TestLifecycle(t *testing.T) {
	t.Parallel()
	cases := map[string]func(*suite){
		"OtherCluster":      testOtherCluster,
		"OtherNamespace":    testOtherNamespace,
		"Adoption":          testAdoption,
		"AdoptionDenied":    testAdoptionDenied,
		"OldestAdopter":     testOldestAdopter,
		"OpaqueOption":      testOpaqueOption,
		"OpaqueOptionLost":  testOpaqueOptionLost,
		"RenameCreateFirst": testRenameCreateFirst,
		"RenameDeleteFirst": testRenameDeleteFirst,
		"Recreated":         testRecreated,
		"Drift":             testDrift,
		"RestartBeforeSave": testRestartBeforeSave,
		"Refusal":           testRefusal,
		"Observe":           testObserve,
		"WithoutCreate":     testWithoutCreate,
		"WithoutUpdate":     testWithoutUpdate,
		"WithoutDelete":     testWithoutDelete,
		"Pause":             testPause,
		"PausedSuccessor":   testPausedSuccessor,
		"ConnectionSecret":  testConnectionSecret,
		"AbandonOneServer":  testAbandonOneServer,
		"AbandonAllServers": testAbandonAllServers,
		"Metrics":           testMetrics,
	}
	// These cases create, adopt, update, restore, report and delete an object.
	forEveryKind := []string{"Adoption", "Drift", "WithoutDelete", "Metrics"}
	for _, kind := range lifecycleKinds {
		for name, run := range cases {
			t.Run(kind.name+kind.variant+"/"+name, func(t *testing.T) {
				if kind.sharesCode() && !slices.Contains(forEveryKind, name) {
					testenv.SkipUnlessAllTests(t)
				}
				t.Parallel()
				s := newSuite(t, &shared.environment, kind)
				run(s)
				s.checkNothingStale()
			})
		}
	}
}

// Another cluster's object can be observed. It is neither changed nor deleted without the adopt
// annotation.
func testOtherCluster(s *suite) {
	theirs := handMade(handMadeFile)
	theirs.userContext = s.marked("prod/web")
	s.putInKea(theirs)
	s.awaitSnapshots(2)
	blocked := notReady(v1alpha1.ReasonOwnedByAnother, "a "+s.kind.name+" of another cluster")
	r := s.addReady("first", policies(observe...))
	s.update(r, policies(xpv2.ManagementActionAll))
	s.await(r, blocked...)
	s.deleteAndWait(r)
	s.expect(state{"prod/web", handMadeFile, handMadeServer})

	r = s.add("second")
	s.await(r, blocked...)
	s.update(r, adopt("True"))
	s.eventually(adoptedBy(r, firstFile))
	s.await(r, isReady, isSynced)
}

// A resource in another namespace names the owner, inherits nothing, and creates the object anew when
// the owner is deleted.
func testOtherNamespace(s *suite) {
	s.putInKea(handMade(handMadeFile))
	first := s.addReady("first")
	second := s.add("second", inOtherNamespace, bootFile(secondFile))
	s.await(second, notReady(v1alpha1.ReasonOwnedByAnother, s.kind.name+" "+lifecycle.Name(first))...)
	s.expect(adoptedBy(first, firstFile))
	s.deleteAndWait(first)
	s.await(second, isReady, isSynced)
	s.expect(ownedBy(second, secondFile))
}

// An unowned object is adopted with its unmanaged settings, and is then deleted with its resource.
func testAdoption(s *suite) {
	s.putInKea(handMade(handMadeFile))
	r := s.addReady("web")
	s.eventually(adoptedBy(r, firstFile))
	value := func(bootFile string) string { return strings.TrimPrefix(s.inFile(bootFile), `"`+s.bootFileField+`": `) }
	replaced := fmt.Sprintf("in Kea: %s %s (now %s).", s.bootFileField, value(handMadeFile), value(firstFile))
	if e := s.awaitAdoptionEvent(r.GetName()); e.Type != corev1.EventTypeWarning || !strings.Contains(e.Message, replaced) {
		s.t.Errorf("want a warning with %q, got %s %q", replaced, e.Type, e.Message)
	}
	s.deleteAndWait(r)
	s.expect(state{})
}

// Without the right to adopt, observing an object gives no claim to it. A resource's own object stays
// its own when the marker is lost.
func testAdoptionDenied(s *suite) {
	s.putInKea(handMade(firstFile))
	s.awaitSnapshots(2)
	s.configure(func(spec *v1alpha1.ClusterProviderConfigSpec) {
		spec.Access = []v1alpha1.Access{{Namespaces: &v1alpha1.NamespaceSelector{}, Adopt: v1alpha1.TakeoverNever, ManageSubnets: true}}
	})
	r := s.addReady("observer", policies(observe...))
	s.update(r, policies(xpv2.ManagementActionAll), adopt("true"))
	s.await(r, notReady(v1alpha1.ReasonNotAllowed, "spec.access")...)
	s.deleteAndWait(r)
	s.expect(state{"", firstFile, handMadeServer})

	if err := s.kind.remove(s.t.Context(), s.at); err != nil {
		s.t.Fatal(err)
	}
	r = s.addReady("creator")
	s.editInKea(func(o *keaObject) { o.userContext = nil })
	s.eventually(ownedBy(r, firstFile))
}

// Of two resources with the adopt annotation, the older one keeps the object until it gives it up.
func testOldestAdopter(s *suite) {
	older := s.addReady("older", adopt("true"))
	younger := s.add("younger", inOtherNamespace, adopt("true"), bootFile(secondFile))
	s.await(younger, notReady(v1alpha1.ReasonOwnedByAnother, lifecycle.Name(older))...)
	s.expectAfterSnapshots(ownedBy(older, firstFile))
	equal(s.t, "the number of writes", s.written(), 1)

	s.update(older, adopt("false"))
	s.await(younger, isReady, isSynced)
	s.await(older, notReady(v1alpha1.ReasonOwnedByAnother, lifecycle.Name(younger))...)
	s.expect(ownedBy(younger, secondFile))
}

// addWithVendorOption adopts a hand-made object with an option whose content Kea does not return.
func (s *suite) addWithVendorOption() lifecycle.Resource {
	s.t.Helper()
	o := handMade(firstFile)
	o.options = []kea.OptionData{s.opaqueOption}
	s.putInKea(o)
	s.awaitSnapshots(2)
	return s.addReady("web")
}

// An object with an opaque option is never written, not even to mark it, but is deleted with its
// resource.
func testOpaqueOption(s *suite) {
	r := s.addWithVendorOption()
	s.awaitAdoptionEvent(r.GetName())
	s.update(r, bootFile(secondFile))
	s.await(r, notReady(v1alpha1.ReasonOpaqueOption, s.opaqueName())...)
	s.update(r, bootFile(firstFile))
	s.await(r, isReady, isSynced)
	s.expect(state{"", firstFile, handMadeServer})
	equal(s.t, "the number of writes", s.written(), 0)

	// Without a marker, a resource in another namespace holds the object too. The last one deletes it.
	duplicate := s.addReady("duplicate", inOtherNamespace)
	s.deleteAndWait(duplicate)
	s.expect(state{"", firstFile, handMadeServer})
	equal(s.t, "the number of writes", s.written(), 0)
	s.deleteAndWait(r)
	s.expect(state{})
}

// A lost object is restored without its opaque option, and the loss is reported.
func testOpaqueOptionLost(s *suite) {
	r := s.addWithVendorOption()
	s.kea.Restart(s.t)
	s.eventually(adoptedBy(r, firstFile))
	equal(s.t, "the number of options", len(s.inKea().options), 0)
	s.awaitResourceEvent(r, "ContentLost", s.opaqueName())
	s.await(r, isReady, isSynced)
}

// A renamed resource inherits the object, with its unmanaged settings and everything in it.
func testRenameCreateFirst(s *suite) {
	s.putInKea(handMade(handMadeFile))
	before := s.addReady("before")
	awaitDependent := s.addDependent()
	after := s.add("after", bootFile(secondFile))
	s.await(after, notReady(v1alpha1.ReasonOwnedByAnother, lifecycle.Name(before))...)
	s.deleteAndWait(before)
	s.await(after, isReady, isSynced)
	s.eventually(adoptedBy(after, secondFile))
	awaitDependent()
}

// The successor also inherits from a resource whose deletion is waiting.
func testRenameDeleteFirst(s *suite) {
	s.putInKea(handMade(handMadeFile))
	before := s.addReady("before")
	awaitDependent := s.addDependent()
	if s.kind.dependent == nil {
		s.update(before, paused("true")) // Nothing else would delay the deletion.
		s.await(before, isPaused)
	}
	s.delete(before)
	s.await(before, is{Type: xpv2.TypeSynced, Status: corev1.ConditionFalse})
	after := s.addReady("after", bootFile(secondFile))
	if s.kind.dependent == nil {
		s.update(before, paused("false"))
	}
	s.awaitGone(before)
	s.eventually(adoptedBy(after, secondFile))
	awaitDependent()
	s.kea.Restart(s.t)
	s.eventually(adoptedBy(after, secondFile))
	awaitDependent()
}

// A resource that is recreated under the same name resets no field of its predecessor, even if it only
// observes the object at first. It resets a field that its own spec has set.
func testRecreated(s *suite) {
	omitBootFile := fmt.Sprintf(`{"forProvider":{%q:null}}`, s.bootFileSpec)
	s.deleteAndWait(s.addReady("web", policies(withoutDelete...)))
	r := s.add("web", paused("true"), policies(observe...))
	s.patchSpec(r, omitBootFile)
	s.update(r, paused("false"))
	s.await(r, isReady, isSynced)
	s.update(r, policies(xpv2.ManagementActionAll))
	s.await(r, isReady, isSynced)
	s.expectAfterSnapshots(ownedBy(r, firstFile))

	s.update(r, bootFile(secondFile))
	s.eventually(ownedBy(r, secondFile))
	s.patchSpec(r, omitBootFile)
	s.eventually(ownedBy(r, ""))
}

// Every change in Kea is repaired, also while the provider writes other objects.
func testDrift(s *suite) {
	r := s.addReady("web")
	want := ownedBy(r, firstFile)
	unrelated := s.kind.unrelated(s.fixture, "unrelated")
	s.create(unrelated)
	s.editInKea(func(o *keaObject) { o.bootFile = handMadeFile })
	s.await(unrelated, isReady, isSynced)
	s.eventually(want)

	s.editInKea(func(o *keaObject) { o.userContext = nil })
	s.eventually(want)
	if err := s.kind.remove(s.t.Context(), s.at); err != nil {
		s.t.Fatal(err)
	}
	s.eventually(want)
	s.kea.Restart(s.t)
	s.eventually(want)
	s.await(r, isReady, isSynced)
	s.awaitStill(r)
}

// A restart of Kea between a change and its save undoes neither a creation nor a deletion.
func testRestartBeforeSave(s *suite) {
	s.configure(s.persist)
	r := s.addReady("web")
	s.kea.Restart(s.t)
	s.eventually(ownedBy(r, firstFile))
	s.awaitInFile(firstFile, true)

	s.deleteAndWait(r)
	s.kea.Restart(s.t)
	s.awaitInFile(firstFile, false)
	s.expect(state{})
}

// A refused creation or update is reported with Kea's reason and is not sent again. The previous
// object keeps serving, also after a restart of Kea.
func testRefusal(s *suite) {
	refused := notReady(v1alpha1.ReasonRefused, refusalText)
	r := s.add("web", optionData(s.refusedOption))
	s.await(r, refused...)
	s.reconcile(r)
	s.expect(state{})
	equal(s.t, "the number of writes", s.written(), 1)

	s.update(r, optionData())
	s.await(r, isReady, isSynced)
	s.update(r, optionData(s.refusedOption), bootFile(secondFile))
	s.await(r, refused...)
	equal(s.t, "status.observedGeneration", r.GetObservedGeneration(), r.GetGeneration())
	written := s.written()
	s.reconcile(r)
	s.expectAfterSnapshots(ownedBy(r, firstFile))
	equal(s.t, "the number of writes", s.written(), written)

	s.kea.Restart(s.t)
	s.eventually(ownedBy(r, firstFile))
	s.await(r, refused...)
	s.update(r, optionData())
	s.await(r, isReady, isSynced)
	s.expect(ownedBy(r, secondFile))
}

// An observed object is reported, with its differences, and is never marked, restored or deleted.
func testObserve(s *suite) {
	s.putInKea(handMade(firstFile))
	s.awaitSnapshots(2)
	r := s.addReady("web", policies(observe...))
	equal(s.t, "the message of Ready", r.GetCondition(xpv2.TypeReady).Message, "")
	equal(s.t, "the boot file in the status", s.kind.observedBootFile(r), firstFile)

	s.update(r, bootFile(secondFile))
	s.await(r, isSynced, is{Type: xpv2.TypeReady, Status: corev1.ConditionTrue, Message: s.bootFileField})
	if message := r.GetCondition(xpv2.TypeReady).Message; strings.Contains(message, "user-context") {
		s.t.Errorf("Ready reports the missing marker as a difference: %s", message)
	}
	s.kea.Restart(s.t)
	s.expectAfterSnapshots(state{})
	s.putInKea(handMade(firstFile))
	s.deleteAndWait(r)
	s.expect(state{"", firstFile, handMadeServer})
	equal(s.t, "the number of writes", s.written(), 0)
}

// Without Create, an object is updated but neither created nor restored.
func testWithoutCreate(s *suite) {
	r := s.add("web", policies(xpv2.ManagementActionObserve, xpv2.ManagementActionUpdate))
	s.await(r, notReady(xpv2.ReasonUnavailable, "")...)
	s.expect(state{})
	s.putInKea(handMade(handMadeFile))
	s.eventually(adoptedBy(r, firstFile))
	s.await(r, isReady, isSynced)
	s.kea.Restart(s.t)
	s.expectAfterSnapshots(state{})
	s.update(r, policies(xpv2.ManagementActionAll))
	s.eventually(adoptedBy(r, firstFile))
}

// Without Update, an object is created and deleted, and a difference is only reported.
func testWithoutUpdate(s *suite) {
	r := s.addReady("web", policies(xpv2.ManagementActionObserve, xpv2.ManagementActionCreate, xpv2.ManagementActionDelete))
	s.update(r, bootFile(secondFile))
	s.await(r, isSynced, is{Type: xpv2.TypeReady, Status: corev1.ConditionTrue, Message: s.bootFileField})
	s.expect(ownedBy(r, firstFile))
	s.deleteAndWait(r)
	s.expect(state{})
}

// Without Delete, the object stays in Kea with its marker. It is reported as an orphan and left alone,
// and a new resource in the same namespace gets it back.
func testWithoutDelete(s *suite) {
	s.putInKea(handMade(handMadeFile))
	r := s.addReady("web", policies(xpv2.ManagementActionObserve, xpv2.ManagementActionCreate, xpv2.ManagementActionUpdate, xpv2.ManagementActionLateInitialize))
	awaitDependent := s.addDependent()
	s.eventually(adoptedBy(r, firstFile))
	s.deleteAndWait(r)
	s.awaitOrphans(1)
	s.expect(adoptedBy(r, firstFile))
	awaitDependent()
	equal(s.t, "the list of orphans", s.listOrphans(), fmt.Sprintf("PROVIDER-CONFIG NAMESPACE/NAME %s ClusterProviderConfig/%s %s %s",
		s.kind.orphanHeader, s.namespace, lifecycle.Name(r), s.kind.orphanRow))

	r = s.addReady("renamed")
	s.eventually(adoptedBy(r, firstFile))
	equal(s.t, "the list of orphans", s.listOrphans(), "")
	s.awaitOrphans(0)
}

// The object of a paused resource is neither updated, nor restored, nor deleted.
func testPause(s *suite) {
	r := s.addReady("web")
	s.update(r, paused("true"), bootFile(secondFile))
	s.await(r, isPaused)
	s.expectAfterSnapshots(ownedBy(r, firstFile))
	s.kea.Restart(s.t)
	s.expectAfterSnapshots(state{})
	s.update(r, paused("false"))
	s.eventually(ownedBy(r, secondFile))
	s.await(r, isReady, isSynced)

	s.update(r, paused("true"))
	s.await(r, isPaused)
	s.delete(r)
	s.expectAfterSnapshots(ownedBy(r, secondFile))
	s.update(r, paused("false"))
	s.awaitGone(r)
	s.expect(state{})
}

// An empty list of policies pauses a resource, so the resource inherits nothing.
func testPausedSuccessor(s *suite) {
	before := s.addReady("before")
	after := s.add("after")
	s.await(after, notReady(v1alpha1.ReasonOwnedByAnother, lifecycle.Name(before))...)
	s.patchSpec(after, `{"managementPolicies":[]}`)
	s.await(after, isPaused)
	s.deleteAndWait(before)
	s.expect(state{})
}

// writeConnectionSecretToRef creates no Secret, and causes a warning while it is set.
func testConnectionSecret(s *suite) {
	r := s.addReady("web", func(_ *suite, r lifecycle.Resource) {
		r.SetWriteConnectionSecretToReference(&xpv2.LocalSecretReference{Name: "details"})
	})
	s.await(r, is{
		Type:    v1alpha1.TypeWarning,
		Status:  corev1.ConditionTrue,
		Reason:  v1alpha1.ReasonNoConnectionDetails,
		Message: "spec.writeConnectionSecretToRef",
	})
	s.awaitStill(r)
	if err := s.client.Get(s.t.Context(), s.key("details"), &corev1.Secret{}); !kerrors.IsNotFound(err) {
		s.t.Errorf("getting the Secret returned %v, want NotFound", err)
	}
	s.patchSpec(r, `{"writeConnectionSecretToRef":null}`)
	s.await(r, isReady, isSynced)
	equal(s.t, "the warning", r.GetCondition(v1alpha1.TypeWarning).Message, "")
}

// deleteAbandoning deletes a resource whose server is down, and then abandons the server.
func (s *suite) deleteAbandoning(r lifecycle.Resource, server string) {
	s.t.Helper()
	s.delete(r)
	s.await(r, is{Type: xpv2.TypeSynced, Status: corev1.ConditionFalse, Message: v1alpha1.AnnotationKeyAbandon + ": " + server})
	s.update(r, annotation(v1alpha1.AnnotationKeyAbandon, "unknown, "+server))
	s.awaitGone(r)
}

// A deletion waits for a server that is down until the server is abandoned. The other server is
// cleaned up, and the abandoned server does not get the object back.
func testAbandonOneServer(s *suite) {
	second := testenv.StartKea(s.t, testenv.KeaOptions{DHCPv6: s.family == kea.DHCPv6})
	s.configure(func(spec *v1alpha1.ClusterProviderConfigSpec) {
		servers, _ := s.serversIn(spec)
		*servers = append(*servers, v1alpha1.Server{Name: "kea2", URL: second.URL})
	})
	r := s.add("web")
	s.await(r, replicated...)
	second.Kill()
	s.deleteAbandoning(r, "kea2")
	s.expect(state{})

	second.Start(s.t)
	healthy := allServe
	if s.family == kea.DHCPv6 {
		healthy.Type = v1alpha1.TypeDHCP6Healthy
	}
	s.await(s.clusterConfig(), healthy)
	s.look(second, "", "")
	s.expectAfterSnapshots(state{})
}

func testAbandonAllServers(s *suite) {
	r := s.addReady("web")
	s.kea.Kill()
	s.deleteAbandoning(r, "kea1")
}

// Resources are counted by condition, and the objects in Kea by server.
func testMetrics(s *suite) {
	first := s.addReady("first")
	s.add("second")
	s.awaitMetric(s.kind.conditionsMetric, `condition="Ready",config=%q,reason="`+string(first.GetCondition(xpv2.TypeReady).Reason)+`",status="True"`, 1)
	s.awaitMetric(s.kind.conditionsMetric, `condition="Ready",config=%q,reason="OwnedByAnother",status="False"`, 1)
	s.awaitMetric(s.kind.conditionsMetric, `condition="Synced",config=%q,reason="ReconcileSuccess",status="True"`, 2)
	s.awaitMetric(s.kind.objectsMetric, `config=%q,`+s.daemonLabel()+`,server="kea1"`, s.kind.objectsInEmptyKea+1)
}
