// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"context"
	"fmt"
	"strings"
	"testing"

	crds "github.com/vitistack/crds/pkg/v1alpha1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/composition/expand"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/keatest"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// This file contains the site of TestRepairChangesNothing.

type repairSetup string

const (
	singleServer      repairSetup = "Single"
	hotStandbyPair    repairSetup = "Pair"
	pairWithBackup    repairSetup = "PairWithBackup"
	twoWithoutHA      repairSetup = "TwoWithoutHA"
	withHostsDatabase repairSetup = "Database"
)

const repairUser, repairPassword = "crossplane", "Ahsh5ied"

// The site's networks. All but the last have a NetworkNamespace.
const (
	handMadeNetworkID  = iota + 1 // in the file of every server
	oneServerNetworkID            // only in the file of the first server
	newNetworkID                  // in no file
	manifestNetworkID             // in no file, and with a hand-written resource
)

// Every network has staticMachine. Only the hand-made network has the other machines.
const (
	staticMachine = iota + 1
	machineInFile
	runningMachine
	allocatedMachine
)

// A repairSite has hand-made servers of both families.
type repairSite struct {
	*fixture

	servers  map[kea.Family][]*daemon
	database *testenv.Postgres
	login    *corev1.Secret
	// config is the provider configuration, which the test creates.
	config *v1alpha1.ClusterProviderConfig

	// created contains the objects that the test has created, and resources all managed resources.
	created   []client.Object
	resources []lifecycle.Resource
	// machines contains the machines that have a reservation.
	machines map[testNetwork][]int
}

func newRepairSite(t *testing.T, setup repairSetup) *repairSite {
	s := &repairSite{fixture: newBareFixture(t, ""), servers: map[kea.Family][]*daemon{}, machines: map[testNetwork][]int{}}
	if setup == withHostsDatabase {
		s.database = testenv.StartPostgres(t)
	}
	s.login = s.createSecret("login", map[string]string{"username": repairUser, "password": repairPassword})
	s.config = s.newConfig()
	s.setCredentials(s.config)
	s.config.Spec.Servers = s.startServers(kea.DHCPv4, setup)
	s.config.Spec.DHCP6 = &v1alpha1.DHCP6{Servers: s.startServers(kea.DHCPv6, setup), SubnetTemplate: &v1alpha1.SubnetTemplate6{}}
	return s
}

// startServers starts the servers of a family, and returns their entries for the provider configuration.
func (s *repairSite) startServers(family kea.Family, setup repairSetup) (entries []v1alpha1.Server) {
	first := s.addServer(family)
	first.Subnets = append(first.Subnets, s.network(family, oneServerNetworkID).newFileSubnet())
	var started []*testenv.Kea
	switch setup {
	case hotStandbyPair:
		pair := testenv.StartKeaPair(s.t, testenv.HotStandby, first, s.addServer(family))
		started = pair[:]
	case pairWithBackup:
		started = testenv.StartKeaPairWithBackup(s.t, first, s.addServer(family), s.addServer(family))
	case twoWithoutHA:
		leases := createDatabase(s.t) // Servers without common leases get no generated subnet, because it has a pool.
		for _, o := range []testenv.KeaOptions{first, s.addServer(family)} {
			o.Hooks = append(o.Hooks, testenv.HookPgSQL)
			o.Extra["lease-database"] = leases.HostsDatabase(nil)
			started = append(started, testenv.StartKea(s.t, o))
		}
	case singleServer, withHostsDatabase:
		started = append(started, testenv.StartKea(s.t, first))
	}
	for i, d := range s.servers[family] {
		d.kea = started[i]
		d.connectToKea(d.kea, repairUser, repairPassword)
		entries = append(entries, v1alpha1.Server{Name: fmt.Sprint("kea", i+1), URL: d.kea.URL})
	}
	return entries
}

// addServer adds a daemon to the site, and returns the options of its Kea.
func (s *repairSite) addServer(family kea.Family) testenv.KeaOptions {
	d, o := newDaemon(s.fixture, family)
	s.servers[family] = append(s.servers[family], d)
	n := testNetwork{d, handMadeNetworkID}
	o.Subnets = []testenv.Subnet{n.newFileSubnet(n.newHandMadeHost(machineInFile, 12))}
	o.Hooks = []string{testenv.HookHostCmds, testenv.HookSubnetCmds, testenv.HookLeaseCmds}
	o.Username = repairUser
	o.Password = repairPassword
	if s.database != nil {
		o.Postgres = s.database
		o.Extra["hosts-database"] = s.database.HostsDatabase(testenv.ReconnectSettings())
	}
	return o
}

// network returns a network on the first server of a family.
func (s *repairSite) network(family kea.Family, id int) testNetwork {
	return testNetwork{s.servers[family][0], id}
}

// restartFirstServers edits the file of each family's first server, and restarts that server.
func (s *repairSite) restartFirstServers(edit func(*testenv.KeaOptions)) {
	for _, family := range families {
		k := s.servers[family][0].kea
		k.EditConfig(s.t, edit)
		k.Restart(s.t)
	}
}

// editServers edits the server lists before the provider configuration is created. The returned function reverts
// the edit in the API server.
func (s *repairSite) editServers(edit func([]v1alpha1.Server) []v1alpha1.Server) (revert func()) {
	correct := s.config.Spec.DeepCopy()
	s.config.Spec.Servers = edit(s.config.Spec.Servers)
	s.config.Spec.DHCP6.Servers = edit(s.config.Spec.DHCP6.Servers)
	return func() {
		s.updateObject(s.config, func(c *v1alpha1.ClusterProviderConfig) { c.Spec = *correct })
	}
}

