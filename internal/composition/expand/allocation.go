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
	if !at.Allocate || slices.ContainsFunc(s.predecessors(mac, at), handsOverAddress) {
		return false
	}
	return s.postponesAllocation(mac, at) == nil
}

// postponesAllocation returns the KeaReservation in another target that keeps a device from getting a free address,
// or nil. An allocation is Ready without a lease, so it would complete a move that may be a mistake.
func (s *Situation) postponesAllocation(mac kea.Identifier, at *Target) Child {
	for _, r := range copiesOf(s, mac, at).Old {
		// Without the former subnet, the old reservation serves no device, and the new pool may refuse the device.
		if isInUse(r) && !s.lostSubnet(r) && !chosenByUser(s.Machine, r) {
			return r
		}
	}
	return nil
}

// PostponedAllocation explains why a device in an allocating network waits for a lease, or returns "". at may be nil.
func (s *Situation) PostponedAllocation(mac kea.Identifier, at *Target) string {
	if at == nil || !at.Allocate {
		return ""
	}
	former := s.postponesAllocation(mac, at)
	if former == nil {
		return ""
	}
	return fmt.Sprintf("%s is waiting for a DHCP lease in %s, and no address is allocated while KeaReservation %s is in use in %s. "+
		"%s, unless the move is intended. To complete the move, boot the machine in the new network, or delete that KeaReservation. "+
		"The allocation also starts about a minute after Kea no longer has the former subnet",
		mac, at, former.GetName(), targetOf(former), remedyForMove(s.Machine, former, at))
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
