// SPDX-License-Identifier: Apache-2.0

package networknamespace

import (
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/kea/keatest"
	"github.com/vitistack/provider-kea/internal/servers"
)

// TestServerDownAtStart checks that a NetworkNamespace waits until a server has been read. A KeaSubnet that
// is created earlier could replace the pools of an existing subnet.
func TestServerDownAtStart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sets := connection.NewSets()
		u := newUnread(sets)
		q := workqueue.NewTypedRateLimitingQueue(workqueue.DefaultTypedControllerRateLimiter[reconcile.Request]())
		defer q.ShutDown()
		if err := u.Start(t.Context(), q); err != nil {
			t.Fatal(err)
		}
		k := keatest.NewOffline(t, keatest.Options{})
		k.Fail(keatest.Fault{Kind: keatest.Refuse})
		_, _, err := sets.Open(t.Context(), connection.DefaultRef, servers.Config{
			Storage:  servers.StorageAuto,
			Interval: time.Minute,
			Cluster:  "c1",
			Servers:  []servers.ServerConfig{{Name: "kea1", Kea: k.ClientConfig()}},
		}, "1")
		if err != nil {
			t.Fatal(err)
		}
		defer func() {
			sets.Close(connection.DefaultRef)
			sets.Wait()
		}()
		time.Sleep(time.Minute)
		nn := reconcile.Request{NamespacedName: types.NamespacedName{Namespace: "ns", Name: "net"}}
		if u.serversOf(connection.DefaultRef, nn) != nil {
			t.Error("there are servers, though none could be read")
		}
		k.ClearFaults()
		time.Sleep(2 * time.Minute)
		if q.Len() != 1 || u.serversOf(connection.DefaultRef, nn) == nil {
			t.Errorf("%d requests after the server was read, want 1, and its servers", q.Len())
		}
	})
}
