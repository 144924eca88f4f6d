// SPDX-License-Identifier: Apache-2.0

package networkconfiguration

import (
	"errors"
	"testing"
	"time"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	toolscache "k8s.io/client-go/tools/cache"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/priorityqueue"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	. "github.com/vitistack/provider-kea/internal/composition/expandtest"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/kube/fairqueue"
)

func TestChanged(t *testing.T) {
	here := At("10.0.0.0/24")
	child := func(o ...ReservationOption) client.Object { return Reservation(Machine("vm", nil), here, MAC1, o...) }
	vm := func(o ...MachineOption) client.Object { return Machine("vm", []string{MAC1}, o...) }
	network := func(prefix string, o ...NetworkOption) client.Object {
		out := Network("net", prefix, 0, o...)
		return &out
	}
	ofChildren := changed(sameKeaReservation)
	ofMachines := changed(sameNetworkConfiguration)
	ofNetworks := changed(sameNetworkNamespace)

	cases := map[string]struct {
		reason        string
		of            predicate.Predicate
		before, after client.Object
		want          bool
	}{
		"OwnStatus":    {"A status change of a NetworkConfiguration does not trigger a reconcile", ofMachines, vm(), vm(WithStatus(Reported(Confirmed))), false},
		"Spec":         {"A spec change of a NetworkConfiguration triggers a reconcile", ofMachines, vm(), vm(func(nc *vitistack.NetworkConfiguration) { nc.Generation = 2 }), true},
		"Deletion":     {"The deletion of a NetworkConfiguration triggers a reconcile", ofMachines, vm(), vm(Deleted), true},
		"Finalizer":    {"A new finalizer triggers a reconcile, because it may be kea-operator's", ofMachines, vm(), vm(finalizedByKeaOperator), true},
		"Prefix":       {"A change of a NetworkNamespace's prefix triggers a reconcile", ofNetworks, network(""), network("10.0.0.0/24"), true},
		"Config":       {"A change of a NetworkNamespace's provider configuration triggers a reconcile", ofNetworks, network(""), network("", Annotated("ProviderConfig/a")), true},
		"Phase":        {"A change of a NetworkNamespace's provisioning phase triggers a reconcile", ofNetworks, network("", Provisioning("Pending")), network("", Provisioning("Ready")), true},
		"VLAN":         {"The VLAN selects the network of a machine", ofNetworks, network(""), network("", func(nn *vitistack.NetworkNamespace) { nn.Status.VlanID = 7 }), true},
		"UnusedStatus": {"The provider does not read the message of a network", ofNetworks, network(""), network("", func(nn *vitistack.NetworkNamespace) { nn.Status.Message = "ok" }), false},
		"Renewal": {
			"A lease renewal does not trigger a reconcile", ofChildren, child(WithAddress, Leased("10.0.0.5")),
			child(WithAddress, Leased("10.0.0.5"), func(r *v1alpha1.KeaReservation) {
				r.Status.AtProvider.Lease.Expires.Time = Epoch.Add(2 * time.Hour)
			}), false,
		},
		"Lease":   {"A change of the leased address triggers a reconcile", ofChildren, child(WithAddress, Leased("10.0.0.7")), child(WithAddress, Leased("10.0.0.5")), true},
		"Address": {"A newly reserved address triggers a reconcile", ofChildren, child(), child(WithAddress), true},
		"Message": {"A change of a KeaReservation's Ready message triggers a reconcile", ofChildren, child(Unready("A", "a")), child(Unready("A", "b")), true},
		"Unsynced": {"A KeaReservation that fails to sync triggers a reconcile", ofChildren, child(WithAddress),
			child(WithAddress, func(r *v1alpha1.KeaReservation) { r.SetConditions(xpv2.ReconcileError(errors.New("no"))) }), true},
		"Orphaned": {"A KeaReservation that loses its owner reference triggers a reconcile", ofChildren, child(), child(Orphaned), true},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if got := tc.of.Update(event.UpdateEvent{ObjectOld: tc.before, ObjectNew: tc.after}); got != tc.want {
				t.Errorf("\n%s\nUpdate(...): want %t, got %t", tc.reason, tc.want, got)
			}
		})
	}
}

// TestInitialList checks that only the NetworkConfigurations of the initial list are enqueued at the start.
func TestInitialList(t *testing.T) {
	child := Reservation(Machine("vm", nil), At("10.0.0.0/24"), MAC1)
	for _, initial := range []bool{true, false} {
		if got := changed(sameKeaReservation).Create(event.CreateEvent{Object: child, IsInInitialList: initial}); got == initial {
			t.Errorf("a KeaReservation with IsInInitialList=%t is accepted: %t", initial, got)
		}
	}
	e := event.CreateEvent{Object: Machine("vm", []string{MAC1}), IsInInitialList: true}
	if !repeated.Create(e) {
		t.Error("a NetworkConfiguration of the initial list is dropped")
	}
}

