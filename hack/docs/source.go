// SPDX-License-Identifier: Apache-2.0

package main

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/controller"
)

// A source contains everything that the tables are generated from.
type source struct {
	// schemas are the schemas of the CRDs, by kind.
	schemas map[string]schema
	// commands are the struct types of the packages main and cli, by name.
	commands map[string]*ast.StructType
	// constants are the groups of constants in all packages.
	constants []*ast.GenDecl
	// calls are the function calls in all packages, some of which define metrics.
	calls []*ast.CallExpr
}

func readSource(root string) (*source, error) {
	schemas, err := readSchemas(filepath.Join(root, "package", "crds"))
	if err != nil {
		return nil, err
	}
	s := &source{schemas: schemas, commands: map[string]*ast.StructType{}}
	for _, dir := range []string{"apis", "cmd", "internal"} {
		err := filepath.WalkDir(filepath.Join(root, dir), func(path string, _ fs.DirEntry, err error) error {
			if err != nil || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
				return err
			}
			f, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.ParseComments|parser.SkipObjectResolution)
			if err == nil {
				s.add(f)
			}
			return err
		})
		if err != nil {
			return nil, err
		}
	}
	return s, nil
}

func (s *source) add(f *ast.File) {
	definesCommands := f.Name.Name == "main" || f.Name.Name == "cli"
	for node := range ast.Preorder(f) {
		switch node := node.(type) {
		case *ast.GenDecl:
			if node.Tok == token.CONST {
				s.constants = append(s.constants, node)
			}
		case *ast.TypeSpec:
			if fields, ok := node.Type.(*ast.StructType); ok && definesCommands {
				s.commands[node.Name.Name] = fields
			}
		case *ast.CallExpr:
			s.calls = append(s.calls, node)
		}
	}
}

// stringOf evaluates a string literal, the name of a string constant, or a concatenation of these. It
// returns "" for any other expression.
func (s *source) stringOf(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.BasicLit:
		value, _ := strconv.Unquote(e.Value)
		return value
	case *ast.BinaryExpr:
		return s.stringOf(e.X) + s.stringOf(e.Y)
	case *ast.Ident:
		for _, group := range s.constants {
			for _, c := range constantsOf(group) {
				if i := slices.IndexFunc(c.Names, func(n *ast.Ident) bool { return n.Name == e.Name }); i >= 0 {
					return s.stringOf(c.Values[i])
				}
			}
		}
	}
	return ""
}

// constantsOf returns the constants of a group that have an explicit value.
func constantsOf(group *ast.GenDecl) []*ast.ValueSpec {
	var out []*ast.ValueSpec
	for _, spec := range group.Specs {
		if c, ok := spec.(*ast.ValueSpec); ok && len(c.Values) == len(c.Names) {
			out = append(out, c)
		}
	}
	return out
}

var wordBoundary = regexp.MustCompile(`([a-z0-9])([A-Z])`)

// sharedFlags are the groups of flags that most commands embed, and that have their own tables.
var sharedFlags = []string{"DialFlags", "loginFlags"}

// flags returns a row for each visible flag of a command: its name, variable, default and help.
func (s *source) flags(command string) table {
	if s.commands[command] == nil {
		return nil
	}
	var out table
	for _, f := range s.commands[command].Fields.List {
		if f.Tag == nil {
			continue
		}
		tag := reflect.StructTag(s.stringOf(f.Tag))
		if _, embedded := tag.Lookup("embed"); embedded {
			if group := strings.TrimPrefix(types.ExprString(f.Type), "cli."); !slices.Contains(sharedFlags, group) {
				out = append(out, s.flags(group)...)
			}
			continue
		}
		if _, hidden := tag.Lookup("hidden"); hidden || len(f.Names) == 0 {
			continue
		}
		name := cmp.Or(tag.Get("name"), strings.ToLower(wordBoundary.ReplaceAllString(f.Names[0].Name, "$1-$2")))
		out = append(out, []string{
			code("--" + name),
			code(strings.Split(tag.Get("env"), ",")...),
			code(tag.Get("default")),
			prose(tag.Get("help")),
		})
	}
	return out
}

// reasons returns the table of the constant groups whose comment starts with "Reasons of" and the
// subject. The first sentence of a constant's comment is the meaning, and the rest is the remedy.
func (s *source) reasons(subject string) (table, error) {
	out := table{{"Reason", "Meaning", "What to do"}}
	for _, group := range s.constants {
		if !strings.HasPrefix(prose(group.Doc.Text()), "Reasons of "+subject) {
			continue
		}
		for _, c := range constantsOf(group) {
			_, comment, found := strings.Cut(prose(c.Doc.Text()), " means that ")
			if !found {
				return nil, fmt.Errorf(`the comment of %[1]s must have the form "%[1]s means that MEANING. REMEDY."`, c.Names[0])
			}
			meaning, remedy, _ := strings.Cut(comment, ". ")
			out = append(out, []string{code(s.stringOf(c.Values[0])), sentence(meaning), remedy})
		}
	}
	return out, nil
}

var plainWord = regexp.MustCompile(`^[a-z]+[ ,]`)

// sentence turns a clause into a sentence. A name such as spec.servers keeps its case.
func sentence(clause string) string {
	clause = strings.ReplaceAll(clause, ", or that ", ", or ") // continues "means that"
	if plainWord.MatchString(clause) {
		clause = strings.ToUpper(clause[:1]) + clause[1:]
	}
	return strings.TrimSuffix(clause, ".") + "."
}

// metrics returns the table of the metrics whose name has a prefix. It recognizes calls of the forms
// NewDesc(name, help, labels, ...) and NewGaugeVec(GaugeOpts{Name: name, Help: help}, labels). It adds the
// metric of each kind's conditions.
func (s *source) metrics(prefix string) table {
	var rows table
	for _, call := range s.calls {
		var name, help string
		var labels []string
		for i, arg := range call.Args {
			literal, ok := arg.(*ast.CompositeLit)
			if !ok {
				if f, ok := call.Fun.(*ast.SelectorExpr); ok && f.Sel.Name == "NewDesc" && i == 1 {
					name = s.stringOf(call.Args[0])
					help = s.stringOf(arg)
				}
				continue
			}
			for _, element := range literal.Elts {
				pair, ok := element.(*ast.KeyValueExpr)
				if !ok {
					labels = append(labels, s.stringOf(element))
					continue
				}
				switch fmt.Sprint(pair.Key) {
				case "Name":
					name = s.stringOf(pair.Value)
				case "Help":
					help = s.stringOf(pair.Value)
				}
			}
		}
		if strings.HasPrefix(name, prefix) {
			rows = append(rows, []string{code(name), code(labels...), prose(help)})
		}
	}
	for _, k := range controller.Kinds {
		name, help, labels := connection.ConditionsMetric(k.Info().Name)
		if strings.HasPrefix(name, prefix) {
			rows = append(rows, []string{code(name), code(labels...), prose(help)})
		}
	}
	slices.SortFunc(rows, slices.Compare)
	return append(table{{"Metric", "Labels", "Description"}}, rows...)
}
