// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	crds "github.com/vitistack/crds/pkg/v1alpha1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/cli/plan"
	"github.com/vitistack/provider-kea/internal/cli/plan/plantest"
	"github.com/vitistack/provider-kea/internal/composition/expand"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// TestPlanThenApply checks that the real provider does to the real Kea what a plan said.
func TestPlanThenApply(t *testing.T) {
	t.Parallel()
	t.Run("Scenario", testScenarioThenApply)
	t.Run("Prune", testPruneThenApply)
}

// testScenarioThenApply uses one random scenario. Package plan runs more scenarios against keatest.
func testScenarioThenApply(t *testing.T) {
	t.Parallel()
	fx := shared.newFixture(t, testenv.StartKea(t, testenv.KeaOptions{}))
	fx.connectToKea(fx.kea, "", "")
	var system corev1.Namespace
	if err := fx.client.Get(t.Context(), client.ObjectKey{Name: "kube-system"}, &system); err != nil {
		t.Fatal(err)
	}
	scenario := plantest.New(plantest.Options{Seed: 1, Cluster: string(system.UID), Namespace: fx.namespace, Config: fx.namespace})
	scenario.Fill(t, fx.keaClient, kea.TargetMemory)
	for _, l := range scenario.Leases {
		lease := map[string]any{
			"ip-address": l.IPAddress.String(),
			"hw-address": l.HWAddress.Value,
			"subnet-id":  l.SubnetID,
			"valid-lft":  3600,
		}
		if l.ClientID != "" {
			lease["client-id"] = l.ClientID
		}
		fx.sendCommand("lease4-add", lease)
	}
	// The first snapshot must contain the scenario, because the provider relies on a recent snapshot of the leases.
	fx.createObject(fx.newConfig())
	before := plantest.Read(t, fx.keaClient)
	manifests := string(scenario.Manifests(t))
	args := []string{newKubeconfigFlag(t, shared.plane), "--provider-config=ClusterProviderConfig/" + fx.namespace, "-f", "-"}
	report := runPlan(t, 1, manifests, args...)
	for _, action := range []plan.Action{plan.Create, plan.Adopt, plan.Change, plan.Blocked} {
		if report.Summary[action] == 0 {
			t.Errorf("the scenario has no resource with the action %s", action)
		}
	}

	fx.awaitConfigReady()
	for _, r := range scenario.Resources {
		fx.createObject(r)
	}
	testenv.Eventually(t, "the provider to follow the plan", func(ctx context.Context) error {
		var errs []error
		for _, e := range report.Entries {
			r := scenario.Resources[e.Source.Document-1]
			errs = append(errs, fx.client.Get(ctx, client.ObjectKeyFromObject(r), r), plantest.CheckStatus(e, r))
		}
		return errors.Join(append(errs, plantest.CheckContent(report, "kea1", before, plantest.Read(t, fx.keaClient)))...)
	})

	// The same manifests are now updates of stored resources. Only the blocked ones remain.
	for i, e := range runPlan(t, 1, manifests, args...).Entries {
		first := report.Entries[i]
		wasBlocked := first.Action == plan.Blocked
		isBlocked := e.Action == plan.Blocked
		if len(e.Servers) > 0 || isBlocked != wasBlocked {
			t.Errorf("%s: the first plan said %s, and the second says %s %s %v", e.Name, first.Action, e.Action, e.Reason, e.Changes)
		}
	}
}

