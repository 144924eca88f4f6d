// SPDX-License-Identifier: Apache-2.0

package main

import (
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/vitistack/provider-kea/internal/testenv"
)

// TestCommandLines runs the program from a shell, in a directory with manifests and a sparse file of 2 GiB.
func TestCommandLines(t *testing.T) {
	t.Parallel()
	program, err := testenv.BuildProvider(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	subnet := testenv.DefaultSubnet()
	subnet.Extra = object{
		"relay":       object{"ip-addresses": []string{"192.0.2.1"}},
		"option-data": []object{{"name": "domain-name", "data": "a.test, b.test"}},
	}
	server := startServing(t, testenv.KeaOptions{Subnets: []testenv.Subnet{subnet}})
	const setup = `
ln -s "$PROGRAM" provider; ln -s "$PROGRAM" kubectl-kea
dd if=/dev/null of=huge bs=1048576 seek=2048 2>/dev/null
resource() { printf '# comment\napiVersion: kea.crossplane.io/v1alpha1\nkind: %s\nmetadata: {name: a}\nspec: {forProvider: {%s}}\n' "$@"; }
host() { resource KeaReservation "subnet: 10.123.0.0/24, hwAddress: '02:00:00:00:00:01', $1"; }
plan() { ./provider plan --kea-url "$URL" -f "${1:--}"; }
`
	const tooLarge, ntp = "is larger than 16 MiB", "optionData: [{name: ntp-servers, data: time.example}]"
	for name, tc := range map[string]struct{ line, want string }{
		"CarriageReturns":    {`{ host; echo ---; host; } | tr '\n' '\r' | plan`, "convert the line ends to LF"},
		"OneDocumentWithCR":  {`host | tr '\n' '\r' | plan`, "1 waiting"},
		"Kustomization":      {`host >a.yaml; echo 'resources: [a.yaml]' >kustomization.yaml; plan .`, "1 waiting"},
		"PrefixLength":       {`host 'ipAddress: 10.123.0.21/24' | plan`, "omit the suffix, such as /24"},
		"HostnameAsAddress":  {`host 'ipAddress: 10.123.0.21, ` + ntp + `' | plan`, `Kea refuses "time.example"`},
		"HostnameInSubnet":   {`resource KeaSubnet 'subnet: 10.9.0.0/24, ` + ntp + `' | plan`, `Kea refuses "time.example"`},
		"RelayOfOtherSubnet": {`resource KeaSubnet 'subnet: 10.9.0.0/24, relay: {ipAddresses: [192.0.2.1]}' | plan | grep warning`, "192.0.2.1"},
		"TwoDomains":         {`./provider import --kea-url "$URL"`, "data: a.test\n"},
		"LeasesUnmanaged":    {`./provider import --leases --kea-url "$URL"`, "add --manage"},
		"HugePassword":       {`./provider doctor --kea-url "$URL" --username u --password-file huge`, tooLarge},
		"EndlessPassword":    {`./provider doctor --kea-url "$URL" --username u --password-file /dev/zero`, tooLarge},
		"HugeCA":             {`./provider doctor --kea-url "${URL/http/https}" --ca-file huge`, tooLarge},
		"TLSWithoutScheme":   {`KEA_TLS_ENABLED=true ./provider doctor --kea-url "${URL#http://}"`, "plain HTTP on a URL with https"},
		"HugeKey":            {`./provider doctor --kea-url "${URL/http/https}" --cert-file /dev/null --key-file huge`, tooLarge},
		"HugeDotEnv":         {`mv huge .env; ./provider start`, tooLarge},
		"HugeKubeconfig":     {`./provider doctor --kubeconfig huge`, tooLarge},
		"Completion":         {`eval "$(./provider completion bash | grep source)"; complete -p provider`, "complete -o"},
		"PluginCompletion":   {`./kubectl-kea completion -c bash`, " kubectl-kea\n"},
		"PluginAlone":        {`./kubectl-kea`, "Usage: kubectl kea <command>"},
	} {
		t.Run(name, func(t *testing.T) {
			cmd := exec.Command("bash", "-c", setup+tc.line)
			cmd.Dir = t.TempDir()
			cmd.Env = []string{"PATH=" + os.Getenv("PATH"), "HOME=" + cmd.Dir, "PROGRAM=" + program, "URL=" + server.URL}
			if out, _ := cmd.CombinedOutput(); !strings.Contains(string(out), tc.want) {
				t.Errorf("want %q, got:\n%s", tc.want, out)
			}
		})
	}
}
