// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"context"
	"fmt"

	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	"k8s.io/apimachinery/pkg/api/equality"

	"github.com/vitistack/provider-kea/internal/kube"
	"github.com/vitistack/provider-kea/internal/lifecycle"
)

// handMadeFormsSaver writes status.atProvider.handMadeForms before Kea changes. Unlike the rest of the status, the field
// cannot be observed again after a write has replaced the form. AddFinalizer is the runtime's only call between Observe
// and that write.
type handMadeFormsSaver struct {
	resource.Finalizer

	kube *patchingClient
}

// AddFinalizer implements resource.Finalizer.
func (s handMadeFormsSaver) AddFinalizer(ctx context.Context, o resource.Object) error {
	if err := s.Finalizer.AddFinalizer(ctx, o); err != nil {
		return err
	}
	return s.save(ctx, o.(lifecycle.Resource))
}

// save writes the field if it has changed.
func (s handMadeFormsSaver) save(ctx context.Context, mg lifecycle.Resource) error {
	state := stateFrom(ctx)
	forms := mg.GetHandMadeForms()
	if len(forms) == 0 || equality.Semantic.DeepEqual(forms, state.stored.GetHandMadeForms()) {
		return nil
	}
	ahead := deepCopy(state.stored)
	if state.foreignStatus {
		dropObservation(ahead) // The write would make the provider trust that status.
	}
	ahead.SetHandMadeForms(deepCopy(mg).GetHandMadeForms()) // The response is decoded into the copy.
	s.kube.recordStatus(ahead, unconfirmed)                 // The watch event can arrive before the response.
	err := s.kube.Client.Status().Update(ctx, ahead)
	s.kube.written.Add(ahead, err)
	if err != nil {
		return fmt.Errorf("cannot update managed resource status: %w", kube.WriteError(err))
	}
	s.kube.recordStatus(ahead, confirmed)
	state.stored = ahead
	mg.SetResourceVersion(ahead.GetResourceVersion())
	return nil
}
