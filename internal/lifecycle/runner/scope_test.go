// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
)

// TestDeletedProviderDeletesNothing checks that the pod of a deleted provider leaves the object of a deleted
// resource in Kea. Kubernetes deletes all resources together with the provider's CRDs.
func TestDeletedProviderDeletesNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		external := &fakeExternal{}
		fx := newFixture(t, external, newResource(withFinalizer, seenInKea, deleted), config())
		fx.r.checkConfigCRDs = func(context.Context) error { return errors.New("the CRD was deleted") }

		fx.mustReconcile(t)

		if len(external.calls) > 0 {
			t.Errorf("the external client received the calls %q, want none", external.calls)
		}
		stored := fx.get(t)
		if stored == nil || !meta.FinalizerExists(stored, managed.FinalizerName) {
			t.Fatal("the finalizer was removed, want the resource to keep it")
		}
		if message := stored.GetCondition(xpv2.TypeSynced).Message; !strings.Contains(message, "the CRD was deleted") {
			t.Errorf("Synced has the message %q, want it to report the deleted CRD", message)
		}
	})
}

// TestDeletedProviderStillUpdates checks that a deleted provider blocks only deletions.
func TestDeletedProviderStillUpdates(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		external := &fakeExternal{differs: true, ready: xpv2.Available()}
		fx := newFixture(t, external, newResource(withFinalizer, seenInKea), config())
		fx.r.checkConfigCRDs = func(context.Context) error { return errors.New("the CRD was deleted") }

		fx.mustReconcile(t)

		if !slices.Contains(external.calls, "update") {
			t.Errorf("the external client received the calls %q, want an update", external.calls)
		}
	})
}
