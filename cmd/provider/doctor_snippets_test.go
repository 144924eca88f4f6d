// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/vitistack/provider-kea/internal/servers/findings"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// TestDoctorSnippets follows each remedy that has text to paste. Kea must start, the finding must disappear without
// causing another, and a running client must keep its address.
func TestDoctorSnippets(t *testing.T) {
	t.Parallel()
	snippets := readSnippets(t)
	for name, c := range snippetCases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newSnippetSite(t, c)
			if c.cause != nil {
				c.cause(s)
			}
			hasSnippet := func(f findings.Finding) bool { return f.Code == c.code && snippets[c.snippet].MatchString(f.Paste) }
			var before []findings.Finding
			testenv.Eventually(t, "the snippet in the report", func(context.Context) error {
				before = s.getFindings()
				if !slices.ContainsFunc(before, hasSnippet) {
					return fmt.Errorf("the problems are %q", problemsIn(before))
				}
				return nil
			})

			advice := slices.DeleteFunc(slices.Clone(before), func(f findings.Finding) bool { return !hasSnippet(f) })
			for i, f := range advice {
				c.follow(s, s.servers[i], f)
			}

			testenv.Eventually(t, "the finding to disappear", func(context.Context) error {
				after := s.getFindings()
				if slices.ContainsFunc(after, hasSnippet) {
					return fmt.Errorf("the problems are %q", problemsIn(after))
				}
				return checkNoNewProblem(before, after)
			})
			s.expectBystanderUnharmed()
		})
	}
}

// problemsIn returns the messages of the errors and warnings by server and code.
func problemsIn(all []findings.Finding) map[string]string {
	out := map[string]string{}
	for _, f := range all {
		if f.Severity == findings.Error || f.Severity == findings.Warning {
			out[f.Server+" "+f.Code] = f.WithItems()
		}
	}
	return out
}

func checkNoNewProblem(before, after []findings.Finding) error {
	known := problemsIn(before)
	for key, message := range problemsIn(after) {
		if known[key] == "" {
			return fmt.Errorf("the remedy causes %s: %s", key, message)
		}
	}
	return nil
}

func TestEverySnippetHasACase(t *testing.T) {
	untested := readSnippets(t)
	for _, c := range snippetCases {
		delete(untested, c.snippet)
	}
	for name := range untested {
		t.Errorf("add a case for %s to snippetCases, or delete the snippet", name)
	}

	setsSnippet := regexp.MustCompile(`\bPaste(:| \+?=)|\.withCommand\(|ManualCommand\{`)
	usesConstant := regexp.MustCompile(`\bpaste[A-Z]`)
	// TestDoctorWithoutHooks applies the lines of a Setup.
	addsNoText := regexp.MustCompile(`Paste = ""|\bcommand,|Command\.Name,|strings\.Join\(lines,`)
	for _, dir := range []string{"servers/findings", "cli/doctor"} {
		files, _ := filepath.Glob(filepath.Join(testenv.Root(), "internal", dir, "*.go")) // The pattern is valid.
		for _, file := range slices.DeleteFunc(files, func(name string) bool { return strings.HasSuffix(name, "_test.go") }) {
			for line := range strings.Lines(readSource(t, file)) {
				if setsSnippet.MatchString(line) && !usesConstant.MatchString(line) && !addsNoText.MatchString(line) {
					t.Errorf("%s: move this text to a constant in snippets.go: %s", file, line)
				}
			}
		}
	}
}

// readSnippets returns a pattern for each constant in snippets.go.
func readSnippets(t *testing.T) map[string]*regexp.Regexp {
	t.Helper()
	source := readSource(t, filepath.Join(testenv.Root(), "internal", "servers", "findings", "snippets.go"))
	verbs := strings.NewReplacer("%s", ".*", "%q", ".*", "%d", ".*")
	out := map[string]*regexp.Regexp{}
	for _, constant := range regexp.MustCompile(`(paste\w+) += (.*)`).FindAllStringSubmatch(source, -1) {
		text, err := strconv.Unquote(constant[2])
		if err != nil {
			t.Fatalf("write %s as one string literal: %v", constant[1], err)
		}
		out[constant[1]] = regexp.MustCompile(verbs.Replace(regexp.QuoteMeta(text)))
	}
	return out
}

func readSource(t *testing.T, file string) string {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
