// SPDX-License-Identifier: Apache-2.0

package v1alpha1_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/discovery"
)

// TestWideColumns asks the API server for the table that kubectl get -o wide prints.
func TestWideColumns(t *testing.T) {
	api := discovery.NewDiscoveryClientForConfigOrDie(restConfig).RESTClient()
	ready := []any{map[string]any{"type": "Ready", "status": "False", "reason": "Refused", "lastTransitionTime": "2026-01-01T00:00:00Z"}}
	for resource, tc := range map[string]struct {
		object     *unstructured.Unstructured
		atProvider map[string]any
		want       map[string]any
	}{
		"keasubnets": {subnet(t, "{subnet: 10.64.3.0/24}"), map[string]any{}, map[string]any{"REASON": "Refused"}},
		"keareservations": {
			inSubnet1(t, ""), map[string]any{"hostname": "vm1", "lease": map[string]any{"ipAddress": "10.123.0.9"}},
			map[string]any{"REASON": "Refused", "HOSTNAME": "vm1", "LEASE": "10.123.0.9"},
		},
		"keareservation6s": {
			reservation6(t, subnet6+mac6), map[string]any{"hostname": "vm1", "lease": map[string]any{"ipAddress": "2001:db8:66::9"}},
			map[string]any{"REASON": "Refused", "HOSTNAME": "vm1", "LEASE": "2001:db8:66::9"},
		},
	} {
		create(t, tc.object)
		tc.object.Object["status"] = map[string]any{"conditions": ready, "atProvider": tc.atProvider}
		if err := kube.Status().Update(t.Context(), tc.object); err != nil {
			t.Fatal(err)
		}
		path := fmt.Sprintf("/apis/%s/namespaces/default/%s/%s", tc.object.GetAPIVersion(), resource, tc.object.GetName())
		raw, err := api.Get().AbsPath(path).SetHeader("Accept", "application/json;as=Table;v=v1;g=meta.k8s.io").DoRaw(t.Context())
		var table metav1.Table
		if err != nil || json.Unmarshal(raw, &table) != nil || len(table.Rows) != 1 {
			t.Fatalf("cannot get %s as a table: %v, %s", resource, err, raw)
		}
		age := slices.IndexFunc(table.ColumnDefinitions, func(c metav1.TableColumnDefinition) bool { return c.Name == "AGE" })
		if column := table.ColumnDefinitions[age-1]; column.Name != "REASON" || column.Priority > 0 {
			t.Errorf("%s: want REASON before AGE by default, got %+v", resource, column)
		}
		got := map[string]any{}
		for i, column := range table.ColumnDefinitions {
			if column.Priority > 0 || column.Name == "REASON" {
				got[column.Name] = table.Rows[0].Cells[i]
			}
		}
		if diff := cmp.Diff(tc.want, got); diff != "" {
			t.Errorf("%s: -want +got:\n%s", resource, diff)
		}
	}
}
