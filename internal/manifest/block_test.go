// SPDX-License-Identifier: Apache-2.0

package manifest

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/util/json"
	"sigs.k8s.io/yaml"
)

// blockDocuments maps documents to whether the blockParser handles them.
var blockDocuments = map[string]bool{
	host("a", "ipAddress: 10.0.0.5", `hostname: "no"`, "clientClasses:", "- a", "-  'b c'", "subnetId: 12 # comment"):   true,
	"a:\r\n  - name: x\r\n    data: 1.5\r\n\r\n  # comment\r\n  - code: 6\r\n    list:\r\n    - on\r\nb:\r\nc: [\"*\"]": true,
	"  a: 10:20:30:40:50:59\n  b: 2026-01-01\n  c: \"x\\ty\"\n  d:":                                                     true,

	"a: b\n  c\n": false, "a: |\n  # text\n": false, "a: [x,\nb]": false, "a: \"x\nb: y\"": false, "a: 1\na: 2": false, "y: 1": false,
	"a: &x 1\nb: *x": false, "a:\n    b: 1\n  c: 2": false, "a:\n- - b": false, "a: b: c": false, "a: ü": false, "a:\n\tb: 1": false, "- a": false,
}

func TestBlockParserScope(t *testing.T) {
	for document, want := range blockDocuments {
		if _, got := new(blockParser).parse([]byte(document)); got != want {
			t.Errorf("parse(%q) returned %t, want %t", document, got, want)
		}
	}
}

// FuzzBlockParser checks that the YAML library agrees with every result of the blockParser.
func FuzzBlockParser(f *testing.F) {
	for document := range blockDocuments {
		f.Add(document)
	}
	f.Fuzz(func(t *testing.T, document string) {
		got, ok := new(blockParser).parse([]byte(document))
		if !ok {
			return
		}
		var want map[string]any
		text, err := yaml.YAMLToJSONStrict([]byte(document))
		if err == nil {
			err = json.Unmarshal(text, &want)
		}
		if diff := cmp.Diff(want, got); err != nil || diff != "" {
			t.Errorf("%q: the library returns the error %v; -library, +blockParser:\n%s", document, err, diff)
		}
	})
}
