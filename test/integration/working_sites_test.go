// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"maps"
	"net"
	"net/netip"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/insomniacslk/dhcp/dhcpv6"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/controller"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
	"github.com/vitistack/provider-kea/internal/testenv/relay6"
)

var workingSites = flag.Int("sites", len(layouts), "number of random sites in TestWorkingSites")

// TestWorkingSites checks that no safety rule costs a working site its service. It imports and applies random hand-made
// sites, edits their subnets, and creates subnets and reservations. After a restart of Kea, and after a rebuild on an empty
// Kea without statuses, each client must get its former answer from at least one server.
func TestWorkingSites(t *testing.T) {
	t.Parallel()
	for seed := range *workingSites {
		spec := generateSite(seed)
		t.Run(fmt.Sprint(seed, "/", spec.family.Daemon(), "/", spec.topology), func(t *testing.T) {
			t.Parallel()
			t.Log(spec)
			site := startWorkingSite(t, spec)
			site.bootMachines()
			before := site.getAnswers()
			manifests := site.importManifests(site.namespace, site.config.Name)

			site.applyManifests(manifests)
			site.awaitAdoption(manifests)
			site.editSubnets(manifests, before)
			manifests = append(manifests, site.createSubnets()...)
			manifests = append(manifests, site.createReservations()...)
			site.awaitAdoption(manifests)
			before = site.getAnswers()

			if !spec.keepsFile {
				site.emptyFiles()
			}
			site.killServers()
			site.startServers()
			site.awaitAnswers("a restart", before, reservedMachines|leasedMachines)

			site.killServers()
			site.loseCluster()
			site.renameConfig(manifests)
			site.emptyFiles()
			keepsAddress := reservedMachines | leasedMachines
			if !spec.keepsLeases {
				site.deleteLeases()
				keepsAddress = reservedMachines
			}
			if !spec.keepsNames {
				removeExternalNames(manifests)
			}
			site.startServers()
			site.applyManifests(manifests)
			site.awaitAnswers("a rebuild", before, keepsAddress)
		})
	}
}

// A workingSite runs the servers of a siteSpec. Each server has its own relay.
type workingSite struct {
	*fixture

	spec    siteSpec
	daemons []*daemon
	// database is the lease database or the hosts database, or nil.
	database *testenv.Postgres
	config   *v1alpha1.ClusterProviderConfig
}

func startWorkingSite(t *testing.T, spec siteSpec) *workingSite {
	t.Helper()
	s := &workingSite{fixture: shared.newFixture(t, &testenv.Kea{}), spec: spec}
	first := s.addDaemon()
	switch spec.topology {
	case standalone, twoURLs:
		s.startDaemons(first)
	case hostsDatabase:
		s.database = createDatabase(t)
		first.Postgres = s.database
		s.startDaemons(first)
		s.addRows()
	case hotStandby:
		s.startPair(testenv.HotStandby, first, s.addDaemon())
	case loadBalancing:
		s.startPair(testenv.LoadBalancing, first, s.addDaemon())
	case sharedLeases:
		s.database = createDatabase(t)
		s.startDaemons(storingLeasesIn(first, s.database, s.database.Port), storingLeasesIn(s.addDaemon(), s.database, s.database.Port))
	case proxiedLeases:
		s.database = createDatabase(t)
		proxyPort := startDatabaseProxy(t, s.database)
		s.startDaemons(storingLeasesIn(first, s.database, s.database.Port), storingLeasesIn(s.addDaemon(), s.database, proxyPort))
	case emptySecondary:
		second := s.addDaemon()
		second.Subnets = spec.spareSubnets()
		s.startDaemons(first, second)
	case copiedSecondary:
		s.startDaemons(first, s.addDaemon())
	}
	s.config = s.newSiteConfig()
	return s
}

// addDaemon adds a server, and returns its options.
func (s *workingSite) addDaemon() testenv.KeaOptions {
	d, options := newDaemon(s.fixture, s.spec.family)
	options.Subnets = s.spec.fileSubnets()
	s.daemons = append(s.daemons, d)
	return options
}

func (s *workingSite) startDaemons(options ...testenv.KeaOptions) {
	for i, o := range options {
		s.daemons[i].kea = testenv.StartKea(s.t, o)
	}
}

