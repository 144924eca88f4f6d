// SPDX-License-Identifier: Apache-2.0

package targets

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/vitistack/provider-kea/internal/testenv"
)

var (
	codeBlock = regexp.MustCompile("(?ms)^```([^\n]*)\n(.*?)^```$")
	// age matches the last column of kubectl get, which differs between runs.
	age = regexp.MustCompile(`(?m) +(\d+[ms])+$`)
	gap = regexp.MustCompile(` +`)
)

// oldestKubernetes is a release of the oldest minor version that docs/install.md supports.
const oldestKubernetes = "1.31.4"

// stopServers cleans up after a failed step. It also prints the provider's log.
const stopServers = `trap 'cat "$STATE_DIR/provider.log" || true; kill $(jobs -p) || true; hack/kea down; hack/kubernetes down' EXIT
`

// withKubectl finds the README's reservation with field selectors, and with the program as a plugin of kubectl.
const withKubectl = `
for field in {spec.forProvider,status.atProvider}.{ipAddress=10.123.0.10,hwAddress=00:02:12:34:56:7d,subnet=10.123.0.0/24}; do
  kubectl get keareservations -A --field-selector "$field" | grep web1
done
kubectl get keareservations -A --field-selector status.atProvider.ipAddress=10.123.0.11 2>&1 | grep 'No resources'
kubectl get keareservation6s,keasubnets,keasubnet6s -A --field-selector status.atProvider.subnet=10.123.0.0/24
ln -s "$STATE_DIR/provider" "$TMPDIR/kubectl-kea"
(
  unset "${!KEA_@}"
  PATH=$TMPDIR:$PATH
  answer=$(kubectl kea explain 10.123.0.10 --context "$(kubectl config current-context)" 2>&1)
  grep 'Using ClusterProviderConfig/default' <<<"$answer"
  grep 'KeaReservation default/web1' <<<"$answer"
  { kubectl kea explain 10.123.0.10 --context other 2>&1 || true; } | grep 'context "other" does not exist'
)
`

// TestTutorial runs the commands of docs/tutorial.md in one shell, and compares the output with the
// page. Before the last step stops the servers, it also runs the README's example. The API server and
// kubectl have the oldest supported version, if that version can be downloaded.
func TestTutorial(t *testing.T) {
	testenv.SkipUnlessAllTests(t)
	t.Parallel()
	steps := blocks(t, "docs/tutorial.md", "sh")
	outputs := blocks(t, "docs/tutorial.md", "text")
	last := len(steps) - 1

	// The reader replaces the URL, the password and the subnet. The cluster has no Crossplane.
	example := strings.NewReplacer(
		"http://kea1.example.com:8000", "$URL",
		"=PASSWORD", "=demo",
		"crossplane-system", "kube-public",
		"10.64.3.", "10.123.0.",
	).Replace(blocks(t, "README.md", "sh example")[0])
	example += `hack/kea boot 00:02:12:34:56:7d | grep 'ACK 10.123.0.10$'` + "\n" + withKubectl

	port := freePort(t)
	dir := t.TempDir()
	sh := shell{"STATE_DIR=" + dir, "TMPDIR=" + dir, "KUBECACHEDIR=" + dir, "PORT=" + port, "KUBERNETES_RELEASE=" + oldestKubernetes}
	out := sh.succeeds(t, stopServers+strings.Join(steps[:last], "")+example+steps[last]+"trap - EXIT")

	rest := normalize(out)
	for _, want := range outputs {
		var found bool
		_, rest, found = strings.Cut(rest, normalize(want))
		if !found {
			t.Fatalf("the tutorial shows this output:\n%s\nbut its commands printed:\n%s", want, out)
		}
	}
}

// TestDemo checks that the demo prints the lines that the README shows.
func TestDemo(t *testing.T) {
	testenv.SkipUnlessAllTests(t)
	t.Parallel()
	dir := t.TempDir()
	port := freePort(t)
	out := shell{"DEMO_ONCE=1", "KUBECACHEDIR=" + dir, "PORT=" + port, "DIR=" + dir}.succeeds(t, `make OUTPUT="$DIR" demo`)
	expectTexts(t, "make demo", out, []string{"WARNING  restart", " 1 warning,"})
	_, shown, _ := strings.Cut(blocks(t, "README.md", "console")[0], "...\n")
	shown, _, _ = strings.Cut(shown, "\n$ ")
	withoutBold := strings.NewReplacer("\033[1m", "", "\033[0m", "").Replace(out)
	if shown == "" || !strings.Contains(normalize(withoutBold), normalize(shown)) {
		t.Errorf("the README shows this output:\n%s\nbut the demo printed:\n%s", shown, out)
	}
}

// blocks returns the content of a page's code blocks that have the given info string.
func blocks(t *testing.T, page, info string) []string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(testenv.Root(), page))
	if err != nil {
		t.Fatal(err)
	}
	var out []string
	for _, block := range codeBlock.FindAllStringSubmatch(string(text), -1) {
		if block[1] == info {
			out = append(out, block[2])
		}
	}
	if len(out) == 0 {
		t.Fatalf("%s has no code block %q", page, info)
	}
	return out
}

// normalize removes ages and column widths from the output of kubectl.
func normalize(output string) string {
	return gap.ReplaceAllString(age.ReplaceAllString(output, ""), " ")
}
