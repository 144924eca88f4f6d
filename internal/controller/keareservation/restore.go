// SPDX-License-Identifier: Apache-2.0

package keareservation

import (
	"context"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"

	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/controller/keareservation/apply"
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
	if mg.Past().LastObserved == nil || meta.GetExternalName(r) != mg.Device.ExternalName() {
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
