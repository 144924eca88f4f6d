// SPDX-License-Identifier: Apache-2.0

package plan

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/vitistack/provider-kea/internal/cli/manifest"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/lifecycle/convert"
)

// unknownCluster stands for the cluster UID if no ownership marker reveals it.
const unknownCluster = "unknown"

// A marker is an object with an ownership marker, and the kind of its owner.
type marker struct {
	lifecycle.Marked

	kind lifecycle.Kind
}

func (m marker) key() manifest.Key {
	namespace, name, _ := strings.Cut(m.Owner.Resource, "/")
	return manifest.Key{Kind: m.kind.Info().Name, Namespace: namespace, Name: name}
}

// markers contains the markers by the resource that they name.
type markers map[manifest.Key][]marker

// owned returns the markers of a resource in a cluster, without those of held objects, whose resource
// is known to be deleted.
func (all markers) owned(key manifest.Key, cluster string) []marker {
	return slices.DeleteFunc(slices.Clone(all[key]), func(m marker) bool { return m.Held || m.Owner.Cluster != cluster })
}

// readMarkers returns the markers of all kinds whose servers were read.
func (o Options) readMarkers(ctx context.Context) (markers, error) {
	out := markers{}
	for _, k := range o.Kinds {
		set := o.serversOf(k.Info().Family)
		if set == nil {
			continue
		}
		marked, err := k.Marked(ctx, set)
		if err != nil {
			return nil, err
		}
		for _, object := range marked {
			m := marker{object, k}
			out[m.key()] = append(out[m.key()], m)
		}
	}
	return out, nil
}

// inferConfig takes the servers for those of the provider configuration that all manifests use.
func (o *Options) inferConfig(items []*item, report *Report) {
	if len(items) == 0 {
		return
	}
	ref := connection.RefOf(items[0].resource)
	usesAnother := func(it *item) bool { return connection.RefOf(it.resource) != ref }
	if ref != o.Config && !slices.ContainsFunc(items, usesAnother) {
		o.Config = ref
		report.note("The plan assumes that the selected servers are those of %s, which all manifests use.", kea.Printable(ref.Path()))
	}
}

// inferCluster replaces the cluster with what the ownership markers in Kea reveal about it, and sets the cluster UID
// of the servers. A marked object counts as the stored state of its resource, so the error can be a
// *manifest.InvalidError.
//
// Every resource that a marker names is assumed to exist, and is returned in others. Otherwise the
// plan would let a manifest inherit the object of a resource that it does not know.
func (o Options) inferCluster(all markers, objects []manifest.Object, report *Report) (others []lifecycle.Resource, _ error) {
	planned := make(map[manifest.Key]bool, len(objects))
	for _, object := range objects {
		planned[manifest.KeyOf(object.Resource)] = true
	}
	cluster := likeliestCluster(all, planned)
	for _, set := range o.sets() {
		set.Cluster = cluster
	}
	if cluster == unknownCluster {
		return nil, nil
	}
	report.note("No cluster was read. The plan assumes that your cluster has the UID %s, which it found in ownership markers, "+
		"and that the resources in those markers exist. Add --kubeconfig or --provider-config to check this.", kea.Printable(cluster))
	var problems []manifest.Problem
	for _, object := range objects {
		if connection.RefOf(object.Resource) == o.Config {
			problems = append(problems, assumeStored(object, all.owned(manifest.KeyOf(object.Resource), cluster))...)
		}
	}
	if len(problems) > 0 {
		return nil, manifest.Invalid(problems)
	}
	for key := range all {
		if !planned[key] {
			others = append(others, convert.Each(distinct(all.owned(key, cluster)), o.placeholder)...)
		}
	}
	return others, nil
}

// distinct returns one marker for each object, of which several servers and stores can have a copy.
func distinct(all []marker) (out []marker) {
	for _, m := range all {
		if !slices.ContainsFunc(out, func(o marker) bool { return o.String() == m.String() }) {
			out = append(out, m)
		}
	}
	return out
}

// assumeStored turns a manifest into an update of the resource that owns one of the marked objects. It returns why the
// API server would refuse the update. The other objects may stem from deleted resources of the same name.
func assumeStored(object manifest.Object, owned []marker) (problems []manifest.Problem) {
	r := object.Resource
	if i := slices.IndexFunc(owned, func(m marker) bool { return m.kind.Stored(r, m.Marked) == nil }); i >= 0 {
		owned = owned[i : i+1]
	}
	for _, m := range owned {
		problems = nil
		if m.kind.Stored(r, m.Marked) != nil {
			problems = object.CheckUpdate(m.kind, m.kind.Stored(r, m.Marked))
		}
		if len(problems) == 0 {
			lifecycle.AssumeOwnMarker(r)
			m.kind.Assume(r, m.Marked)
			return nil
		}
		for i := range problems {
			problems[i].Message += " (according to Kea, the resource has " + m.String() + "; if the resource no longer exists, add --kubeconfig)"
		}
	}
	return problems
}

// likeliestCluster returns the UID whose markers name the most planned resources. The total number
// of markers breaks a tie.
func likeliestCluster(byKey markers, planned map[manifest.Key]bool) string {
	all := map[string]int{}
	named := map[string]int{}
	for key, markers := range byKey {
		for _, m := range markers {
			all[m.Owner.Cluster]++
			if planned[key] {
				named[m.Owner.Cluster]++
			}
		}
	}
	delete(all, "")
	if len(all) == 0 {
		return unknownCluster
	}
	return slices.MaxFunc(slices.Sorted(maps.Keys(all)), func(a, b string) int {
		return cmp.Or(cmp.Compare(named[a], named[b]), cmp.Compare(all[a], all[b]))
	})
}

// placeholder returns a resource that stands for the owner in a marker.
func (o Options) placeholder(m marker) lifecycle.Resource {
	r := m.kind.Stored(m.kind.Info().New(), m.Marked)
	r.SetNamespace(m.key().Namespace)
	r.SetName(m.key().Name)
	r.SetProviderConfigReference(&xpv2.ProviderConfigReference{Kind: o.Config.Kind, Name: o.Config.Name})
	r.SetManagementPolicies(xpv2.ManagementPolicies{xpv2.ManagementActionAll})
	meta.SetExternalCreatePending(r, time.Now()) // The marker shows that the resource has written to Kea.
	return r
}
