// SPDX-License-Identifier: Apache-2.0

package cached_test

import (
	"encoding/json"
	"fmt"
	"reflect"
	"runtime"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kube/cached"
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
	mac := fmt.Sprintf("00:02:12:00:%02x:%02x", i>>8&255, i&255)
	address := fmt.Sprintf("10.128.%d.%d", i>>8&255, i&255)
	if err := json.Unmarshal(fmt.Appendf(nil, reservationJSON, i, mac, address), out); err != nil {
		t.Fatal(err)
	}
	return out
}

// TestShareKeepsAll checks that Share removes managedFields and nothing else, even when the object
// is transformed twice and when later objects replace its values in the table.
func TestShareKeepsAll(t *testing.T) {
	variants := []func(*v1alpha1.KeaReservation){
		func(*v1alpha1.KeaReservation) {},
		func(r *v1alpha1.KeaReservation) { r.Spec.ForProvider.ClientClasses = []string{} },
		func(r *v1alpha1.KeaReservation) { r.Spec.ForProvider.Hostname = new("") },
		func(r *v1alpha1.KeaReservation) { r.Status.Conditions[3].ObservedGeneration = 1 },
		func(r *v1alpha1.KeaReservation) { r.Labels = map[string]string{"a": "b"} },
		func(r *v1alpha1.KeaReservation) { r.Labels = map[string]string{"b": "a"} }, // The hash is the same.
		func(r *v1alpha1.KeaReservation) { r.Annotations["large"] = strings.Repeat("x", 2000) },
	}
	var got, want []*v1alpha1.KeaReservation
	for i := range 1000 {
		r := decoded(t, i)
		variants[i%len(variants)](r)
		want = append(want, r.DeepCopy())
		want[i].ManagedFields = nil
		got = append(got, share(t, share(t, r)))
	}
	for i := range got {
		if !reflect.DeepEqual(want[i], got[i]) {
			t.Fatalf("object %d: -want, +got:\n%s", i, cmp.Diff(want[i], got[i]))
		}
	}
}

func share[T any](t *testing.T, o T) T {
	t.Helper()
	out, err := cached.Share(o)
	if err != nil {
		t.Fatal(err)
	}
	return out.(T)
}

// TestShareSize checks the memory use of a cached KeaReservation, which is over 3,000 bytes without
// Share. Conditions can be shared only between objects that changed in the same second.
func TestShareSize(t *testing.T) {
	const many = 5000
	for perSecond, limit := range map[int]int{1: 2350, 50: 1950} {
		cached.ForgetShared() // Replacing earlier values would free memory, and lower the result.
		before := heap()
		all := make([]any, many)
		for i := range all {
			r := decoded(t, i)
			r.Status.Conditions[0].LastTransitionTime = metav1.Unix(int64(i/perSecond), 0)
			all[i] = share(t, r)
		}
		got := int(heap()-before) / many
		runtime.KeepAlive(all)
		t.Logf("%d objects per second: %d bytes", perSecond, got)
		if got > limit {
			t.Errorf("with %d objects per second, a KeaReservation takes %d bytes, want at most %d", perSecond, got, limit)
		}
	}
}

// TestShareForgetsLargeValues checks that large values of discarded objects do not stay in memory.
func TestShareForgetsLargeValues(t *testing.T) {
	before := heap()
	for i := range 200 {
		r := decoded(t, i)
		r.Annotations["large"] = strings.Repeat("x", 100_000+i)
		share(t, r)
	}
	if after := heap(); after > before+1<<20 {
		t.Errorf("discarded objects still take %d bytes", after-before)
	}
}
