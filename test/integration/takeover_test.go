// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/internal/controller"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// TestTakeoverBesideDatabase follows takeover.md on a Kea that has a hosts database, and reservations in its file.
func TestTakeoverBesideDatabase(t *testing.T) {
	t.Parallel()
	const plain, withOpaqueOption = 1, 2
	runForEachFamily(t, func(t *testing.T, family kea.Family) {
		n := shared.newTestNetwork(t, family, func(n testNetwork, o *testenv.KeaOptions) {
			opaque := n.newHandMadeHost(withOpaqueOption, 11)
			opaque["option-data"] = []jsonObject{n.dnsOption(hostDNS), {"code": 224, "data": vendorData, "csv-format": false}}
			o.Extra["option-def"] = []jsonObject{{"name": "site", "code": 224, "type": "empty"}}
			o.Subnets = []testenv.Subnet{n.newFileSubnet(n.newHandMadeHost(plain, 10), opaque)}
			o.Postgres = createDatabase(t)
		})
		before := map[int]offer{plain: n.getOffer(plain), withOpaqueOption: n.getOffer(withOpaqueOption)}
		target := []string{newKubeconfigFlag(t, shared.plane), "--provider-config=ClusterProviderConfig/" + n.namespace, "--subnet=" + n.prefix()}
		getOwnedMachines := func() (owned []int) {
			for line := range strings.Lines(runProgram(t, 0, "", append([]string{"list"}, target...)...).stdout) {
				for machine := range before {
					if strings.Contains(line, n.mac(machine)) && strings.Contains(line, n.namespace+"/") {
						owned = append(owned, machine)
					}
				}
			}
			return owned
		}

		n.applyImportAgain(t, target...)
		expectEqual(t, "the number of owners after step 2", len(getOwnedMachines()), 0)
		n.applyImportAgain(t, append(target, "--manage")...)
		if owned := getOwnedMachines(); !slices.Equal(owned, []int{plain}) {
			t.Fatalf("after step 3, the machines %v have an owner, want only %d", owned, plain)
		}

		n.kea.EditConfig(t, func(o *testenv.KeaOptions) { o.Subnets[0].Reservations = o.Subnets[0].Reservations[1:] })
		n.kea.Restart(t)
		for machine, want := range before {
			expectEqual(t, fmt.Sprint("the offer to machine ", machine), n.getOffer(machine), want)
		}
	})
}

// TestSaveAfterTakeoverBesideDatabase enables saving after the file's reservation has moved to the database, on a site
// without a KeaSubnet. If the file kept the reservation, it would return after its deletion, and take its successor's address.
func TestSaveAfterTakeoverBesideDatabase(t *testing.T) {
	t.Parallel()
	const replaced, successor = 1, 2
	runForEachFamily(t, func(t *testing.T, family kea.Family) {
		n := shared.newTestNetwork(t, family, func(n testNetwork, o *testenv.KeaOptions) {
			o.Subnets = []testenv.Subnet{n.newFileSubnet(n.newHandMadeHost(replaced, 10))}
			o.Postgres = createDatabase(t)
		})
		adopted := n.createResource(named(n.newMachineReservation("old", replaced, n.addressField(10))), isReady, isSynced)
		n.enableConfigWrite()
		testenv.Eventually(t, "a file without the reservation", func(context.Context) error {
			file, err := os.ReadFile(n.kea.Config)
			isComplete := json.Valid(file)
			return cmp.Or(err, errorIf(!isComplete || strings.Contains(string(file), n.mac(replaced)), "the file has not been saved"))
		})

		n.deleteObjectAndWait(adopted)
		n.createResource(n.newMachineReservation("new", successor, n.addressField(10)), isReady, isSynced)
		n.kea.Restart(t)
		expectEqual(t, "the successor's address", n.getOffer(successor).Address, n.address(10))
		expectEqual(t, "whether the replaced machine gets that address", n.getOffer(replaced).Address == n.address(10), false)
	})
}

// TestUnsaveableFileBesideDatabase covers a working site with ConfigWrite, whose file cannot be saved because of option 43.
func TestUnsaveableFileBesideDatabase(t *testing.T) {
	t.Parallel()
	n := shared.newTestNetwork(t, kea.DHCPv4, func(_ testNetwork, o *testenv.KeaOptions) {
		o.Extra["option-data"] = []jsonObject{{"code": 43, "data": vendorData, "csv-format": false}}
		o.Postgres = createDatabase(t)
	})
	n.enableConfigWrite()
	n.createResource(n.newMachineReservation("vm", reservedMachine, n.addressField(10)), isReady, isSynced)
	n.awaitSnapshots(3)
	n.awaitConditions(n.newConfigRef(), isReady)
	expectEqual(t, "the number of saves", n.countCommands("config-write"), 0)
}

// TestObserverRecreatesLostReservation deletes an observed reservation from Kea's file. Without its management policies,
// the imported resource creates the reservation again.
func TestObserverRecreatesLostReservation(t *testing.T) {
	t.Parallel()
	const machine = 1
	runForEachFamily(t, func(t *testing.T, family kea.Family) {
		n := shared.newTestNetwork(t, family, func(n testNetwork, o *testenv.KeaOptions) {
			o.Subnets = []testenv.Subnet{n.newFileSubnet(n.newHandMadeHost(machine, 10))}
			o.Postgres = createDatabase(t)
		})
		before := n.getOffer(machine)
		imported := n.applyImportAgain(t, newKubeconfigFlag(t, shared.plane), "--provider-config=ClusterProviderConfig/"+n.namespace, "--subnet="+n.prefix())
		observer := imported[len(imported)-1]

		n.kea.EditConfig(t, func(o *testenv.KeaOptions) { o.Subnets[0].Reservations = nil })
		n.kea.Restart(t)
		n.awaitConditions(observer, condition{Type: xpv2.TypeReady, Status: corev1.ConditionFalse})

		patch := client.RawPatch(types.MergePatchType, []byte(`{"spec":{"managementPolicies":null}}`))
		if err := n.client.Patch(t.Context(), observer, patch); err != nil {
			t.Fatal(err)
		}
		n.awaitConditions(observer, isReady, isSynced)
		expectEqual(t, "the offer", n.getOffer(machine), before)
	})
}

// applyImportAgain is like applyImport, but updates the resources that exist.
func (n testNetwork) applyImportAgain(t *testing.T, args ...string) (resources []lifecycle.Resource) {
	t.Helper()
	imported := runProgram(t, 0, "", append([]string{"import", "--namespace", n.namespace}, args...)...)
	for _, u := range parseObjects(t, imported.stdout) {
		if err := n.client.Apply(t.Context(), client.ApplyConfigurationFromUnstructured(&u), client.FieldOwner("kubectl")); err != nil {
			t.Fatal(err)
		}
		r := controller.Kinds.Named(u.GetKind()).Info().New()
		r.SetNamespace(u.GetNamespace())
		r.SetName(u.GetName())
		n.awaitConditions(r, isReady, isSynced)
		resources = append(resources, r)
	}
	return resources
}
