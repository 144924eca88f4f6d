// SPDX-License-Identifier: Apache-2.0

package expand_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/composition/expand"
	. "github.com/vitistack/provider-kea/internal/composition/expandtest"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/kea"
)

func TestMACsOf(t *testing.T) {
	cases := map[string]struct {
		reason string
		macs   []string
		want   []kea.Identifier
	}{
		"None": {reason: "A machine without interfaces has no MAC addresses"},
		"Notations": {
			reason: "All notations of an address are the same address",
			macs:   []string{"02-00-00-00-00-0A", " 02:00:00:00:00:0a ", "0200.0000.000A", "02000000000a", MAC1},
			want:   []kea.Identifier{kea.HWAddress("02:00:00:00:00:0a"), kea.HWAddress(MAC1)},
		},
		"Invalid": {
			reason: "A value that is not six hexadecimal bytes is skipped",
			macs:   []string{"", "02:00:00:00:00", "02:00:00:00:00:01:02", "02000000000", "zz:00:00:00:00:01", MAC2},
			want:   []kea.Identifier{kea.HWAddress(MAC2)},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if diff := cmp.Diff(tc.want, expand.MACsOf(Machine("vm", tc.macs))); diff != "" {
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
		got := expand.ReservationName(name, kea.HWAddress(MAC1))
		if errs := validation.IsDNS1123Subdomain(got); len(errs) > 0 {
			t.Errorf("reservationName(%q) = %q: %v", name, got, errs)
		}
		if !strings.HasSuffix(got, "-020000000001") {
			t.Errorf("reservationName(%q) = %q: it does not end with the hardware address", name, got)
		}
		label := expand.LabelValue(name)
		if errs := validation.IsValidLabelValue(label); len(errs) > 0 {
			t.Errorf("labelValue(%q) = %q: %v", name, label, errs)
		}
		if other, ok := names[got]; ok {
			t.Errorf("%q and %q get the same name %q", name, other, got)
		}
		names[got] = name
	}
	if diff := cmp.Diff("vm-020000000001", expand.ReservationName("vm", kea.HWAddress(MAC1))); diff != "" {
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
			"annotations": map[string]any{"crossplane.io/external-name": MAC1},
			"ownerReferences": []any{map[string]any{
				"apiVersion":         "vitistack.io/v1alpha1",
				"kind":               "NetworkConfiguration",
				"name":               "vm",
				"uid":                "ns/vm",
				"controller":         true,
				"blockOwnerDeletion": false,
			}},
		},
		"spec": map[string]any{
			"providerConfigRef": map[string]any{"kind": "ClusterProviderConfig", "name": "default"},
			"forProvider":       map[string]any{"subnet": "10.0.0.0/24", "hwAddress": MAC1},
		},
	}
	mac := kea.HWAddress(MAC1)
	got := expand.Application{MAC: mac, Identifier: mac, Name: "vm-020000000001"}.Manifest(Machine("vm", []string{MAC1}), At("10.0.0.0/24"))
	if diff := cmp.Diff(want, got.Object); diff != "" {
		t.Errorf("An apply names what is ours and nothing else\napplyConfiguration(...): -want, +got:\n%s", diff)
	}
}

func TestNewName(t *testing.T) {
	for _, name := range []string{"vm", strings.Repeat("a", 253)} {
		s := &expand.Situation{Machine: Machine(name, []string{MAC1})}
		names := map[string]bool{}
		for range 3 { // The device has KeaReservations in up to three targets.
			got := expand.NewName(s, kea.HWAddress(MAC1))
			if errs := validation.IsDNS1123Subdomain(got); len(errs) > 0 || names[got] {
				t.Errorf("newName() = %q: it is taken or invalid: %v", got, errs)
			}
			names[got] = true
			s.Owned = append(s.Owned, Reservation(s.Machine, At("10.0.0.0/24"), MAC1, func(r *v1alpha1.KeaReservation) {
				r.Name = got
				r.UID = types.UID(got)
			}))
		}
	}
}

// TestNewNameOfRecreatedMachine checks that a machine does not derive the name of its predecessor's second KeaReservation.
func TestNewNameOfRecreatedMachine(t *testing.T) {
	earlier := Machine("vm", []string{MAC1}, func(nc *vitistack.NetworkConfiguration) { nc.UID = "earlier" })
	first := Reservation(earlier, At("10.0.0.0/24"), MAC1)
	second := expand.NewName(&expand.Situation{Machine: earlier, Owned: []expand.Child{first}}, kea.HWAddress(MAC1))

	got := expand.NewName(&expand.Situation{Machine: Machine("vm", []string{MAC1}), Named: Named(first)}, kea.HWAddress(MAC1))
	if got == first.Name || got == second {
		t.Errorf("the name %s is taken", got)
	}
}

func TestMACIn(t *testing.T) {
	for name, tc := range map[string]struct {
		reason string
		name   string
		want   kea.Identifier
	}{
		"First":     {"The name of a device's reservation ends with its address.", expand.ReservationName("vm", kea.HWAddress(MAC1)), kea.HWAddress(MAC1)},
		"Shortened": {"A shortened name still ends with the MAC address.", expand.ReservationName(strings.Repeat("a", 253), kea.HWAddress(MAC1)), kea.HWAddress(MAC1)},
		"Dashes":    {"Dashes before the MAC address do not matter.", expand.ReservationName("a-b-00ff", kea.HWAddress(MAC1)), kea.HWAddress(MAC1)},
		"Short":     {"A suffix of five bytes is not a MAC address.", "vm-0200000000", kea.Identifier{}},
		"Long":      {"A suffix of eight bytes is not a MAC address.", "vm-0200000000010203", kea.Identifier{}},
		"Word":      {"A suffix that is not hexadecimal is not a MAC address.", "vm-reservation", kea.Identifier{}},
		"NoDash":    {"A name that consists only of the digits contains a MAC address.", "020000000001", kea.HWAddress(MAC1)},
		"Empty":     {"An empty name contains no MAC address.", "", kea.Identifier{}},
	} {
		t.Run(name, func(t *testing.T) {
			if got, ok := expand.MACIn(tc.name); got != tc.want || ok != (!tc.want.IsZero()) {
				t.Errorf("%s macIn(%q): %q, %t", tc.reason, tc.name, got, ok)
			}
		})
	}
}
