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

// A situation contains all the input for the decision about one NetworkConfiguration.
type situation struct {
	nc *vitistack.NetworkConfiguration

	// networks are the NetworkNamespaces in nc's namespace.
	networks []vitistack.NetworkNamespace

	// rivals are the other NetworkConfigurations that share a hardware address with nc.
	rivals []rival

	// named contains the existing KeaReservations whose names nc needs.
	named map[string]*v1alpha1.KeaReservation

	// owned are the KeaReservations that nc controls.
	owned []*v1alpha1.KeaReservation

	// orphans are the KeaReservations that nc may adopt (see orphanOf).
	orphans []*v1alpha1.KeaReservation

	// others are the KeaReservations for the same hardware addresses, in all
	// namespaces, that another NetworkConfiguration controls.
	others []otherChild

	// markedBy maps each device to the owner (namespace/name) in the ownership marker of its
	// reservation in nc's target, if known. It is filled only if nc has KeaReservations in other
	// targets.
	markedBy map[kea.Identifier]string
}

// A plan lists the steps to take for a NetworkConfiguration.
type plan struct {
	assignment assignment

	// apply lists the KeaReservations to apply.
	apply []application

	// remove lists the KeaReservations to delete.
	remove []removal

	// held lists the removals that wait for the user's confirmation. They are not in remove.
	held []removal

	// blocked contains the devices that another object prevents from getting a reservation.
	blocked map[kea.Identifier]blocker

	// unsure means that a move is blocked by a reservation in Kea whose owner is not known yet. No
	// watch event fires when the owner becomes known, so the reconcile must be retried.
	unsure bool
}

// An application is a KeaReservation to apply.
type application struct {
	mac  kea.Identifier
	name string
	// isNew means that the KeaReservation does not exist yet.
	isNew bool
}

// A removal is a KeaReservation to delete.
type removal struct {
	*v1alpha1.KeaReservation

	// read means that the removal is a side effect of a change that the provider observed, not a
	// direct request by a user. The guard limits only these removals.
	read bool
}

// A blocker is the reason why a device cannot have a KeaReservation.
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
	// While the target is unknown, devices that are still listed keep their reservations, because
	// the network will most likely return unchanged.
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

// create plans a new KeaReservation for a device that has none in its target. If a predecessor is
// being deleted, it waits for the new KeaReservation and hands over its address.
func (out *plan) create(mac kea.Identifier, s *situation) {
	name := newName(s, mac)
	if observed := s.named[name]; observed != nil {
		out.blocked[mac] = blocker{reason: reasonForeign, message: fmt.Sprintf(
			"KeaReservation %s is not controlled by this NetworkConfiguration: delete it or recreate it under another name, because the provider needs this name", observed.Name)}
		return
	}
	out.apply = append(out.apply, application{mac: mac, name: name, isNew: true})
}

// leave plans the removal of a device's KeaReservations in other targets. One that has an address
// is kept until the KeaReservation in the new target is ready.
func (out *plan) leave(mac kea.Identifier, s *situation, c copies) {
	at, owner := out.assignment.target, ""
	if c.current != nil && len(c.old) > 0 && c.current.GetCondition(xpv2.TypeReady).Reason == v1alpha1.ReasonOwnedByAnother {
		owner = s.markedBy[mac]
		out.unsure = out.unsure || owner == ""
	}
	for _, r := range c.old {
		// The old and the new KeaReservation can refer to the same reservation in Kea: two provider
		// configurations may point to one server, or a subnet may have a new prefix under the same
		// subnet-id. The new KeaReservation then takes over only after the old one is deleted, so
		// waiting for it would never end.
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

// drop plans the removal of a KeaReservation. The guard does not count a KeaReservation that holds
// no address, because nothing is lost with it.
func (out *plan) drop(r *v1alpha1.KeaReservation, read bool) {
	read = read && holds(r)
	if !meta.WasDeleted(r) && !slices.ContainsFunc(out.remove, func(observed removal) bool { return observed.KeaReservation == r }) {
		out.remove = append(out.remove, removal{r, read})
	}
}
