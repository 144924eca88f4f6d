// SPDX-License-Identifier: Apache-2.0

package keareservation

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/keatest"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/servers"
)

// TestInherits checks that a deleted resource leaves its reservation only to a resource that inherits it.
func TestInherits(t *testing.T) {
	same := func(*v1alpha1.KeaReservation) {}
	now := &metav1.Time{Time: someTime}
	cases := map[string]struct {
		reason string
		before func(*v1alpha1.KeaReservation)
		after  func(*v1alpha1.KeaReservation)
		// leaves means that the first resource leaves its reservation in Kea, and gets means that the second
		// resource inherits the reservation.
		leaves, gets bool
		// closing means that the provider configuration is being deleted.
		closing bool
	}{
		"Renamed": {
			reason: "A resource with the same device and subnet inherits the reservation.",
			before: same,
			after:  same,
			leaves: true,
			gets:   true,
		},
		"NamedByID": {
			reason: "A resource that names the same subnet by ID inherits the reservation.",
			before: same,
			after:  bySubnetID(1),
			leaves: true,
			gets:   true,
		},
		"Closing": {
			reason:  "A deleted resource has no successor if the provider configuration is being deleted.",
			before:  same,
			after:   same,
			gets:    true,
			closing: true,
		},
		"Stays": {
			reason: "Nothing is inherited from a resource that is not being deleted.",
			before: func(mg *v1alpha1.KeaReservation) { mg.DeletionTimestamp = nil },
			after:  same,
			leaves: true,
			gets:   false,
		},
		"OtherNamespace": {
			reason: "A resource in another namespace does not inherit the reservation.",
			before: same,
			after:  func(mg *v1alpha1.KeaReservation) { mg.Namespace = "other" },
		},
		"OtherDevice": {
			reason: "A resource for another device does not inherit the reservation.",
			before: same,
			after:  func(mg *v1alpha1.KeaReservation) { mg.Spec.ForProvider.HWAddress = "00:02:12:34:56:79" },
		},
		"OtherSubnet": {reason: "A resource in another subnet does not inherit the reservation.", before: same, after: bySubnetID(2)},
		"NoSubnet": {
			reason: "A resource whose subnet does not exist does not inherit the reservation.",
			before: same,
			after:  bySubnetID(3),
		},
		"DeletedToo": {
			reason: "A resource that is also being deleted is not a successor, but may remove the remaining reservation.",
			before: same,
			after:  func(mg *v1alpha1.KeaReservation) { mg.DeletionTimestamp = now },
			gets:   true,
		},
		"ObservesOnly": {
			reason: "An observe-only resource is not a successor.",
			before: same,
			after:  policies(xpv2.ManagementActionObserve),
			gets:   true,
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				first := wanted(func(mg *v1alpha1.KeaReservation) {
					mg.Name = "first"
					mg.DeletionTimestamp = now
					tc.before(mg)
				})
				other := wanted(func(mg *v1alpha1.KeaReservation) {
					mg.Name = "other"
					tc.after(mg)
				})
				k := keatest.NewOffline(t, keatest.Options{Subnets: []keatest.SubnetConfig{
					keatest.Subnet(1, "10.123.0.0/24"),
					keatest.Subnet(2, "10.124.0.0/24"),
				}})
				k.PutReservation(kea.TargetMemory, kea.Reservation{
					SubnetID:   1,
					Identifier: kea.HWAddress("00:02:12:34:56:78"),
					IPAddress:  ip("10.123.0.50"),
					UserContext: map[string]any{
						"crossplane": map[string]any{"cluster": "c1", "resource": lifecycle.Name(first)},
					},
				})
				sets := lifecycle.Kinds{V4}.NewFamilies().DHCP4
				defer sets.Wait()
				defer sets.Close(connection.RefOf(first))
				set, _, err := sets.Open(t.Context(), connection.RefOf(first), servers.Config{
					Storage:  servers.StorageAuto,
					Interval: time.Hour,
					Cluster:  "c1",
					Servers:  []servers.ServerConfig{{Name: "kea1", Kea: k.ClientConfig()}},
				}, "1")
				if err != nil {
					t.Fatal(err)
				}
				set.AwaitTried(t.Context())
				all := environmentOf(sets, cacheOf(t, first, other))
				scope := lifecycle.Scope{Servers: set, Admits: func(lifecycle.Resource) bool { return !tc.closing }}
				first.Spec.ForProvider.IPAddress = "10.123.0.50"
				if leaves := connect(t, all, scope, nil, first).hasSuccessor(Parse(first)); leaves != tc.leaves {
					t.Errorf("%s\nhasSuccessor(): %t", tc.reason, leaves)
				}
				if from := connect(t, all, scope, nil, other).desired.Grant.Inherits; slices.Contains(from, lifecycle.Name(first)) != tc.gets {
					t.Errorf("%s\nit inherits from %q", tc.reason, from)
				}
			})
		})
	}
}

