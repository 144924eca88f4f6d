// SPDX-License-Identifier: Apache-2.0

// Package integration tests the provider's binary against a real Kubernetes API server and real Kea
// servers. The package contains only tests.
//
// # Writing a test
//
// TestMain starts one API server and one provider, which most tests share. newFixture gives a test its
// own Kea, namespace and ClusterProviderConfig, and cleans them up when the test ends:
//
//	func TestRestoreAfterRestart(t *testing.T) {
//		t.Parallel()
//		fx := newFixture(t, testenv.KeaOptions{})
//
//		r := fx.newStaticReservation("vm01", "10.123.0.50")
//		fx.createObject(r)
//		fx.awaitConditions(r, isReady, isSynced)
//
//		fx.kea.Restart(t)
//		fx.awaitHost(mac, "10.123.0.50")
//	}
//
// By default, Kea has the subnet 10.123.0.0/24 with ID 1, and a new reservation has the hardware address in
// the constant mac. fx.kea is a [testenv.Kea], which can be stopped, restarted and reconfigured.
//
// # Names
//
// A helper's name is a verb followed by a noun:
//
//   - create creates something in Kubernetes or Kea.
//   - await polls until a state is reached, and fails the test after testenv.Patience.
//   - expect checks the current state, and fails the test on a mismatch.
//   - new builds an object without creating it, or sets up a fixture.
//   - get, count, update, delete, start, send and other verbs have their usual meaning.
//
// A helper fails the test on an error, unless it returns the error for use in testenv.Eventually. If
// both variants exist, the name of the second starts with try.
//
// Reservation and Subnet mean the Kubernetes resources KeaReservation and KeaSubnet. Host means a host
// reservation in Kea, and SubnetInKea means a subnet in Kea. The suffix 6 marks the DHCPv6 variant.
//
// # The fixture's files
//
// All methods of fixture are in these files. A step of a single test is a function in that test's file.
//
//	fixture_test.go               the type, its constructors, common values and assertions
//	fixture_objects_test.go       Kubernetes objects of any kind
//	fixture_conditions_test.go    expected conditions
//	fixture_config_test.go        the ClusterProviderConfig
//	fixture_reservations_test.go  KeaReservations and KeaReservation6s
//	fixture_subnets_test.go       KeaSubnets and KeaSubnet6s
//	fixture_vitistack_test.go     NetworkNamespaces and NetworkConfigurations
//	fixture_tenant_test.go        spec.access, and the accounts of tenants
//	fixture_hosts_test.go         host reservations in Kea
//	fixture_kea_test.go           raw commands, Kea's configuration and leases
//	fixture_dhcp_test.go          real DHCP exchanges
//	fixture_provider_test.go      the provider's log and metrics
//	fixture_idle_test.go          waiting until the provider is idle
//	fixture_cli_test.go           subcommands such as import and plan
//	fixture_cleanup_test.go       cleanup, and the output of a failed test
//
// # Other fixtures
//
// These types embed fixture, as do a few types that serve a single file:
//
//	pair              two Kea servers in high availability (pair_fixture_test.go)
//	dualStack         kea-dhcp4 and kea-dhcp6, each with a relay (dual_stack_fixture_test.go)
//	testNetwork       a prefix with machines, for a case that runs in both families (network_fixture_test.go)
//	relayedSite       one Kea with a relay (fixture_dhcp_test.go)
//	lifecycleFixture  a case that runs for every kind of resource (lifecycle_fixture_test.go)
//	site              a running network for the procedures in docs (procedures_site_test.go)
//	pairSite          a pair with renewing clients, for the same purpose (procedures_pair_fixture_test.go)
//	failingSite       a running network that a test breaks, or that must raise no alarm (failures_site_test.go)
//
// A test that stops the provider or needs other flags gets its own cluster from borrowCluster. A test
// that changes CRDs or permissions uses newCluster. kea_proxy_test.go and api_proxy_test.go contain
// proxies that refuse or delay the provider's requests.
package integration
