// SPDX-License-Identifier: Apache-2.0

package networkconfiguration

import (
	"context"
	"fmt"
	"net/netip"
	"slices"

	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/mirror"
	"github.com/vitistack/provider-kea/internal/reservation"
	"github.com/vitistack/provider-kea/internal/reservation/apply"
	"github.com/vitistack/provider-kea/internal/vitistack"
)

// situationOf reads the situation of a NetworkConfiguration from the caches. The objects in the
// result must not be modified.
func (r *reconciler) situationOf(ctx context.Context, nc *vitistack.NetworkConfiguration, networks networksOf) (*situation, error) {
	s := &situation{nc: nc, named: map[string]*v1alpha1.KeaReservation{}, markedBy: map[kea.Identifier]string{}}

	var err error
	if s.networks, err = networks.in(ctx, nc.Namespace); err != nil {
		return nil, err
	}
	s.owned = r.reservations.ControlledBy(nc.Namespace, nc.UID)
	at := r.policy.assignmentOf(nc, s.networks).target
	moves := at != nil && slices.ContainsFunc(s.owned, func(observed *v1alpha1.KeaReservation) bool { return !inTarget(observed, at) })
	for _, mac := range macsOf(nc) {
		if moves {
			s.markedBy[mac] = r.markedBy(at, mac)
		}
		if err := r.addNamed(ctx, s, reservationName(nc.Name, mac)); err != nil {
			return nil, err
		}
		if err := r.addSameMAC(ctx, s, mac); err != nil {
			return nil, err
		}
		if err := r.addRivals(ctx, s, mac, networks); err != nil {
			return nil, err
		}
	}
	return s, nil
}

// markedBy returns the owner (namespace/name) in the ownership marker of a device's reservation in
// a target. It returns "" if the owner is unknown or the servers disagree. It does not contact Kea.
func markedBy(sets *connection.Sets, at *target, mac kea.Identifier) string {
	set, running := sets.Running(at.config)
	prefix, err := netip.ParsePrefix(at.subnet)
	if !running || err != nil {
		return ""
	}
	owners := apply.Owners(set, reservation.Desired{Subnet: kea.SubnetRef{Prefix: prefix}, Device: mac})
	if len(owners) != 1 {
		return ""
	}
	return owners[0]
}

// addNamed adds the KeaReservation with the given name to s.named, if it exists.
func (r *reconciler) addNamed(ctx context.Context, s *situation, name string) error {
	observed := &v1alpha1.KeaReservation{}
	err := r.kube.Get(ctx, client.ObjectKey{Namespace: s.nc.Namespace, Name: name}, observed, client.UnsafeDisableDeepCopy)
	switch {
	case err == nil:
		s.named[name] = observed
	case !kerrors.IsNotFound(err):
		return fmt.Errorf("cannot get KeaReservation %s: %w", name, err)
	}
	return nil
}

// addSameMAC adds the KeaReservations for a device that nc may adopt, or that
// another NetworkConfiguration controls.
func (r *reconciler) addSameMAC(ctx context.Context, s *situation, mac kea.Identifier) error {
	for _, observed := range r.reservations.With(mirror.DeviceTopic(mac)) {
		if s.addOwn(observed) {
			continue
		}
		owner, err := r.ownerOf(ctx, observed)
		if err != nil {
			return err
		}
		if owner != nil && owner.UID != s.nc.UID {
			s.others = append(s.others, otherChild{observed, owner})
		}
	}
	return nil
}

// addOwn adds a KeaReservation to s if s.nc controls it or may adopt it, and reports whether that
// is the case. The cache may have changed since s.owned was read, and a KeaReservation missing from
// s.owned would be created twice.
func (s *situation) addOwn(observed *v1alpha1.KeaReservation) bool {
	switch {
	case orphanOf(s.nc, observed):
		s.orphans = append(s.orphans, observed)
	case !controls(s.nc, observed):
		return false
	case !slices.ContainsFunc(s.owned, func(r *v1alpha1.KeaReservation) bool { return r.UID == observed.UID }):
		s.owned = append(s.owned, observed)
	}
	return true
}

// ownerOf returns the NetworkConfiguration that controls a KeaReservation, or nil. It ignores an
// owner reference to an object that does not exist.
func (r *reconciler) ownerOf(ctx context.Context, observed *v1alpha1.KeaReservation) (*vitistack.NetworkConfiguration, error) {
	name, ok := controllerOf(observed)
	if !ok {
		return nil, nil
	}
	owner := &vitistack.NetworkConfiguration{}
	err := r.vitistack.Get(ctx, client.ObjectKey{Namespace: observed.Namespace, Name: name}, owner, client.UnsafeDisableDeepCopy)
	switch {
	case client.IgnoreNotFound(err) != nil:
		return nil, fmt.Errorf("cannot get NetworkConfiguration %s/%s: %w", observed.Namespace, name, err)
	case err == nil && controls(owner, observed):
		return owner, nil
	}
	return nil, nil
}

func (r *reconciler) addRivals(ctx context.Context, s *situation, mac kea.Identifier, networks networksOf) error {
	for _, other := range r.machines.withMAC(mac) {
		if other.UID == s.nc.UID {
			continue
		}
		there, err := networks.in(ctx, other.Namespace)
		if err != nil {
			return err
		}
		s.rivals = append(s.rivals, rival{nc: other, assignment: r.policy.assignmentOf(other, there)})
	}
	return nil
}

// networksOf memoizes the NetworkNamespaces of each namespace for one reconcile.
type networksOf struct {
	reader client.Reader
	known  map[string][]vitistack.NetworkNamespace
}

func newNetworksOf(reader client.Reader) networksOf {
	return networksOf{reader: reader, known: map[string][]vitistack.NetworkNamespace{}}
}

func (n networksOf) in(ctx context.Context, namespace string) ([]vitistack.NetworkNamespace, error) {
	if known, ok := n.known[namespace]; ok {
		return known, nil
	}
	l := &vitistack.NetworkNamespaceList{}
	if err := n.reader.List(ctx, l, client.InNamespace(namespace), client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("cannot list NetworkNamespaces: %w", err)
	}
	n.known[namespace] = l.Items
	return l.Items, nil
}
