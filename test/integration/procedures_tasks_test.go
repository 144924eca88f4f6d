// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/netip"
	"os"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// The procedures in this file are those of takeover.md, tasks.md and gitops.md.

// takeOver adopts the hand-made subnet and the camera's reservation.
func (s *site) takeOver() {
	s.t.Helper()
	const page = "takeover.md"
	selected := " --provider-config=ClusterProviderConfig/" + s.namespace
	names := []string{
		"http://kea1.example.com:8000", s.kea.URL,
		"kubectl create namespace dhcp", "",
		"kea --namespace dhcp", "kea",
		"--namespace dhcp", "--namespace " + s.namespace + selected,
		"provider plan", "provider plan" + selected,
	}
	s.runShell("echo secret >password.txt\n" + s.getManualCode(page, "provider doctor", names...))
	s.runShell(s.getManualCode(page, "observed.yaml", names...))
	observed := s.awaitReservationOf(camera)
	s.awaitConditions(observed, isReady)
	expectEqual(s.t, "the state of the observed reservation", observed.Status.AtProvider.Servers[0].State, v1alpha1.ServerStateReserved)
	s.runShell(s.getManualCode(page, "--manage", names...))
	s.awaitAdoptionEvent(observed.Name)
	s.awaitManagedSite()
}

// takeOverAndSaveFile ends with a deletion, which must last over a restart.
func takeOverAndSaveFile(s *site) {
	s.takeOver()
	s.deleteObjectAndWait(s.awaitReservationOf(camera))
	s.runShell(s.getManualCode("takeover.md", "ConfigWrite", "default", s.namespace))
	s.awaitConditions(s.awaitKeaSubnet(), isPersisted)
	s.kea.Restart(s.t)
	s.awaitSnapshots(2)
}

// takeOverAndEmptyFile ends with a restart, after which only the provider can bring the camera's reservation back.
func takeOverAndEmptyFile(s *site) {
	s.takeOver()
	s.kea.EditConfig(s.t, func(o *testenv.KeaOptions) { o.Subnets[0].Reservations = nil })
	s.kea.Restart(s.t)
	s.awaitSnapshots(2)
}

// replaceCard gives the printer, which has a lease, the MAC address mac.
func (s *site) replaceCard() *v1alpha1.KeaReservation {
	s.t.Helper()
	s.rebootMachine(printer)
	old := s.awaitReservationOf(printer)
	s.awaitConditions(old, condition{Type: v1alpha1.TypeLeaseConfirmed, Status: corev1.ConditionTrue})
	replacement := s.newPrinterReservation("new-card")
	replacement.Spec.ForProvider.HWAddress = mac
	s.createObject(replacement)
	s.deleteObjectAndWait(old)
	return replacement
}

func replaceCardAndDeleteLease(s *site) {
	r := s.replaceCard()
	s.awaitConditions(r, leaseConfirmed(corev1.ConditionUnknown, v1alpha1.ReasonAddressInUse, leaseDeletion))
	s.runShell(s.getManualCode("tasks.md", leaseDeletion+"ADDRESS",
		"ADDRESS", r.Spec.ForProvider.IPAddress,
		"ClusterProviderConfig/default", s.configPath()))
}

const leaseDeletion = "provider lease delete "

// pasteLeaseDeletion runs the command at the end of a reservation's LeaseConfirmed message.
func (s *site) pasteLeaseDeletion(r *v1alpha1.KeaReservation) {
	s.t.Helper()
	_, arguments, _ := strings.Cut(r.GetCondition(v1alpha1.TypeLeaseConfirmed).Message, leaseDeletion)
	s.runShell(leaseDeletion + arguments)
}

func replaceCardWithExpireLease(s *site) {
	s.updateConfig(func(spec *v1alpha1.ClusterProviderConfigSpec) { spec.Release.ExpireLease = true })
	s.awaitConfigReady()
	s.replaceCard()
}

func moveToAnotherSubnet(s *site) {
	s.rebootMachine(printer)
	moved := s.newPrinterReservation("moved")
	moved.Spec.ForProvider.Subnet = subnet
	moved.Spec.ForProvider.IPAddress = "10.123.0.10"
	s.createReadyReservation(moved)
	if _, err := s.relay.Lease(printer, addr("10.123.0.1"), testenv.Patience); err != nil {
		s.t.Fatal(err)
	}
	s.deleteObjectAndWait(s.newPrinterReservation("printer"))
}

// renumberNetwork gives machines that are off an address in the new subnet. The hand-written printer stays.
func renumberNetwork(s *site) {
	const prefix = "10.71.0.0/24"
	s.annotateNetwork(s.getNetworkNamespace(), v1alpha1.AnnotationKeyAllocate, "true")
	s.updateNetworkStatus(s.getNetworkNamespace(), prefix)
	s.awaitSubnetWithPrefix(prefix)
	for name := range siteMachines {
		nc := s.newNetworkConfiguration(name)
		testenv.Eventually(s.t, name+" to explain why it waits", func(ctx context.Context) error {
			err := s.client.Get(ctx, s.newObjectKey(name), nc)
			return errors.Join(err, errorIf(!strings.Contains(nc.Status.Message, "no address is allocated while"), nc.Status.Message))
		})
	}
	s.runShell(s.getManualCode("tasks.md", "OLD_PREFIX", "OLD_PREFIX", sitePrefix))
}

