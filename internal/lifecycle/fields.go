// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"reflect"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	"k8s.io/apimachinery/pkg/api/equality"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Every managed resource is a struct with Spec and Status fields, but crossplane-runtime's
// interfaces expose neither. Reflection is much cheaper than converting the resource to JSON.

func fieldOf(r Resource, name string) reflect.Value {
	return reflect.ValueOf(r).Elem().FieldByName(name)
}

func sameSpec(a, b Resource) bool {
	return reflect.DeepEqual(SpecOf(a), SpecOf(b))
}

func sameStatus(a, b Resource) bool {
	return equality.Semantic.DeepEqual(fieldOf(a, "Status").Addr().Interface(), fieldOf(b, "Status").Addr().Interface())
}

// ConditionsOf returns the conditions of a resource for modification.
func ConditionsOf(r Resource) *xpv2.ConditionedStatus {
	return fieldOf(r, "Status").FieldByName("ConditionedStatus").Addr().Interface().(*xpv2.ConditionedStatus)
}

func atProviderOf(r Resource) reflect.Value { return fieldOf(r, "Status").FieldByName("AtProvider") }

// ShareStatus gives a resource a shallow copy of the status of another resource of its kind.
func ShareStatus(to, from Resource) { fieldOf(to, "Status").Set(fieldOf(from, "Status")) }

// SpecOf returns a pointer to the spec of a resource.
func SpecOf(r Resource) any { return fieldOf(r, "Spec").Addr().Interface() }

func deepCopy(r Resource) Resource { return r.DeepCopyObject().(Resource) }

// deepCopyInto copies a resource into another object of the same kind.
func deepCopyInto(from Resource, into client.Object) {
	reflect.ValueOf(into).Elem().Set(reflect.ValueOf(deepCopy(from)).Elem())
}

// patchable returns a shallow copy of the metadata and the spec, without the managed fields. The
// omitted parts are most of a resource's JSON, and a patch never changes them.
func patchable(r Resource) Resource {
	out := reflect.New(reflect.TypeOf(r).Elem()).Interface().(Resource)
	for _, name := range []string{"ObjectMeta", "Spec"} {
		fieldOf(out, name).Set(fieldOf(r, name))
	}
	out.SetManagedFields(nil)
	return out
}
