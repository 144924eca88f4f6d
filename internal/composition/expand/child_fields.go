// SPDX-License-Identifier: Apache-2.0

package expand

import (
	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/controller/keareservation"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
)

// AnnotationMACAddress names the interface of a KeaReservation6 that reserves by DUID, and therefore
// has no hardware address in its spec.
const AnnotationMACAddress = v1alpha1.Group + "/mac-address"

// A Child is a *v1alpha1.KeaReservation or a *v1alpha1.KeaReservation6. The same rules apply to both
// kinds, so comments in this package call both KeaReservations. The functions in this file read the
// fields in which the kinds differ.
type Child = lifecycle.Resource

// NewChild returns an empty resource of a family's kind.
func NewChild(family kea.Family) Child {
	if family == kea.DHCPv6 {
		return &v1alpha1.KeaReservation6{}
	}
	return &v1alpha1.KeaReservation{}
}

// KindOf returns the kind that reserves the addresses of a family.
func KindOf(family kea.Family) string {
	if family == kea.DHCPv6 {
		return v1alpha1.KeaReservation6Kind
	}
	return v1alpha1.KeaReservationKind
}

// ChildKind returns the kind that KindOf names.
func ChildKind(family kea.Family) lifecycle.Kind {
	return [...]lifecycle.Kind{kea.DHCPv4: keareservation.V4, kea.DHCPv6: keareservation.V6}[family]
}

// Children converts resources of one kind to children.
func Children[T Child](resources []T) []Child {
	out := make([]Child, len(resources))
	for i, r := range resources {
		out[i] = r
	}
	return out
}

// Addresses are the subnet and the addresses of a child.
type Addresses struct {
	// Subnet and Pinned come from the spec.
	Subnet string
	Pinned []string

	// Reserved and Lease come from the status. The lease may have expired.
	Reserved []string
	Lease    string
}

// AddressesOf returns the subnet and the addresses of a child.
func AddressesOf(r Child) (out Addresses) {
	switch r := r.(type) {
	case *v1alpha1.KeaReservation:
		spec := &r.Spec.ForProvider
		status := &r.Status.AtProvider
		out = Addresses{Subnet: spec.Subnet, Pinned: listOf(spec.IPAddress), Reserved: listOf(status.IPAddress)}
		if status.Lease != nil {
			out.Lease = status.Lease.IPAddress
		}
	case *v1alpha1.KeaReservation6:
		spec := &r.Spec.ForProvider
		status := &r.Status.AtProvider
		out = Addresses{Subnet: spec.Subnet, Pinned: spec.IPAddresses, Reserved: status.IPAddresses}
		if status.Lease != nil {
			out.Lease = status.Lease.IPAddress
		}
	}
	return out
}

func setSubnet(r Child, subnet string) {
	switch r := r.(type) {
	case *v1alpha1.KeaReservation:
		r.Spec.ForProvider.Subnet = subnet
	case *v1alpha1.KeaReservation6:
		r.Spec.ForProvider.Subnet = subnet
	}
}

func listOf(address string) []string {
	if address == "" {
		return nil
	}
	return []string{address}
}

// HWAddressOf returns the hardware address of a child's interface in canonical form. It returns the
// zero value if the address is invalid, or if the child names no interface.
func HWAddressOf(r Child) kea.Identifier {
	var text string
	switch r := r.(type) {
	case *v1alpha1.KeaReservation:
		text = r.Spec.ForProvider.HWAddress
	case *v1alpha1.KeaReservation6:
		text = r.Spec.ForProvider.HWAddress
		if id := r.Spec.ForProvider.Identifier; id != nil && id.Type == v1alpha1.IdentifierTypeDUID {
			text = r.Annotations[AnnotationMACAddress]
		}
	}
	mac, err := kea.ParseHWAddress(text)
	if err != nil {
		return kea.Identifier{}
	}
	return mac
}

// IdentifierOf returns the identifier under which Kea stores a child's reservation.
func IdentifierOf(r Child) kea.Identifier {
	return keareservation.Parse(r).Device // The API server has validated the identifier.
}
