// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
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
	// configReport is a part of the messages with which the provider configuration reports the mistake.
	configReport string
	// newMachine and newNetwork are expected while the mistake lasts: for a new reservation in a hand-made
	// subnet, and for a reservation in the subnet of a new NetworkNamespace.
	newMachine, newNetwork service
	// knownDifferences are the options for comparing the outcome.
	knownDifferences cmp.Options
}

// A service says whether a machine gets its reserved address, and otherwise why not.
type service string

const (
	served          service = "yes"
	noUsableServer  service = "no: the provider cannot write to a server that answers clients"
	noRunningServer service = "no: no server answers clients until the first server starts or its partner takes over"
	noSubnetCmds    service = "no: without subnet_cmds, the provider can neither find nor create a subnet"
	noDatabase      service = "no: Kea cannot store a reservation"
	subnetMayExist  service = "no: the unread server may have a hand-made subnet, whose settings the template would replace"
	partnerNeeded   service = "no: a working pair serves a subnet only if both servers have it"
)

var noMistake = mistake{
	introduce:  func(*repairSite) func() { return func() {} },
	newMachine: served,
	newNetwork: served,
}

// ignoreCreated ignores a member of the ownership marker. The copy of an adopted subnet for an unreachable server
// lacks that member, because the server might have had the subnet itself.
var ignoreCreated = cmpopts.AcyclicTransformer("withoutCreated", func(content string) string {
	return strings.Replace(content, `"created":true,`, "", 1)
})

var mistakesBySetup = map[repairSetup][]mistake{
	singleServer: {
		{
			name:         "NoHostCmds",
			introduce:    omitHook(testenv.HookHostCmds),
			configReport: testenv.HookHostCmds,
			newMachine:   noUsableServer,
			newNetwork:   noUsableServer,
		},
		{
			name:         "NoLeaseCmds",
			introduce:    omitHook(testenv.HookLeaseCmds),
			configReport: testenv.HookLeaseCmds,
			newMachine:   served,
			newNetwork:   served,
		},
		{
			name:          "NoSubnetCmds",
			introduce:     omitHook(testenv.HookSubnetCmds),
			subnetsReport: testenv.HookSubnetCmds,
			configReport:  testenv.HookSubnetCmds,
			newMachine:    noSubnetCmds,
			newNetwork:    noSubnetCmds,
		},
		{
			name:         "WrongPassword",
			introduce:    mistypePassword,
			configReport: "401",
			newMachine:   noUsableServer,
			newNetwork:   noUsableServer,
		},
		{
			name:         "Down",
			introduce:    stopServer(0),
			configReport: "connection refused",
			newMachine:   noRunningServer,
			newNetwork:   noRunningServer,
		},
	},
	hotStandbyPair: {
		{
			name:          "PrimaryDown",
			introduce:     stopServer(0),
			subnetsReport: "kea1",
			configReport:  "kea1",
			newMachine:    noRunningServer,
			newNetwork:    noRunningServer,
		},
		{
			name:          "PrimaryMistyped",
			introduce:     mistypePort(0),
			subnetsReport: "kea1",
			configReport:  "kea1",
			newMachine:    noUsableServer,
			newNetwork:    subnetMayExist,
		},
		{
			name:          "PrimaryNotListed",
			introduce:     omitFirstServer,
			subnetsReport: "kea1",
			configReport:  "kea1",
			newMachine:    noUsableServer,
			newNetwork:    subnetMayExist,
		},
		{
			name:          "PrimaryWithoutSubnetCmds",
			introduce:     omitHook(testenv.HookSubnetCmds),
			subnetsReport: "kea1",
			configReport:  testenv.HookSubnetCmds,
			newMachine:    noSubnetCmds,
			newNetwork:    noSubnetCmds,
		},
		{
			name:          "StandbyMistyped",
			introduce:     mistypePort(1),
			subnetsReport: "kea2",
			configReport:  "kea2",
			newMachine:    served,
			newNetwork:    partnerNeeded,
		},
	},
	twoWithoutHA: {
		{
			name:          "FirstMistyped",
			introduce:     mistypePort(0),
			subnetsReport: "kea1",
			configReport:  "kea1",
			newMachine:    noUsableServer,
			newNetwork:    subnetMayExist,
		},
		{
			name:             "SecondDown",
			introduce:        stopServer(1),
			configReport:     "kea2",
			newMachine:       served,
			newNetwork:       served,
			knownDifferences: cmp.Options{ignoreCreated},
		},
	},
	withHostsDatabase: {
		{
			name:         "DatabaseDown",
			introduce:    stopHostsDatabase,
			configReport: "database",
			newMachine:   noDatabase,
			newNetwork:   noDatabase,
		},
	},
}

