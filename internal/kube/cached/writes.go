// SPDX-License-Identifier: Apache-2.0

package cached

import (
	"context"
	"errors"
	"maps"
	"net/http"
	"sync"
	"time"

	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/resourceversion"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Writes provides read-your-writes consistency for one kind. It records the resource version of the
// provider's last write to each object until the cache catches up. A reconcile that started from an
// older version would get a conflict, or would act on a status that was already replaced. Writes is
// safe for concurrent use, and controllers can share it.
//
// controller-runtime's EnableReadYourWritesConsistency (v0.25) is no substitute. It starts an
// informer for every kind that is read, even for kinds in DisableFor such as Secrets. After the
// cluster is restored from a backup, it also waits for a version that never arrives.
type Writes struct {
	mu sync.Mutex // guards the fields below
	of map[types.NamespacedName]write
	// swept is when writes older than maxLag were last dropped.
	swept time.Time
	// unknown contains the objects whose last write returned an error but may have been applied.
	unknown map[types.NamespacedName]bool
}

type write struct {
	version string
	at      time.Time
}

// Get reads the cache every poll until it contains the object's last write. It gives up after lag,
// so that the worker can serve other objects.
const (
	poll = 5 * time.Millisecond
	lag  = time.Second
)

// maxLag is the age at which a recorded write is ignored. Its version may never reach the cache,
// for example after the cluster is restored from a backup.
const maxLag = time.Minute

// NewWrites returns an empty Writes.
func NewWrites() *Writes {
	return &Writes{of: map[types.NamespacedName]write{}, unknown: map[types.NamespacedName]bool{}}
}

// Add records the outcome of a write. If err is nil, o must contain the resource version that the
// API server returned.
func (w *Writes) Add(o client.Object, err error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	k := client.ObjectKeyFromObject(o)
	switch {
	case err == nil:
		w.sweep()
		// Another controller's later write of the same object may have been recorded first.
		if !w.newerThan(k, o.GetResourceVersion()) {
			w.of[k] = write{version: o.GetResourceVersion(), at: time.Now()}
		}
		delete(w.unknown, k)
	case !refused(err):
		w.unknown[k] = true
	}
}

// refused reports whether the API server definitely did not apply a write.
func refused(err error) bool {
	var status kerrors.APIStatus
	if !errors.As(err, &status) {
		return false
	}
	code := status.Status().Code
	return code >= http.StatusBadRequest && code < http.StatusInternalServerError
}

// sweep drops writes older than maxLag, at most once per maxLag. The caller holds mu.
func (w *Writes) sweep() {
	if time.Since(w.swept) < maxLag {
		return
	}
	w.swept = time.Now()
	maps.DeleteFunc(w.of, func(_ types.NamespacedName, of write) bool { return time.Since(of.at) >= maxLag })
}

// Get reads an object from the cache, waiting until the cache contains the provider's last write.
// That usually takes a few milliseconds. After lag, Get returns a Conflict error. If the object
// does not exist, Get forgets its writes.
func (w *Writes) Get(ctx context.Context, cache client.Reader, k types.NamespacedName, o client.Object, options ...client.GetOption) error {
	err := wait.PollUntilContextTimeout(ctx, poll, lag, true, func(ctx context.Context) (bool, error) {
		if err := cache.Get(ctx, k, o, options...); err != nil {
			return false, err
		}
		return !w.NewerThan(o), nil
	})
	switch {
	case kerrors.IsNotFound(err):
		w.Forget(k)
	case wait.Interrupted(err):
		return kerrors.NewConflict(schema.GroupResource{Resource: "objects"}, k.Name, errBehind)
	}
	return err
}

var errBehind = errors.New("the cache does not have the provider's last write yet")

// IsUnknown reports whether the object's last write returned an error but may have been applied.
func (w *Writes) IsUnknown(k types.NamespacedName) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.unknown[k]
}

// NewerThan reports whether the provider's last write of an object is newer than the cached version.
func (w *Writes) NewerThan(cached client.Object) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.newerThan(client.ObjectKeyFromObject(cached), cached.GetResourceVersion())
}

func (w *Writes) newerThan(k types.NamespacedName, version string) bool {
	last, ok := w.of[k]
	if !ok || time.Since(last.at) >= maxLag {
		return false
	}
	order, err := resourceversion.CompareResourceVersion(version, last.version)
	return err == nil && order < 0
}

// Forget drops the record of an object that was deleted or is now written by another process.
func (w *Writes) Forget(k types.NamespacedName) {
	w.mu.Lock()
	defer w.mu.Unlock()
	delete(w.of, k)
	delete(w.unknown, k)
}

// AwaitCreated waits until the cache contains an object that was just created, so that the next
// reconcile does not create the object again. It gives up after a second. o is an empty object of
// the kind, and must not be used afterwards.
func AwaitCreated(ctx context.Context, cache client.Reader, k types.NamespacedName, o client.Object) {
	// A timeout needs no handling, because the API server refuses a second create.
	_ = wait.PollUntilContextTimeout(ctx, poll, lag, true, func(ctx context.Context) (bool, error) {
		return !kerrors.IsNotFound(cache.Get(ctx, k, o, client.UnsafeDisableDeepCopy)), nil
	})
}