func (s *workingSite) startPair(mode string, first, second testenv.KeaOptions) {
	for i, k := range testenv.StartKeaPair(s.t, mode, first, second) {
		s.daemons[i].kea = k
	}
}

// storingLeasesIn returns the options of a server that stores its leases in a database, which it reaches at a port.
func storingLeasesIn(o testenv.KeaOptions, db *testenv.Postgres, port int) testenv.KeaOptions {
	o.Hooks = []string{testenv.HookPgSQL, testenv.HookHostCmds, testenv.HookSubnetCmds, testenv.HookLeaseCmds}
	o.Extra["lease-database"] = db.HostsDatabase(jsonObject{"port": port})
	return o
}

// startDatabaseProxy starts a proxy for a database, and returns the proxy's port.
func startDatabaseProxy(t *testing.T, db *testenv.Postgres) int {
	t.Helper()
	proxy := testenv.NewLink(t, net.JoinHostPort(db.Host, strconv.Itoa(db.Port)), nil)
	return int(netip.MustParseAddrPort(proxy.Address).Port())
}

// addRows adds the reservations to the hosts database.
func (s *workingSite) addRows() {
	for _, sub := range s.spec.subnets {
		for _, host := range sub.sortedHosts() {
			row := maps.Clone(host)
			row["subnet-id"] = sub.id
			s.daemons[0].sendCommand("reservation-add", jsonObject{"reservation": row, "operation-target": inDatabase})
		}
	}
}

func (s *workingSite) newSiteConfig() *v1alpha1.ClusterProviderConfig {
	var servers []v1alpha1.Server
	for i, d := range s.daemons {
		servers = append(servers, v1alpha1.Server{Name: fmt.Sprint("kea", i+1), URL: d.kea.URL})
	}
	if s.spec.topology == twoURLs {
		proxy := testenv.NewLink(s.t, strings.TrimPrefix(strings.TrimSuffix(servers[0].URL, "/"), "http://"), nil)
		servers = append(servers, v1alpha1.Server{Name: "kea2", URL: "http://" + proxy.Address})
	}
	config := s.newConfig()
	config.Spec.Servers = servers
	if s.spec.family == kea.DHCPv6 {
		config.Spec.DHCP6 = &v1alpha1.DHCP6{Servers: servers}
		config.Spec.Servers = []v1alpha1.Server{{Name: "kea1", URL: testenv.StartKea(s.t, testenv.KeaOptions{}).URL}}
	}
	return config
}

// importManifests imports the site as the manual describes. If only one server has the objects, it reads only that server.
func (s *workingSite) importManifests(namespace, config string) []unstructured.Unstructured {
	args := []string{"import", "--manage", "--namespace", namespace, "--config-ref", "ClusterProviderConfig/" + config}
	daemons := s.daemons
	if s.spec.topology == emptySecondary {
		daemons = daemons[:1]
	}
	if s.spec.family == kea.DHCPv6 {
		args = append(args, "--kea-url", s.config.Spec.Servers[0].URL)
	}
	for _, d := range daemons {
		args = append(args, byFamily(s.spec.family, "--kea-url", "--kea-dhcp6-url"), d.kea.URL)
	}
	for _, sub := range s.spec.subnets {
		args = append(args, "--subnet", netip.MustParsePrefix(sub.prefix).Masked().String())
	}
	t := s.t.(*testing.T)
	imported := runProgram(t, 0, "", args...)
	t.Log(imported.stderr)
	return parseObjects(t, imported.stdout)
}

func removeExternalNames(manifests []unstructured.Unstructured) {
	for i := range manifests {
		meta.RemoveAnnotations(&manifests[i], meta.AnnotationKeyExternalName)
	}
}

func (s *workingSite) applyManifests(manifests []unstructured.Unstructured) {
	s.t.Helper()
	s.createObject(s.config.DeepCopy())
	for i := range manifests {
		s.createObject(manifests[i].DeepCopy())
	}
}

