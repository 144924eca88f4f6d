// SPDX-License-Identifier: Apache-2.0

package cached

import (
	"context"
	"errors"
	"time"

	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// SyncLimit is the timeout for filling a cache. The caller then tries again.
const SyncLimit = 2 * time.Minute

// ErrNotSynced means that a cache was not filled within SyncLimit. client-go does not fall back to a plain list if a
// streamed list never ends (kubernetes/kubernetes#140890).
var ErrNotSynced = errors.New("the API server's list has not ended within two minutes: if kubectl can list the objects, " +
	"a proxy may break streamed lists, so set KUBE_FEATURE_WatchListClient=false in the provider's environment")

// Fill returns the informer for the kind of o once its cache is filled, or ErrNotSynced.
func Fill(ctx context.Context, c cache.Informers, o client.Object) (cache.Informer, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, SyncLimit, ErrNotSynced)
	defer cancel()
	informer, err := c.GetInformer(ctx, o)
	if err != nil && ctx.Err() != nil {
		return nil, context.Cause(ctx)
	}
	return informer, err
}

// AwaitSync waits until hasSynced is true, or returns ErrNotSynced.
func AwaitSync(ctx context.Context, hasSynced func() bool) error {
	ctx, cancel := context.WithTimeoutCause(ctx, SyncLimit, ErrNotSynced)
	defer cancel()
	if !toolscache.WaitForCacheSync(ctx.Done(), hasSynced) {
		return context.Cause(ctx)
	}
	return nil
}
