// SPDX-License-Identifier: Apache-2.0

package networkconfiguration

import (
	"testing"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/vitistack"
)

// TestRecreates checks that a reservation stays in Kea only if its KeaReservation will be
// recreated.
func TestRecreates(t *testing.T) {
	here := at("10.0.0.0/24")
	vm, other := nc("vm", []string{mac1}), nc("other", []string{mac1}, made("ns", -5))
	gone := kr(vm, here, mac1, holding, going)
	for name, tc := range map[string]struct {
		reason   string
		networks []vitistack.NetworkNamespace
		owned    []*v1alpha1.KeaReservation
		rivals   []rival
		want     bool
	}{
		"Deleted":   {"A user has deleted it.", []vitistack.NetworkNamespace{nn("net", "10.0.0.0/24", 0)}, nil, nil, true},
		"Wider":     {"Its network is another one by now, and has the address.", []vitistack.NetworkNamespace{nn("net", "10.0.0.0/23", 0)}, nil, nil, true},
		"Unknown":   {"Its network is restored from a backup, and has no status yet.", []vitistack.NetworkNamespace{nn("net", "", 0)}, nil, nil, true},
		"Moved":     {"It belongs to a network that the machine has left.", []vitistack.NetworkNamespace{nn("net", "10.1.0.0/24", 0)}, nil, nil, false},
		"GivenAway": {"The machine is another component's.", []vitistack.NetworkNamespace{nn("net", "10.0.0.0/24", 0, allocation("static", ""))}, nil, nil, false},
		"Duplicate": {"There is another one.", []vitistack.NetworkNamespace{nn("net", "10.0.0.0/24", 0)}, []*v1alpha1.KeaReservation{kr(vm, here, mac1, moved)}, nil, false},
		"Contested": {"Another machine gets the address.", []vitistack.NetworkNamespace{nn("net", "10.0.0.0/24", 0)}, nil, []rival{{other, assignment{ours: true, target: here}}}, false},
	} {
		t.Run(name, func(t *testing.T) {
			s := &situation{nc: vm, networks: tc.networks, owned: append(tc.owned, gone), rivals: tc.rivals}
			if got := (policy{config: clusterConfig("default")}).recreates(s, kea.HWAddress(mac1), gone); got != tc.want {
				t.Errorf("%s\nrecreates(...): %t, want %t", tc.reason, got, tc.want)
			}
		})
	}
}

// TestAwaitsOwner covers a KeaReservation that is restored before its NetworkConfiguration, which
// the garbage collector deletes immediately.
func TestAwaitsOwner(t *testing.T) {
	vm := nc("vm", []string{mac1})
	restored := func(o ...krOption) *v1alpha1.KeaReservation {
		out := kr(vm, at("10.0.0.0/24"), mac1, append([]krOption{holding, going}, o...)...)
		if out.Generation == 0 {
			out.Generation = 2
		}
		out.CreationTimestamp = metav1.NewTime(epoch)
		return out
	}
	for name, tc := range map[string]struct {
		reason string
		gone   *v1alpha1.KeaReservation
		after  time.Duration
		exists bool
		want   bool
	}{
		"Restored": {reason: "The NetworkConfiguration comes in a moment.", gone: restored(), after: time.Second, want: true},
		"Late":     {reason: "It does not come any more.", gone: restored(), after: time.Hour},
		"Deleted":  {reason: "The machine was deleted: its address was found out after the KeaReservation had been made.", gone: restored(func(r *v1alpha1.KeaReservation) { r.Generation = 3 }), after: time.Second},
		"Leased": {reason: "The machine was deleted: its KeaReservation had been created with the address of its lease.", gone: restored(func(r *v1alpha1.KeaReservation) {
			meta.SetExternalCreatePending(r, epoch)
			meta.AddAnnotations(r, map[string]string{v1alpha1.AnnotationKeyExpectedAddress: "10.0.0.5"})
		}), after: time.Second},
		"Unnamed": {reason: "The machine is there, and lacks the device.", gone: restored(), after: time.Second, exists: true},
		"Orphan":  {reason: "It belongs to none.", gone: restored(orphaned), after: time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			kube := fake.NewClientBuilder().WithScheme(newScheme(t))
			if tc.exists {
				kube = kube.WithObjects(vm)
			}
			r := &reconciler{vitistack: kube.Build(), now: func() time.Time { return epoch.Add(tc.after) }}
			if got := r.awaitsOwner(t.Context(), tc.gone); got != tc.want {
				t.Errorf("%s\nawaitsOwner(...): %t, want %t", tc.reason, got, tc.want)
			}
		})
	}
}
