// SPDX-License-Identifier: Apache-2.0

package manifest

import (
	"errors"
	"fmt"
	"maps"
	"math"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"sync"
	"unicode/utf8"

	"github.com/google/cel-go/cel"
	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/json"
	"sigs.k8s.io/yaml"

	"github.com/vitistack/provider-kea/internal/lifecycle"
)

// A schema validates one value. It implements the OpenAPI keywords that the CRDs use, and
// TestSchemaKeywords fails when a CRD starts to use another keyword.
type schema struct {
	*extv1.JSONSchemaProps

	properties map[string]*schema
	// defaulted names the properties that have a default.
	defaulted    []string
	items        *schema
	defaultValue any
	enum         []string
	rules        []rule
}

// schemas caches the schema of each *lifecycle.Info.
var schemas sync.Map

func schemaOf(k lifecycle.Kind) (*schema, error) {
	if s, cached := schemas.Load(k.Info()); cached {
		return s.(*schema), nil
	}
	s, err := loadSchema(k.Info().Definition)
	if err != nil {
		return nil, fmt.Errorf("cannot load the schema of %s: %w", k.Info().Name, err)
	}
	schemas.Store(k.Info(), s)
	return s, nil
}

func loadSchema(text []byte) (*schema, error) {
	env, err := newEnvironment()
	if err != nil {
		return nil, fmt.Errorf("cannot create the CEL environment: %w", err)
	}
	var crd extv1.CustomResourceDefinition
	if err := yaml.Unmarshal(text, &crd); err != nil {
		return nil, err
	}
	root := crd.Spec.Versions[0].Schema.OpenAPIV3Schema
	delete(root.Properties, "status") // The API server ignores the status in a manifest.
	return compile(env, root)
}

func compile(env *cel.Env, props *extv1.JSONSchemaProps) (s *schema, err error) {
	s = &schema{JSONSchemaProps: props, properties: map[string]*schema{}}
	for name, p := range props.Properties {
		if s.properties[name], err = compile(env, &p); err != nil {
			return nil, err
		}
		if p.Default != nil {
			s.defaulted = append(s.defaulted, name)
		}
	}
	if props.Items != nil {
		if s.items, err = compile(env, props.Items.Schema); err != nil {
			return nil, err
		}
	}
	if props.Default != nil {
		if err := json.Unmarshal(props.Default.Raw, &s.defaultValue); err != nil {
			return nil, err
		}
	}
	for _, e := range props.Enum {
		s.enum = append(s.enum, strings.Trim(string(e.Raw), `"`))
	}
	for _, v := range props.XValidations {
		r, err := compileRule(env, v)
		if err != nil {
			return nil, err
		}
		s.rules = append(s.rules, r)
	}
	return s, nil
}

// A validation collects the problems of one object.
type validation struct {
	// path leads to the current value. Its elements have the form ".name" or "[index]".
	path     []string
	problems []string
	// malformed counts the problems with the structure. The rules of the enclosing values assume a
	// valid structure and are skipped.
	malformed int
}

func (v *validation) report(field, message string) {
	path := strings.TrimPrefix(strings.Join(v.path, "")+field, ".")
	name := path[strings.LastIndex(path, ".")+1:]
	if rest, repeats := strings.CutPrefix(message, name+" "); repeats {
		message = path + " " + rest // The message of a rule often begins with the field's name.
	} else if path != "" {
		message = path + ": " + message
	}
	v.problems = append(v.problems, message)
}

func (v *validation) reject(field, format string, args ...any) {
	v.malformed++
	v.report(field, fmt.Sprintf(format, args...))
}

// validate applies the defaults to a value and checks it. stored is the value in the cluster, or nil.
func (v *validation) validate(s *schema, value, stored any) {
	if stored != nil && reflect.DeepEqual(value, stored) {
		return // The API server accepts an unchanged value even if a newer rule rejects it.
	}
	before := v.malformed
	if !s.hasType(value) {
		v.reject("", "must be %s, not %s", s.expected(), typeName(value))
		return
	}
	switch value := value.(type) {
	case map[string]any:
		v.validateObject(s, value, stored)
	case []any:
		v.validateList(s, value)
	case string:
		v.validateString(s, value)
	case int64:
		v.validateNumber(s, float64(value))
	case float64:
		v.validateNumber(s, value)
	}
	if v.malformed > before {
		return
	}
	for _, r := range s.rules {
		if !r.accepts(value, stored) {
			v.report(r.fieldPath, r.message)
		}
	}
}

func (v *validation) validateObject(s *schema, object map[string]any, stored any) {
	if len(s.properties) == 0 {
		return // metadata has no schema.
	}
	maps.DeleteFunc(object, func(_ string, value any) bool { return value == nil })
	for _, name := range s.defaulted {
		if object[name] == nil {
			object[name] = runtime.DeepCopyJSONValue(s.properties[name].defaultValue)
		}
	}
	storedObject, _ := stored.(map[string]any)
	for name, value := range object {
		property, known := s.properties[name]
		if !known {
			v.reject("."+name, "unknown field: %s", s.suggest(name))
			continue
		}
		v.path = append(v.path, "."+name)
		v.validate(property, value, storedObject[name])
		v.path = v.path[:len(v.path)-1]
	}
	for _, name := range s.Required {
		if object[name] == nil {
			v.reject("."+name, "required field is missing")
		}
	}
}

