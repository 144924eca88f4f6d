// SPDX-License-Identifier: Apache-2.0

package plan

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/controller/keareservation"
	"github.com/vitistack/provider-kea/internal/controller/keasubnet"
	"github.com/vitistack/provider-kea/internal/dryrun"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/manifest"
	"github.com/vitistack/provider-kea/internal/servers"
	"github.com/vitistack/provider-kea/internal/vitistack"
)

// Options contain what every plan needs.
type Options struct {
	// Servers is the result of servers.ReadOnce. A plan modifies its mirror, so it serves one plan.
	Servers *servers.Set
	// Config is the provider configuration of the servers. Resources of others are skipped.
	Config connection.Ref
	// Cluster is nil if the plan is made without a cluster.
	Cluster *Cluster
	// ManagementPolicies is the value of --enable-management-policies.
	ManagementPolicies bool
}

// Files plans the resources in manifests, and modifies them.
func Files(ctx context.Context, o Options, in manifest.Manifests) (*Report, error) {
	ctx = dryrun.With(ctx)
	var stored map[manifest.Key]lifecycle.Resource
	if o.Cluster != nil {
		stored = maps.Clone(o.Cluster.Stored)
	}
	now := time.Now()
	items := make([]*item, len(in.Objects))
	for i := range in.Objects {
		r := in.Objects[i].Resource
		if key := manifest.KeyOf(r); stored[key] != nil {
			asApplied(r, stored[key])
			delete(stored, key)
		} else {
			asCreated(r, now)
		}
		items[i] = newItem(r, &in.Objects[i].Source)
	}
	report := o.newReport()
	if len(in.OtherKinds) > 0 {
		report.note("Skipped objects of other kinds: %s.", countsText(in.OtherKinds))
	}
	others := slices.Collect(maps.Values(stored))
	if o.Cluster == nil {
		var note string
		var err error
		if others, note, err = inferCluster(ctx, o.Servers, items); err != nil {
			return nil, err
		}
		if note != "" {
			report.note("%s", note)
		}
	}
	if len(items) > 0 && !slices.ContainsFunc(items, func(it *item) bool { return connection.RefOf(it.resource) == o.Config }) {
		report.Complete = false
		report.note("No resource uses %s. To plan resources of another provider configuration, add --provider-config %s.",
			o.Config.Path(), printable(connection.RefOf(items[0].resource).Path()))
	}
	if err := o.run(ctx, items, others, report); err != nil {
		return nil, err
	}
	report.summarize()
	return report, nil
}

// Resources plans the resources in the cluster, and those that the provider would create for
// VitiStack's objects. If namespace is not empty, the report covers only that namespace.
func Resources(ctx context.Context, o Options, stack *VitiStack, c Composition, namespace string) (*Report, error) {
	ctx = dryrun.With(ctx)
	e := newExpansion(o, stack)
	if err := e.expand(c); err != nil {
		return nil, err
	}
	report := o.newReport()
	if e.ignored > 0 {
		report.note("Skipped %d NetworkConfigurations that Kea does not serve.", e.ignored)
	}
	if err := o.run(ctx, e.sortedItems(), nil, report); err != nil {
		return nil, err
	}
	report.Entries = append(report.Entries, e.remarks...)
	report.Entries = slices.DeleteFunc(report.Entries, func(e *Entry) bool { return namespace != "" && e.Namespace != namespace })
	if namespace != "" && len(report.Entries) == 0 {
		report.note("Namespace %q does not exist or has no resources to plan. Check --namespace.", namespace)
	}
	report.summarize()
	return report, nil
}

// run plans the items and adds them to the report. others are resources that exist but are not planned.
func (o Options) run(ctx context.Context, items []*item, others []lifecycle.Resource, report *Report) error {
	for _, it := range items {
		switch ref := connection.RefOf(it.resource); {
		case ref != o.Config:
			it.entry.Action, it.entry.Message = Skipped, printable(fmt.Sprintf("uses %s, but the plan is for %s", ref.Path(), o.Config.Path()))
		case meta.WasDeleted(it.resource) && it.entry.Action != Delete:
			it.entry.Action, it.entry.Message = Skipped, "the resource is being deleted, which the plan does not cover"
		}
	}
	newPlanner(o, keasubnet.Kind, keasubnet.TopicsOf).run(ctx, items, others)
	newPlanner(o, keareservation.Kind[*v1alpha1.KeaReservation], keareservation.TopicsOf).run(ctx, items, others)
	if err := ctx.Err(); err != nil {
		return fmt.Errorf("cannot finish the plan: %w", err)
	}
	warnOfDuplicates(o.Config, items, others)
	linkConflicts(items)
	for _, it := range items {
		o.warnOfRefusal(it)
		report.Entries = append(report.Entries, it.entry)
	}
	return nil
}

// summarize sorts the entries by kind, keeping their order within a kind, and counts them.
func (r *Report) summarize() {
	kinds := []string{vitistack.NetworkNamespaceKind, v1alpha1.KeaSubnetKind, vitistack.NetworkConfigurationKind, v1alpha1.KeaReservationKind}
	slices.SortStableFunc(r.Entries, func(a, b *Entry) int { return cmp.Compare(slices.Index(kinds, a.Kind), slices.Index(kinds, b.Kind)) })
	for _, e := range r.Entries {
		r.Summary[e.Action]++
	}
	r.Complete = r.Complete && r.Summary[Unknown] == 0
}

// newReport returns a report without entries, which describes how much of Kea could be read.
func (o Options) newReport() *Report {
	r := &Report{Complete: true, Summary: map[Action]int{}, Notes: []string{}, Entries: []*Entry{}, sharedStore: o.Servers.IsShared()}
	for _, f := range formats {
		r.Summary[f.action] = 0
	}
	for _, s := range o.Servers.All() {
		r.Servers = append(r.Servers, Server{Name: s.Name})
		result := s.Result()
		if n := result.Unparsable + len(result.UnreadableRows); n > 0 {
			r.note("The plan ignores %d unreadable reservations or leases on server %s. Run provider doctor for details.", n, s.Name)
		}
		if result.DatabaseUnknown {
			r.note("Server %s may have an empty hosts-database, which cannot be detected without config-get.", s.Name)
		}
	}
	for i, status := range o.Servers.Servers() {
		if status.Err != nil {
			r.Complete, r.Servers[i].Error = false, printable(status.Err.Error())
		}
	}
	return r
}

func (r *Report) note(format string, args ...any) {
	r.Notes = append(r.Notes, fmt.Sprintf(format, args...))
}

// countsText returns for example "2 ConfigMap, 1 Secret".
func countsText(counts map[string]int) string {
	var texts []string
	for _, name := range slices.Sorted(maps.Keys(counts)) {
		texts = append(texts, fmt.Sprintf("%d %s", counts[name], name))
	}
	return printable(strings.Join(texts, ", "))
}
