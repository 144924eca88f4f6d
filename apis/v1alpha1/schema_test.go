// SPDX-License-Identifier: Apache-2.0

package v1alpha1_test

import (
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"sigs.k8s.io/yaml"
)

// TestEveryFieldIsExplained checks that every field has a `kubectl explain` description, and that
// every validation rule has a message.
func TestEveryFieldIsExplained(t *testing.T) {
	files, err := filepath.Glob(filepath.Join(crdsDir(), "*.yaml"))
	if err != nil || len(files) != 6 {
		t.Fatalf("want a CRD for each of our six kinds in %s, got %v, %v", crdsDir(), files, err)
	}
	for _, file := range files {
		crd := readCRD(t, file)
		if len(crd.Spec.Versions) != 1 {
			t.Fatalf("%s: want one version, got %d", file, len(crd.Spec.Versions))
		}
		t.Run(crd.Spec.Names.Kind, func(t *testing.T) {
			schema := crd.Spec.Versions[0].Schema.OpenAPIV3Schema
			delete(schema.Properties, "metadata") // Kubernetes describes this field.
			if fields := checkDescriptions(t, strings.ToLower(crd.Spec.Names.Kind), schema); fields < 5 {
				t.Errorf("want all fields looked at, got %d", fields)
			}
		})
	}
}

func readCRD(t *testing.T, file string) *apiextensionsv1.CustomResourceDefinition {
	t.Helper()
	data, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	crd := &apiextensionsv1.CustomResourceDefinition{}
	if err := yaml.UnmarshalStrict(data, crd); err != nil {
		t.Fatalf("%s: %v", file, err)
	}
	return crd
}

// checkDescriptions checks a field and its descendants, and returns their number.
func checkDescriptions(t *testing.T, path string, schema *apiextensionsv1.JSONSchemaProps) int {
	t.Helper()
	if strings.TrimSpace(schema.Description) == "" {
		t.Errorf("%s: want a description, write one at the field's Go type", path)
	}
	checkRules(t, path, schema)
	fields := 1
	for _, name := range slices.Sorted(maps.Keys(schema.Properties)) {
		property := schema.Properties[name]
		fields += checkDescriptions(t, path+"."+name, &property)
	}
	if schema.Items != nil && schema.Items.Schema != nil {
		if len(schema.Items.Schema.Properties) > 0 {
			fields += checkDescriptions(t, path+"[]", schema.Items.Schema)
		} else {
			checkRules(t, path+"[]", schema.Items.Schema)
		}
	}
	return fields
}

var comparesNetworks = regexp.MustCompile(`(^|[^a-z])(ip|cidr)\([a-zA-Z.]*\)(\.masked\(\))?(\.ip\(\))? *[!=]=|[!=]= *(ip|cidr)\(`)

func checkRules(t *testing.T, path string, schema *apiextensionsv1.JSONSchemaProps) {
	t.Helper()
	for _, rule := range schema.XValidations {
		if rule.Message == "" {
			t.Errorf("%s: want a message for the rule %s", path, rule.Rule)
		}
		// Kubernetes 1.31 estimates the cost of comparing two networks as unlimited, and rejects
		// the CRD.
		if comparesNetworks.MatchString(rule.Rule) {
			t.Errorf("%s: want networks and addresses compared as strings, got the rule %s", path, rule.Rule)
		}
	}
}

// TestStatusTakesWhatKeaReturns checks that the status has no validation. Other tools can store
// values in Kea that the spec would reject, and the whole status would then be lost.
func TestStatusTakesWhatKeaReturns(t *testing.T) {
	for _, resource := range []string{"keareservations", "keareservation6s", "keasubnets", "keasubnet6s"} {
		t.Run(resource, func(t *testing.T) {
			at := properties(t, resource, "status")["atProvider"]
			if len(at.Properties) < 5 {
				t.Fatalf("want atProvider's fields, got %d", len(at.Properties))
			}
			delete(at.Properties, "servers") // The provider defines these states, so they may be validated.
			expectNoValidation(t, "atProvider", &at)
		})
	}
}

// TestStatusHasEveryField checks that a spec can be copied from the status when importing.
func TestStatusHasEveryField(t *testing.T) {
	notStoredInKea := []string{"allocate", "sharedAddress"}
	for _, resource := range []string{"keareservations", "keareservation6s"} {
		at := properties(t, resource, "status")["atProvider"]
		for name := range properties(t, resource, "spec")["forProvider"].Properties {
			if _, ok := at.Properties[name]; !ok && !slices.Contains(notStoredInKea, name) {
				t.Errorf("%s: want atProvider to have %s, as forProvider has it", resource, name)
			}
		}
	}
}

// properties returns the fields of a kind's spec or status.
func properties(t *testing.T, resource, part string) map[string]apiextensionsv1.JSONSchemaProps {
	t.Helper()
	crd := readCRD(t, filepath.Join(crdsDir(), "kea.crossplane.io_"+resource+".yaml"))
	return crd.Spec.Versions[0].Schema.OpenAPIV3Schema.Properties[part].Properties
}

// expectNoValidation checks that a field and its descendants accept any value of their type.
func expectNoValidation(t *testing.T, path string, schema *apiextensionsv1.JSONSchemaProps) {
	t.Helper()
	free := apiextensionsv1.JSONSchemaProps{
		Description:  schema.Description,
		Type:         schema.Type,
		Format:       schema.Format,
		Properties:   schema.Properties,
		Items:        schema.Items,
		XListType:    schema.XListType,
		XListMapKeys: schema.XListMapKeys,
	}
	if diff := cmp.Diff(free, *schema); diff != "" {
		t.Errorf("%s: want no validation: -want, +got:\n%s", path, diff)
	}
	for name, property := range schema.Properties {
		expectNoValidation(t, path+"."+name, &property)
	}
	if schema.Items != nil && schema.Items.Schema != nil {
		expectNoValidation(t, path+"[]", schema.Items.Schema)
	}
}
