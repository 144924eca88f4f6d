// SPDX-License-Identifier: Apache-2.0

package targets

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/vitistack/provider-kea/internal/testenv"
)

func TestHelp(t *testing.T) {
	testenv.SkipUnlessAllTests(t)
	shell{}.succeeds(t, "make", "\nRun locally\n", "\n  kea-up ", "\n  deploy ", "\n  e2e ", "\n  go-security-scan ")
	shell{}.succeeds(t, "make -n gosec", "--enable-only gosec")
	shell{}.succeeds(t, "make -n run", "go build")
}

// TestKubernetesSources checks the order of hack/kubernetes' sources, with stubs in place of micromamba and of the
// compiled programs.
func TestKubernetesSources(t *testing.T) {
	testenv.SkipUnlessAllTests(t)
	const installs = `while [ "$1" != --prefix ]; do shift; done
		mkdir -p "$2/bin"
		for name in kube-apiserver kube-controller-manager kubectl; do printf '#!/bin/sh\necho conda-forge\n' >"$2/bin/$name"; done
		chmod +x "$2"/bin/*`
	for name, tc := range map[string]struct {
		micromamba string
		variables  []string
		want       string
		calls      int
	}{
		"Installs": {micromamba: installs, want: "conda-forge", calls: 1},
		"Fails":    {micromamba: "exit 1", want: "compiled", calls: 1},
		"Disabled": {micromamba: installs, variables: []string{"MICROMAMBA="}, want: "compiled"},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			version := strings.TrimSpace(shell{}.succeeds(t, `awk '$2 == "k8s.io/kubernetes" {print $3}' hack/tools/kubernetes/go.mod`))
			for _, program := range []string{"kube-apiserver", "kube-controller-manager", "kubectl"} {
				writeScript(t, filepath.Join(dir, "cache", "kubernetes", version, "built", program), "echo compiled")
			}
			writeScript(t, filepath.Join(dir, "assets", "etcd"), "echo given")
			writeScript(t, filepath.Join(dir, "path", "micromamba"), `echo "$*" >>"$CALLS"`+"\n"+tc.micromamba)
			sh := shell{
				"PROVIDER_KEA_CACHE=" + dir + "/cache", "KUBEBUILDER_ASSETS=" + dir + "/assets", "CALLS=" + dir + "/calls",
				"MICROMAMBA=micromamba", "PATH=" + dir + "/path:" + os.Getenv("PATH"),
			}.with(tc.variables...)

			for range 2 {
				sh.prints(t, `bin=$(hack/kubernetes bin); "$bin/kube-apiserver"; "$bin/kubectl"; "$bin/etcd"`, tc.want, tc.want, "given")
			}
			calls := sh.succeeds(t, `touch "$CALLS"; cat "$CALLS"`)
			if got := strings.Count(calls, "--override-channels -c conda-forge kubernetes-server=1."); got != tc.calls {
				t.Errorf("want %d calls of micromamba with a pinned version from conda-forge, got:\n%s", tc.calls, calls)
			}
		})
	}
}

func writeScript(t *testing.T, file, body string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(file), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(file, []byte("#!/bin/sh\n"+body+"\n"), 0o700); err != nil {
		t.Fatal(err)
	}
}
