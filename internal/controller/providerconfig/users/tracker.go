// SPDX-License-Identifier: Apache-2.0

// Package users counts the managed resources that use each provider configuration, and decides when a
// terminating configuration has none left.
package users

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"
	"unique"

	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	"k8s.io/apimachinery/pkg/types"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/cache"

	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/kube/cached"
	"github.com/vitistack/provider-kea/internal/kube/gate"
	"github.com/vitistack/provider-kea/internal/lifecycle"
)

// Tracker counts the resources that use each provider configuration, from the events of the
// shared cache. It keeps its own counters, because an index of the cache copies all keys for each count.
// Its methods are safe for concurrent use.
type Tracker struct {
	// kinds contains the registered kinds. It does not change after the manager has started.
	kinds lifecycle.Kinds
	lacks func(gate.CRD) bool

	mu sync.Mutex // guards the fields below
	// counted contains the kinds whose cached resources are all counted. known is set once that is
	// true of every served kind.
	counted map[string]bool
	known   bool
	// configs maps each user to its provider configuration, and counts contains the number of users
	// of each configuration by kind.
	configs map[user]unique.Handle[connection.Ref]
	counts  map[connection.Ref]map[string]int64
	// beginning counts the reconciles between Begin and end.
	beginning map[connection.Ref]int
	// closed contains the UIDs of the configurations that accept no new users. listed records when
	// their users were last listed in the API server.
	closed    map[connection.Ref]types.UID
	listed    map[connection.Ref]time.Time
	listeners []func(connection.Ref)
}

// user is a resource of a kind.
type user struct {
	kind string
	types.NamespacedName
}

// NewTracker returns an empty Tracker. lacks reports whether a kind is not served or may not be watched. The
// tracker does not wait for such a kind, because the permission may never be granted. lacks may be nil.
func NewTracker(lacks func(gate.CRD) bool) *Tracker {
	return &Tracker{
		lacks:     lacks,
		counted:   map[string]bool{},
		configs:   map[user]unique.Handle[connection.Ref]{},
		counts:    map[connection.Ref]map[string]int64{},
		beginning: map[connection.Ref]int{},
		closed:    map[connection.Ref]types.UID{},
		listed:    map[connection.Ref]time.Time{},
	}
}

// Register adds a kind whose resources use provider configurations. Call it before the manager
// starts. The returned function starts counting the resources. It blocks for up to cached.SyncLimit until
// the cache is filled, and may be called again after an error.
func (u *Tracker) Register(k lifecycle.Kind) (count func(context.Context, cache.Informers) error) {
	u.kinds = append(u.kinds, k)
	return func(ctx context.Context, c cache.Informers) error { return u.watch(ctx, c, k) }
}

func (u *Tracker) watch(ctx context.Context, c cache.Informers, k lifecycle.Kind) error {
	if u.IsCounted(k.Info().Name) {
		return nil
	}
	informer, err := cached.Fill(ctx, c, k.Info().New())
	if err != nil {
		return fmt.Errorf("cannot fill the cache of %ss: %w", k.Info().Name, err)
	}
	u.reset(k)
	handler, err := informer.AddEventHandler(u.handler(k))
	if err != nil {
		return fmt.Errorf("cannot watch %ss to count the users of provider configurations: %w", k.Info().Name, err)
	}
	if err := cached.AwaitSync(ctx, handler.HasSynced); err != nil {
		_ = informer.RemoveEventHandler(handler)
		return fmt.Errorf("cannot count the users of provider configurations: %w", err)
	}
	u.setCounted(k)
	return nil
}

// reset drops the counts of a failed watch. The next watch would not report the resources that were
// deleted in between.
func (u *Tracker) reset(k lifecycle.Kind) {
	u.mu.Lock()
	defer u.mu.Unlock()
	for who, ref := range u.configs {
		if who.kind == k.Info().Name {
			u.add(ref.Value(), who.kind, -1)
			delete(u.configs, who)
		}
	}
}

// handler returns a handler that counts the resources of a kind.
func (u *Tracker) handler(k lifecycle.Kind) toolscache.ResourceEventHandler {
	set := func(o any) {
		r, ok := o.(lifecycle.Resource)
		if !ok {
			return
		}
		ref := connection.Ref{}
		if lifecycle.IsUser(k, r) {
			ref = connection.RefOf(r)
		}
		u.set(user{k.Info().Name, types.NamespacedName{Namespace: r.GetNamespace(), Name: r.GetName()}}, ref)
	}
	return toolscache.ResourceEventHandlerFuncs{
		AddFunc:    set,
		UpdateFunc: func(_, now any) { set(now) },
		DeleteFunc: func(o any) {
			if name, err := toolscache.DeletionHandlingObjectToName(o); err == nil {
				u.set(user{k.Info().Name, types.NamespacedName{Namespace: name.Namespace, Name: name.Name}}, connection.Ref{})
			}
		},
	}
}

// set records the provider configuration of a user. The zero Ref removes the user.
func (u *Tracker) set(who user, now connection.Ref) {
	u.mu.Lock()
	before := connection.Ref{}
	if ref, ok := u.configs[who]; ok {
		before = ref.Value()
	}
	if before == now {
		u.mu.Unlock()
		return
	}
	u.add(before, who.kind, -1)
	u.add(now, who.kind, 1)
	u.configs[who] = unique.Make(now)
	if now == (connection.Ref{}) {
		delete(u.configs, who)
	}
	known := u.known
	u.mu.Unlock()
	if known {
		u.announce(before, now)
	}
}

