// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/gate"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/keatest"
	"github.com/vitistack/provider-kea/internal/mirror"
	"github.com/vitistack/provider-kea/internal/servers"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// thing is a resource of the kind that these tests are about. It is a KeaReservation, of which the kind knows little.
type thing = v1alpha1.KeaReservation

// newThing returns a resource that nothing has been done about.
func newThing(changes ...func(*thing)) *thing {
	r := &thing{ObjectMeta: metav1.ObjectMeta{Namespace: "ns", Name: "a", UID: "1", Generation: 3, CreationTimestamp: metav1.NewTime(time.Now().Add(-time.Hour).Truncate(time.Second))}}
	r.Spec.ForProvider.HWAddress, r.Spec.ForProvider.Subnet = "00:02:12:34:56:78", "10.123.0.0/24"
	r.Spec.ManagementPolicies = xpv2.ManagementPolicies{xpv2.ManagementActionAll}
	for _, change := range changes {
		change(r)
	}
	return r
}

func protected(r *thing) { r.Finalizers = []string{managed.FinalizerName} }
func existed(r *thing)   { r.Status.AtProvider.IPAddress = "10.123.0.50" }
func begun(r *thing)     { meta.SetExternalCreatePending(r, time.Now()) }
func deleted(r *thing)   { r.DeletionTimestamp = new(metav1.Now()) }
func denied(r *thing) {
	r.SetConditions(xpv2.Condition{Type: xpv2.TypeReady, Status: corev1.ConditionFalse, Reason: v1alpha1.ReasonNotAllowed})
}
func may(p ...xpv2.ManagementAction) func(*thing) {
	return func(r *thing) { r.Spec.ManagementPolicies = p }
}

// labor is Work whose results a test decides.
type labor struct {
	it       Resource
	observed Observation
	applied  Applied
	released Released
	err      error
	// ready is the Ready condition after a step.
	ready xpv2.Condition
	// did is what was asked for.
	did []string
}

func (l *labor) Observe(context.Context) (Observation, error) {
	l.did = append(l.did, "observe")
	if l.observed.SpecChanged {
		l.it.(*thing).Spec.ForProvider.IPAddress = "10.123.0.50"
	}
	if l.observed.Step == Nothing && !l.observed.Absent {
		l.it.SetConditions(l.ready.WithObservedGeneration(l.it.GetGeneration()))
	}
	return l.observed, nil
}

func (l *labor) Apply(context.Context) (Applied, error) {
	l.did = append(l.did, "apply")
	l.it.SetConditions(l.ready.WithObservedGeneration(l.it.GetGeneration()))
	if l.applied.SpecChanged {
		l.it.(*thing).Spec.ForProvider.IPAddress = "10.123.0.60"
	}
	return l.applied, l.err
}

func (l *labor) Release(context.Context) (Released, error) {
	l.did = append(l.did, "release")
	return l.released, l.err
}

// things is the kind, with the work of a test.
func things(l *labor) Kind[*thing] {
	return Kind[*thing]{
		CRD: gate.KeaReservations, GVK: v1alpha1.KeaReservationGroupVersionKind,
		New:         func() *thing { return &thing{} },
		NewList:     func() client.ObjectList { return &v1alpha1.KeaReservationList{} },
		Status:      func(r *thing) (any, *[]xpv2.Condition) { return &r.Status, &r.Status.Conditions },
		Subnet:      func(*thing) (kea.SubnetRef, error) { return kea.SubnetRef{ID: 1}, nil },
		ExternalKey: externalKeyOf,
		CreationState: func(r *thing) CreationState {
			switch {
			case r.Status.AtProvider.IPAddress != "":
				return Created
			case !meta.GetExternalCreatePending(r).IsZero():
				return CreationStarted
			default:
				return NotCreated
			}
		},
		IsBlocked: func(reason xpv2.ConditionReason) bool { return reason == v1alpha1.ReasonAddressConflict },
		Open: func(r *thing, _ Scope) (Work, error) {
			l.it = r
			return l, nil
		},
	}
}

func externalKeyOf(r *thing) mirror.Topic {
	return mirror.Topic("id/hw-address/" + r.Spec.ForProvider.HWAddress)
}

func listerOf(t *testing.T, all ...*thing) *Lister[*thing] {
	t.Helper()
	objects := make([]client.Object, len(all))
	for i, r := range all {
		objects[i] = r
	}
	l := NewLister(testenv.Informers(objects...), &thing{}, func(r *thing) []mirror.Topic { return []mirror.Topic{externalKeyOf(r)} })
	if err := l.Fill(t.Context()); err != nil {
		t.Fatal(err)
	}
	return l
}

