// SPDX-License-Identifier: Apache-2.0

package cached_test

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"

	toolscache "k8s.io/client-go/tools/cache"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kube/cached"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// countingCache counts the handlers of its informer.
type countingCache struct {
	cache.Cache
	cache.Informer

	handlers atomic.Int32
	// blocked reports whether GetInformer was asked to wait until the informer is filled.
	blocked atomic.Bool
}

func (c *countingCache) GetInformer(_ context.Context, _ client.Object, opts ...cache.InformerGetOption) (cache.Informer, error) {
	o := cache.InformerGetOptions{BlockUntilSynced: new(true)}
	for _, set := range opts {
		set(&o)
	}
	c.blocked.Store(*o.BlockUntilSynced)
	return c, nil
}

func (c *countingCache) AddEventHandlerWithOptions(toolscache.ResourceEventHandler, toolscache.HandlerOptions) (toolscache.ResourceEventHandlerRegistration, error) {
	c.handlers.Add(1)
	return synced{}, nil
}

func (c *countingCache) RemoveEventHandler(toolscache.ResourceEventHandlerRegistration) error {
	c.handlers.Add(-1)
	return nil
}

type synced struct {
	toolscache.ResourceEventHandlerRegistration
}

func (synced) HasSynced() bool { return true }

// TestSharedCache checks that a stopped source leaves no event handler in the cache.
func TestSharedCache(t *testing.T) {
	t.Parallel()
	c := &countingCache{}
	ctx, cancel := context.WithCancel(t.Context())
	src := source.Kind[client.Object](cached.SharedCache{Cache: c}, &v1alpha1.KeaReservation{}, handler.Funcs{})
	q := workqueue.NewTypedRateLimitingQueue(workqueue.DefaultTypedControllerRateLimiter[reconcile.Request]())
	defer q.ShutDown()
	if err := src.Start(ctx, q); err != nil {
		t.Fatal(err)
	}
	if err := src.WaitForSync(ctx); err != nil {
		t.Fatal(err)
	}
	if n := c.handlers.Load(); n != 1 {
		t.Fatalf("there are %d handlers", n)
	}
	if c.blocked.Load() {
		t.Error("GetInformer waits for the informer, so a source that stops meanwhile logs an error")
	}
	cancel()
	testenv.Eventually(t, "no handler", func(context.Context) error {
		if c.handlers.Load() != 0 {
			return errors.New("it is still there")
		}
		return nil
	})
}
