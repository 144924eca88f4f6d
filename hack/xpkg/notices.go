// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"strings"
)

// licenses returns the files that accompany the program in the archives and the image.
func licenses(ctx context.Context, tree, goos string) ([]archivedFile, error) {
	own, err := os.ReadFile(filepath.Join(tree, "LICENSE")) //nolint:gosec // The Makefile names the tree.
	if err != nil {
		return nil, err
	}
	others, err := notices(ctx, tree, goos)
	return []archivedFile{{"LICENSE", 0o644, own}, {"THIRD_PARTY_NOTICES", 0o644, others}}, err
}

var licenseFile = regexp.MustCompile(`(?i)^((UN)?LICEN[CS]E|COPYING|NOTICE|PATENTS)`)

// notices returns the license files of the packages that the provider links on an operating system, and of their
// parent directories up to each module's root.
func notices(ctx context.Context, tree, goos string) ([]byte, error) {
	cmd := exec.CommandContext(ctx, "go", "list", "-buildvcs=false", "-deps", "-f",
		`{{with .Module}}{{if not .Main}}{{.Path}} {{.Version}} {{$.ImportPath}} {{.Dir}}{{end}}{{end}}`, "./cmd/provider")
	cmd.Dir = tree
	cmd.Env = append(os.Environ(), "GOOS="+goos, "GOARCH=amd64", "GOFLAGS=", "CGO_ENABLED=0")
	cmd.Stderr = os.Stderr
	packages, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("cannot list the linked modules: %w", err)
	}
	out := bytes.NewBufferString("provider-kea contains the following modules, and the Go standard library, which has the license of golang.org/x/sys.\n")
	read := map[string]bool{}
	licensed := map[string]bool{}
	for line := range strings.Lines(string(packages)) {
		fields := strings.SplitN(strings.TrimSpace(line), " ", 4)
		module := fields[0]
		version := fields[1]
		importPath := fields[2]
		root := fields[3]
		packageDir := path.Clean("." + strings.TrimPrefix(importPath, module))
		for dir := packageDir; !read[module+" "+dir]; dir = path.Dir(dir) {
			read[module+" "+dir] = true
			entries, err := os.ReadDir(filepath.Join(root, dir))
			if err != nil {
				return nil, err
			}
			for _, e := range entries {
				if e.IsDir() || !licenseFile.MatchString(e.Name()) || path.Ext(e.Name()) == ".go" {
					continue
				}
				text, err := os.ReadFile(filepath.Join(root, dir, e.Name())) //nolint:gosec // The file is in Go's module cache.
				if err != nil {
					return nil, err
				}
				licensed[module] = true
				fmt.Fprintf(out, "\n==> %s %s: %s\n\n%s", module, version, path.Join(dir, e.Name()), text)
			}
		}
		if !licensed[module] {
			return nil, fmt.Errorf("module %s has no license file: replace the module, or add the file's name to licenseFile", module)
		}
	}
	return out.Bytes(), nil
}
