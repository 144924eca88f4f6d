// SPDX-License-Identifier: Apache-2.0

package networkconfiguration

import (
	"context"
	"maps"
	"slices"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	"k8s.io/apimachinery/pkg/api/equality"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/vitistack/provider-kea/internal/composition/expand"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/kube/fairqueue"
)

type queue = workqueue.TypedRateLimitingInterface[reconcile.Request]

// An enqueuer maps watch events to the NetworkConfigurations that they affect. It is stateless.
type enqueuer struct {
	vitistack client.Reader
	machines  machines
	policy    expand.Policy
	shard     connection.Shard
}

// A requestSet is a set of NetworkConfigurations to enqueue.
type requestSet map[types.NamespacedName]bool

func (c requestSet) enqueue(q queue) {
	for name := range c {
		q.Add(reconcile.Request{NamespacedName: name})
	}
}

// priorityNormal is controller-runtime's default, which new and edited objects have.
const priorityNormal = 0

// priorityReserved is the priority of a NetworkConfiguration whose reservation has just been
// created. When many machines are created at once, each machine then becomes Ready as soon as Kea
// has its reservation, instead of waiting behind the machines that have not been started.
const priorityReserved = 10

// enqueueReserved is like enqueue, but uses priorityReserved.
func (c requestSet) enqueueReserved(q queue) {
	for name := range c {
		fairqueue.AddWithPriority(q, priorityReserved, reconcile.Request{NamespacedName: name})
	}
}

// onNetworkConfiguration enqueues the NetworkConfiguration and its rivals, which may have become
// blocked or unblocked.
func (w *enqueuer) onNetworkConfiguration() handler.Funcs {
	add := func(q queue, versions ...client.Object) {
		c := requestSet{}
		for _, v := range versions {
			if nc, ok := v.(*vitistack.NetworkConfiguration); ok {
				w.addWithRivals(c, nc)
			}
		}
		c.enqueue(q)
	}
	handlers := handlerFuncs(add)
	handlers.CreateFunc = func(_ context.Context, e event.CreateEvent, q queue) {
		nc, ok := e.Object.(*vitistack.NetworkConfiguration)
		if ok && e.IsInInitialList { // The rivals are in the list too.
			fairqueue.AddWithPriority(q, priorityAtStart(nc), reconcile.Request{NamespacedName: client.ObjectKeyFromObject(nc)})
			return
		}
		add(q, e.Object)
	}
	return handlers
}

// priorityAtStart returns the priority of a NetworkConfiguration that exists when the controller starts.
// Unfinished work does not wait for the rest of the fleet.
func priorityAtStart(nc *vitistack.NetworkConfiguration) int {
	ready := apimeta.FindStatusCondition(nc.Status.Conditions, vitistack.ConditionReady)
	if ready == nil || meta.WasDeleted(nc) {
		return priorityNormal
	}
	if ready.Status != metav1.ConditionTrue || ready.ObservedGeneration != nc.Generation {
		return priorityNormal
	}
	return handler.LowPriority
}

// onNetworkNamespace enqueues the NetworkConfigurations that use or might use the NetworkNamespace,
// and their rivals.
func (w *enqueuer) onNetworkNamespace() handler.Funcs {
	add := func(q queue, versions ...client.Object) {
		c := requestSet{}
		nn := versions[0]
		for _, nc := range w.machines.in(nn.GetNamespace()) {
			if name := expand.NetworkNameOf(nc); name == "" || name == nn.GetName() {
				w.addWithRivals(c, nc)
			}
		}
		c.enqueue(q)
	}
	return handlerFuncs(add)
}

// onKeaReservation enqueues the NetworkConfigurations found by addUsers. If the KeaReservation is
// deleted, gains or loses its address or its access, or changes owner, it also enqueues every
// NetworkConfiguration with the same hardware address.
func (w *enqueuer) onKeaReservation() handler.Funcs {
	addRivals := func(c requestSet, o client.Object) {
		if r, ok := o.(expand.Child); ok {
			c.add(w.machines.withMAC(expand.HWAddressOf(r))...)
		}
	}
	return handler.Funcs{
		CreateFunc: func(_ context.Context, e event.CreateEvent, q queue) {
			c := requestSet{}
			w.addUsers(c, e.Object)
			c.enqueue(q)
		},
		UpdateFunc: func(_ context.Context, e event.UpdateEvent, q queue) {
			c := requestSet{}
			w.addUsers(c, e.ObjectNew)
			w.addUsers(c, e.ObjectOld)
			if !samePrecedence(e.ObjectOld, e.ObjectNew) {
				addRivals(c, e.ObjectNew)
			}
			if gainedAddress(e.ObjectOld, e.ObjectNew) {
				c.enqueueReserved(q)
				return
			}
			c.enqueue(q)
		},
		DeleteFunc: func(_ context.Context, e event.DeleteEvent, q queue) {
			c := requestSet{}
			w.addUsers(c, e.Object)
			addRivals(c, e.Object)
			c.enqueue(q)
		},
	}
}

// samePrecedence reports whether two versions of a KeaReservation have the same precedence over
// rivals for its hardware address.
func samePrecedence(a, b client.Object) bool {
	x, okX := a.(expand.Child)
	y, okY := b.(expand.Child)
	if !okX || !okY {
		return false
	}
	before := expand.PastOf(x)
	now := expand.PastOf(y)
	return before.HasAddress == now.HasAddress &&
		(before.Obstacle == decide.NoAccess) == (now.Obstacle == decide.NoAccess) &&
		equality.Semantic.DeepEqual(x.GetOwnerReferences(), y.GetOwnerReferences())
}

