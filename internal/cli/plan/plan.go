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
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/vitistack/provider-kea/internal/cli/manifest"
	"github.com/vitistack/provider-kea/internal/composition"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/servers"
	"github.com/vitistack/provider-kea/internal/servers/dryrun"
	"github.com/vitistack/provider-kea/internal/servers/findings"
)

// Options contain what every plan needs.
type Options struct {
	Kinds lifecycle.Kinds
	// Servers is the result of servers.ReadOnce. A plan modifies its mirror, so it serves one plan.
	Servers *servers.Set
	// Servers6 is the same for kea-dhcp6. It is nil if no such server was selected.
	Servers6 *servers.Set
	// Config is the provider configuration of the servers. Resources of others are skipped.
	Config connection.Ref
	// Cluster is nil if the plan is made without a cluster.
	Cluster *Cluster
	// ManagementPolicies is the value of --enable-management-policies.
	ManagementPolicies bool
	// Prune plans the deletion of the resources that the files do not mention. If Namespace is set, only the
	// resources of that namespace count.
	Prune     bool
	Namespace string
}

// sets returns the servers of each family that was read.
func (o Options) sets() []*servers.Set {
	if o.Servers6 == nil {
		return []*servers.Set{o.Servers}
	}
	return []*servers.Set{o.Servers, o.Servers6}
}

// startDryRun makes the external clients apply their writes to the mirror instead of Kea.
func (o Options) startDryRun() {
	for _, set := range o.sets() {
		set.DryRun = dryrun.New()
		for _, s := range set.All() {
			if c := s.Result().Configuration; c != nil {
				for _, subnet := range c.Document.Subnets {
					set.DryRun.PutSubnet(s.Name, subnet)
				}
			}
		}
	}
}

// serversOf returns the servers of a family, or nil if there are none.
func (o Options) serversOf(family kea.Family) *servers.Set {
	if family == kea.DHCPv6 {
		return o.Servers6
	}
	return o.Servers
}

// Files plans the resources in manifests, and modifies them.
func Files(ctx context.Context, o Options, in manifest.Manifests) (*Report, error) {
	o.startDryRun()
	var stored map[manifest.Key]lifecycle.Resource
	if o.Cluster != nil {
		stored = maps.Clone(o.Cluster.Stored)
	}
	now := time.Now()
	items := make([]*item, len(in.Objects))
	for i := range in.Objects {
		r := in.Objects[i].Resource
		if key := manifest.KeyOf(r); stored[key] != nil {
			asApplied(o.Kinds.Of(r), r, stored[key])
			delete(stored, key)
		} else {
			asCreated(r, now)
		}
		items[i] = o.newItem(r, &in.Objects[i].Source)
	}
	report := o.newReport()
	if len(in.OtherKinds) > 0 {
		report.note("Skipped objects of other kinds: %s.", countsText(in.OtherKinds))
	}
	others := slices.Collect(maps.Values(stored))
	if o.Cluster == nil {
		markers, err := o.readMarkers(ctx)
		if err != nil {
			return nil, err
		}
		o.inferConfig(items, report)
		if others, err = o.inferCluster(markers, in.Objects, report); err != nil {
			return nil, err
		}
	}
	others = o.prune(ctx, others, items, report)
	usesConfig := func(it *item) bool { return connection.RefOf(it.resource) == o.Config }
	if len(items) > 0 && !slices.ContainsFunc(items, usesConfig) {
		report.Complete = false
		report.note("No resource uses %s. To plan resources of another provider configuration, add --provider-config %s.",
			o.Config.Path(), kea.Printable(connection.RefOf(items[0].resource).Path()))
	}
	if err := o.run(ctx, items, others, report); err != nil {
		return nil, err
	}
	report.summarize(o.Kinds)
	return report, nil
}

// Resources plans the resources in the cluster, and those that the provider would create for
// VitiStack's objects. If namespace is not empty, the report covers only that namespace.
func Resources(ctx context.Context, o Options, stack *VitiStack, c composition.Policy, namespace string) (*Report, error) {
	o.startDryRun()
	e := newExpansion(o, stack)
	if err := e.expand(c); err != nil {
		return nil, err
	}
	report := o.newReport()
	for _, cause := range slices.Sorted(maps.Keys(e.skipped)) {
		report.note("Skipped %s: %s.", findings.Count(e.skipped[cause], "NetworkConfiguration"), kea.Printable(cause))
	}
	if err := o.run(ctx, e.sortedItems(), nil, report); err != nil {
		return nil, err
	}
	report.Entries = append(report.Entries, e.remarks...)
	report.Entries = slices.DeleteFunc(report.Entries, func(e *Entry) bool { return namespace != "" && e.Namespace != namespace })
	if namespace != "" && len(report.Entries) == 0 {
		report.note("Namespace %q does not exist or has no resources to plan. Check --namespace.", namespace)
	}
	report.summarize(o.Kinds)
	return report, nil
}

