// SPDX-License-Identifier: Apache-2.0

package networkconfiguration

import (
	"errors"
	"testing"
	"time"

	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/composition/expand"
	. "github.com/vitistack/provider-kea/internal/composition/expandtest"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
)

// TestUntilWorthReporting checks that only the first status is postponed, and only for reservations
// that are being created.
func TestUntilWorthReporting(t *testing.T) {
	here := At("10.0.0.0/24")
	createdAt := func(seconds int) ReservationOption {
		return func(r *v1alpha1.KeaReservation) {
			r.CreationTimestamp = metav1.NewTime(Epoch.Add(time.Duration(seconds) * time.Second))
		}
	}
	begun := func(r *v1alpha1.KeaReservation) { r.SetConditions(xpv2.Creating()) }
	failing := func(r *v1alpha1.KeaReservation) { r.SetConditions(xpv2.ReconcileError(errors.New("no answer"))) }
	const now = 2000 // seconds after the epoch
	cases := map[string]struct {
		reason    string
		macs      []string
		has       func(*vitistack.NetworkConfiguration) []*v1alpha1.KeaReservation
		change    func(*vitistack.NetworkConfiguration)
		noNetwork bool
		want      time.Duration
	}{
		"Created": {
			reason: "The first status is postponed while a new KeaReservation is not in the cache yet.",
			macs:   []string{MAC1},
			want:   quietWhileCreating,
		},
		"Fresh": {
			reason: "The first status is postponed for a KeaReservation whose creation has just begun.",
			macs:   []string{MAC1},
			want:   quietWhileCreating - 3*time.Second,
			has: func(nc *vitistack.NetworkConfiguration) []*v1alpha1.KeaReservation {
				return []*v1alpha1.KeaReservation{Reservation(nc, here, MAC1, createdAt(now-3), begun)}
			},
		},
		"Stuck": {
			reason: "The first status is not postponed for a KeaReservation that is still being created after a minute.",
			macs:   []string{MAC1},
			has: func(nc *vitistack.NetworkConfiguration) []*v1alpha1.KeaReservation {
				return []*v1alpha1.KeaReservation{Reservation(nc, here, MAC1, createdAt(now-60), begun)}
			},
		},
		"Queued": {
			reason: "The first status is postponed longer for a KeaReservation that has not been reconciled yet.",
			macs:   []string{MAC1},
			want:   quietWhileQueued - time.Minute,
			has: func(nc *vitistack.NetworkConfiguration) []*v1alpha1.KeaReservation {
				return []*v1alpha1.KeaReservation{Reservation(nc, here, MAC1, createdAt(now-60))}
			},
		},
		"Forgotten": {
			reason: "The first status is not postponed for a KeaReservation that has been queued for 30 minutes.",
			macs:   []string{MAC1},
			has: func(nc *vitistack.NetworkConfiguration) []*v1alpha1.KeaReservation {
				return []*v1alpha1.KeaReservation{Reservation(nc, here, MAC1, createdAt(now-1800))}
			},
		},
		"OtherClock": {
			reason: "A creation timestamp in the future does not extend the delay.",
			macs:   []string{MAC1},
			want:   quietWhileCreating,
			has: func(nc *vitistack.NetworkConfiguration) []*v1alpha1.KeaReservation {
				return []*v1alpha1.KeaReservation{Reservation(nc, here, MAC1, createdAt(now+300), begun)}
			},
		},
		"OneOfTwo": {
			reason: "The first status is postponed while the second device's KeaReservation is being created.",
			macs:   []string{MAC1, MAC2},
			want:   quietWhileCreating,
			has: func(nc *vitistack.NetworkConfiguration) []*v1alpha1.KeaReservation {
				return []*v1alpha1.KeaReservation{Reservation(nc, here, MAC1, WithAddress)}
			},
		},
		"Ready": {
			reason: "A ready KeaReservation is reported immediately.",
			macs:   []string{MAC1},
			has: func(nc *vitistack.NetworkConfiguration) []*v1alpha1.KeaReservation {
				return []*v1alpha1.KeaReservation{Reservation(nc, here, MAC1, WithAddress)}
			},
		},
		"Waits": {
			reason: "A KeaReservation that waits for a lease is reported immediately.",
			macs:   []string{MAC1},
			has: func(nc *vitistack.NetworkConfiguration) []*v1alpha1.KeaReservation {
				return []*v1alpha1.KeaReservation{Reservation(nc, here, MAC1, createdAt(now), Unready(v1alpha1.ReasonAwaitingLease, ""))}
			},
		},
		"OneWaits": {
			reason: "A device that waits for a lease is reported even if another device has no KeaReservation yet.",
			macs:   []string{MAC1, MAC2},
			has: func(nc *vitistack.NetworkConfiguration) []*v1alpha1.KeaReservation {
				return []*v1alpha1.KeaReservation{Reservation(nc, here, MAC1, createdAt(now), Unready(v1alpha1.ReasonAwaitingLease, ""))}
			},
		},
		"Fails": {
			reason: "An error is reported.",
			macs:   []string{MAC1},
			has: func(nc *vitistack.NetworkConfiguration) []*v1alpha1.KeaReservation {
				return []*v1alpha1.KeaReservation{Reservation(nc, here, MAC1, createdAt(now), failing)}
			},
		},
		"Invalid":   {reason: "An invalid MAC address is reported immediately.", macs: []string{MAC1, "nonsense"}},
		"Nameless":  {reason: "An interface without a MAC address is reported immediately.", macs: []string{MAC1, ""}},
		"NoNetwork": {reason: "A missing NetworkNamespace is reported immediately.", macs: []string{MAC1}, noNetwork: true},
		"Told": {
			reason: "An update of an existing status is never postponed.",
			macs:   []string{MAC1},
			change: func(nc *vitistack.NetworkConfiguration) { nc.Status.Phase = vitistack.PhaseReady },
		},
		"NoDevices": {reason: "The status of a machine without interfaces is reported immediately.", macs: nil},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			vm := Machine("vm", tc.macs)
			if tc.change != nil {
				tc.change(vm)
			}
			s := &expand.Situation{Machine: vm, Networks: []vitistack.NetworkNamespace{Network("net", "10.0.0.0/24", 0)}}
			if tc.noNetwork {
				s.Networks = nil
			}
			if tc.has != nil {
				s.Owned = expand.Children(tc.has(vm))
			}
			got := untilWorthReporting(planned(s, nil), Epoch.Add(now*time.Second))
			if got != tc.want {
				t.Errorf("\n%s\nuntilWorthReporting(...): %s, want %s", tc.reason, got, tc.want)
			}
		})
	}
}

// BenchmarkExpand measures the cost of a new NetworkConfiguration, excluding API requests.
func BenchmarkExpand(b *testing.B) {
	p := expand.Policy{Config: ClusterConfig("default")}
	s := &expand.Situation{Machine: Machine("vm", []string{MAC1}), Networks: []vitistack.NetworkNamespace{Network("net", "10.0.0.0/24", 0)}}
	b.ReportAllocs()
	for b.Loop() {
		out := p.Decide(s)
		for _, a := range out.Apply {
			_ = a.Manifest(s.Machine, out.Assignment.Target)
		}
	}
}
