// SPDX-License-Identifier: Apache-2.0

package keareservation

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/keatest"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/mirror"
	"github.com/vitistack/provider-kea/internal/servers"
)

// apiFixture is an API server, Kea servers, and a provider that is started again when it has ended.
type apiFixture struct {
	t   *testing.T
	key client.ObjectKey
	// api is the API server as users see it. Writes of the provider pass through write.
	api      client.Client
	keas     []*keatest.Server
	provider *provider

	// fault meets the at-th write from when counting began, and all until a time; nil for none.
	fault    *apiFault
	at       int
	counting bool
	met      bool
	until    time.Time
	writes   []string
}

// provider is one process of the provider, as far as one KeaReservation is concerned.
type provider struct {
	sets       *connection.Sets
	reconciler reconcile.Reconciler
	stop       context.CancelFunc
	ctx        context.Context
	// enqueued is set when something in Kea has changed, dead once the process has ended.
	enqueued, dead atomic.Bool
	// seen is the version of the resource that was last reconciled, due when the next reconcile is, and
	// backoff how long the next error makes it wait.
	seen    string
	due     time.Time
	backoff time.Duration
}

func newAPIFixture(t *testing.T, servers int) *apiFixture {
	s := runtime.NewScheme()
	if err := v1alpha1.AddToScheme(s); err != nil {
		t.Fatal(err)
	}
	fx := &apiFixture{t: t, key: client.ObjectKey{Namespace: "ns", Name: "a"}}
	b := fake.NewClientBuilder().WithScheme(s).WithStatusSubresource(&v1alpha1.KeaReservation{}).
		WithObjects(&v1alpha1.ClusterProviderConfig{ObjectMeta: metav1.ObjectMeta{Name: "default", UID: "pc"}})
	fx.api = b.Build()
	for range servers {
		k := keatest.NewOffline(t, keatest.Options{})
		for _, r := range others() {
			k.PutReservation(kea.TargetMemory, r)
		}
		k.KeepInFile()
		fx.keas = append(fx.keas, k)
	}
	return fx
}

// others are reservations that belong to no resource here.
func others() []kea.Reservation {
	return []kea.Reservation{
		{SubnetID: 1, Identifier: kea.HWAddress("00:02:00:00:00:01"), IPAddress: ip("10.123.0.90"), Hostname: "theirs"},
		{SubnetID: 1, Identifier: kea.HWAddress("00:02:00:00:00:02"), IPAddress: ip("10.123.0.91"), UserContext: map[string]any{"crossplane": map[string]any{"cluster": "c2", "resource": "ns/a"}}},
		{SubnetID: 1, Identifier: kea.Identifier{Type: kea.TypeClientID, Value: "0100021234567800"}, IPAddress: ip("10.123.0.92")},
		{SubnetID: 0, Identifier: kea.HWAddress(apiMAC), Hostname: "global"},
	}
}

// startProvider starts the provider, with what cmd/provider and Setup would give it.
func (fx *apiFixture) startProvider() {
	p := &provider{sets: connection.NewSets(), due: time.Now()}
	p.ctx, p.stop = context.WithCancel(context.Background())
	fx.provider = p
	intercepted := interceptor.NewClient(fx.api.(client.WithWatch), interceptor.Funcs{
		Update: func(ctx context.Context, c client.WithWatch, o client.Object, opts ...client.UpdateOption) error {
			return fx.write(p, "update", func() error { return c.Update(ctx, o, opts...) })
		},
		Patch: func(ctx context.Context, c client.WithWatch, o client.Object, patch client.Patch, opts ...client.PatchOption) error {
			return fx.write(p, "patch", func() error { return c.Patch(ctx, o, patch, opts...) })
		},
		SubResourceUpdate: func(ctx context.Context, c client.Client, sub string, o client.Object, opts ...client.SubResourceUpdateOption) error {
			return fx.write(p, "update "+sub, func() error { return c.SubResource(sub).Update(ctx, o, opts...) })
		},
	})
	all := &shared{sets: p.sets, all: cacheOf(fx.t)}
	p.reconciler = lifecycle.NewReconciler(intercepted, lifecycle.Options{
		Logger: logging.NewNopLogger(), Poll: 10 * time.Minute, ManagementPolicies: true, Metrics: lifecycle.NewMetrics(), Sets: p.sets, Usage: lifecycle.NewUsageTracker(),
	}, all.all, all.kind(), event.NewNopRecorder())
	p.sets.Listen(func(connection.Ref, mirror.Changes) { p.enqueued.Store(true) })
	cfg := servers.Config{Storage: servers.StorageAuto, Interval: 30 * time.Second, Cluster: "c1"}
	for i, k := range fx.keas {
		cfg.Servers = append(cfg.Servers, servers.ServerConfig{Name: fmt.Sprintf("kea%d", i+1), Kea: k.ClientConfig()})
	}
	if _, _, err := p.sets.Open(p.ctx, connection.DefaultRef, cfg, "1"); err != nil {
		fx.t.Fatal(err)
	}
	synctest.Wait()
}

