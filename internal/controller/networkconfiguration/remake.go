// SPDX-License-Identifier: Apache-2.0

package networkconfiguration

import (
	"context"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/vitistack"
)

const (
	// restoreTime is how much later than its KeaReservations a NetworkConfiguration of a backup may come.
	restoreTime = 10 * time.Minute

	// cacheLimit is how long remakes may take: a cache may not be filled yet, as a conversion webhook is down.
	cacheLimit = time.Second
)

// remakes reports whether another KeaReservation is about to be made for the device of one that is being deleted,
// in the same place. A user has deleted that, or Kubernetes, which collects what was restored from a backup: it
// belongs to a NetworkConfiguration of before. What a plan removes is not made again. Where that cannot be told,
// the deletion waits until it can. It reads caches alone.
func (r *reconciler) remakes(ctx context.Context, gone *v1alpha1.KeaReservation) bool {
	ctx, cancel := context.WithTimeout(ctx, cacheLimit)
	defer cancel()
	mac := hwAddressOf(gone)
	for _, nc := range r.machines.withMAC(mac) {
		if !controls(nc, gone) && !isNamesake(nc, gone) && !orphanOf(nc, gone) {
			continue
		}
		s, err := r.situationOf(ctx, nc, newNetworksOf(r.vitistack))
		return !meta.WasDeleted(nc) && (err != nil || r.policy.recreates(s, mac, gone))
	}
	return r.awaitsOwner(ctx, gone)
}

// recreates reports whether a KeaReservation for a device is to be made where another one was.
func (p policy) recreates(s *situation, mac kea.Identifier, gone *v1alpha1.KeaReservation) bool {
	c := p.assignmentOf(s.nc, s.networks)
	if !c.ours || c.target == nil {
		// The network will most likely come back as it was.
		return c.ours
	}
	other, _ := otherUser(s, mac, c.target, nil)
	return inTarget(gone, c.target) && other == "" && copiesOf(s, mac, c.target).current == nil
}

// awaitsOwner reports whether a KeaReservation was restored from a backup just now, and the NetworkConfiguration
// that it belongs to was not yet: backups are restored kind by kind. One that was created with its address, as its
// generation tells, was not made by this controller, unless it was that of a lease. The deletion has added one.
func (r *reconciler) awaitsOwner(ctx context.Context, gone *v1alpha1.KeaReservation) bool {
	name, ok := controllerOf(gone)
	if !ok || gone.Spec.ForProvider.IPAddress == "" || gone.Generation > 2 || gone.Annotations[v1alpha1.AnnotationKeyExpectedAddress] != "" && !lifecycle.IsRestored(gone) || r.now().Sub(gone.CreationTimestamp.Time) > restoreTime {
		return false
	}
	err := r.vitistack.Get(ctx, client.ObjectKey{Namespace: gone.Namespace, Name: name}, &vitistack.NetworkConfiguration{}, client.UnsafeDisableDeepCopy)
	return kerrors.IsNotFound(err)
}
