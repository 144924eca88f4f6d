// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"fmt"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/lifecycle"
)

// A restartCase prepares a life-cycle case. It returns the steps to take while the provider is
// stopped, and after it has started again.
type restartCase func(*lifecycleFixture) (whileStopped, afterStart func())

// TestLifecyclePoliciesDisabled checks that an empty list of management policies allows everything
// while management policies are disabled.
func TestLifecyclePoliciesDisabled(t *testing.T) {
	t.Parallel()
	c := borrowCluster(t)
	c.startProvider("--no-enable-management-policies")
	for _, kind := range lifecycleKinds {
		t.Run(kind.name+kind.variant, func(t *testing.T) {
			kind.skipRepetition(t)
			s := newLifecycleFixture(t, c.environment, kind)
			s.setKeaObject(newHandMadeObject(handMadeFile))
			before := s.createReadyResource("before", withExternalName)
			after := s.createResource("after")
			s.patchSpec(after, `{"managementPolicies":[]}`)
			s.awaitConditions(after, syncedButNotReady(v1alpha1.ReasonOwnedByAnother, lifecycle.Name(before))...)
			s.deleteObjectAndWait(before)
			s.awaitKeaState(adoptedBy(after, firstFile))

			s.patchSpec(after, fmt.Sprintf(`{"forProvider":{%q:%q}}`, s.bootFileSpec, s.inSpec(secondFile)))
			s.awaitKeaState(adoptedBy(after, secondFile))
			s.kea.Restart(t)
			s.awaitKeaState(adoptedBy(after, secondFile))
			s.deleteObjectAndWait(after)
			s.expectKeaState(keaState{})
		})
	}
}

// TestLifecycleProviderRestart contains the life-cycle cases in which the provider loses its memory.
// They share one cluster and one restart.
func TestLifecycleProviderRestart(t *testing.T) {
	t.Parallel()
	c := borrowCluster(t)
	c.startProvider()
	type prepared struct {
		name                     string
		suite                    *lifecycleFixture
		whileStopped, afterStart func()
	}
	var all []prepared
	for _, kind := range lifecycleKinds {
		for name, prepare := range map[string]restartCase{
			"LastGoodState":    prepareLastGoodState,
			"OpaqueOptionLost": prepareOpaqueOptionLost,
			"EditedMeanwhile":  prepareEditedMeanwhile,
			"ForeignCondition": prepareForeignCondition,
			"HookMissingOnce":  prepareHookMissingOnce,
			"PersistLater":     preparePersistLater,
			"DeletedMeanwhile": prepareDeletedMeanwhile,
			"RenamedMeanwhile": prepareRenamedMeanwhile,
		} {
			if !kind.runsEveryCase() && name != "LastGoodState" {
				continue
			}
			p := prepared{name: kind.name + kind.variant + "/" + name, suite: newLifecycleFixture(t, c.environment, kind)}
			p.whileStopped, p.afterStart = prepare(p.suite)
			all = append(all, p)
		}
	}
	c.provider.stop()
	for _, p := range all {
		p.whileStopped()
	}
	c.startProvider()
	for _, p := range all {
		t.Run(p.name, func(sub *testing.T) {
			p.suite.t = sub
			p.afterStart()
		})
	}
}

// Kea refuses a change, and later restarts together with the provider. The last good state comes back
// with everything in it, and the resource still reports the refusal.
func prepareLastGoodState(s *lifecycleFixture) (whileStopped, afterStart func()) {
	s.setKeaObject(newHandMadeObject(handMadeFile))
	r := s.createReadyResource("web", withExternalName)
	awaitDependent := s.createDependent()
	s.updateResource(r, withOptions(s.refusedOption), withBootFile(secondFile))
	s.awaitConditions(r, syncedButNotReady(v1alpha1.ReasonRefused, refusalText)...)
	return func() { s.kea.Restart(s.t) }, func() {
		s.awaitKeaState(adoptedBy(r, firstFile))
		awaitDependent()
		s.awaitRequestedReconcile(r)
		s.awaitConditions(r, syncedButNotReady(v1alpha1.ReasonRefused, refusalText)...)
	}
}

// An object that is rebuilt from the status is also restored without its opaque option.
func prepareOpaqueOptionLost(s *lifecycleFixture) (whileStopped, afterStart func()) {
	r := s.createResourceWithOpaqueOption()
	return func() { s.kea.Restart(s.t) }, func() {
		s.awaitKeaState(adoptedBy(r, firstFile))
		expectEqual(s.t, "the number of options", len(s.getKeaObject().options), 0)
		s.awaitResourceEvent(r, "ContentLost", s.getOpaqueOptionName())
		s.expectLossWarning(r)
	}
}

// expectLossWarning checks that a resource warns of its lost option until the spec sets the option.
func (s *lifecycleFixture) expectLossWarning(r lifecycle.Resource) {
	s.t.Helper()
	warning := condition{Type: v1alpha1.TypeWarning, Status: corev1.ConditionTrue, Message: "restored without " + s.getOpaqueOptionName()}
	s.updateResource(r, withBootFile(secondFile))
	s.awaitConditions(r, isReady, isSynced, warning)
	s.updateResource(r, withOptions(v1alpha1.OptionData{Code: new(int32(s.opaqueOption.Code)), NeverSend: new(true)}))
	s.awaitConditions(r, isReady, isSynced)
	expectEqual(s.t, "the warning", r.GetCondition(v1alpha1.TypeWarning).Message, "")
}

// An object that was written before persist was set to ConfigWrite is saved too.
func preparePersistLater(s *lifecycleFixture) (whileStopped, afterStart func()) {
	s.createReadyResource("web")
	persist := func(pc *v1alpha1.ClusterProviderConfig) { s.enableConfigWrite(&pc.Spec) }
	return func() { s.updateObject(s.newConfigRef(), persist) }, func() { s.awaitKeaFile(firstFile, fileContains) }
}

// A deletion that was requested while no provider ran is completed.
func prepareDeletedMeanwhile(s *lifecycleFixture) (whileStopped, afterStart func()) {
	r := s.createReadyResource("web")
	return func() { s.deleteObject(r) }, func() {
		s.awaitDeletion(r)
		s.expectKeaState(keaState{})
	}
}

// The provider sees both halves of a rename at once.
func prepareRenamedMeanwhile(s *lifecycleFixture) (whileStopped, afterStart func()) {
	s.setKeaObject(newHandMadeObject(handMadeFile))
	before := s.createReadyResource("before", withExternalName)
	var after lifecycle.Resource
	return func() {
			s.deleteObject(before)
			after = s.createResource("after", withBootFile(secondFile))
		}, func() {
			s.awaitDeletion(before)
			s.awaitKeaState(adoptedBy(after, secondFile))
		}
}
