// SPDX-License-Identifier: Apache-2.0

package cached

import (
	"context"

	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// AwaitCreated waits until the cache contains an object that was just created, so that the next
// reconcile does not create the object again. It gives up after a second. o is an empty object of
// the kind, and must not be used afterwards.
func AwaitCreated(ctx context.Context, cache client.Reader, k types.NamespacedName, o client.Object) {
	// A timeout needs no handling, because the API server refuses a second create.
	_ = wait.PollUntilContextTimeout(ctx, poll, lag, true, func(ctx context.Context) (bool, error) {
		return !kerrors.IsNotFound(cache.Get(ctx, k, o, client.UnsafeDisableDeepCopy)), nil
	})
}
