// SPDX-License-Identifier: Apache-2.0

package manifest

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
)

// ValidateParameters returns the reasons why the API server would reject a new resource with this
// spec.forProvider, or nil. Field paths in the error are relative to spec.forProvider.
func ValidateParameters[P v1alpha1.KeaReservationParameters | v1alpha1.KeaReservation6Parameters | v1alpha1.KeaSubnetParameters](parameters P) error {
	all, err := schemas()
	if err != nil {
		return err
	}
	kind := v1alpha1.KeaReservationKind
	switch any(&parameters).(type) {
	case *v1alpha1.KeaSubnetParameters:
		kind = v1alpha1.KeaSubnetKind
	case *v1alpha1.KeaReservation6Parameters:
		kind = v1alpha1.KeaReservation6Kind
	}
	object, err := runtime.DefaultUnstructuredConverter.ToUnstructured(&parameters)
	if err != nil {
		return fmt.Errorf("cannot encode spec.forProvider: %w", err)
	}
	var v validation
	v.validate(all[kind].properties["spec"].properties["forProvider"], object, nil)
	if len(v.problems) == 0 {
		return nil
	}
	slices.Sort(v.problems)
	return errors.New(strings.Join(slices.Compact(v.problems), "; "))
}
