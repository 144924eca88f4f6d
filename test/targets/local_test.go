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
	version := shell{}.succeeds(t, `awk -F '[ .]' '$1 == "go" {printf "%s.%s", $2, $3}' go.mod`)
	image := "golang:" + version + "-trixie"
	minimum := shell{}.succeeds(t, `awk '$1 == "go" {printf "%s", $2}' go.mod`)
	shell{}.succeeds(t, "cat README.md", image, "Go "+strings.TrimSuffix(minimum, ".0")+" or newer")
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
