// SPDX-License-Identifier: Apache-2.0

package main

import (
	"encoding/json"
	"os"
	"path/filepath"
	"testing"

	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
)

// TestSchemasRejectDeletionPolicy checks the field that a CRD declares only to refuse it.
func TestSchemasRejectDeletionPolicy(t *testing.T) {
	dir := t.TempDir()
	if err := writeSchemas("../..", dir); err != nil {
		t.Fatal(err)
	}
	for _, kind := range []string{"keareservation", "keareservation6", "keasubnet", "keasubnet6"} {
		text, err := os.ReadFile(filepath.Join(dir, kind+"_v1alpha1.json"))
		if err != nil {
			t.Fatal(err)
		}
		var schema extv1.JSONSchemaProps
		if err := json.Unmarshal(text, &schema); err != nil {
			t.Fatal(err)
		}
		spec := schema.Properties["spec"]
		_, isKnown := spec.Properties["deletionPolicy"]
		if isKnown || spec.AdditionalProperties.Allows {
			t.Errorf("the schema of %s accepts spec.deletionPolicy", kind)
		}
	}
}