// place is an API server with a resource and its provider configuration, which leads to a Kea server.
type place struct {
	kube   client.Client
	sets   *connection.Sets
	kea    *keatest.Server
	r      *reconciler
	writes []string
	events []event.Reason
}

// Event implements event.Recorder.
func (p *place) Event(_ runtime.Object, e event.Event)      { p.events = append(p.events, e.Reason) }
func (p *place) WithAnnotations(_ ...string) event.Recorder { return p }

// newPlace must be called in a synctest bubble.
func newPlace(t *testing.T, l *labor, objects ...client.Object) *place {
	t.Helper()
	s := runtime.NewScheme()
	if err := v1alpha1.AddToScheme(s); err != nil {
		t.Fatal(err)
	}
	p := &place{sets: connection.NewSets(), kea: keatest.NewOffline(t, keatest.Options{})}
	count := func(what string) { p.writes = append(p.writes, what) }
	p.kube = fake.NewClientBuilder().WithScheme(s).WithStatusSubresource(&thing{}).WithObjects(objects...).WithInterceptorFuncs(interceptor.Funcs{
		Patch: func(ctx context.Context, c client.WithWatch, o client.Object, patch client.Patch, opts ...client.PatchOption) error {
			count("patch")
			return c.Patch(ctx, o, patch, opts...)
		},
		SubResourceUpdate: func(ctx context.Context, c client.Client, sub string, o client.Object, opts ...client.SubResourceUpdateOption) error {
			count(sub)
			return c.SubResource(sub).Update(ctx, o, opts...)
		},
	}).Build()
	ctx, stop := context.WithCancel(context.Background())
	t.Cleanup(func() { stop(); p.sets.Wait() })
	cfg := servers.Config{Storage: servers.StorageAuto, Interval: 30 * time.Second, Cluster: "c1", Servers: []servers.ServerConfig{{Name: "kea1", Kea: p.kea.ClientConfig()}}}
	if _, _, err := p.sets.Open(ctx, connection.DefaultRef, cfg, "1"); err != nil {
		t.Fatal(err)
	}
	synctest.Wait()
	o := Options{Logger: logging.NewNopLogger(), Poll: 30 * time.Minute, ManagementPolicies: true, Metrics: NewMetrics(), Sets: p.sets, Usage: NewUsageTracker()}
	p.r = newReconciler(p.kube, o, newKindController(p.kube, o, listerOf(t).lister, things(l).untyped()), p)
	return p
}

func (p *place) reconcile(t *testing.T) (reconcile.Result, error) {
	t.Helper()
	return p.r.Reconcile(t.Context(), reconcile.Request{NamespacedName: client.ObjectKey{Namespace: "ns", Name: "a"}})
}

