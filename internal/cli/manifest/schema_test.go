// SPDX-License-Identifier: Apache-2.0

package manifest

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/vitistack/provider-kea/internal/controller"
)

// TestSchemaKeywords fails if a CRD uses a keyword that the validation would silently ignore.
func TestSchemaKeywords(t *testing.T) {
	implemented := []string{
		"description", "type", "format", "properties", "required", "default", "enum", "items", "maxItems", "minLength", "maxLength",
		"minimum", "maximum", "x-kubernetes-int-or-string", "x-kubernetes-list-type", "x-kubernetes-validations",
	}
	var check func(path string, s *schema)
	check = func(path string, s *schema) {
		text, _ := json.Marshal(s.JSONSchemaProps)
		var keywords map[string]json.RawMessage
		if err := json.Unmarshal(text, &keywords); err != nil {
			t.Fatal(err)
		}
		for keyword := range keywords {
			if !slices.Contains(implemented, keyword) {
				t.Errorf("%s uses %s, which schema.go does not implement", path, keyword)
			}
		}
		if s.XListType != nil && *s.XListType == "map" || s.Format != "" && !strings.HasPrefix(s.Format, "int") {
			t.Errorf("%s uses a list type or format that schema.go does not implement", path)
		}
		for _, r := range s.XValidations {
			if r.MessageExpression != "" || r.OptionalOldSelf != nil {
				t.Errorf("%s has a rule with a field that rules.go does not implement", path)
			}
		}
		for name, p := range s.properties {
			check(path+"."+name, p)
		}
		if s.items != nil {
			check(path+"[]", s.items)
		}
	}
	for _, k := range controller.Kinds {
		s, err := schemaOf(k)
		if err != nil {
			t.Fatal(err)
		}
		check(k.Info().Name, s)
	}
}
