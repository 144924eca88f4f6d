// SPDX-License-Identifier: Apache-2.0

package connection

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/types"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/memory"
	"github.com/vitistack/provider-kea/internal/servers"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// Sets holds the set of Kea servers of each provider configuration. It is safe for concurrent use,
// except that calls of Resolve, Open, Fail, Close and Release for the same provider configuration
// must not overlap.
type Sets struct {
	// family is the DHCP version of all servers.
	family kea.Family
	kinds  []Kind
	// budget is shared by the sets of all ProviderConfigs.
	budget *memory.Budget

	mu      sync.Mutex // guards the fields below, except running and lock
	entries map[Ref]entry
	secrets map[Ref]usedSecrets
	// changed is closed, and replaced, when an entry is added, replaced or removed.
	changed   chan struct{}
	listeners []func(Ref, mirror.Changes)
	// conditions counts resources by condition, for the metrics.
	conditions map[ResourceCondition]int
	running    sync.WaitGroup
	// lock is shared by all sets, because several provider configurations may connect to one Kea.
	lock *servers.Lock
}

// entry is a running set, or the reason why there is none.
type entry struct {
	set  *servers.Set // nil if there is none
	stop context.CancelFunc
	// fingerprint and servers describe the set's current configuration.
	fingerprint string
	servers     []servers.ServerConfig
	// err is why there is no set, or why the running set must not create anything. It is usually
	// nil. refused contains the topics for which CheckNew has returned err.
	err     error
	refused mirror.Changes
}

// usedSecrets are the Secrets in use for a provider configuration.
type usedSecrets struct {
	// uid is the UID of the provider configuration. A new configuration with the same name must not
	// inherit the Secrets.
	uid types.UID
	// parts is resolver.used.
	parts map[string]Secrets
}

// NewSets returns an empty Sets for kea-dhcp4 servers, which restore nothing. See also NewFamilies.
func NewSets() *Sets {
	return &Sets{
		budget:  memory.NewBudget(memory.ForTenants),
		entries: map[Ref]entry{},
		secrets: map[Ref]usedSecrets{},
		changed: make(chan struct{}),
		lock:    servers.NewLock(),
	}
}

// SetsOf returns a Sets that contains only the servers that a command has read.
func SetsOf(ref Ref, set *servers.Set) *Sets {
	return &Sets{family: set.Family(), entries: map[Ref]entry{ref: {set: set}}}
}

// Family returns the DHCP version of the servers.
func (sets *Sets) Family() kea.Family { return sets.family }

// Wait blocks until all sets have stopped. A set may outlive its context by a few seconds, to save
// its last changes.
func (sets *Sets) Wait() { sets.running.Wait() }

// Listen registers a function that is called with each change in Kea and its provider
// configuration. It must not block.
func (sets *Sets) Listen(fn func(Ref, mirror.Changes)) {
	sets.mu.Lock()
	defer sets.mu.Unlock()
	sets.listeners = append(sets.listeners, fn)
}

func (sets *Sets) notify(ref Ref, c mirror.Changes) {
	sets.mu.Lock()
	listeners := slices.Clone(sets.listeners)
	sets.mu.Unlock()
	for _, fn := range listeners {
		fn(ref, c)
	}
}

// Get returns the set of a provider configuration, or the reason why there is none. It blocks until
// the configuration has been reconciled or ctx ends. Also call CheckNew before creating anything in
// Kea.
func (sets *Sets) Get(ctx context.Context, ref Ref) (*servers.Set, error) {
	for {
		sets.mu.Lock()
		e, ok := sets.entries[ref]
		changed := sets.changed
		sets.mu.Unlock()
		switch {
		case e.set != nil:
			return e.set, nil
		case ok:
			return nil, fmt.Errorf("cannot use %s: %w", ref, e.err)
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return nil, fmt.Errorf("gave up waiting for %s to be reconciled: %w", ref, ctx.Err())
		}
	}
}

// CheckNew returns an error while a running set must not create anything in Kea. Existing objects
// are still maintained and can be deleted. Listeners are called with the topic when the error
// changes. CheckNew does not block.
func (sets *Sets) CheckNew(ref Ref, topic mirror.Topic) error {
	sets.mu.Lock()
	defer sets.mu.Unlock()
	e := sets.entries[ref]
	if e.set == nil || e.err == nil {
		return nil
	}
	e.refused.Merge(mirror.TopicsChanged(topic))
	sets.entries[ref] = e
	return fmt.Errorf("cannot use %s for anything new: %w", ref, e.err)
}

