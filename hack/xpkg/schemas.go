// SPDX-License-Identifier: Apache-2.0

package main

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"sigs.k8s.io/yaml"
)

// writeSchemas writes a JSON schema for each kind, under a name such as keasubnet_v1alpha1.json.
func writeSchemas(tree, folder string) error {
	files, err := filepath.Glob(filepath.Join(tree, "package", "crds", "*.yaml"))
	if err != nil {
		return err
	}
	for _, file := range files {
		var crd extv1.CustomResourceDefinition
		text, err := os.ReadFile(file) //nolint:gosec // The Makefile names the tree.
		if err == nil {
			err = yaml.Unmarshal(text, &crd)
		}
		if err != nil {
			return fmt.Errorf("cannot read %s: %w", file, err)
		}
		for _, version := range crd.Spec.Versions {
			schema, err := json.MarshalIndent(strict(*version.Schema.OpenAPIV3Schema), "", "  ")
			if err != nil {
				return err
			}
			name := crd.Spec.Names.Singular + "_" + version.Name + ".json"
			if err := os.WriteFile(filepath.Join(folder, name), schema, 0o644); err != nil { //nolint:gosec // The schema is public.
				return err
			}
		}
	}
	return nil
}

// strict makes a schema reject unknown fields and accept missing fields with a default, as kubectl apply does.
func strict(s extv1.JSONSchemaProps) extv1.JSONSchemaProps {
	for name, property := range s.Properties {
		if isRefused(property) {
			delete(s.Properties, name) // JSON schemas have no CEL rules, so only an unknown field is rejected.
			continue
		}
		s.Properties[name] = strict(property)
		s.AdditionalProperties = &extv1.JSONSchemaPropsOrBool{}
	}
	s.Required = slices.DeleteFunc(s.Required, func(name string) bool { return s.Properties[name].Default != nil })
	if s.Items != nil {
		*s.Items.Schema = strict(*s.Items.Schema)
	}
	return s
}

// isRefused reports whether a field has a rule that no value satisfies.
func isRefused(field extv1.JSONSchemaProps) bool {
	return slices.ContainsFunc(field.XValidations, func(r extv1.ValidationRule) bool { return r.Rule == "false" })
}
