// SPDX-License-Identifier: Apache-2.0

package networkconfiguration

import (
	"errors"
	"testing"
	"time"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/priorityqueue"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	. "github.com/vitistack/provider-kea/internal/compose/composetest"
	"github.com/vitistack/provider-kea/internal/vitistack"
)

func TestChanged(t *testing.T) {
	here := At("10.0.0.0/24")
	child := func(o ...ReservationOption) client.Object { return Reservation(Machine("vm", nil), here, MAC1, o...) }
	vm := func(o ...MachineOption) client.Object { return Machine("vm", []string{MAC1}, o...) }
	network := func(prefix string, o ...NetworkOption) client.Object {
		out := Network("net", prefix, 0, o...)
		return &out
	}
	ofChildren, ofMachines, ofNetworks := changed(sameKeaReservation), changed(sameNetworkConfiguration), changed(sameNetworkNamespace)

	cases := map[string]struct {
		reason        string
		of            predicate.Predicate
		before, after client.Object
		want          bool
	}{
		"OwnStatus":    {"What we write ourselves is no news", ofMachines, vm(), vm(WithStatus(Reported(Confirmed))), false},
		"Spec":         {"A new spec is", ofMachines, vm(), vm(func(nc *vitistack.NetworkConfiguration) { nc.Generation = 2 }), true},
		"Deletion":     {"A deletion is", ofMachines, vm(), vm(Deleted), true},
		"Finalizer":    {"A finalizer is: it may be kea-operator's", ofMachines, vm(), vm(finalizedByKeaOperator), true},
		"Prefix":       {"A network's prefix is", ofNetworks, network(""), network("10.0.0.0/24"), true},
		"Config":       {"A network's provider configuration is", ofNetworks, network(""), network("", Annotated("ProviderConfig/a")), true},
		"Phase":        {"That a network is provisioned is", ofNetworks, network("", Provisioning("Pending")), network("", Provisioning("Ready")), true},
		"VLAN":         {"The VLAN selects the network of a machine", ofNetworks, network(""), network("", func(nn *vitistack.NetworkNamespace) { nn.Status.VlanID = 7 }), true},
		"UnusedStatus": {"The provider does not read the message of a network", ofNetworks, network(""), network("", func(nn *vitistack.NetworkNamespace) { nn.Status.Message = "ok" }), false},
		"Renewal": {
			"A lease that is renewed is not", ofChildren, child(Holding, Leased("10.0.0.5")),
			child(Holding, Leased("10.0.0.5"), func(r *v1alpha1.KeaReservation) { r.Status.AtProvider.Lease.Expires.Time = Epoch.Add(2 * time.Hour) }), false,
		},
		"Lease":   {"A lease of another address is", ofChildren, child(Holding, Leased("10.0.0.7")), child(Holding, Leased("10.0.0.5")), true},
		"Address": {"A reserved address is", ofChildren, child(), child(Holding), true},
		"Message": {"What keeps it from being ready is", ofChildren, child(Unready("A", "a")), child(Unready("A", "b")), true},
		"Unsynced": {"That it cannot be synced is", ofChildren, child(Holding),
			child(Holding, func(r *v1alpha1.KeaReservation) { r.SetConditions(xpv2.ReconcileError(errors.New("no"))) }), true},
		"Orphaned": {"A lost owner is", ofChildren, child(), child(Orphaned), true},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if got := tc.of.Update(event.UpdateEvent{ObjectOld: tc.before, ObjectNew: tc.after}); got != tc.want {
				t.Errorf("\n%s\nUpdate(...): want %t, got %t", tc.reason, tc.want, got)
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
