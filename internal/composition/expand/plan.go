// SPDX-License-Identifier: Apache-2.0

package expand

import (
	"fmt"
	"slices"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"

	"github.com/vitistack/provider-kea/internal/controller/keareservation"
	"github.com/vitistack/provider-kea/internal/kea"
)

// An AttachmentPlan lists the steps to take for one attachment of a NetworkConfiguration.
type AttachmentPlan struct {
	Assignment Assignment

	// Apply lists the KeaReservations to apply.
	Apply []Application

	// Allocations lists the existing KeaReservations whose allocate setting changes.
	Allocations []AllocationChange

	// Remove lists the KeaReservations to delete.
	Remove []Removal

	// Unconfirmed lists the removals that wait for the user's confirmation. They are not in Remove.
	Unconfirmed []Removal

	// Blocked contains the devices that another object prevents from getting a reservation.
	Blocked map[kea.Identifier]Blocker

	// Unsure means that a move is blocked by a reservation in Kea whose owner or servers may not be
	// known yet. No watch event fires when they become known, so the reconcile must be retried.
	Unsure bool
}

// An Application is a KeaReservation to apply.
type Application struct {
	MAC  kea.Identifier
	Name string
	// Identifier is the identifier of the reservation: MAC, or a DUID in DHCPv6.
	Identifier kea.Identifier
	// ExternalName is the existing spelling of Identifier, or "" if there is none.
	ExternalName string
	// IsNew means that the KeaReservation does not exist yet.
	IsNew bool
	// Allocate means that the new KeaReservation asks for a free address.
	Allocate bool
	// Addresses are the addresses of a new KeaReservation6 that could not find them itself.
	Addresses []string
}

// A Blocker is the reason why a device cannot have a KeaReservation.
type Blocker struct {
	// Duplicate means that another NetworkConfiguration has the device. Otherwise an unrelated
	// KeaReservation has the name that is needed.
	Duplicate bool
	Message   string
}

// Decide returns the plan for a situation. It is pure.
func (p Policy) Decide(s *Situation) AttachmentPlan {
	a := s.Attachment()
	out := AttachmentPlan{
		Assignment: p.AssignmentOf(s.Family(), s.Machine, a),
		Blocked:    map[kea.Identifier]Blocker{},
	}
	// As with an empty spec.provider, enabling strict mode takes no address from a running machine.
	skippedOnlyIfStrict := out.Assignment.Skipped != "" && p.acceptsProvider(s.Machine)
	if skippedOnlyIfStrict {
		out.prune(s, a.MACs())
		return out
	}
	if !out.Assignment.Ours {
		p.dropUnserved(&out, s)
		return out
	}

	macs := a.MACs()
	if out.Assignment.Target != nil {
		for _, mac := range macs {
			out.decideFor(mac, s)
		}
	}
	if s.IPv6 != nil {
		out.dropWithoutSuccessor(s)
	}
	// While the target is unknown, devices that are still listed keep their reservations, because
	// the network will most likely return unchanged.
	out.prune(s, macs)
	return out
}

func (out *AttachmentPlan) decideFor(mac kea.Identifier, s *Situation) {
	at := out.Assignment.Target
	c := copiesOf(s, mac, at)
	if text, yield := OtherUser(s, mac, at, c.Current); text != "" {
		out.Blocked[mac] = Blocker{Duplicate: true, Message: text}
		if yield && Controls(s.Machine, c.Current) {
			out.drop(c.Current)
		}
		return
	}
	for _, r := range c.Duplicates {
		out.drop(r)
	}
	switch {
	case c.Current == nil:
		out.create(mac, s)
	case !upToDate(c.Current, s.Machine, at):
		out.update(mac, c.Current)
	default:
		// The watch event of an applied KeaReservation causes another reconcile, which gets here.
		out.followAllocation(c.Current, s.mayAllocate(mac, at))
	}
	out.leave(mac, s, c)
}

// update plans the changes of a device's KeaReservation in its target.
func (out *AttachmentPlan) update(mac kea.Identifier, r Child) {
	a := Application{MAC: mac, Name: r.GetName(), Identifier: IdentifierOf(r)}
	if keareservation.Parse(r).HasExternalName() {
		a.ExternalName = meta.GetExternalName(r)
	}
	out.Apply = append(out.Apply, a)
}

// create plans a new KeaReservation for a device that has none in its target. If a predecessor is
// being deleted, it waits for the new KeaReservation and hands over its address.
func (out *AttachmentPlan) create(mac kea.Identifier, s *Situation) {
	at := out.Assignment.Target
	if !s.mayCreate(mac, at) {
		return
	}
	name := NewName(s, mac)
	if observed := s.Named[name]; observed != nil {
		out.Blocked[mac] = Blocker{Message: s.nameTakenMessage(observed, mac, at)}
		return
	}
	out.Apply = append(out.Apply, Application{
		MAC:        mac,
		Name:       name,
		Identifier: s.identifierFor(mac, at),
		IsNew:      true,
		Allocate:   s.mayAllocate(mac, at),
		Addresses:  s.initialAddresses(mac, at),
	})
}

// nameTakenMessage explains that a device's KeaReservation cannot be created, because r has its name. After a restore
// without statuses, r can be the only record of the address of a machine whose network was guessed wrongly.
func (s *Situation) nameTakenMessage(r Child, mac kea.Identifier, at *Target) string {
	kind := KindOf(at.Family)
	isOwnOrphan := OrphanOf(s.Machine, r) && HWAddressOf(r) == mac
	if !isOwnOrphan || InTarget(r, at) {
		return fmt.Sprintf("%s %s is not controlled by this NetworkConfiguration: delete it or recreate it under another name, "+
			"because the provider needs this name", kind, r.GetName())
	}
	text := fmt.Sprintf("the machine's %s %s is in %s, but the selected NetworkNamespace %s has %s: "+
		"to keep the address, set spec.networkNamespaceName to the NetworkNamespace of that %[1]s", kind, r.GetName(), targetOf(r), at.Network, at)
	if len(MACsOf(s.Machine)) > 1 {
		return text + ", or, if the machine's interfaces are in different networks, name the interface vlan<id> with that network's status.vlanId"
	}
	return text
}

// prune plans the removal of the KeaReservations of devices that are not in macs.
func (out *AttachmentPlan) prune(s *Situation, macs []kea.Identifier) {
	for _, r := range s.Owned {
		mac := HWAddressOf(r)
		if slices.Contains(macs, mac) {
			continue
		}
		if !droppedWithoutEdit(s.Machine, mac) {
			out.drop(r)
			continue
		}
		out.dropIfConfirmed(r, Mistake{
			Cause:  fmt.Sprintf("%s has disappeared from spec.networkInterfaces without an edit of the NetworkConfiguration", mac),
			Remedy: "Check that VitiStack's CRD has the field macAddress, and restore the value",
		})
	}
}
