// SPDX-License-Identifier: Apache-2.0

package expand

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/kea"
)

// annotationAllocateFromNetwork marks a KeaReservation whose spec.forProvider.allocate was set by
// the provider. The provider removes only that setting, and keeps the setting of a user.
const annotationAllocateFromNetwork = v1alpha1.Group + "/allocate-from-network"

// An AllocationChange turns allocation on or off for an existing KeaReservation.
type AllocationChange struct {
	*v1alpha1.KeaReservation

	Allocate bool
}

// Changed returns a copy of the KeaReservation with the change applied.
func (c AllocationChange) Changed() *v1alpha1.KeaReservation {
	out := c.DeepCopy()
	if c.Allocate {
		out.Spec.ForProvider.Allocate = &v1alpha1.Allocation{}
		meta.AddAnnotations(out, map[string]string{annotationAllocateFromNetwork: "true"})
		return out
	}
	out.Spec.ForProvider.Allocate = nil
	meta.RemoveAnnotations(out, annotationAllocateFromNetwork)
	return out
}

// allocates reports whether a NetworkNamespace turns allocation on. invalid is a message if the
// annotation's value is not a boolean.
func allocates(nn *vitistack.NetworkNamespace) (on bool, invalid string) {
	value, ok := nn.Annotations[v1alpha1.AnnotationKeyAllocate]
	on, err := strconv.ParseBool(strings.TrimSpace(value))
	if ok && err != nil {
		return false, fmt.Sprintf(`annotation %s of NetworkNamespace %s is %q, so no addresses are allocated: set it to "true" or "false"`,
			v1alpha1.AnnotationKeyAllocate, nn.Name, value)
	}
	return on, ""
}

// mayAllocate reports whether a device is to get a free address. A device does not while a
// predecessor of its KeaReservation has an address to hand over. Kea may lack that reservation
// after a restore from a backup, and an allocation would then give the machine a different address.
func (s *Situation) mayAllocate(mac kea.Identifier, at *Target) bool {
	handsOverAddress := func(r Child) bool { return len(AddressesOf(r).Pinned) > 0 }
	return at.Allocate && !slices.ContainsFunc(s.predecessors(mac, at), handsOverAddress)
}

// followAllocation plans the change that makes a KeaReservation follow its network's annotation.
// It skips a KeaReservation that has an address, on which the setting has no effect, so annotating
// a network causes no writes for the machines that are already served.
func (out *AttachmentPlan) followAllocation(child Child, allocate bool) {
	r, ok := child.(*v1alpha1.KeaReservation)
	if !ok || r.Spec.ForProvider.IPAddress != "" || PastOf(r).HasAddress {
		return
	}
	current := r.Spec.ForProvider.Allocate
	hasDefaultRange := current != nil && *current == v1alpha1.Allocation{}
	setByProvider := hasDefaultRange && r.Annotations[annotationAllocateFromNetwork] != ""
	turnsOn := allocate && current == nil
	turnsOff := !allocate && setByProvider
	if turnsOn || turnsOff {
		out.Allocations = append(out.Allocations, AllocationChange{KeaReservation: r, Allocate: allocate})
	}
}
