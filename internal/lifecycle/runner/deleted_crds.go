// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/kube"
	"github.com/vitistack/provider-kea/internal/kube/gate"
	"github.com/vitistack/provider-kea/internal/lifecycle"
)

// Kubernetes deletes all resources of a deleted CRD, and then their dependents. Nobody has asked for these
// deletions, so they delete nothing from Kea unless the user confirms them:
//
//   - A resource whose own CRD was deleted disappears, and leaves its object as an orphan.
//   - A resource whose owner's CRD was deleted stays, because nothing would restore an orphan. That includes a
//     resource that may not delete its object, such as the generated KeaSubnet of an adopted subnet.

// crdSource is the part of gate.Gate that reports deleted CRDs.
type crdSource interface {
	InstallationOf(context.Context, schema.GroupResource) (gate.Installation, error)
	IsTerminating(gate.CRD) bool
	OnTerminating(context.Context, gate.CRD, func())
}

// permanentCRDs is the crdSource of a reconciler that runs without a gate.
type permanentCRDs struct{}

func (permanentCRDs) InstallationOf(context.Context, schema.GroupResource) (gate.Installation, error) {
	return gate.Installation{}, nil
}
func (permanentCRDs) IsTerminating(gate.CRD) bool                     { return false }
func (permanentCRDs) OnTerminating(context.Context, gate.CRD, func()) {}

// A deletionEffect is what the deletion of a resource does to its object in Kea.
type deletionEffect int

const (
	unknownEffect deletionEffect = iota
	deletesObject
	leavesOrphan
	awaitsOwner
)

// errLeavesOrphan tells the connector that a deleted resource needs no scope.
var errLeavesOrphan = errors.New("the resource was deleted together with its CustomResourceDefinition")

// An ownerAwaitedError is the lifecycle.Scope.Unconfirmed of a resource. It needs no retry, because every change
// that ends the wait enqueues the resource. See enqueue_deleted.go.
type ownerAwaitedError struct {
	object lifecycle.ObjectType
	owner  *metav1.OwnerReference
	// mayDelete means that the resource's management policies allow a deletion.
	mayDelete bool
}

// Error names the CRD, and the remedies.
func (e ownerAwaitedError) Error() string {
	crd, _ := gate.CRDOfOwner(e.owner)
	problem := fmt.Sprintf("the %[1]s stays in Kea, because CustomResourceDefinition %[2]s was deleted: to keep the %[1]s, create %[3]s %[4]s again as it was",
		e.object, crd, e.owner.Kind, e.owner.Name)
	confirm := fmt.Sprintf(`set the annotation %s: "true" on the provider configuration or on this resource`, v1alpha1.AnnotationKeyConfirmRemovals)
	switch {
	case !e.mayDelete:
		return fmt.Sprintf(`%s; to stop restoring the %s, set spec.managementPolicies to ["Observe"]`, problem, e.object)
	case e.object == lifecycle.Subnet:
		return fmt.Sprintf("%s; to delete the subnet, %s, where it also deletes hand-made reservations in the subnet", problem, confirm)
	default:
		return fmt.Sprintf("%s; to delete the %s, %s", problem, e.object, confirm)
	}
}

// ownerAwaiter keeps the finalizer on a deleted resource that may restore its object, but may not delete it. The managed
// reconciler calls no external client for such a resource, but only RemoveFinalizer.
type ownerAwaiter struct {
	resource.Finalizer

	controller *kindController
	env        lifecycle.Env
}

// RemoveFinalizer implements resource.Finalizer.
func (a ownerAwaiter) RemoveFinalizer(ctx context.Context, o resource.Object) error {
	if err := a.controller.awaitOwner(ctx, a.env, o.(lifecycle.Resource)); err != nil {
		return stateFrom(ctx).track(err)
	}
	return a.Finalizer.RemoveFinalizer(ctx, o)
}

// awaitOwner runs lifecycle.Keeper for a resource that waits for its owner. It returns why the resource stays, or nil.
func (c *kindController) awaitOwner(ctx context.Context, env lifecycle.Env, r lifecycle.Resource) error {
	if policyOf(r, c.policiesEnabled).ShouldDelete() || !lifecycle.AllowsRestore(r) || c.needsNoOwner(ctx, r) {
		return nil
	}
	if effect, err := c.effectOf(ctx, r); effect != awaitsOwner {
		return err
	}
	external, err := c.kind.Connect(ctx, env, r)
	if err != nil {
		return err
	}
	if keeper, keeps := external.(lifecycle.Keeper); keeps {
		defer c.locks.lock(client.ObjectKeyFromObject(r))()
		err = keeper.Keep(ctx)
	}
	return errors.Join(err, external.Disconnect(ctx))
}

