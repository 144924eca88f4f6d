// SPDX-License-Identifier: Apache-2.0

package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"log"
	"path/filepath"
	"reflect"
	"regexp"
	"strconv"
	"strings"

	"github.com/vitistack/provider-kea/internal/reservation"
)

// sources are the folders whose types and constants the documentation has.
var sources = []string{
	"apis/v1alpha1", "cmd/provider", "internal/controller/keareservation", "internal/controller/networkconfiguration", "internal/controller/networknamespace", "internal/controller/providerconfig", "internal/lifecycle", "internal/vitistack",
}

// A source has the types and the groups of constants of the code, with their comments.
type source struct {
	types     map[string]*ast.StructType
	constants []*ast.GenDecl
}

func readSource(root string) (*source, error) {
	s := &source{types: map[string]*ast.StructType{}}
	for _, dir := range sources {
		files, err := filepath.Glob(filepath.Join(root, dir, "*.go"))
		if err != nil {
			return nil, err
		}
		for _, file := range files {
			if strings.HasSuffix(file, "_test.go") {
				continue
			}
			f, err := parser.ParseFile(token.NewFileSet(), file, nil, parser.ParseComments|parser.SkipObjectResolution)
			if err != nil {
				return nil, err
			}
			s.add(f)
		}
	}
	return s, nil
}

func (s *source) add(f *ast.File) {
	for _, d := range f.Decls {
		decl, ok := d.(*ast.GenDecl)
		if !ok {
			continue
		}
		if decl.Tok == token.CONST {
			s.constants = append(s.constants, decl)
		}
		for _, spec := range decl.Specs {
			if t, ok := spec.(*ast.TypeSpec); ok {
				if fields, ok := t.Type.(*ast.StructType); ok {
					s.types[t.Name.Name] = fields
				}
			}
		}
	}
}

// text returns a comment in one line, without markers such as +optional.
func text(c *ast.CommentGroup) string {
	var lines []string
	for line := range strings.Lines(c.Text()) {
		if !strings.HasPrefix(line, "+") {
			lines = append(lines, line)
		}
	}
	return strings.Join(strings.Fields(strings.Join(lines, " ")), " ")
}

// tagOf returns the tag of a field of a struct.
func tagOf(f *ast.Field) reflect.StructTag {
	if f.Tag == nil {
		return ""
	}
	tag, _ := strconv.Unquote(f.Tag.Value)
	return reflect.StructTag(tag)
}

var defaultMarker = regexp.MustCompile(`(?m)^// \+kubebuilder:default="?([^"\n]*)"?$`)

// fields returns a row for each field that a type adds to those it embeds: its name in JSON, its default, and
// its comment.
func (s *source) fields(typeName string) [][]string {
	var out [][]string
	for _, f := range s.structFields(typeName) {
		name, _, _ := strings.Cut(tagOf(f).Get("json"), ",")
		if name == "" {
			continue // It is another type's.
		}
		value := ""
		for _, line := range f.Doc.List {
			if m := defaultMarker.FindStringSubmatch(line.Text); m != nil && !strings.HasPrefix(m[1], "{") {
				value = "`" + m[1] + "`"
			}
		}
		out = append(out, []string{"`" + name + "`", value, text(f.Doc)})
	}
	return out
}

func (s *source) structFields(typeName string) []*ast.Field {
	if t := s.types[typeName]; t != nil {
		return t.Fields.List
	}
	return nil
}

var upper = regexp.MustCompile(`([a-z0-9])([A-Z])`)

// flags returns a row for each flag of a command: its name, its default, and its help.
func (s *source) flags(command string) [][]string {
	var out [][]string
	for _, f := range s.structFields(command) {
		tag := tagOf(f)
		if _, embedded := tag.Lookup("embed"); embedded {
			if t, ok := f.Type.(*ast.Ident); ok {
				out = append(out, s.flags(t.Name)...)
			}
			continue
		}
		if _, hidden := tag.Lookup("hidden"); hidden || len(f.Names) == 0 || !f.Names[0].IsExported() {
			continue
		}
		name := tag.Get("name")
		if name == "" {
			name = strings.ToLower(upper.ReplaceAllString(f.Names[0].Name, "$1-$2"))
		}
		value := tag.Get("default")
		if value != "" {
			value = "`" + value + "`"
		}
		out = append(out, []string{"`--" + name + "`", value, tag.Get("help")})
	}
	return out
}

// reasons returns a row for each constant of the group that a comment calls "Reasons of" the subject. The
// comment of a constant says what the reason means, and after that what to do. That is in the table of
// states instead where a message of the status says it.
func (s *source) reasons(subject string) [][]string {
	var out [][]string
	for _, group := range s.constants {
		if !strings.HasPrefix(text(group.Doc), "Reasons of "+subject) {
			continue
		}
		for _, spec := range group.Specs {
			constant, ok := spec.(*ast.ValueSpec)
			if !ok {
				continue
			}
			literal, ok := constant.Values[0].(*ast.BasicLit)
			if !ok {
				continue
			}
			reason, _ := strconv.Unquote(literal.Value)
			_, comment, found := strings.Cut(text(constant.Doc), " means that ")
			if !found {
				log.Fatalf("the comment of the reason %s must have the form \"… means that …. What to do\": a table in docs/ is made of it", reason)
			}
			meaning, remedy, _ := strings.Cut(comment, ". ")
			if remedy == "" {
				remedy = remedyOf(reason)
			}
			out = append(out, []string{"`" + reason + "`", cell(meaning), cell(remedy)})
		}
	}
	return out
}

// remedyOf returns the remedy of the state of a reservation that has a reason; "" if the table of states has
// none.
func remedyOf(reason string) string {
	for _, state := range reservation.States() {
		if info := reservation.InfoOf(state); info.Reason == reason && info.Remedy != "" {
			return info.Remedy
		}
	}
	return ""
}

// cell returns a text as it stands in a table.
func cell(s string) string {
	if s == "" {
		return ""
	}
	return strings.ToUpper(s[:1]) + strings.TrimSuffix(s[1:], ".")
}