// get returns the resource; nil if it is gone.
func (p *place) get(t *testing.T) *thing {
	t.Helper()
	r := &thing{}
	err := p.kube.Get(t.Context(), client.ObjectKey{Namespace: "ns", Name: "a"}, r)
	if kerrors.IsNotFound(err) {
		return nil
	}
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func config(changes ...func(*v1alpha1.ClusterProviderConfig)) *v1alpha1.ClusterProviderConfig {
	pc := &v1alpha1.ClusterProviderConfig{ObjectMeta: metav1.ObjectMeta{Name: "default", UID: "pc"}}
	for _, change := range changes {
		change(pc)
	}
	return pc
}

func closing(pc *v1alpha1.ClusterProviderConfig) {
	pc.DeletionTimestamp, pc.Finalizers = new(metav1.Now()), []string{"in-use.crossplane.io"}
}

// when says when a result has a resource reconciled again.
func when(r reconcile.Result) string {
	switch {
	case r.Requeue: //nolint:staticcheck // See again.
		return "soon"
	case r.RequeueAfter >= 30*time.Minute:
		return "polled"
	case r.RequeueAfter > 0:
		return "after " + r.RequeueAfter.String()
	default:
		return "never"
	}
}

// TestReconcile: what is done about a resource, written of it, and when it is looked at again.
func TestReconcile(t *testing.T) {
	ready, conflict := xpv2.Available(), xpv2.Condition{Type: xpv2.TypeReady, Status: corev1.ConditionFalse, Reason: v1alpha1.ReasonAddressConflict}
	boom := errors.New("cannot reach Kea")
	cases := map[string]struct {
		reason string
		it     *thing
		labor  labor
		config *v1alpha1.ClusterProviderConfig // nil for none
		// want is what was asked for, written and reported, and when the next reconcile is.
		want string
	}{
		"Create": {
			reason: "The finalizer and the annotation come before the create, and the status after it.", it: newThing(), config: config(),
			labor: labor{observed: Observation{Step: Create}, ready: ready},
			want:  "observe apply; patch status; Ready=Available Synced=ReconcileSuccess; begun; polled",
		},
		"CreateWithAddress": {
			reason: "What is filled in is written with them.", it: newThing(), config: config(),
			labor: labor{observed: Observation{Step: Create, SpecChanged: true}, ready: ready},
			want:  "observe apply; patch status; Ready=Available Synced=ReconcileSuccess; begun 10.123.0.50; polled",
		},
		"Comes": {
			reason: "One that comes with both costs one write.", it: newThing(protected, begun), config: config(),
			labor: labor{observed: Observation{Step: Create}, ready: ready},
			want:  "observe apply; status; Ready=Available Synced=ReconcileSuccess; begun; polled",
		},
		"FilledInLate": {
			reason: "What a step finds out is written after it.", it: newThing(protected, begun), config: config(),
			labor: labor{observed: Observation{Step: Create}, applied: Applied{SpecChanged: true}, ready: ready},
			want:  "observe apply; patch status; Ready=Available Synced=ReconcileSuccess; begun 10.123.0.60; polled",
		},
		"CreateFails": {
			reason: "It is being created until Kea has it.", it: newThing(protected, begun), config: config(),
			labor: labor{observed: Observation{Step: Create}, ready: xpv2.Unavailable(), err: boom},
			want:  "observe apply; status; Ready=Creating Synced=ReconcileError create failed: cannot reach Kea; begun; soon CannotCreateExternalResource",
		},
		"CreateBlocked": {
			reason: "What a user has to know is told at once.", it: newThing(protected, begun), config: config(),
			labor: labor{observed: Observation{Step: Create}, ready: conflict, err: boom},
			want:  "observe apply; status; Ready=AddressConflict Synced=ReconcileError create failed: cannot reach Kea; begun; soon CannotCreateExternalResource",
		},
		"NotReadBack": {
			reason: "What could not be read back is looked at again.", it: newThing(protected, begun), config: config(),
			labor: labor{observed: Observation{Step: Create}, ready: xpv2.Unavailable()},
			want:  "observe apply; status; Ready=Creating Synced=ReconcileSuccess; begun; soon",
		},
		"Update": {
			reason: "An update that goes well is an event.", it: newThing(protected, existed), config: config(),
			labor: labor{observed: Observation{Step: Update}, ready: ready},
			want:  "observe apply; status; Ready=Available Synced=ReconcileSuccess; ; polled UpdatedExternalResource",
		},
		"Nothing": {
			reason: "What is as wanted is reported once.", it: newThing(protected, existed), config: config(), labor: labor{ready: ready},
			want: "observe; status; Ready=Available Synced=ReconcileSuccess; ; polled",
		},
		"NoUpdates": {
			reason: "The policies forbid the step.", it: newThing(protected, existed, may(xpv2.ManagementActionObserve, xpv2.ManagementActionCreate)), config: config(),
			labor: labor{observed: Observation{Step: Update}},
			want:  "observe; status; Ready= Synced=ReconcileSuccess; ; polled",
		},
		"Absent": {
			reason: "There must be something to observe.", it: newThing(may(xpv2.ManagementActionObserve)), config: config(),
			labor: labor{observed: Observation{Step: Create, Absent: true}},
			want:  "observe; status; Ready= Synced=ReconcileError observe failed: external resource does not exist; no finalizer; polled CannotObserveExternalResource",
		},
		"Denied": {
			reason: "One that may not use its subnet does not keep the configuration.", it: newThing(), config: config(),
			labor: labor{observed: Observation{Denied: true}, ready: conflict},
			want:  "observe; status; Ready=AddressConflict Synced=ReconcileSuccess; no finalizer; polled",
		},
		"Paused": {
			reason: "Nothing is done.", it: newThing(may()), config: config(),
			want: "; status; Ready= Synced=ReconcilePaused; no finalizer; never ReconciliationPaused",
		},
		"UnknownPolicies": {
			reason: "It is said which are not supported.", it: newThing(may(xpv2.ManagementActionCreate)), config: config(),
			want: "; status; Ready= Synced=ReconcileError `spec.managementPolicies` is set to a value([Create]) which is not supported. Check docs for supported policies; no finalizer; never CannotUseInvalidManagementPolicy",
		},
		"NoConfig": {
			reason: "A missing configuration is no reason to wait for Kea.", it: newThing(),
			want: `; status; Ready= Synced=ReconcileError connect failed: cannot find ClusterProviderConfig "default": create it, or correct spec.providerConfigRef; no finalizer; soon CannotConnectToProvider`,
		},
		"Closing": {
			reason: "A configuration that is being deleted gets no new users,", it: newThing(protected), config: config(closing),
			want: `; status; Ready= Synced=ReconcileError connect failed: cannot begin to use ClusterProviderConfig "default", which is being deleted: create it again once it is gone, or name another in spec.providerConfigRef; ; soon CannotConnectToProvider`,
		},
		"ClosingUsed": {
			reason: "and keeps those that it has.", it: newThing(protected, existed), config: config(closing), labor: labor{ready: ready},
			want: "observe; status; Ready=Available Synced=ReconcileSuccess; ; polled",
		},

		"Delete": {
			reason: "What is removed in Kea is gone with one write.", it: newThing(protected, existed, deleted), config: config(), labor: labor{released: Removed},
			want: "release; patch; gone; never DeletedExternalResource",
		},
		"DeleteAbsent": {reason: "What was not there is no event.", it: newThing(protected, existed, deleted), config: config(), labor: labor{released: Absent}, want: "release; patch; gone; never"},
		"DeleteLater":  {reason: "It waits for something without a word.", it: newThing(protected, existed, deleted), config: config(), want: "release; ; Ready= Synced=; ; soon"},
		"DeleteFails": {
			reason: "An error is told.", it: newThing(protected, existed, deleted), config: config(), labor: labor{err: boom},
			want: "release; status; Ready=Deleting Synced=ReconcileError delete failed: cannot reach Kea; ; soon CannotDeleteExternalResource",
		},
		"DeleteUntouched": {reason: "What was never in Kea goes without a look there, or a configuration.", it: newThing(protected, deleted), want: "; patch; gone; never"},
		"DeleteKept": {
			reason: "The policies leave it in Kea.", it: newThing(protected, existed, deleted, may(xpv2.ManagementActionObserve)), want: "; patch; gone; never",
		},
		"DeleteWithoutConfig": {
			reason: "What may be in Kea stays known without its configuration.", it: newThing(protected, begun, deleted),
			want: `; status; Ready= Synced=ReconcileError connect failed: cannot find ClusterProviderConfig "default": create it, or correct spec.providerConfigRef; begun; soon CannotConnectToProvider`,
		},
		"DeleteDenied": {reason: "One that could not use it goes without.", it: newThing(protected, begun, denied, deleted), want: "; patch; gone; never"},
		"DeleteInOrder": {
			reason: "Others that look after it come first.", config: config(),
			it:   newThing(protected, existed, deleted, func(r *thing) { r.Finalizers = append(r.Finalizers, "example.com/other") }),
			want: "; ; Ready= Synced=; ; soon",
		},
		"DeleteOthers": {
			reason: "Without the finalizer nothing is left to do.", config: config(),
			it:   newThing(existed, deleted, func(r *thing) { r.Finalizers = []string{"example.com/other"} }),
			want: "; ; Ready= Synced=; no finalizer; never",
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				objects := []client.Object{tc.it}
				if tc.config != nil {
					objects = append(objects, tc.config)
				}
				p := newPlace(t, &tc.labor, objects...)
				res, err := p.reconcile(t)
				if err != nil {
					t.Fatalf("%s\nReconcile(...): %v", tc.reason, err)
				}
				got := strings.Join(tc.labor.did, " ") + "; " + strings.Join(p.writes, " ") + "; " + describe(p.get(t)) + "; " + when(res)
				for _, e := range p.events {
					got += " " + string(e)
				}
				if diff := cmp.Diff(tc.want, got); diff != "" {
					t.Errorf("%s\nReconcile(...): -want, +got:\n%s", tc.reason, diff)
				}
			})
		})
	}
}

