// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"context"
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/internal/testenv"
)

const (
	hosts      = "hosts" // the namespace of these two Hosts
	leasedHost = "leased"
	leasedMAC  = "00:02:12:34:5a:01"
	givenHost  = "given"
	givenMAC   = "00:02:12:34:5a:02"
	givenIP    = "10.123.0.70"
)

// functions lists the composition functions that examples/composition uses.
var functions = []string{"function-patch-and-transform", "function-auto-ready"}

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
}

// networkComposition runs the unmodified example of a subnet with its machines. Crossplane deletes all
// composed resources at once, so the subnet's deletion must wait for the machines.
func networkComposition(t *testing.T, w *world) {
	file := func(name string) string { return filepath.Join(testenv.Root(), "examples", "composition", name) }
	kubectl(t, "apply", "-f", file("network-xrd.yaml"))
	w.awaitCondition(t, resourceDefinition, client.ObjectKey{Name: "networks." + host.Group}, "Established", corev1.ConditionTrue)
	kubectl(t, "apply", "-f", file("network-composition.yaml"))
	testenv.Eventually(t, "the API server to take a Network", func(context.Context) error {
		_, err := tryKubectl("", "apply", "-f", file("network.yaml"))
		return err
	})
	network := host
	network.Kind = "Network"
	w.awaitCondition(t, network, client.ObjectKey{Namespace: "default", Name: "shop"}, "Ready", corev1.ConditionTrue)
	testenv.Eventually(t, "the ConfigMap to contain the database's allocated address", func(context.Context) error {
		allocated := kubectl(t, "get", "networks."+host.Group, "shop", "-n", "default", "-o", "jsonpath={.status.databaseAddress}")
		copied := kubectl(t, "get", "configmaps", "-n", "default", "-l", "crossplane.io/composite=shop", "-o", "jsonpath={.items[*].data.DATABASE_HOST}")
		if !strings.HasPrefix(allocated, "10.64.4.") || copied != allocated {
			return fmt.Errorf("the Network reports %q, and the ConfigMap contains %q", allocated, copied)
		}
		return nil
	})
	t.Log("\n" + kubectl(t, "get", "networks,keasubnets,keareservations", "-n", "default"))
	kubectl(t, "delete", "-f", file("network.yaml"), "--cascade=foreground", "--timeout=120s")
	kubectl(t, "delete", "-f", file("network-composition.yaml"), "-f", file("network-xrd.yaml"), "--timeout=60s")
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
