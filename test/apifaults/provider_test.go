// SPDX-License-Identifier: Apache-2.0

package apifaults

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing/synctest"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/vitistack/provider-kea/internal/connection"
	managed "github.com/vitistack/provider-kea/internal/controller"
	"github.com/vitistack/provider-kea/internal/controller/providerconfig/users"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle/runner"
	"github.com/vitistack/provider-kea/internal/servers"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// provider simulates one provider process with the controller of one kind.
type provider struct {
	controller

	sets *connection.Sets
	ctx  context.Context
	stop context.CancelFunc
	// keaChanged is set when a change in Kea enqueues the resources. dead is set when the process was
	// killed, and can no longer write.
	keaChanged, dead atomic.Bool
	// queue replaces the work queue, by resource name.
	queue map[string]*item
}

// item is the state of one resource in the work queue.
type item struct {
	// seen is the version that the watch delivered last.
	seen resource.Managed
	// due is the time of the next reconcile, and backoff is the delay after the latest error.
	due     time.Time
	backoff time.Duration
}

const poll = 10 * time.Minute

// startProvider starts a provider with the settings that cmd/provider would use.
func (fx *fixture) startProvider() {
	families := managed.Kinds.NewFamilies()
	p := &provider{sets: families.DHCP4, queue: map[string]*item{}}
	if fx.kind.family == kea.DHCPv6 {
		p.sets = families.DHCP6
	}
	p.ctx, p.stop = context.WithCancel(context.Background())
	fx.provider = p
	intercepted := interceptor.NewClient(fx.api, interceptor.Funcs{
		Update: func(ctx context.Context, c client.WithWatch, o client.Object, opts ...client.UpdateOption) error {
			return fx.write(p, write{"update", o.GetName(), func() error { return c.Update(ctx, o, opts...) }})
		},
		Patch: func(ctx context.Context, c client.WithWatch, o client.Object, patch client.Patch, opts ...client.PatchOption) error {
			return fx.write(p, write{"patch", o.GetName(), func() error { return c.Patch(ctx, o, patch, opts...) }})
		},
		SubResourceUpdate: func(ctx context.Context, c client.Client, sub string, o client.Object, opts ...client.SubResourceUpdateOption) error {
			return fx.write(p, write{"update " + sub, o.GetName(), func() error { return c.SubResource(sub).Update(ctx, o, opts...) }})
		},
	})
	var err error
	p.controller, err = fx.kind.newController(intercepted, fx, runner.Options{
		Logger:             logging.NewNopLogger(),
		Poll:               poll,
		ManagementPolicies: true,
		Metrics:            runner.NewMetrics(),
		Families:           families,
		Usage:              users.NewTracker(nil),
	})
	if err != nil {
		fx.t.Fatal(err)
	}
	p.sets.Listen(func(connection.Ref, mirror.Changes) { p.keaChanged.Store(true) })
	cfg := servers.Config{Storage: servers.StorageAuto, Interval: 30 * time.Second, Cluster: cluster, Persist: fx.persists}
	for i, k := range fx.keas {
		config := k.ClientConfig()
		config.Transport = interruptible{k, fx}
		cfg.Servers = append(cfg.Servers, servers.ServerConfig{Name: fmt.Sprintf("kea%d%s", i+1, fx.serverSuffix), Kea: config})
	}
	if _, _, err := p.sets.Open(p.ctx, connection.DefaultRef, cfg, "1"); err != nil {
		fx.t.Fatal(err)
	}
	synctest.Wait()
}

// end stops the provider and waits for its goroutines.
func (p *provider) end() {
	p.stop()
	p.sets.Wait()
}

// watch updates the cache and enqueues resources, as the controller's event handler does. Like the
// handler, it ignores changes to the status, so a failed write is retried only if the reconciler
// asks for that.
func (p *provider) watch(all []resource.Managed) {
	enqueueAll := p.keaChanged.Swap(false)
	exists := map[string]bool{}
	for _, mg := range all {
		exists[mg.GetName()] = true
		_ = p.cache.Update(mg) // It fails only without a name.
		it := p.queue[mg.GetName()]
		if it == nil {
			it = &item{}
			p.queue[mg.GetName()] = it
		} else if desiredStateChanged(it.seen, mg) {
			it.due = time.Now()
		}
		it.seen = mg
	}
	for name, it := range p.queue {
		if !exists[name] {
			_ = p.cache.Delete(it.seen)
			p.forget(it.seen)
			delete(p.queue, name)
			enqueueAll = true // All resources of a script name the same object in Kea.
		}
	}
	if enqueueAll {
		for _, it := range p.queue {
			it.due = time.Now()
		}
	}
}

// desiredStateChanged reports whether an update of a resource triggers a reconcile.
func desiredStateChanged(before, after resource.Managed) bool {
	if before.GetDeletionTimestamp() == nil && after.GetDeletionTimestamp() != nil {
		return true // Unlike the fake client, a real API server increments the generation on deletion.
	}
	return resource.DesiredStateChanged().Update(event.UpdateEvent{ObjectOld: before, ObjectNew: after})
}

// reconcileNext reconciles the first resource that is due, and reports whether there was one.
func (p *provider) reconcileNext(all []resource.Managed) bool {
	p.watch(all)
	for _, mg := range all {
		it := p.queue[mg.GetName()]
		if time.Now().Before(it.due) {
			continue
		}
		res, err := p.Reconcile(p.ctx, reconcile.Request{NamespacedName: client.ObjectKeyFromObject(mg)})
		switch {
		case err != nil || res.Requeue: //nolint:staticcheck // crossplane-runtime sets Requeue after an error.
			it.backoff = min(max(2*it.backoff, time.Second), time.Minute)
			it.due = time.Now().Add(it.backoff)
		case res.RequeueAfter > 0:
			it.backoff = 0
			it.due = time.Now().Add(res.RequeueAfter)
		default:
			it.backoff = 0
			it.due = time.Now().Add(24 * time.Hour)
		}
		return true
	}
	return false
}
