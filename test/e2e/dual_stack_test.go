// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"context"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
	"github.com/vitistack/provider-kea/internal/testenv/relay6"
)

// dualStack creates a machine in a network whose subnets are missing from both Kea daemons. It uses its
// own provider configuration, because the step Upgrade installs a version without spec.dhcp6.
func dualStack(t *testing.T, w *world) {
	const name, mac, prefix = "dual-stack", "00:02:12:34:72:01", "2001:db8:72::/64"
	api, err := w.addressForPods(t)
	if err != nil {
		t.Fatal(err)
	}
	options := testenv.KeaOptions{Address: api, Username: username, Password: password}
	relay := relay6.New(t, &options)
	kea6 := testenv.StartKea(t, options)
	keaClient, err := kea.NewClient(kea.Config{URL: kea6.URL, Username: username, Password: password, Family: kea.DHCPv6})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(keaClient.Close)
	apply(t, fmt.Sprintf(`
apiVersion: kea.crossplane.io/v1alpha1
kind: ClusterProviderConfig
metadata: {name: %s}
spec:
  servers: [{name: kea1, url: %q}]
  dhcp6: {servers: [{name: kea1, url: %q}], subnetTemplate: {}}
  credentials: {source: Secret, secretRef: {namespace: %s, name: kea-credentials}}
  snapshotInterval: 6s
`, name, w.kea.URL, kea6.URL, crossplaneNamespace))
	createManagedNetwork(t, name, "kea.crossplane.io/provider-config: ClusterProviderConfig/"+name, `"ipv4Prefix": "10.72.0.0/24", "ipv6Prefix": "`+prefix+`"`)
	applyNetworkConfiguration(t, name, machine, mac)

	var address netip.Addr
	testenv.Eventually(t, "a DHCPv6 lease in the new subnet", func(context.Context) (err error) {
		device := relay6.Device{DUID: relay6.LinkLayerDUID(mac), IAID: 1}
		address, err = relay.Lease(device, netip.MustParsePrefix(prefix).Addr().Next(), 2*time.Second)
		return err
	})
	kubectl(t, "-n", name, "wait", "networkconfiguration", machine, "--for=condition=IPv6Reserved", "--timeout="+testenv.Patience.String())
	got := w.awaitMachine(t, name, machine).Status.NetworkInterfaces[0]
	if len(got.IPv4Addresses) != 1 || !slices.Equal(got.IPv6Addresses, []string{address.String()}) || got.IPv6Subnet != prefix {
		t.Errorf("status.networkInterfaces[0] is %+v, want an IPv4 address and %s in %s", got, address, prefix)
	}
	rs, err := keaClient.ReservationsByID(t.Context(), kea.HWAddress(mac))
	if err != nil || len(rs) != 1 || !slices.Equal(rs[0].Addresses(), []netip.Addr{address}) {
		t.Errorf("kea-dhcp6 reserves %+v instead of %s: %v", rs, address, err)
	}

	dualStackHost(t, w, name, relay)

	kea6.RestartWithoutLeases(t) // The leases would delay the deletion of the subnets.
	kubectl(t, "-n", name, "delete", "keasubnet6/lab", "--timeout=60s")
	// The namespace is deleted last: a terminating namespace refuses events with 403, which would fail NothingRefused.
	kubectl(t, "-n", name, "delete", "networkconfigurations,networknamespaces", "--all", "--timeout=60s")
	kubectl(t, "delete", "clusterproviderconfig/"+name, "--timeout=2m")
	kubectl(t, "delete", "namespace", name, "--timeout=60s")
}

// dualStackHost runs the example DualStackHost in a new KeaSubnet6. name is the namespace and the provider configuration.
func dualStackHost(t *testing.T, w *world, name string, relay *relay6.Relay) {
	t.Helper()
	example := func(file string) string {
		text, err := os.ReadFile(filepath.Join(testenv.Root(), "examples", "composition", "dual-stack-"+file))
		if err != nil {
			t.Fatal(err)
		}
		return strings.NewReplacer(": default", ": "+name, "10.123.0.0/24", "10.72.0.0/24").Replace(string(text))
	}
	apply(t, fmt.Sprintf(`
apiVersion: kea.crossplane.io/v1alpha1
kind: KeaSubnet6
metadata: {namespace: %[1]s, name: lab}
spec:
  providerConfigRef: {kind: ClusterProviderConfig, name: %[1]s}
  forProvider: {subnet: "2001:db8:66::/64"}
`, name))
	apply(t, example("xrd.yaml"))
	apply(t, example("composition.yaml"))
	w.awaitCondition(t, resourceDefinition, client.ObjectKey{Name: "dualstackhosts." + host.Group}, "Established", corev1.ConditionTrue)
	testenv.Eventually(t, "the API server to accept a DualStackHost", func(context.Context) error {
		_, err := tryKubectl(example("host.yaml"), "apply", "-f", "-")
		return err
	})
	kubectl(t, "-n", name, "wait", "dualstackhost/vm04", "--for=condition=Ready", "--timeout="+testenv.Patience.String())
	reported := kubectl(t, "-n", name, "get", "dualstackhost/vm04", "-o", "jsonpath={.status.ipv6Address} {.status.ipv4Address}")
	leased, err := relay.Lease(relay6.Device{
		DUID: relay6.LinkLayerDUID("00:02:12:34:56:7e"),
		IAID: 1,
	}, netip.MustParseAddr("2001:db8:66::1"), testenv.Patience)
	if err != nil || !strings.HasPrefix(reported, leased.String()+" 10.72.0.") {
		t.Errorf("the DualStackHost reports %q, and its machine leased %s: %v", reported, leased, err)
	}
	found := kubectl(t, "get", "keareservation6s", "-A", "--field-selector=status.atProvider.subnet=2001:db8:66::/64", "-o", "name")
	if strings.Count(found, "/") != 1 {
		t.Errorf("the field selector finds %q, want one resource", found)
	}
	kubectl(t, "-n", name, "delete", "dualstackhost/vm04", "--cascade=foreground", "--timeout=60s")
	kubectl(t, "delete", "compositions,xrds", "dualstackhosts."+host.Group, "--timeout=60s")
}
