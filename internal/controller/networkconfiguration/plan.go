// SPDX-License-Identifier: Apache-2.0

package networkconfiguration

import (
	"fmt"
	"slices"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/vitistack"
)

// A situation is everything that a decision about one NetworkConfiguration is
// made from.
type situation struct {
	nc *vitistack.NetworkConfiguration

	// networks of nc's namespace.
	networks []vitistack.NetworkNamespace

	// rivals are the NetworkConfigurations that name a hardware address of nc.
	rivals []rival

	// named are the existing KeaReservations that have a name that nc wants.
	named map[string]*v1alpha1.KeaReservation

	// owned are the KeaReservations that nc controls.
	owned []*v1alpha1.KeaReservation

	// orphans are the KeaReservations that were made for a NetworkConfiguration of
	// nc's name, and have no controller any more.
	orphans []*v1alpha1.KeaReservation

	// others are the KeaReservations for the same hardware addresses, in all
	// namespaces, that another NetworkConfiguration controls.
	others []otherChild

	// markedBy has, by device, the KeaReservation as namespace/name that Kea's reservation in nc's place is
	// marked with, as far as is known. It is empty unless nc has KeaReservations in other places.
	markedBy map[kea.Identifier]string
}

// A plan has the steps for a NetworkConfiguration.
type plan struct {
	assignment assignment

	// apply lists the KeaReservations to apply.
	apply []application

	// remove lists the KeaReservations to delete.
	remove []removal

	// held lists those of them that are not deleted before that is confirmed.
	held []removal

	// blocked has the devices that cannot have a reservation here because of
	// another object, and which one.
	blocked map[kea.Identifier]blocker

	// unsure means that a device cannot move yet, and that the owner of Kea's reservation, which may be the
	// cause, is not known. No event tells when it is: the plan is to be made again.
	unsure bool
}

// An application is a KeaReservation to apply.
type application struct {
	mac  kea.Identifier
	name string
	// isNew means that there is none yet.
	isNew bool
}

// A removal is a KeaReservation to delete.
type removal struct {
	*v1alpha1.KeaReservation

	// read means that no user removed it: something that the provider reads has changed.
	// See guard.
	read bool
}

// A blocker keeps a device from having a KeaReservation.
type blocker struct {
	reason  event.Reason
	message string
}

// decide returns the plan for a situation. It is pure.
func (p policy) decide(s *situation) plan {
	out := plan{
		assignment: p.assignmentOf(s.nc, s.networks),
		blocked:    map[kea.Identifier]blocker{},
	}
	if !out.assignment.ours {
		for _, r := range s.owned {
			out.drop(r, !servedByOther(s.nc))
		}
		return out
	}

	macs := macsOf(s.nc)
	if out.assignment.target != nil {
		for _, mac := range macs {
			out.decideFor(mac, s)
		}
	}
	// While the target is not known, the reservations of devices that are still
	// named stay: the network will most likely come back as it was.
	out.prune(s, macs)
	return out
}

func (out *plan) decideFor(mac kea.Identifier, s *situation) {
	at := out.assignment.target
	c := copiesOf(s, mac, at)
	if text, yield := otherUser(s, mac, at, c.current); text != "" {
		out.blocked[mac] = blocker{reason: reasonDuplicate, message: text}
		if yield && controls(s.nc, c.current) {
			out.drop(c.current, false)
		}
		return
	}
	for _, r := range c.duplicates {
		out.drop(r, false)
	}
	switch {
	case c.current == nil:
		out.create(mac, s)
	case !upToDate(c.current, s.nc, at, mac):
		out.apply = append(out.apply, application{mac: mac, name: c.current.Name})
	}
	out.leave(mac, s, c)
}

// create plans a device's KeaReservation in its target, where it has none. One that is being deleted waits for
// it, and leaves it the address.
func (out *plan) create(mac kea.Identifier, s *situation) {
	name := newName(s, mac)
	if observed := s.named[name]; observed != nil {
		out.blocked[mac] = blocker{reason: reasonForeign, message: fmt.Sprintf(
			"KeaReservation %s is not controlled by this NetworkConfiguration: delete it, so that it can be made here", observed.Name)}
		return
	}
	out.apply = append(out.apply, application{mac: mac, name: name, isNew: true})
}

// leave plans the end of a device's KeaReservations in other places: of one that has an address once there
// is one here.
func (out *plan) leave(mac kea.Identifier, s *situation, c copies) {
	at, owner := out.assignment.target, ""
	if c.current != nil && len(c.old) > 0 && c.current.GetCondition(xpv2.TypeReady).Reason == v1alpha1.ReasonOwnedByAnother {
		owner = s.markedBy[mac]
		out.unsure = out.unsure || owner == ""
	}
	for _, r := range c.old {
		// Two provider configurations may be one Kea. There is one reservation for both places then, which
		// is left to the new KeaReservation when the old one is deleted.
		// So it is where the prefix of a subnet has been replaced, under the same subnet-id.
		isGone := r.GetCondition(xpv2.TypeReady).Reason == v1alpha1.ReasonSubnetNotFound
		isSame := owner == r.Namespace+"/"+r.Name && (fits(r, at) || isGone)
		if isSame || !mayHaveAddress(r) || c.current != nil && isReady(c.current) {
			out.drop(r, !chosenByUser(s.nc, r, at))
		}
	}
}

// prune removes the KeaReservations of devices that are not in macs.
func (out *plan) prune(s *situation, macs []kea.Identifier) {
	for _, r := range s.owned {
		if mac := hwAddressOf(r); !slices.Contains(macs, mac) {
			out.drop(r, lostByReading(s.nc, mac))
		}
	}
}

// drop removes a KeaReservation. Nothing is lost with one that does not hold its
// address: the guard does not count it.
func (out *plan) drop(r *v1alpha1.KeaReservation, read bool) {
	read = read && holds(r)
	if !meta.WasDeleted(r) && !slices.ContainsFunc(out.remove, func(observed removal) bool { return observed.KeaReservation == r }) {
		out.remove = append(out.remove, removal{r, read})
	}
}
