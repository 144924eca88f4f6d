// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"time"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// The procedures in this file change resources or servers while the provider runs.

var (
	ownedByAnother = syncedButNotReady(v1alpha1.ReasonOwnedByAnother, "")
	withoutDelete  = xpv2.ManagementPolicies{
		xpv2.ManagementActionObserve,
		xpv2.ManagementActionCreate,
		xpv2.ManagementActionUpdate,
		xpv2.ManagementActionLateInitialize,
	}
)

func adoptCamera(s *site) {
	s.createObject(named(s.newReservation("camera", reservationParams{HWAddress: camera})))
}

// runFirstExample runs the README's example for the hand-made subnet.
func runFirstExample(s *site) {
	s.runShell(s.getManualCode("../README.md", "kind: KeaReservation",
		"http://kea1.example.com:8000", s.kea.URL,
		"crossplane-system", s.namespace,
		"10.64.3.", "10.123.0.",
	))
}

const compositionPage = "../examples/composition/README.md"

// preventAdoption creates and deletes the KeaSubnet that a Network would compose for the hand-made subnet.
func preventAdoption(s *site) {
	n := s.newSubnet("shop", subnetParams{Subnet: subnet, Pools: poolIn("10.123.0")})
	n.Labels = map[string]string{"crossplane.io/composite": "shop"}
	s.createObject(n)
	s.awaitConditions(n, alreadyExists...)
	s.runShell(s.getManualCode(compositionPage, "confirm-removals"))
	s.deleteObjectAndWait(n)
}

func importHandMade(s *site) {
	s.runShell(fmt.Sprintf("provider import --provider-config=ClusterProviderConfig/%[1]s --namespace=%[1]s > kea.yaml\nkubectl apply -f kea.yaml", s.namespace))
	s.awaitReservationOf(camera)
}

func revokeAccess(s *site) {
	n := s.awaitKeaSubnet()
	s.updateConfig(func(spec *v1alpha1.ClusterProviderConfigSpec) {
		spec.Access = []v1alpha1.Access{{Subnets: []string{"10.64.0.0/16"}}}
	})
	for _, r := range []conditionedObject{n, s.awaitReservationOf(vm1), s.awaitReservationOf(printer)} {
		s.awaitConditions(r, syncedButNotReady(v1alpha1.ReasonNotAllowed, "")...)
	}
}

func renamePrinter(s *site) {
	renamed := s.newReservation("renamed", reservationParams{Subnet: sitePrefix, HWAddress: printer})
	s.createObject(renamed)
	s.awaitConditions(renamed, ownedByAnother...)
	s.deleteObject(s.newPrinterReservation("printer"))
}

// swapAddresses swaps the addresses of two running machines. Each reboot must give a machine its new address at once.
func swapAddresses(s *site) {
	s.rebootMachine(printer)
	for _, step := range []struct{ machine, address string }{{printer, "10.70.0.3"}, {vm2, "10.70.0.2"}, {printer, "10.70.0.5"}} {
		r := s.awaitReservationOf(step.machine)
		s.updateObject(r, withAddress(step.address))
		s.awaitConditions(r, isReady)
		expectEqual(s.t, "the address of "+step.machine, s.rebootMachine(step.machine), step.address)
	}
}

// rebootMachine returns the address that the machine gets.
func (s *site) rebootMachine(hw string) string {
	s.t.Helper()
	address, err := s.relay.Lease(hw, addr("10.70.0.1"), testenv.Patience)
	if err != nil {
		s.t.Fatal(err)
	}
	return address.String()
}

// renameSubnet replaces the network's KeaSubnet with a KeaSubnet from a manifest, which it returns.
func renameSubnet(s *site) *v1alpha1.KeaSubnet {
	generated := s.awaitKeaSubnet()
	written := s.newSubnet("web", subnetParams{Subnet: sitePrefix, Pools: []v1alpha1.SubnetPool{{First: "10.70.0.4", Last: "10.70.0.254"}}})
	s.createObject(written)
	s.awaitConditions(written, ownedByAnother...)
	s.deleteObject(generated)
	s.awaitManagedSite()
	return written
}

