// SPDX-License-Identifier: Apache-2.0

package keareservation

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/keatest"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/servers"
)

// setOf starts the group of the default provider configuration, which ends with the test.
func setOf(t *testing.T, k *keatest.Server) (*connection.Sets, *servers.Set) {
	t.Helper()
	ctx, cancel := context.WithCancel(context.Background())
	sets := connection.NewSets()
	t.Cleanup(func() { cancel(); sets.Wait() })
	set, _, err := sets.Open(ctx, connection.DefaultRef, servers.Config{
		Storage: servers.StorageAuto, Interval: 30 * time.Second, Cluster: "c1", Servers: []servers.ServerConfig{{Name: "kea1", Kea: k.ClientConfig()}},
	}, "1")
	if err != nil {
		t.Fatal(err)
	}
	synctest.Wait()
	return sets, set
}

// eventLog records the reasons of events.
type eventLog []event.Reason

func (l *eventLog) Event(_ runtime.Object, e event.Event)    { *l = append(*l, e.Reason) }
func (l *eventLog) WithAnnotations(...string) event.Recorder { return l }

// connect returns the external client of a resource in a fixed scope.
func connect(t *testing.T, s *shared, scope lifecycle.Scope, recorder event.Recorder, mg *v1alpha1.KeaReservation) *external {
	t.Helper()
	scope.CheckNew = func() error { return nil }
	open := func(context.Context, lifecycle.Resource) (lifecycle.Scope, error) { return scope, nil }
	e, err := s.kind().Connector(open, recorder).Connect(t.Context(), mg)
	if err != nil {
		t.Fatal(err)
	}
	return e.(*external)
}

// TestContentLost: a reservation that Kea has lost comes back without an option whose content Kea had not
// returned, and a warning says so.
func TestContentLost(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		k := keatest.NewOffline(t, keatest.Options{})
		k.PutReservation(kea.TargetMemory, kea.Reservation{
			SubnetID: 1, Identifier: kea.HWAddress(apiMAC), IPAddress: ip50, OptionData: []kea.OptionData{{Code: 43, Data: "0104", CSVFormat: new(false)}},
		})
		sets, set := setOf(t, k)
		mg := wanted(address(ip50.String()))
		var events eventLog
		all := &shared{sets: sets, all: cacheOf(t, mg)}
		reconcile := func() {
			e := connect(t, all, lifecycle.Scope{Servers: set}, &events, mg)
			o, err := e.Observe(t.Context(), mg)
			if err == nil && !o.ResourceUpToDate {
				_, err = e.Update(t.Context(), mg)
			}
			if err != nil {
				t.Fatal(err)
			}
		}
		reconcile()
		k.Restart()
		time.Sleep(10 * time.Second)
		reconcile()
		if diff := cmp.Diff(eventLog{reasonContentLost}, events); diff != "" {
			t.Errorf("events: -want, +got:\n%s", diff)
		}
		if got := k.Reservations(kea.TargetMemory); len(got) != 1 || len(got[0].OptionData) != 0 {
			t.Errorf("Kea has %+v", got)
		}
	})
}
