// SPDX-License-Identifier: Apache-2.0

package keareservation

import (
	"net/netip"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/convert"
	"github.com/vitistack/provider-kea/internal/gate"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/mirror"
	"github.com/vitistack/provider-kea/internal/reservation"
	"github.com/vitistack/provider-kea/internal/reservation/apply"
	"github.com/vitistack/provider-kea/internal/servers"
)

// Kind describes KeaReservations to package lifecycle. all lists every KeaReservation.
func Kind(sets *connection.Sets, all lifecycle.Finder[*v1alpha1.KeaReservation]) lifecycle.Kind[*v1alpha1.KeaReservation] {
	return (&shared{sets: sets, all: all}).kind()
}

func (s *shared) kind() lifecycle.Kind[*v1alpha1.KeaReservation] {
	return lifecycle.Kind[*v1alpha1.KeaReservation]{
		CRD: gate.KeaReservations, GVK: v1alpha1.KeaReservationGroupVersionKind,
		New:     func() *v1alpha1.KeaReservation { return &v1alpha1.KeaReservation{} },
		NewList: func() client.ObjectList { return &v1alpha1.KeaReservationList{} },
		Subnet: func(mg *v1alpha1.KeaReservation) (kea.SubnetRef, error) {
			return convert.ReservationSubnet(mg.Spec.ForProvider)
		},
		ExternalKey:   externalKeyOf,
		CreationState: creationStateOf,
		IsBlocked:     isBlocked,
		Connector: func(openScope lifecycle.ScopeOpener, recorder event.Recorder) managed.TypedExternalConnector[*v1alpha1.KeaReservation] {
			return &connector{shared: s, openScope: openScope, recorder: recorder}
		},
		SetExternalName: setExternalName,
		Expect: func(mg *v1alpha1.KeaReservation, scope lifecycle.Scope) bool {
			desired, err := desiredInScope(mg, scope)
			return err == nil && mg.Spec.ForProvider.IPAddress == "" && apply.Expect(scope.Servers, desired)
		},
		Forget: func(mg *v1alpha1.KeaReservation, set *servers.Set) {
			if desired, err := desiredOf(mg); err == nil {
				apply.Forget(set, desired)
			}
		},
		Count: lifecycle.ConditionCounter[*v1alpha1.KeaReservation](s.sets, v1alpha1.KeaReservationKind, v1alpha1.TypeLeaseConfirmed),
	}
}

func isBlocked(reason xpv2.ConditionReason) bool { return reservation.Blocks(string(reason)) }

// externalKeyOf returns the topic of the device, or "" if its identifier is invalid.
func externalKeyOf(mg *v1alpha1.KeaReservation) mirror.Topic {
	device, err := convert.ReservationDevice(mg.Spec.ForProvider)
	if err != nil {
		return ""
	}
	return mirror.DeviceTopic(device)
}

// TopicsOf returns the topics that a KeaReservation depends on: its device, its subnet, and its current
// or intended address. A resource that waits for an address is enqueued when the address is freed.
func TopicsOf(mg *v1alpha1.KeaReservation) []mirror.Topic {
	var out []mirror.Topic
	add := func(t mirror.Topic, ok bool) {
		if ok {
			out = append(out, t)
		}
	}
	device := externalKeyOf(mg)
	add(device, device != "")
	p, last := mg.Spec.ForProvider, mg.Status.AtProvider
	text := p.IPAddress
	if text == "" && last.Lease != nil {
		text = last.Lease.IPAddress
	}
	if text == "" {
		text = last.IPAddress
	}
	address, err := netip.ParseAddr(text)
	add(mirror.AddressTopic(address), err == nil)
	if published := publishedAddress(mg); published.IsValid() && published != address {
		out = append(out, mirror.AddressTopic(published))
	}
	if subnet, err := convert.ReservationSubnet(p); err == nil {
		add(mirror.PrefixTopic(subnet.Prefix), subnet.Prefix.IsValid())
		add(mirror.SubnetIDTopic(subnet.ID), !subnet.Prefix.IsValid())
	}
	ids := []uint32{convert.SubnetID(last.SubnetID)}
	for _, s := range last.Servers {
		ids = append(ids, convert.SubnetID(s.SubnetID))
	}
	for i, id := range ids {
		add(mirror.SubnetIDTopic(id), id != 0 && (i == 0 || id != ids[0]))
	}
	// The SubnetNotFound message lists the existing subnets.
	add(mirror.AnySubnet, mg.GetCondition(xpv2.TypeReady).Reason == v1alpha1.ReasonSubnetNotFound)
	return out
}

// creationStateOf returns how far the creation has progressed. The finalizer is no evidence, because
// the KeaReservations of a NetworkConfiguration are created with it.
func creationStateOf(mg *v1alpha1.KeaReservation) lifecycle.CreationState {
	switch {
	case wasInKea(mg):
		return lifecycle.Created
	case hasBegun(mg):
		return lifecycle.CreationStarted
	case mg.Spec.ForProvider.IPAddress != "", !meta.GetExternalCreatePending(mg).IsZero():
		return lifecycle.MaybeCreated
	default:
		return lifecycle.NotCreated
	}
}

// wasInKea reports whether Kea had the reservation, with or without an address, when it was last observed.
func wasInKea(mg *v1alpha1.KeaReservation) bool {
	p := &mg.Status.AtProvider
	return p.IPAddress != "" || p.HWAddress != "" || p.Identifier != nil
}

// hasBegun reports whether a create is known to have started. The external-create-pending annotation
// is evidence of that, unless the KeaReservation was created with the annotation.
func hasBegun(mg *v1alpha1.KeaReservation) bool {
	return !meta.GetExternalCreatePending(mg).IsZero() && (!isFromLease(mg) || !neverReserved(mg))
}

// isFromLease reports whether the provider created a KeaReservation with the address of the device's
// lease. A KeaReservation that was restored from a backup has the reserved address instead.
func isFromLease(mg *v1alpha1.KeaReservation) bool {
	return mg.Annotations[v1alpha1.AnnotationKeyExpectedAddress] != "" && !lifecycle.IsRestored(mg)
}

// hasExpectedAddress reports whether the provider copied the address in the spec from a lease and has
// not reserved it yet. Such an address is not user input.
func hasExpectedAddress(mg *v1alpha1.KeaReservation) bool {
	return isFromLease(mg) && neverReserved(mg) && mg.Spec.ForProvider.IPAddress == mg.Annotations[v1alpha1.AnnotationKeyExpectedAddress]
}

// neverReserved reports whether nothing has been reserved yet, according to the status.
func neverReserved(mg *v1alpha1.KeaReservation) bool {
	switch mg.GetCondition(xpv2.TypeReady).Reason {
	case "", xpv2.ReasonCreating, v1alpha1.ReasonAwaitingLease, v1alpha1.ReasonNoFreeAddress, v1alpha1.ReasonAwaitingServer:
		return !wasInKea(mg)
	default:
		return false
	}
}
