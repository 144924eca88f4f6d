// SPDX-License-Identifier: Apache-2.0

package networkconfiguration

import (
	"context"
	"slices"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/compose"
	"github.com/vitistack/provider-kea/internal/convert"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/vitistack"
)

const (
	// restoreTime is how long a KeaReservation that was restored from a backup waits for its
	// NetworkConfiguration to be restored.
	restoreTime = 10 * time.Minute

	// cacheLimit is the timeout for remakes. A cache read blocks until the cache has synced, which
	// does not happen while a conversion webhook is down.
	cacheLimit = time.Second
)

// remakes reports whether the controller is about to recreate a KeaReservation that is being
// deleted, for the same device and target. This applies when a user deleted it, or when the garbage
// collector did because a restored owner reference has an outdated UID. It does not apply to
// removals that the controller planned. When in doubt, remakes returns true, which postpones the
// deletion. It reads only caches.
func (r *reconciler) remakes(ctx context.Context, gone compose.Child) bool {
	ctx, cancel := context.WithTimeout(ctx, cacheLimit)
	defer cancel()
	mac := compose.HWAddressOf(gone)
	if mac.IsZero() {
		return false // The controller did not create this KeaReservation.
	}
	for _, nc := range r.machines.withMAC(mac) {
		if !compose.Controls(nc, gone) && !compose.IsNamesake(nc, gone) && !compose.OrphanOf(nc, gone) {
			continue
		}
		situations, err := r.situationsOf(ctx, nc, newNetworksOf(r.vitistack))
		recreates := func(s *compose.Situation) bool {
			return s.Family() == convert.FamilyOf(gone) && r.policy.Recreates(s, mac, gone)
		}
		return !meta.WasDeleted(nc) && (err != nil || slices.ContainsFunc(situations, recreates))
	}
	return r.awaitsOwner(ctx, gone)
}

// awaitsOwner reports whether a KeaReservation was recently restored from a backup and its
// NetworkConfiguration was not yet. Backups are restored one kind at a time.
//
// A restored KeaReservation has an address from the moment of its creation, so its generation is at
// most 2 (deletion adds one). This controller creates a KeaReservation with an address only if it
// also sets the expected-address or the initial-addresses annotation.
func (r *reconciler) awaitsOwner(ctx context.Context, gone compose.Child) bool {
	name, ok := compose.ControllerOf(gone)
	createdWithAddress := gone.GetAnnotations()[v1alpha1.AnnotationKeyExpectedAddress] != "" || gone.GetAnnotations()[compose.AnnotationInitialAddresses] != ""
	if !ok || len(compose.AddressesOf(gone).Pinned) == 0 || gone.GetGeneration() > 2 || createdWithAddress && !lifecycle.IsRestored(gone) || r.now().Sub(gone.GetCreationTimestamp().Time) > restoreTime {
		return false
	}
	err := r.vitistack.Get(ctx, client.ObjectKey{Namespace: gone.GetNamespace(), Name: name}, &vitistack.NetworkConfiguration{}, client.UnsafeDisableDeepCopy)
	return kerrors.IsNotFound(err)
}
