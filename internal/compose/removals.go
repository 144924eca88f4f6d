// SPDX-License-Identifier: Apache-2.0

package compose

import (
	apimeta "k8s.io/apimachinery/pkg/api/meta"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/vitistack"
)

// ConditionRemovalsHeld is the type of the condition on a NetworkConfiguration whose KeaReservations
// are kept from being removed. The condition also preserves the hold across restarts of the provider.
const ConditionRemovalsHeld = "RemovalsHeld"

// chosenByUser reports whether the user moved a NetworkConfiguration out of a KeaReservation's
// network by changing spec.networkNamespaceName. All other moves are side effects of changes to
// other objects.
func chosenByUser(nc *vitistack.NetworkConfiguration, r *v1alpha1.KeaReservation, at *Target) bool {
	return NetworkNameOf(nc) != "" && r.Labels[LabelNetworkNamespace] != LabelValue(at.Network)
}

// lostByReading reports whether a hardware address disappeared from a NetworkConfiguration without
// an edit of its spec. This happens when the field is dropped from the CRD, which leaves the
// generation unchanged.
func lostByReading(nc *vitistack.NetworkConfiguration, mac kea.Identifier) bool {
	if held := apimeta.FindStatusCondition(nc.Status.Conditions, ConditionRemovalsHeld); held != nil && held.ObservedGeneration == nc.Generation {
		return true
	}
	ready := apimeta.FindStatusCondition(nc.Status.Conditions, vitistack.ConditionReady)
	return LastReported(nc)[mac] != nil && ready != nil && ready.ObservedGeneration == nc.Generation
}

// Recreates reports whether a device needs a new KeaReservation in the target of gone.
func (p Policy) Recreates(s *Situation, mac kea.Identifier, gone *v1alpha1.KeaReservation) bool {
	c := p.AssignmentOf(s.Machine, s.Networks)
	if !c.Ours || c.Target == nil {
		// If the target is unknown, wait: the network will most likely return unchanged.
		return c.Ours
	}
	other, _ := OtherUser(s, mac, c.Target, nil)
	return InTarget(gone, c.Target) && other == "" && copiesOf(s, mac, c.Target).Current == nil
}
