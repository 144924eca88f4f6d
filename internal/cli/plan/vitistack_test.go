// SPDX-License-Identifier: Apache-2.0

package plan_test

import (
	"strings"
	"testing"

	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/vitistack/provider-kea/internal/cli/plan"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
)

// A CRD that serves no version still stores its objects, so an empty plan would be wrong.
func TestCRDWithoutServedVersion(t *testing.T) {
	scheme := runtime.NewScheme()
	if err := extv1.AddToScheme(scheme); err != nil {
		t.Fatal(err)
	}
	crd := &extv1.CustomResourceDefinition{}
	crd.Name = vitistack.NetworkNamespaceResource.String()
	crd.Spec.Versions = []extv1.CustomResourceDefinitionVersion{{Name: "v1alpha1", Storage: true}}
	_, err := plan.ReadVitiStack(t.Context(), fake.NewClientBuilder().WithScheme(scheme).WithObjects(crd).Build())
	if err == nil || !strings.Contains(err.Error(), "serves no version") {
		t.Errorf("got %v, want an error about the CRD's versions", err)
	}
}
