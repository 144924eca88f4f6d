// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	corev1 "k8s.io/api/core/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// The procedures in this file change resources or servers while the provider runs.

var (
	ownedByAnother = notReady(v1alpha1.ReasonOwnedByAnother, "")
	withoutDelete  = xpv2.ManagementPolicies{xpv2.ManagementActionObserve, xpv2.ManagementActionCreate, xpv2.ManagementActionUpdate, xpv2.ManagementActionLateInitialize}
)

func adoptCamera(s *site) { s.create(s.reservation("camera", params{HWAddress: camera})) }

// runFirstExample runs the README's example for the hand-made subnet.
func runFirstExample(s *site) {
	s.run(s.quoted("../README.md", "kind: KeaReservation", "http://kea1.example.com:8000", s.kea.URL, "crossplane-system", s.namespace, "10.64.3.", "10.123.0."))
}

const compositionPage = "../examples/composition/README.md"

// preventAdoption creates and deletes the KeaSubnet that a Network would compose for the hand-made subnet.
func preventAdoption(s *site) {
	s.run(fmt.Sprintf("kubectl patch clusterproviderconfig %s --type=merge --patch='%s'",
		s.namespace, s.quoted(compositionPage, "access:", "default", s.namespace)))
	s.awaitUsable()
	n := s.network("shop", subnetParams{Subnet: subnet, Pools: poolIn("10.123.0")})
	n.Labels = map[string]string{"crossplane.io/composite": "shop"}
	s.create(n)
	s.await(n, notReady(v1alpha1.ReasonNotAllowed, "")...)
	s.run(s.quoted(compositionPage, "confirm-removals"))
	s.delete(n)
	s.awaitGone(n)
}

func importHandMade(s *site) {
	s.run(fmt.Sprintf("provider import --provider-config=ClusterProviderConfig/%[1]s --namespace=%[1]s > kea.yaml\nkubectl apply -f kea.yaml", s.namespace))
	s.reservationOf(camera)
}

func revokeAccess(s *site) {
	n := s.keaSubnet()
	s.configure(func(spec *v1alpha1.ClusterProviderConfigSpec) {
		spec.Access = []v1alpha1.Access{{Subnets: []string{"10.64.0.0/16"}}}
	})
	for _, r := range []conditioned{n, s.reservationOf(vm1), s.reservationOf(printer)} {
		s.await(r, notReady(v1alpha1.ReasonNotAllowed, "")...)
	}
}

func renamePrinter(s *site) {
	renamed := s.reservation("renamed", params{Subnet: sitePrefix, HWAddress: printer})
	s.create(renamed)
	s.await(renamed, ownedByAnother...)
	s.delete(s.printer("printer"))
}

func swapAddresses(s *site) {
	first := s.reservationOf(printer)
	second := s.reservationOf(vm2)
	edit(s.fixture, first, withAddress("10.70.0.3"))
	s.await(first, isReady)
	edit(s.fixture, first, withAddress(second.Spec.ForProvider.IPAddress))
	edit(s.fixture, second, withAddress("10.70.0.2"))
	s.awaitManaged()
	s.reboot(vm2) // The machine gives up its lease on the printer's new address.
}

func (s *site) reboot(hw string) {
	s.t.Helper()
	if _, err := s.relay.Lease(hw, addr("10.70.0.1"), testenv.Patience); err != nil {
		s.t.Fatal(err)
	}
}

// renameSubnet replaces the network's KeaSubnet with a KeaSubnet from a manifest, which it returns.
func renameSubnet(s *site) *v1alpha1.KeaSubnet {
	generated := s.keaSubnet()
	written := s.network("web", subnetParams{Subnet: sitePrefix, Pools: []v1alpha1.SubnetPool{{First: "10.70.0.4", Last: "10.70.0.254"}}})
	s.create(written)
	s.await(written, ownedByAnother...)
	s.delete(generated)
	s.awaitManaged()
	return written
}

func undoSubnetDeletion(s *site) {
	written := renameSubnet(s)
	s.delete(written)
	_, undo, _ := strings.Cut(s.awaitBlockedDeletion(written, "To undo the deletion"), "run: ")
	undo, _, _ = strings.Cut(undo, " and apply")
	s.run(undo)
	renameSubnet(s) // The NetworkNamespace gets a generated KeaSubnet before the manifest is applied again.
}

