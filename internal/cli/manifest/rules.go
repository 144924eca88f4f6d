// SPDX-License-Identifier: Apache-2.0

package manifest

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/google/cel-go/cel"
	"github.com/google/cel-go/common/types"
	"github.com/google/cel-go/common/types/ref"
	"github.com/google/cel-go/common/types/traits"
	"github.com/google/cel-go/ext"
	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
)

// A rule is a compiled entry of x-kubernetes-validations.
type rule struct {
	program cel.Program
	// transition means that the rule compares a value with the stored value, and so applies only
	// to updates.
	transition bool
	// fieldPath is relative to the value that the rule validates.
	fieldPath, message string
}

// newEnvironment returns a CEL environment with the Kubernetes functions that the CRDs use. It does
// not track costs as the API server does, because the rules are trusted and tracking is slow.
func newEnvironment() (*cel.Env, error) {
	return cel.NewEnv(
		cel.Variable("self", cel.DynType), cel.Variable("oldSelf", cel.DynType),
		cel.OptionalTypes(), ext.Strings(), ext.Network(),
		cel.Function("find", cel.MemberOverload("string_find", []*cel.Type{cel.StringType, cel.StringType}, cel.StringType, cel.BinaryBinding(find))),
		cel.Function("isSorted", cel.MemberOverload("list_is_sorted", []*cel.Type{cel.ListType(cel.DynType)}, cel.BoolType, cel.UnaryBinding(isSorted))),
	)
}

func compileRule(env *cel.Env, r extv1.ValidationRule) (rule, error) {
	ast, issues := env.Compile(r.Rule)
	if err := issues.Err(); err != nil {
		return rule{}, fmt.Errorf("cannot compile the rule %q: %w", r.Rule, err)
	}
	program, err := env.Program(ast, cel.EvalOptions(cel.OptOptimize))
	if err != nil {
		return rule{}, fmt.Errorf("cannot compile the rule %q: %w", r.Rule, err)
	}
	return rule{program: program, transition: strings.Contains(r.Rule, "oldSelf"), fieldPath: r.FieldPath, message: r.Message}, nil
}

// accepts evaluates the rule. An evaluation error rejects the value, as in the API server.
func (r rule) accepts(value, stored any) bool {
	if r.transition && stored == nil {
		return true
	}
	result, _, err := r.program.Eval(&variables{value, stored})
	return err == nil && result == types.True
}

// variables binds the variables of a rule.
type variables struct{ self, oldSelf any }

// ResolveName implements cel.Activation.
func (v *variables) ResolveName(name string) (any, bool) {
	if name == "oldSelf" {
		return v.oldSelf, true
	}
	return v.self, name == "self"
}

// Parent implements cel.Activation.
func (*variables) Parent() cel.Activation { return nil }

// find returns the first match of a regular expression, or "".
func find(text, pattern ref.Val) ref.Val {
	expression, err := regexp.Compile(string(pattern.(types.String)))
	if err != nil {
		return types.WrapErr(err)
	}
	return types.String(expression.FindString(string(text.(types.String))))
}

// isSorted reports whether no element of a list is greater than the next.
func isSorted(list ref.Val) ref.Val {
	var previous traits.Comparer
	for it := list.(traits.Lister).Iterator(); it.HasNext() == types.True; {
		next := it.Next()
		if previous != nil && previous.Compare(next) == types.IntOne {
			return types.False
		}
		previous, _ = next.(traits.Comparer)
	}
	return types.True
}
