// SPDX-License-Identifier: Apache-2.0

package keareservation

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/keatest"
	"github.com/vitistack/provider-kea/internal/lifecycle"
)

// A finishedComposer has created all successors.
type finishedComposer struct {
	lifecycle.Composer

	hasNamesake bool
	// beforeRecreates may be nil.
	beforeRecreates func()
}

func (c finishedComposer) Lists(lifecycle.Resource) bool { return true }

func (c finishedComposer) HasNamesake(lifecycle.Resource) bool { return c.hasNamesake }

func (c finishedComposer) Recreates(lifecycle.Resource) bool {
	if c.beforeRecreates != nil {
		c.beforeRecreates()
	}
	return false
}

// newRestored returns a resource that was created with an address, and has just been deleted.
func newRestored() *v1alpha1.KeaReservation {
	mg := wanted(address("10.123.0.50"))
	mg.Generation = 2
	mg.DeletionTimestamp = new(metav1.Now())
	return mg
}

// TestDeletionAwaitsSubnet checks which deleted resources stay while Kea lacks their subnet.
func TestDeletionAwaitsSubnet(t *testing.T) {
	for name, tc := range map[string]struct {
		hasSubnet, noNamesake, denied bool
		edits                         int64
		waited                        time.Duration
		annotations                   map[string]string
		want                          bool
	}{
		"Restored":      {want: true},
		"SubnetExists":  {hasSubnet: true},
		"NoNamesake":    {noNamesake: true},
		"NotAllowed":    {denied: true},
		"PinnedLater":   {edits: 1},
		"WaitedTooLong": {waited: longestWait},
		"Abandoned":     {annotations: map[string]string{v1alpha1.AnnotationKeyAbandon: "kea1"}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				mg := newRestored()
				mg.Generation += tc.edits
				mg.Annotations = tc.annotations
				mg.DeletionTimestamp.Time = time.Now().Add(-tc.waited)
				var options keatest.Options
				if !tc.hasSubnet {
					options.Subnets = []keatest.SubnetConfig{keatest.Subnet(2, "10.124.0.0/24")}
				}
				sets, set := setOf(t, keatest.NewOffline(t, options))
				env := environmentOf(sets, cacheOf(t, mg))
				env.Composer = finishedComposer{hasNamesake: !tc.noNamesake}
				scope := lifecycle.Scope{Servers: set}
				scope.Grant.Limited = tc.denied

				if got := connect(t, env, scope, nil, mg).awaitsSuccessor(Parse(mg)); got != tc.want {
					t.Errorf("awaitsSuccessor(): %t, want %t", got, tc.want)
				}
			})
		})
	}
}

// TestSuccessorArrivesDuringDeletion adds the successor to the cache just before the composer reads that cache.
func TestSuccessorArrivesDuringDeletion(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		mg := newRestored()
		successor := wanted(func(mg *v1alpha1.KeaReservation) {
			mg.Name = "successor"
			mg.Finalizers = []string{managed.FinalizerName}
		})
		k := keatest.NewOffline(t, keatest.Options{})
		sets, set := setOf(t, k)
		newClient := func() *external {
			scope := lifecycle.Scope{Servers: set, Admits: func(lifecycle.Resource) bool { return true }}
			e := connect(t, environmentOf(sets, cacheOf(t, mg)), scope, nil, mg)
			e.Composer = finishedComposer{hasNamesake: true, beforeRecreates: func() { e.All = cacheOf(t, mg, successor) }}
			return e
		}

		if o, err := newClient().Observe(t.Context(), mg); err != nil || !o.ResourceExists {
			t.Errorf("Observe(...): %t, %v, want the resource to stay until the hand-over", o.ResourceExists, err)
		}
		if _, err := newClient().Delete(t.Context(), mg); err != nil {
			t.Fatal(err)
		}
		if got := k.Reservations(kea.TargetMemory); len(got) != 1 {
			t.Errorf("Kea has the reservations %v, want one for the successor", got)
		}
	})
}
