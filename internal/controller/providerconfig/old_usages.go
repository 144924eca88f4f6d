// SPDX-License-Identifier: Apache-2.0

package providerconfig

import (
	"context"
	"fmt"

	xperrors "github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kube/gate"
)

// usageFinalizer is the finalizer that older versions of the provider added to
// ProviderConfigUsages. It blocks the deletion of their namespace until it is removed.
const usageFinalizer = v1alpha1.Group + "/usage"

// SetupOldUsages adds a controller that removes usageFinalizer from ProviderConfigUsages, if their
// CRD still exists. Kubernetes can then garbage-collect each usage when the KeaReservation that
// owns it is deleted.
func SetupOldUsages(mgr ctrl.Manager, g *gate.Gate) {
	resource := gate.ProviderConfigUsages.GroupResource()
	g.AddOnce(gate.Part{
		Name: "ProviderConfigUsages of older versions",
		Need: gate.Need{
			CRDs:        []gate.CRD{gate.ProviderConfigUsages},
			Permissions: append(gate.MayWatch(resource), gate.May("patch", resource)),
		},
		Run: func(ctx context.Context, _ gate.CRDs) error {
			// Sync the cache first, because a controller's sync timeout would make the process
			// exit.
			ctx, cancel := context.WithTimeout(ctx, syncLimit)
			defer cancel()
			if _, err := mgr.GetCache().GetInformer(ctx, newUsage()); err != nil {
				return fmt.Errorf("cannot fill the cache of ProviderConfigUsages: %w", err)
			}
			err := ctrl.NewControllerManagedBy(filledCacheManager{mgr}).
				Named("providerconfigusage").
				For(newUsage(), builder.OnlyMetadata).
				Complete(xperrors.WithSilentRequeueOnConflict(reconcile.Func(func(ctx context.Context, req reconcile.Request) (reconcile.Result, error) {
					return reconcile.Result{}, releaseUsage(ctx, mgr.GetClient(), req)
				})))
			if err != nil {
				return fmt.Errorf("cannot set up the controller of ProviderConfigUsages: %w", err)
			}
			return nil
		},
	})
}

func newUsage() *metav1.PartialObjectMetadata {
	u := &metav1.PartialObjectMetadata{}
	u.SetGroupVersionKind(v1alpha1.SchemeGroupVersion.WithKind("ProviderConfigUsage"))
	return u
}

// releaseUsage removes usageFinalizer from a ProviderConfigUsage.
func releaseUsage(ctx context.Context, c client.Client, req reconcile.Request) error {
	u := newUsage()
	if err := c.Get(ctx, req.NamespacedName, u); err != nil {
		return client.IgnoreNotFound(err)
	}
	before := u.DeepCopy()
	if !controllerutil.RemoveFinalizer(u, usageFinalizer) {
		return nil
	}
	err := c.Patch(ctx, u, client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{}))
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("cannot remove the finalizer of ProviderConfigUsage: %w", err)
	}
	return nil
}
