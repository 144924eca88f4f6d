// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// A mistake exists before the provider first contacts a site.
type mistake struct {
	name string
	// introduce introduces the mistake for both families, and returns the function that repairs it.
	introduce func(*repairSite) (repair func())
	// subnetsReport is a part of the message of each generated subnet that the provider cannot find. It is empty
	// if the provider can read all subnets, or cannot use any server.
	subnetsReport string
}

var noMistake = mistake{introduce: func(*repairSite) func() { return func() {} }}

// TestRepairChangesNothing connects the provider to a hand-made site that has one mistake, and repairs the
// mistake. The DHCP answers, Kea's content, and the content that remains after the deletion of all resources must
// be the same as without the mistake.
func TestRepairChangesNothing(t *testing.T) {
	t.Parallel()
	for setup, mistakes := range map[repairSetup][]mistake{
		singleServer: {
			{name: "NoHostCmds", introduce: omitHook(testenv.HookHostCmds)},
			{name: "NoLeaseCmds", introduce: omitHook(testenv.HookLeaseCmds)},
			{name: "NoSubnetCmds", introduce: omitHook(testenv.HookSubnetCmds), subnetsReport: testenv.HookSubnetCmds},
			{name: "WrongPassword", introduce: mistypePassword},
			{name: "Down", introduce: stopFirstServer},
		},
		hotStandbyPair: {
			{name: "PrimaryDown", introduce: stopFirstServer, subnetsReport: "kea1"},
			{name: "PrimaryMistyped", introduce: mistypePort(0), subnetsReport: "kea1"},
			{name: "PrimaryNotListed", introduce: omitFirstServer, subnetsReport: "kea1"},
			{name: "PrimaryWithoutSubnetCmds", introduce: omitHook(testenv.HookSubnetCmds), subnetsReport: "kea1"},
			{name: "StandbyMistyped", introduce: mistypePort(1), subnetsReport: "kea2"},
		},
		withHostsDatabase: {
			{name: "DatabaseDown", introduce: stopHostsDatabase},
		},
	} {
		t.Run(string(setup), func(t *testing.T) {
			t.Parallel()
			want := runWithMistake(t, setup, noMistake)
			for _, m := range mistakes {
				t.Run(m.name, func(t *testing.T) {
					t.Parallel()
					if diff := cmp.Diff(want, runWithMistake(t, setup, m)); diff != "" {
						t.Errorf("-without the mistake, +after its repair:\n%s", diff)
					}
				})
			}
		})
	}
}

// TestNewNetworkAfterTakeover creates a network on a pair whose primary the provider has never read.
func TestNewNetworkAfterTakeover(t *testing.T) {
	t.Parallel()
	s := newRepairSite(t, hotStandbyPair)
	stopFirstServer(s)
	s.createObject(s.config)
	s.createNetwork(newNetworkID)
	for _, subnet := range s.newGeneratedSubnetRefs(newNetworkID) {
		s.awaitConditions(subnet, isNotReady(v1alpha1.ReasonAwaitingServer, "kea1"))
	}

	for _, family := range families {
		s.servers[family][1].sendCommand("ha-maintenance-start", jsonObject{})
	}
	for _, family := range families {
		standby := s.servers[family][1]
		testNetwork{standby, newNetworkID}.bootMachine(1)
	}
}

// A repairOutcome contains the results that a repaired mistake must not change.
type repairOutcome struct {
	Offers                 map[string]offer
	Content, AfterDeletion map[string]string
}

func runWithMistake(t *testing.T, setup repairSetup, m mistake) (outcome repairOutcome) {
	s := newRepairSite(t, setup)
	for _, family := range families {
		s.network(family, handMadeNetworkID).bootMachine(runningMachine)
	}
	repair := m.introduce(s)
	s.createObject(s.config)
	s.createResources()
	if m.subnetsReport != "" {
		for _, subnet := range s.newGeneratedSubnetRefs(newNetworkID) {
			s.awaitConditions(subnet, isNotReady("", m.subnetsReport))
		}
	}
	testenv.ReconcileAll(t, s.client, s.namespace, managedKinds()...)

	repair()
	s.awaitResources()
	outcome.Offers = s.getOffers()
	outcome.Content = s.getContent()
	s.deleteResources()
	outcome.AfterDeletion = s.getContent()
	return outcome
}

func omitHook(hook string) func(*repairSite) func() {
	return func(s *repairSite) func() {
		var complete []string
		s.restartFirstServers(func(o *testenv.KeaOptions) {
			complete = o.Hooks
			o.Hooks = slices.DeleteFunc(slices.Clone(o.Hooks), func(library string) bool { return library == hook })
		})
		return func() {
			s.restartFirstServers(func(o *testenv.KeaOptions) { o.Hooks = complete })
		}
	}
}

func mistypePassword(s *repairSite) func() {
	setPassword := func(password string) {
		updateObject(s.fixture, s.login, func(login *corev1.Secret) { login.Data["password"] = []byte(password) })
	}
	setPassword("mistyped")
	return func() { setPassword(repairPassword) }
}

func stopFirstServer(s *repairSite) func() {
	for _, family := range families {
		s.servers[family][0].kea.Stop()
	}
	return func() {
		for _, family := range families {
			s.servers[family][0].kea.Start(s.t)
		}
	}
}

func mistypePort(server int) func(*repairSite) func() {
	return func(s *repairSite) func() {
		return s.editServers(func(servers []v1alpha1.Server) []v1alpha1.Server {
			unused, err := testenv.FreeAddress()
			if err != nil {
				s.t.Fatal(err)
			}
			servers[server].URL = "http://" + unused
			return servers
		})
	}
}

func omitFirstServer(s *repairSite) func() {
	return s.editServers(func(servers []v1alpha1.Server) []v1alpha1.Server { return servers[1:] })
}

func stopHostsDatabase(s *repairSite) func() {
	s.database.Stop()
	return func() { s.database.Start(s.t) }
}
