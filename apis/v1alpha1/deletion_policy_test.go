// SPDX-License-Identifier: Apache-2.0

package v1alpha1_test

import (
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
)

// TestDeletionPolicy checks that no client can set the field of Crossplane v1 and believe that it applies.
func TestDeletionPolicy(t *testing.T) {
	const keep = "[Observe, Create, Update, LateInitialize]"
	refusal := check{reason: "The message should name the management policies to use.", want: "set managementPolicies to " + keep}
	// Helm 3 requests no field validation, and the API server then drops an unknown field with a warning.
	likeHelm3 := client.FieldValidation(metav1.FieldValidationWarn)
	for kind, parameters := range map[string]string{
		v1alpha1.KeaReservationKind:  `{subnetId: 1, hwAddress: "00:02:12:34:56:78"}`,
		v1alpha1.KeaReservation6Kind: `{subnetId: 1, hwAddress: "00:02:12:34:56:78"}`,
		v1alpha1.KeaSubnetKind:       `{subnet: 10.64.3.0/24}`,
		v1alpha1.KeaSubnet6Kind:      `{subnet: "2001:db8:3::/64"}`,
	} {
		t.Run(kind, func(t *testing.T) {
			specWith := func(field string) string { return "{" + field + ", forProvider: " + parameters + "}" }
			for _, policy := range []string{"Orphan", "Delete", `""`} {
				spec := specWith("deletionPolicy: " + policy)
				try(t, fromYAML(t, kind, spec), refusal)
				checkResponse(t, kube.Create(t.Context(), fromYAML(t, kind, spec), likeHelm3, client.DryRunAll), refusal)
				_, err := apply(t, "composition", kind, "deletion-policy", spec, client.DryRunAll)
				checkResponse(t, err, refusal)

				problems := validateOffline(t, fromYAML(t, kind, spec))
				if len(problems) != 1 || !strings.Contains(problems[0].Message, refusal.want) {
					t.Errorf("want provider plan to report %q, got %v", refusal.want, problems)
				}
			}

			// A stored resource cannot gain the field, and a typed client does not send it.
			stored := fromYAML(t, kind, specWith("managementPolicies: "+keep))
			create(t, stored)
			patch := client.RawPatch(types.MergePatchType, []byte(`{"spec": {"deletionPolicy": "Orphan"}}`))
			checkResponse(t, kube.Patch(t.Context(), stored, patch, likeHelm3), refusal)
			object, err := kube.Scheme().New(stored.GroupVersionKind())
			if err != nil {
				t.Fatal(err)
			}
			typed := object.(client.Object)
			if err := kube.Get(t.Context(), client.ObjectKeyFromObject(stored), typed); err != nil {
				t.Fatal(err)
			}
			typed.SetLabels(map[string]string{"updated": "true"})
			if err := kube.Update(t.Context(), typed); err != nil {
				t.Errorf("cannot update the resource: %v", err)
			}
			if err := kube.Delete(t.Context(), typed); err != nil {
				t.Errorf("cannot delete the resource: %v", err)
			}
		})
	}
}