func undoSubnetDeletion(s *site) {
	written := renameSubnet(s)
	s.deleteObject(written)
	s.awaitBlockedDeletion(written, "To keep the subnet")
	s.runShell(s.getManualCode("subnets.md", `"finalizers"`))
	renameSubnet(s) // The NetworkNamespace gets a generated KeaSubnet before the manifest is applied again.
}

// deleteNamespace follows the advice of the KeaSubnet that waits for the leases.
func deleteNamespace(s *site) {
	n := s.awaitKeaSubnet()
	s.runShell("kubectl delete namespace --wait=false " + s.namespace)
	s.awaitBlockedDeletion(n, "which has 2 active leases")
	s.awaitBlockedDeletion(n, `To leave the subnet in Kea, set spec.managementPolicies to ["Observe"]`)
	s.runShell(`kubectl patch keasubnets net --type=merge --patch='{"spec": {"managementPolicies": ["Observe"]}}'
		kubectl wait --for=delete keasubnets/net --timeout=1m`)
}

// deleteNetwork deletes everything in the network, and returns its KeaSubnet, which waits for the leases.
func (s *site) deleteNetwork() *v1alpha1.KeaSubnet {
	s.t.Helper()
	n := s.awaitKeaSubnet()
	s.runShell("kubectl delete networkconfigurations,networknamespaces --all && kubectl delete keareservations printer")
	s.awaitBlockedDeletion(n, "which has 2 active leases")
	return n
}

// expireLeases ends the leases of both machines.
func (s *site) expireLeases() {
	s.t.Helper()
	for _, address := range []string{"10.70.0.4", "10.70.0.5"} {
		s.sendCommand("lease4-del", jsonObject{"ip-address": address})
	}
}

func deleteSubnetWithLeases(s *site) {
	s.runShell(s.getManualCode("subnets.md", "confirm-removals=true", "web", s.deleteNetwork().Name))
}

func deleteGeneratedSubnet(s *site) {
	deleted := s.awaitKeaSubnet()
	s.deleteObjectAndWait(deleted)
	s.updateObject(s.awaitKeaSubnet(), func(n *v1alpha1.KeaSubnet) { n.Spec.ForProvider.Comment = new("edited") })
}

func changeGeneratedOptions(s *site) {
	forClass := v1alpha1.OptionData{Name: "domain-name-servers", Data: "10.0.0.55", ClientClasses: []string{"VENDOR_CLASS_lab"}}
	var router v1alpha1.OptionData
	subnet := s.awaitKeaSubnet()
	s.updateObject(subnet, func(n *v1alpha1.KeaSubnet) {
		options := n.Spec.ForProvider.OptionData
		router = options[slices.IndexFunc(options, func(o v1alpha1.OptionData) bool { return o.Name == "routers" })]
		n.Spec.ForProvider.OptionData = []v1alpha1.OptionData{router, {Code: new(int32(6)), Data: "10.0.0.53"}, forClass}
	})
	s.awaitConditions(subnet, isReady, isSynced)
	s.awaitSnapshots(2)
	s.awaitRequestedReconcile(subnet) // A later write of the status would make kubectl replace report a conflict.
	s.runShell(s.getManualCode("vitistack.md", "kubectl replace", "10.0.0.53", "10.0.0.54"))
	want := []v1alpha1.OptionData{{Name: "domain-name-servers", Data: "10.0.0.54"}, router, forClass}
	if diff := cmp.Diff(want, s.awaitKeaSubnet().Spec.ForProvider.OptionData); diff != "" {
		s.t.Errorf("the options after the command: -want, +got:\n%s", diff)
	}
}

func removeGatewayOfCard(s *site) {
	s.overrideRouter("keareservations/printer", s.awaitReservationOf(printer))
}

func removeGatewayOfNetwork(s *site) {
	subnet := s.awaitKeaSubnet()
	s.overrideRouter("keasubnets/"+subnet.Name, subnet)
}