// TestRepairChangesNothing connects the provider to a hand-made site that has one mistake, and checks which
// machines are served. It then repairs the mistake. The DHCP answers, Kea's content, and the content that remains
// after the deletion of all resources must be the same as without the mistake.
func TestRepairChangesNothing(t *testing.T) {
	t.Parallel()
	for setup, mistakes := range mistakesBySetup {
		t.Run(string(setup), func(t *testing.T) {
			t.Parallel()
			want := runWithMistake(t, setup, noMistake)
			for _, m := range mistakes {
				t.Run(m.name, func(t *testing.T) {
					t.Parallel()
					if diff := cmp.Diff(want, runWithMistake(t, setup, m), m.knownDifferences); diff != "" {
						t.Errorf("-without the mistake, +after its repair:\n%s", diff)
					}
				})
			}
		})
	}
}

// TestNewNetworkAfterTakeover creates a network on a pair whose primary the provider has never read. With a backup
// server, the names in the provider configuration differ from Kea's names.
func TestNewNetworkAfterTakeover(t *testing.T) {
	t.Parallel()
	for _, setup := range []repairSetup{hotStandbyPair, pairWithBackup} {
		t.Run(string(setup), func(t *testing.T) {
			t.Parallel()
			s := newBlockedNetwork(t, setup)
			for _, family := range families {
				s.servers[family][1].sendCommand("ha-maintenance-start", jsonObject{})
			}
			bootOnSecondServer(s)
		})
	}
}

// TestNewNetworkAfterRemoval follows the remedy for a dead first server that has no partner.
func TestNewNetworkAfterRemoval(t *testing.T) {
	t.Parallel()
	s := newBlockedNetwork(t, twoWithoutHA)
	s.updateObject(s.config, func(c *v1alpha1.ClusterProviderConfig) {
		c.Spec.Servers = c.Spec.Servers[1:]
		c.Spec.DHCP6.Servers = c.Spec.DHCP6.Servers[1:]
	})
	bootOnSecondServer(s)
}

// newBlockedNetwork returns a site whose new network waits for the stopped first server.
func newBlockedNetwork(t *testing.T, setup repairSetup) *repairSite {
	s := newRepairSite(t, setup)
	stopServer(0)(s)
	s.createObject(s.config)
	s.createNetwork(newNetworkID)
	for _, subnet := range s.newGeneratedSubnetRefs(newNetworkID) {
		s.awaitConditions(subnet, isNotReady(v1alpha1.ReasonAwaitingServer, "kea1"))
	}
	return s
}

func bootOnSecondServer(s *repairSite) {
	for _, family := range families {
		testNetwork{s.servers[family][1], newNetworkID}.bootMachine(1)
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
	if m.name != noMistake.name {
		s.awaitConditions(s.config,
			condition{Type: v1alpha1.TypeHealthy, Status: corev1.ConditionFalse, Message: m.configReport},
			condition{Type: v1alpha1.TypeDHCP6Healthy, Status: corev1.ConditionFalse, Message: m.configReport})
	}
	if m.subnetsReport != "" {
		for _, subnet := range s.newGeneratedSubnetRefs(newNetworkID) {
			s.awaitConditions(subnet, isNotReady("", m.subnetsReport))
		}
	}
	testenv.ReconcileAll(t, s.client, s.namespace, managedKinds()...)
	s.expectService(handMadeNetworkID, m.newMachine)
	s.expectService(newNetworkID, m.newNetwork)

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
		s.updateObject(s.login, func(login *corev1.Secret) { login.Data["password"] = []byte(password) })
	}
	setPassword("mistyped")
	return func() { setPassword(repairPassword) }
}

func stopServer(server int) func(*repairSite) func() {
	return func(s *repairSite) func() {
		for _, family := range families {
			s.servers[family][server].kea.Stop()
		}
		return func() {
			for _, family := range families {
				s.servers[family][server].kea.Start(s.t)
			}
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