// TestPlanCluster plans a migration from kea-operator before the provider's CRDs exist, and then
// plans the stored resources with spec.access. No provider runs in the cluster.
func TestPlanCluster(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	fx := c.newFixture(t, testenv.StartKea(t, testenv.KeaOptions{}))
	fx.connectToKea(fx.kea, "", "")
	fx.createHost(kea.Reservation{Identifier: kea.HWAddress(macOf(1)), IPAddress: addr("10.123.0.11")})
	fx.createHost(kea.Reservation{Identifier: kea.HWAddress(macOf(2))})
	fx.createLease(macOf(2), "10.123.0.112")
	fx.createLease(macOf(3), "10.123.0.113")

	nn := fx.createNetworkNamespace(subnet)
	fresh := nn.DeepCopy()
	fx.updateObject(nn, func(nn *crds.NetworkNamespace) { nn.Annotations = nil })
	fresh.ObjectMeta = metav1.ObjectMeta{Namespace: fx.namespace, Name: "other"}
	fx.createObject(fresh)
	fx.updateNetworkStatus(fresh, "10.124.0.0/24")
	for i, mac := range []string{macOf(1), macOf(2), macOf(3), macOf(4), macOf(1), "ff:ff:ff:ff:ff:ff"} {
		fx.createObject(fx.newNetworkConfiguration(fmt.Sprint("vm", i+1), mac))
	}
	args := []string{newKubeconfigFlag(t, c.plane), "--kea-url=" + fx.kea.URL}
	check := func(what string, report *plan.Report, want ...string) {
		t.Helper()
		if diff := cmp.Diff(want, actionsOf(report)); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", what, diff)
		}
	}
	machines := func(report *plan.Report) *plan.Report {
		// Each machine warns that it had to choose between the two networks.
		report.Entries = slices.DeleteFunc(report.Entries, func(e *plan.Entry) bool {
			return e.Kind == "NetworkConfiguration" && len(e.Warnings) > 0
		})
		return report
	}
	check("without CRDs", machines(runPlan(t, 1, "", args...)),
		"adopt KeaSubnet net", "create KeaSubnet other", "blocked NetworkConfiguration vm5", "blocked NetworkConfiguration vm6",
		"adopt KeaReservation vm1-000212345701", "adopt KeaReservation vm2-000212345702 ->10.123.0.112",
		"create KeaReservation vm3-000212345703 ->10.123.0.113", "waiting KeaReservation vm4-000212345704 AwaitingLease")
	check("in another namespace", runPlan(t, 0, "", append(args, "-n", "default")...))

	// In a dual-stack network, the DHCPv6 leases decide the identifier of each KeaReservation6.
	kea6 := &fixture{t: t, kea: testenv.StartKea(t, testenv.KeaOptions{DHCPv6: true})}
	bothDaemons := append(slices.Clone(args), "--kea-dhcp6-url="+kea6.kea.URL)
	setIPv6Prefix := func(prefix string) {
		nn.Status.IPv6Prefix = prefix
		fx.updateNetworkStatus(nn, subnet)
	}
	setIPv6Prefix("2001:db8:999::/64")
	expectContains(t, "the plan for an unknown IPv6 subnet", strings.Join(actionsOf(runPlan(t, 1, "", bothDaemons...)), "\n"), "waiting NetworkConfiguration vm1")
	setIPv6Prefix("2001:db8:123::/64")
	const duid = "00:02:00:00:ab:11:00:00:00:02"
	kea6.sendCommand("lease6-add", jsonObject{
		"ip-address": "2001:db8:123::101",
		"duid":       "00:03:00:01:" + macOf(1),
		"iaid":       1,
		"hw-address": macOf(1),
	})
	kea6.sendCommand("lease6-add", jsonObject{"ip-address": "2001:db8:123::102", "duid": duid, "iaid": 1})
	fx.sendCommand("lease4-update", jsonObject{"ip-address": "10.123.0.112", "hw-address": macOf(2), "client-id": "ff:00:00:00:01:" + duid})
	var planned []string
	for _, e := range runPlan(t, 1, "", bothDaemons...).Entries {
		if e.Kind == v1alpha1.KeaReservation6Kind {
			planned = append(planned, fmt.Sprint(e.Action, " ", strings.TrimSuffix(e.Object, " in 2001:db8:123::/64")))
		}
	}
	expectEqual(t, "the KeaReservation6s", strings.Join(planned, ", "), fmt.Sprintf("create %s, create duid=%s, waiting %s, waiting %s",
		macOf(1), duid, macOf(3), macOf(4)))
	kea6.kea.Stop()
	expectContains(t, "the plan without kea-dhcp6", strings.Join(actionsOf(runPlan(t, 2, "", bothDaemons...)), "\n"),
		"unknown NetworkConfiguration vm1", "create KeaReservation vm3-000212345703")

	// The annotation affects new KeaReservations, and stored KeaReservations that wait for a lease.
	fx.updateObject(nn, func(nn *crds.NetworkNamespace) {
		nn.Annotations = map[string]string{v1alpha1.AnnotationKeyAllocate: "true"}
	})
	checkAllocation := func(what string) {
		t.Helper()
		expectContains(t, what, strings.Join(actionsOf(runPlan(t, 1, "", args...)), "\n"),
			"vm3-000212345703 ->10.123.0.113", "create KeaReservation vm4-000212345704 ->(allocated)")
	}
	checkAllocation("the plan for a new KeaReservation")

	c.installCRDs(append([]string{reservationCRD}, configCRDs...)...)
	var vm4 vitistack.NetworkConfiguration
	if err := fx.client.Get(t.Context(), client.ObjectKey{Namespace: fx.namespace, Name: "vm4"}, &vm4); err != nil {
		t.Fatal(err)
	}
	mac4 := kea.HWAddress(macOf(4))
	child := expand.Application{
		MAC:        mac4,
		Identifier: mac4,
		Name:       "vm4-000212345704",
	}.Manifest(&vm4, &expand.Target{Network: nn.Name, Subnet: subnet, Config: connection.DefaultRef})
	testenv.Eventually(t, "the CRD to be served", func(ctx context.Context) error { return fx.client.Create(ctx, child) })
	checkAllocation("the plan for a stored KeaReservation")
	if err := fx.client.Delete(t.Context(), child); err != nil {
		t.Fatal(err)
	}

	config := fx.newConfig()
	config.Name = "default"
	config.Spec.Access = []v1alpha1.Access{{Subnets: []string{"10.124.0.0/16"}}}
	stored := fx.newNumberedReservation(7)
	stored.Spec.ProviderConfigReference = nil
	testenv.Eventually(t, "the CRDs to be served", func(ctx context.Context) error {
		return errors.Join(client.IgnoreAlreadyExists(fx.client.Create(ctx, config.DeepCopy())), client.IgnoreAlreadyExists(fx.client.Create(ctx, stored.DeepCopy())))
	})
	fx.createObject(fx.newNumberedReservation(8))
	if err := fx.client.DeleteAllOf(t.Context(), &vitistack.NetworkConfiguration{}, client.InNamespace(fx.namespace)); err != nil {
		t.Fatal(err)
	}
	check("with spec.access", runPlan(t, 1, "", append(args, "--manage-subnets=false")...),
		"blocked KeaReservation vm7 NotAllowed", "skipped KeaReservation vm8")
}