// deleteNetwork deletes everything in the network, and returns its KeaSubnet, which waits for the leases.
func (s *site) deleteNetwork() *v1alpha1.KeaSubnet {
	s.t.Helper()
	n := s.keaSubnet()
	s.run("kubectl delete networkconfigurations,networknamespaces --all && kubectl delete keareservations printer")
	s.awaitBlockedDeletion(n, "which has 2 active leases")
	return n
}

// expireLeases ends the leases of both machines.
func (s *site) expireLeases() {
	s.t.Helper()
	for _, address := range []string{"10.70.0.4", "10.70.0.5"} {
		s.command("lease4-del", object{"ip-address": address})
	}
}

func deleteSubnetWithLeases(s *site) {
	s.run(s.quoted("subnets.md", "confirm-removals=true", "web", s.deleteNetwork().Name))
}

func deleteSubnetAfterLeases(s *site) {
	edit(s.fixture, s.keaSubnet(), func(n *v1alpha1.KeaSubnet) { n.Spec.ForProvider.Pools = []v1alpha1.SubnetPool{} })
	s.deleteNetwork()
	s.expireLeases()
}

func deleteGeneratedSubnet(s *site) {
	deleted := s.keaSubnet()
	s.delete(deleted)
	s.awaitGone(deleted)
	edit(s.fixture, s.keaSubnet(), func(n *v1alpha1.KeaSubnet) { n.Spec.ForProvider.Comment = new("edited") })
}

func recreateNetwork(s *site) {
	deleted := s.keaSubnet()
	s.delete(s.vitistackNetwork())
	s.awaitBlockedDeletion(deleted, "3 reservations")
	s.applyNetwork()
	s.awaitGone(deleted)
	equal(s.t, "the number of options in the new spec", len(s.keaSubnet().Spec.ForProvider.OptionData), 2)
}

func deleteGeneratedReservations(s *site) {
	s.expireLeases() // The reservation is now the only record of each address.
	s.delete(s.reservationOf(vm1))
	s.delete(s.reservationOf(vm2))
}

func allocateBeforeBoot(s *site) {
	s.run(s.quoted("vitistack.md", "allocate=true", "my-network", "net"))
	s.create(s.networkConfiguration("vm3", mac))
}

func widenNetwork(s *site) {
	const wider = "10.70.0.0/23"
	s.setPrefix(s.vitistackNetwork(), wider)
	s.awaitSubnetOf(wider)
	edit(s.fixture, s.reservationOf(printer), func(r *v1alpha1.KeaReservation) { r.Spec.ForProvider.Subnet = wider })
}

func moveMachines(s *site) {
	const prefix = "10.71.0.0/24"
	old := []*v1alpha1.KeaReservation{s.reservationOf(vm1), s.reservationOf(vm2)}
	s.setPrefix(s.vitistackNetwork(), prefix)
	s.boot(prefix)
	s.awaitGone(old[0])
	s.awaitGone(old[1])
}

func enlargePool(s *site) {
	edit(s.fixture, s.keaSubnet(), func(n *v1alpha1.KeaSubnet) { n.Spec.ForProvider.Pools[0].First = "10.70.0.3" })
}

func (s *site) orphanPrinter() {
	s.t.Helper()
	r := s.reservationOf(printer)
	edit(s.fixture, r, func(r *v1alpha1.KeaReservation) { r.Spec.ManagementPolicies = withoutDelete })
	s.delete(r)
	s.awaitGone(r)
}

func keepOrphan(s *site) {
	s.orphanPrinter()
	s.create(s.reservation("printer", params{Subnet: sitePrefix, HWAddress: printer}))
}

func deleteOrphan(s *site) {
	s.orphanPrinter()
	text := s.quoted("operations.md", `"reservation-del"`, `"subnet-id": 1`, `"subnet-id": `+strings.TrimPrefix(siteSubnet, "subnet "), mac, printer)
	var request struct {
		Command   string
		Arguments object
	}
	if err := json.Unmarshal([]byte(text), &request); err != nil {
		s.t.Fatal(err)
	}
	s.command(request.Command, request.Arguments)
}

