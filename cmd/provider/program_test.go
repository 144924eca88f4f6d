// SPDX-License-Identifier: Apache-2.0

package main

import (
	"cmp"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/vitistack/provider-kea/internal/testenv"
)

// TestProgramOutput runs the program without a cluster. Each case must print exactly one line.
func TestProgramOutput(t *testing.T) {
	program, err := testenv.BuildProvider(t.TempDir(), false)
	if err != nil {
		t.Fatal(err)
	}
	const noCluster = "cannot find a cluster: set --kubeconfig or KUBECONFIG"
	cases := map[string]struct {
		args, env, dotEnv string
		want              string
		succeeds          bool
		// status is the exit status of a failure. 0 means 1.
		status int
	}{
		"VersionFlag":        {args: "--version", want: "provider-kea dev go", succeeds: true},
		"VersionCommand":     {args: "version", want: "provider-kea dev go", succeeds: true},
		"NoKubeconfig":       {want: noCluster},
		"NoKubeconfigOrphan": {args: "orphans", want: noCluster},
		"MissingVariable":    {env: "KUBECONFIG=missing.yaml", want: noCluster},
		"MissingFlag":        {args: "--kubeconfig missing.yaml", want: "missing.yaml: no such file"},
		"OperatorFlags":      {args: "--leader-elect --metrics-secure=false --enable-http2 --zap-devel --webhook-cert-path=/certs", want: noCluster},
		"EmptyVariables":     {env: "MAX_CONCURRENT_RECONCILES= LOG_LEVEL= KEA_URL= KEA_PORT=", want: noCluster},
		"InvalidLevel":       {args: "--log-level=loud", want: `LOG_LEVEL or --log-level is "loud"`},
		"NegativeWorkers":    {env: "MAX_CONCURRENT_RECONCILES=-3", want: "MAX_CONCURRENT_RECONCILES or --max-concurrent-reconciles is -3"},
		"ZeroInterval":       {args: "--poll-state-metric=0", want: "POLL_STATE_METRIC or --poll-state-metric is 0s, but must be at least 100ms"},
		"InvalidTimeout":     {env: "KEA_URL=http://kea KEA_TIMEOUT_SECONDS=soon", want: `KEA_TIMEOUT_SECONDS is "soon"`},
		"MissingCAFile":      {env: "KEA_URL=https://kea KEA_TLS_ENABLED=true KEA_TLS_CA_FILE=ca.crt", want: `KEA_TLS_CA_FILE "ca.crt"`},
		"DotEnv":             {dotEnv: "\uFEFFKEA_URL=http://kea\r\n# port\r\nKEA_PORT=none\r\n", want: `KEA_PORT is "none"`},
		"DotEnvOverridden":   {dotEnv: "KEA_URL=http://kea\nKEA_PORT=none\n", env: "KEA_PORT=8000", want: noCluster},
		"DoctorUnknownFlag":  {args: "doctor --password=s3cret", want: "unknown flag --password", status: 2},
		"DoctorArgument":     {args: "doctor kea1", want: "name a server with --kea-url", status: 2},
		"PlanArgument":       {args: "plan a.yaml", want: "name a file with -f", status: 2},
		"DoctorFormat":       {args: "doctor -o xml", want: "--output must be one of", status: 2},
		"DoctorNoServer":     {args: "doctor", want: "no Kea server is selected", status: 2},
		"DoctorNoCluster":    {args: "doctor --provider-config ClusterProviderConfig/default", want: noCluster, status: 2},
		"DoctorDotEnv":       {args: "doctor", dotEnv: `KEA_BASIC_AUTH_PASSWORD="s3cret`, want: "cannot parse the file .env", status: 2},
		"DotEnvInvalid":      {dotEnv: `KEA_BASIC_AUTH_PASSWORD="s3cret`, want: "cannot parse the file .env"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			cmd := exec.Command(program, strings.Fields(tc.args)...)
			cmd.Dir = t.TempDir()
			cmd.Env = append(strings.Fields(tc.env), "HOME="+cmd.Dir)
			if tc.dotEnv != "" {
				if err := os.WriteFile(filepath.Join(cmd.Dir, dotEnvFile), []byte(tc.dotEnv), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			raw, err := cmd.CombinedOutput()
			out := string(raw)
			if status := cmd.ProcessState.ExitCode(); !tc.succeeds && status != cmp.Or(tc.status, 1) {
				t.Errorf("the exit status is %d, want %d", status, cmp.Or(tc.status, 1))
			}
			if (err == nil) != tc.succeeds || !strings.Contains(out, tc.want) || strings.Count(out, "\n") != 1 || strings.Contains(out, "s3cret") {
				t.Errorf("want one line with %q, got the result %v and the output:\n%s", tc.want, err, out)
			}
		})
	}
}
