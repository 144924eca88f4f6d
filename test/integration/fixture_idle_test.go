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

// awaitReservationsIdle reconciles KeaReservations, and then waits until the provider leaves them alone. It
// times out if the provider keeps reconciling or writing.
func (fx *fixture) awaitReservationsIdle(rs ...*v1alpha1.KeaReservation) {
	fx.t.Helper()
	fx.awaitRequestedReconciles(rs...)
	all := make([]client.Object, 0, len(rs))
	for _, r := range rs {
		all = append(all, r)
	}
	fx.awaitNoActivity(all...)
}

// awaitAllReservationsIdle reconciles all of the fixture's KeaReservations, and waits until none changes
// during two snapshots. The second wait is needed because a change can enqueue a resource again, and the
// status reports a write to Kea with a delay.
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
	testenv.Eventually(fx.t, "the KeaReservations to stop changing", func(context.Context) error {
		before := fx.getReservationVersions()
		fx.awaitSnapshots(2)
		if !maps.Equal(before, fx.getReservationVersions()) {
			return errors.New("a KeaReservation changed during the last two snapshots")
		}
		return nil
	})
}

// awaitSubnetIdle is like awaitReservationsIdle for a KeaSubnet.
func (fx *fixture) awaitSubnetIdle(n *v1alpha1.KeaSubnet) {
	fx.t.Helper()
	fx.awaitRequestedReconcile(n)
	fx.awaitNoActivity(n)
}

// awaitRequestedReconcile requests a reconcile of a resource and waits for its result.
func (fx *fixture) awaitRequestedReconcile(r lifecycle.Resource) {
	fx.t.Helper()
	var token string
	fx.updateObject(r, func(r lifecycle.Resource) {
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

// awaitRequestedReconciles requests a reconcile of each KeaReservation and waits for the results. That
// reconcile absorbs any pending work, such as the follow-up of a creation or a retry on a busy machine.
func (fx *fixture) awaitRequestedReconciles(rs ...*v1alpha1.KeaReservation) {
	fx.t.Helper()
	const requested = meta.AnnotationKeyReconcileRequestedAt
	for _, r := range rs {
		fx.updateObject(r, func(r *v1alpha1.KeaReservation) {
			metav1.SetMetaDataAnnotation(&r.ObjectMeta, requested, r.ResourceVersion)
		})
	}
	fx.awaitEachReservation("the requested reconciles", rs, func(r *v1alpha1.KeaReservation) error {
		if r.Status.LastHandledReconcileAt != r.Annotations[requested] {
			return fmt.Errorf("status.lastHandledReconcileAt is %q", r.Status.LastHandledReconcileAt)
		}
		return nil
	})
}

// activity contains the values that stay constant while the provider is idle.
type activity struct {
	version              string
	reconciles, commands int
}

// getActivity returns a resource's version and number of reconciles, and the fixture's number of non-polling
// commands.
func (fx *fixture) getActivity(r client.Object) activity {
	fx.t.Helper()
	if err := fx.client.Get(fx.t.Context(), client.ObjectKeyFromObject(r), r); err != nil {
		fx.t.Fatal(err)
	}
	return activity{r.GetResourceVersion(), fx.countReconciles(r.GetName()), fx.countNonPollingCommands()}
}

// awaitNoActivity waits until the activity of the resources stays constant during four snapshots. The
// resources must have no pending reconcile.
func (fx *fixture) awaitNoActivity(all ...client.Object) {
	fx.t.Helper()
	state := func() (out []activity) {
		fx.t.Helper()
		for _, r := range all {
			if fx.countReconciles(r.GetName()) == 0 {
				fx.t.Fatal("the log contains no reconcile of the resource, so the test cannot detect activity")
			}
			out = append(out, fx.getActivity(r))
		}
		return out
	}
	testenv.Eventually(fx.t, "the provider to be idle", func(context.Context) error {
		before := state()
		fx.awaitSnapshots(4)
		if after := state(); !slices.Equal(before, after) {
			return fmt.Errorf("{resourceVersion reconciles commands} went from %v to %v", before, after)
		}
		return nil
	})
}

// getReservationVersions returns the JSON of KeaReservations by name, including their resourceVersion.
// Without arguments, it returns all of the fixture's KeaReservations.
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

// formatReservation returns a KeaReservation as JSON with one field per line.
func formatReservation(t testing.TB, r *v1alpha1.KeaReservation) string {
	t.Helper()
	r.ManagedFields = nil
	b, err := json.MarshalIndent(r, "", " ")
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}

// expectReservationsUnchanged fails the test if a KeaReservation differs from an earlier result of
// getReservationVersions.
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
		fx.t.Errorf("%s, %d of %d KeaReservations changed without a cause; for example, -before, +now:\n%s",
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
