// SPDX-License-Identifier: Apache-2.0

package cached

import (
	"context"

	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// SharedCache wraps a cache for the sources of controllers that start and stop independently. controller-runtime's
// sources never remove their event handlers, which would keep a stopped controller in memory.
// SharedCache removes the handlers when their source stops.
type SharedCache struct{ cache.Cache }

// WaitForCacheSync implements cache.Informers. It does not wait for the informers of other kinds. A source
// still waits until its own handler has received the initial list.
func (SharedCache) WaitForCacheSync(context.Context) bool { return true }

// GetInformer implements cache.Informers. A source passes a context that is canceled when the
// source stops. The source waits for the informer itself, and would log a canceled wait here as an error.
func (c SharedCache) GetInformer(ctx context.Context, o client.Object, opts ...cache.InformerGetOption) (cache.Informer, error) {
	i, err := c.Cache.GetInformer(ctx, o, append(opts, cache.BlockUntilSynced(false))...)
	if err != nil {
		return nil, err // Not wrapped, because the source inspects the error.
	}
	return sharedInformer{Informer: i, whenDone: func(f func()) { context.AfterFunc(ctx, f) }}, nil
}

type sharedInformer struct {
	cache.Informer

	whenDone func(func())
}

// AddEventHandlerWithOptions implements cache.Informer. It is the method that sources call.
func (i sharedInformer) AddEventHandlerWithOptions(h toolscache.ResourceEventHandler, o toolscache.HandlerOptions) (toolscache.ResourceEventHandlerRegistration, error) {
	r, err := i.Informer.AddEventHandlerWithOptions(h, o)
	if err != nil {
		return nil, err
	}
	i.whenDone(func() { _ = i.RemoveEventHandler(r) }) // Fails only for an unknown handler.
	return r, nil
}
