// SPDX-License-Identifier: Apache-2.0

package internal

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

var (
	docLink       = regexp.MustCompile(`(?:^|[\s(])\[((?:[a-z]\w*\.)?[A-Z]\w*(?:\.\w+)?)\]`)
	qualifiedName = regexp.MustCompile(`(?:^|[^\w.])(([a-z]+)\.[A-Z]\w*)`)
	fileName      = regexp.MustCompile(`\w+\.go\b`)
)

// TestComments checks that the doc links, the names from other internal packages and the files in comments exist.
func TestComments(t *testing.T) {
	sources := map[string]*ast.File{}
	packages := map[string]bool{}
	exists := map[string]bool{}
	err := filepath.WalkDir(".", func(path string, entry fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(path) != ".go" {
			return err
		}
		f, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.ParseComments|parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		sources[path] = f
		packages[f.Name.Name] = true
		exists[entry.Name()] = true
		for _, name := range declaredIn(f) {
			exists[f.Name.Name+"."+name] = true
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	for path, f := range sources {
		for _, comment := range f.Comments {
			if strings.HasSuffix(path, "_test.go") {
				break // The comments of test scripts use brackets for optional arguments.
			}
			text := comment.Text()
			names := fileName.FindAllString(text, -1)
			for _, m := range docLink.FindAllStringSubmatch(text, -1) {
				names = append(names, m[1])
			}
			for _, m := range qualifiedName.FindAllStringSubmatch(text, -1) {
				if packages[m[2]] {
					names = append(names, m[1])
				}
			}
			for _, name := range names {
				if !exists[name] && !exists[f.Name.Name+"."+name] {
					t.Errorf("a comment in internal/%s names %s, which does not exist in internal", path, name)
				}
			}
		}
	}
}

// declaredIn returns the top-level names of a file, and its methods and fields as Type.Name.
func declaredIn(f *ast.File) (out []string) {
	var typeName string
	ast.Inspect(f, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.FuncDecl:
			name := n.Name.Name
			if n.Recv != nil {
				name = strings.TrimPrefix(types.ExprString(n.Recv.List[0].Type), "*") + "." + name
			}
			out = append(out, name)
		case *ast.ValueSpec:
			for _, name := range n.Names {
				out = append(out, name.Name)
			}
		case *ast.Field:
			for _, name := range n.Names {
				out = append(out, typeName+"."+name.Name)
			}
		case *ast.TypeSpec:
			typeName = n.Name.Name
			out = append(out, typeName)
			return true
		default:
			return true
		}
		return false
	})
	return out
}
