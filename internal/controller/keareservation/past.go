// SPDX-License-Identifier: Apache-2.0

package keareservation

import (
	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	corev1 "k8s.io/api/core/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/lifecycle/convert"
)

// AnnotationInitialAddresses marks a KeaReservation6 that the composition controller created with addresses.
const AnnotationInitialAddresses = v1alpha1.Group + "/initial-addresses"

// Past is what the status and the annotations of a resource show about its earlier reconciles.
type Past struct {
	decide.Past

	// Obstacle and Service describe the last observation.
	Obstacle decide.Obstacle
	Service  decide.Service
	// Current means that the last observation was for the current spec.
	Current bool

	// Existed means that Kea had a reservation, with or without an address, at the last observation.
	// MayExist is false if the resource cannot have written a reservation.
	Existed, MayExist bool
	// HasAddress means that Kea has reserved an address for the resource, even if the spec is blocked.
	HasAddress bool
	// DeletesUnmarked means that the reservation is deleted with the resource even if it has no marker.
	DeletesUnmarked bool
	// CreateFailed means that the last reconcile failed, and that a write may have been its cause.
	CreateFailed bool

	// ExpectsAddress means that the provider copied the address in the spec from a lease, and has not
	// reserved it yet. Such an address is not user input.
	ExpectsAddress bool
	// CreatedWithAddress means that the spec had its address from the start, and did not get it from the
	// composition controller. For a generated resource, that shows a restore from a backup.
	CreatedWithAddress bool
}

// Past derives the past of a resource. No other code draws conclusions from a stored reason. The finalizer is
// no evidence, because the resources of a NetworkConfiguration are created with it.
func (r *Reservation) Past() Past {
	status := &r.Status
	ready := lifecycle.ObservedReady(r)
	reason, _ := decide.EvidenceOf(string(ready.Reason))
	out := Past{Obstacle: reason.Obstacle, Service: reason.Service, Current: ready.ObservedGeneration == r.GetGeneration()}
	out.Published = status.Addresses
	out.LostOptions = status.LostOptions

	var upToDate, differs, conflicts bool
	for _, s := range status.Servers {
		upToDate = upToDate || s.State == v1alpha1.ServerStateReserved
		differs = differs || s.State != v1alpha1.ServerStateReserved && s.State != v1alpha1.ServerStateUnknown
		// A server that has the subnet is blocked by a reservation that the resource has only observed.
		conflicts = conflicts || s.State == v1alpha1.ServerStateBlocked && s.SubnetID != nil
		if id := convert.SubnetID(s.SubnetID); id != 0 && id != convert.SubnetID(status.SubnetID) {
			if out.SubnetIDs == nil {
				out.SubnetIDs = map[string]uint32{}
			}
			out.SubnetIDs[s.Name] = id
		}
	}

	published := len(status.Addresses) > 0
	manages := !lifecycle.ObserveOnly(r)
	out.Existed = published || status.HWAddress != "" || status.Identifier != nil
	// An observer is Ready although no server is up to date, because the reservation lacks its marker.
	mayHaveOnlyObserved := differs && !upToDate && lifecycle.SpecChanged(r.Resource)
	if published && manages {
		out.DeletesUnmarked = reason.Claim == decide.Deletes && !conflicts && !mayHaveOnlyObserved
		out.Managed = out.DeletesUnmarked || reason.Claim == decide.Overwrites
	}
	// While the subnet is missing, an address in the status is only a record for a later restore.
	out.HasAddress = ready.Status == corev1.ConditionTrue || published && reason.Obstacle != decide.OtherOwner && reason.Obstacle != decide.NoSubnet
	if (published || len(status.DelegatedPrefixes) > 0) && manages && reason.Claim != decide.NoClaim {
		out.LastObserved = status.reservation()
	}
	if lost := status.LostAtGeneration; lost != 0 && lost == r.GetGeneration() || out.Current && upToDate && !differs {
		out.Accepted = status.reservation()
	}
	if out.Current {
		out.Shortage = shortageOf(status.AddressShortage)
	}

	// The composition controller sets external-create-pending together with the expected address, before any
	// write. A resource from a backup has both annotations too, but its address is long established.
	pending := !meta.GetExternalCreatePending(r).IsZero()
	restored := lifecycle.IsRestored(r)
	expected := r.GetAnnotations()[v1alpha1.AnnotationKeyExpectedAddress]
	awaitsFirstWrite := expected != "" && !restored && reason.PrecedesWrite && !out.Existed
	out.ExpectsAddress = awaitsFirstWrite && len(r.Addresses) == 1 && firstText(r.Addresses) == expected
	out.WriteStarted = pending && !awaitsFirstWrite
	out.MayExist = out.Existed || pending || len(r.Addresses) > 0
	out.MayWithdraw = manages && (out.Existed || pending && !restored)
	out.CreateFailed = pending && r.GetCondition(xpv2.TypeSynced).Status == corev1.ConditionFalse
	out.History = lifecycle.HistoryOf(r, out.common())

	specEdits := r.GetGeneration() - 1
	if meta.WasDeleted(r) {
		specEdits-- // The API server increments the generation when it sets the deletion timestamp.
	}
	composed := expected != "" || r.GetAnnotations()[AnnotationInitialAddresses] != ""
	out.CreatedWithAddress = len(r.Addresses) > 0 && specEdits <= 0 && (restored || !composed)
	return out
}

// common returns the part of the past that all kinds have.
func (p Past) common() lifecycle.Past {
	return lifecycle.Past{
		Existed:      p.Existed,
		WriteStarted: p.WriteStarted,
		Denied:       p.Obstacle == decide.NoAccess,
		Blocked:      p.Obstacle != decide.NoObstacle,
	}
}