// describe returns the conditions of a resource, and what the API server has of a create.
func describe(r *thing) string {
	if r == nil {
		return "gone"
	}
	synced := r.GetCondition(xpv2.TypeSynced)
	out := strings.TrimSpace(fmt.Sprintf("Ready=%s Synced=%s %s", r.GetCondition(xpv2.TypeReady).Reason, synced.Reason, synced.Message)) + ";"
	if !meta.GetExternalCreatePending(r).IsZero() {
		out += " begun"
	}
	if a := r.Spec.ForProvider.IPAddress; a != "" {
		out += " " + a
	}
	if len(r.Finalizers) == 0 || r.Finalizers[0] != managed.FinalizerName {
		out += " no finalizer"
	}
	if strings.HasSuffix(out, ";") {
		out += " "
	}
	return out
}

// TestWritesOnce: what the API server has is not written again, unless that is not certain.
func TestWritesOnce(t *testing.T) {
	cases := map[string]struct {
		reason    string
		meanwhile func(p *place, r *thing)
		want      int
	}{
		"Same":   {reason: "Nothing has changed.", meanwhile: func(*place, *thing) {}},
		"Failed": {reason: "A write that failed may have been carried out.", meanwhile: func(p *place, r *thing) { p.r.written.Add(r, errors.New("timeout")) }, want: 1},
		"Refused": {reason: "One that was refused was not.", meanwhile: func(p *place, r *thing) {
			p.r.written.Add(r, kerrors.NewConflict(v1alpha1.KeaReservationGroupResource, "a", errors.New("changed")))
		}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				p := newPlace(t, &labor{ready: xpv2.Available()}, newThing(protected, existed), config())
				if _, err := p.reconcile(t); err != nil {
					t.Fatal(err)
				}
				p.writes = nil
				tc.meanwhile(p, p.get(t))
				if _, err := p.reconcile(t); err != nil || len(p.writes) != tc.want {
					t.Errorf("%s\nReconcile(...): %v after the writes %q, want %d", tc.reason, err, p.writes, tc.want)
				}
			})
		})
	}
}

