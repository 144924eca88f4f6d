// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"context"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/internal/lifecycle"
)

// finalizer saves the finalizer, the annotations and late-initialized fields in one patch. The
// runtime calls AddFinalizer after Observe and before any change in Kea.
type finalizer struct {
	kube *patchingClient
}

// AddFinalizer implements resource.Finalizer. A resource that may not use its subnet gets no
// finalizer, so that it cannot block the deletion of the ProviderConfig.
func (f finalizer) AddFinalizer(ctx context.Context, o resource.Object) error {
	mg := o.(lifecycle.Resource)
	if !f.kube.kind.Past(mg).Denied {
		meta.AddFinalizer(mg, managed.FinalizerName)
	}
	return f.kube.save(ctx, mg)
}

// RemoveFinalizer implements resource.Finalizer.
func (f finalizer) RemoveFinalizer(ctx context.Context, o resource.Object) error {
	mg := o.(lifecycle.Resource)
	meta.RemoveFinalizer(mg, managed.FinalizerName)
	err := client.IgnoreNotFound(f.kube.save(ctx, mg))
	stateFrom(ctx).finalized = err == nil
	return err
}
