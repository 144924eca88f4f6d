// SPDX-License-Identifier: Apache-2.0

package defaultconfig

import (
	"context"
	"fmt"

	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	corev1 "k8s.io/api/core/v1"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/connection"
)

const (
	// labelManagedBy marks the object as maintained by the provider. Helm overwrites this label when it
	// takes ownership of an object.
	labelManagedBy = "app.kubernetes.io/managed-by"
	// manager is the value of the label, and the field manager.
	manager = "provider-kea"

	// staleVersion is older than any stored object. The API server ignores it when an apply creates the
	// object, and reports a conflict if a user has created the object in the meantime.
	staleVersion = "1"
)

// reconciler has one worker and one request, so its fields need no lock.
type reconciler struct {
	client  client.Client
	log     logging.Logger
	shard   connection.Shard
	desired *unstructured.Unstructured

	// skipReason is the last logged reason for leaving the object alone.
	skipReason string
}

// Reconcile applies the desired object unless it belongs to a user or to another process.
func (r *reconciler) Reconcile(ctx context.Context, req reconcile.Request) (reconcile.Result, error) {
	current := &v1alpha1.ClusterProviderConfig{}
	err := r.client.Get(ctx, req.NamespacedName, current)
	missing := kerrors.IsNotFound(err)
	switch {
	case missing:
		current.SetLabels(r.desired.GetLabels())
		current.SetResourceVersion(staleVersion)
	case err != nil:
		return reconcile.Result{}, fmt.Errorf("cannot get %s: %w", connection.DefaultRef, err)
	}
	if r.skip(current) || meta.WasDeleted(current) {
		return reconcile.Result{}, nil
	}
	applied := r.desired.DeepCopy()
	applied.SetResourceVersion(current.GetResourceVersion())
	if err := r.client.Apply(ctx, client.ApplyConfigurationFromUnstructured(applied), client.FieldOwner(manager), client.ForceOwnership); err != nil {
		return reconcile.Result{}, fmt.Errorf("cannot apply %s from the KEA_* variables: %w", connection.DefaultRef, err)
	}
	switch {
	case missing:
		r.log.Info("Created the provider configuration from the KEA_* variables")
	case applied.GetGeneration() != current.GetGeneration():
		r.log.Info("Updated the provider configuration from the KEA_* variables. To edit it yourself, remove its label " + labelManagedBy)
	}
	return reconcile.Result{}, nil
}

// skip reports whether the provider must leave the object alone, and logs each new reason.
func (r *reconciler) skip(pc *v1alpha1.ClusterProviderConfig) bool {
	reason := ""
	switch {
	case belongsToUser(pc):
		reason = "a user manages this object, and it takes precedence over the variables"
	case !r.shard.Has(pc.GetLabels()):
		reason = "--provider-config-selector does not select this object"
	}
	if reason != "" && reason != r.skipReason {
		r.log.Info("Not applying the KEA_* variables to the provider configuration", "warning", reason)
	}
	r.skipReason = reason
	return reason != ""
}

// belongsToUser reports whether a user created the object or took it over. kubectl apply keeps
// existing labels, so its annotation also indicates a takeover.
func belongsToUser(pc client.Object) bool {
	_, applied := pc.GetAnnotations()[corev1.LastAppliedConfigAnnotation]
	return applied || pc.GetLabels()[labelManagedBy] != manager
}
