// SPDX-License-Identifier: Apache-2.0

package keasubnet

import (
	"context"
	"slices"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/controller/keasubnet/decide"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// LabelNetworkNamespace names the NetworkNamespace for which a resource was generated.
const LabelNetworkNamespace = v1alpha1.Group + "/network-namespace"

// isGenerated reports whether a resource was generated for a NetworkNamespace. VitiStack reassigns the
// prefixes of deleted networks, so such a resource asks for the subnet of a deleted resource in any namespace.
// A tenant can set the label, which grants no more than the adopt annotation does.
func isGenerated(r lifecycle.Resource) bool {
	_, labeled := r.GetLabels()[LabelNetworkNamespace]
	return labeled
}

// rivalsOf returns the rivals of a resource. While a narrowing waits, only a rival with the last prefix names the same
// subnet: a successor with the narrower prefix would not find it.
func (k *kind) rivalsOf(env lifecycle.Env, r lifecycle.Resource, desired decide.Desired) lifecycle.Rivals {
	rivals := env.RivalsOf(k, r)
	if desired.Narrows() {
		key := mirror.ConfigTopic(desired.Past.Subnet.Prefix)
		rivals.All = slices.Concat(rivals.All, env.All.With(key))
		rivals.SameObject = func(other lifecycle.Resource) bool { return k.ExternalKey(other) == key }
	}
	return rivals
}

// ownerDeleted returns decide.Desired.ForeignOwnerIsDeleted for a resource. A resource that is being deleted takes
// nothing from another namespace.
func ownerDeleted(all lifecycle.Finder, rivals lifecycle.Rivals) func(owner string, subnetID uint32) bool {
	if !isGenerated(rivals.Self) || meta.WasDeleted(rivals.Self) {
		return nil
	}
	return func(owner string, subnetID uint32) bool {
		// The ID finds an owner whose subnet has returned from Kea's configuration file with a former prefix.
		candidates := slices.Concat(rivals.All, all.With(mirror.SubnetIDTopic(subnetID)))
		return !slices.ContainsFunc(candidates, func(r lifecycle.Resource) bool {
			return lifecycle.Name(r) == owner && !meta.WasDeleted(r)
		})
	}
}

// hasTakenOver reports whether a resource in another namespace manages the subnet of a deleted resource. Until
// then, only the deleted resource can restore the subnet. The ownership marker cannot tell, because a
// subnet with an opaque option keeps its marker.
func (e *external) hasTakenOver(other lifecycle.Resource) bool {
	return isGenerated(other) && pastOf(other).Managed && e.scope.MayTakeOver(other, e.desired.Prefix)
}

// Keep implements lifecycle.Keeper.
func (e *external) Keep(ctx context.Context) error {
	return lifecycle.Keep{
		HandOver:     e.handOver(),
		HasSuccessor: e.hasSuccessor(),
		Managed:      e.desired.Past.Managed,
		NeedsRestore: func(ctx context.Context) (bool, error) {
			p, err := e.plan(ctx)
			return slices.ContainsFunc(p.Steps, e.isRestoreStep), err
		},
	}.Run(ctx)
}
