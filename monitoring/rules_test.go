// SPDX-License-Identifier: Apache-2.0

package monitoring

import (
	"os"
	"path/filepath"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/vitistack/provider-kea/internal/testenv"
)

// TestRules checks the alert rules with promtool, and runs the cases in testdata/rules_test.yaml.
func TestRules(t *testing.T) {
	manifest, err := os.ReadFile("rules.yaml")
	if err != nil {
		t.Fatal(err)
	}
	var rule struct {
		Spec any `json:"spec"` // The spec has the format of a Prometheus rule file.
	}
	if err := yaml.Unmarshal(manifest, &rule); err != nil {
		t.Fatal(err)
	}
	rules, err := yaml.Marshal(rule.Spec)
	if err != nil {
		t.Fatal(err)
	}
	tests, err := os.ReadFile(filepath.Join("testdata", "rules_test.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	for name, text := range map[string][]byte{"rules.yaml": rules, "rules_test.yaml": tests} {
		if err := os.WriteFile(filepath.Join(dir, name), text, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	testenv.Promtool(t, dir, "check", "rules", "rules.yaml")
	testenv.Promtool(t, dir, "test", "rules", "rules_test.yaml")
}
