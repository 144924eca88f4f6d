// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"regexp"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/lifecycle"
)

// This file contains the cases of TestLifecycle in which a resource without an external name finds an unmarked object.

var (
	alreadyExists = syncedButNotReady(v1alpha1.ReasonAlreadyExists, "")
	// handMadeState is the state of newHandMadeObject(handMadeFile).
	handMadeState = keaState{"", handMadeFile, handMadeServer}
)

// getAdvisedName returns the external name that the Ready condition advises.
func (s *lifecycleFixture) getAdvisedName(r lifecycle.Resource) string {
	s.t.Helper()
	message := r.GetCondition(xpv2.TypeReady).Message
	match := regexp.MustCompile(`crossplane\.io/external-name: "(.+?)"`).FindStringSubmatch(message)
	if match == nil {
		s.t.Fatalf("Ready names no annotation: %s", message)
	}
	return match[1]
}

// A hand-made object is neither changed nor deleted until the resource gets the annotation in its message.
func testAlreadyExists(s *lifecycleFixture) {
	s.setKeaObject(newHandMadeObject(handMadeFile))
	s.awaitSnapshots(2)
	r := s.createResource("mistake")
	s.awaitConditions(r, alreadyExists...)
	s.awaitNoActivity(r)
	expectEqual(s.t, "the external name", meta.GetExternalName(r), "")
	s.deleteObjectAndWait(r)
	s.expectKeaState(handMadeState)
	expectEqual(s.t, "the number of writes", s.countWrites(), 0)

	r = s.createResource("web")
	s.awaitConditions(r, alreadyExists...)
	s.updateResource(r, withAnnotation(meta.AnnotationKeyExternalName, s.getAdvisedName(r)))
	s.awaitConditions(r, isReady, isSynced)
	s.expectKeaState(adoptedBy(r, firstFile))
}

// The first write finds a hand-made object that the snapshot lacks.
func testAlreadyExistsUnseen(s *lifecycleFixture) {
	s.updateConfig(func(spec *v1alpha1.ClusterProviderConfigSpec) { spec.SnapshotInterval.Duration = time.Hour })
	s.createReadyUnrelatedResource()
	s.setKeaObject(newHandMadeObject(handMadeFile))
	r := s.createResource("mistake")
	s.awaitConditions(r, alreadyExists...)
	s.awaitRequestedReconcile(r)
	s.deleteObjectAndWait(r)
	s.updateConfig(func(spec *v1alpha1.ClusterProviderConfigSpec) { spec.SnapshotInterval.Duration = time.Second })
	s.expectKeaStateAfterSnapshots(handMadeState)
}

// createReadyUnrelatedResource shows that the provider has read Kea with the current provider configuration.
func (s *lifecycleFixture) createReadyUnrelatedResource() {
	s.t.Helper()
	unrelated := s.kind.newUnrelatedResource(s.fixture, "unrelated")
	s.createObject(unrelated)
	s.awaitConditions(unrelated, isReady, isSynced)
}

// A hand-made object on one server prevents the write to the other server.
func testAlreadyExistsOnOneServer(s *lifecycleFixture) {
	s.setKeaObject(newHandMadeObject(handMadeFile))
	second := s.addSecondServer()
	r := s.createResource("mistake")
	s.awaitConditions(r, alreadyExists...)
	s.expectKeaStateAfterSnapshots(handMadeState)
	s.connectToKea(second, "", "")
	s.expectKeaState(keaState{})
}

// A resource from a backup without a status reclaims its object, although one server has lost the marker.
func testMarkerOnOneServer(s *lifecycleFixture) {
	s.addSecondServer()
	original := s.createResource("web", withPolicies(withoutDelete...))
	s.awaitConditions(original, readyOnAllServers...)
	name := meta.GetExternalName(original)
	s.deleteObjectAndWait(original)
	s.setKeaObject(newHandMadeObject(handMadeFile))
	s.awaitSnapshots(2)

	restored := s.createResource("web")
	s.awaitConditions(restored, readyOnAllServers...)
	s.expectKeaState(adoptedBy(restored, firstFile))
	expectEqual(s.t, "the external name", meta.GetExternalName(restored), name)
}

// A renamed resource inherits an object that cannot get an ownership marker. Another namespace must name the object.
func testRenameWithoutMarker(s *lifecycleFixture) {
	before := s.createResourceWithOpaqueOption()
	stranger := s.createResource("stranger", inOtherNamespace)
	s.awaitConditions(stranger, alreadyExists...)
	s.deleteObjectAndWait(stranger)

	after := s.createReadyResource("after")
	s.deleteObjectAndWait(before)
	s.awaitRequestedReconcile(after)
	s.awaitConditions(after, isReady, isSynced)
	s.expectKeaState(keaState{"", firstFile, handMadeServer})
	s.deleteObjectAndWait(after)
	s.expectKeaState(keaState{})
}
