// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"context"
	"fmt"
	"regexp"
	"strings"
	"time"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// subnetsName is the name of the provider configuration of the KeaSubnets, which have a Kea of their own.
const subnetsName = "subnets"

func keaSubnet(i int) *v1alpha1.KeaSubnet {
	out := &v1alpha1.KeaSubnet{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: fmt.Sprintf("net%06d", i)}}
	out.Spec.ProviderConfigReference = &xpv2.ProviderConfigReference{Kind: v1alpha1.ClusterProviderConfigKind, Name: subnetsName}
	first := fmt.Sprintf("10.%d.%d.", i>>8, i&255)
	out.Spec.ForProvider = v1alpha1.KeaSubnetParameters{
		Subnet:     first + "0/24",
		Pools:      []v1alpha1.SubnetPool{{First: first + "100", Last: first + "199"}},
		OptionData: []v1alpha1.OptionData{{Name: "routers", Data: first + "1"}},
	}
	return out
}

// subnets makes n KeaSubnets at once, and restarts their Kea, whose configuration file does not have them.
func (w *world) subnets(n int) []row {
	w.b.Helper()
	w.keaPort = freeUDP(w.b) // From now on, offers asks the Kea of the subnets.
	k := testenv.StartKea(w.b, w.keaOptions())
	w.create(providerConfig(subnetsName, k.URL))
	w.quiet()
	defer w.profile("subnets")()
	before, start := w.cost(), time.Now()
	w.parallel(n, 2*workers, func(ctx context.Context, i int) error { return w.client.Create(ctx, keaSubnet(i)) })
	w.await("KeaSubnets to be Ready", seldom, w.checkSubnetsReady)
	took := time.Since(start)
	spent := w.spentSince(before)

	before = w.cost()
	w.awaitHeartbeat(k) // By the next one, which notices the restart, clients ask for offers.
	k.Restart(w.b)
	meanwhile := w.offers()
	restart := w.spentSince(before)
	noticed, disabled, enabled := w.received(k, "status-get"), w.received(k, "dhcp-disable"), w.received(k, "dhcp-enable")
	return []row{
		{what: "KeaSubnets: time until all are Ready", got: seconds(took), aim: "15 s"},
		{what: "KeaSubnets: API writes per subnet", got: each(spent.writes, n), aim: "2"},
		{what: "KeaSubnets: Kea commands per subnet", got: each(spent.commands, n), aim: "4"},
		{what: "KeaSubnets: time to restore all after a Kea restart", got: fmt.Sprintf("%.2f s", enabled.Sub(noticed).Seconds()), aim: "0.3 s"},
		{what: "KeaSubnets: time with DHCP disabled during the restore", got: fmt.Sprintf("%.2f s", enabled.Sub(disabled).Seconds()), aim: "0.2 s"},
		{what: "KeaSubnets: longest DHCPOFFER delay during the restore", got: meanwhile.text(), aim: "200 ms"},
		{what: "KeaSubnets: API writes per restored subnet", got: each(restart.writes, n), aim: "0"},
	}
}

func (w *world) checkSubnetsReady(ctx context.Context) error {
	list := &v1alpha1.KeaSubnetList{}
	if err := w.client.List(ctx, list, client.InNamespace(namespace)); err != nil {
		return err
	}
	for i := range list.Items {
		if c := list.Items[i].GetCondition(xpv2.TypeReady); c.Status != corev1.ConditionTrue {
			return fmt.Errorf("%s is not: %s", list.Items[i].Name, c.Message)
		}
	}
	return nil
}

// awaitHeartbeat waits until the provider has asked Kea how it is.
func (w *world) awaitHeartbeat(k *testenv.Kea) {
	w.b.Helper()
	count := func() int { return strings.Count(k.Log(), "'status-get'") }
	last := count()
	w.await("a heartbeat", often, func(context.Context) error {
		if count() == last {
			return errBusy
		}
		return nil
	})
}

// received returns when Kea first received a command since its last start, by its log.
func (w *world) received(k *testenv.Kea, command string) time.Time {
	w.b.Helper()
	line := regexp.MustCompile(fmt.Sprintf(`(?m)^(\S+ \S+) .*/%d\..* COMMAND_RECEIVED Received command '%s'`, k.PID(), command))
	m := line.FindStringSubmatch(k.Log())
	if m == nil {
		w.b.Fatalf("Kea has not received %s since it was restarted", command)
	}
	at, err := time.Parse("2006-01-02 15:04:05", m[1])
	if err != nil {
		w.b.Fatalf("cannot read the time in Kea's log: %v", err)
	}
	return at
}