func keepOrphanedSubnet(s *site) {
	n := s.keaSubnet()
	edit(s.fixture, n, func(n *v1alpha1.KeaSubnet) { n.Spec.ManagementPolicies = withoutDelete })
	s.run("kubectl annotate networknamespaces net kea.crossplane.io/subnet-")
	s.delete(s.vitistackNetwork())
	s.awaitGone(n)
	s.create(s.network(n.Name, subnetParams{Subnet: sitePrefix}))
	s.networkNamespace(sitePrefix)
}

func undoConfigDeletion(s *site) {
	config := s.clusterConfig()
	s.delete(config)
	s.await(config, is{Type: "Terminating", Status: corev1.ConditionTrue})
	s.run(s.quoted("configuration.md", "default.yaml", "default", s.namespace))
	s.await(config, isReady)
	s.awaitSnapshots(2)
}

func enableConfigWrite(s *site) {
	s.configure(func(spec *v1alpha1.ClusterProviderConfigSpec) {
		spec.Hosts.Persist = v1alpha1.HostPersistenceConfigWrite
	})
	s.await(s.keaSubnet(), is{Type: v1alpha1.TypePersisted, Status: corev1.ConditionTrue})
	s.kea.Restart(s.t)
	s.awaitSnapshots(2)
}

func enableAndDisableDHCPv6(s *site) {
	s.setDHCP6URL(testenv.StartKea(s.t, testenv.KeaOptions{DHCPv6: true}).URL)
	r := s.created6(s.staticIPv6())
	s.delete(r)
	s.awaitGone(r)
	s.configure(func(spec *v1alpha1.ClusterProviderConfigSpec) { spec.DHCP6 = nil })
	s.awaitSnapshots(2)
}

// addServer adds a second Kea to the provider configuration and makes it the site's Kea. It returns the first.
func (s *site) addServer() *testenv.Kea {
	s.t.Helper()
	first := s.kea
	s.startKea(testenv.KeaOptions{})
	s.configure(func(spec *v1alpha1.ClusterProviderConfigSpec) {
		spec.Servers = append(spec.Servers, v1alpha1.Server{Name: "kea2", URL: s.kea.URL})
	})
	s.awaitHosts(inMemory)
	s.awaitManaged()
	return first
}

// awaitHosts waits until a store of the site's Kea has the three reservations of the network.
func (s *site) awaitHosts(target string) {
	s.t.Helper()
	id := *s.keaSubnet().Status.AtProvider.SubnetID
	testenv.Eventually(s.t, "the reservations in "+target, func(ctx context.Context) error {
		a, err := s.ask(ctx, "reservation-get-all", object{"subnet-id": id, "operation-target": target})
		if err == nil && strings.Count(string(a.Arguments), "hw-address") != 3 {
			err = fmt.Errorf("Kea answers %q", a.Text)
		}
		return err
	})
}

func addAndRemoveServer(s *site) {
	s.addServer()
	s.configure(func(spec *v1alpha1.ClusterProviderConfigSpec) { spec.Servers = spec.Servers[1:] })
	s.awaitSnapshots(2)
}

func replaceServer(s *site) {
	s.startKea(testenv.KeaOptions{})
	s.configure(func(spec *v1alpha1.ClusterProviderConfigSpec) { spec.Servers[0].URL = s.kea.URL })
}

func abandonServer(s *site) {
	first := s.addServer()
	r := s.reservationOf(printer)
	first.Kill()
	s.delete(r)
	s.awaitBlockedDeletion(r, v1alpha1.AnnotationKeyAbandon)
	s.run(s.quoted("several-servers.md", "abandon=kea2", "vm01", r.Name, "kea2", "kea1"))
	s.awaitGone(r)
	first.Start(s.t)
}

func moveToDatabaseAndBack(s *site) {
	restart := func(db *testenv.Postgres) {
		s.kea.Stop()
		s.startKea(testenv.KeaOptions{Port: s.kea.Port, Postgres: db})
	}
	restart(postgres(s.t))
	s.awaitHosts(inDatabase)
	s.configure(func(spec *v1alpha1.ClusterProviderConfigSpec) { spec.Hosts.Storage = v1alpha1.HostStorageMemory })
	s.awaitHosts(inMemory)
	s.awaitManaged()
	restart(nil)
	s.awaitHosts(inMemory)
	r := s.created(s.numbered(10))
	s.delete(r)
	s.awaitGone(r) // The deletion does not wait for the removed database.
}
