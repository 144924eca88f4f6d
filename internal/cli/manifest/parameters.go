// SPDX-License-Identifier: Apache-2.0

package manifest

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime"

	"github.com/vitistack/provider-kea/internal/lifecycle"
)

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
