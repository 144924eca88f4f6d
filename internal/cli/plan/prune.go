// SPDX-License-Identifier: Apache-2.0

package plan

import (
	"cmp"
	"maps"
	"slices"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vitistack/provider-kea/internal/cli/manifest"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/lifecycle/convert"
	"github.com/vitistack/provider-kea/internal/servers"
	"github.com/vitistack/provider-kea/internal/servers/findings"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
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
func (o Options) prune(others []lifecycle.Resource, items []*item, all markers, report *Report) []lifecycle.Resource {
	pruned := map[manifest.Key]lifecycle.Resource{}
	for _, r := range others {
		if o.isPrunable(r) {
			pruned[manifest.KeyOf(r)] = r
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
	successors := map[mirror.Topic][]*item{}
	for _, it := range items {
		key := it.kind.ExternalKey(it.resource)
		successors[key] = append(successors[key], it)
	}
	// Reservations are deleted before their subnets.
	order := func(key manifest.Key) int { return -slices.Index(o.Kinds, o.Kinds.Named(key.Kind)) }
	inDeletionOrder := func(a, b manifest.Key) int {
		return cmp.Or(cmp.Compare(order(a), order(b)), cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name))
	}
	for _, key := range slices.SortedFunc(maps.Keys(pruned), inDeletionOrder) {
		it := o.newItem(pruned[key], nil)
		o.planDeletion(it, all, successors[it.kind.ExternalKey(it.resource)])
		report.Entries = append(report.Entries, it.entry)
	}
	return slices.DeleteFunc(others, o.isPrunable)
}

// planDeletion fills in the entry of a pruned resource. rivals are the planned resources with the same external key.
func (o Options) planDeletion(it *item, all markers, rivals []*item) {
	e := it.entry
	r := it.resource
	set := o.serversOf(it.kind.Info().Family)
	e.Action = Delete
	e.Object = printable(it.kind.Describe(r).String())
	if set == nil {
		o.reportNoDHCP6(e)
		return
	}
	clusters := []string{set.Cluster}
	if o.Cluster != nil {
		clusters = append(clusters, o.Cluster.config.FormerClusterUIDs...)
	}
	owned := all.owned(manifest.KeyOf(r), clusters...)
	successor := slices.IndexFunc(rivals, func(rival *item) bool { return o.inherits(rival, it, owned) })
	switch {
	case successor >= 0:
		e.RenamedTo = &rivals[successor].entry.Reference
		e.Message = "renamed to " + lifecycle.Name(rivals[successor].resource) + ", which inherits the object in Kea"
	case !lifecycle.Allows(r, xpv2.ManagementActionDelete):
		e.Message = "the object stays in Kea, because spec.managementPolicies does not allow Delete"
	case len(owned) == 0 && slices.ContainsFunc(set.All(), func(s *servers.Server) bool { return s.CheckUsable() != nil }):
		e.Action = Unknown
		e.Message = "the resource would be pruned, and a server that could not be read may have its object"
	case len(owned) == 0:
		e.Message = "the resource has no marked object to delete from Kea"
	default:
		objects := convert.Each(owned, func(m marker) lifecycle.Marked { return m.Marked })
		if err := it.kind.PlanDeletion(set, r, objects); err != nil {
			e.Action = Blocked
			e.Reason = string(xpv2.ReasonDeleting)
			e.Message = printable(err.Error())
			return
		}
		e.Servers = slices.Compact(convert.Each(owned, func(m marker) string { return m.Store.Server }))
		e.Message = "the object is deleted from Kea"
		if delay := set.Release().Delay; delay > 0 && it.kind.Info().Object == lifecycle.Reservation {
			e.Message += " after spec.release.delay, " + delay.String()
		}
	}
}

// inherits reports whether a planned resource takes over one of the objects that a pruned resource owns.
func (o Options) inherits(rival, pruned *item, owned []marker) bool {
	r := rival.resource
	if rival.kind != pruned.kind || r.GetNamespace() != pruned.resource.GetNamespace() {
		return false
	}
	if connection.RefOf(r) != o.Config || !lifecycle.Allows(r, xpv2.ManagementActionUpdate) {
		return false
	}
	subnet := rival.kind.Describe(r).Subnet
	return slices.ContainsFunc(owned, func(m marker) bool {
		samePrefix := subnet.Prefix.IsValid() && subnet.Prefix == m.Subnet.Prefix
		return samePrefix || subnet.ID == m.SubnetID
	})
}
