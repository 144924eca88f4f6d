// SPDX-License-Identifier: Apache-2.0

package keareservation

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/keatest"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/servers"
)

// setOf starts the set of the default provider configuration. The set stops when the test ends.
func setOf(t *testing.T, k *keatest.Server) (*connection.Sets, *servers.Set) {
	t.Helper()
	ctx, cancel := context.WithCancel(context.Background())
	sets := lifecycle.Kinds{V4}.NewFamilies().DHCP4
	t.Cleanup(func() {
		cancel()
		sets.Wait()
	})
	set, _, err := sets.Open(ctx, connection.DefaultRef, servers.Config{
		Storage:  servers.StorageAuto,
		Interval: 30 * time.Second,
		Cluster:  "c1",
		Servers:  []servers.ServerConfig{{Name: "kea1", Kea: k.ClientConfig()}},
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
func connect(t *testing.T, s environment, scope lifecycle.Scope, recorder event.Recorder, mg *v1alpha1.KeaReservation) *external {
	t.Helper()
	scope.CheckNew = func() error { return nil }
	s.OpenScope = func(context.Context, lifecycle.Resource) (lifecycle.Scope, error) { return scope, nil }
	s.Recorder = recorder
	e, err := V4.Connect(t.Context(), s.Env, mg)
	if err != nil {
		t.Fatal(err)
	}
	return e.(*external)
}

// observeAndUpdate calls the client as the managed reconciler does for an existing reservation.
func observeAndUpdate(t *testing.T, e *external, mg *v1alpha1.KeaReservation) {
	t.Helper()
	o, err := e.Observe(t.Context(), mg)
	if err == nil && !o.ResourceUpToDate && lifecycle.Allows(mg, xpv2.ManagementActionUpdate) {
		_, err = e.Update(t.Context(), mg)
	}
	if err != nil {
		t.Fatal(err)
	}
}

func withExternalName(mg *v1alpha1.KeaReservation) { meta.SetExternalName(mg, apiMAC) }

// TestAdoptionEvent checks that there is one event whenever deleting the resource would delete a
// hand-made reservation.
func TestAdoptionEvent(t *testing.T) {
	all := policies(xpv2.ManagementActionAll)
	adopted := eventLog{"AdoptedExternalResource"}
	for name, tc := range map[string]struct {
		change  func(*v1alpha1.KeaReservation)
		options []kea.OptionData
		want    eventLog
	}{
		"Marked":       {change: all, want: adopted},
		"OpaqueOption": {change: all, options: []kea.OptionData{{Code: 43, Data: "0104", CSVFormat: new(false)}}, want: adopted},
		"NoUpdates":    {change: policies(xpv2.ManagementActionObserve, xpv2.ManagementActionDelete), want: adopted},
		"ObserveOnly":  {change: policies(xpv2.ManagementActionObserve)},
		"OtherAddress": {change: address("10.123.0.51")},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				k := keatest.NewOffline(t, keatest.Options{})
				k.PutReservation(kea.TargetMemory, kea.Reservation{
					SubnetID:   1,
					Identifier: kea.HWAddress(apiMAC),
					IPAddress:  ip50,
					OptionData: tc.options,
				})
				sets, set := setOf(t, k)
				mg := wanted(tc.change, withExternalName)
				var events eventLog
				for range 2 {
					observeAndUpdate(t, connect(t, environmentOf(sets, cacheOf(t, mg)), lifecycle.Scope{Servers: set}, &events, mg), mg)
				}
				if diff := cmp.Diff(tc.want, events); diff != "" {
					t.Errorf("events: -want, +got:\n%s", diff)
				}
			})
		})
	}
}

// TestContentLost checks the warning when a lost reservation is restored without an option whose content Kea
// never returned.
func TestContentLost(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		k := keatest.NewOffline(t, keatest.Options{})
		k.PutReservation(kea.TargetMemory, kea.Reservation{
			SubnetID:   1,
			Identifier: kea.HWAddress(apiMAC),
			IPAddress:  ip50,
			OptionData: []kea.OptionData{{Code: 43, Data: "0104", CSVFormat: new(false)}},
		})
		sets, set := setOf(t, k)
		mg := wanted(address(ip50.String()), withExternalName)
		var events eventLog
		all := environmentOf(sets, cacheOf(t, mg))
		observeAndUpdate(t, connect(t, all, lifecycle.Scope{Servers: set}, &events, mg), mg)
		k.Restart()
		time.Sleep(10 * time.Second)
		observeAndUpdate(t, connect(t, all, lifecycle.Scope{Servers: set}, &events, mg), mg)
		if diff := cmp.Diff(eventLog{"AdoptedExternalResource", lifecycle.ContentLost("").Reason}, events); diff != "" {
			t.Errorf("events: -want, +got:\n%s", diff)
		}
		if got := k.Reservations(kea.TargetMemory); len(got) != 1 || len(got[0].OptionData) != 0 {
			t.Errorf("Kea has %+v", got)
		}
	})
}

// TestLeaseConfirmedSelectsServers checks the command in the condition. Without its flag, the pasted command would delete
// a lease on the default servers.
func TestLeaseConfirmedSelectsServers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		k := keatest.NewOffline(t, keatest.Options{})
		k.AddLease(kea.Lease{IPAddress: ip50, HWAddress: kea.HWAddress("00:02:12:00:00:02"), SubnetID: 1, CLTT: time.Now(), ValidLifetime: time.Hour})
		sets, set := setOf(t, k)
		mg := wanted(address(ip50.String()))
		if _, err := connect(t, environmentOf(sets, cacheOf(t, mg)), lifecycle.Scope{Servers: set}, &eventLog{}, mg).Create(t.Context(), mg); err != nil {
			t.Fatal(err)
		}
		observeAndUpdate(t, connect(t, environmentOf(sets, cacheOf(t, mg)), lifecycle.Scope{Servers: set}, &eventLog{}, mg), mg)
		const want = "provider lease delete --provider-config ClusterProviderConfig/default 10.123.0.50"
		if got := mg.GetCondition(v1alpha1.TypeLeaseConfirmed).Message; !strings.HasSuffix(got, want) {
			t.Errorf("got the message %q, want the command %q", got, want)
		}
	})
}