// TestOrderAtStart checks which machines overtake the Ready machines that precede them in the initial list.
func TestOrderAtStart(t *testing.T) {
	reports := func(status metav1.ConditionStatus) MachineOption {
		return func(nc *vitistack.NetworkConfiguration) {
			nc.Status.Conditions = []metav1.Condition{{Type: vitistack.ConditionReady, Status: status, ObservedGeneration: nc.Generation}}
		}
	}
	ready := reports(metav1.ConditionTrue)
	edited := func(nc *vitistack.NetworkConfiguration) { nc.Generation++ }
	overtakes := []string{"a", "vm", "b", "c"} // The priorities take turns.
	waits := []string{"a", "b", "c", "vm"}
	for name, tc := range map[string]struct {
		machine client.Object
		want    []string
	}{
		"New":      {Machine("vm", []string{MAC1}), overtakes},
		"NotReady": {Machine("vm", []string{MAC1}, reports(metav1.ConditionFalse)), overtakes},
		"Edited":   {Machine("vm", []string{MAC1}, ready, edited), overtakes},
		"Deleted":  {Machine("vm", []string{MAC1}, ready, Deleted), overtakes},
		"Ready":    {Machine("vm", []string{MAC1}, ready), waits},
	} {
		t.Run(name, func(t *testing.T) {
			q := fairqueue.Options{}.New("", workqueue.DefaultTypedControllerRateLimiter[reconcile.Request]())
			defer q.ShutDown()
			h := new(enqueuer).onNetworkConfiguration() // A lookup of rivals would panic without a store.
			list := []client.Object{Machine("a", nil, ready), Machine("b", nil, ready), Machine("c", nil, ready), tc.machine}
			for _, nc := range list {
				h.Create(t.Context(), event.CreateEvent{Object: nc, IsInInitialList: true}, q)
			}
			var got []string
			for q.Len() > 0 {
				req, _ := q.Get()
				got = append(got, req.Name)
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("order: -want, +got:\n%s", diff)
			}
		})
	}
}

// TestRepeated checks that resync events have a lower priority than real changes.
func TestRepeated(t *testing.T) {
	version := func(v string) MachineOption {
		return func(nc *vitistack.NetworkConfiguration) { nc.ResourceVersion = v }
	}
	w := &enqueuer{}
	for after, want := range map[string]int{"1": handler.LowPriority, "2": 0} {
		e := event.UpdateEvent{ObjectOld: Machine("vm", nil, version("1")), ObjectNew: Machine("vm", nil, version(after))}
		if got := repeated.Update(e); got != (after == "1") {
			t.Errorf("version 1, then %s: repeated is %t", after, got)
		}
		q := priorityqueue.New[reconcile.Request](t.Name())
		w.onNetworkConfiguration().Update(t.Context(), e, q)
		if _, got, _ := q.GetWithPriority(); got != want {
			t.Errorf("version 1, then %s: want priority %d, got %d", after, want, got)
		}
		q.ShutDown()
	}
}

// TestReservedGoesFirst checks that a machine whose reservation has been created does not wait
// behind new machines, and that later changes of the reservation do.
func TestReservedGoesFirst(t *testing.T) {
	child := func(version string, o ...ReservationOption) client.Object {
		out := Reservation(Machine("vm", nil), At("10.0.0.0/24"), MAC1, o...)
		out.ResourceVersion = version
		return out
	}
	cases := map[string]struct {
		before, after client.Object
		want          string
	}{
		"Reserved": {child("1"), child("2", WithAddress), "vm"},
		"Waiting":  {child("1"), child("2", Unready("A", "a")), "new"},
		"Changed":  {child("1", WithAddress), child("2", WithAddress, Leased("10.0.0.7")), "new"},
	}
	w := &enqueuer{machines: machines{toolscache.NewIndexer(toolscache.MetaNamespaceKeyFunc, byMAC.Indexers())}}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			q := priorityqueue.New[reconcile.Request](t.Name())
			defer q.ShutDown()
			w.onNetworkConfiguration().Create(t.Context(), event.CreateEvent{Object: Machine("new", nil)}, q)
			w.onKeaReservation().Update(t.Context(), event.UpdateEvent{ObjectOld: tc.before, ObjectNew: tc.after}, q)
			if n := q.Len(); n != 2 { // Len also waits for the queue to take in both requests.
				t.Fatalf("the queue contains %d requests, want 2", n)
			}
			if got, _ := q.Get(); got.Name != tc.want {
				t.Errorf("the first request is for %s, want %s", got.Name, tc.want)
			}
		})
	}
}