// run plans the items and adds them to the report. others are resources that exist but are not planned.
func (o Options) run(ctx context.Context, items []*item, others []lifecycle.Resource, report *Report) error {
	for _, it := range items {
		switch ref := connection.RefOf(it.resource); {
		case ref != o.Config:
			it.entry.Action = Skipped
			it.entry.Message = kea.Printable(fmt.Sprintf("uses %s, but the plan is for %s", ref.Path(), o.Config.Path()))
		case meta.WasDeleted(it.resource) && it.entry.Action != Delete:
			it.entry.Action = Skipped
			it.entry.Message = "the resource is being deleted, which the plan does not cover"
		case o.serversOf(it.kind.Info().Family) == nil && it.entry.Action == "":
			o.reportNoDHCP6(it.entry)
		}
	}
	for _, k := range o.Kinds {
		newPlanner(o, k).run(ctx, items, others)
		report.noteFileEntries(k, items)
	}
	if err := ctx.Err(); err != nil {
		return fmt.Errorf("cannot finish the plan: %w", err)
	}
	o.warnOfDuplicates(items, others)
	linkConflicts(items)
	for _, it := range items {
		o.warnOfRefusal(it)
		report.Entries = append(report.Entries, it.entry)
	}
	return nil
}

// noteFileEntries adds a note if resources of a kind adopt objects that Kea's configuration file may contain.
func (r *Report) noteFileEntries(k lifecycle.Kind, items []*item) {
	adopted := 0
	for _, it := range items {
		if it.kind == k && it.overridesFile {
			adopted++
		}
	}
	if adopted > 0 {
		r.note("Caution for %s: %s.", findings.Count(adopted, k.Info().Name), k.Info().ReturnFromFile())
	}
}

// reportNoDHCP6 fills in the entry of a resource for DHCPv6 for which no servers were read.
func (o Options) reportNoDHCP6(e *Entry) {
	if o.Cluster != nil && o.Cluster.isConfigStored {
		e.Action = Blocked
		e.Reason = string(xpv2.ReasonReconcileError)
		e.Message = kea.Printable(o.Config.Path() + " has no kea-dhcp6 servers: add them to its spec.dhcp6")
		return
	}
	e.Action = Unknown
	e.Message = "no kea-dhcp6 server is selected: add --kea-dhcp6-url URL, or set KEA_DHCP6_URL"
}

// summarize sorts the entries by kind, keeping their order within a kind, and counts them.
// VitiStack's objects precede the resources that they are expanded into.
func (r *Report) summarize(managed lifecycle.Kinds) {
	var kinds []string
	for _, k := range managed {
		owner := vitistack.NetworkConfigurationKind
		if k.Info().Object == lifecycle.Subnet {
			owner = vitistack.NetworkNamespaceKind
		}
		kinds = append(kinds, owner, k.Info().Name)
	}
	slices.SortStableFunc(r.Entries, func(a, b *Entry) int { return cmp.Compare(slices.Index(kinds, a.Kind), slices.Index(kinds, b.Kind)) })
	for _, e := range r.Entries {
		r.Summary[e.Action]++
	}
	r.Complete = r.Complete && r.Summary[Unknown] == 0
}

// newReport returns a report without entries, which describes how much of Kea could be read.
func (o Options) newReport() *Report {
	r := &Report{Complete: true, Summary: map[Action]int{}, Notes: []string{}, Entries: []*Entry{}}
	for _, f := range formats {
		r.Summary[f.action] = 0
	}
	for _, set := range o.sets() {
		r.addServers(set)
	}
	r.namesServers = map[string]bool{}
	for _, k := range o.Kinds {
		r.namesServers[k.Info().Name] = o.writesToEachServer(k)
	}
	return r
}

// writesToEachServer reports whether the objects of a kind are written separately to several servers.
func (o Options) writesToEachServer(k lifecycle.Kind) bool {
	set := o.serversOf(k.Info().Family)
	if set == nil || len(set.All()) <= 1 {
		return false
	}
	// Servers that share a hosts-database receive one write of a reservation.
	isWrittenOnce := k.Info().Object == lifecycle.Reservation && set.IsShared()
	return !isWrittenOnce
}

// addServers adds the servers of one family.
func (r *Report) addServers(set *servers.Set) {
	statuses := set.Servers()
	for i, s := range set.All() {
		server := Server{Name: s.Name}
		if family := set.Family(); family != kea.DHCPv4 {
			server.Daemon = family.Daemon()
		}
		result := s.Result()
		if n := result.Unparsable + len(result.UnreadableRows); n > 0 {
			r.note("The plan ignores %d unreadable reservations or leases on server %s. Run the doctor command for details.", n, server)
		}
		if result.DatabaseUnknown {
			r.note("Server %s may have an empty hosts-database, which cannot be detected without config-get.", server)
		}
		if err := connection.ErrorWithURL(statuses[i]); err != nil {
			r.Complete = false
			server.Error = kea.Printable(err.Error())
		}
		r.Servers = append(r.Servers, server)
	}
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
	return kea.Printable(strings.Join(texts, ", "))
}
