// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"context"
	"fmt"
	"slices"
	"testing"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/controller"
	reservationdecide "github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	subnetdecide "github.com/vitistack/provider-kea/internal/controller/keasubnet/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// TestRestartChangesNothing restarts Kea and the provider on a site that has a resource for every lasting
// reason of the Ready condition. Each machine must keep its DHCP answer, and each resource its reasons.
// Once the site has settled, the provider must write nothing.
func TestRestartChangesNothing(t *testing.T) {
	t.Parallel()
	s := newRestartSite(t)
	before := s.getInitialState()
	for _, step := range []struct {
		name    string
		restart func()
	}{
		{"Kea", s.restartKea},
		{"the provider", s.restartProvider},
		{"both", s.restartBoth},
		{"Kea, with the Ready resources last", func() { s.withReadyResourcesPaused(s.restartKea) }},
		{"both, with the Ready resources last", func() { s.withReadyResourcesPaused(s.restartBoth) }},
	} {
		step.restart()
		s.awaitState("after a restart of "+step.name, before)
		s.reconcileResources()
		s.awaitState("after a restart of "+step.name+", and a reconcile of every resource", before)
		s.expectNoWritesDuring("the settled site after a restart of "+step.name, s.reconcileResources)
	}
}

func TestRestartCoversEveryReason(t *testing.T) {
	t.Parallel()
	for name, kind := range map[string]struct {
		reasons    []string
		cases      []reasonCase
		exemptions map[string]string
	}{
		"reservations": {reservationdecide.Reasons(), reservationRestartCases, reservationRestartExemptions},
		"subnets":      {subnetdecide.Reasons(), subnetRestartCases, subnetRestartExemptions},
	} {
		for _, reason := range kind.reasons {
			hasCase := slices.ContainsFunc(kind.cases, func(c reasonCase) bool { return string(c.reason) == reason })
			isExempt := kind.exemptions[reason] != ""
			if hasCase == isExempt {
				t.Errorf("the reason %q of %s needs either a case or an exemption in restart_%[2]s_test.go", reason, name)
			}
		}
	}
}

// A reasonCase brings a resource into a lasting state, in a network of its own.
type reasonCase struct {
	reason  xpv2.ConditionReason
	variant string
	// onlyDHCPv4 explains why DHCPv6 has no such case.
	onlyDHCPv4 string
	// file returns the network's subnets in Kea's file. It may be nil.
	file func(testNetwork) []testenv.Subnet
	// create creates the resources, and returns the resource that reports the reason.
	create func(testNetwork) lifecycle.Resource
	// machines lists the machines that have a reservation or a lease.
	machines []int
}

// A restartSite has both daemons without persistence, and a network for each case and family.
type restartSite struct {
	*fixture

	cluster  *cluster
	daemons  []*daemon
	networks []restartNetwork
}

type restartNetwork struct {
	testNetwork
	reasonCase
}

func (n restartNetwork) name() string {
	return fmt.Sprintf("%s net%d %s %s", n.family.Daemon(), n.id, n.reason, n.variant)
}

func (n restartNetwork) machineName(machine int) string {
	return fmt.Sprintf("machine %d of %s", machine, n.name())
}

// outsiderNamespace returns a namespace that spec.access does not list.
func outsiderNamespace(fx *fixture) string { return fx.namespace + "-outsider" }

func newRestartSite(t *testing.T) *restartSite {
	c := borrowCluster(t)
	s := &restartSite{fixture: c.newFixture(t, &testenv.Kea{}), cluster: c}
	for _, family := range families {
		s.startDaemon(family)
	}
	outsider := &corev1.Namespace{}
	outsider.Name = outsiderNamespace(s.fixture)
	s.createObject(outsider)
	config := s.daemons[kea.DHCPv4].newConfig()
	config.Spec.Access = []v1alpha1.Access{s.newAccessEntry("10.0.0.0/8", "2001:db8::/32")}
	config.Spec.Access[0].Adopt = v1alpha1.TakeoverUnmarked
	s.createObject(config)
	s.updateDHCP6URL(s.daemons[kea.DHCPv6].kea.URL)
	c.startProvider()

	var setups []subtest
	for _, n := range s.networks {
		setups = append(setups, subtest{n.name(), func(t *testing.T) {
			own := n.inSubtest(t)
			own.awaitReason(n.create(own), n.reason)
		}})
	}
	if !runTogether(t, setups) {
		t.FailNow()
	}
	s.reconcileResources()
	return s
}

