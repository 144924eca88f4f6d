// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"context"
	"fmt"
	"net/netip"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
)

const (
	hosts      = "hosts" // the namespace of these two Hosts
	leasedHost = "leased"
	leasedMAC  = "00:02:12:34:5a:01"
	givenHost  = "given"
	givenMAC   = "00:02:12:34:5a:02"
	givenIP    = "10.123.0.70"
	// The Host with handMadeMAC finds a hand-made reservation.
	mistakenHost = "mistaken"
	handMadeMAC  = "00:02:12:34:5a:03"
)

// functions lists the composition functions that examples/composition uses.
var functions = []string{"function-patch-and-transform", "function-auto-ready", "function-go-templating"}

// composition runs the unmodified Host example, with locally built functions in place of the published
// functions.
func composition(t *testing.T, w *world) {
	kubectl(t, "apply", "-f", filepath.Join(testenv.Root(), "examples", "composition", "xrd.yaml"))
	w.awaitCondition(t, resourceDefinition, client.ObjectKey{Name: "hosts." + host.Group}, "Established", corev1.ConditionTrue)
	kubectl(t, "apply", "-f", filepath.Join(testenv.Root(), "examples", "composition", "composition.yaml"))
	for _, name := range functions {
		w.awaitCondition(t, function, client.ObjectKey{Name: name}, "Healthy", corev1.ConditionTrue)
	}

	kubectl(t, "create", "namespace", hosts)
	applyHost(t, givenHost, givenMAC, "address: "+givenIP)
	applyHost(t, leasedHost, leasedMAC, "")
	given := w.awaitCondition(t, host, client.ObjectKey{Namespace: hosts, Name: givenHost}, "Ready", corev1.ConditionTrue)
	expectAddress(t, given, givenIP)
	waiting := w.awaitCondition(t, host, client.ObjectKey{Namespace: hosts, Name: leasedHost}, "Ready", corev1.ConditionFalse)
	expectAddress(t, waiting, "")

	address := w.wire.device(t, leasedMAC).obtain()
	leased := w.awaitCondition(t, host, client.ObjectKey{Namespace: hosts, Name: leasedHost}, "Ready", corev1.ConditionTrue)
	expectAddress(t, leased, address.String())
	w.awaitReservedInKea(t, leasedMAC, address)
	t.Log("\n" + kubectl(t, "get", "providers,pods,keareservations,hosts", "-A"))

	kubectl(t, "-n", hosts, "delete", "host", leasedHost, "--timeout=60s")
	w.awaitNotReservedInKea(t, leasedMAC)
	kubectl(t, "-n", hosts, "delete", "host", givenHost, "--cascade=foreground", "--timeout=60s")
	w.awaitNotReservedInKea(t, givenMAC)
	w.awaitNoKeaReservations(t, hosts)
	w.expectHostLeavesHandMadeReservation(t)
}

// expectHostLeavesHandMadeReservation checks that a Host neither changes nor deletes an existing reservation.
func (w *world) expectHostLeavesHandMadeReservation(t *testing.T) {
	handMade := kea.Reservation{SubnetID: 1, Identifier: kea.HWAddress(handMadeMAC), IPAddress: netip.MustParseAddr("10.123.0.71")}
	if err := w.keaClient.AddReservation(t.Context(), kea.TargetMemory, handMade); err != nil {
		t.Fatal(err)
	}
	applyHost(t, mistakenHost, handMadeMAC, "")
	testenv.Eventually(t, "the Host's KeaReservation to report AlreadyExists", func(context.Context) error {
		reason := kubectl(t, "get", "keareservations", "-n", hosts, "-o", `jsonpath={.items[*].status.conditions[?(@.type=="Ready")].reason}`)
		if reason != string(v1alpha1.ReasonAlreadyExists) {
			return fmt.Errorf("the reason is %q", reason)
		}
		return nil
	})
	kubectl(t, "-n", hosts, "delete", "host", mistakenHost, "--cascade=foreground", "--timeout=60s")
	w.awaitNoKeaReservations(t, hosts)
	got, err := w.keaClient.Reservation(t.Context(), kea.TargetMemory, handMade.SubnetID, handMade.Identifier)
	if err != nil || got.Hostname != "" || got.UserContext != nil {
		t.Fatalf("Kea has %+v, want the unchanged reservation (%v)", got, err)
	}
	if err := w.keaClient.DeleteReservation(t.Context(), kea.TargetMemory, handMade.SubnetID, handMade.Identifier); err != nil {
		t.Fatal(err)
	}
}