// changePrefixInKea gives the site's subnet another prefix under its ID, and replaces its KeaSubnet.
func (s *site) changePrefixInKea(prefix, pool, router string) {
	old := s.awaitKeaSubnet()
	s.runShell(s.getManualCode("tasks.md", `["Observe"]`, "web", old.Name))
	s.awaitConditions(old, isSynced)

	inKea := s.getSubnetInKea(old)
	inKea.Prefix = netip.MustParsePrefix(prefix)
	if err := inKea.Pools[0].Range.UnmarshalText([]byte(pool)); err != nil {
		s.t.Fatal(err)
	}
	routers := slices.IndexFunc(inKea.OptionData, func(o kea.OptionData) bool { return o.Name == "routers" })
	inKea.OptionData[routers].Data = router
	if err := s.keaClient.UpdateSubnet(s.t.Context(), inKea); err != nil {
		s.t.Fatal(err)
	}
	s.awaitSnapshots(2)

	s.updateNetworkStatus(s.getNetworkNamespace(), prefix)
	s.deleteObject(old)
	s.awaitSubnetWithPrefix(prefix)
}

// splitNetwork splits the site into two halves, after moving the second machine to the upper half.
func splitNetwork(s *site) {
	const lower, upper, address = "10.70.0.0/25", "10.70.0.128/25", "10.70.0.200"
	moved := s.awaitReservationOf(vm2)
	s.updateObject(moved, withAddress(address))
	s.awaitAddress(moved, address)
	s.bootMachines(sitePrefix)

	nn := s.newNetworkNamespace("upper")
	nn.Annotations = s.getNetworkNamespace().Annotations
	s.createObject(nn)
	s.updateNetworkStatus(nn, upper)
	s.patchSpec(s.newNetworkConfiguration("vm2"), `{"networkNamespaceName": "upper"}`)
	s.awaitEachReservation("the move to "+upper, []*v1alpha1.KeaReservation{moved}, func(r *v1alpha1.KeaReservation) error {
		if got := r.Spec.ForProvider.Subnet; got != upper {
			return fmt.Errorf("its subnet is %s", got)
		}
		return nil
	})
	s.changePrefixInKea(lower, "10.70.0.4-10.70.0.126", "10.70.0.1")
	s.updateObject(s.awaitReservationOf(printer), inSubnet(lower))

	s.awaitConditions(moved, isReady, leaseConfirmed(corev1.ConditionFalse, v1alpha1.ReasonAddressInUse, leaseDeletion))
	s.pasteLeaseDeletion(moved)
	expectEqual(s.t, "the lease in the upper half", awaitLeaseIn(s.t, s.relay, vm2, "10.70.0.129").String(), address)
}

func renumberUnderSameID(s *site) {
	const prefix = "10.71.0.0/24"
	generated := []*v1alpha1.KeaReservation{s.awaitReservationOf(vm1), s.awaitReservationOf(vm2)}
	handWritten := s.awaitReservationOf(printer)
	s.changePrefixInKea(prefix, "10.71.0.4-10.71.0.254", "10.71.0.1")

	replacement := s.newPrinterReservation("printer-renumbered")
	replacement.Spec.ForProvider.Subnet = prefix
	replacement.Spec.ForProvider.IPAddress = "10.71.0.2"
	s.createObject(replacement)
	s.deleteObjectAndWait(handWritten)
	for _, r := range generated {
		s.awaitDeletion(r)
	}
	s.bootMachines(prefix)
}

// joinSubnets widens the site's generated subnet over a hand-written KeaSubnet that has running machines.
func joinSubnets(s *site) {
	const upper, joined, address = "10.70.1.0/24", "10.70.0.0/23", "10.70.1.10"
	other := s.createSubnet("upper", subnetParams{Subnet: upper, Pools: poolIn("10.70.1")})
	s.awaitConditions(other, isReady, isSynced)
	neighbor := s.createReadyReservation(s.newReservation("neighbor", reservationParams{Subnet: upper, HWAddress: mac, IPAddress: address}))
	clients := newRunningClients(s.t, s.relay)
	expectEqual(s.t, "the lease in the other subnet", clients.boot(mac, "10.70.1.1"), address)
	clients.bootUnreserved(2, "10.70.0.1")
	clients.bootUnreserved(2, "10.70.1.1")
	oldID := *other.Status.AtProvider.SubnetID

	s.patchSpec(other, `{"managementPolicies": ["Observe"]}`)
	s.awaitConditions(other, isSynced)
	s.updateNetworkStatus(s.getNetworkNamespace(), joined)
	s.deleteSubnetByHand(s.kea.URL, oldID)
	s.deleteObjectAndWait(other)

	s.awaitSubnetWithPrefix(joined)
	s.updateObject(neighbor, inSubnet(joined))
	s.updateObject(s.awaitReservationOf(printer), inSubnet(joined))

	s.moveLeases(oldID, joined)
	s.awaitConditions(neighbor, isReady, isSynced, leaseConfirmed(corev1.ConditionTrue, "", ""))
	clients.expectRenewals("after the join")
}

