// SPDX-License-Identifier: Apache-2.0

package keareservation

import (
	"context"
	"net/netip"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/controller/keareservation/apply"
	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/lifecycle/convert"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// Restore implements lifecycle.Restorer. It restores a reservation whose addresses are in the status.
func (k *kind) Restore(ctx context.Context, env lifecycle.Env, r lifecycle.Resource) (bool, error) {
	mg := Parse(r)
	set, running := env.Sets.Running(connection.RefOf(r))
	if !running || !apply.MayBeLost(set, mirror.Key{SubnetID: convert.SubnetID(mg.Status.SubnetID), ID: mg.Device}) {
		return false, nil
	}
	if mg.Past().LastObserved == nil || !mg.HasExternalName() {
		return false, nil
	}
	scope, err := env.OpenScope(ctx, r)
	if err != nil {
		return false, err
	}
	defer scope.Close()
	desired, err := environment{env, k}.desiredAmongOthers(mg, scope)
	if err != nil || desired.Grant.Denies(desired.Subnet) {
		return false, err
	}
	return apply.Restore(ctx, scope.Servers, desired)
}

// RecordedReservation implements lifecycle.Reserver. A paused resource restores its reservation when it is resumed.
// A deleted resource restores its reservation for a successor, or while it waits for its owner.
func (*kind) RecordedReservation(r lifecycle.Resource) (lifecycle.RecordedReservation, bool) {
	isFinalized := meta.WasDeleted(r) && !meta.FinalizerExists(r, managed.FinalizerName)
	if isFinalized || !lifecycle.Allows(r, xpv2.ManagementActionCreate) {
		return lifecycle.RecordedReservation{}, false
	}
	mg := Parse(r)
	past := mg.Past()
	if past.LastObserved == nil || past.Obstacle == decide.NoAccess {
		return lifecycle.RecordedReservation{}, false
	}
	prefix, _ := netip.ParsePrefix(mg.Status.Subnet)
	return lifecycle.RecordedReservation{
		Resource:  lifecycle.Name(r),
		Subnet:    kea.Subnet{ID: convert.SubnetID(mg.Status.SubnetID), Prefix: prefix},
		Device:    mg.Device,
		Addresses: mg.Status.Addresses,
		Options:   past.LastObserved.OptionData,
		Deleted:   meta.WasDeleted(r),
	}, true
}