// networkComposition runs the unmodified example of a subnet with its machines. Crossplane deletes all
// composed resources at once, so the subnet's deletion must wait for the machines.
func networkComposition(t *testing.T, w *world) {
	w.applyExample(t, "Network", "shop")
	testenv.Eventually(t, "the ConfigMap to contain the database's allocated address", func(context.Context) error {
		allocated := kubectl(t, "get", "networks."+host.Group, "shop", "-n", "default", "-o", "jsonpath={.status.databaseAddress}")
		copied := kubectl(t, "get", "configmaps", "-n", "default", "-l", "crossplane.io/composite=shop", "-o", "jsonpath={.items[*].data.DATABASE_HOST}")
		if !strings.HasPrefix(allocated, "10.64.4.") || copied != allocated {
			return fmt.Errorf("the Network reports %q, and the ConfigMap contains %q", allocated, copied)
		}
		return nil
	})
	t.Log("\n" + kubectl(t, "get", "networks,keasubnets,keareservations", "-n", "default"))
	deleteExample(t, "Network")
}

// rackComposition runs the unmodified example of a subnet with a list of hosts, and replaces a network card.
func rackComposition(t *testing.T, w *world) {
	awaitHosts := func(want ...string) {
		t.Helper()
		testenv.Eventually(t, "the reservations of the Rack", func(context.Context) error {
			got := strings.Fields(kubectl(t, "get", "keareservations", "-n", "default", "-l", "crossplane.io/composite=r6", "-o",
				"jsonpath={range .items[*]}{.status.atProvider.ipAddress}={.status.atProvider.hwAddress} {end}"))
			slices.Sort(got)
			if !slices.Equal(got, want) {
				return fmt.Errorf("Kea has %q, want %q", got, want)
			}
			return nil
		})
	}
	w.applyExample(t, "Rack", "r6")
	awaitHosts("10.64.6.11=00:02:12:34:5b:01", "10.64.6.12=00:02:12:34:5b:02")
	kubectl(t, "patch", "-f", exampleFile("Rack", ""), "--type=json",
		`--patch=[{"op": "replace", "path": "/spec/hosts/0/macAddress", "value": "00:02:12:34:5b:03"}]`)
	awaitHosts("10.64.6.11=00:02:12:34:5b:03", "10.64.6.12=00:02:12:34:5b:02")
	deleteExample(t, "Rack")
}

func exampleFile(kind, suffix string) string {
	return filepath.Join(testenv.Root(), "examples", "composition", strings.ToLower(kind)+suffix+".yaml")
}

// applyExample applies the XRD, the Composition and the XR of a kind, and waits until the XR is Ready.
func (w *world) applyExample(t *testing.T, kind, name string) {
	t.Helper()
	kubectl(t, "apply", "-f", exampleFile(kind, "-xrd"))
	definition := client.ObjectKey{Name: strings.ToLower(kind) + "s." + host.Group}
	w.awaitCondition(t, resourceDefinition, definition, "Established", corev1.ConditionTrue)
	kubectl(t, "apply", "-f", exampleFile(kind, "-composition"))
	testenv.Eventually(t, "the API server to accept a "+kind, func(context.Context) error {
		_, err := tryKubectl("", "apply", "-f", exampleFile(kind, ""))
		return err
	})
	w.awaitCondition(t, host.GroupVersion().WithKind(kind), client.ObjectKey{Namespace: "default", Name: name}, "Ready", corev1.ConditionTrue)
}

func deleteExample(t *testing.T, kind string) {
	t.Helper()
	kubectl(t, "delete", "-f", exampleFile(kind, ""), "--cascade=foreground", "--timeout=120s")
	kubectl(t, "delete", "-f", exampleFile(kind, "-composition"), "-f", exampleFile(kind, "-xrd"), "--timeout=60s")
}

// applyHost applies an XR as a user of the platform does.
func applyHost(t *testing.T, name, mac, address string) {
	t.Helper()
	manifest := fmt.Sprintf("apiVersion: %s\nkind: %s\nmetadata: {namespace: %s, name: %s}\nspec:\n  macAddress: %q\n  subnet: %s\n  %s\n",
		host.GroupVersion(), host.Kind, hosts, name, mac, subnet, address)
	testenv.Eventually(t, "the API server to take a Host", func(context.Context) error {
		_, err := tryKubectl(manifest, "apply", "-f", "-")
		return err
	})
}

func expectAddress(t *testing.T, xr *unstructured.Unstructured, want string) {
	t.Helper()
	if got, _, err := unstructured.NestedString(xr.Object, "status", "address"); err != nil || got != want {
		t.Fatalf("status.address of %s is %q, not %q (%v)", xr.GetName(), got, want, err)
	}
}

// installFunction builds a function of test/functions, pushes it as a package and installs it in
// Crossplane.
func (w *world) installFunction(t *testing.T, name string) {
	t.Helper()
	ref := w.registry + "/" + name + ":" + thisBuild
	cmd := exec.CommandContext(t.Context(), filepath.Join(testenv.Root(), "test", "functions", "push"), name, ref)
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("cannot push %s: %v\n%s", name, err, out)
	}
	apply(t, fmt.Sprintf("apiVersion: %s\nkind: %s\nmetadata: {name: %s}\nspec: {package: %q}\n",
		function.GroupVersion(), function.Kind, name, ref))
}