// gainedAddress reports whether a KeaReservation has gone from no reserved address to having one.
func gainedAddress(before, now client.Object) bool {
	x, okX := before.(expand.Child)
	y, okY := now.(expand.Child)
	if !okX || !okY {
		return false
	}
	return len(expand.AddressesOf(x).Reserved) == 0 && len(expand.AddressesOf(y).Reserved) > 0
}

// addUsers adds the NetworkConfigurations that control a KeaReservation, may adopt it or need its
// name.
func (w *enqueuer) addUsers(c requestSet, o client.Object) {
	r, ok := o.(expand.Child)
	if !ok {
		return
	}
	if name, ok := expand.ControllerOf(r); ok {
		c[types.NamespacedName{Namespace: r.GetNamespace(), Name: name}] = true
	}
	c.add(w.machines.wanting(r.GetNamespace(), r.GetName())...)
	for _, nc := range w.machines.withMAC(expand.HWAddressOf(r)) {
		if expand.OrphanOf(nc, r) {
			c.add(nc)
		}
	}
}

// addWithRivals adds a NetworkConfiguration and all others that share a hardware address with it.
func (w *enqueuer) addWithRivals(c requestSet, nc *vitistack.NetworkConfiguration) {
	c.add(nc)
	for _, mac := range expand.MACsOf(nc) {
		c.add(w.machines.withMAC(mac)...)
	}
}

// withRemovalsHeld returns the NetworkConfigurations in a namespace that have unconfirmed removals. An
// empty namespace means all namespaces.
func (w *enqueuer) withRemovalsHeld(namespace string) requestSet {
	out := requestSet{}
	for _, nc := range w.machines.in(namespace) {
		if removalsHeld(nc) {
			out.add(nc)
		}
	}
	return out
}

func (c requestSet) add(ncs ...*vitistack.NetworkConfiguration) {
	for _, nc := range ncs {
		c[client.ObjectKeyFromObject(nc)] = true
	}
}

// handlerFuncs returns handlers that call add with the event's object. For an update they pass the
// new version, then the old one.
func handlerFuncs(add func(q queue, versions ...client.Object)) handler.Funcs {
	return handler.Funcs{
		CreateFunc: func(_ context.Context, e event.CreateEvent, q queue) { add(q, e.Object) },
		UpdateFunc: func(_ context.Context, e event.UpdateEvent, q queue) { add(q, e.ObjectNew, e.ObjectOld) },
		DeleteFunc: func(_ context.Context, e event.DeleteEvent, q queue) { add(q, e.Object) },
	}
}

// changed returns a predicate that drops updates for which same reports true. It also drops the
// objects that exist when the controller starts, because all NetworkConfigurations are enqueued then.
func changed[T client.Object](same func(a, b T) bool) predicate.Funcs {
	return predicate.Funcs{
		CreateFunc: func(e event.CreateEvent) bool { return !e.IsInInitialList },
		UpdateFunc: func(e event.UpdateEvent) bool {
			before, okBefore := e.ObjectOld.(T)
			after, okAfter := e.ObjectNew.(T)
			return !okBefore || !okAfter || !same(before, after)
		},
	}
}

// repeated accepts the events that the cache sends for all objects, when the controller starts and
// every SyncInterval. handler.Funcs enqueues a resync with low priority.
var repeated = predicate.Funcs{UpdateFunc: func(e event.UpdateEvent) bool {
	return e.ObjectOld.GetResourceVersion() == e.ObjectNew.GetResourceVersion()
}}

// sameNetworkConfiguration ignores the status, which is mostly written by this controller.
func sameNetworkConfiguration(a, b *vitistack.NetworkConfiguration) bool {
	return sameMeta(a, b) && a.Generation == b.Generation && slices.Equal(a.Finalizers, b.Finalizers)
}

// sameNetworkNamespace ignores the status fields that the provider does not read, because each
// change enqueues every machine in the namespace.
func sameNetworkNamespace(a, b *vitistack.NetworkNamespace) bool {
	return sameMeta(a, b) &&
		a.Generation == b.Generation &&
		a.Status.IPv4Prefix == b.Status.IPv4Prefix &&
		a.Status.IPv6Prefix == b.Status.IPv6Prefix &&
		a.Status.VlanID == b.Status.VlanID &&
		a.Status.ProvisioningPhase == b.Status.ProvisioningPhase
}

// sameKeaReservation compares only the fields that affect a NetworkConfiguration's status, so that
// lease renewals do not cause reconciles.
func sameKeaReservation(a, b expand.Child) bool {
	x := expand.AddressesOf(a)
	y := expand.AddressesOf(b)
	gatewayA, dnsA := subnetOptionsOf(a)
	gatewayB, dnsB := subnetOptionsOf(b)
	return sameMeta(a, b) &&
		a.GetGeneration() == b.GetGeneration() &&
		equality.Semantic.DeepEqual(a.GetOwnerReferences(), b.GetOwnerReferences()) &&
		slices.Equal(x.Reserved, y.Reserved) &&
		x.Lease == y.Lease &&
		gatewayA == gatewayB &&
		slices.Equal(dnsA, dnsB) &&
		a.GetCondition(xpv2.TypeReady).Equal(b.GetCondition(xpv2.TypeReady)) &&
		a.GetCondition(xpv2.TypeSynced).Status == b.GetCondition(xpv2.TypeSynced).Status
}

func sameMeta(a, b client.Object) bool {
	return a.GetUID() == b.GetUID() &&
		meta.WasDeleted(a) == meta.WasDeleted(b) &&
		maps.Equal(a.GetLabels(), b.GetLabels()) &&
		maps.Equal(a.GetAnnotations(), b.GetAnnotations())
}