// createNetwork creates a dual-stack NetworkNamespace with managed subnets.
func (s *repairSite) createNetwork(id int) {
	nn := s.newNetworkNamespace(fmt.Sprint("net", id))
	nn.Annotations[expand.AnnotationSubnet] = expand.SubnetManaged
	s.createObject(nn)
	nn.Status = crds.NetworkNamespaceStatus{IPv6Prefix: s.network(kea.DHCPv6, id).prefix()}
	s.updateNetworkStatus(nn, s.network(kea.DHCPv4, id).prefix())
	s.created = append(s.created, nn)
	s.resources = append(s.resources, s.newGeneratedSubnetRefs(id)...)
}

// newGeneratedSubnetRefs returns resources that have only the names of a network's generated subnets.
func (s *repairSite) newGeneratedSubnetRefs(id int) []lifecycle.Resource {
	name := metav1.ObjectMeta{Namespace: s.namespace, Name: fmt.Sprint("net", id)}
	return []lifecycle.Resource{&v1alpha1.KeaSubnet{ObjectMeta: name}, &v1alpha1.KeaSubnet6{ObjectMeta: name}}
}

// createResources creates all networks and reservations without waiting for them.
func (s *repairSite) createResources() {
	create := func(r lifecycle.Resource) {
		s.createObject(r)
		s.created = append(s.created, r)
		s.resources = append(s.resources, r)
	}
	reserve := func(n testNetwork, machine int, fields ...jsonObject) {
		create(named(n.newMachineReservation(fmt.Sprint("vm", machine), machine, fields...)))
		s.machines[n] = append(s.machines[n], machine)
	}
	for id := handMadeNetworkID; id <= newNetworkID; id++ {
		s.createNetwork(id)
	}
	for _, family := range families {
		fromManifest := s.network(family, manifestNetworkID)
		create(fromManifest.newNetworkSubnet("subnet", dnsField(fromManifest, 55)))
		for id := handMadeNetworkID; id <= manifestNetworkID; id++ {
			n := s.network(family, id)
			reserve(n, staticMachine, n.addressField(11))
		}
		reserve(s.network(family, handMadeNetworkID), machineInFile)
		reserve(s.network(family, handMadeNetworkID), runningMachine)
	}
	reserve(s.network(kea.DHCPv4, handMadeNetworkID), allocatedMachine, jsonObject{"allocate": jsonObject{}})
}

// awaitResources waits until every server has every resource.
func (s *repairSite) awaitResources() {
	s.awaitConditions(s.config, isReady, isHealthy, isDHCP6Ready)
	for _, r := range s.resources {
		s.awaitConditions(r, readyOnAllServers...)
	}
	// A reservation counts as replicated while a server lacks its subnet.
	testenv.ReconcileAll(s.t, s.client, s.namespace, managedKinds()...)
}

func (s *repairSite) deleteResources() {
	for _, o := range s.created {
		s.deleteObject(o)
	}
	for _, r := range s.resources {
		s.awaitDeletion(r)
	}
}

// expectService checks whether staticMachine gets its reserved address in a network, in both families.
func (s *repairSite) expectService(id int, want service) {
	s.t.Helper()
	for _, family := range families {
		prefix := s.network(family, id).prefix()
		if want == served {
			testenv.Eventually(s.t, "the reserved address in "+prefix, func(context.Context) error { return s.checkServed(family, id) })
		} else if s.checkServed(family, id) == nil {
			s.t.Errorf("the machine in %s is served, want %q", prefix, want)
		}
	}
}

// checkServed returns an error unless a server offers staticMachine its reserved address, and no server offers
// another address.
func (s *repairSite) checkServed(family kea.Family, id int) error {
	offers := 0
	for i, d := range s.servers[family] {
		n := testNetwork{d, id}
		got, err := n.tryGetOffer(staticMachine)
		if err != nil {
			continue
		}
		if got.Address != n.address(11) {
			return fmt.Errorf("server %d offers %s", i+1, got.Address)
		}
		offers++
	}
	return errorIf(offers == 0, "no server offers an address")
}

func (s *repairSite) getOffers() map[string]offer {
	offers := map[string]offer{}
	for n, machines := range s.machines {
		for _, machine := range machines {
			offers[n.mac(machine)+" in "+n.prefix()] = n.getOffer(machine)
		}
	}
	return offers
}

// getContent returns the JSON of every subnet and host on every server, without the site's namespace.
func (s *repairSite) getContent() map[string]string {
	content := map[string]string{}
	for family, servers := range s.servers {
		for i, d := range servers {
			objects, err := keatest.Content(s.t.Context(), d.keaClient)
			if err != nil {
				s.t.Fatal(err)
			}
			for name, text := range objects {
				// subnet6-add stores this default, but network6-add does not. It is therefore missing if Kea restarts
				// before the provider has read a new subnet back. Outside a shared network, both forms mean the same.
				text = strings.Replace(text, `"rapid-commit":false,`, "", 1)
				content[fmt.Sprintf("%s on %s %d", name, family.Daemon(), i+1)] = strings.ReplaceAll(text, s.namespace, "NAMESPACE")
			}
		}
	}
	return content
}