// end ends the provider.
func (p *provider) end() {
	p.stop()
	p.sets.Wait()
}

// write passes a write of the provider to the API server, unless a fault meets it.
func (fx *apiFixture) write(p *provider, what string, do func() error) error {
	if p.dead.Load() {
		return context.Canceled
	}
	if fx.counting {
		fx.writes = append(fx.writes, what)
		if fx.fault != nil && !fx.met && len(fx.writes) == fx.at {
			fx.met, fx.until = true, time.Now().Add(fx.fault.lasts)
			return fx.fault.answer(fx, do)
		}
	}
	if fx.met && time.Now().Before(fx.until) {
		return fx.fault.answer(fx, do)
	}
	return do()
}

// pass lets time pass, in which the resource is reconciled when it has changed, when something in Kea
// has, and when it is due.
func (fx *apiFixture) pass(d time.Duration) {
	if fx.provider == nil {
		fx.startProvider()
	}
	step := 5 * time.Second
	if fx.counting {
		step = time.Second
	}
	for end := time.Now().Add(d); time.Now().Before(end); time.Sleep(step) {
		synctest.Wait()
		for range 20 { // More would be a loop, which the bound of commands finds.
			if fx.provider.ctx.Err() != nil {
				fx.provider.end()
				fx.startProvider()
			}
			if !fx.reconcile() {
				break
			}
			synctest.Wait()
		}
	}
}

// reconcile reconciles the resource if that is to be done now, and reports whether it was.
func (fx *apiFixture) reconcile() bool {
	p := fx.provider
	mg := fx.get()
	if mg == nil || !p.enqueued.Swap(false) && mg.ResourceVersion == p.seen && time.Now().Before(p.due) {
		return false
	}
	p.seen = mg.ResourceVersion
	res, err := p.reconciler.Reconcile(p.ctx, reconcile.Request{NamespacedName: fx.key})
	switch {
	case err != nil || res.Requeue: //nolint:staticcheck // It is what crossplane-runtime answers after an error.
		p.backoff = min(max(2*p.backoff, time.Second), time.Minute)
		p.due = time.Now().Add(p.backoff)
	default:
		p.backoff = 0
		p.due = time.Now().Add(24 * time.Hour)
		if res.RequeueAfter > 0 {
			p.due = time.Now().Add(res.RequeueAfter)
		}
	}
	return true
}

// get returns the resource; nil if there is none.
func (fx *apiFixture) get() *v1alpha1.KeaReservation {
	mg := &v1alpha1.KeaReservation{}
	err := fx.api.Get(context.Background(), fx.key, mg)
	if kerrors.IsNotFound(err) {
		return nil
	}
	if err != nil {
		fx.t.Fatal(err)
	}
	return mg
}

// edit changes the resource, as a user does.
func (fx *apiFixture) edit(change func(*v1alpha1.KeaReservation)) {
	mg := fx.get()
	if mg == nil {
		fx.t.Fatal(errors.New("the resource is gone"))
	}
	change(mg)
	if err := fx.api.Update(context.Background(), mg); err != nil {
		fx.t.Fatal(err)
	}
}

// reservations returns what is in Kea.
func (fx *apiFixture) reservations() []string {
	var out []string
	for i, k := range fx.keas {
		for _, r := range k.Reservations(kea.TargetMemory) {
			out = append(out, fmt.Sprintf("kea%d %s", i+1, fx.json(r)))
		}
	}
	slices.Sort(out)
	return out
}

// holdings returns what is in Kea, and how the resource stands.
func (fx *apiFixture) holdings() []string {
	out := fx.reservations()
	mg := fx.get()
	if mg == nil {
		return append(out, "no resource")
	}
	spec := fx.json(mg.Spec)
	status := fx.json(mg.Status.AtProvider)
	out = append(out, fmt.Sprintf("resource %s %q %s %s", meta.GetExternalName(mg), mg.Finalizers, spec, status))
	var conditions []string
	for _, c := range mg.Status.Conditions {
		conditions = append(conditions, fmt.Sprintf("%s=%s %s %s", c.Type, c.Status, c.Reason, c.Message))
	}
	slices.Sort(conditions)
	return append(out, conditions...)
}

func (fx *apiFixture) json(v any) []byte {
	raw, err := json.Marshal(v)
	if err != nil {
		fx.t.Fatal(err)
	}
	return raw
}
