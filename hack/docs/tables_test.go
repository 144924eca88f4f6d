// SPDX-License-Identifier: Apache-2.0

package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"
)

const sampleCode = `package main

const labelServer = "server"

// Reasons of a Thing's Ready condition.
const (
	// ReasonDown means that the server is down, or that it hangs. Start the server. Then wait.
	ReasonDown = "Down"
	// ReasonUnset means that spec.url is empty.
	ReasonUnset = "Unset"
)

// Reasons of nothing.
const (
	// ReasonOdd has no explanation.
	ReasonOdd = "Odd"
)

type run struct {
	LogLevel string ` + "`" + `env:"LOG_LEVEL" default:"info" help:"Use * or a|b."` + "`" + `
	Old      bool   ` + "`" + `hidden:""` + "`" + `
}

var (
	up    = prometheus.NewDesc("x_up", "Whether the server "+"is up.", []string{labelServer}, nil)
	count = prometheus.NewGaugeVec(prometheus.GaugeOpts{Name: "x_count", Help: "A count."}, []string{"kind"})
)
`

const sampleSchema = `
properties:
  spec:
    required: [url]
    properties:
      url: {type: string, description: "The\nURL."}
      backups: {type: array, items: {type: object, properties: {mode: {type: string, enum: [A, B], default: A}}}}
      primary: {type: object, description: The primary., properties: {mode: {type: string, enum: [A, B], default: A}}}
`

const sampleResource = `
properties:
  spec: {properties: {forProvider: {properties: {name: {type: string}, size: {type: integer}}}}}
  status:
    properties:
      atProvider:
        properties:
          name: {type: string, description: The name.}
          size: {type: integer, description: The size. It may be rounded.}
`

func TestTables(t *testing.T) {
	schemas := map[string]schema{}
	for kind, text := range map[string]string{"Thing": sampleSchema, "Resource": sampleResource} {
		var parsed schema
		if err := yaml.Unmarshal([]byte(text), &parsed); err != nil {
			t.Fatal(err)
		}
		schemas[kind] = parsed
	}
	f, err := parser.ParseFile(token.NewFileSet(), "", sampleCode, parser.ParseComments)
	if err != nil {
		t.Fatal(err)
	}
	s := &source{schemas: schemas, commands: map[string]*ast.StructType{}}
	s.add(f)

	for subject, want := range map[string]table{
		"fields of Thing spec": {
			{"`url`", "string", "yes", "", "The URL."},
			{"`backups`", "list of object", "no", "", ""},
			{"`backups[].mode`", "`A`, `B`", "no", "`A`", ""},
			{"`primary`", "object", "no", "", "The primary. Has the same fields as `backups[]`."},
		},
		"fields of Resource status.atProvider": {
			{"`size`", "integer", "The size. It may be rounded."},
			{"The spec's fields", "", "Kea's values of `name`."},
		},
		"flags of run": {{"`--log-level`", "`LOG_LEVEL`", "`info`", `Use \* or a|b.`}},
		"reasons of a Thing's Ready condition": {
			{"`Down`", "The server is down, or it hangs.", "Start the server. Then wait."},
			{"`Unset`", "spec.url is empty.", ""},
		},
		"metrics of x_": {{"`x_count`", "`kind`", "A count."}, {"`x_up`", "`server`", "Whether the server is up."}},
	} {
		kind, name, _ := strings.Cut(subject, " of ")
		got, err := s.table(kind, name)
		if err != nil {
			t.Fatalf("%s: %v", subject, err)
		}
		if diff := cmp.Diff(want, got[1:]); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", subject, diff)
		}
	}
	for _, subject := range []string{"fields of Thing status", "flags of stop", "reasons of nothing", "metrics of y_"} {
		if _, err := fillPage(s, "<!-- Made by make generate: "+subject+" -->\n<!-- end -->"); err == nil {
			t.Errorf("%s: want an error", subject)
		}
	}
}

// TestReferenceIsComplete checks that every reason and metric in the code has a row in the reference.
// A new group of reasons needs a new placeholder.
func TestReferenceIsComplete(t *testing.T) {
	s, err := readSource(root)
	if err != nil {
		t.Fatal(err)
	}
	all := pages(t)
	reference, err := fillPage(s, all["docs/reference/conditions.md"]+all["docs/reference/metrics.md"])
	if err != nil {
		t.Fatal(err)
	}
	reasons, err := s.reasons("")
	if err != nil {
		t.Fatal(err)
	}
	for _, row := range reasons[1:] {
		if !strings.Contains(reference, "| "+row[0]+" | "+row[1]) {
			t.Errorf("docs/reference/conditions.md has no table for the reason %s", row[0])
		}
	}
	for _, name := range regexp.MustCompile(`"(provider_kea_\w+)"`).FindAllStringSubmatch(codeText(t), -1) {
		if !strings.Contains(reference, "| "+code(name[1])+" |") {
			t.Errorf("docs/reference/metrics.md has no row for the metric %s", name[1])
		}
	}
}
