// SPDX-License-Identifier: Apache-2.0

package monitoring

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/vitistack/provider-kea/internal/testenv"
)

// TestMachinesServed evaluates the dashboard's first panel with promtool.
func TestMachinesServed(t *testing.T) {
	raw, err := os.ReadFile("dashboard.json")
	if err != nil {
		t.Fatal(err)
	}
	var dashboard struct {
		Panels []struct{ Targets []struct{ Expr string } }
	}
	if err := json.Unmarshal(raw, &dashboard); err != nil {
		t.Fatal(err)
	}
	const no, cannotReach, yes, noData = 0, 0.5, 1, -1
	tests := `
tests:
- interval: 1m
  input_series:
  - {series: 'provider_kea_config_up{config="working"}', values: "1"}
  - {series: 'provider_kea_server_up{config="working"}', values: "1"}
  - {series: 'provider_kea_server_serving{config="working"}', values: "1"}
  - {series: 'provider_kea_config_up{config="silent"}', values: "1"}
  - {series: 'provider_kea_server_up{config="silent"}', values: "1"}
  - {series: 'provider_kea_server_serving{config="silent"}', values: "0"}
  - {series: 'provider_kea_config_up{config="unreachable"}', values: "0"}
  - {series: 'provider_kea_server_up{config="unreachable"}', values: "0"}
  - {series: 'provider_kea_server_serving{config="unreachable"}', values: "0"}
  - {series: 'provider_kea_config_up{config="no-secret"}', values: "0"}
  promql_expr_test:
`
	for configs, want := range map[string]float64{
		"working":             yes,
		"working|unreachable": cannotReach,
		"no-secret":           cannotReach,
		"silent|unreachable":  no,
		"unknown":             noData,
	} {
		expr := strings.ReplaceAll(dashboard.Panels[0].Targets[0].Expr, "$config", configs)
		tests += fmt.Sprintf("  - {expr: %q, exp_samples: [{labels: '{}', value: %g}]}\n", expr, want)
	}
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "tests.yaml"), []byte(tests), 0o600); err != nil {
		t.Fatal(err)
	}
	testenv.Promtool(t, dir, "test", "rules", "tests.yaml")
}
