// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/vitistack/provider-kea/internal/testenv"
)

// This file adds and sets the fields of VitiStack's current API, which the CRDs of a test cluster lack.

// patchVitiStackCRD patches one of VitiStack's CRDs as make install does. Call it before the provider starts,
// because an open watch drops the new fields for a few more seconds.
func (c *cluster) patchVitiStackCRD(resource schema.GroupResource) {
	c.t.Helper()
	text, readErr := os.ReadFile(filepath.Join(testenv.Root(), "hack", "vitistack", resource.Resource+".patch.yaml"))
	patch, err := yaml.YAMLToJSON(text)
	if err := errors.Join(readErr, err); err != nil {
		c.t.Fatal(err)
	}
	crd := &extv1.CustomResourceDefinition{ObjectMeta: metav1.ObjectMeta{Name: resource.String()}}
	if err := c.client.Patch(c.t.Context(), crd, client.RawPatch(types.JSONPatchType, patch)); err != nil {
		c.t.Fatal(err)
	}
}

// patchSpec merges JSON into an object's spec. Unlike updateObject, it fails if the API server would drop a field.
func (fx *fixture) patchSpec(o client.Object, spec string) {
	fx.t.Helper()
	patch := client.RawPatch(types.MergePatchType, fmt.Appendf(nil, `{"spec": %s}`, spec))
	// The API server takes a moment to serve a patched CRD.
	testenv.Eventually(fx.t, "the edit of "+o.GetName(), func(ctx context.Context) error {
		return fx.client.Patch(ctx, o, patch, client.FieldValidation(metav1.FieldValidationStrict))
	})
}
