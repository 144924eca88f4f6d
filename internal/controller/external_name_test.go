// SPDX-License-Identifier: Apache-2.0

package controller

import (
	"encoding/json"
	"fmt"
	"maps"
	"testing"
	"testing/synctest"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/controller/keasubnet"
	"github.com/vitistack/provider-kea/internal/lifecycle"
)

const mac = "02:00:00:00:00:0a"

// samples contains a spec.forProvider of each kind, a status.atProvider without its management, and the external name.
var samples = map[string]struct{ spec, status, name string }{
	v1alpha1.KeaReservationKind:  {`"subnet": "10.0.0.0/24", "hwAddress": "` + mac + `"`, `"ipAddress": "10.0.0.5"`, mac},
	v1alpha1.KeaReservation6Kind: {`"subnet": "2001:db8::/64", "hwAddress": "` + mac + `"`, `"ipAddresses": ["2001:db8::5"]`, mac},
	v1alpha1.KeaSubnetKind:       {`"subnet": "10.0.0.0/24"`, `"subnetId": 1`, "10.0.0.0/24"},
	v1alpha1.KeaSubnet6Kind:      {`"subnet": "2001:db8::/64"`, `"subnetId": 1`, "2001:db8::/64"},
}

// newSample returns a resource of a kind. It has no status if management is empty.
func newSample(t *testing.T, k lifecycle.Kind, management v1alpha1.Management) lifecycle.Resource {
	t.Helper()
	sample := samples[k.Info().Name]
	var status string
	if management != "" {
		status = fmt.Sprintf(`%s, "management": %q`, sample.status, management)
	}
	r := k.Info().New()
	text := fmt.Sprintf(`{"spec": {"forProvider": {%s}}, "status": {"atProvider": {%s}}}`, sample.spec, status)
	if err := json.Unmarshal([]byte(text), r); err != nil {
		t.Fatal(err)
	}
	return r
}

// TestMissingExternalName checks that the provider sets no name that would permit an unrequested adoption.
func TestMissingExternalName(t *testing.T) {
	const observe = xpv2.ManagementActionObserve
	cases := map[string]struct {
		management  v1alpha1.Management
		policies    xpv2.ManagementPolicies
		annotations map[string]string
		isSet       bool
	}{
		"New":           {},
		"FoundObject":   {management: v1alpha1.ManagementObserved},
		"WithoutUpdate": {policies: xpv2.ManagementPolicies{observe, xpv2.ManagementActionCreate}},
		"AdoptIsFalse":  {annotations: map[string]string{v1alpha1.AnnotationKeyAdopt: "false"}},
		"Managed":       {management: v1alpha1.ManagementManaged, isSet: true},
		"Observe":       {policies: xpv2.ManagementPolicies{observe}, isSet: true},
		"WithoutCreate": {policies: xpv2.ManagementPolicies{observe, xpv2.ManagementActionUpdate}, isSet: true},
		"Adopt":         {annotations: map[string]string{v1alpha1.AnnotationKeyAdopt: "true"}, isSet: true},
	}
	for _, k := range Kinds {
		for name, tc := range cases {
			t.Run(k.Info().Name+"/"+name, func(t *testing.T) {
				r := newSample(t, k, tc.management)
				r.SetManagementPolicies(tc.policies)
				r.SetAnnotations(maps.Clone(tc.annotations))
				var want string
				if tc.isSet {
					want = samples[k.Info().Name].name
				}
				err := lifecycle.SetExternalName(k, r)
				if got := meta.GetExternalName(r); got != want || err != nil {
					t.Errorf("got the name %q and the error %v, want %q", got, err, want)
				}
			})
		}
	}
}

func TestGivenExternalName(t *testing.T) {
	cases := map[string]struct {
		kind       string
		management v1alpha1.Management
		// want is empty if the given name is an error.
		given, want string
	}{
		"Device":            {kind: v1alpha1.KeaReservationKind, given: mac, want: mac},
		"OtherSpelling":     {kind: v1alpha1.KeaReservationKind, given: "02-00-00-00-00-0A", want: "02-00-00-00-00-0A"},
		"OtherDevice":       {kind: v1alpha1.KeaReservation6Kind, given: "02:00:00:00:00:0b"},
		"Prefix":            {kind: v1alpha1.KeaSubnetKind, given: "10.0.0.0/24", want: "10.0.0.0/24"},
		"PrefixWasWidened":  {kind: v1alpha1.KeaSubnetKind, given: "10.0.0.128/25", want: "10.0.0.128/25"},
		"PrefixWasNarrowed": {kind: v1alpha1.KeaSubnet6Kind, given: "2001:db8::/56", want: "2001:db8::/56"},
		"OtherPrefix":       {kind: v1alpha1.KeaSubnetKind, given: "10.0.1.0/24"},
		"NoPrefix":          {kind: v1alpha1.KeaSubnet6Kind, given: "shop"},
		"OtherPrefixOfObservedSubnet": {
			kind:       v1alpha1.KeaSubnetKind,
			management: v1alpha1.ManagementObserved,
			given:      "10.0.1.0/24",
		},
		"OtherPrefixOfManagedSubnet": {
			kind:       v1alpha1.KeaSubnetKind,
			management: v1alpha1.ManagementManaged,
			given:      "10.0.1.0/24",
			want:       "10.0.0.0/24",
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			k := Kinds.Named(tc.kind)
			r := newSample(t, k, tc.management)
			meta.SetExternalName(r, tc.given)
			var got string
			err := lifecycle.SetExternalName(k, r)
			if err == nil {
				got = meta.GetExternalName(r)
			}
			if got != tc.want {
				t.Errorf("got the name %q and the error %v, want %q", got, err, tc.want)
			}
		})
	}
}

// TestAdoptionFromPredecessor checks that only a predecessor in the same namespace replaces the external name.
func TestAdoptionFromPredecessor(t *testing.T) {
	for namespace, want := range map[string]xpv2.ConditionReason{"ns": xpv2.ReasonAvailable, "other": v1alpha1.ReasonAlreadyExists} {
		t.Run(namespace, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				fx := newFixture(t)
				predecessor := newSample(t, keasubnet.V4, v1alpha1.ManagementManaged)
				predecessor.SetNamespace(namespace)
				predecessor.SetName("predecessor")
				predecessor.SetDeletionTimestamp(new(metav1.Now()))
				fx.rivals = rivals{predecessor}
				r := fx.newResource(keasubnet.V4, samples[v1alpha1.KeaSubnetKind].spec)

				_, err := fx.connect(r).Update(t.Context(), r)

				if got := r.GetCondition(xpv2.TypeReady).Reason; got != want {
					t.Errorf("Ready has the reason %s after the error %v, want %s", got, err, want)
				}
			})
		})
	}
}
