// SPDX-License-Identifier: Apache-2.0

package manifest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync"

	"k8s.io/apiextensions-apiserver/pkg/apis/apiextensions"
	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	structuralschema "k8s.io/apiextensions-apiserver/pkg/apiserver/schema"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/cel"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/cel/model"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/defaulting"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/listtype"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/pruning"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/validation"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/validation/field"
	celconfig "k8s.io/apiserver/pkg/apis/cel"
	"k8s.io/apiserver/pkg/cel/common"
	"sigs.k8s.io/yaml"

	"github.com/vitistack/provider-kea/internal/lifecycle"
)

// A schema defaults and validates objects with the API server's own code. It is safe for concurrent use.
type schema struct {
	structural *structuralschema.Structural
	openAPI    validation.SchemaValidator
	// rules compiles the CEL rules on first use, which takes longer than most commands do.
	rules func() *cel.Validator
}

// schemas caches the *schema of each schemaKey, because compiling the rules is slow.
var schemas sync.Map

type schemaKey struct {
	kind *lifecycle.Info
	path string
}

// schemaOf returns the schema of a kind, or of the field with a path.
func schemaOf(k lifecycle.Kind, path ...string) (*schema, error) {
	key := schemaKey{k.Info(), strings.Join(path, ".")}
	if s, cached := schemas.Load(key); cached {
		return s.(*schema), nil
	}
	s, err := loadSchema(k.Info().Definition, path)
	if err != nil {
		return nil, fmt.Errorf("cannot load the schema of %s: %w", k.Info().Name, err)
	}
	schemas.Store(key, s)
	return s, nil
}

func loadSchema(definition []byte, path []string) (s *schema, err error) {
	var crd extv1.CustomResourceDefinition
	if err := yaml.Unmarshal(definition, &crd); err != nil {
		return nil, err
	}
	versioned := crd.Spec.Versions[0].Schema.OpenAPIV3Schema
	for _, name := range path {
		versioned = new(versioned.Properties[name])
	}
	var props apiextensions.JSONSchemaProps
	if err := extv1.Convert_v1_JSONSchemaProps_To_apiextensions_JSONSchemaProps(versioned, &props, nil); err != nil {
		return nil, err
	}
	s = &schema{}
	if s.structural, err = structuralschema.NewStructural(&props); err != nil {
		return nil, err
	}
	isResourceRoot := len(path) == 0
	s.rules = sync.OnceValue(func() *cel.Validator { return cel.NewValidator(s.structural, isResourceRoot, celconfig.PerCallLimit) })
	s.openAPI, _, err = validation.NewSchemaValidator(&props)
	return s, err
}

// validate applies the defaults to an object without metadata and status, and returns its problems. stored is the
// object in the cluster, or nil. As in the API server, an unchanged value is accepted even if a newer rule rejects it.
func (s *schema) validate(object map[string]any, stored lifecycle.Resource) (problems []string) {
	const isResourceRoot = false
	trackPaths := structuralschema.UnknownFieldPathOptions{TrackUnknownFieldPaths: true}
	unknownFields := pruning.PruneWithOptions(object, s.structural, isResourceRoot, trackPaths)
	for _, path := range unknownFields {
		// A value of the wrong type has no known fields, and is reported below.
		if parent, name := parentOf(s.structural, path); parent.Type == "object" {
			problems = append(problems, path+": unknown field: "+suggest(parent.Properties, name))
		}
	}
	defaulting.PruneNonNullableNullsWithoutDefaults(object, s.structural)
	defaulting.Default(object, s.structural)
	if stored != nil && hasSpecOf(object, stored) {
		return problems // The API server ratchets an unchanged spec, and the CRDs' rules for updates refuse only changes.
	}

	var (
		errs    field.ErrorList
		old     any
		options []cel.Option
		rules   = s.rules()
	)
	if stored == nil {
		errs = validation.ValidateCustomResource(nil, object, s.openAPI)
		rules = narrowed(rules, object)
	} else {
		before := unstructured(stored)
		correlated := common.NewCorrelatedObject(object, before, &model.Structural{Structural: s.structural})
		errs = validation.ValidateCustomResourceUpdate(nil, object, before, s.openAPI, validation.WithRatcheting(correlated))
		old = before
		options = []cel.Option{cel.WithRatcheting(correlated)}
	}
	if len(errs) == 0 && len(problems) == 0 { // The rules assume a valid structure.
		errs, _ = rules.Validate(context.Background(), nil, s.structural, object, old, celconfig.RuntimeCELCostBudget, options...)
		errs = append(errs, listtype.ValidateListSetsAndMaps(nil, s.structural, object)...)
	}
	for _, err := range errs {
		problems = append(problems, describeError(err))
	}
	return problems
}

