// SPDX-License-Identifier: Apache-2.0

package managed

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/internal/cached"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/mirror"
)

// syncLimit is how long a cache may take to fill. After that the wait starts over.
const syncLimit = 2 * time.Minute

// A Fleet is all resources of a kind in the manager's cache. What it returns is the cache's, and must not be changed. It finds
// nothing before Fill has returned. It may be used by several goroutines at once.
type Fleet[T Resource] struct{ *fleet }

// fleet is a Fleet without its type.
type fleet struct {
	informers cache.Informers
	empty     Resource

	byConfig, byController cached.Index[Resource, string]
	byTopic                cached.Index[Resource, mirror.Topic]

	filling sync.Mutex // is held while the cache is filled
	store   atomic.Pointer[toolscache.Indexer]
}

// NewFleet returns the fleet of a kind. topics returns what a resource depends on in Kea, beginning with its subject: it is
// reconciled when one of them changes.
func NewFleet[T Resource](informers cache.Informers, empty T, topics func(T) []mirror.Topic) *Fleet[T] {
	return &Fleet[T]{&fleet{
		informers: informers, empty: empty,
		byConfig: cached.NewIndex("config", func(r Resource) []string { return []string{connection.RefOf(r).Key()} }),
		byTopic:  cached.NewIndex("topic", func(r Resource) []mirror.Topic { return topics(r.(T)) }),
		byController: cached.NewIndex("controller", func(r Resource) []string {
			if c := metav1.GetControllerOfNoCopy(r); c != nil {
				return []string{string(c.UID)}
			}
			return nil
		}),
	}}
}

// Fill waits until the cache is filled, two minutes at most. It may be called again.
func (f *fleet) Fill(ctx context.Context) error {
	f.filling.Lock()
	defer f.filling.Unlock()
	if f.store.Load() != nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, syncLimit)
	defer cancel()
	store, err := cached.AddIndexers(ctx, f.informers, f.empty, f.indexers()...)
	if err != nil {
		return fmt.Errorf("cannot index %T: %w", f.empty, err)
	}
	f.store.Store(&store)
	return nil
}

func (f *fleet) indexers() []toolscache.Indexers {
	return []toolscache.Indexers{f.byConfig.Indexers(), f.byTopic.Indexers(), f.byController.Indexers()}
}

// find returns the resources that an index has for a key.
func find[K ~string](f *fleet, by cached.Index[Resource, K], key K) []Resource {
	if store := f.store.Load(); store != nil {
		return by.Find(*store, key)
	}
	return nil
}

func (f *fleet) of(ref connection.Ref) []Resource   { return find(f, f.byConfig, ref.Key()) }
func (f *fleet) with(topic mirror.Topic) []Resource { return find(f, f.byTopic, topic) }

// in returns the resources in a namespace; all where that is "".
func (f *fleet) in(namespace string) []Resource {
	store := f.store.Load()
	if store == nil {
		return nil
	}
	objects := []any(nil)
	if namespace == "" {
		objects = (*store).List()
	} else {
		objects, _ = (*store).ByIndex(toolscache.NamespaceIndex, namespace) // It fails only without the index.
	}
	out := make([]Resource, 0, len(objects))
	for _, o := range objects {
		if r, ok := o.(Resource); ok {
			out = append(out, r)
		}
	}
	return out
}

// All returns all resources, as the cache had them at one moment.
func (f *Fleet[T]) All() []T { return typed[T](f.in("")) }

// Of returns the resources that have a provider configuration.
func (f *Fleet[T]) Of(ref connection.Ref) []T { return typed[T](f.of(ref)) }

// With returns the resources that depend on a topic.
func (f *Fleet[T]) With(topic mirror.Topic) []T { return typed[T](f.with(topic)) }

// ControlledBy returns the resources in a namespace that an owner with a UID controls. A reference from another namespace is
// forged.
func (f *Fleet[T]) ControlledBy(namespace string, uid types.UID) []T {
	return slices.DeleteFunc(typed[T](find(f.fleet, f.byController, string(uid))), func(r T) bool { return r.GetNamespace() != namespace })
}

// Older reports whether a was created before b. If both were in the same second, the namespace and the name decide.
func Older(a, b client.Object) bool {
	if at, bt := a.GetCreationTimestamp(), b.GetCreationTimestamp(); !at.Equal(&bt) {
		return at.Before(&bt)
	}
	return client.ObjectKeyFromObject(a).String() < client.ObjectKeyFromObject(b).String()
}
