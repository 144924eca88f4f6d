// SPDX-License-Identifier: Apache-2.0

package compose

import (
	"slices"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/reservation"
	"github.com/vitistack/provider-kea/internal/reservation/apply"
	"github.com/vitistack/provider-kea/internal/servers"
	"github.com/vitistack/provider-kea/internal/vitistack"
)

// A Situation contains all the input for the decision about one NetworkConfiguration.
type Situation struct {
	// Machine is the NetworkConfiguration.
	Machine *vitistack.NetworkConfiguration

	// Networks are the NetworkNamespaces in Machine's namespace.
	Networks []vitistack.NetworkNamespace

	// Rivals are the other NetworkConfigurations that share a hardware address with Machine.
	Rivals []Rival

	// Named contains the existing KeaReservations whose names Machine needs.
	Named map[string]*v1alpha1.KeaReservation

	// Owned are the KeaReservations that Machine controls.
	Owned []*v1alpha1.KeaReservation

	// Orphans are the KeaReservations that Machine may adopt (see OrphanOf).
	Orphans []*v1alpha1.KeaReservation

	// Namesakes are the KeaReservations of an earlier NetworkConfiguration with Machine's name (see
	// IsNamesake).
	Namesakes []*v1alpha1.KeaReservation

	// Others are the KeaReservations for the same hardware addresses, in all
	// namespaces, that another NetworkConfiguration controls.
	Others []OtherChild

	// MarkedBy maps each device to the owner (namespace/name) in the ownership marker of its
	// reservation in Machine's target, if known. It is filled only if Machine has KeaReservations in other
	// targets.
	MarkedBy map[kea.Identifier]string
}

// A Source looks up the objects of a cluster. The results must not be modified.
type Source interface {
	// Networks returns the NetworkNamespaces in a namespace.
	Networks(namespace string) ([]vitistack.NetworkNamespace, error)
	// Machine and Reservation return an object, or nil if it does not exist.
	Machine(namespace, name string) (*vitistack.NetworkConfiguration, error)
	Reservation(namespace, name string) (*v1alpha1.KeaReservation, error)
	// MachinesWith and ReservationsWith return the objects of all namespaces that name a device.
	MachinesWith(mac kea.Identifier) []*vitistack.NetworkConfiguration
	ReservationsWith(mac kea.Identifier) []*v1alpha1.KeaReservation
	// ControlledBy returns the KeaReservations that a NetworkConfiguration controls.
	ControlledBy(nc *vitistack.NetworkConfiguration) []*v1alpha1.KeaReservation
	// MarkedBy returns the owner (namespace/name) in the ownership marker of a device's reservation
	// in a target, or "" if the owner is unknown.
	MarkedBy(at *Target, mac kea.Identifier) string
}

// SituationOf collects the situation of a NetworkConfiguration.
func (p Policy) SituationOf(from Source, nc *vitistack.NetworkConfiguration) (*Situation, error) {
	s := &Situation{Machine: nc, Named: map[string]*v1alpha1.KeaReservation{}, MarkedBy: map[kea.Identifier]string{}}

	var err error
	if s.Networks, err = from.Networks(nc.Namespace); err != nil {
		return nil, err
	}
	// A KeaReservation without a hardware address was written by a user, whatever its owner is.
	s.Owned = slices.DeleteFunc(slices.Clone(from.ControlledBy(nc)), func(r *v1alpha1.KeaReservation) bool { return HWAddressOf(r).IsZero() })
	at := p.AssignmentOf(nc, s.Networks).Target
	moves := at != nil && slices.ContainsFunc(s.Owned, func(observed *v1alpha1.KeaReservation) bool { return !InTarget(observed, at) })
	for _, mac := range MACsOf(nc) {
		if moves {
			s.MarkedBy[mac] = from.MarkedBy(at, mac)
		}
		if err := s.addNamed(from, ReservationName(nc.Name, mac)); err != nil {
			return nil, err
		}
		if err := s.addSameMAC(from, mac); err != nil {
			return nil, err
		}
		if err := s.addRivals(from, p, mac); err != nil {
			return nil, err
		}
	}
	return s, nil
}

// addNamed adds the KeaReservation with the given name, if it exists.
func (s *Situation) addNamed(from Source, name string) error {
	observed, err := from.Reservation(s.Machine.Namespace, name)
	if observed != nil {
		s.Named[name] = observed
	}
	return err
}

// addSameMAC adds the KeaReservations for a device that the NetworkConfiguration may adopt, or that
// another NetworkConfiguration controls. It ignores an owner reference to an object that does not exist.
func (s *Situation) addSameMAC(from Source, mac kea.Identifier) error {
	for _, observed := range from.ReservationsWith(mac) {
		name, controlled := ControllerOf(observed)
		if s.AddOwn(observed) || !controlled {
			continue
		}
		if IsNamesake(s.Machine, observed) {
			s.Namesakes = append(s.Namesakes, observed)
			continue
		}
		owner, err := from.Machine(observed.Namespace, name)
		if err != nil {
			return err
		}
		if owner != nil && Controls(owner, observed) && owner.UID != s.Machine.UID {
			s.Others = append(s.Others, OtherChild{observed, owner})
		}
	}
	return nil
}

// AddOwn adds a KeaReservation to s if s.Machine controls it or may adopt it, and reports whether that
// is the case. The cache may have changed since s.Owned was read, and a KeaReservation missing from
// s.Owned would be created twice.
func (s *Situation) AddOwn(observed *v1alpha1.KeaReservation) bool {
	switch {
	case OrphanOf(s.Machine, observed):
		s.Orphans = append(s.Orphans, observed)
	case !Controls(s.Machine, observed):
		return false
	case !slices.ContainsFunc(s.Owned, func(r *v1alpha1.KeaReservation) bool { return r.UID == observed.UID }):
		s.Owned = append(s.Owned, observed)
	}
	return true
}

func (s *Situation) addRivals(from Source, p Policy, mac kea.Identifier) error {
	for _, other := range from.MachinesWith(mac) {
		if other.UID == s.Machine.UID {
			continue
		}
		networks, err := from.Networks(other.Namespace)
		if err != nil {
			return err
		}
		s.Rivals = append(s.Rivals, Rival{Machine: other, Assignment: p.AssignmentOf(other, networks)})
	}
	return nil
}

// MarkedBy implements Source.MarkedBy with the mirror of a target's servers, which may be nil. It
// returns "" if the servers disagree, and does not contact Kea.
func MarkedBy(set *servers.Set, at *Target, mac kea.Identifier) string {
	if set == nil {
		return ""
	}
	owners := apply.Owners(set, reservation.Desired{Subnet: kea.SubnetRef{Prefix: PrefixOf(at.Subnet)}, Device: mac})
	if len(owners) != 1 {
		return ""
	}
	return owners[0]
}
