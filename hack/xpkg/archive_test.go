// SPDX-License-Identifier: Apache-2.0

package main

import (
	"archive/zip"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

func TestArchives(t *testing.T) {
	dir := t.TempDir()
	const script = "#!/bin/sh\necho runs\n"
	program := filepath.Join(dir, "program")
	tarball := filepath.Join(dir, "a.tar.gz")
	zipped := filepath.Join(dir, "a.zip")
	if err := os.WriteFile(program, []byte(script), 0o600); err != nil {
		t.Fatal(err)
	}
	for goos, archive := range map[string]string{"linux": tarball, "windows": zipped} {
		if err := run(t.Context(), io.Discard, []string{"archive", "../..", goos, program, archive}); err != nil {
			t.Fatal(err)
		}
	}
	cmd := exec.Command("sh", "-c", "tar -xzf a.tar.gz && test -s LICENSE && grep -q '^==> k8s.io/client-go .*LICENSE' THIRD_PARTY_NOTICES && ./provider-kea")
	cmd.Dir = dir
	if out, err := cmd.CombinedOutput(); string(out) != "runs\n" {
		t.Errorf("the unpacked program does not run: %v\n%s", err, out)
	}
	files, err := zip.OpenReader(zipped)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = files.Close() }()
	if got, err := fs.ReadFile(files, "provider-kea.exe"); string(got) != script {
		t.Errorf("provider-kea.exe contains %q: %v", got, err)
	}
}
