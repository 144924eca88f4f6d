// SPDX-License-Identifier: Apache-2.0

package keareservation

import (
	"net/netip"
	"slices"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/controller/convert"
	"github.com/vitistack/provider-kea/internal/controller/keareservation/apply"
	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kube/gate"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/servers"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// A Resource is a KeaReservation or a KeaReservation6.
type Resource interface {
	*v1alpha1.KeaReservation | *v1alpha1.KeaReservation6
	lifecycle.Resource
}

// Kind describes KeaReservations or KeaReservation6s to package lifecycle. sets contains the servers
// of the kind's family, and all lists every resource of the kind.
func Kind[T Resource](sets *connection.Sets, all lifecycle.Finder[T]) lifecycle.Kind[T] {
	return (&shared[T]{sets: sets, all: all}).kind()
}

func (s *shared[T]) kind() lifecycle.Kind[T] {
	k := lifecycle.Kind[T]{
		Subnet:        func(mg T) (kea.SubnetRef, error) { return convert.SubnetOf(mg) },
		ExternalKey:   func(mg T) mirror.Topic { return externalKeyOf(mg) },
		CreationState: func(mg T) lifecycle.CreationState { return creationStateOf(mg) },
		IsBlocked:     isBlocked,
		Connector: func(openScope lifecycle.ScopeOpener, recorder event.Recorder) managed.TypedExternalConnector[T] {
			return &connector[T]{shared: s, openScope: openScope, recorder: recorder}
		},
		SetExternalName: func(mg T) error { return setExternalName(mg) },
		Published:       func(mg T) []mirror.Topic { return publishedBy(mg) },
		Expect: func(mg T, scope lifecycle.Scope) bool {
			desired, err := desiredInScope(mg, scope)
			return err == nil && convert.SpecOf(mg).IPAddress == "" && apply.Expect(scope.Servers, desired)
		},
		Forget: func(mg T, set *servers.Set) {
			if desired, err := desiredOf(mg); err == nil {
				apply.Forget(set, desired)
			}
		},
	}
	switch k := any(&k).(type) {
	case *lifecycle.Kind[*v1alpha1.KeaReservation]:
		k.CRD, k.GVK = gate.KeaReservations, v1alpha1.KeaReservationGroupVersionKind
		k.New = func() *v1alpha1.KeaReservation { return &v1alpha1.KeaReservation{} }
		k.NewList = func() client.ObjectList { return &v1alpha1.KeaReservationList{} }
	case *lifecycle.Kind[*v1alpha1.KeaReservation6]:
		k.CRD, k.GVK = gate.KeaReservation6s, v1alpha1.KeaReservation6GroupVersionKind
		k.New = func() *v1alpha1.KeaReservation6 { return &v1alpha1.KeaReservation6{} }
		k.NewList = func() client.ObjectList { return &v1alpha1.KeaReservation6List{} }
	}
	k.Count = lifecycle.ConditionCounter[T](s.sets, k.GVK.Kind, v1alpha1.TypeLeaseConfirmed)
	return k
}

func isBlocked(reason xpv2.ConditionReason) bool { return decide.Blocks(string(reason)) }

// externalKeyOf returns the topic of the device, or "" if its identifier is invalid.
func externalKeyOf(mg lifecycle.Resource) mirror.Topic {
	device, err := convert.DeviceOf(mg)
	if err != nil {
		return ""
	}
	return mirror.DeviceTopic(device)
}

// TopicsOf returns the topics that a resource depends on: its device, its subnet, and its current
// or intended addresses. A resource that waits for an address is enqueued when the address is freed.
func TopicsOf[T Resource](mg T) []mirror.Topic {
	var out []mirror.Topic
	add := func(t mirror.Topic, ok bool) {
		if ok {
			out = append(out, t)
		}
	}
	device := externalKeyOf(mg)
	add(device, device != "")
	id, _ := convert.DeviceOf(mg)
	if mac := id.EmbeddedMAC(); !mac.IsZero() {
		out = append(out, mirror.DeviceTopic(mac).Linked())
	}
	last := convert.StatusOf(mg)
	addresses := convert.SpecOf(mg).Addresses()
	if len(addresses) == 0 && last.Lease != nil {
		if leased, err := netip.ParseAddr(last.Lease.IPAddress); err == nil {
			addresses = append(addresses, leased)
		}
	}
	for _, a := range append(addresses, last.Addresses()...) {
		topic := mirror.AddressTopic(a)
		add(topic, !slices.Contains(out, topic))
	}
	if subnet, err := convert.SubnetOf(mg); err == nil {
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
func creationStateOf(mg lifecycle.Resource) lifecycle.CreationState {
	switch {
	case wasInKea(mg):
		return lifecycle.Created
	case hasBegun(mg):
		return lifecycle.CreationStarted
	case convert.SpecOf(mg).IPAddress != "", !meta.GetExternalCreatePending(mg).IsZero():
		return lifecycle.MaybeCreated
	default:
		return lifecycle.NotCreated
	}
}

// wasInKea reports whether Kea had the reservation, with or without an address, when it was last observed.
func wasInKea(mg lifecycle.Resource) bool {
	p := convert.StatusOf(mg)
	return p.IPAddress != "" || p.HWAddress != "" || p.Identifier != nil
}

// hasBegun reports whether a create is known to have started. The external-create-pending annotation
// is evidence of that, unless the KeaReservation was created with the annotation.
func hasBegun(mg lifecycle.Resource) bool {
	return !meta.GetExternalCreatePending(mg).IsZero() && (!isFromLease(mg) || !neverReserved(mg))
}

// isFromLease reports whether the provider created a KeaReservation with the address of the device's
// lease. A KeaReservation that was restored from a backup has the reserved address instead.
func isFromLease(mg lifecycle.Resource) bool {
	return mg.GetAnnotations()[v1alpha1.AnnotationKeyExpectedAddress] != "" && !lifecycle.IsRestored(mg)
}

// hasExpectedAddress reports whether the provider copied the address in the spec from a lease and has
// not reserved it yet. Such an address is not user input.
func hasExpectedAddress(mg lifecycle.Resource) bool {
	p := convert.SpecOf(mg)
	return isFromLease(mg) && neverReserved(mg) && len(p.MoreAddresses) == 0 && p.IPAddress == mg.GetAnnotations()[v1alpha1.AnnotationKeyExpectedAddress]
}

// neverReserved reports whether nothing has been reserved yet, according to the status.
func neverReserved(mg lifecycle.Resource) bool {
	switch mg.GetCondition(xpv2.TypeReady).Reason {
	case "", xpv2.ReasonCreating, v1alpha1.ReasonAwaitingLease, v1alpha1.ReasonNoFreeAddress, v1alpha1.ReasonAwaitingServer,
		v1alpha1.ReasonNoLeaseToPin, v1alpha1.ReasonOtherReservation, v1alpha1.ReasonWouldLoseAddress:
		return !wasInKea(mg)
	default:
		return false
	}
}