// startDaemon starts the Kea of a family, and adds its networks to the site.
func (s *restartSite) startDaemon(family kea.Family) {
	d, options := newDaemon(s.fixture, family)
	for i, c := range slices.Concat(reservationRestartCases, subnetRestartCases) {
		if c.onlyDHCPv4 != "" && family == kea.DHCPv6 {
			continue
		}
		n := testNetwork{d, i + 1}
		s.networks = append(s.networks, restartNetwork{n, c})
		if c.file != nil {
			options.Subnets = append(options.Subnets, c.file(n)...)
		}
	}
	d.kea = testenv.StartKea(s.t, options)
	s.daemons = append(s.daemons, d)
}

// secondNetwork returns another network for the same case.
func secondNetwork(n testNetwork) testNetwork { return testNetwork{n.daemon, n.id + 100} }

func (s *restartSite) restartKea() {
	for _, d := range s.daemons {
		d.kea.Restart(s.t)
	}
}

func (s *restartSite) restartProvider() {
	s.provider.kill()
	s.cluster.startProvider()
}

func (s *restartSite) restartBoth() {
	s.provider.kill()
	s.restartKea()
	s.cluster.startProvider()
}

// withReadyResourcesPaused makes the blocked resources win every race after a restart.
func (s *restartSite) withReadyResourcesPaused(restart func()) {
	ready := slices.DeleteFunc(s.getResources(), func(r lifecycle.Resource) bool {
		return r.GetCondition(xpv2.TypeReady).Status != corev1.ConditionTrue
	})
	s.pauseResources(ready...)
	restart()
	s.reconcileResources()
	s.resumeResources(ready...)
}

// reconcileResources reconciles every resource after the provider has read both daemons.
func (s *restartSite) reconcileResources() {
	for _, d := range s.daemons {
		d.awaitSnapshots(2)
	}
	testenv.ReconcileAll(s.t, s.client, "", managedKinds()...)
}

// getResources returns the managed resources of the cluster.
func (s *restartSite) getResources() (all []lifecycle.Resource) {
	for _, kind := range controller.Kinds {
		list := kind.Info().NewList()
		if err := s.client.List(s.t.Context(), list); err != nil {
			s.t.Fatal(err)
		}
		_ = apimeta.EachListItem(list, func(o runtime.Object) error {
			all = append(all, o.(lifecycle.Resource))
			return nil
		})
	}
	return all
}

// restartState contains the values that a restart must not change.
type restartState struct {
	Offers  map[string]offer
	Reasons map[string]xpv2.ConditionReason
}

// getState returns the current state. A machine without an answer has no entry.
func (s *restartSite) getState() restartState {
	state := restartState{Offers: map[string]offer{}, Reasons: map[string]xpv2.ConditionReason{}}
	for _, n := range s.networks {
		for _, machine := range n.machines {
			if got, err := n.tryGetOffer(machine); err == nil {
				state.Offers[n.machineName(machine)] = got
			}
		}
	}
	for _, r := range s.getResources() {
		for _, c := range []xpv2.ConditionType{xpv2.TypeReady, xpv2.TypeSynced} {
			state.Reasons[fmt.Sprintf("%s of %s %s", c, lifecycle.KindName(r), r.GetName())] = r.GetCondition(c).Reason
		}
	}
	return state
}

// getInitialState returns a state in which every machine has an answer.
func (s *restartSite) getInitialState() restartState {
	state := s.getState()
	for _, n := range s.networks {
		for _, machine := range n.machines {
			state.Offers[n.machineName(machine)] = n.getOffer(machine)
		}
	}
	return state
}

func (s *restartSite) awaitState(when string, want restartState) {
	s.t.Helper()
	testenv.Eventually(s.t, "the same answers and reasons "+when, func(context.Context) error {
		diff := cmp.Diff(want, s.getState())
		return errorIf(diff != "", "-before, +now:\n"+diff)
	})
}