// TestBehind: no reconcile begins with an older version of a resource than the provider wrote.
func TestBehind(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := &labor{ready: xpv2.Available()}
		p := newPlace(t, l, newThing(protected, existed), config())
		later := p.get(t)
		later.ResourceVersion = "1000"
		p.r.written.Add(later, nil)
		if res, err := p.reconcile(t); err != nil || when(res) != "soon" || len(l.did) > 0 {
			t.Errorf("The cache gets the write later: others have their turn, and the backoff goes on.\nReconcile(...): %s, %v after %q", when(res), err, l.did)
		}
	})
}

// TestObservedGeneration: what tools of other people read in the status that is written.
func TestObservedGeneration(t *testing.T) {
	const generation = 3 // that of newThing
	ready := func(c xpv2.Condition, of int64) xpv2.Condition { return c.WithObservedGeneration(of) }
	conflict := xpv2.Unavailable()
	conflict.Reason = v1alpha1.ReasonAddressConflict
	failed, done := xpv2.ReconcileError(errors.New("boom")), xpv2.ReconcileSuccess()
	cases := map[string]struct {
		reason        string
		ready, synced xpv2.Condition
		has, want     int64
	}{
		"Held":        {reason: "Kea has what this generation wants.", ready: ready(xpv2.Available(), generation), synced: done, has: 2, want: 3},
		"First":       {reason: "So it is with one that the provider had not seen.", ready: ready(xpv2.Available(), generation), synced: done, has: -1, want: 3},
		"Unreachable": {reason: "What Kea has was not compared with this generation.", ready: ready(xpv2.Available(), generation-1), synced: failed, has: 2, want: 2},
		"NotWritten":  {reason: "It was compared, and could not be brought to Kea: Ready is about the address, which stays.", ready: ready(xpv2.Available(), generation), synced: failed, has: 2, want: 2},
		"Blocked":     {reason: "It needs a user.", ready: ready(conflict, generation), synced: failed, has: 2, want: 3},
		"Failed":      {reason: "It differs, and Kea has not answered.", ready: ready(xpv2.Unavailable(), generation), synced: failed, has: 2, want: 2},
		"Stored":      {reason: "One that an earlier version has written gets it with a write that is needed.", ready: ready(xpv2.Available(), generation), synced: done, want: 3},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				p := newPlace(t, &labor{}, newThing(protected, existed))
				pass := p.r.begin(p.get(t))
				pass.it.SetConditions(tc.ready, tc.synced)
				pass.it.SetObservedGeneration(tc.has)
				if err := pass.writeStatus(t.Context()); err != nil {
					t.Fatal(err)
				}
				r := p.get(t)
				if got, first := r.GetObservedGeneration(), r.Status.Conditions[0].Type; got != tc.want || first != xpv2.TypeSynced {
					t.Errorf("%s\nstatus.observedGeneration is %d, want %d; the first condition is %s", tc.reason, got, tc.want, first)
				}
			})
		})
	}
}
