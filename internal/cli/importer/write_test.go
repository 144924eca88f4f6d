// SPDX-License-Identifier: Apache-2.0

package importer

import (
	"encoding/json"
	"errors"
	"strings"
	"testing"
	"unicode"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"
	"sigs.k8s.io/yaml"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/lifecycle/imports"
)

// lookAlikes are strings that YAML reads as something else unless they are quoted.
var lookAlikes = []string{
	"", "no", "No", "Y", "n", "ON", "off", "true", "null", "Null", "~", "1e3", "0x1F", "0o17", "017", "1_000", "1.5", ".inf", ".NaN", "NaN", "Inf",
	"10:20:30:40:50:59", "2026-01-02", "1.2.3.4", "1.2.3.4/8", "<<", "=", "- a", "a: b", "a:", "a #b", "*a", "&a", "!!int 1", "|", ">", "{a}", "[a]",
	"---", "a\n---\nb", " a ", "'", `"`, `\`, "\x00", "\x1b[2J", "\x7f", "\u0085", "\u009b", "\u00a0", "\u2028", "\u202e", "\ufeff", "\U000e0001",
}

// TestTextStaysText checks that both formats reproduce any text, and print only printable characters.
func TestTextStaysText(t *testing.T) {
	check := func(t rapid.TB, text string) {
		want := newManifest(Options{}, v1alpha1.KeaSubnetKind, imports.Spec{
			Name: "a",
			ForProvider: &v1alpha1.KeaSubnetParameters{
				Comment:                   &text,
				ClientClasses:             []string{text, text},
				EvaluateAdditionalClasses: []string{},
				Relay:                     &v1alpha1.SubnetRelay{},
				Pools: []v1alpha1.SubnetPool{{OptionData: []v1alpha1.OptionData{
					{Data: text, ClientClasses: []string{text}},
					{Code: new(int32(1))},
				}}},
			},
		})
		var asYAML, asJSON strings.Builder
		r := Result{Manifests: []*Manifest{want}}
		if err := errors.Join(r.WriteYAML(&asYAML), r.WriteJSON(&asJSON)); err != nil {
			t.Fatal(err)
		}
		// Like kubectl, convert the YAML without knowing the types of the fields.
		converted, err := yaml.YAMLToJSONStrict([]byte(asYAML.String()))
		if err != nil {
			t.Fatalf("%v:\n%s", err, &asYAML)
		}
		for _, list := range []string{asJSON.String(), `{"items": [` + string(converted) + `]}`} {
			// The decoder fills in the type that ForProvider points to.
			got := struct{ Items []*Manifest }{[]*Manifest{{}}}
			got.Items[0].Spec.ForProvider = &v1alpha1.KeaSubnetParameters{}
			if err := json.Unmarshal([]byte(list), &got); err != nil {
				t.Fatalf("%v:\n%s", err, list)
			}
			if diff := cmp.Diff(r.Manifests, got.Items); diff != "" {
				t.Errorf("%q: -want, +got:\n%s", text, diff)
			}
		}
		if printed := asYAML.String() + asJSON.String(); strings.ContainsFunc(printed, func(r rune) bool { return r != '\n' && !unicode.IsPrint(r) }) {
			t.Errorf("the output has an unprintable character: %q", printed)
		}
	}
	for _, text := range lookAlikes {
		check(t, text)
	}
	rapid.Check(t, func(t *rapid.T) {
		check(t, rapid.OneOf(rapid.String(), rapid.StringMatching(`[0-9a-fnoxyENOTY._:/+-]{1,8}`)).Draw(t, "text"))
	})
}

func TestEmptyList(t *testing.T) {
	var out strings.Builder
	if err := (Result{}).WriteJSON(&out); err != nil || !json.Valid([]byte(out.String())) || !strings.Contains(out.String(), `"items":[`) {
		t.Errorf("WriteJSON() = %q, %v, want a List without items", &out, err)
	}
}

func TestNoteIsOneLine(t *testing.T) {
	note := imports.Note{Kind: imports.Skipped, Subject: "a\nb", Reason: "\x1b[2J\xff"}
	const want = "skipped: a b:  [2J\ufffd"
	if got := note.String(); got != want {
		t.Errorf("String() = %q, want %q", got, want)
	}
}