// overrideRouter patches a resource with the manual's options, and expects the printer to get only a route to its link.
func (s *site) overrideRouter(name string, r conditionedObject) {
	s.t.Helper()
	patch := s.getManualCode("subnets.md", "classless-static-route", "10.64.3.0/24", sitePrefix)
	s.runShell("kubectl patch " + name + " --type=merge --patch='" + patch + "'")
	testenv.Eventually(s.t, "an offer with the route", func(context.Context) error {
		offer, err := s.relay.Offer(printer, netip.MustParsePrefix(sitePrefix).Addr(), time.Second, 121)
		if want := []byte{24, 10, 70, 0, 0, 0, 0, 0}; err == nil && !bytes.Equal(offer.Options[121], want) {
			err = fmt.Errorf("option 121 is %d, want %d", offer.Options[121], want)
		}
		return err
	})
	s.awaitConditions(r, isReady, isSynced)
	expectEqual(s.t, "the warning", r.GetCondition(v1alpha1.TypeWarning).Message, "")
}

func keepReservationOfMachine(s *site) {
	r := s.awaitReservationOf(vm1)
	s.updateObject(r, func(r *v1alpha1.KeaReservation) { r.Spec.ManagementPolicies = withoutDelete })
	s.deleteObject(s.newNetworkConfiguration("vm1", vm1))
	s.awaitDeletion(r)
}

func recreateNetwork(s *site) {
	deleted := s.awaitKeaSubnet()
	s.deleteObject(s.getNetworkNamespace())
	s.awaitBlockedDeletion(deleted, "3 reservations")
	s.applyNetwork()
	s.awaitDeletion(deleted)
	expectEqual(s.t, "the number of options in the new spec", len(s.awaitKeaSubnet().Spec.ForProvider.OptionData), 2)
}

func deleteGeneratedReservations(s *site) {
	s.expireLeases() // The reservation is now the only record of each address.
	s.deleteObject(s.awaitReservationOf(vm1))
	s.deleteObject(s.awaitReservationOf(vm2))
}

func allocateBeforeBoot(s *site) {
	s.runShell(s.getManualCode("vitistack.md", "allocate=true", "my-network", "net"))
	s.createObject(s.newNetworkConfiguration("vm3", mac))
}

func widenNetwork(s *site) {
	const wider = "10.70.0.0/23"
	s.updateNetworkStatus(s.getNetworkNamespace(), wider)
	s.awaitSubnetWithPrefix(wider)
	s.updateObject(s.awaitReservationOf(printer), func(r *v1alpha1.KeaReservation) { r.Spec.ForProvider.Subnet = wider })
}

// undoWidening corrects a typo in the network's prefix. A new machine must be pinned afterwards.
func undoWidening(s *site) {
	const wider = "10.70.0.0/23"
	original := s.awaitKeaSubnet().Spec.ForProvider
	s.updateNetworkStatus(s.getNetworkNamespace(), wider)
	widened := s.awaitSubnetWithPrefix(wider)
	s.updateNetworkStatus(s.getNetworkNamespace(), sitePrefix)
	s.awaitEvent("net", "SubnetOverlaps", "set subnet to "+sitePrefix)

	s.updateObject(widened, func(n *v1alpha1.KeaSubnet) { n.Spec.ForProvider.Pools = original.Pools })
	s.awaitConditions(widened, isReady, isSynced)
	s.updateObject(widened, func(n *v1alpha1.KeaSubnet) { n.Spec.ForProvider.Subnet = sitePrefix })

	awaitLeaseIn(s.t, s.relay, mac, "10.70.0.1")
	nc := s.newNetworkConfiguration("vm3", mac)
	s.createObject(nc)
	pinned := s.awaitReservationOf(mac)
	s.awaitConditions(pinned, isReady)
	s.deleteObject(nc)
	s.awaitDeletion(pinned)
}

func moveMachines(s *site) {
	const prefix = "10.71.0.0/24"
	old := []*v1alpha1.KeaReservation{s.awaitReservationOf(vm1), s.awaitReservationOf(vm2)}
	s.updateNetworkStatus(s.getNetworkNamespace(), prefix)
	s.bootMachines(prefix)
	s.awaitHeldMachines(len(old))
	s.runShell("kubectl annotate networknamespaces net kea.crossplane.io/confirm-removals=true")
	s.awaitDeletion(old[0])
	s.awaitDeletion(old[1])
}

