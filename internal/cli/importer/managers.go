// SPDX-License-Identifier: Apache-2.0

package importer

import (
	"fmt"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/controller/convert"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
)

// An object identifies a subnet, or a reservation if device is set.
type object struct {
	subnet kea.SubnetRef
	device kea.Identifier
}

// managers contains the resource that manages each object. Ownership markers are not sufficient,
// because an object gets no marker if the write would erase some of its content.
type managers map[object]lifecycle.Resource

// managersOf returns the managers of one family's objects. The families have separate subnet IDs.
func managersOf(family kea.Family, resources []lifecycle.Resource) managers {
	m := managers{}
	for _, r := range resources {
		if lifecycle.ObserveOnly(r) || convert.FamilyOf(r) != family {
			continue
		}
		for _, o := range objectsOf(r) {
			if other := m[o]; other == nil || lifecycle.Older(r, other) {
				m[o] = r
			}
		}
	}
	return m
}

// objectsOf returns the identifiers of a resource's object. A reservation's subnet can be known by
// both its prefix and its ID.
func objectsOf(r lifecycle.Resource) (out []object) {
	switch r := r.(type) {
	case *v1alpha1.KeaSubnet:
		if prefix, err := convert.SubnetPrefix(r.Spec.ForProvider.Subnet); err == nil {
			out = append(out, object{subnet: kea.SubnetRef{Prefix: prefix}})
		}
	default:
		device, err := convert.DeviceOf(r)
		if err != nil {
			return nil
		}
		if ref, err := convert.SubnetOf(r); err == nil {
			out = append(out, object{ref, device})
		}
		if id := convert.SubnetID(convert.StatusOf(r).SubnetID); id != 0 {
			out = append(out, object{kea.SubnetRef{ID: id}, device})
		}
	}
	return out
}

// checkUnmanaged returns an error if a resource manages one of the objects.
func (m managers) checkUnmanaged(kind string, objects ...object) error {
	for _, o := range objects {
		if r := m[o]; r != nil {
			return fmt.Errorf("it already belongs to %s %s", kind, lifecycle.Name(r))
		}
	}
	return nil
}
