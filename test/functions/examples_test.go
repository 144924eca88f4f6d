// SPDX-License-Identifier: Apache-2.0

// Package functions renders the compositions in examples/composition with Crossplane, and validates every
// example against its schema. It renders with the released functions in go.mod, which the end-to-end
// tests also install. It also tests the Helm chart, and the health checks for Argo CD.
//
// `make examples` runs it. After an intended change to the rendered output, `go test -run TestRender
// -update .` updates the files in testdata.
package functions

import (
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

const (
	examples    = "../../examples"
	composition = examples + "/composition"
	goldens     = "testdata"
)

var update = flag.Bool("update", false, "write what is rendered into the files in testdata")

func TestRender(t *testing.T) {
	bin := crossplane(t)
	functions := startFunctions(t)

	cases := map[string]struct {
		reason   string
		files    string // prefix of the composition and XRD file names
		xr       string
		observed string
	}{
		"first": {
			reason: "A new Host should compose a reservation without an address, and not be ready.",
			xr:     composition + "/host.yaml",
		},
		"first-with-address": {
			reason: "The address of a new Host should be copied to its reservation.",
			xr:     goldens + "/host-with-address.yaml",
		},
		"waiting": {
			reason:   "A Host whose reservation waits for a lease should have no address, and not be ready.",
			xr:       composition + "/host.yaml",
			observed: goldens + "/observed-waiting.yaml",
		},
		"reserved": {
			reason:   "A Host with a ready reservation should be ready, report the reserved address, and not manage the ipAddress that the provider filled in.",
			xr:       composition + "/host.yaml",
			observed: goldens + "/observed-reserved.yaml",
		},
		"dual-stack": {
			reason: "A DualStackHost should compose two reservations, neither of which waits for a lease.",
			files:  "dual-stack-",
			xr:     composition + "/dual-stack-host.yaml",
		},
		"rack": {
			reason: "A Rack should compose its subnet, and a reservation for each host.",
			files:  "rack-",
			xr:     composition + "/rack.yaml",
		},
		"network-first": {
			reason: "A new Network should compose its subnet and both reservations at once, and not be ready.",
			files:  "network-",
			xr:     composition + "/network.yaml",
		},
		"network-ready": {
			reason:   "A Network should be ready when its resources are, and report the address of the database.",
			files:    "network-",
			xr:       composition + "/network.yaml",
			observed: goldens + "/observed-network.yaml",
		},
		"network-allocated": {
			reason:   "The ConfigMap should contain the address that the provider allocated for the database.",
			files:    "network-",
			xr:       goldens + "/network-allocated.yaml",
			observed: goldens + "/observed-network.yaml",
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			args := []string{
				"composition", "render", tc.xr, composition + "/" + tc.files + "composition.yaml", functions,
				"--xrd", composition + "/" + tc.files + "xrd.yaml", "--include-full-xr", "--crossplane-binary", filepath.Join(bin, "crossplane-core"),
			}
			if tc.observed != "" {
				args = append(args, "--observed-resources", tc.observed)
			}
			got := run(t, filepath.Join(bin, "crossplane"), args...)

			golden := filepath.Join(goldens, name+".golden.yaml")
			if *update {
				if err := os.WriteFile(golden, []byte(got), 0o644); err != nil {
					t.Fatalf("cannot write the golden file: %v", err)
				}
			}
			want, err := os.ReadFile(golden)
			if err != nil {
				t.Fatalf("cannot read the golden file: %v", err)
			}
			if diff := cmp.Diff(lines(string(want)), lines(got)); diff != "" {
				t.Errorf("\n%s\n%s is rendered differently from %s, -want, +got:\n%s\n"+
					"If that is as it should be: cd test/functions && go test -run TestRender -update .", tc.reason, tc.xr, golden, diff)
			}
		})
	}
}

// TestValidate validates the examples and the golden files. Without the golden files, the base resources
// in the compositions would not be validated.
func TestValidate(t *testing.T) {
	schemas := []string{
		"../../package/crds",
		composition + "/xrd.yaml",
		composition + "/network-xrd.yaml",
		composition + "/dual-stack-xrd.yaml",
		composition + "/rack-xrd.yaml",
		strings.TrimSpace(run(t, "../../hack/crossplane", "crds")),
		"../../internal/composition/vitistack/testdata/networkconfigurations.yaml",
		"../../internal/composition/vitistack/testdata/networknamespaces-v0.8.70.yaml",
	}
	for functionInput := range strings.Lines(run(t, "go", "list", "-f", "{{.Dir}}/package/input", "tool")) {
		schemas = append(schemas, strings.TrimSpace(functionInput))
	}
	files, err := filepath.Glob(examples + "/*.yaml") // make test-integrations checks examples/integrations.
	if err != nil {
		t.Fatal(err)
	}
	out := run(t, filepath.Join(crossplane(t), "crossplane"), "resource", "validate",
		strings.Join(schemas, ","), strings.Join(append(files, composition, goldens), ","), "--error-on-missing-schemas", "--skip-success-results",
		// All schemas are local, so nothing must be downloaded.
		"--crossplane-image=", "--cache-dir", t.TempDir())
	t.Log(out)
}

// lines splits a text, so that cmp.Diff compares it line by line.
func lines(s string) []string { return strings.Split(s, "\n") }
