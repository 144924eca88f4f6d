// SPDX-License-Identifier: Apache-2.0

package networkconfiguration

import (
	"context"
	"errors"
	"fmt"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	corev1 "k8s.io/api/core/v1"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/composition/expand"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/controller/keareservation"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kube"
	"github.com/vitistack/provider-kea/internal/kube/cached"
	"github.com/vitistack/provider-kea/internal/kube/gate"
)

// fieldOwner is this controller's field manager name.
const fieldOwner = "provider-kea-networkconfiguration"

// applyPlan applies and deletes the KeaReservations of a plan. It continues after a failure because
// the devices of a NetworkConfiguration are independent.
func (r *reconciler) applyPlan(ctx context.Context, nc *vitistack.NetworkConfiguration, p expand.AttachmentPlan) (failures, error) {
	failed := failures{}
	var errs []error
	for _, observed := range p.Remove {
		errs = append(errs, r.remove(ctx, observed.Child))
	}
	for _, a := range p.Apply {
		if err := r.apply(ctx, nc, p.Assignment.Target, a); err != nil {
			failed[a.MAC] = err
			errs = append(errs, err)
		}
	}
	for _, c := range p.Allocations {
		errs = append(errs, r.changeAllocation(ctx, c))
	}
	return failed, errors.Join(errs...)
}

// changeAllocation uses a merge patch, because server-side apply cannot remove a field that was set
// when the object was created. The optimistic lock protects a range that a user has just set.
func (r *reconciler) changeAllocation(ctx context.Context, c expand.AllocationChange) error {
	patch := client.MergeFromWithOptions(c.KeaReservation, client.MergeFromWithOptimisticLock{})
	if err := r.kube.Patch(ctx, c.Changed(), patch, client.FieldOwner(fieldOwner)); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("cannot change spec.forProvider.allocate of KeaReservation %s: %w", c.Name, kube.WriteError(err))
	}
	return nil
}

func (r *reconciler) apply(ctx context.Context, nc *vitistack.NetworkConfiguration, at *expand.Target, a expand.Application) error {
	manifest := a.Manifest(nc, at)
	var err error
	if a.IsNew {
		err = r.create(ctx, at.Family, manifest)
	} else {
		err = r.kube.Apply(ctx, client.ApplyConfigurationFromUnstructured(manifest), client.FieldOwner(fieldOwner), client.ForceOwnership)
	}
	switch {
	case kerrors.HasStatusCause(err, corev1.NamespaceTerminatingCause):
		return nil // The NetworkConfiguration is about to be deleted too.
	case a.IsNew && kerrors.IsAlreadyExists(err):
		// The cache is stale and will enqueue the NetworkConfiguration when it catches up. The
		// existing KeaReservation may belong to another client, so it must not be modified.
		return nil
	case err != nil:
		return fmt.Errorf("cannot apply %s %s: %w", expand.KindOf(at.Family), a.Name, kube.WriteError(err))
	}
	r.log.Debug("Applied "+expand.KindOf(at.Family), "namespace", nc.Namespace, "name", a.Name, "networkConfiguration", nc.Name)
	return nil
}

// create creates a KeaReservation, which is cheaper for the API server than applying it. The new
// object already carries crossplane-runtime's finalizer, which saves a write. Later applies use the
// same field manager and fields but omit the finalizer, because they could otherwise put it back on an
// object that is being deleted.
func (r *reconciler) create(ctx context.Context, family kea.Family, u *unstructured.Unstructured) error {
	u.SetFinalizers([]string{managed.FinalizerName})
	if err := r.addExpectedAddress(ctx, family, u); err != nil {
		return err
	}
	if err := r.kube.Create(ctx, u, client.FieldOwner(fieldOwner)); err != nil {
		return err
	}
	if family == kea.DHCPv6 {
		// The machine's new KeaReservation has usually enqueued the machine again by now.
		cached.AwaitCreated(ctx, r.kube, client.ObjectKeyFromObject(u), expand.NewChild(family))
	}
	return nil
}

// addExpectedAddress pins a new KeaReservation to the device's leased address, if that is known,
// and sets the external-create-pending annotation. Otherwise each would need a separate write
// before the address could be reserved.
func (r *reconciler) addExpectedAddress(ctx context.Context, family kea.Family, u *unstructured.Unstructured) error {
	mg := expand.NewChild(family)
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(u.Object, mg); err != nil {
		return fmt.Errorf("cannot convert a %s: %w", expand.KindOf(family), err)
	}
	if len(expand.AddressesOf(mg).Pinned) > 0 {
		return nil
	}
	scope, ok := r.children[family].ScopeNow(ctx, mg)
	if !ok {
		return nil
	}
	address := keareservation.ExpectedAddress(mg, scope)
	if !address.IsValid() {
		return nil
	}
	meta.SetExternalCreatePending(u, r.now())
	meta.AddAnnotations(u, map[string]string{v1alpha1.AnnotationKeyExpectedAddress: address.String()})
	if family == kea.DHCPv6 {
		return unstructured.SetNestedStringSlice(u.Object, []string{address.String()}, "spec", "forProvider", "ipAddresses")
	}
	return unstructured.SetNestedField(u.Object, address.String(), "spec", "forProvider", "ipAddress")
}

func (r *reconciler) remove(ctx context.Context, observed expand.Child) error {
	kind := expand.KindOf(keareservation.Parse(observed).Family)
	// The preconditions make the delete fail if the name now belongs to another object, or if this
	// duplicate has acquired the address since it was read.
	err := r.kube.Delete(ctx, observed, client.Preconditions{
		UID:             new(observed.GetUID()),
		ResourceVersion: new(observed.GetResourceVersion()),
	})
	switch {
	case kerrors.IsNotFound(err):
		return nil
	case kerrors.IsForbidden(err):
		// The roles that Crossplane generates do not let a provider delete its own resources.
		return fmt.Errorf("cannot delete %s %s: %s: %w", kind, observed.GetName(), gate.ApplyClusterRole, err)
	case err != nil:
		return fmt.Errorf("cannot delete %s %s: %w", kind, observed.GetName(), kube.WriteError(err))
	}
	r.log.Debug("Deleted "+kind, "namespace", observed.GetNamespace(), "name", observed.GetName())
	return nil
}
