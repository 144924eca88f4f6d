// SPDX-License-Identifier: Apache-2.0

package e2e

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"k8s.io/klog/v2"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/vitistack/provider-kea/internal/testenv"
)

func TestMain(m *testing.M) {
	ctrl.SetLogger(klog.NewKlogr())
	os.Exit(m.Run())
}

// TestProvider is the life of an installation. Each step goes on where the one
// before it has ended, so the first that fails is the last that runs.
func TestProvider(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	t.Cleanup(func() { w.explain(t) })
	// Crossplane takes half a minute for them, and the first steps do not need them.
	for _, name := range functions {
		w.installFunction(t, name)
	}
	steps := []struct {
		name   string
		reason string
		run    func(*testing.T, *world)
	}{
		{"Unsigned", "Crossplane refuses the package, which is not signed, where an ImageConfig asks for a signature.", unsigned},
		{"InstallWithoutClusterRole", "A Provider without its ClusterRole is healthy, and says what it lacks.", installWithoutClusterRole},
		{"RoleAfterKinds", "VitiStack's kinds, and the role after them, start the NetworkConfiguration controller in the same pod.", roleAfterKinds},
		{"PlainKea", "Without VitiStack's kinds the provider serves KeaReservations, with the credentials of a Secret.", plainKea},
		{"KindsAfterRole", "So do kinds that come after the role.", kindsAfterRole},
		{"Permissions", "The ServiceAccount may do what is documented, and nothing more.", permissions},
		{"ColdStart", "A pod that starts looks at what there is, and writes nothing.", coldStart},
		{"LeaseIsPinned", "A device's lease becomes its reservation, and it gets that address again after others have taken theirs.", leaseIsPinned},
		{"TwoClientIDs", "A machine with two client-ids gets another address than the reserved one, and its KeaReservation says why.", twoClientIDs},
		{"KeaRestarted", "Hosts that Kea has lost are put back before their device's next request.", keaRestarted},
		{"MACRemoved", "A hardware address that leaves a NetworkConfiguration leaves Kea.", macRemoved},
		{"NetworkConfigurationDeleted", "A deleted NetworkConfiguration leaves nothing in Kea.", networkConfigurationDeleted},
		{"ForegroundDeletion", "Deleting in the foreground hangs nowhere: a KeaReservation uses its configuration until it has left Kea.", foregroundDeletion},
		{"ReservationInChart", "Helm 4 waits until a reservation is in Kea, and changes an allocated address with --force-conflicts.", reservationInChart},
		{"Composition", "A platform team's XR is ready with its reservation, and frees it when it is deleted.", composition},
		{"Network", "An XR of a subnet and its machines is ready as a whole, and goes as a whole.", networkComposition},
		{"HighAvailability", "A device gets its address from the standby when the primary is dead, and from a primary that returns empty.", highAvailability},
		{"DualStack", "A NetworkNamespace gets its IPv6 subnet, and a machine's DHCPv6 lease in it is pinned and reported.", dualStack},
		{"NothingRefused", "All that the pod has done so far it may do, and its log has no error and no secret.", nothingRefused},
		{"NamespaceDeleted", "A namespace with everything in it, the ProviderConfig and its Secret too, goes whole.", namespaceDeleted},
		{"Upgrade", "The released version can be upgraded, and gone back to, without a write to Kea or to a KeaReservation, and its manifests still apply.", upgrade},
		{"Protected", "A ClusterUsage keeps the Provider from being deleted by mistake.", protected},
		{"ChartRefuses", "The Helm chart is not installed beside the package.", chartRefuses},
		{"Reinstall", "A Provider that was deleted alone and installed again has lost nothing, and written nothing.", reinstall},
		{"DeletedByMistake", "The documented recovery of a deleted Provider keeps every subnet and reservation in Kea.", deletedByMistake},
		{"Uninstall", "What is documented leaves nothing behind.", uninstall},
		{"ChartHelm3", "Without Crossplane, the same image is installed, upgraded and removed with Helm, which takes nothing from Kea.", helm3.chart},
		{"ChartHelm4", "The chart also works with Helm 4.", helm4.chart},
		{"FromKeaOperatorHelm3", "A release of kea-operator is upgraded and rolled back. The two programs never run together, and every address is kept.", helm3.fromKeaOperator},
		{"FromKeaOperatorHelm4", "The upgrade and the rollback also work with Helm 4.", helm4.fromKeaOperator},
	}
	for _, s := range steps {
		start := time.Now()
		if !t.Run(s.name, func(t *testing.T) { s.run(t, w) }) {
			t.Fatalf("%s: %s", s.name, s.reason)
		}
		t.Logf("%-28s %5.1f s  %s", s.name, time.Since(start).Seconds(), s.reason)
	}
}

// explain writes to a file what a person would look at first when a step has failed: it would hide the reason.
func (w *world) explain(t *testing.T) {
	if !t.Failed() {
		return
	}
	var said strings.Builder
	for _, args := range [][]string{
		{"get", "providers,providerrevisions,functions,managed,clusterproviderconfigs,pods,networkconfigurations", "-A"},
		{"describe", "providers,providerrevisions"},
		{"get", "events", "-A", "--sort-by=.lastTimestamp"},
		{"-n", crossplaneNamespace, "logs", "-l", "pkg.crossplane.io/provider=" + providerName, "--tail=60"},
	} {
		out, err := tryKubectl("", args...)
		if err != nil {
			out = err.Error()
		}
		said.WriteString(out)
	}
	name := filepath.Join(testenv.Root(), "_output", "e2e-failure.log")
	if err := os.WriteFile(name, []byte(said.String()), 0o644); err != nil {
		t.Error(err)
	}
	t.Log("the cluster's objects and events, and the provider's log, are in", name)
}
