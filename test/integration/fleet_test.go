// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"testing"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// This file reads KeaReservations, either singly or all of a fixture's at once.

// getReservationVersions returns the current KeaReservations, with their resourceVersion, by name. It returns
// either the named KeaReservations or all of the fixture's.
func (fx *fixture) getReservationVersions(of ...*v1alpha1.KeaReservation) map[string]string {
	fx.t.Helper()
	l := &v1alpha1.KeaReservationList{}
	if err := fx.client.List(fx.t.Context(), l, client.InNamespace(fx.namespace)); err != nil {
		fx.t.Fatal(err)
	}
	out := map[string]string{}
	for _, r := range l.Items {
		if len(of) == 0 || slices.ContainsFunc(of, func(o *v1alpha1.KeaReservation) bool { return o.Name == r.Name }) {
			out[r.Name] = formatReservation(fx.t, &r)
		}
	}
	return out
}

// formatReservation is a KeaReservation as a text, a field in each line.
func formatReservation(t testing.TB, r *v1alpha1.KeaReservation) string {
	t.Helper()
	r.ManagedFields = nil
	b, err := json.MarshalIndent(r, "", " ")
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}

// expectReservationsUnchanged makes sure that none of these KeaReservations was written to.
func (fx *fixture) expectReservationsUnchanged(during string, before map[string]string) {
	fx.t.Helper()
	now := fx.getReservationVersions()
	written := 0
	diff := ""
	for name, was := range before {
		if now[name] != was {
			written = written + 1
			diff = cmp.Diff(was, now[name])
		}
	}
	if written > 0 {
		fx.t.Errorf("%s, %d of %d KeaReservations were written to that need nothing, one of them so, -before, +now:\n%s",
			during, written, len(before), diff)
	}
}

// awaitEachReservation waits until check finds each of these KeaReservations as wanted. It lists them: to read
// a hundred one by one takes longer than what is waited for.
func (fx *fixture) awaitEachReservation(what string, rs []*v1alpha1.KeaReservation, check func(*v1alpha1.KeaReservation) error) {
	fx.t.Helper()
	testenv.Eventually(fx.t, what, func(ctx context.Context) error {
		l := &v1alpha1.KeaReservationList{}
		if err := fx.client.List(ctx, l, client.InNamespace(fx.namespace)); err != nil {
			return err
		}
		found := map[string]*v1alpha1.KeaReservation{}
		for i := range l.Items {
			found[l.Items[i].Name] = &l.Items[i]
		}
		var errs []error
		for _, r := range rs {
			if found[r.Name] == nil {
				errs = append(errs, errors.New(r.Name+" is not there"))
			} else if err := check(found[r.Name]); err != nil {
				errs = append(errs, fmt.Errorf("%s: %w", r.Name, err))
			}
		}
		if len(errs) > 0 {
			return fmt.Errorf("%d of %d are not so, the first: %w", len(errs), len(rs), errs[0])
		}
		return nil
	})
}

// hasConditions checks the conditions of a KeaReservation.
func hasConditions(want ...condition) func(*v1alpha1.KeaReservation) error {
	return func(r *v1alpha1.KeaReservation) error { return compareConditions(r, want) }
}

// awaitRequestedReconciles waits until nothing is due for KeaReservations any more: neither what follows a create, nor
// what is tried again later, for which a busy machine gives reason. Each is asked to be looked at, and what
// was due becomes part of that.
func (fx *fixture) awaitRequestedReconciles(rs ...*v1alpha1.KeaReservation) {
	fx.t.Helper()
	const requested = meta.AnnotationKeyReconcileRequestedAt
	for _, r := range rs {
		updateObject(fx, r, func(r *v1alpha1.KeaReservation) {
			metav1.SetMetaDataAnnotation(&r.ObjectMeta, requested, r.ResourceVersion)
		})
	}
	fx.awaitEachReservation("to be looked at", rs, func(r *v1alpha1.KeaReservation) error {
		if r.Status.LastHandledReconcileAt != r.Annotations[requested] {
			return fmt.Errorf("status.lastHandledReconcileAt is %q", r.Status.LastHandledReconcileAt)
		}
		return nil
	})
}

// awaitAllReservationsIdle waits until nothing is due for the KeaReservations of the fixture, and none is written to any
// more: a change may enqueue a resource once more, and a write to Kea is reported a moment later.
func (fx *fixture) awaitAllReservationsIdle() {
	fx.t.Helper()
	l := &v1alpha1.KeaReservationList{}
	if err := fx.client.List(fx.t.Context(), l, client.InNamespace(fx.namespace)); err != nil {
		fx.t.Fatal(err)
	}
	var all []*v1alpha1.KeaReservation
	for i := range l.Items {
		all = append(all, &l.Items[i])
	}
	fx.awaitRequestedReconciles(all...)
	testenv.Eventually(fx.t, "the KeaReservations to be written to no more", func(context.Context) error {
		before := fx.getReservationVersions()
		fx.awaitSnapshots(2)
		if !maps.Equal(before, fx.getReservationVersions()) {
			return errors.New("some were written to during the last snapshot")
		}
		return nil
	})
}
