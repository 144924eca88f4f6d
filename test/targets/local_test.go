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
	for line := range strings.SplitSeq(shell{}.succeeds(t, "make help"), "\n") {
		if len(line) > 120 {
			t.Errorf("this line of make help is longer than 120 columns:\n%s", line)
		}
	}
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

func TestKeaSources(t *testing.T) {
	testenv.SkipUnlessAllTests(t)
	installed := t.TempDir()
	cache := t.TempDir()
	sh := shell{"PROVIDER_KEA_CACHE=" + cache, "KEA_IMAGE=", "USE_INSTALLED_KEA=", "PATH=" + installed + ":" + os.Getenv("PATH")}
	writeScript(t, filepath.Join(cache, "kea", "trixie-3", "done"), "")
	writeScript(t, filepath.Join(installed, "kea-dhcp4"), "echo 3.0.0")
	sh.succeeds(t, "hack/kea bin", cache)
	sh = sh.with("USE_INSTALLED_KEA=1")
	sh.prints(t, "hack/kea bin", installed)

	// Without a usable Kea, make builds nothing, and prints the README's command.
	writeScript(t, filepath.Join(installed, "kea-dhcp4"), "echo 2.6.0")
	writeScript(t, filepath.Join(installed, "go"), "echo go was called >&2; exit 1")
	inREADME := sh.succeeds(t, "grep -A 1 '^docker run' README.md")
	for _, target := range []string{"demo", "test"} {
		if out := sh.fails(t, "make "+target, inREADME); strings.Contains(out, "go was called") {
			t.Errorf("make %s has started a build:\n%s", target, out)
		}
	}
}

func TestContainerImage(t *testing.T) {
	image := shell{}.succeeds(t, `awk -F '[ .]' '$1 == "go" {printf "golang:%s.%s-trixie", $2, $3}' go.mod`)
	shell{}.succeeds(t, "cat README.md", image)
	shell{}.succeeds(t, "cat .devcontainer/devcontainer.json", image)
}

// TestBuildInForeignCheckout makes git refuse the repository, and resets any GOFLAGS that would hide the refusal.
func TestBuildInForeignCheckout(t *testing.T) {
	testenv.SkipUnlessAllTests(t)
	dir := t.TempDir()
	writeScript(t, filepath.Join(dir, "git"), "echo 'fatal: detected dubious ownership' >&2; exit 128")
	shell{"GOFLAGS=-buildvcs=auto", "PATH=" + dir + ":" + os.Getenv("PATH")}.succeeds(t, "make build OUTPUT="+dir)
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
