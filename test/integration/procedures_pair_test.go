// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"slices"
	"strings"
	"testing"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// TestPairProcedures follows the manual's steps for a high-availability pair, while clients renew their leases.
func TestPairProcedures(t *testing.T) {
	testenv.SkipUnlessAllTests(t)
	t.Parallel()
	for name, steps := range map[string]func(*pairSite){
		"AddPartner":     addPartner,
		"ReplacePartner": replacePartner,
		"EnableTLS":      enableTLSOnPair,
		"ChangePassword": changePasswordOnPair,
		"UpgradeKea":     upgradePair,
		"JoinSubnets":    joinSubnetsOnPair,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newPairSite(t)
			steps(s)
			s.expectWorkingPair()
		})
	}
}

// TestRemovePartner follows the manual's steps for removing the primary of a pair.
func TestRemovePartner(t *testing.T) {
	testenv.SkipUnlessAllTests(t)
	t.Parallel()
	s := newPairSite(t)
	s.startPair()
	s.stopForMaintenance(primaryServer)
	s.updateConfig(func(spec *v1alpha1.ClusterProviderConfigSpec) { spec.Servers = spec.Servers[standbyServer:] })
	s.clients.expectRenewals("after the removal of the server")

	remaining := s.servers[standbyServer]
	remaining.EditConfig(t, func(o *testenv.KeaOptions) {
		o.Hooks = slices.DeleteFunc(slices.Clone(o.Hooks), func(hook string) bool { return hook == testenv.HookHA })
	})
	remaining.Restart(t)
	s.awaitRestore(standbyServer)
	s.clients.expectRenewals("without the HA hook")
	s.awaitServingCount("1/1")
	s.awaitConditions(s.newConfigRef(), isReady, isHealthy)
}

func addPartner(s *pairSite) {
	s.startAlone()

	added := s.newServer(standbyServer)
	s.servers[standbyServer] = added
	s.updateConfig(func(spec *v1alpha1.ClusterProviderConfigSpec) {
		spec.Servers = append(spec.Servers, v1alpha1.Server{Name: added.name, URL: added.URL})
	})
	s.awaitServerDown(standbyServer)
	s.writePeers(primaryServer)
	s.clients.expectRenewals("while the new server is stopped")

	s.startServer(standbyServer, s.peers.Configure)
	s.clients.expectRenewals("before the existing server loads the HA hook")

	s.reload(primaryServer)
	s.awaitServer(standbyServer)
	s.awaitServer(primaryServer)
}

// replacePartner replaces the primary with an empty server that has another address.
func replacePartner(s *pairSite) {
	s.startPair()
	s.stopForMaintenance(primaryServer)

	replacement := s.newServer(primaryServer)
	s.servers[primaryServer] = replacement
	s.updateConfig(func(spec *v1alpha1.ClusterProviderConfigSpec) { spec.Servers[primaryServer].URL = replacement.URL })
	s.awaitConditions(s.newConfigRef(), isUnhealthy(strings.TrimPrefix(replacement.URL, "http://")))
	s.clients.expectRenewals("while the new server is stopped")

	s.peers.ChangeURL(s.t, primaryServer)
	s.startServer(primaryServer, s.peers.Configure)
	s.clients.expectRenewals("before the partner has the new peer URL")

	s.writePeers(standbyServer)
	s.reload(standbyServer)
	s.awaitServer(primaryServer)
	s.awaitServer(standbyServer)
}

func enableTLSOnPair(s *pairSite) {
	s.startPair()
	ca := testenv.NewCA(s.t, "ca")
	files := ca.IssueFiles(s.t, s.t.TempDir())
	files.RequireClientCertificate = false
	secret := v1alpha1.SecretReference{Namespace: s.namespace, Name: s.createSecret("kea-ca", ca.IssueSecret(s.t)).Name}
	s.caFile = files.CA

	for n, server := range s.servers {
		s.startMaintenance(n)
		server.URL = strings.Replace(server.URL, "http:", "https:", 1)
		s.updateConfig(func(spec *v1alpha1.ClusterProviderConfigSpec) {
			spec.Servers[n].URL = server.URL
			spec.TLS = &v1alpha1.TLS{CASecretRef: &v1alpha1.SecretKeyReference{SecretReference: secret, Key: "ca.crt"}}
		})
		s.awaitServerDown(n)
		s.clients.expectRenewals("after the change of the URL of " + server.name)

		server.EditConfig(s.t, func(o *testenv.KeaOptions) { o.TLS = files })
		s.stopInMaintenance(n)
		server.Start(s.t)
		s.awaitServer(n)
		s.clients.expectRenewals("after the restart of " + server.name)
	}
}