// awaitAdoption waits until every resource manages its object.
func (s *workingSite) awaitAdoption(manifests []unstructured.Unstructured) {
	s.t.Helper()
	for i := range manifests {
		kind := controller.Kinds.Named(manifests[i].GetKind())
		testenv.Eventually(s.t, "the adoption by "+manifests[i].GetName(), func(ctx context.Context) error {
			r := kind.Info().New()
			if err := s.client.Get(ctx, client.ObjectKeyFromObject(&manifests[i]), r); err != nil {
				return err
			}
			return errorIf(kind.Past(r).Management != v1alpha1.ManagementManaged, formatConditions(r))
		})
	}
}

// loseCluster deletes the resources and the provider configuration. Kea must be stopped, so that it stays unchanged.
func (s *workingSite) loseCluster() {
	s.t.Helper()
	if err := s.forceDeleteObjects(s.t.Context(), s.namespace, managedKinds()); err != nil {
		s.t.Fatal(err)
	}
	s.deleteObjectAndWait(s.newConfigRef())
}

// renameConfig gives the rebuilt site a provider configuration for which the provider has never read Kea.
func (s *workingSite) renameConfig(manifests []unstructured.Unstructured) {
	s.t.Helper()
	s.config.Name += "-rebuilt"
	s.registerCleanup(s.config.DeepCopy())
	for i := range manifests {
		if err := unstructured.SetNestedField(manifests[i].Object, s.config.Name, "spec", "providerConfigRef", "name"); err != nil {
			s.t.Fatal(err)
		}
	}
}

func (s *workingSite) emptyFiles() {
	for _, d := range s.daemons {
		d.kea.EditConfig(s.t, func(o *testenv.KeaOptions) { o.Subnets = s.spec.spareSubnets() })
	}
}

func (s *workingSite) killServers() {
	for _, d := range s.daemons {
		d.kea.Kill()
	}
}

func (s *workingSite) startServers() {
	for _, d := range s.daemons {
		d.kea.Start(s.t)
	}
}

func (s *workingSite) deleteLeases() {
	if s.database != nil {
		s.database.Exec(s.t, "DELETE FROM lease4; DELETE FROM lease6")
	}
	for _, d := range s.daemons {
		d.kea.DeleteLeaseFile(s.t)
	}
}

// A siteClient is a machine in a subnet.
type siteClient struct {
	subnet  *subnetSpec
	machine int
}

func (c siteClient) String() string {
	return fmt.Sprintf("machine %d in %s", c.machine, c.subnet.prefix)
}

func (s *workingSite) clients() (out []siteClient) {
	for _, sub := range s.spec.subnets {
		for machine := 1; machine <= machinesPerSubnet; machine++ {
			if sub.serves(machine) {
				out = append(out, siteClient{sub, machine})
			}
		}
	}
	return out
}

// A machineSet has a bit for the number of each machine that it contains.
type machineSet uint

const (
	reservedMachines machineSet = 1<<reservedIdleMachine | 1<<reservedLeasedMachine | 1<<addedMachine
	leasedMachines   machineSet = 1<<leasedMachine | 1<<reservedLeasedMachine
)

func (set machineSet) has(machine int) bool { return set&(1<<machine) != 0 }

// answerTimeout is short, because a server of a pair ignores the clients of its partner.
const answerTimeout = 200 * time.Millisecond

// activeDaemons returns the servers whose answers the clients take before the import.
func (s *workingSite) activeDaemons() []*daemon {
	if s.spec.topology == loadBalancing {
		return s.daemons
	}
	return s.daemons[:1]
}

// bootMachines gives the leasedMachines a lease.
func (s *workingSite) bootMachines() {
	s.t.Helper()
	for _, c := range s.clients() {
		if leasedMachines.has(c.machine) {
			s.boot(c)
		}
	}
}

func (s *workingSite) boot(c siteClient) {
	s.t.Helper()
	s.awaitOneServer("a lease for "+c.String(), s.activeDaemons(), c, func(n testNetwork) (err error) {
		link := addr(n.address(0))
		if n.family == kea.DHCPv6 {
			_, err = n.relay6.Lease(n.device6(c.machine), link, answerTimeout)
		} else {
			_, err = n.relay.Lease(n.mac(c.machine), link, answerTimeout, c.identifiers()...)
		}
		return err
	})
}