func retireSubnet(s *site) {
	s.runShell(s.getManualCode("tasks.md", `"pools"`, "web", s.awaitKeaSubnet().Name))
	s.deleteNetwork()
	s.expireLeases()
}

// editKeasFile lets the provider save a deletion during the edit. Both changes must last.
func editKeasFile(s *site) {
	enableConfigWrite(s)
	names := []string{
		"/etc/kea", s.kea.Dir,
		"kea-dhcp4.conf", s.kea.Config,
		"/usr/sbin/kea-dhcp4", "HOME=" + os.Getenv("HOME") + " " + testenv.Root() + "/hack/kea run merged.conf -X",
		"pkill -HUP -x kea-dhcp4", fmt.Sprint("kill -HUP ", s.kea.PID()),
	}
	s.runShell(s.getManualCode("tasks.md", "umask", names...) + "sed -i.old s/camera.0/edited.0/ edited.conf")
	s.deleteObjectAndWait(s.awaitReservationOf(printer))
	testenv.Eventually(s.t, "the deletion to be saved", func(context.Context) error {
		file, err := os.ReadFile(s.kea.Config)
		if !json.Valid(file) || strings.Contains(string(file), printer) {
			return errors.Join(err, errors.New("the file is incomplete or contains the printer"))
		}
		return nil
	})
	s.runShell("cd " + s.kea.Dir + "\n" + s.getManualCode("tasks.md", "diff3", names...))
	s.awaitSnapshots(2)
}

// updatePassword runs the manual's command that updates the Secret.
func (s *site) updatePassword(password string) {
	s.t.Helper()
	s.runShell("echo " + password + " >password.txt\n" +
		s.getManualCode("tasks.md", "create secret", "crossplane-system", s.namespace, "generic kea", "generic login"))
}

func changePassword(s *site) {
	const oldPassword, newPassword = "first", "second"
	loadPasswords := func(password, second string) {
		s.kea.EditConfig(s.t, func(o *testenv.KeaOptions) {
			o.Username = keaUser
			o.Password = password
			o.SecondPassword = second
		})
		s.httpClient = &http.Client{Transport: basicAuth{user: keaUser, password: password}}
		s.sendCommand("config-reload", jsonObject{})
		s.connectToKea(s.kea, keaUser, password)
		s.awaitConfigReady()
		s.awaitSiteHosts(inMemory)
	}
	s.runShell("kubectl create secret generic login")
	s.updatePassword(oldPassword)
	s.updateObject(s.newConfigRef(), func(c *v1alpha1.ClusterProviderConfig) { s.setCredentials(c) })
	loadPasswords(oldPassword, "")

	loadPasswords(oldPassword, newPassword)
	s.updatePassword(newPassword)
	loadPasswords(newPassword, "")

	s.connectToKea(s.kea, keaUser, oldPassword)
	_, err := s.keaClient.Status(s.t.Context())
	if _, refused := errors.AsType[*kea.UnauthorizedError](err); !refused {
		s.t.Errorf("Kea answers the old password with %v, want a refusal", err)
	}
	s.connectToKea(s.kea, keaUser, newPassword)
}

// upgradeKea starts the same version again, because the tests have only one.
func upgradeKea(s *site) {
	s.runShell(s.getManualCode("tasks.md", "provider doctor", "provider doctor", "provider doctor --kea-url="+s.kea.URL))
	s.kea.Stop()
	s.awaitConditions(s.newConfigRef(), isNotReady(v1alpha1.ReasonUnreachable, ""))
	s.kea.Start(s.t)
	s.runShell(s.getManualCode("tasks.md", "condition=Healthy", "/default", "/"+s.namespace))
	s.awaitSiteHosts(inMemory)
}

// basicAuth adds a login to each request.
type basicAuth struct{ user, password string }

func (a basicAuth) RoundTrip(r *http.Request) (*http.Response, error) {
	r = r.Clone(r.Context())
	r.SetBasicAuth(a.user, a.password)
	return http.DefaultTransport.RoundTrip(r)
}

// addHealthChecks patches a ConfigMap that already has the entry from Crossplane's guide.
func addHealthChecks(s *site) {
	patch := s.getManualCode("gitops.md", "--patch-file", "-n argocd ", "", "examples/", testenv.Root()+"/examples/")
	s.runShell("kubectl create configmap argocd-cm --from-literal=resource.customizations=own\n" + patch)
	var settings corev1.ConfigMap
	if err := s.client.Get(s.t.Context(), s.newObjectKey("argocd-cm"), &settings); err != nil {
		s.t.Fatal(err)
	}
	expectEqual(s.t, "the existing entry", settings.Data["resource.customizations"], "own")
	expectContains(s.t, "the check of subnets", settings.Data["resource.customizations.health.kea.crossplane.io_KeaSubnet"], "Healthy")
}
