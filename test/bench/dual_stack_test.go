// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"slices"
	"testing"
	"time"

	crds "github.com/vitistack/crds/pkg/v1alpha1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/testenv"
)

const (
	// prefix6 is the IPv6 subnet of the machines.
	prefix6 = "2001:db8:128::/64"
	// maxDualStack limits the fleet, because the figures are counts that do not depend on its size.
	maxDualStack = 1000
)

func address6Of(i int) string {
	return netip.MustParseAddr(fmt.Sprintf("2001:db8:128::1:%x", i)).String()
}

// BenchmarkDualStack measures the cost of machines with an IPv4 and an IPv6 address.
func BenchmarkDualStack(b *testing.B) { measure(b, dualStack) }

// dualStack pins machines that have a lease in both daemons, and then watches the idle fleet.
func dualStack(b *testing.B, n int) *report {
	b.Helper()
	began := time.Now()
	n = min(n, maxDualStack)
	w := newWorld(b, n+1)
	w.addDHCPv6(n + 1)
	r := &report{section: "Dual stack", machines: n, about: w.about()}
	fmt.Fprintln(os.Stdout, r.about)
	w.startProvider()
	w.awaitReady(w.createMachines(1), 1) // This machine waits for the provider's startup.
	w.awaitIPv6()
	w.awaitReservationCount()

	before := w.awaitQuiet()
	stop := w.profile("dual-stack")
	w.awaitReady(w.createMachines(n), n)
	w.awaitIPv6()
	spent := w.spentSince(before)
	stop()
	r.step("pinned", []row{
		{what: "API writes per dual-stack machine", got: formatPerItem(spent.writes, n)},
		{what: "Kea commands per dual-stack machine", got: formatPerItem(spent.commands, n)},
		{what: "Provider CPU per dual-stack machine, ms", got: fmt.Sprintf("%.1f", 1000*spent.cpu[providerProgram]/float64(n))},
	})
	r.step("rest", w.rest())
	r.took = time.Since(began)
	return r
}

// addDHCPv6 makes the network dual-stack. It starts a kea-dhcp6 in which the first n machines have a
// lease that shows their MAC address.
func (w *world) addDHCPv6(n int) {
	w.b.Helper()
	server := testenv.StartKea(w.b, testenv.KeaOptions{DHCPv6: true, Subnets: []testenv.Subnet{{ID: 1, Prefix: prefix6}}})
	k := newKeaClient(server.URL)
	k.service = "dhcp6"
	defer k.http.CloseIdleConnections()
	w.parallel(n, workers, func(ctx context.Context, i int) error {
		return k.do(ctx, "lease6-add", object{
			"ip-address": address6Of(i),
			"duid":       "00:03:00:01:" + macOf(i),
			"iaid":       1,
			"hw-address": macOf(i),
			"subnet-id":  1,
			"valid-lft":  86400,
		})
	})

	ctx := w.b.Context()
	config := &v1alpha1.ClusterProviderConfig{}
	nn := &crds.NetworkNamespace{}
	if err := errors.Join(
		w.client.Get(ctx, client.ObjectKey{Name: configName}, config),
		w.client.Get(ctx, client.ObjectKey{Namespace: namespace, Name: "net"}, nn),
	); err != nil {
		w.b.Fatal(err)
	}
	config.Spec.DHCP6 = &v1alpha1.DHCP6{Servers: []v1alpha1.Server{{Name: "kea1", URL: w.delayed(server.URL)}}}
	nn.Status.IPv6Prefix = prefix6
	if err := errors.Join(w.client.Update(ctx, config), w.client.Status().Update(ctx, nn)); err != nil {
		w.b.Fatal(err)
	}
}

// awaitIPv6 waits until every machine reports its leased IPv6 address.
func (w *world) awaitIPv6() {
	w.b.Helper()
	w.await("all machines to report their IPv6 addresses", seldom, func(ctx context.Context) error {
		list := &vitistack.NetworkConfigurationList{}
		if err := w.client.List(ctx, list, client.InNamespace(namespace)); err != nil {
			return err
		}
		for i := range list.Items { // The list is sorted by name, so item i is machine i.
			interfaces := list.Items[i].Status.NetworkInterfaces
			if len(interfaces) != 1 || !slices.Equal(interfaces[0].IPv6Addresses, []string{address6Of(i)}) {
				return fmt.Errorf("%s has the interfaces %+v", list.Items[i].Name, interfaces)
			}
		}
		return nil
	})
}
