// SPDX-License-Identifier: Apache-2.0

package keareservation

import (
	"fmt"
	"slices"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/controller/convert"
	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
)

// desiredOf returns the desired state of a resource, with its annotations and history. It
// returns an error for a spec that the API server would refuse.
func desiredOf(mg lifecycle.Resource) (decide.Desired, error) {
	desired, err := convert.DesiredReservation(mg)
	if err != nil {
		return decide.Desired{}, err
	}
	desired.Adopt, desired.Abandon = lifecycle.Adopts(mg), lifecycle.Abandoned(mg)
	desired.Begun, desired.Accepted, desired.LastObserved = hasBegun(mg), acceptedOf(mg), lastObservedOf(mg)
	desired.LostOptions, desired.History = convert.StatusOf(mg).LostOptions, lifecycle.HistoryOf(mg, creationStateOf(mg))
	desired.SetPublished(convert.StatusOf(mg).Addresses())
	// A resource that was restored from a backup has no status, but its address is long established.
	isNew := !meta.GetExternalCreatePending(mg).IsZero() && !lifecycle.IsRestored(mg)
	desired.MayWithdraw = (isNew || wasInKea(mg)) && !lifecycle.ObserveOnly(mg)
	if lifecycle.ObserveOnly(mg) {
		desired.Allocation = nil
	}
	if desired.Allocation != nil {
		desired.Allocation.LastShortage = lastShortage(mg)
	}
	return desired, nil
}

// setExternalName sets the external name to the device's identifier in its canonical form. It returns
// an error if the resource already has a different external name.
func setExternalName(mg lifecycle.Resource) error {
	id, err := convert.DeviceOf(mg)
	if err != nil {
		return err
	}
	name := meta.GetExternalName(mg)
	if parsed, _ := kea.ParseExternalName(name); name != "" && parsed != id {
		return fmt.Errorf("cannot use the external name %q: it must be %s, which identifies the device; correct the annotation %s or leave it out",
			name, id.ExternalName(), meta.AnnotationKeyExternalName)
	}
	meta.SetExternalName(mg, id.ExternalName())
	return nil
}

// acceptedOf returns the reservation in the status if it was up to date with the current spec, and
// nil otherwise. After a restart, this tells the provider how Kea normalized the spec.
func acceptedOf(mg lifecycle.Resource) *kea.Reservation {
	p := convert.StatusOf(mg)
	if p.LostAtGeneration != 0 && p.LostAtGeneration == mg.GetGeneration() {
		return convert.ReservationFromStatus(p)
	}
	reserved := func(s v1alpha1.ServerObservation) bool { return s.State == v1alpha1.ServerStateReserved }
	differs := func(s v1alpha1.ServerObservation) bool { return !reserved(s) && s.State != v1alpha1.ServerStateUnknown }
	if mg.GetCondition(xpv2.TypeReady).ObservedGeneration != mg.GetGeneration() || !slices.ContainsFunc(p.Servers, reserved) || slices.ContainsFunc(p.Servers, differs) {
		return nil
	}
	return convert.ReservationFromStatus(p)
}

// lastObservedOf returns the reservation in the status, whichever spec it was written for. It
// returns nil if the status has neither an address nor a delegated prefix, or shows a reservation
// that the resource has not adopted.
func lastObservedOf(mg lifecycle.Resource) *kea.Reservation {
	p := convert.StatusOf(mg)
	notAdopted := []xpv2.ConditionReason{v1alpha1.ReasonNotAllowed, v1alpha1.ReasonAddressDiffers, v1alpha1.ReasonMayServeDHCPv6, v1alpha1.ReasonMayServeDHCPv4}
	if p.IPAddress == "" && len(p.DelegatedPrefixes) == 0 || lifecycle.ObserveOnly(mg) || slices.Contains(notAdopted, mg.GetCondition(xpv2.TypeReady).Reason) {
		return nil
	}
	return convert.ReservationFromStatus(p)
}
