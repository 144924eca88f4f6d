// SPDX-License-Identifier: Apache-2.0

package v1alpha1_test

import (
	"context"
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
)

// apply applies a spec as one of several field managers.
func apply(t *testing.T, manager, kind, name, spec string, o ...client.ApplyOption) (*unstructured.Unstructured, error) {
	t.Helper()
	u := fromYAML(t, kind, spec)
	u.SetGenerateName("")
	u.SetName(name)
	err := kube.Apply(t.Context(), client.ApplyConfigurationFromUnstructured(u), append(o, client.FieldOwner(manager))...)
	return u, err
}

// A step is one manager's apply and the expected result.
type step struct {
	reason  string
	manager string
	object  string
	want    any
}

// applySteps applies the steps to one object, and compares the result of got after each step.
func applySteps(t *testing.T, kind, name string, steps []step, got func(map[string]any) any) {
	t.Helper()
	t.Cleanup(func() { // With -count, the next run uses the same name.
		u := fromYAML(t, kind, "{}")
		u.SetName(name)
		if err := kube.Delete(context.Background(), u); err != nil {
			t.Error(err)
		}
	})
	for _, s := range steps {
		u, err := apply(t, s.manager, kind, name, s.object)
		if err != nil {
			t.Fatalf("%s\n%v", s.reason, err)
		}
		if diff := cmp.Diff(s.want, got(u.Object)); diff != "" {
			t.Errorf("%s\n-want, +got:\n%s", s.reason, diff)
		}
	}
}

func TestManagersShareServers(t *testing.T) {
	const kea1, kea2 = "http://kea1:8000", "http://kea2:8000"
	steps := []step{
		{
			reason:  "The first field manager creates the object.",
			manager: "one",
			object:  `servers: [{name: kea1, url: "http://kea1:8000"}]`,
			want:    map[string]string{"kea1": kea1},
		},
		{
			reason:  "The second field manager adds a server.",
			manager: "two",
			object:  `servers: [{name: kea2, url: "http://kea2:8000"}]`,
			want:    map[string]string{"kea1": kea1, "kea2": kea2},
		},
		{
			reason:  "A field manager can change its server without affecting the other manager's server.",
			manager: "one",
			object:  `servers: [{name: kea1, url: "https://kea1:8000"}]`,
			want:    map[string]string{"kea1": "https://kea1:8000", "kea2": kea2},
		},
		{
			reason:  "A field manager can remove its server without affecting the other manager's server.",
			manager: "two",
			object:  `timeout: 5s`,
			want:    map[string]string{"kea1": "https://kea1:8000"},
		},
	}
	applySteps(t, v1alpha1.ClusterProviderConfigKind, "shared", steps, func(o map[string]any) any {
		servers, _, err := unstructured.NestedSlice(o, "spec", "servers")
		if err != nil {
			t.Fatal(err)
		}
		got := map[string]string{}
		for _, s := range servers {
			name, _, _ := unstructured.NestedString(s.(map[string]any), "name")
			got[name], _, _ = unstructured.NestedString(s.(map[string]any), "url")
		}
		return got
	})
}

// TestNotSeenYet checks that Flux and Helm wait for the first reconcile, even if no provider runs.
func TestNotSeenYet(t *testing.T) {
	const config = `servers: [{name: kea1, url: "http://kea1:8000"}]`
	for kind, spec := range map[string]string{
		v1alpha1.KeaReservationKind:        `forProvider: {subnetId: 1, hwAddress: "00:02:12:34:56:78"}`,
		v1alpha1.KeaSubnetKind:             `forProvider: {subnet: 10.64.3.0/24}`,
		v1alpha1.KeaSubnet6Kind:            `forProvider: {subnet: "2001:db8:66::/64"}`,
		v1alpha1.ProviderConfigKind:        config,
		v1alpha1.ClusterProviderConfigKind: config,
	} {
		applySteps(t, kind, "not-seen", []step{{reason: kind, manager: "one", object: spec, want: int64(-1)}}, func(o map[string]any) any {
			u := &unstructured.Unstructured{Object: o}
			if err := kube.Get(t.Context(), client.ObjectKeyFromObject(u), u); err != nil {
				t.Fatal(err)
			}
			got, _, _ := unstructured.NestedInt64(u.Object, "status", "observedGeneration")
			return got
		})
	}
}

