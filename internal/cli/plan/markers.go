// SPDX-License-Identifier: Apache-2.0

package plan

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/vitistack/provider-kea/internal/cli/manifest"
	"github.com/vitistack/provider-kea/internal/lifecycle"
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

// inferCluster replaces the cluster with what the ownership markers in Kea reveal about it. It sets
// the cluster UID of the servers, and returns a note about that assumption.
//
// Every resource that a marker names is assumed to exist, and is returned in others. Otherwise the
// plan would let a manifest inherit the object of a resource that it does not know. The
// exception is a held reservation, whose resource is known to be deleted.
func (o Options) inferCluster(ctx context.Context, items []*item) (others []lifecycle.Resource, note string, _ error) {
	markers, err := o.readMarkers(ctx, items)
	if err != nil {
		return nil, "", err
	}
	planned := make(map[manifest.Key]lifecycle.Resource, len(items))
	for _, it := range items {
		planned[manifest.KeyOf(it.resource)] = it.resource
	}
	cluster := likeliestCluster(markers, planned)
	for _, set := range o.sets() {
		set.Cluster = cluster
	}
	if cluster == unknownCluster {
		return nil, "", nil
	}
	for _, m := range markers {
		switch r := planned[m.key()]; {
		case m.Owner.Cluster != cluster:
		case r != nil:
			lifecycle.AssumeOwnMarker(r)
			m.kind.Assume(r, m.Marked)
		case !m.Held:
			others = append(others, m.placeholder())
		}
	}
	return others, fmt.Sprintf("No cluster was read. The plan assumes that your cluster has the UID %s, which it found in ownership markers, "+
		"and that the resources in those markers exist. Add --kubeconfig or --provider-config to check this.", printable(cluster)), nil
}

// readMarkers returns the markers of all kinds whose servers were read.
func (o Options) readMarkers(ctx context.Context, items []*item) (out []marker, _ error) {
	for _, k := range o.Kinds {
		set := o.serversOf(k.Info().Family)
		if set == nil {
			continue
		}
		var planned []lifecycle.Resource
		for _, it := range items {
			if it.kind == k {
				planned = append(planned, it.resource)
			}
		}
		marked, err := k.Marked(ctx, set, planned)
		if err != nil {
			return nil, err
		}
		for _, m := range marked {
			out = append(out, marker{m, k})
		}
	}
	return out, nil
}

// likeliestCluster returns the UID whose markers name the most planned resources. The total number
// of markers breaks a tie.
func likeliestCluster(markers []marker, planned map[manifest.Key]lifecycle.Resource) string {
	all, named := map[string]int{}, map[string]int{}
	for _, m := range markers {
		if m.Owner.Cluster == "" {
			continue
		}
		if all[m.Owner.Cluster]++; planned[m.key()] != nil {
			named[m.Owner.Cluster]++
		}
	}
	if len(all) == 0 {
		return unknownCluster
	}
	return slices.MaxFunc(slices.Sorted(maps.Keys(all)), func(a, b string) int {
		return cmp.Or(cmp.Compare(named[a], named[b]), cmp.Compare(all[a], all[b]))
	})
}

// placeholder returns a resource that stands for the owner in a marker.
func (m marker) placeholder() lifecycle.Resource {
	r := m.kind.Info().New()
	m.kind.Assume(r, m.Marked)
	r.SetNamespace(m.key().Namespace)
	r.SetName(m.key().Name)
	return r
}
