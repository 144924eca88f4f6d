// SPDX-License-Identifier: Apache-2.0

package networkconfiguration

import (
	"strings"
	"testing"

	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	"github.com/google/go-cmp/cmp"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/validation"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
)

func TestMACsOf(t *testing.T) {
	cases := map[string]struct {
		reason string
		macs   []string
		want   []kea.Identifier
	}{
		"None": {reason: "No interfaces, no addresses"},
		"Notations": {
			reason: "All notations of an address are the same address",
			macs:   []string{"02-00-00-00-00-0A", " 02:00:00:00:00:0a ", "0200.0000.000A", "02000000000a", mac1},
			want:   []kea.Identifier{kea.HWAddress("02:00:00:00:00:0a"), kea.HWAddress(mac1)},
		},
		"Invalid": {
			reason: "What is not six bytes is no address",
			macs:   []string{"", "02:00:00:00:00", "02:00:00:00:00:01:02", "02000000000", "zz:00:00:00:00:01", mac2},
			want:   []kea.Identifier{kea.HWAddress(mac2)},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if diff := cmp.Diff(tc.want, macsOf(nc("vm", tc.macs))); diff != "" {
				t.Errorf("\n%s\nmacsOf(...): -want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}

func TestReservationName(t *testing.T) {
	long := strings.Repeat("a", 230) + ".b.c.d.e.f.g.h.i.j.k.l"
	if len(long) > validation.DNS1123SubdomainMaxLength {
		t.Fatal("this cannot be an object's name")
	}
	names := map[string]string{}
	for _, name := range []string{"vm", long, long[:len(long)-1] + "m", strings.Repeat("a", 240), strings.Repeat("a", 253)} {
		got := reservationName(name, kea.HWAddress(mac1))
		if errs := validation.IsDNS1123Subdomain(got); len(errs) > 0 {
			t.Errorf("reservationName(%q) = %q: %v", name, got, errs)
		}
		if !strings.HasSuffix(got, "-020000000001") {
			t.Errorf("reservationName(%q) = %q: it does not end with the hardware address", name, got)
		}
		label := labelValue(name)
		if errs := validation.IsValidLabelValue(label); len(errs) > 0 {
			t.Errorf("labelValue(%q) = %q: %v", name, label, errs)
		}
		if other, ok := names[got]; ok {
			t.Errorf("%q and %q get the same name %q", name, other, got)
		}
		names[got] = name
	}
	if diff := cmp.Diff("vm-020000000001", reservationName("vm", kea.HWAddress(mac1))); diff != "" {
		t.Errorf("reservationName(...): -want, +got:\n%s", diff)
	}
}

func TestApplyConfiguration(t *testing.T) {
	want := map[string]any{
		"apiVersion": "kea.crossplane.io/v1alpha1",
		"kind":       "KeaReservation",
		"metadata": map[string]any{
			"namespace": "ns",
			"name":      "vm-020000000001",
			"labels": map[string]any{
				"kea.crossplane.io/network-configuration": "vm",
				"kea.crossplane.io/network-namespace":     "net",
			},
			"annotations": map[string]any{"crossplane.io/external-name": mac1},
			"ownerReferences": []any{map[string]any{
				"apiVersion": "vitistack.io/v1alpha1", "kind": "NetworkConfiguration", "name": "vm", "uid": "ns/vm",
				"controller": true, "blockOwnerDeletion": false,
			}},
		},
		"spec": map[string]any{
			"providerConfigRef": map[string]any{"kind": "ClusterProviderConfig", "name": "default"},
			"forProvider":       map[string]any{"subnet": "10.0.0.0/24", "hwAddress": mac1},
		},
	}
	got := applyConfiguration(nc("vm", []string{mac1}), at("10.0.0.0/24"), kea.HWAddress(mac1), "vm-020000000001")
	if diff := cmp.Diff(want, got.Object); diff != "" {
		t.Errorf("An apply names what is ours and nothing else\napplyConfiguration(...): -want, +got:\n%s", diff)
	}
}

func TestNewName(t *testing.T) {
	for _, name := range []string{"vm", strings.Repeat("a", 253)} {
		s, names := &situation{nc: nc(name, []string{mac1})}, map[string]bool{}
		for range 3 { // in as many places
			got := newName(s, kea.HWAddress(mac1))
			if errs := validation.IsDNS1123Subdomain(got); len(errs) > 0 || names[got] {
				t.Errorf("newName() = %q: it is taken or invalid: %v", got, errs)
			}
			names[got] = true
			s.owned = append(s.owned, kr(s.nc, at("10.0.0.0/24"), mac1, func(r *v1alpha1.KeaReservation) { r.Name, r.UID = got, types.UID(got) }))
		}
	}
}

func TestMACIn(t *testing.T) {
	for name, tc := range map[string]struct {
		reason string
		name   string
		want   kea.Identifier
	}{
		"First":     {"The name of a device's reservation ends with its address.", reservationName("vm", kea.HWAddress(mac1)), kea.HWAddress(mac1)},
		"Shortened": {"So does one that is shortened.", reservationName(strings.Repeat("a", 253), kea.HWAddress(mac1)), kea.HWAddress(mac1)},
		"Dashes":    {"Dashes before it do not matter.", reservationName("a-b-00ff", kea.HWAddress(mac1)), kea.HWAddress(mac1)},
		"Short":     {"Five bytes are no address.", "vm-0200000000", kea.Identifier{}},
		"Long":      {"Eight bytes are none either.", "vm-0200000000010203", kea.Identifier{}},
		"Word":      {"Nor is another word.", "vm-reservation", kea.Identifier{}},
		"NoDash":    {"A name that a user chose may be the digits alone; reservationName decides whether it is wanted.", "020000000001", kea.HWAddress(mac1)},
		"Empty":     {"There is nothing in no name.", "", kea.Identifier{}},
	} {
		t.Run(name, func(t *testing.T) {
			if got, ok := macIn(tc.name); got != tc.want || ok != (!tc.want.IsZero()) {
				t.Errorf("%s macIn(%q): %q, %t", tc.reason, tc.name, got, ok)
			}
		})
	}
}

// TestRemoveAsRead checks that a duplicate KeaReservation is not deleted if it acquired the address
// after it was read.
func TestRemoveAsRead(t *testing.T) {
	t.Parallel()
	kube := fake.NewClientBuilder().WithScheme(newScheme(t)).WithObjects(kr(nc("vm", []string{mac1}), at("10.0.0.0/24"), mac1)).Build()
	r := &reconciler{kube: kube, log: logging.NewNopLogger()}
	list := &v1alpha1.KeaReservationList{}
	if err := kube.List(t.Context(), list); err != nil || len(list.Items) != 1 {
		t.Fatalf("there are %d: %v", len(list.Items), err)
	}
	read, now := list.Items[0].DeepCopy(), list.Items[0].DeepCopy()
	now.Spec.ForProvider.IPAddress = "10.0.0.5"
	if err := kube.Update(t.Context(), now); err != nil {
		t.Fatal(err)
	}
	if err := r.remove(t.Context(), read); !kerrors.IsConflict(err) {
		t.Errorf("remove() of what has changed: %v, want a conflict", err)
	}
	if err := kube.Get(t.Context(), client.ObjectKeyFromObject(now), now); err != nil {
		t.Errorf("it is gone: %v", err)
	}
	if err := r.remove(t.Context(), now); err != nil {
		t.Errorf("remove(): %v", err)
	}
	if err := kube.Get(t.Context(), client.ObjectKeyFromObject(now), now); !kerrors.IsNotFound(err) {
		t.Errorf("it is still there: %v", err)
	}
}
