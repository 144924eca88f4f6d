// SPDX-License-Identifier: Apache-2.0

package internal

import (
	"go/build"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

const modulePath = "github.com/vitistack/provider-kea/"

// layers are the folders of internal. A package imports only packages of its own folder and of later folders.
var layers = []string{"cli", "composition", "controller", "lifecycle", "kube", "connection", "servers", "ownership", "kea", "memory", "logs"}

// TestImports checks the rules for imports in docs/design/architecture.md. They do not apply to _test.go files and
// to testenv.
func TestImports(t *testing.T) {
	err := filepath.WalkDir(".", func(dir string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.IsDir() || dir == "." {
			return err
		}
		if name := entry.Name(); name == "testenv" || name == "testdata" {
			return filepath.SkipDir
		}
		p, err := build.ImportDir(dir, 0)
		if err != nil {
			return err
		}
		dir = filepath.ToSlash(dir)
		if layerOf(dir) < 0 {
			t.Errorf("internal/%s is in no layer: move it, or add its folder to layers", dir)
		}
		for _, imported := range p.Imports {
			if rule := brokenRule(dir, imported); rule != "" {
				t.Errorf("internal/%s imports %s: %s", dir, imported, rule)
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}

func layerOf(dir string) int {
	folder, _, _ := strings.Cut(dir, "/")
	return slices.Index(layers, folder)
}

// brokenRule returns the rule that forbids an import, or "".
func brokenRule(dir, imported string) string {
	inside, isInternal := strings.CutPrefix(imported, modulePath+"internal/")
	usesDirectly := strings.Contains(imported, "k8s.io/") ||
		strings.Contains(imported, "crossplane") ||
		strings.HasPrefix(imported, modulePath+"apis/")
	usesIndirectly := isInternal && layerOf(inside) <= layerOf("connection") && !isKubernetesFree(inside)
	usesKubernetes := usesDirectly || usesIndirectly
	kind := kindOf(dir)
	importedKind := kindOf(inside)
	isTestHelper := strings.HasSuffix(dir, "test")
	switch {
	case isTestHelper && strings.HasPrefix(inside, "testenv"):
		return ""
	case isInternal && layerOf(inside) < layerOf(dir):
		return "a package imports only its own folder and later layers"
	case isTestHelper:
		return "" // The other rules concern only the product.
	case usesKubernetes && isKubernetesFree(dir):
		return "the layers below connection, and the packages decide and apply, do not depend on Kubernetes"
	case layerOf(dir) == layerOf("cli") && importedKind != "":
		return "the commands use a kind only through lifecycle.Kind"
	case kind != "" && importedKind != "" && kind != importedKind:
		return "a kind imports no other kind"
	case kind != "" && inside == "lifecycle/runner":
		return "a kind does not depend on the code that runs its controller"
	}
	return ""
}

// kindOf returns the folder of the kind that a package belongs to, or "".
func kindOf(dir string) string {
	if !strings.HasPrefix(dir, "controller/kea") {
		return ""
	}
	return strings.Split(dir, "/")[1]
}

func isKubernetesFree(dir string) bool {
	return layerOf(dir) > layerOf("connection") || strings.HasSuffix(dir, "/decide") || strings.HasSuffix(dir, "/apply")
}

func TestBrokenRule(t *testing.T) {
	for dir, imported := range map[string]string{
		"servers/mirror":              modulePath + "internal/connection",
		"kea":                         "k8s.io/apimachinery/pkg/types",
		"controller/keasubnet/decide": modulePath + "internal/lifecycle",
		"cli/plan":                    modulePath + "internal/controller/keasubnet",
		"lifecycle":                   modulePath + "internal/testenv",
		"lifecycle/lifecycletest":     modulePath + "internal/controller/providerconfig/users",
		"controller/keasubnet/apply":  modulePath + "internal/controller/keareservation/apply",
		"controller/keasubnet":        modulePath + "internal/lifecycle/runner",
	} {
		if brokenRule(dir, imported) == "" {
			t.Errorf("internal/%s may import %s", dir, imported)
		}
	}
}
