// SPDX-License-Identifier: Apache-2.0

package testenv

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// ReconcileAll requests a reconcile of every resource of the given kinds, and returns the changes to
// their conditions. In an idle cluster, a change reveals a stale status that only the next poll would
// have corrected. An empty namespace selects all namespaces.
//
// Only managed resources confirm the request, so list their kinds last.
func ReconcileAll(tb testing.TB, c client.Client, namespace string, kinds ...schema.GroupVersionKind) (diff string) {
	tb.Helper()
	token := rand.Text()
	request := client.RawPatch(types.MergePatchType, fmt.Appendf(nil, `{"metadata": {"annotations": {%q: %q}}}`,
		meta.AnnotationKeyReconcileRequestedAt, token))
	var all []unstructured.Unstructured
	for _, kind := range kinds {
		list := &unstructured.UnstructuredList{}
		list.SetGroupVersionKind(kind)
		if err := c.List(tb.Context(), list, client.InNamespace(namespace)); err != nil {
			tb.Fatal(err)
		}
		all = append(all, list.Items...)
	}
	for _, o := range all {
		if err := c.Patch(tb.Context(), o.DeepCopy(), request); err != nil {
			tb.Fatal(err)
		}
	}
	for _, o := range slices.Backward(all) {
		before := conditionsOf(o)
		_, managed, _ := unstructured.NestedMap(o.Object, "spec", "forProvider")
		confirmsRequest := managed && !strings.Contains(before, "ReconcilePaused")
		Eventually(tb, "a reconcile of "+o.GetName(), func(ctx context.Context) error {
			if err := c.Get(ctx, client.ObjectKeyFromObject(&o), &o); err != nil {
				return err
			}
			handled, _, _ := unstructured.NestedString(o.Object, "status", "lastHandledReconcileAt")
			if confirmsRequest && handled != token {
				return errors.New("the request has not been handled")
			}
			return nil
		})
		if after := conditionsOf(o); after != before {
			diff += fmt.Sprintf("%s %s/%s had\n%sand has\n%s", o.GetKind(), o.GetNamespace(), o.GetName(), before, after)
		}
	}
	return diff
}

func conditionsOf(o unstructured.Unstructured) string {
	var status xpv2.ConditionedStatus
	text, _ := json.Marshal(o.Object["status"]) // The API server has validated the status.
	_ = json.Unmarshal(text, &status)
	var lines []string
	for _, c := range status.Conditions {
		lines = append(lines, fmt.Sprintf("  %s=%s %s: %s\n", c.Type, c.Status, c.Reason, c.Message))
	}
	slices.Sort(lines)
	return strings.Join(lines, "")
}