// changePasswordOnPair restarts the provider with the new password, as a site with KEA_URL must.
func changePasswordOnPair(s *pairSite) {
	const password = "changed"
	s.useOwnCluster()
	s.startPair()
	for n, server := range s.servers {
		server.EditConfig(s.t, func(o *testenv.KeaOptions) { o.SecondPassword = password })
		s.reload(n)
		s.awaitServer(n)
		s.clients.expectRenewals("after " + server.name + " has loaded both passwords")
	}

	s.ownCluster.provider.stop()
	s.updatePassword(password)
	s.ownCluster.startProvider()
	s.awaitRequestedReconcile(s.subnet)
	s.awaitConditions(s.subnet, readyOnAllServers...)
	s.awaitConditions(s.newConfigRef(), isReady, isHealthy)

	for n, server := range s.servers {
		server.password = password
		server.EditConfig(s.t, func(o *testenv.KeaOptions) {
			o.Password = password
			o.SecondPassword = ""
		})
		s.reload(n)
		s.awaitServer(n)
		s.clients.expectRenewals("after " + server.name + " has dropped the old password")
	}
}

// upgradePair starts the same version again, because the tests have only one.
func upgradePair(s *pairSite) {
	s.startPair()
	for n, server := range s.servers {
		s.stopForMaintenance(n)
		server.Start(s.t)
		s.runShell(s.getManualCode("tasks.md", "condition=Healthy", "/default", "/"+s.namespace))
		s.awaitServer(n)
		s.clients.expectRenewals("after the upgrade of " + server.name)
	}
}

// stopForMaintenance makes the partner of the n-th server take over, and stops the n-th server.
func (s *pairSite) stopForMaintenance(n int) {
	s.t.Helper()
	s.startMaintenance(n)
	s.stopInMaintenance(n)
}

// startMaintenance makes the partner of the n-th server answer all clients.
func (s *pairSite) startMaintenance(n int) {
	s.t.Helper()
	server := s.servers[n]
	partner := s.servers[1-n]
	partner.AwaitHAState(s.t, testenv.HotStandby)
	command := s.getManualCode("tasks.md", `"ha-maintenance-start"`)
	if s.caFile != "" {
		command = "CURL_CA_BUNDLE=" + s.caFile + " " + command
	}
	s.runCurl(partner.URL, command)
	partner.AwaitHAState(s.t, "partner-in-maintenance")
	s.clients.expectRenewals("while " + server.name + " is in maintenance")
}

// stopInMaintenance stops the n-th server, and waits until its partner has noticed.
func (s *pairSite) stopInMaintenance(n int) {
	s.t.Helper()
	server := s.servers[n]
	partner := s.servers[1-n]
	server.Stop()
	s.awaitServerDown(n)
	s.runShell(s.getManualCode("several-servers.md", "haState", "/default", "/"+s.namespace, "kea1", partner.name, "=hot-standby", "=partner-down"))
	s.clients.expectRenewals("while " + server.name + " is stopped")
}

func joinSubnetsOnPair(s *pairSite) {
	const upper, joined = "10.70.1.0/24", "10.70.0.0/23"
	s.startPair()
	other := s.createSubnet("upper", subnetParams{Subnet: upper, Pools: []v1alpha1.SubnetPool{{Pool: "10.70.1.100 - 10.70.1.200"}}})
	s.awaitConditions(other, readyOnAllServers...)
	s.clients.bootUnreserved(pairSiteClients, "10.70.1.1")
	oldID := *other.Status.AtProvider.SubnetID

	s.patchSpec(other, `{"managementPolicies": ["Observe"]}`)
	s.awaitConditions(other, isSynced)
	for _, server := range s.servers {
		s.deleteSubnetByHand(server.URL, oldID)
	}
	s.deleteObjectAndWait(other)

	s.updateObject(s.subnet, func(n *v1alpha1.KeaSubnet) {
		n.Spec.ForProvider.Subnet = joined
		n.Spec.ForProvider.Pools = append(n.Spec.ForProvider.Pools, other.Spec.ForProvider.Pools...)
	})
	s.awaitConditions(s.subnet, readyOnAllServers...)
	s.moveLeases(oldID, joined)

	s.stopForMaintenance(primaryServer) // The standby answers from its own leases, before the primary has updated them.
	s.servers[primaryServer].Start(s.t)
	s.awaitServer(primaryServer)
}
