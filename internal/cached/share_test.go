// SPDX-License-Identifier: Apache-2.0

package cached_test

import (
	"encoding/json"
	"fmt"
	"runtime"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/cached"
)

// reservationJSON is a KeaReservation as the API server sends it. %[1]d is the machine's number,
// %[2]s its MAC address and %[3]s its IP address.
const reservationJSON = `{"apiVersion": "kea.crossplane.io/v1alpha1", "kind": "KeaReservation",
"metadata": {"name": "vm%06[1]d-%012[1]x", "namespace": "machines", "uid": "aaaaaaab-bbbb-cccc-dddd-%012[1]x", "resourceVersion": "%[1]d", "generation": 2,
  "creationTimestamp": "2026-11-26T06:05:00Z", "finalizers": ["finalizer.managedresource.crossplane.io"],
  "annotations": {"crossplane.io/external-name": "%[2]s"},
  "labels": {"kea.crossplane.io/network-configuration": "vm%06[1]d", "kea.crossplane.io/network-namespace": "net"},
  "ownerReferences": [{"apiVersion": "vitistack.io/v1alpha1", "kind": "NetworkConfiguration", "name": "vm%06[1]d", "uid": "aaaaaaaa-bbbb-cccc-dddd-%012[1]x", "controller": true, "blockOwnerDeletion": false}],
  "managedFields": [{"manager": "x", "operation": "Update", "apiVersion": "kea.crossplane.io/v1alpha1", "fieldsType": "FieldsV1", "fieldsV1": {"f:spec": {"f:forProvider": {}}}}]},
"spec": {"forProvider": {"hwAddress": "%[2]s", "ipAddress": "%[3]s", "subnet": "10.128.0.0/15"}, "managementPolicies": ["*"],
  "providerConfigRef": {"kind": "ClusterProviderConfig", "name": "default"}},
"status": {"atProvider": {"hwAddress": "%[2]s", "ipAddress": "%[3]s", "subnet": "10.128.0.0/15", "subnetId": 1, "gateway": "10.128.0.1", "dnsServers": ["10.0.0.1", "10.0.0.2"],
    "lease": {"ipAddress": "%[3]s", "expires": "2026-11-27T06:05:00Z"}, "servers": [{"name": "kea1", "state": "Reserved", "subnetId": 1}]},
  "conditions": [
    {"type": "Ready", "status": "True", "reason": "Reserved", "lastTransitionTime": "2026-11-26T06:05:00Z", "observedGeneration": 2},
    {"type": "Synced", "status": "True", "reason": "ReconcileSuccess", "lastTransitionTime": "2026-11-26T06:05:00Z", "observedGeneration": 2},
    {"type": "LeaseConfirmed", "status": "True", "reason": "LeaseMatches", "lastTransitionTime": "2026-11-26T06:05:00Z", "observedGeneration": 2},
    {"type": "Replicated", "status": "True", "reason": "OnEveryServer", "lastTransitionTime": "2026-11-26T06:05:00Z", "observedGeneration": 2}]}}`

// decoded returns the KeaReservation of a machine as an informer gets it.
func decoded(t *testing.T, i int) *v1alpha1.KeaReservation {
	t.Helper()
	out := &v1alpha1.KeaReservation{}
	mac, address := fmt.Sprintf("00:02:12:00:%02x:%02x", i>>8&255, i&255), fmt.Sprintf("10.128.%d.%d", i>>8&255, i&255)
	if err := json.Unmarshal(fmt.Appendf(nil, reservationJSON, i, mac, address), out); err != nil {
		t.Fatal(err)
	}
	return out
}

// TestShareKeepsAll checks that Share removes managedFields and nothing else.
func TestShareKeepsAll(t *testing.T) {
	want := decoded(t, 7)
	want.ManagedFields = nil
	secret := func(fields ...metav1.ManagedFieldsEntry) *corev1.Secret {
		return &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: "a", ManagedFields: fields}}
	}
	for _, tc := range []struct{ object, want any }{{decoded(t, 7), want}, {secret(metav1.ManagedFieldsEntry{}), secret()}} {
		got, err := cached.Share(tc.object)
		if diff := cmp.Diff(tc.want, got); diff != "" || err != nil {
			t.Errorf("Share(%T): %v; -want, +got:\n%s", tc.object, err, diff)
		}
	}
}

// TestShareSize checks the memory use of a cached KeaReservation, which is 3,150 bytes without
// Share.
func TestShareSize(t *testing.T) {
	const many = 5000
	before := heap()
	all := make([]any, many)
	for i := range all {
		all[i], _ = cached.Share(decoded(t, i))
	}
	after := heap()
	runtime.KeepAlive(all)
	if got := (after - before) / many; got > 2850 {
		t.Errorf("a KeaReservation takes %d bytes", got)
	}
}
