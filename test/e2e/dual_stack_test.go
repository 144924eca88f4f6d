// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"context"
	"fmt"
	"net/netip"
	"slices"
	"testing"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
	"github.com/vitistack/provider-kea/internal/testenv/relay6"
)

// dualStack creates a machine in a network whose subnets neither Kea daemon has. It uses its own provider
// configuration, because the step Upgrade installs a version without spec.dhcp6.
func dualStack(t *testing.T, w *world) {
	const name, mac, prefix = "dual-stack", "00:02:12:34:72:01", "2001:db8:72::/64"
	api, err := w.reachable(t)
	if err != nil {
		t.Fatal(err)
	}
	options := testenv.KeaOptions{Address: api, Username: username, Password: password}
	relay := relay6.New(t, &options)
	kea6 := testenv.StartKea(t, options)
	at, err := kea.NewClient(kea.Config{URL: kea6.URL, Username: username, Password: password, Family: kea.DHCPv6})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(at.Close)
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
	managedNetwork(t, name, "kea.crossplane.io/provider-config: ClusterProviderConfig/"+name, `"ipv4Prefix": "10.72.0.0/24", "ipv6Prefix": "`+prefix+`"`)
	networkConfiguration(t, name, machine, mac)

	var address netip.Addr
	testenv.Eventually(t, "a DHCPv6 lease in the new subnet", func(context.Context) (err error) {
		address, err = relay.Lease(relay6.Device{DUID: relay6.LinkLayerDUID(mac), IAID: 1}, netip.MustParsePrefix(prefix).Addr().Next(), 2*time.Second)
		return err
	})
	kubectl(t, "-n", name, "wait", "networkconfiguration", machine, "--for=condition=IPv6Reserved", "--timeout="+testenv.Patience.String())
	got := w.awaitMachine(t, name, machine).Status.NetworkInterfaces[0]
	if len(got.IPv4Addresses) != 1 || !slices.Equal(got.IPv6Addresses, []string{address.String()}) || got.IPv6Subnet != prefix {
		t.Errorf("status.networkInterfaces[0] is %+v, want an IPv4 address and %s in %s", got, address, prefix)
	}
	if rs, err := at.ReservationsByID(t.Context(), kea.HWAddress(mac)); err != nil || len(rs) != 1 || !slices.Equal(rs[0].Addresses(), []netip.Addr{address}) {
		t.Errorf("kea-dhcp6 reserves %+v instead of %s: %v", rs, address, err)
	}

	kea6.Restart(t) // Drops the lease, which would delay the deletion of the subnet.
	// The namespace is deleted last: a terminating namespace refuses events with 403, which would fail NothingRefused.
	kubectl(t, "-n", name, "delete", "networkconfigurations,networknamespaces", "--all", "--timeout=60s")
	kubectl(t, "delete", "clusterproviderconfig/"+name, "--timeout=2m")
	kubectl(t, "delete", "namespace", name, "--timeout=60s")
}