func enlargePool(s *site) {
	s.updateObject(s.awaitKeaSubnet(), func(n *v1alpha1.KeaSubnet) { n.Spec.ForProvider.Pools[0].First = "10.70.0.3" })
}

func (s *site) orphanPrinter() {
	s.t.Helper()
	r := s.awaitReservationOf(printer)
	s.updateObject(r, func(r *v1alpha1.KeaReservation) { r.Spec.ManagementPolicies = withoutDelete })
	s.deleteObjectAndWait(r)
}

func keepOrphan(s *site) {
	s.orphanPrinter()
	s.createObject(s.newReservation("printer", reservationParams{Subnet: sitePrefix, HWAddress: printer}))
}

func deleteOrphan(s *site) {
	s.orphanPrinter()
	text := s.getManualCode("operations.md", `"reservation-del"`, `"subnet-id": 1`, `"subnet-id": `+strings.TrimPrefix(siteSubnet, "subnet "), mac, printer)
	var request struct {
		Command   string
		Arguments jsonObject
	}
	if err := json.Unmarshal([]byte(text), &request); err != nil {
		s.t.Fatal(err)
	}
	s.sendCommand(request.Command, request.Arguments)
}

func keepOrphanedSubnet(s *site) {
	n := s.awaitKeaSubnet()
	s.updateObject(n, func(n *v1alpha1.KeaSubnet) { n.Spec.ManagementPolicies = withoutDelete })
	s.runShell("kubectl annotate networknamespaces net kea.crossplane.io/subnet-")
	s.deleteObject(s.getNetworkNamespace())
	s.awaitDeletion(n)
	s.createObject(s.newSubnet(n.Name, subnetParams{Subnet: sitePrefix}))
	s.createNetworkNamespace(sitePrefix)
}

func undoConfigDeletion(s *site) {
	config := s.newConfigRef()
	s.deleteObject(config)
	s.awaitConditions(config, condition{Type: "Terminating", Status: corev1.ConditionTrue})
	s.runShell(s.getManualCode("configuration.md", "default.yaml", "default", s.namespace))
	s.awaitConditions(config, isReady)
	s.awaitSnapshots(2)
}

// enableTLS changes the provider configuration before Kea, so that the provider restores the site after the restart.
func enableTLS(s *site) {
	ca := testenv.NewCA(s.t, "ca")
	files := ca.IssueFiles(s.t, s.t.TempDir())
	files.RequireClientCertificate = false
	secret := v1alpha1.SecretReference{Namespace: s.namespace, Name: s.createSecret("kea-ca", ca.IssueSecret(s.t)).Name}
	url := strings.Replace(s.kea.URL, "http:", "https:", 1)
	s.updateConfig(func(spec *v1alpha1.ClusterProviderConfigSpec) {
		spec.Servers[0].URL = url
		spec.TLS = &v1alpha1.TLS{CASecretRef: &v1alpha1.SecretKeyReference{SecretReference: secret, Key: "ca.crt"}}
	})
	s.awaitConditions(s.newConfigRef(), isNotReady("", ""))

	s.kea.EditConfig(s.t, func(o *testenv.KeaOptions) { o.TLS = files })
	s.kea.Restart(s.t)
	s.awaitConfigReady()

	s.kea.URL = url
	unverified := &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}, DisableKeepAlives: true}
	s.httpClient = &http.Client{Transport: unverified}
	keaClient, err := kea.NewClient(kea.Config{URL: url, Transport: unverified})
	if err != nil {
		s.t.Fatal(err)
	}
	s.keaClient = keaClient
}

func enableConfigWrite(s *site) {
	s.updateConfig(func(spec *v1alpha1.ClusterProviderConfigSpec) {
		spec.Hosts.Persist = v1alpha1.HostPersistenceConfigWrite
	})
	s.awaitConditions(s.awaitKeaSubnet(), isPersisted)
	s.kea.Restart(s.t)
	s.awaitSnapshots(2)
}