// identifiers returns the DHCPv4 options that identify the client.
func (c siteClient) identifiers() []testenv.DHCPOption {
	if !c.subnet.sendsClientIDs {
		return nil
	}
	return []testenv.DHCPOption{c.subnet.clientID(c.machine)}
}

// awaitOneServer waits until an exchange of a client succeeds with one of some servers.
func (s *workingSite) awaitOneServer(what string, daemons []*daemon, c siteClient, exchange func(testNetwork) error) {
	s.t.Helper()
	testenv.Eventually(s.t, what, func(context.Context) error {
		var errs []error
		for _, d := range daemons {
			err := exchange(testNetwork{d, c.subnet.id})
			if err == nil {
				return nil
			}
			errs = append(errs, err)
		}
		return errors.Join(errs...)
	})
}

// A siteAnswer is an offer. settings contains the boot file and the options other than the domain.
type siteAnswer struct {
	address          netip.Addr
	domain, settings string
}

func (a siteAnswer) String() string { return fmt.Sprintf("%s %q %s", a.address, a.domain, a.settings) }

func (s *workingSite) getAnswers() map[siteClient]siteAnswer {
	s.t.Helper()
	out := map[siteClient]siteAnswer{}
	for _, c := range s.clients() {
		s.awaitOneServer("an offer for "+c.String(), s.activeDaemons(), c, func(n testNetwork) (err error) {
			out[c], err = c.tryGetAnswer(n)
			return err
		})
	}
	return out
}

// awaitAnswers waits until each client gets its former answer. A client outside keepsAddress may get any address in
// its subnet.
func (s *workingSite) awaitAnswers(after string, before map[siteClient]siteAnswer, keepsAddress machineSet) {
	s.t.Helper()
	for c := range before {
		s.awaitOneServer(fmt.Sprintf("the former offer for %s after %s", c, after), s.daemons, c, func(n testNetwork) error {
			got, err := c.tryGetAnswer(n)
			if err != nil {
				return err
			}
			want := before[c]
			if !keepsAddress.has(c.machine) && netip.MustParsePrefix(n.prefix()).Contains(got.address) {
				want.address = got.address
			}
			return errorIf(got != want, fmt.Sprintf("got %v, want %v", got, want))
		})
	}
}

func (c siteClient) tryGetAnswer(n testNetwork) (siteAnswer, error) {
	if n.family == kea.DHCPv6 {
		return tryGetAnswer6(n, c.machine)
	}
	const domainName, leaseTime, requestList = 15, 51, 55
	const hostname, broadcastAddress, classlessRoutes = 12, 28, 121 // Kea sends the other options without a request.
	requested := testenv.DHCPOption{Code: requestList, Data: []byte{hostname, broadcastAddress, classlessRoutes}}
	answer, err := n.relay.Discover(n.mac(c.machine), addr(n.address(0)), answerTimeout, append(c.identifiers(), requested)...)
	domain := string(answer.Options[domainName])
	delete(answer.Options, domainName)
	delete(answer.Options, leaseTime) // Kea's lease cache offers the remaining time.
	return siteAnswer{answer.Address, domain, fmt.Sprint(answer.BootFile, answer.Options)}, err
}

func tryGetAnswer6(n testNetwork, machine int) (siteAnswer, error) {
	requested := dhcpv6.OptRequestedOption(dhcpv6.OptionDNSRecursiveNameServer, dhcpv6.OptionBootfileURL, dhcpv6.OptionDomainSearchList)
	answer, err := n.relay6.Solicit(n.device6(machine), addr(n.address(0)), answerTimeout, requested)
	if err != nil {
		return siteAnswer{}, err
	}
	ia := answer.Options.OneIANA()
	if ia == nil || ia.Options.OneAddress() == nil {
		return siteAnswer{}, relay6.ErrNoAddress
	}
	address := addr(ia.Options.OneAddress().IPv6Addr.String())
	domain := ""
	if list := answer.Options.DomainSearchList(); list != nil {
		domain = strings.Join(list.Labels, " ")
	}
	return siteAnswer{address, domain, fmt.Sprint(answer.Options.DNS(), answer.Options.BootFileURL())}, nil
}
