// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"testing"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	corev1 "k8s.io/api/core/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/lifecycle"
)

// TestObserveFirst checks for every kind that observing an object gives a resource no claim to the object.
func TestObserveFirst(t *testing.T) {
	t.Parallel()
	cases := map[string]func(*lifecycleFixture, lifecycle.Resource){
		"Adopted":       testObserverAdopts,
		"AccessRevoked": testObserverLosesAccess,
		"Deleted":       testObserverIsDeleted,
	}
	for _, kind := range lifecycleKinds {
		for name, run := range cases {
			t.Run(kind.name+kind.variant+"/"+name, func(t *testing.T) {
				kind.skipRepetition(t)
				t.Parallel()
				s := newLifecycleFixture(t, &shared.environment, kind)
				s.setKeaObject(newHandMadeObject(firstFile))
				s.awaitSnapshots(2)
				run(s, s.createReadyResource("web", withPolicies(observeOnly...)))
			})
		}
	}
}

// The event and the log line are the same as for a direct adoption.
func testObserverAdopts(s *lifecycleFixture, r lifecycle.Resource) {
	s.updateResource(r, withPolicies(xpv2.ManagementActionAll), withBootFile(secondFile))
	s.awaitKeaState(adoptedBy(r, secondFile))
	event := s.awaitAdoptionEvent(r.GetName())
	expectEqual(s.t, "the type of the event", event.Type, corev1.EventTypeWarning)
	s.awaitResourceEvent(r, event.Reason, "in Kea: "+s.bootFileField)
	s.awaitLogLine(`"operation":"adopt"`)
}

// spec.access applies as it is at the time of the adoption, not at the time of the first observation.
func testObserverLosesAccess(s *lifecycleFixture, r lifecycle.Resource) {
	s.updateConfig(func(spec *v1alpha1.ClusterProviderConfigSpec) {
		spec.Access = []v1alpha1.Access{{Namespaces: &v1alpha1.NamespaceSelector{}, Adopt: v1alpha1.TakeoverNever, ManageSubnets: true}}
	})
	s.updateResource(r, withPolicies(xpv2.ManagementActionAll))
	s.awaitConditions(r, syncedButNotReady(v1alpha1.ReasonNotAllowed, "spec.access")...)
	s.deleteObjectAndWait(r)
	s.expectKeaState(keaState{"", firstFile, handMadeServer})
}

// The pause keeps the resource from adopting the object between the change of its policies and its deletion.
func testObserverIsDeleted(s *lifecycleFixture, r lifecycle.Resource) {
	s.updateResource(r, withPaused("true"), withPolicies(xpv2.ManagementActionAll))
	s.awaitConditions(r, isPaused)
	s.deleteObject(r)
	s.updateResource(r, withPaused("false"))
	s.awaitDeletion(r)
	s.expectKeaState(keaState{"", firstFile, handMadeServer})
}
