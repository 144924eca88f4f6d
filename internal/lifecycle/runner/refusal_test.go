// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"errors"
	"net/http"
	"testing"
	"testing/synctest"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
)

// TestRefusedWrite checks that a webhook's HTTP 409 is reported, and that a failed optimistic lock is not.
func TestRefusedWrite(t *testing.T) {
	for name, tc := range map[string]struct {
		err      error
		reported bool
	}{
		"OptimisticLock": {kerrors.NewConflict(v1alpha1.KeaReservationGroupResource, "a", errors.New("modified")), false},
		"WebhookWithReason": {&kerrors.StatusError{ErrStatus: metav1.Status{
			Code:    http.StatusConflict,
			Reason:  "in use",
			Message: "denied",
		}}, true},
		"WebhookWithoutReason": {&kerrors.StatusError{ErrStatus: metav1.Status{Code: http.StatusConflict, Message: "denied"}}, true},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				p := newFixture(t, &fakeExternal{ready: xpv2.Available()}, newResource(), config())
				p.patchErr = tc.err
				p.mustReconcile(t)
				if synced := p.get(t).GetCondition(xpv2.TypeSynced); (synced.Reason == xpv2.ReasonReconcileError) != tc.reported {
					t.Errorf("after a failed patch, Synced is %s %q, want an error: %t", synced.Reason, synced.Message, tc.reported)
				}
				p.patchErr = nil
				p.statusErr = tc.err
				if _, err := p.reconcile(t); (err != nil) != tc.reported {
					t.Errorf("after a failed status write, Reconcile returned %v, want an error: %t", err, tc.reported)
				}
			})
		})
	}
}