// effectOf returns the effect of a resource's deletion.
func (c *kindController) effectOf(ctx context.Context, r lifecycle.Resource) (deletionEffect, error) {
	if lifecycle.ConfirmsRemovals(r) {
		return deletesObject, nil
	}
	if c.stillAwaitsOwner(ctx, r) {
		return awaitsOwner, nil
	}
	own, err := c.crds.InstallationOf(ctx, c.kind.Info().CRD.GroupResource())
	if err != nil {
		return unknownEffect, err
	}
	if !own.Predates(r.GetDeletionTimestamp().Time) {
		return c.effectOfOwnCRD(ctx, r)
	}
	if c.needsNoOwner(ctx, r) {
		return deletesObject, nil
	}
	lost, err := c.lostOwnerWithCRD(ctx, r)
	if err != nil {
		return unknownEffect, err
	}
	if !lost {
		return deletesObject, nil
	}
	c.lostOwners.Store(client.ObjectKeyFromObject(r), r.GetUID())
	return awaitsOwner, nil
}

// effectOfOwnCRD returns the effect for a resource whose own CRD was deleted. Neither effect can be undone, and the
// user may have changed the annotation a moment earlier, so it does not read the provider's cache.
func (c *kindController) effectOfOwnCRD(ctx context.Context, r lifecycle.Resource) (deletionEffect, error) {
	ref := connection.RefOf(r)
	kind := v1alpha1.SchemeGroupVersion.WithKind(ref.Kind)
	pc, _, err := kube.ReadMetadata(ctx, c.apiServer, kind, client.ObjectKey{Namespace: ref.Namespace, Name: ref.Name})
	kindIsMissing := kerrors.IsNotFound(err) || apimeta.IsNoMatchError(err)
	if err != nil && !kindIsMissing {
		return unknownEffect, fmt.Errorf("cannot check whether %s confirms removals: %w", ref, err)
	}
	if lifecycle.ConfirmsRemovals(&pc) {
		return deletesObject, nil
	}
	return leavesOrphan, nil
}

// stillAwaitsOwner reports whether an earlier reconcile has found that a resource must wait for its owner, and
// nothing has ended that wait. It reads only caches, because all resources of a cluster can wait for days.
func (c *kindController) stillAwaitsOwner(ctx context.Context, r lifecycle.Resource) bool {
	uid, _ := c.lostOwners.Load(client.ObjectKeyFromObject(r))
	if uid != r.GetUID() {
		return false
	}
	return !c.crds.IsTerminating(c.kind.Info().CRD) && !c.needsNoOwner(ctx, r)
}

// needsNoOwner reports whether a resource deletes its object regardless of its owner's CRD.
func (c *kindController) needsNoOwner(ctx context.Context, r lifecycle.Resource) bool {
	if _, isGenerated := gate.CRDOfOwner(metav1.GetControllerOfNoCopy(r)); !isGenerated {
		return true
	}
	if lifecycle.ConfirmsRemovals(r) || c.namespaces.isDeleted(ctx, r.GetNamespace()) {
		return true
	}
	pc, err := configOf(ctx, c.reader, connection.RefOf(r))
	return err == nil && lifecycle.ConfirmsRemovals(pc)
}

// lostOwnerWithCRD reports whether the CRD of a generated resource's owner was deleted after the resource got that
// owner. The CRD can be back before the garbage collector or the provider acts.
func (c *kindController) lostOwnerWithCRD(ctx context.Context, r lifecycle.Resource) (bool, error) {
	owner := metav1.GetControllerOfNoCopy(r)
	crd, _ := gate.CRDOfOwner(owner)
	installed, err := c.crds.InstallationOf(ctx, crd)
	if err != nil {
		return false, err
	}
	if installed.Deleted {
		return true, nil
	}
	if installed.Predates(r.GetCreationTimestamp().Time) {
		return false, nil
	}
	// An owner can adopt a resource that is older than the CRD, as after a restore from a backup.
	adopted, err := c.adoptionTime(ctx, r, owner)
	if err != nil {
		return false, err
	}
	return !installed.Predates(adopted), nil
}

// adoptionTime returns the last write of the field manager that has set an owner reference, or the zero time. It
// asks the API server, because cached objects have no managed fields.
func (c *kindController) adoptionTime(ctx context.Context, r lifecycle.Resource, owner *metav1.OwnerReference) (time.Time, error) {
	kind := v1alpha1.SchemeGroupVersion.WithKind(c.kind.Info().Name)
	stored, _, err := kube.ReadMetadata(ctx, c.apiServer, kind, client.ObjectKeyFromObject(r))
	if err != nil {
		return time.Time{}, fmt.Errorf("cannot check since when %s %s owns this resource: %w", owner.Kind, owner.Name, err)
	}
	var last time.Time
	for _, entry := range stored.ManagedFields {
		// The owner's UID is the key of its entry in metadata.ownerReferences.
		setsOwner := entry.FieldsV1 != nil && bytes.Contains(entry.FieldsV1.GetRawBytes(), []byte(owner.UID))
		if setsOwner && entry.Time != nil && entry.Time.After(last) {
			last = entry.Time.Time
		}
	}
	return last, nil
}