func bySubnetID(id int64) func(*v1alpha1.KeaReservation) {
	return func(mg *v1alpha1.KeaReservation) {
		mg.Spec.ForProvider.Subnet = ""
		mg.Spec.ForProvider.SubnetID = &id
	}
}

// TestHandOver checks that a deleted resource creates the reservation that its successor inherits,
// and that only Delete writes to Kea.
func TestHandOver(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		first := wanted(address("10.123.0.50"))
		first.DeletionTimestamp = new(metav1.Now())
		successor := wanted(func(mg *v1alpha1.KeaReservation) {
			mg.Name = "successor"
			mg.Finalizers = []string{managed.FinalizerName}
		})
		k := keatest.NewOffline(t, keatest.Options{})
		sets, set := setOf(t, k)
		scope := lifecycle.Scope{Servers: set, Admits: func(lifecycle.Resource) bool { return true }}
		e := connect(t, environmentOf(sets, cacheOf(t, first, successor)), scope, nil, first)

		expect := func(exists bool, reservations int) {
			t.Helper()
			o, err := e.Observe(t.Context(), first)
			if got := len(k.Reservations(kea.TargetMemory)); err != nil || o.ResourceExists != exists || got != reservations {
				t.Errorf("Observe(...): %t, %v with %d reservations in Kea, want %t with %d",
					o.ResourceExists, err, got, exists, reservations)
			}
		}
		expect(true, 0)
		if _, err := e.Delete(t.Context(), first); err != nil {
			t.Fatal(err)
		}
		expect(false, 1)
	})
}

// TestHandOverAfterReload checks that a deleted resource does not leave its address to a reservation that only the
// mirror still has. The reload has also erased the subnet, so the successor could not write the reservation.
func TestHandOverAfterReload(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		first := wanted(address("10.123.0.50"))
		first.DeletionTimestamp = new(metav1.Now())
		successor := wanted(func(mg *v1alpha1.KeaReservation) {
			mg.Name = "successor"
			mg.Finalizers = []string{managed.FinalizerName}
		})
		k := keatest.NewOffline(t, keatest.Options{})
		sets, set := setOf(t, k)
		scope := lifecycle.Scope{Servers: set, Admits: func(lifecycle.Resource) bool { return true }}
		e := connect(t, environmentOf(sets, cacheOf(t, first, successor)), scope, nil, first)
		if _, err := e.Delete(t.Context(), first); err != nil {
			t.Fatal(err)
		}

		k.SetSubnets(keatest.Subnet(2, "10.124.0.0/24"))
		for range 2 {
			if o, err := e.Observe(t.Context(), first); err != nil || !o.ResourceExists {
				t.Fatalf("Observe(...): %t, %v; want the resource to stay", o.ResourceExists, err)
			}
			if _, err := e.Delete(t.Context(), first); err == nil {
				t.Fatal("Delete(...) succeeded without the subnet")
			}
		}

		k.SetSubnets(keatest.Subnet(1, "10.123.0.0/24"))
		_, err := e.Delete(t.Context(), first)
		if hosts := k.Reservations(kea.TargetMemory); err != nil || len(hosts) != 1 || hosts[0].IPAddress != ip("10.123.0.50") {
			t.Errorf("Delete(...): %v, and Kea has %+v; want the address restored", err, hosts)
		}
	})
}
