// SPDX-License-Identifier: Apache-2.0

package vitistack

import (
	"bytes"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/yaml"

	"github.com/vitistack/provider-kea/internal/testenv"
)

// release describes a release of VitiStack's CRDs, and the fields of our types that it lacks.
type release struct {
	networkConfigurations, networkNamespaces string // paths of the CRD files

	// version is the API version in which NetworkNamespaces are read.
	version string

	// lacksNC lists the missing NetworkConfiguration fields. lacksNN lists the missing
	// NetworkNamespace fields of each served version.
	lacksNC []string
	lacksNN map[string][]string
}

// provisioning lists the fields that only v1alpha2 has.
var provisioning = []string{
	"spec.networkProvisioning", "spec.networkProvisioning.manual", "spec.networkProvisioning.manual.ipv4Gateway", "spec.networkProvisioning.provider",
}

// added returns the fields of an interface that vitistack/common added.
func added(of string) []string {
	return []string{of + ".networkInterfaces[].allocationExpiry", of + ".networkInterfaces[].allocationMethod", of + ".networkInterfaces[].ipAllocated"}
}

// releases returns the releases that the types must support. The first release's CRDs come from the
// vitistack/crds module. vitistack/common cannot be imported, so testdata contains reduced versions
// of its CRDs, which were compared with the originals.
func releases(t *testing.T) map[string]release {
	t.Helper()
	dir, err := testenv.VitiStackCRDs()
	if err != nil {
		t.Fatal(err)
	}
	module := func(kind string) string { return filepath.Join(dir, "vitistack.io_"+kind+".yaml") }
	return map[string]release{
		"v0.3.5": {
			networkConfigurations: module("networkconfigurations"),
			networkNamespaces:     module("networknamespaces"),
			version:               "v1alpha1",
			lacksNC:               slices.Concat([]string{"spec.networkNamespaceName"}, added("status")),
			lacksNN: map[string][]string{"v1alpha1": slices.Concat(
				[]string{"spec.ipAllocation", "spec.ipAllocation.provider", "spec.ipAllocation.type"}, provisioning, []string{"status.provisioningPhase"},
			)},
		},
		"v0.8.70": {
			networkConfigurations: "testdata/networkconfigurations.yaml",
			networkNamespaces:     "testdata/networknamespaces-v0.8.70.yaml",
			version:               "v1alpha1",
			lacksNN:               map[string][]string{"v1alpha1": slices.Concat(provisioning, []string{"status.clusterIdentifier", "status.provisioningPhase"})},
		},
		"v1.0.0": {
			networkConfigurations: "testdata/networkconfigurations.yaml",
			networkNamespaces:     "testdata/networknamespaces-v1.0.0.yaml",
			version:               "v1alpha1",
			lacksNN: map[string][]string{
				"v1alpha1": slices.Concat(provisioning, []string{"status.clusterIdentifier"}),
				"v1alpha2": {"status.clusterIdentifier", "status.supervisorIdentifier"},
			},
		},
	}
}

// TestFieldsOfCRDs checks that each Go field has the type that the CRDs define, and that the types
// contain every field of a NetworkConfiguration's status. A missing field would be lost when the
// provider writes a list.
func TestFieldsOfCRDs(t *testing.T) {
	for name, r := range releases(t) {
		t.Run(name, func(t *testing.T) {
			ours := fieldsOf(reflect.TypeFor[NetworkConfiguration]())
			there := properties(readCRD(t, r.networkConfigurations), GroupVersion.Version)
			compare(t, "NetworkConfiguration", ours, there, r.lacksNC)
			unknown := slices.DeleteFunc(without(there, ours), func(path string) bool { return slices.Contains(added("spec"), path) })
			if diff := cmp.Diff([]string(nil), unknown, cmpopts.EquateEmpty()); diff != "" {
				t.Errorf("NetworkConfiguration: fields that the types lack: -want, +got:\n%s", diff)
			}

			crd := readCRD(t, r.networkNamespaces)
			if got := NetworkNamespaceVersion(crd); got != r.version {
				t.Errorf("NetworkNamespaceVersion(...): want %s, got %s", r.version, got)
			}
			for version, lacks := range r.lacksNN {
				compare(t, "NetworkNamespace "+version, fieldsOf(reflect.TypeFor[NetworkNamespace]()), properties(crd, version), lacks)
			}
		})
	}
}

// compare checks the types of the fields on both sides, and that the CRD lacks only the expected
// fields.
func compare(t *testing.T, what string, ours, there map[string]string, lacks []string) {
	t.Helper()
	if diff := cmp.Diff(lacks, without(ours, there)); diff != "" {
		t.Errorf("%s: fields that are not there: -want, +got:\n%s", what, diff)
	}
	common := maps.Clone(there)
	maps.DeleteFunc(common, func(path, _ string) bool { return ours[path] == "" })
	kept := maps.Clone(ours)
	maps.DeleteFunc(kept, func(path, _ string) bool { return there[path] == "" })
	if diff := cmp.Diff(common, kept); diff != "" {
		t.Errorf("%s: types: -there, +ours:\n%s", what, diff)
	}
}

// without returns the paths that are in a and not in b.
func without(a, b map[string]string) []string {
	var out []string
	for _, path := range slices.Sorted(maps.Keys(a)) {
		if _, ok := b[path]; !ok {
			out = append(out, path)
		}
	}
	return out
}

// fieldsOf returns the JSON types of the fields under spec and status of a kind.
func fieldsOf(kind reflect.Type) map[string]string {
	out := map[string]string{}
	for _, part := range []string{"Spec", "Status"} {
		f, _ := kind.FieldByName(part)
		addFields(out, strings.ToLower(part), f.Type)
	}
	return out
}

func addFields(out map[string]string, path string, t reflect.Type) {
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	switch {
	case t == reflect.TypeFor[metav1.Time]() || t.Kind() == reflect.String:
		out[path] = "string"
	case t.Kind() == reflect.Bool:
		out[path] = "boolean"
	case t.Kind() == reflect.Slice:
		out[path] = "array"
		addFields(out, path+"[]", t.Elem())
	case t.Kind() == reflect.Struct:
		out[path] = "object"
		for f := range t.Fields() {
			if f.Anonymous {
				addFields(out, path, f.Type)
				continue
			}
			name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
			addFields(out, path+"."+name, f.Type)
		}
	default:
		out[path] = "integer"
	}
}

// properties is the equivalent of fieldsOf for the schema of a CRD version.
func properties(crd *extv1.CustomResourceDefinition, version string) map[string]string {
	out := map[string]string{}
	for _, part := range []string{"spec", "status"} {
		addProperties(out, part, property(schemaOf(crd, version), part))
	}
	return out
}

func addProperties(out map[string]string, path string, s *extv1.JSONSchemaProps) {
	if s == nil {
		return
	}
	out[path] = s.Type
	if s.Items != nil {
		addProperties(out, path+"[]", s.Items.Schema)
	}
	for name := range s.Properties {
		addProperties(out, path+"."+name, property(s, name))
	}
}

// readCRD returns the CRD in a file.
func readCRD(t *testing.T, file string) *extv1.CustomResourceDefinition {
	t.Helper()
	b, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	crd := &extv1.CustomResourceDefinition{}
	if err := yaml.NewYAMLOrJSONDecoder(bytes.NewReader(b), len(b)).Decode(crd); err != nil {
		t.Fatal(err)
	}
	return crd
}
