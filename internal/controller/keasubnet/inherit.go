// SPDX-License-Identifier: Apache-2.0

package keasubnet

import (
	"context"
	"fmt"
	"slices"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/controller/keasubnet/apply"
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

// keep restores the subnet of a resource that waits for its owner, and returns why the resource stays.
func (e *external) keep(ctx context.Context, mg lifecycle.Resource) error {
	unconfirmed := fmt.Errorf("%w, where it also deletes hand-made reservations in the subnet", e.scope.Unconfirmed)
	mayWrite := lifecycle.Allows(mg, xpv2.ManagementActionCreate) && lifecycle.Allows(mg, xpv2.ManagementActionUpdate)
	if !mayWrite || !e.desired.Past.Managed {
		return unconfirmed
	}
	p, err := e.plan(ctx)
	if err != nil {
		return fmt.Errorf("cannot check that Kea still has the subnet: %w", err)
	}
	if slices.ContainsFunc(p.Steps, e.isRestoreStep) {
		if _, err := apply.Apply(ctx, e.scope.Servers, e.desired); err != nil {
			return fmt.Errorf("cannot restore the subnet: %w", err)
		}
	}
	return unconfirmed
}