func enableAndDisableDHCPv6(s *site) {
	s.updateDHCP6URL(testenv.StartKea(s.t, testenv.KeaOptions{DHCPv6: true}).URL)
	r := s.createReadyReservation6(s.newReservation6("static-ipv6", mac, ip6("50")))
	s.deleteObjectAndWait(r)
	s.updateConfig(func(spec *v1alpha1.ClusterProviderConfigSpec) { spec.DHCP6 = nil })
	s.awaitSnapshots(2)
}

// appendServer appends the site's current Kea to the provider configuration.
func (s *site) appendServer() {
	s.t.Helper()
	s.updateConfig(func(spec *v1alpha1.ClusterProviderConfigSpec) {
		spec.Servers = append(spec.Servers, v1alpha1.Server{Name: "kea2", URL: s.kea.URL})
	})
}

// awaitSiteHosts waits until a store of the site's Kea has the three reservations of the network.
func (s *site) awaitSiteHosts(target string) {
	s.t.Helper()
	s.awaitHostsOfSubnet(*s.awaitKeaSubnet().Status.AtProvider.SubnetID, target)
}

// awaitHostsOfSubnet is like awaitSiteHosts, but does not need a working provider.
func (s *site) awaitHostsOfSubnet(id int64, target string) {
	s.t.Helper()
	testenv.Eventually(s.t, "the reservations in "+target, func(ctx context.Context) error {
		a, err := s.trySendCommand(ctx, "reservation-get-all", jsonObject{"subnet-id": id, "operation-target": target})
		if err == nil && strings.Count(string(a.Arguments), "hw-address") != 3 {
			err = fmt.Errorf("Kea answers %q", a.Text)
		}
		return err
	})
}

// addAndRemoveServer adds an independent server, which gets the subnet once it is the only server.
func addAndRemoveServer(s *site) {
	s.startKea(testenv.KeaOptions{})
	s.appendServer()
	s.awaitConditions(s.awaitKeaSubnet(), isLeftOut)
	s.updateConfig(func(spec *v1alpha1.ClusterProviderConfigSpec) { spec.Servers = spec.Servers[1:] })
	s.awaitSiteHosts(inMemory)
	s.awaitSnapshots(2)
}

func replaceServer(s *site) {
	s.startKea(testenv.KeaOptions{})
	s.updateConfig(func(spec *v1alpha1.ClusterProviderConfigSpec) { spec.Servers[0].URL = s.kea.URL })
}

func abandonServer(s *site) {
	first := s.kea
	onBothServers := s.getSubnetInKea(s.awaitKeaSubnet())
	s.startKea(testenv.KeaOptions{})
	if err := s.keaClient.AddSubnet(s.t.Context(), onBothServers); err != nil {
		s.t.Fatal(err)
	}
	s.appendServer()
	s.awaitSiteHosts(inMemory)
	s.awaitManagedSite()

	r := s.awaitReservationOf(printer)
	first.Kill()
	s.deleteObject(r)
	s.awaitBlockedDeletion(r, v1alpha1.AnnotationKeyAbandon)
	s.runShell(s.getManualCode("several-servers.md", "abandon=kea2", "vm01", r.Name, "kea2", "kea1"))
	s.awaitDeletion(r)
	first.Start(s.t)
}

func moveToDatabaseAndBack(s *site) {
	restart := func(db *testenv.Postgres) {
		s.kea.Stop()
		s.startKea(testenv.KeaOptions{Port: s.kea.Port, Postgres: db})
	}
	restart(createDatabase(s.t))
	s.awaitSiteHosts(inDatabase)
	s.updateConfig(func(spec *v1alpha1.ClusterProviderConfigSpec) { spec.Hosts.Storage = v1alpha1.HostStorageMemory })
	s.awaitSiteHosts(inMemory)
	s.awaitManagedSite()
	restart(nil)
	s.awaitSiteHosts(inMemory)
	r := s.createReadyReservation(s.newNumberedReservation(10))
	s.deleteObjectAndWait(r) // The deletion does not wait for the removed database.
}
