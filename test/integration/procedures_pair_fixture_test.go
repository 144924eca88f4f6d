// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/netip"
	"strings"
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// The positions of a pairSite's servers in spec.servers.
const (
	primaryServer = 0
	standbyServer = 1
)

// pairSiteClients exceeds max-rejected-lease-updates, so a partner without the subnet terminates the pair.
const pairSiteClients = 12

// A pairSite is a hot-standby pair with running clients. Kea's file has no subnets. The clients' subnet and the
// printer's reservation exist only in Kea's memory, so each restart needs the provider.
type pairSite struct {
	*site

	peers   *testenv.Peers
	servers [2]*pairServer
	subnet  *v1alpha1.KeaSubnet
	clients *runningClients
	// caFile contains the CA of the servers that use TLS, or is "".
	caFile string
}

// A pairServer is one server of a pairSite.
type pairServer struct {
	*testenv.Kea

	name, password string
}

// newPairSite creates a site whose servers have not been started.
func newPairSite(t *testing.T) *pairSite {
	t.Helper()
	s := &site{t: t, plane: shared.plane, relay: testenv.NewRelay(t, 2)}
	s.fixture = &fixture{environment: &shared.environment, t: t}
	return &pairSite{site: s, peers: testenv.NewPeers(t), clients: newRunningClients(t, s.relay)}
}

// useOwnCluster moves a site that has no resources yet to a cluster whose provider the test can restart.
func (s *pairSite) useOwnCluster() {
	s.t.Helper()
	s.ownCluster = borrowCluster(s.t)
	s.ownCluster.startProvider()
	s.plane = s.ownCluster.plane
	s.environment = s.ownCluster.environment
}

// newServer returns the n-th server without starting it.
func (s *pairSite) newServer(n int) *pairServer {
	s.t.Helper()
	address, err := testenv.FreeAddress()
	if err != nil {
		s.t.Fatal(err)
	}
	stopped := &testenv.Kea{URL: "http://" + address, Port: int(netip.MustParseAddrPort(address).Port())}
	return &pairServer{Kea: stopped, name: fmt.Sprint("kea", n+1), password: keaPassword}
}

// startServer starts the n-th server for the first time, with the given changes of its options.
func (s *pairSite) startServer(n int, changes ...func(int, *testenv.KeaOptions)) {
	s.t.Helper()
	o := testenv.KeaOptions{Port: s.servers[n].Port, Username: keaUser, Password: keaPassword, Subnets: []testenv.Subnet{}}
	// Kea does not send a renewal to its partner if the lease cache answers it.
	o.Extra = jsonObject{"cache-threshold": json.Number("0.0")}
	s.relay.Configure(n, &o)
	for _, change := range changes {
		change(n, &o)
	}
	s.servers[n].Kea = testenv.StartKea(s.t, o)
}

// startAlone starts the primary without the HA hook, and then the clients.
func (s *pairSite) startAlone() {
	s.t.Helper()
	s.servers[primaryServer] = s.newServer(primaryServer)
	s.startServer(primaryServer)
	s.startNetwork(s.servers[primaryServer])
}

// startPair starts both servers, and then the clients.
func (s *pairSite) startPair() {
	s.t.Helper()
	for n := range s.servers {
		s.servers[n] = s.newServer(n)
		s.startServer(n, s.peers.Configure)
	}
	for _, server := range s.servers {
		server.AwaitHAState(s.t, testenv.HotStandby)
	}
	s.startNetwork(s.servers[:]...)
}

// startNetwork creates the site's resources for the listed servers, and boots the clients.
func (s *pairSite) startNetwork(listed ...*pairServer) {
	s.t.Helper()
	s.kea = listed[0].Kea
	s.createNamespace()
	s.createSecret("login", map[string]string{"username": keaUser, "password": keaPassword})
	config := s.newConfig()
	s.setCredentials(config)
	config.Spec.Servers = nil
	for _, server := range listed {
		config.Spec.Servers = append(config.Spec.Servers, v1alpha1.Server{Name: server.name, URL: server.URL})
	}
	s.createObject(config)

	pools := []v1alpha1.SubnetPool{{First: "10.70.0.100", Last: "10.70.0.200"}}
	s.subnet = s.createSubnet("net", subnetParams{Subnet: sitePrefix, Pools: pools})
	s.awaitConditions(s.subnet, readyOnAllServers...)
	reservation := s.newPrinterReservation("printer")
	s.createObject(reservation)
	s.awaitConditions(reservation, readyOnAllServers...)

	expectEqual(s.t, "the printer's address", s.clients.boot(printer, "10.70.0.1"), "10.70.0.2")
	s.clients.bootUnreserved(pairSiteClients, "10.70.0.1")
}

// writePeers adds the HA hook with the current peers to the file of the n-th server.
func (s *pairSite) writePeers(n int) {
	s.t.Helper()
	s.servers[n].EditConfig(s.t, func(o *testenv.KeaOptions) { s.peers.Configure(n, o) })
}

// reload makes the n-th server load its file.
func (s *pairSite) reload(n int) {
	s.t.Helper()
	(&fixture{t: s.t, kea: s.servers[n].Kea}).sendCommand("config-reload", jsonObject{})
}

// awaitServer runs the manual's commands that wait for a server.
func (s *pairSite) awaitServer(n int) {
	s.t.Helper()
	s.runShell(s.getManualCode("several-servers.md", "haState", "/default", "/"+s.namespace, "kea1", s.servers[n].name))
	s.awaitRestore(n)
}

// awaitRestore waits until a server has the subnet and the printer's reservation. With Kea's default heartbeat-delay,
// the restore ends before the server answers clients, but the servers of a test rejoin their pair sooner.
func (s *pairSite) awaitRestore(n int) {
	s.t.Helper()
	server := s.servers[n]
	unverified := &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}, DisableKeepAlives: true}
	keaClient, err := kea.NewClient(kea.Config{URL: server.URL, Username: keaUser, Password: server.password, Transport: unverified})
	if err != nil {
		s.t.Fatal(err)
	}
	defer keaClient.Close()
	subnetID := uint32(*s.subnet.Status.AtProvider.SubnetID)
	testenv.Eventually(s.t, server.name+" to have the printer's reservation", func(ctx context.Context) error {
		_, err := keaClient.Reservation(ctx, kea.TargetMemory, subnetID, kea.HWAddress(printer))
		return err
	})
}

// awaitServerDown waits until the provider configuration reports that the n-th server is Down.
func (s *pairSite) awaitServerDown(n int) {
	s.t.Helper()
	testenv.Eventually(s.t, s.servers[n].name+" to be Down", func(ctx context.Context) error {
		config := s.newConfigRef()
		if err := s.client.Get(ctx, client.ObjectKeyFromObject(config), config); err != nil {
			return err
		}
		servers := config.Status.Servers
		if len(servers) <= n {
			return errors.New("the status lacks the server")
		}
		return errorIf(servers[n].State != v1alpha1.ServerDown, "it is "+string(servers[n].State))
	})
}

// expectWorkingPair checks that both servers are in normal operation, and that neither has ever terminated.
func (s *pairSite) expectWorkingPair() {
	s.t.Helper()
	s.clients.expectRenewals("after the procedure")
	for _, server := range s.servers {
		if strings.Contains(server.Log(), "HA_TERMINATED") {
			s.t.Fatalf("%s has terminated high availability:\n%s", server.name, tail(server.Log(), 50))
		}
	}
	s.awaitServingCount("2/2")
	s.awaitConditions(s.newConfigRef(), isReady, isHealthy)
}