// hasSpecOf reports whether an object with its defaults has the spec of a stored resource.
func hasSpecOf(object map[string]any, stored lifecycle.Resource) bool {
	return reflect.DeepEqual(object["spec"], unstructured(lifecycle.SpecOf(stored)))
}

// narrowed returns a validator whose schemas have only the fields that an object has. The verdicts are the same, but
// the library copies all fields of a schema each time that a rule reads one of them.
func narrowed(v *cel.Validator, object map[string]any) *cel.Validator {
	if v == nil || v.Schema == nil || v.Schema.Properties == nil {
		return v
	}
	out := *v
	structural := *v.Schema
	out.Schema = &structural
	out.Properties = map[string]cel.Validator{}
	structural.Properties = map[string]structuralschema.Structural{}
	for name, value := range object {
		if property, known := v.Schema.Properties[name]; known {
			structural.Properties[name] = property
		}
		if child, hasRules := v.Properties[name]; hasRules {
			if fields, isObject := value.(map[string]any); isObject {
				child = *narrowed(&child, fields)
				structural.Properties[name] = *child.Schema
			}
			out.Properties[name] = child
		}
	}
	return &out
}

// describeError returns the field and the problem, without the repetitions in the API server's text.
func describeError(err *field.Error) string {
	path := err.Field
	message := cmp.Or(err.Detail, err.ErrorBody())
	if _, rest, found := strings.Cut(message, " in body "); found {
		message = rest
	}
	if want, got, found := strings.Cut(message, `: "`); found && err.Type == field.ErrorTypeTypeInvalid {
		message = want + ", not " + strings.TrimSuffix(got, `"`)
		if strings.HasSuffix(want, "string") {
			message += ": put the value in quotes"
		}
	} else if err.Type == field.ErrorTypeRequired {
		message = "required field is missing"
	}
	if path == (*field.Path)(nil).String() {
		return message
	}
	name := path[strings.LastIndex(path, ".")+1:]
	if rest, repeats := strings.CutPrefix(message, name+" "); repeats {
		return path + " " + rest // The message of a rule often begins with the field's name.
	}
	return path + ": " + message
}

// ParameterValidator returns a function that returns the reasons why the API server would reject a new
// resource of a kind, given a pointer to its spec.forProvider. Field paths are relative to that field.
func ParameterValidator(k lifecycle.Kind) (func(forProvider any) error, error) {
	s, err := schemaOf(k, "spec", "forProvider")
	if err != nil {
		return nil, err
	}
	return s.validateNew, nil
}

// validateNew returns the problems of a new object, given a pointer to its Go type.
func (s *schema) validateNew(value any) error {
	object, err := runtime.DefaultUnstructuredConverter.ToUnstructured(value)
	if err != nil {
		return fmt.Errorf("cannot encode %T: %w", value, err)
	}
	problems := s.validate(object, nil)
	if len(problems) == 0 {
		return nil
	}
	slices.Sort(problems)
	return errors.New(strings.Join(slices.Compact(problems), "; "))
}
