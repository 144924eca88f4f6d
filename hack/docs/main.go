// SPDX-License-Identifier: Apache-2.0

// Command docs generates the tables in docs/reference from the CRDs and the Go source, so that the
// pages always match kubectl explain, --help and the conditions. It replaces the text between two
// comments:
//
//	<!-- Made by make generate: fields of KeaSubnet spec.forProvider -->
//	<!-- end -->
//
// The first comment names the kind of table and its subject:
//
//   - "fields of" a kind and the path of an object in its CRD
//   - "flags of" the Go type of a command
//   - "reasons of" the group of constants whose comment starts with "Reasons of" and the subject
//   - "metrics of" a prefix of metric names
package main

import (
	"errors"
	"fmt"
	"log"
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

// placeholder matches a generated table with its two comments, and captures its kind and subject.
var placeholder = regexp.MustCompile(`(?s)(<!-- Made by make generate: (\w+) of ([^\n]+) -->\n).*?(<!-- end -->)`)

func main() {
	log.SetFlags(0)
	if err := fill("."); err != nil {
		log.Fatalf("cannot generate the tables in docs/reference: %v", err)
	}
}

// fill replaces the tables in the reference pages of a checkout.
func fill(root string) error {
	s, err := readSource(root)
	if err != nil {
		return err
	}
	pages, err := filepath.Glob(filepath.Join(root, "docs", "reference", "*.md"))
	if err != nil {
		return err
	}
	for _, page := range pages {
		old, err := os.ReadFile(page) //nolint:gosec // The page belongs to this checkout.
		if err != nil {
			return err
		}
		text, err := fillPage(s, string(old))
		if err != nil {
			return fmt.Errorf("%s: %w", page, err)
		}
		if err := os.WriteFile(page, []byte(text), 0o644); err != nil { //nolint:gosec // The documentation is public.
			return err
		}
	}
	return nil
}

func fillPage(s *source, text string) (string, error) {
	var errs []error
	out := placeholder.ReplaceAllStringFunc(text, func(place string) string {
		part := placeholder.FindStringSubmatch(place)
		t, err := s.table(part[2], part[3])
		errs = append(errs, err)
		return part[1] + t.markdown() + part[4]
	})
	return out, errors.Join(errs...)
}

// A table consists of a header row and the data rows.
type table [][]string

// table returns the table that a placeholder asks for.
func (s *source) table(kind, subject string) (t table, err error) {
	switch kind {
	case "fields":
		t = s.fields(subject)
	case "flags":
		t = append(table{{"Flag", "Environment variable", "Default", "Description"}}, s.flags(subject)...)
	case "reasons":
		t, err = s.reasons(subject)
	case "metrics":
		t = s.metrics(subject)
	}
	if err == nil && len(t) < 2 {
		err = fmt.Errorf("the code has no %s of %s", kind, subject)
	}
	return t, err
}

func (t table) markdown() string {
	var out strings.Builder
	for i, row := range t {
		for _, cell := range row {
			out.WriteString("| " + strings.ReplaceAll(cell, "|", `\|`) + " ")
		}
		out.WriteString("|\n")
		if i == 0 {
			out.WriteString(strings.Repeat("|---", len(row)) + "|\n")
		}
	}
	return out.String()
}

var markup = strings.NewReplacer("*", `\*`, "<", `\<`)

// prose joins plain text into one line and escapes the characters that Markdown would interpret.
func prose(text string) string { return markup.Replace(strings.Join(strings.Fields(text), " ")) }

// code formats names in code font, separated by commas. It skips empty names.
func code(names ...string) string {
	var out []string
	for _, name := range names {
		if name != "" {
			out = append(out, "`"+name+"`")
		}
	}
	return strings.Join(out, ", ")
}