// suggest returns the remedy for an unknown field. It recognizes the spelling of Kea's
// configuration, such as hw-address, and a single wrong, missing or extra letter.
func (s *schema) suggest(unknown string) string {
	unknown = strings.NewReplacer("-", "", "_", "").Replace(unknown)
	for name := range s.properties {
		if strings.EqualFold(name, unknown) {
			return "use " + name
		}
	}
	if unknown == "id" && s.properties["subnetId"] != nil {
		return "use subnetId"
	}
	if strings.EqualFold(unknown, "ipAddress") && s.properties["ipAddresses"] != nil {
		return "use ipAddresses"
	}
	for _, name := range slices.Sorted(maps.Keys(s.properties)) {
		if differsByOneLetter(strings.ToLower(name), strings.ToLower(unknown)) {
			return "use " + name
		}
	}
	return "check its spelling and indentation"
}

func differsByOneLetter(a, b string) bool {
	for a != "" && b != "" && a[0] == b[0] {
		a, b = a[1:], b[1:]
	}
	restA, restB := a[min(1, len(a)):], b[min(1, len(b)):]
	return restA == restB || restA == b || a == restB
}

func (v *validation) validateList(s *schema, list []any) {
	if s.MaxItems != nil && int64(len(list)) > *s.MaxItems {
		v.reject("", "must have at most %d items, not %d", *s.MaxItems, len(list))
		return
	}
	isSet := s.XListType != nil && *s.XListType == "set"
	for i, item := range list {
		v.path = append(v.path, "["+strconv.Itoa(i)+"]")
		v.validate(s.items, item, nil)
		if isSet && slices.ContainsFunc(list[:i], func(other any) bool { return reflect.DeepEqual(other, item) }) {
			v.reject("", "duplicate value: list it once")
		}
		v.path = v.path[:len(v.path)-1]
	}
}

func (v *validation) validateString(s *schema, text string) {
	switch length := int64(utf8.RuneCountInString(text)); {
	case s.MaxLength != nil && length > *s.MaxLength:
		v.reject("", "must have at most %d characters, not %d", *s.MaxLength, length)
	case s.MinLength != nil && length < *s.MinLength:
		v.reject("", "must have at least %d characters, not %d", *s.MinLength, length)
	case len(s.enum) > 0 && !slices.Contains(s.enum, text):
		v.reject("", "unsupported value %q: use one of %s", text, strings.Join(s.enum, ", "))
	}
}

func (v *validation) validateNumber(s *schema, n float64) {
	format := func(n float64) string { return strconv.FormatFloat(n, 'f', -1, 64) }
	switch {
	case s.Minimum != nil && n < *s.Minimum:
		v.reject("", "must be at least %s, not %s", format(*s.Minimum), format(n))
	case s.Maximum != nil && n > *s.Maximum:
		v.reject("", "must be at most %s, not %s", format(*s.Maximum), format(n))
	}
}

func (s *schema) hasType(value any) bool {
	switch value := value.(type) {
	case map[string]any:
		return s.Type == "object"
	case []any:
		return s.Type == "array"
	case string:
		return s.Type == "string" || s.XIntOrString
	case bool:
		return s.Type == "boolean"
	case int64:
		return s.Type == "integer" || s.Type == "number" || s.XIntOrString
	case float64:
		return s.Type == "number" || s.Type == "integer" && value == math.Trunc(value)
	default:
		return false
	}
}

// expected describes the type of the schema for messages.
func (s *schema) expected() string {
	switch s.Type {
	case "object", "integer":
		return "an " + s.Type
	case "array":
		return "a list"
	case "boolean", "number":
		return "a " + s.Type
	default:
		return "a quoted string"
	}
}

func typeName(value any) string {
	switch value.(type) {
	case map[string]any:
		return "an object"
	case []any:
		return "a list"
	case string:
		return "a string"
	case bool:
		return "a boolean"
	case nil:
		return "null"
	default:
		return "a number"
	}
}

// ParameterValidator returns a function that returns the reasons why the API server would reject a new
// resource of a kind, given a pointer to its spec.forProvider. Field paths are relative to that field.
func ParameterValidator(k lifecycle.Kind) (func(forProvider any) error, error) {
	s, err := schemaOf(k)
	if err != nil {
		return nil, err
	}
	return func(forProvider any) error {
		object, err := runtime.DefaultUnstructuredConverter.ToUnstructured(forProvider)
		if err != nil {
			return fmt.Errorf("cannot encode spec.forProvider: %w", err)
		}
		var v validation
		v.validate(s.properties["spec"].properties["forProvider"], object, nil)
		if len(v.problems) == 0 {
			return nil
		}
		slices.Sort(v.problems)
		return errors.New(strings.Join(slices.Compact(v.problems), "; "))
	}, nil
}
