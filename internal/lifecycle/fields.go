// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"reflect"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
)

// Every managed resource is a struct with Spec and Status fields, but crossplane-runtime's
// interfaces expose neither. Reflection is much cheaper than converting the resource to JSON.

// FieldOf returns the field ObjectMeta, Spec or Status of a resource.
func FieldOf(r Resource, name string) reflect.Value {
	return reflect.ValueOf(r).Elem().FieldByName(name)
}

// ConditionsOf returns the conditions of a resource for modification.
func ConditionsOf(r Resource) *xpv2.ConditionedStatus {
	return FieldOf(r, "Status").FieldByName("ConditionedStatus").Addr().Interface().(*xpv2.ConditionedStatus)
}

// ShareStatus gives a resource a shallow copy of the status of another resource of its kind.
func ShareStatus(to, from Resource) { FieldOf(to, "Status").Set(FieldOf(from, "Status")) }

// SpecOf returns a pointer to the spec of a resource.
func SpecOf(r Resource) any { return FieldOf(r, "Spec").Addr().Interface() }