func TestManagersShareForProvider(t *testing.T) {
	const mac = "00:02:12:34:56:78"
	steps := []step{
		{
			reason:  "The first field manager creates the object.",
			manager: "one",
			object:  `forProvider: {subnetId: 1, hwAddress: "00:02:12:34:56:78", hostname: vm01, clientClasses: [gold, silver]}`,
			want:    map[string]any{"subnetId": int64(1), "hwAddress": mac, "hostname": "vm01", "clientClasses": []any{"gold", "silver"}},
		},
		{
			reason:  "The second field manager can add fields without repeating the required fields.",
			manager: "two",
			object:  `forProvider: {ipAddress: 10.123.0.50, optionData: [{code: 6, data: 10.0.0.2}]}`,
			want: map[string]any{
				"subnetId":      int64(1),
				"hwAddress":     mac,
				"hostname":      "vm01",
				"clientClasses": []any{"gold", "silver"},
				"ipAddress":     "10.123.0.50",
				"optionData":    []any{map[string]any{"code": int64(6), "data": "10.0.0.2"}},
			},
		},
		{
			reason:  "A field manager can remove a field and replace a list without affecting the other manager's fields.",
			manager: "one",
			object:  `forProvider: {subnetId: 1, hwAddress: "00:02:12:34:56:78", clientClasses: [bronze]}`,
			want: map[string]any{
				"subnetId":      int64(1),
				"hwAddress":     mac,
				"clientClasses": []any{"bronze"},
				"ipAddress":     "10.123.0.50",
				"optionData":    []any{map[string]any{"code": int64(6), "data": "10.0.0.2"}},
			},
		},
		{
			reason:  "Fields that the second field manager no longer applies are removed.",
			manager: "two",
			object:  `forProvider: {nextServer: 10.0.0.5}`,
			want:    map[string]any{"subnetId": int64(1), "hwAddress": mac, "clientClasses": []any{"bronze"}, "nextServer": "10.0.0.5"},
		},
	}
	applySteps(t, v1alpha1.KeaReservationKind, "shared", steps, forProvider(t))

	// The list of classes is atomic, because its order matters to Kea.
	const classes = `forProvider: {clientClasses: [gold]}`
	if _, err := apply(t, "three", v1alpha1.KeaReservationKind, "shared", classes); !apierrors.IsConflict(err) {
		t.Errorf("another's list: want a conflict, got %v", err)
	}
	u, err := apply(t, "three", v1alpha1.KeaReservationKind, "shared", classes, client.ForceOwnership)
	if err != nil {
		t.Fatal(err)
	}
	want := map[string]any{"subnetId": int64(1), "hwAddress": mac, "clientClasses": []any{"gold"}, "nextServer": "10.0.0.5"}
	if diff := cmp.Diff(want, forProvider(t)(u.Object)); diff != "" {
		t.Errorf("a list taken over: -want, +got:\n%s", diff)
	}
}

func forProvider(t *testing.T) func(map[string]any) any {
	t.Helper()
	return func(o map[string]any) any {
		fields, _, err := unstructured.NestedMap(o, "spec", "forProvider")
		if err != nil {
			t.Fatal(err)
		}
		return fields
	}
}

// TestApplyEmptyStruct removes all fields from the structs for which {} differs from omission.
func TestApplyEmptyStruct(t *testing.T) {
	const config = `{servers: [{name: kea1, url: "http://kea1:8000"}], dhcp6: {servers: [{name: kea1, url: "http://kea1:8006"}], subnetTemplate: %s}}`
	for kind, tc := range map[string]struct {
		spec, filled string
		path         []string
	}{
		v1alpha1.KeaReservationKind:        {allocatingSpec, allocatedRange, []string{"spec", "forProvider", "allocate"}},
		v1alpha1.ProviderConfigKind:        {config, `{validLifetime: 1h}`, []string{"spec", "dhcp6", "subnetTemplate"}},
		v1alpha1.ClusterProviderConfigKind: {config, `{validLifetime: 1h}`, []string{"spec", "dhcp6", "subnetTemplate"}},
	} {
		t.Run(kind, func(t *testing.T) {
			steps := []step{
				{reason: "The struct has fields.", manager: "one", object: fmt.Sprintf(tc.spec, tc.filled), want: false},
				{reason: "The struct becomes empty.", manager: "one", object: fmt.Sprintf(tc.spec, "{}"), want: true},
			}
			applySteps(t, kind, "emptied", steps, func(o map[string]any) any {
				fields, found, _ := unstructured.NestedMap(o, tc.path...)
				return found && len(fields) == 0
			})
		})
	}
}

const (
	allocatingSpec = `forProvider: {subnetId: 1, hwAddress: "00:02:12:34:56:78", allocate: %s}`
	allocatedRange = `{first: 10.123.0.10, last: 10.123.0.20}`
)

// TestApplyAfterUpgrade updates an object whose manager owns first and last separately, as it does after an apply
// under a CRD in which allocate was not atomic.
func TestApplyAfterUpgrade(t *testing.T) {
	const granular = `{"f:spec":{"f:forProvider":{"f:allocate":{"f:first":{},"f:last":{}},"f:hwAddress":{},"f:subnetId":{}}}}`
	for name, allocate := range map[string]string{"emptied": `{}`, "moved": `{first: 10.123.0.30, last: 10.123.0.40}`} {
		t.Run(name, func(t *testing.T) {
			name := "upgraded-" + name
			u, err := apply(t, "one", v1alpha1.KeaReservationKind, name, fmt.Sprintf(allocatingSpec, allocatedRange))
			if err != nil {
				t.Fatal(err)
			}
			managers := u.GetManagedFields()
			managers[0].FieldsV1 = metav1.NewFieldsV1(granular)
			u.SetManagedFields(managers)
			if err := kube.Update(t.Context(), u); err != nil {
				t.Fatal(err)
			}
			spec := fmt.Sprintf(allocatingSpec, allocate)
			want := forProvider(t)(fromYAML(t, v1alpha1.KeaReservationKind, spec).Object).(map[string]any)["allocate"]
			steps := []step{{reason: "The manager replaces its range.", manager: "one", object: spec, want: want}}
			applySteps(t, v1alpha1.KeaReservationKind, name, steps, func(o map[string]any) any {
				return forProvider(t)(o).(map[string]any)["allocate"]
			})
		})
	}
}