// Running returns the set of a provider configuration, and whether there is one. It does not block.
func (sets *Sets) Running(ref Ref) (*servers.Set, bool) {
	e, _ := sets.entry(ref)
	return e.set, e.set != nil
}

// Reconciled reports whether Get returns at once. Listeners are called when the result changes.
func (sets *Sets) Reconciled(ref Ref) bool {
	_, ok := sets.entry(ref)
	return ok
}

// Sharing returns ref and all other provider configurations that have a server in common with it.
// Resources of these configurations may refer to the same object in Kea. Sharing does not block.
func (sets *Sets) Sharing(ref Ref) []Ref {
	out := []Ref{ref}
	sets.mu.Lock()
	defer sets.mu.Unlock()
	own := sets.entries[ref].set
	if own == nil {
		return out
	}
	for other, e := range sets.entries {
		if other != ref && e.set != nil && own.Shares(e.set) {
			out = append(out, other)
		}
	}
	return out
}

// Usable reports whether at least one server of a provider configuration is usable. Listeners are
// called when the result changes.
func (sets *Sets) Usable(ref Ref) bool {
	running, ok := sets.Running(ref)
	isUsable := func(st servers.ServerStatus) bool { return st.Err == nil && st.State != "" }
	return ok && slices.ContainsFunc(running.Servers(), isUsable)
}

// entry returns the entry of a provider configuration, and whether there is one.
func (sets *Sets) entry(ref Ref) (entry, bool) {
	sets.mu.Lock()
	defer sets.mu.Unlock()
	e, ok := sets.entries[ref]
	return e, ok
}

// Resolve is like the function Resolve, but keeps the former credentials or TLS settings of a
// server if their Secrets cannot be used now. The Secrets may be back in a moment, or may have been
// deleted together with reservations that cannot be removed without them. A part is kept only while
// the set runs and the provider configuration has the same settings for it. The server's Err is
// then a SecretError with Kept, and Open uses the server nevertheless.
func (sets *Sets) Resolve(ref Ref, uid types.UID, spec *v1alpha1.ProviderConfigSpec, s Secrets) (servers.Config, string) {
	r := resolver{family: sets.family, namespace: ref.Namespace, secrets: s, budget: sets.budget}
	sets.mu.Lock()
	if before := sets.secrets[ref]; sets.entries[ref].set != nil && before.uid == uid {
		r.former = before.parts
	}
	sets.mu.Unlock()
	cfg, fingerprint := r.resolve(spec)
	sets.mu.Lock()
	sets.secrets[ref] = usedSecrets{uid: uid, parts: r.used}
	sets.mu.Unlock()
	return cfg, fingerprint
}

// Open returns the running set of a provider configuration, and the servers that it no longer uses.
// It starts the set if there is none. If the fingerprint has changed, it reconfigures the set,
// which keeps its knowledge of the remaining servers. The set runs until Close, or until ctx ends.
//
// The error is a *SecretError if no server has usable Secrets, even if the set keeps running with
// the former Secrets. Users of the configuration get the error as after Fail.
func (sets *Sets) Open(ctx context.Context, ref Ref, cfg servers.Config, fingerprint string) (*servers.Set, []servers.Departure, error) {
	sets.countCommands(&cfg, ref) // cfg.Servers is a copy from here on.
	cfg.Notify = func(c mirror.Changes) { sets.notify(ref, c) }
	err := checkSecrets(cfg.Servers)
	for i := range cfg.Servers {
		if isKept(cfg.Servers[i].Err) {
			cfg.Servers[i].Err = nil
		}
	}
	e, _ := sets.entry(ref)
	if e.set == nil {
		if err == nil {
			e.set, err = sets.start(ctx, ref, cfg, fingerprint)
		}
		if err != nil {
			sets.Fail(ref, err)
		}
		return e.set, nil, err
	}
	var departed []servers.Departure
	if fingerprint != e.fingerprint {
		var invalid error
		departed, invalid = sets.reconfigure(ref, e, cfg, fingerprint)
		err = cmp.Or(invalid, err)
	}
	sets.refuseNew(ref, err)
	return e.set, departed, err
}