// add adjusts the count of a provider configuration. The caller must hold mu.
func (u *Tracker) add(ref connection.Ref, kind string, n int64) {
	if ref == (connection.Ref{}) {
		return
	}
	if u.counts[ref] == nil {
		u.counts[ref] = map[string]int64{}
	}
	byKind := u.counts[ref]
	byKind[kind] += n
	if byKind[kind] == 0 {
		delete(byKind, kind)
	}
	if len(byKind) == 0 {
		delete(u.counts, ref)
	}
}

// setCounted records that all resources of a kind are counted. Until every kind is counted, a
// provider configuration may have unknown users.
func (u *Tracker) setCounted(k lifecycle.Kind) {
	u.mu.Lock()
	u.counted[k.Info().Name] = true
	if !u.known {
		u.known = !slices.ContainsFunc(u.kinds, u.awaitsCount)
	}
	known := u.known
	all := slices.Collect(maps.Keys(u.counts))
	u.mu.Unlock()
	if known {
		u.announce(all...)
	}
}

// awaitsCount reports whether a kind is served but not counted yet. The caller must hold mu.
func (u *Tracker) awaitsCount(k lifecycle.Kind) bool {
	if u.counted[k.Info().Name] {
		return false
	}
	return u.lacks == nil || !u.lacks(k.Info().CRD)
}

// Kinds returns the registered kinds.
func (u *Tracker) Kinds() lifecycle.Kinds { return u.kinds }

// IsCounted reports whether the cache has all resources of a kind.
func (u *Tracker) IsCounted(kind string) bool {
	u.mu.Lock()
	defer u.mu.Unlock()
	return u.counted[kind]
}

// Listen registers a function that is called with each provider configuration whose users change. It must not block.
func (u *Tracker) Listen(changed func(connection.Ref)) {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.listeners = append(u.listeners, changed)
}

func (u *Tracker) announce(refs ...connection.Ref) {
	u.mu.Lock()
	listeners := slices.Clone(u.listeners)
	u.mu.Unlock()
	for _, changed := range listeners {
		for _, ref := range refs {
			changed(ref)
		}
	}
}

// Count returns the number of users of a provider configuration, and whether it is known yet.
func (u *Tracker) Count(ref connection.Ref) (n int64, known bool) {
	u.mu.Lock()
	defer u.mu.Unlock()
	for _, ofKind := range u.counts[ref] {
		n += ofKind
	}
	return n, u.known
}

// CountKinds returns the number of resources of some kinds that are known to use a provider
// configuration.
func (u *Tracker) CountKinds(ref connection.Ref, kinds lifecycle.Kinds) (n int64) {
	u.mu.Lock()
	defer u.mu.Unlock()
	for _, k := range kinds {
		n += u.counts[ref][k.Info().Name]
	}
	return n
}

// A KindCount is the number of resources of one kind that use a provider configuration, or 0 if the
// number is unknown.
type KindCount struct {
	Kind string
	N    int64
}

// countKinds returns the users of a provider configuration by kind, or nothing until all kinds are
// counted.
func (u *Tracker) countKinds(ref connection.Ref) []KindCount {
	u.mu.Lock()
	defer u.mu.Unlock()
	counts := u.counts[ref]
	if !u.known || len(counts) == 0 {
		return nil
	}
	out := make([]KindCount, 0, len(counts))
	for _, kind := range slices.Sorted(maps.Keys(counts)) {
		out = append(out, KindCount{Kind: kind, N: counts[kind]})
	}
	return out
}

// Begin keeps a configuration from being deleted until end is called, which must happen exactly
// once. A reconcile calls Begin before its resource becomes a user, and end when the API server has
// stored that. Begin returns an error if the configuration is already being deleted.
func (u *Tracker) Begin(ref connection.Ref, pc resource.ProviderConfig) (end func(), err error) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if pc.GetDeletionTimestamp() != nil || u.closed[ref] == pc.GetUID() {
		return nil, fmt.Errorf("cannot use %s because it is being deleted: recreate it after the deletion, or set spec.providerConfigRef to another configuration", ref)
	}
	u.beginning[ref]++
	return func() { u.end(ref) }, nil
}

func (u *Tracker) end(ref connection.Ref) {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.beginning[ref]--
	if u.beginning[ref] == 0 {
		delete(u.beginning, ref)
	}
}

// Close stops a provider configuration from accepting new users, even if a cache has not seen its
// deletion yet. It reports whether a reconcile is between Begin and end.
func (u *Tracker) Close(ref connection.Ref, uid types.UID) (beginning bool) {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.closed[ref] = uid
	return u.beginning[ref] > 0
}

// listInterval is how often the API server is asked for the users of a provider configuration that
// has known users.
const listInterval = time.Minute

// listDue reports whether to list the users of a provider configuration in the API server. Listing
// is expensive because it walks over all resources.
func (u *Tracker) listDue(ref connection.Ref, now time.Time) bool {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.known && len(u.counts[ref]) > 0 && now.Sub(u.listed[ref]) < listInterval {
		return false
	}
	u.listed[ref] = now
	return true
}

// Forget drops a deleted provider configuration.
func (u *Tracker) Forget(ref connection.Ref) {
	u.mu.Lock()
	defer u.mu.Unlock()
	delete(u.closed, ref)
	delete(u.listed, ref)
}
