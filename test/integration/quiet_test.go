// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"context"
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// countCommands counts the commands of a kind that the provider has sent to the fixture's servers, according
// to its metrics.
func (fx *fixture) countCommands(command string) int {
	fx.t.Helper()
	n, err := fx.tryCountCommands(fx.t.Context(), command)
	if err != nil {
		fx.t.Fatal(err)
	}
	return n
}

func (fx *fixture) tryCountCommands(ctx context.Context, commands ...string) (int, error) {
	return fx.tryCountCommandsWhere(ctx, func(command string) bool { return slices.Contains(commands, command) })
}

// tryCountCommandsWhere counts the commands that a function picks.
func (fx *fixture) tryCountCommandsWhere(ctx context.Context, pick func(command string) bool) (int, error) {
	counts, err := fx.provider.getCommandCounts(ctx, fx.namespace)
	sum := 0
	for command, n := range counts {
		if pick(command) {
			sum += n
		}
	}
	return sum, err
}

// countHostWrites counts what the provider has sent to make and change reservations.
func (fx *fixture) countHostWrites() int {
	fx.t.Helper()
	return fx.countCommands("reservation-add") + fx.countCommands("reservation-update")
}

// pollingCommands are the commands of heartbeats, snapshots and probes, which change
// nothing: reservation-del, of a host that cannot be, asks whether the
// hosts-database is there.
var pollingCommands = []string{
	"status-get", "subnet4-list", "subnet4-get", "reservation-get-page", "lease4-get-page", "lease4-get-by-hw-address",
	"list-commands", "version-get", "config-get", "statistic-get", "reservation-del",
}

// countNonPollingCommands counts the commands that are none of these.
func (fx *fixture) countNonPollingCommands() int {
	fx.t.Helper()
	n, err := fx.tryCountCommandsWhere(fx.t.Context(), func(command string) bool {
		return !slices.ContainsFunc(pollingCommands, func(look string) bool { return command == look || command == kea.DHCPv6.Name(look) })
	})
	if err != nil {
		fx.t.Fatal(err)
	}
	return n
}

// awaitSnapshots waits until the provider has taken this many more snapshots.
func (fx *fixture) awaitSnapshots(n int) {
	fx.t.Helper()
	fx.awaitMoreCommands(fx.family.Name("subnet4-list"), n)
}

// awaitMoreCommands waits until the provider has sent a command this many times more.
func (fx *fixture) awaitMoreCommands(command string, n int) {
	fx.t.Helper()
	want := fx.countCommands(command) + n
	testenv.Eventually(fx.t, fmt.Sprintf("%d more %s", n, command), func(ctx context.Context) error {
		got, err := fx.tryCountCommands(ctx, command)
		if err == nil && got < want {
			err = fmt.Errorf("there are %d less", want-got)
		}
		return err
	})
}

// activity is what does not change while nothing happens.
type activity struct {
	version              string
	reconciles, commands int
}

func (fx *fixture) getActivity(r client.Object) activity {
	fx.t.Helper()
	if err := fx.client.Get(fx.t.Context(), client.ObjectKeyFromObject(r), r); err != nil {
		fx.t.Fatal(err)
	}
	return activity{r.GetResourceVersion(), fx.countReconciles(r.GetName()), fx.countNonPollingCommands()}
}

// awaitReservationsIdle waits until nothing is done for KeaReservations while Kea is read several times. It waits in
// vain for one that is reconciled or written again and again.
func (fx *fixture) awaitReservationsIdle(rs ...*v1alpha1.KeaReservation) {
	fx.t.Helper()
	fx.awaitRequestedReconciles(rs...)
	all := make([]client.Object, 0, len(rs))
	for _, r := range rs {
		all = append(all, r)
	}
	fx.awaitNoActivity(all...)
}

// awaitNoActivity is awaitReservationsIdle for resources of which nothing is due any more.
func (fx *fixture) awaitNoActivity(all ...client.Object) {
	fx.t.Helper()
	state := func() (out []activity) {
		fx.t.Helper()
		for _, r := range all {
			if fx.countReconciles(r.GetName()) == 0 {
				fx.t.Fatal("the log does not tell of reconciles: this test would see nothing")
			}
			out = append(out, fx.getActivity(r))
		}
		return out
	}
	testenv.Eventually(fx.t, "nothing to be done any more", func(context.Context) error {
		before := state()
		fx.awaitSnapshots(4)
		if after := state(); !slices.Equal(before, after) {
			return fmt.Errorf("{resourceVersion reconciles commands} went from %v to %v", before, after)
		}
		return nil
	})
}

// expectNothingStale waits until the namespace is quiet, and checks that reconciling every resource then changes
// nothing in Kea and no condition.
func (fx *fixture) expectNothingStale() {
	fx.t.Helper()
	kinds := slices.DeleteFunc(namespacedKinds(), func(k schema.GroupVersionKind) bool { return k.Kind == vitistack.NetworkNamespaceKind })
	versions := func(ctx context.Context) (out []string) {
		for _, kind := range kinds {
			all := &metav1.PartialObjectMetadataList{}
			all.SetGroupVersionKind(kind.GroupVersion().WithKind(kind.Kind + "List"))
			if err := fx.client.List(ctx, all, client.InNamespace(fx.namespace)); err != nil {
				fx.t.Fatal(err)
			}
			for _, o := range all.Items {
				out = append(out, o.ResourceVersion)
			}
		}
		return out
	}
	for before, after := []string(nil), versions(fx.t.Context()); !slices.Equal(before, after); before, after = after, versions(fx.t.Context()) {
		fx.awaitSnapshots(3)
	}
	changes := func() int {
		return strings.Count(strings.Join(fx.provider.getLogLinesWith(fx.namespace), ""), "Changed Kea")
	}
	before := changes()
	if diff := testenv.ReconcileAll(fx.t, fx.client, fx.namespace, kinds...); diff != "" || changes() != before {
		fx.t.Errorf("a reconcile made %d changes in Kea, and these changes of conditions:\n%s", changes()-before, diff)
	}
}
