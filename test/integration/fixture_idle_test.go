// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// This file waits until the provider is idle, and checks that it stays idle.

// awaitReservationsIdle waits until nothing is done for KeaReservations while Kea is read several times. It waits in
// vain for one that is reconciled or written again and again.
func (fx *fixture) awaitReservationsIdle(rs ...*v1alpha1.KeaReservation) {
	fx.t.Helper()
	fx.awaitRequestedReconciles(rs...)
	all := make([]client.Object, 0, len(rs))
	for _, r := range rs {
		all = append(all, r)
	}
	fx.awaitNoActivity(all...)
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

// awaitSubnetIdle is awaitReservationsIdle for a KeaSubnet.
func (fx *fixture) awaitSubnetIdle(n *v1alpha1.KeaSubnet) {
	fx.t.Helper()
	fx.awaitRequestedReconcile(n)
	fx.awaitNoActivity(n)
}

// awaitRequestedReconcile requests a reconcile of a resource and waits for its result.
func (fx *fixture) awaitRequestedReconcile(r lifecycle.Resource) {
	fx.t.Helper()
	var token string
	updateObject(fx, r, func(r lifecycle.Resource) {
		token = r.GetResourceVersion()
		meta.AddAnnotations(r, map[string]string{meta.AnnotationKeyReconcileRequestedAt: token})
	})
	testenv.Eventually(fx.t, "a reconcile of "+r.GetName(), func(ctx context.Context) error {
		err := fx.client.Get(ctx, client.ObjectKeyFromObject(r), r)
		if err == nil && r.GetLastHandledReconcileAt() != token {
			err = errors.New("the request has not been handled")
		}
		return err
	})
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

// activity is what does not change while nothing happens.
type activity struct {
	version              string
	reconciles, commands int
}

func (fx *fixture) getActivity(r client.Object) activity {
	fx.t.Helper()
	if err := fx.client.Get(fx.t.Context(), client.ObjectKeyFromObject(r), r); err != nil {
		fx.t.Fatal(err)
	}
	return activity{r.GetResourceVersion(), fx.countReconciles(r.GetName()), fx.countNonPollingCommands()}
}

// awaitNoActivity is awaitReservationsIdle for resources of which nothing is due any more.
func (fx *fixture) awaitNoActivity(all ...client.Object) {
	fx.t.Helper()
	state := func() (out []activity) {
		fx.t.Helper()
		for _, r := range all {
			if fx.countReconciles(r.GetName()) == 0 {
				fx.t.Fatal("the log does not tell of reconciles: this test would see nothing")
			}
			out = append(out, fx.getActivity(r))
		}
		return out
	}
	testenv.Eventually(fx.t, "nothing to be done any more", func(context.Context) error {
		before := state()
		fx.awaitSnapshots(4)
		if after := state(); !slices.Equal(before, after) {
			return fmt.Errorf("{resourceVersion reconciles commands} went from %v to %v", before, after)
		}
		return nil
	})
}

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
			written++
			diff = cmp.Diff(was, now[name])
		}
	}
	if written > 0 {
		fx.t.Errorf("%s, %d of %d KeaReservations were written to that need nothing, one of them so, -before, +now:\n%s",
			during, written, len(before), diff)
	}
}

// expectNothingStale waits until the namespace is quiet, and checks that reconciling every resource then changes
// nothing in Kea and no condition.
func (fx *fixture) expectNothingStale() {
	fx.t.Helper()
	kinds := slices.DeleteFunc(namespacedKinds(), func(k schema.GroupVersionKind) bool { return k.Kind == vitistack.NetworkNamespaceKind })
	versions := func(ctx context.Context) (out []string) {
		for _, kind := range kinds {
			all := &metav1.PartialObjectMetadataList{}
			all.SetGroupVersionKind(kind.GroupVersion().WithKind(kind.Kind + "List"))
			if err := fx.client.List(ctx, all, client.InNamespace(fx.namespace)); err != nil {
				fx.t.Fatal(err)
			}
			for _, o := range all.Items {
				out = append(out, o.ResourceVersion)
			}
		}
		return out
	}
	var previous []string
	for {
		current := versions(fx.t.Context())
		if slices.Equal(previous, current) {
			break
		}
		previous = current
		fx.awaitSnapshots(3)
	}
	changes := func() int {
		return strings.Count(strings.Join(fx.provider.getLogLinesWith(fx.namespace), ""), "Changed Kea")
	}
	before := changes()
	if diff := testenv.ReconcileAll(fx.t, fx.client, fx.namespace, kinds...); diff != "" || changes() != before {
		fx.t.Errorf("a reconcile made %d changes in Kea, and these changes of conditions:\n%s", changes()-before, diff)
	}
}
