// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"fmt"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// A restartCase prepares a life-cycle case. It returns the steps to take while the provider is
// stopped, and after it has started again.
type restartCase func(*suite) (whileStopped, afterStart func())

// TestLifecyclePoliciesDisabled checks that an empty list of management policies allows everything
// while management policies are disabled.
func TestLifecyclePoliciesDisabled(t *testing.T) {
	t.Parallel()
	c := borrowCluster(t)
	c.start("--no-enable-management-policies")
	for _, kind := range lifecycleKinds {
		t.Run(kind.name+kind.variant, func(t *testing.T) {
			if kind.sharesCode() {
				testenv.SkipUnlessAllTests(t)
			}
			s := newSuite(t, c.environment, kind)
			s.putInKea(handMade(handMadeFile))
			before := s.addReady("before")
			after := s.add("after")
			s.patchSpec(after, `{"managementPolicies":[]}`)
			s.await(after, notReady(v1alpha1.ReasonOwnedByAnother, lifecycle.Name(before))...)
			s.deleteAndWait(before)
			s.eventually(adoptedBy(after, firstFile))

			s.patchSpec(after, fmt.Sprintf(`{"forProvider":{%q:%q}}`, s.bootFileSpec, s.inSpec(secondFile)))
			s.eventually(adoptedBy(after, secondFile))
			s.kea.Restart(t)
			s.eventually(adoptedBy(after, secondFile))
			s.deleteAndWait(after)
			s.expect(state{})
		})
	}
}

// TestLifecycleProviderRestart contains the life-cycle cases in which the provider loses its memory.
// They share one cluster and one restart.
func TestLifecycleProviderRestart(t *testing.T) {
	t.Parallel()
	c := borrowCluster(t)
	c.start()
	type prepared struct {
		name                     string
		suite                    *suite
		whileStopped, afterStart func()
	}
	var all []prepared
	for _, kind := range lifecycleKinds {
		for name, prepare := range map[string]restartCase{
			"LastGoodState":    prepareLastGoodState,
			"OpaqueOptionLost": prepareOpaqueOptionLost,
			"PersistLater":     preparePersistLater,
			"DeletedMeanwhile": prepareDeletedMeanwhile,
			"RenamedMeanwhile": prepareRenamedMeanwhile,
		} {
			if kind.sharesCode() && name != "LastGoodState" && !testenv.AllTests() {
				continue
			}
			p := prepared{name: kind.name + kind.variant + "/" + name, suite: newSuite(t, c.environment, kind)}
			p.whileStopped, p.afterStart = prepare(p.suite)
			all = append(all, p)
		}
	}
	c.provider.stop()
	for _, p := range all {
		p.whileStopped()
	}
	c.start()
	for _, p := range all {
		t.Run(p.name, func(sub *testing.T) {
			p.suite.t = sub
			p.afterStart()
		})
	}
}

// Kea refuses a change, and later restarts together with the provider. The last good state comes back
// with everything in it, and the resource still reports the refusal.
func prepareLastGoodState(s *suite) (whileStopped, afterStart func()) {
	s.putInKea(handMade(handMadeFile))
	r := s.addReady("web")
	awaitDependent := s.addDependent()
	s.update(r, optionData(s.refusedOption), bootFile(secondFile))
	s.await(r, notReady(v1alpha1.ReasonRefused, refusalText)...)
	return func() { s.kea.Restart(s.t) }, func() {
		s.eventually(adoptedBy(r, firstFile))
		awaitDependent()
		s.reconcile(r)
		s.await(r, notReady(v1alpha1.ReasonRefused, refusalText)...)
	}
}

// An object that is rebuilt from the status is also restored without its opaque option.
func prepareOpaqueOptionLost(s *suite) (whileStopped, afterStart func()) {
	r := s.addWithVendorOption()
	return func() { s.kea.Restart(s.t) }, func() {
		s.eventually(adoptedBy(r, firstFile))
		equal(s.t, "the number of options", len(s.inKea().options), 0)
		s.awaitResourceEvent(r, "ContentLost", s.opaqueName())
		s.checkLossWarning(r)
	}
}

// checkLossWarning checks that a resource warns of its lost option until the spec sets the option.
func (s *suite) checkLossWarning(r lifecycle.Resource) {
	s.t.Helper()
	warning := is{Type: v1alpha1.TypeWarning, Status: corev1.ConditionTrue, Message: "restored without " + s.opaqueName()}
	s.update(r, bootFile(secondFile))
	s.await(r, isReady, isSynced, warning)
	s.update(r, optionData(v1alpha1.OptionData{Code: new(int32(s.opaqueOption.Code)), NeverSend: new(true)}))
	s.await(r, isReady, isSynced)
	equal(s.t, "the warning", r.GetCondition(v1alpha1.TypeWarning).Message, "")
}

// An object that was written before persist was set to ConfigWrite is saved too.
func preparePersistLater(s *suite) (whileStopped, afterStart func()) {
	s.addReady("web")
	persist := func(pc *v1alpha1.ClusterProviderConfig) { s.persist(&pc.Spec) }
	return func() { edit(s.fixture, s.clusterConfig(), persist) }, func() { s.awaitInFile(firstFile, true) }
}

// A deletion that was requested while no provider ran is completed.
func prepareDeletedMeanwhile(s *suite) (whileStopped, afterStart func()) {
	r := s.addReady("web")
	return func() { s.delete(r) }, func() {
		s.awaitGone(r)
		s.expect(state{})
	}
}

// The provider sees both halves of a rename at once.
func prepareRenamedMeanwhile(s *suite) (whileStopped, afterStart func()) {
	s.putInKea(handMade(handMadeFile))
	before := s.addReady("before")
	var after lifecycle.Resource
	return func() {
			s.delete(before)
			after = s.add("after", bootFile(secondFile))
		}, func() {
			s.awaitGone(before)
			s.eventually(adoptedBy(after, secondFile))
		}
}
