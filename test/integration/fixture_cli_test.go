// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/yaml"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/internal/cli/plan"
	"github.com/vitistack/provider-kea/internal/controller"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// This file runs the provider's subcommands, such as import and plan.

// programOutput is the output of a subcommand.
type programOutput struct{ stdout, stderr string }

// runProgram runs the provider's binary with a standard input, and checks its exit status.
func runProgram(t *testing.T, status int, stdin string, args ...string) programOutput {
	t.Helper()
	var stdout, stderr bytes.Buffer
	cmd := exec.CommandContext(t.Context(), shared.program, args...)
	cmd.Env = testenv.ProviderEnviron()
	cmd.Stdin = strings.NewReader(stdin)
	cmd.Stdout = &stdout
	cmd.Stderr = &stderr
	if err := cmd.Run(); cmd.ProcessState.ExitCode() != status {
		t.Fatalf("provider %s: want exit status %d, got %v:\n%s%s", strings.Join(args, " "), status, err, &stdout, &stderr)
	}
	return programOutput{stdout.String(), stderr.String()}
}

// newKubeconfigFlag returns the flag that gives a command the administrator's access to a cluster.
func newKubeconfigFlag(t *testing.T, plane *testenv.ControlPlane) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "kubeconfig")
	if err := os.WriteFile(file, plane.Kubeconfig, 0o600); err != nil {
		t.Fatal(err)
	}
	return "--kubeconfig=" + file
}

// parseObjects reads YAML or JSON as kubectl does.
func parseObjects(t *testing.T, text string) (out []unstructured.Unstructured) {
	t.Helper()
	for d := yaml.NewYAMLOrJSONDecoder(strings.NewReader(text), 4096); ; {
		var u unstructured.Unstructured
		switch err := d.Decode(&u); {
		case errors.Is(err, io.EOF):
			return out
		case err != nil:
			t.Fatal(err)
		case u.IsList():
			list, _ := u.ToList()
			out = append(out, list.Items...)
		default:
			out = append(out, u)
		}
	}
}

// applyImport imports the servers into the fixture's namespace, and waits until every resource is
// Ready. It returns the resources.
func (fx *fixture) applyImport(t *testing.T, args ...string) (out []conditionedObject) {
	t.Helper()
	imported := runProgram(t, 0, "", append([]string{"import", "--namespace", fx.namespace}, args...)...)
	for _, u := range parseObjects(t, imported.stdout) {
		if err := fx.client.Create(t.Context(), &u, client.FieldValidation("Strict")); err != nil {
			t.Fatal(err)
		}
		r := controller.Kinds.Named(u.GetKind()).Info().New()
		r.SetNamespace(u.GetNamespace())
		r.SetName(u.GetName())
		out = append(out, r)
	}
	for _, r := range out {
		fx.awaitConditions(r, isReady, isSynced)
	}
	return out
}

// runPlan runs provider plan, checks its exit status and returns its report.
func runPlan(t *testing.T, status int, stdin string, args ...string) *plan.Report {
	t.Helper()
	var report plan.Report
	out := runProgram(t, status, stdin, append([]string{"plan", "-o", "json", "--allowed-kea-hosts=127.0.0.1"}, args...)...)
	if err := json.Unmarshal([]byte(out.stdout), &report); err != nil {
		t.Fatalf("%v:\n%s%s", err, out.stdout, out.stderr)
	}
	return &report
}

// actionsOf returns a line for each entry of a report.
func actionsOf(report *plan.Report) (lines []string) {
	for _, e := range report.Entries {
		line := fmt.Sprint(e.Action, " ", e.Kind, " ", e.Name, " ", e.Reason)
		for _, f := range e.Changes {
			if f.Name == "ip-address" {
				line += f.Old + "->" + f.New
			}
		}
		lines = append(lines, strings.TrimSpace(line))
	}
	return lines
}

// getPlanWarnings returns the warnings of provider plan for a change of the KeaSubnet named web.
func (fx *fixture) getPlanWarnings(t *testing.T, p subnetParams, keas ...*testenv.Kea) string {
	t.Helper()
	manifest := fmt.Sprintf(`{"apiVersion": "kea.crossplane.io/v1alpha1", "kind": "KeaSubnet", "metadata": {"name": "web", "namespace": %q},
		"spec": {"forProvider": {"subnet": "10.64.3.0/24", "pools": [{"first": %q, "last": %q}]}}}`,
		fx.namespace, p.Pools[0].First, p.Pools[0].Last)
	args := []string{"-f", "-"}
	for _, k := range keas {
		args = append(args, "--kea-url", k.URL)
	}
	return strings.Join(runPlan(t, 1, manifest, args...).Entries[0].Warnings, "; ")
}
