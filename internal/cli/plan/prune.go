// SPDX-License-Identifier: Apache-2.0

package plan

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/lifecycle/runner"
	"github.com/vitistack/provider-kea/internal/servers"
	"github.com/vitistack/provider-kea/internal/servers/dryrun"
	"github.com/vitistack/provider-kea/internal/servers/findings"
)

// isPrunable reports whether a resource that the files do not mention would be deleted by pruning.
func (o Options) isPrunable(r lifecycle.Resource) bool {
	if o.Namespace != "" && r.GetNamespace() != o.Namespace {
		return false
	}
	if o.Cluster == nil {
		return true // The resource is only a placeholder for an ownership marker.
	}
	hasController := metav1.GetControllerOfNoCopy(r) != nil
	return connection.RefOf(r) == o.Config && !hasController && !meta.WasDeleted(r)
}

// prune plans the deletion of the resources that the files do not mention, and returns the resources that remain.
// Without Options.Prune, it only counts them.
func (o Options) prune(ctx context.Context, others []lifecycle.Resource, items []*item, report *Report) []lifecycle.Resource {
	if o.Prune && o.Cluster == nil {
		report.note("Without a cluster, the plan omits the deletion of adopted objects that have no ownership marker.")
	}
	var pruned, remaining []lifecycle.Resource
	for _, r := range others {
		if o.isPrunable(r) {
			pruned = append(pruned, r)
		} else {
			remaining = append(remaining, r)
		}
	}
	switch {
	case len(pruned) == 0:
		return others
	case !o.Prune:
		report.note("The files do not mention %s. Add --prune to see what deleting such resources would do.",
			findings.Count(len(pruned), "managed resource"))
		return others
	case o.Cluster == nil:
		report.note("Without a cluster, the deletions include resources that other files or controllers define. Add --namespace or --kubeconfig to exclude them.")
	}
	slices.SortStableFunc(pruned, func(a, b lifecycle.Resource) int {
		return cmp.Or(cmp.Compare(a.GetNamespace(), b.GetNamespace()), cmp.Compare(a.GetName(), b.GetName()))
	})
	for _, k := range slices.Backward(o.Kinds) { // Reservations are deleted before their subnets.
		report.Entries = append(report.Entries, newPlanner(o, k).deleteAll(ctx, pruned, remaining, items)...)
	}
	return remaining
}

// deleteAll returns the entries of the pruned resources of the planner's kind.
func (p *planner) deleteAll(ctx context.Context, pruned, remaining []lifecycle.Resource, items []*item) (entries []*Entry) {
	staying := slices.Clone(items)
	for _, r := range remaining {
		staying = append(staying, p.newItem(r, nil))
	}
	successors := map[string]*item{}
	for _, it := range staying {
		if it.kind == p.kind {
			p.index(it.resource)
			successors[lifecycle.Name(it.resource)] = it
		}
	}
	for _, r := range pruned {
		if p.isOwnKind(r) {
			entries = append(entries, p.delete(ctx, r, successors))
		}
	}
	return entries
}

// delete runs the deletion of a resource in the dry run. successors contains its possible successors by name.
func (p *planner) delete(ctx context.Context, r lifecycle.Resource, successors map[string]*item) *Entry {
	e := p.newItem(r, nil).entry
	e.Action = Delete
	e.Object = kea.Printable(p.kind.Describe(r).String())
	if p.set == nil {
		p.reportNoDHCP6(e)
		return e
	}
	write := &p.set.DryRun.Write
	*write = dryrun.Write{}
	_, err := runner.ReconcileOnce(ctx, p.kind, p, asDeleted(r, time.Now()), p.set, p.grantOf(r.GetNamespace()), p.ManagementPolicies)
	blocked, isBlocked := errors.AsType[*servers.BlockedError](err)
	_, invalid := errors.AsType[*runner.SpecError](err)
	switch {
	case errors.Is(err, runner.ErrPaused):
		e.block(xpv2.ReasonReconcilePaused, "the deletion waits while the resource is paused: first end the pause")
	case invalid:
		e.block(xpv2.ReasonReconcileError, err.Error())
	case isBlocked:
		e.block(xpv2.ReasonDeleting, blocked.Message)
	case err != nil:
		e.Action = Unknown
		e.Message = kea.Printable("the resource would be pruned: " + err.Error())
	case write.Successor != "":
		successor := successors[write.Successor]
		p.inheritExternalName(successor.resource, r)
		e.RenamedTo = &successor.entry.Reference
		e.Message = "renamed to " + write.Successor + ", which inherits the object in Kea"
	case !lifecycle.Allows(r, xpv2.ManagementActionDelete):
		e.Message = "the object stays in Kea, because spec.managementPolicies does not allow Delete"
	case len(write.Servers) == 0:
		e.Message = "nothing is deleted from Kea"
	default:
		e.Servers = write.Servers
		e.Changes = write.Fields
		e.Message = "the object is deleted from Kea"
		if write.Holds {
			e.Message += " after spec.release.delay, " + p.set.Release().Delay.String()
		}
	}
	return e
}

// inheritExternalName lets a successor adopt an object without an ownership marker. In a cluster, the successor
// is reconciled while its predecessor still exists; see lifecycle.Rivals.CreateOnly.
func (p *planner) inheritExternalName(successor, predecessor lifecycle.Resource) {
	if !lifecycle.Manages(predecessor, p.kind.Past(predecessor).Management) {
		return
	}
	if name, err := p.kind.ExternalName(successor); err == nil {
		meta.SetExternalName(successor, name)
	}
}

func (e *Entry) block(reason xpv2.ConditionReason, message string) {
	e.Action = Blocked
	e.Reason = string(reason)
	e.Message = kea.Printable(message)
}