// TestPlanFiles covers the command's handling of files and of a server that is down.
func TestPlanFiles(t *testing.T) {
	t.Parallel()
	k := testenv.StartKea(t, testenv.KeaOptions{})
	dir := t.TempDir()
	write := func(name, field string, n int) {
		text := fmt.Sprintf("{apiVersion: kea.crossplane.io/v1alpha1, kind: KeaReservation, metadata: {name: %s}, spec: {forProvider: {subnet: %s, hwAddress: '%s', %s}}}",
			name, subnet, macOf(n), field)
		if err := os.WriteFile(filepath.Join(dir, name+".yaml"), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	write("a", "ipAddress: 10.123.0.50", 1)
	write("b", "ipAddress: 10.123.0.50", 2)
	args := []string{"plan", "--kea-url", k.URL, "-f", dir}
	expectContains(t, "the plan for two claims of one address", strings.ReplaceAll(runProgram(t, 1, "", args...).stdout, dir, "DIR"),
		"blocked KeaReservation default/b in DIR/b.yaml:1", "conflicts with KeaReservation default/a in DIR/a.yaml:1", "Plan: 1 to create, 1 blocked.")

	write("b", "address: 10.123.0.51", 2)
	expectContains(t, "the errors for invalid input", runProgram(t, 2, "", args...).stderr, "b.yaml:1 (document 1): KeaReservation b: spec.forProvider.address: unknown field")

	write("b", "", 2)
	k.Stop()
	expectContains(t, "the plan for a stopped server", runProgram(t, 2, "", args...).stdout, "Server kea1 could not be read", "Incomplete plan: 2 unknown.")
}
