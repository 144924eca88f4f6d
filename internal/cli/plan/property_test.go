// SPDX-License-Identifier: Apache-2.0

package plan_test

import (
	"bytes"
	"context"
	"errors"
	"flag"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vitistack/provider-kea/internal/cli/plan"
	"github.com/vitistack/provider-kea/internal/cli/plan/plantest"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/controller"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/keatest"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/lifecycle/runner"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/servers"
	"github.com/vitistack/provider-kea/internal/servers/dryrun"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

var seeds = flag.Uint64("seeds", 20, "number of scenarios in TestProviderFollowsPlan")

// TestProviderFollowsPlan plans random scenarios, lets the controllers' external clients write to
// Kea, and compares Kea's content and the resources' status with the plan.
func TestProviderFollowsPlan(t *testing.T) {
	seen := map[string]bool{}
	for seed := range *seeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				for _, e := range followPlan(t, seed).Entries {
					seen[strings.TrimSpace(e.Kind+" "+string(e.Action)+" "+e.Reason)] = true
					if kind, _, isIdentifier := strings.Cut(e.Object, "="); isIdentifier {
						seen[kind+" "+string(e.Action)] = true
					}
					for _, f := range e.Changes {
						seen[f.Name+" "+f.New] = true
					}
				}
			})
		})
	}
	for _, want := range []string{
		"KeaSubnet create", "KeaSubnet adopt", "KeaSubnet change", "KeaSubnet unchanged", "KeaSubnet blocked SubnetOverlaps", "KeaSubnet blocked OwnedByAnother",
		"KeaSubnet blocked AlreadyExists", "KeaReservation blocked AlreadyExists",
		"KeaReservation create", "KeaReservation adopt", "KeaReservation change", "KeaReservation unchanged", "KeaReservation waiting AwaitingLease",
		"KeaReservation blocked AddressConflict", "KeaReservation blocked AddressDiffers", "KeaReservation blocked SubnetNotFound",
		"KeaReservation blocked NoFreeAddress", "ip-address " + dryrun.Allocated, "client-id create", "duid adopt", "circuit-id change",
	} {
		if !seen[want] && flag.Lookup("test.run").Value.String() == "" {
			t.Errorf("no scenario covers %q", want)
		}
	}
}

// followPlan runs one scenario. The seed also selects the storage, and a second server that lacks
// half of the reservations.
func followPlan(t *testing.T, seed uint64) *plan.Report {
	scenario := plantest.New(plantest.Options{Seed: seed, Cluster: cluster, Namespace: "dhcp", Config: "default", Contested: seed%2 == 0})
	var keas []*keatest.Server
	var clients []*kea.Client
	var before []plantest.Content
	for i := range 1 + seed%3/2 {
		o := keatest.Options{}
		store := kea.TargetMemory
		if seed%5 == 0 {
			o.Database = keatest.NewDatabase()
			store = kea.TargetDatabase
		}
		k := keatest.NewOffline(t, o)
		c, err := kea.NewClient(k.ClientConfig())
		if err != nil {
			t.Fatal(err)
		}
		scenario.Hosts = scenario.Hosts[:len(scenario.Hosts)>>i]
		scenario.Fill(t, c, store)
		for _, l := range scenario.Leases {
			k.AddLease(l)
		}
		keas = append(keas, k)
		clients = append(clients, c)
		before = append(before, plantest.Read(t, c))
	}
	report := planOf(t, string(scenario.Manifests(t)), &plan.Cluster{}, keas...)

	ctx, cancel := context.WithCancel(t.Context())
	sets := controller.Kinds.NewFamilies().DHCP4
	defer func() {
		cancel()
		sets.Wait()
	}()
	set, _, err := sets.Open(ctx, connection.DefaultRef, configOf(cluster, keas...), "1")
	if err != nil {
		t.Fatal(err)
	}
	synctest.Wait()
	for _, k := range controller.Kinds {
		reconcileAll(t, k, set, scenario.Resources)
	}

	var errs []error
	for i, c := range clients {
		errs = append(errs, plantest.CheckContent(report, fmt.Sprint("kea", i+1), before[i], plantest.Read(t, c)))
	}
	for _, e := range report.Entries {
		errs = append(errs, plantest.CheckStatus(e, scenario.Resources[e.Source.Document-1]))
	}
	if err := errors.Join(errs...); err != nil {
		var text bytes.Buffer
		_ = report.Print(&text, plan.PrintOptions{ShowAdoptions: true})
		t.Errorf("%v\n\nThe plan was:\n%s", err, &text)
	}
	return report
}

// resources is a lifecycle.Finder that, like the provider's cache, follows changes of the resources.
type resources struct {
	kind lifecycle.Kind
	all  []lifecycle.Resource
}

func (r resources) With(topic mirror.Topic) []lifecycle.Resource {
	return slices.DeleteFunc(slices.Clone(r.all), func(mg lifecycle.Resource) bool { return !slices.Contains(r.kind.Topics(mg), topic) })
}

// reconcileAll reconciles the resources of a kind in order, often enough for any chain of moves.
func reconcileAll(t *testing.T, kind lifecycle.Kind, set *servers.Set, all []lifecycle.Resource) {
	var own []lifecycle.Resource
	for _, mg := range all {
		if lifecycle.KindName(mg) == kind.Info().Name {
			mg.SetGeneration(1)
			mg.SetCreationTimestamp(metav1.Now())
			own = append(own, mg)
		}
	}
	finder := resources{kind, slices.Clone(own)}
	// Races between resources are decided in the order that the plan assumes.
	rank := map[bool]int{true: 0, false: 1}
	slices.SortStableFunc(own, func(a, b lifecycle.Resource) int { return rank[lifecycle.Adopts(a)] - rank[lifecycle.Adopts(b)] })
	for range 5 {
		for _, mg := range own {
			const policiesEnabled = true
			_, _ = runner.ReconcileOnce(t.Context(), kind, finder, mg, set, ownership.Grant{}, policiesEnabled) // The status shows the result.
		}
	}
}