// checkSecrets returns an error if the Secrets of every server are unusable.
func checkSecrets(servers []servers.ServerConfig) error {
	var first error
	for _, s := range slices.Backward(servers) {
		if !isSecretError(s.Err) {
			return nil
		}
		first = s.Err
	}
	return first
}

// start creates a set and runs it.
func (sets *Sets) start(ctx context.Context, ref Ref, cfg servers.Config, fingerprint string) (*servers.Set, error) {
	cfg.RestartHandlers = nil
	cfg.Lock = sets.lock
	cfg.LeaseCommand = ref.LeaseCommand()
	for _, k := range sets.kinds {
		cfg.RestartHandlers = append(cfg.RestartHandlers, k.NewRestartHandler)
	}
	made, err := servers.New(cfg)
	if err != nil {
		return nil, err
	}
	ctx, stop := context.WithCancel(ctx)
	sets.replace(ref, &entry{fingerprint: fingerprint, servers: cfg.Servers, set: made, stop: stop})
	sets.running.Go(func() { made.Run(ctx) })
	return made, nil
}

// reconfigure changes the configuration of a running set. After an error the set keeps its previous
// configuration.
func (sets *Sets) reconfigure(ref Ref, before entry, cfg servers.Config, fingerprint string) ([]servers.Departure, error) {
	// Update the entry first, because the metrics count a new server's commands immediately.
	sets.update(ref, func(e *entry) {
		e.fingerprint = fingerprint
		e.servers = cfg.Servers
	})
	departed, err := before.set.Reconfigure(cfg) // Servers that are added run as long as the set.
	if err != nil {
		sets.update(ref, func(e *entry) {
			e.fingerprint = before.fingerprint
			e.servers = before.servers
		})
		return nil, err
	}
	sets.forgetServers(ref, before.servers, cfg.Servers)
	return departed, nil
}

// update changes an entry.
func (sets *Sets) update(ref Ref, change func(*entry)) {
	sets.mu.Lock()
	defer sets.mu.Unlock()
	e := sets.entries[ref]
	change(&e)
	sets.entries[ref] = e
}

// Fail records why a provider configuration cannot be used. A running set keeps running, and
// CheckNew returns the reason. Without a set, Get returns the reason, and listeners are called if
// the reason has changed.
func (sets *Sets) Fail(ref Ref, err error) {
	e, ok := sets.entry(ref)
	switch {
	case e.set != nil:
		sets.refuseNew(ref, err)
	case !ok || e.err.Error() != err.Error():
		sets.replace(ref, &entry{err: err})
	}
}

// refuseNew sets the error that CheckNew returns for a running set.
func (sets *Sets) refuseNew(ref Ref, err error) {
	var refused mirror.Changes
	sets.update(ref, func(e *entry) {
		if fmt.Sprint(e.err) != fmt.Sprint(err) {
			refused = e.refused
			e.refused = mirror.Changes{}
		}
		e.err = err
	})
	if !refused.Empty() {
		sets.notify(ref, refused)
	}
}

// Close stops the set of a deleted provider configuration and removes its metrics.
func (sets *Sets) Close(ref Ref) {
	sets.replace(ref, nil)
	sets.forgetCommands(ref)
}

// Release stops the set of a provider configuration that has moved to another shard.
func (sets *Sets) Release(ref Ref) {
	if _, ok := sets.entry(ref); ok {
		sets.Close(ref)
	}
}

// replace replaces an entry, or removes it if e is nil, and stops the old set. Listeners are called
// for all users of the provider configuration.
func (sets *Sets) replace(ref Ref, e *entry) {
	sets.mu.Lock()
	old := sets.entries[ref]
	if e == nil {
		delete(sets.entries, ref)
		delete(sets.secrets, ref)
	} else {
		sets.entries[ref] = *e
	}
	close(sets.changed)
	sets.changed = make(chan struct{})
	sets.mu.Unlock()
	if old.stop != nil {
		old.stop()
	}
	sets.notify(ref, mirror.Changes{Everything: true})
}

// AllRunning returns the set of each provider configuration that has one. It does not block.
func (sets *Sets) AllRunning() map[Ref]*servers.Set {
	sets.mu.Lock()
	defer sets.mu.Unlock()
	out := map[Ref]*servers.Set{}
	for ref, e := range sets.entries {
		if e.set != nil {
			out[ref] = e.set
		}
	}
	return out
}
