// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	changelogs "github.com/crossplane/crossplane-runtime/v2/apis/changelogs/proto/v1alpha1"
	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	"golang.org/x/time/rate"
	corev1 "k8s.io/api/core/v1"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/vitistack/provider-kea/internal/cached"
	"github.com/vitistack/provider-kea/internal/connection"
)

const (
	// keaTimeout bounds the work of one reconcile in Kea. Its commands take turns with those of other reconciles: where
	// Kea needs two seconds for each, a minute is too short for as many workers as there are.
	keaTimeout = 5 * time.Minute
	// reportTimeout is how long the API server may take after that.
	reportTimeout = 30 * time.Second
)

// reconciler brings the resources of a kind to Kea. It does what crossplane-runtime's does for other providers, with the same
// conditions, annotations and events. It writes less: what it has seen of a resource goes to the API server at once, and what
// is there already is not written again.
type reconciler struct {
	*kindController

	client  client.Client
	written *cached.Writes
	events  event.Recorder
	// updates limits events about updates: people should know that a change in Kea was undone, but need no event for each
	// reservation that Kea has lost.
	updates *rate.Limiter
	log     logging.Logger
	metrics *Metrics
	// changes is nil without a change log.
	changes managed.ChangeLogger
	// policies is false where spec.managementPolicies is not honored.
	policies bool
	poll     time.Duration
	// released has the UID of each resource, by its name, that has lost the finalizer: a cache may still have it.
	released sync.Map
}

// pass is one reconcile of one resource.
type pass struct {
	*reconciler

	// it is the resource as it becomes, and stored as the API server has it.
	it, stored Resource
	policy     managed.ManagementPoliciesChecker
	events     event.Recorder
	log        logging.Logger
	// request is that of crossplane.io/reconcile-requested-at, if it is new.
	request string
}

// Reconcile implements reconcile.Reconciler.
func (r *reconciler) Reconcile(ctx context.Context, req reconcile.Request) (reconcile.Result, error) {
	r.log.Debug("Reconciling", "request", req)
	ctx, cancel := context.WithTimeout(ctx, keaTimeout+reportTimeout)
	defer cancel()
	res, err := r.reconcile(ctx, req)
	if kerrors.IsConflict(err) {
		res, err = again(), nil // Someone else wrote first, or the cache lacks our own last write.
	}
	switch {
	case err != nil || res.Requeue: //nolint:staticcheck // See again.
		res.Priority = new(prioritySingle)
	case res.RequeueAfter >= minPoll:
		res.Priority = new(priorityMany)
	}
	return res, err
}

// reconcile reconciles a resource unless it is another process's, or its servers have not been read yet.
func (r *reconciler) reconcile(ctx context.Context, req reconcile.Request) (reconcile.Result, error) {
	stored := r.kind.empty()
	err := r.written.Get(ctx, r.client, req.NamespacedName, stored, client.UnsafeDisableDeepCopy)
	if kerrors.IsNotFound(err) {
		r.released.Delete(req.NamespacedName)
		return reconcile.Result{}, nil
	}
	if err != nil {
		return reconcile.Result{}, fmt.Errorf("cannot get %s: %w", r.kind.gvk.Kind, err)
	}
	serves, err := r.serves(ctx, stored)
	if err != nil {
		return reconcile.Result{}, err
	}
	if !serves {
		r.written.Forget(req.NamespacedName) // Another process writes it from now on.
		return reconcile.Result{}, nil
	}
	if d := r.untilTried(ctx, stored); d > 0 {
		return reconcile.Result{RequeueAfter: d}, nil
	}
	return r.begin(stored).run(ctx)
}

// begin begins the reconcile of a resource that the cache has.
func (r *reconciler) begin(stored Resource) *pass {
	it := stored.DeepCopyObject().(Resource)
	it.GetObjectKind().SetGroupVersionKind(r.kind.gvk) // For the change log; a cache may leave it out.
	p := &pass{
		reconciler: r, it: it, stored: stored,
		policy: managed.NewManagementPoliciesResolver(r.policies, it.GetManagementPolicies()),
		events: r.events.WithAnnotations("external-name", meta.GetExternalName(it)),
		log:    r.log.WithValues("namespace", it.GetNamespace(), "name", it.GetName(), "external-name", meta.GetExternalName(it)),
	}
	if token, ok := meta.GetReconcileRequest(it); ok && token != it.GetLastHandledReconcileAt() {
		p.request = token
	}
	return p
}

// run reconciles the resource.
func (p *pass) run(ctx context.Context) (reconcile.Result, error) {
	p.metrics.begun(p.kind, p.it)
	if meta.IsPaused(p.it) || p.policy.IsPaused() {
		if p.it.GetCondition(xpv2.TypeSynced).Reason != xpv2.ReasonReconcilePaused {
			p.events.Event(p.it, event.Normal(reasonPaused, "Reconciliation is paused either through the `spec.managementPolicies` or the pause annotation"))
		}
		p.mark(xpv2.ReconcilePaused())
		return reconcile.Result{}, p.writeStatus(ctx)
	}
	if err := p.policy.Validate(); err != nil {
		p.events.Event(p.it, event.Warning(reasonPolicyInvalid, err))
		p.mark(xpv2.ReconcileError(err))
		return reconcile.Result{}, p.writeStatus(ctx)
	}
	if p.request != "" {
		p.events.Event(p.it, event.Normal(reasonRequestHandled, "Handling reconcile request", "token", p.request))
	}
	if meta.WasDeleted(p.it) {
		return p.delete(ctx)
	}
	return p.maintain(ctx)
}

// maintain brings a resource that is not being deleted to Kea.
func (p *pass) maintain(ctx context.Context) (reconcile.Result, error) {
	kea, cancel := context.WithTimeout(ctx, keaTimeout)
	defer cancel()
	scope, end, err := p.connect(kea, p.it)
	// The API server has the finalizer by the time that the reconcile ends, and the annotation that precedes a create.
	defer func() { end() }()
	if err != nil {
		return p.fail(ctx, reasonCannotConnect, "connect failed", err)
	}
	work, err := p.kind.open(p.it, scope)
	if err != nil {
		return p.fail(ctx, reasonCannotInitialize, "", err)
	}
	o, err := work.Observe(kea)
	if err != nil {
		return p.fail(ctx, reasonCannotObserve, "observe failed", err)
	}
	if o.Absent && p.policy.ShouldOnlyObserve() {
		p.events.Event(p.it, event.Warning(reasonCannotObserve, errAbsent))
		p.mark(xpv2.ReconcileError(fmt.Errorf("observe failed: %w", errAbsent)))
		return p.untilPoll(), p.writeStatus(ctx)
	}
	if !o.Denied {
		meta.AddFinalizer(p.it, managed.FinalizerName)
	}
	step := p.allowed(o.Step)
	// Decided by what the API server has: what was observed a moment ago is gone if the provider is killed now.
	if step != Nothing && p.kind.creationState(p.stored) < CreationStarted && meta.GetExternalCreatePending(p.it).IsZero() {
		meta.SetExternalCreatePending(p.it, time.Now())
	}
	if err := p.save(ctx, o.SpecChanged); err != nil {
		return p.refused(ctx, err)
	}
	if step != Nothing {
		if o.Difference != "" {
			p.log.Debug("Kea differs", "difference", o.Difference)
		}
		return p.apply(ctx, kea, work, step)
	}
	return p.done(ctx)
}

var errAbsent = errors.New("external resource does not exist")

// allowed returns a step if the management policies allow it.
func (p *pass) allowed(s Step) Step {
	if s == Create && !p.policy.ShouldCreate() || s == Update && !p.policy.ShouldUpdate() {
		return Nothing
	}
	return s
}

// apply does a step in Kea, and reports the result.
func (p *pass) apply(ctx, kea context.Context, work Work, s Step) (reconcile.Result, error) {
	before := p.it.DeepCopyObject().(Resource)
	a, err := work.Apply(kea)
	for _, w := range a.Warnings {
		p.events.Event(p.it, event.Warning(w.Reason, errors.New(w.Message)))
	}
	if a.SpecChanged {
		// Also while the provider is being stopped: a field of the spec counts as a user's wish.
		late, cancel := context.WithTimeout(context.WithoutCancel(ctx), lateTimeout)
		defer cancel()
		if serr := p.save(late, true); serr != nil {
			err = errors.Join(err, fmt.Errorf("cannot write the spec: %w", serr))
		}
	}
	operation, reason, failed := changelogs.OperationType_OPERATION_TYPE_UPDATE, reasonCannotUpdate, "update failed"
	settled := p.isSettled()
	if s == Create {
		operation, reason, failed = changelogs.OperationType_OPERATION_TYPE_CREATE, reasonCannotCreate, "create failed"
		if !settled {
			p.mark(xpv2.Creating())
		}
	}
	p.logChange(ctx, before, operation, err)
	if err != nil {
		return p.fail(ctx, reason, failed, err)
	}
	if s == Update {
		p.metrics.differed(p.kind, p.it)
	}
	if s == Update && p.updates.Allow() {
		p.events.Event(p.it, event.Normal(reasonUpdated, "Successfully requested update of external resource"))
	}
	if s == Create && !settled {
		p.mark(xpv2.ReconcileSuccess())
		return again(), p.writeStatus(ctx) // It could not be read back, or is not as wanted.
	}
	return p.done(ctx)
}

// lateTimeout is how long the API server may take to write the spec after a step in Kea.
const lateTimeout = 5 * time.Second

// isSettled reports whether the Ready condition says more than that something is missing.
func (p *pass) isSettled() bool {
	ready := p.it.GetCondition(xpv2.TypeReady)
	return ready.ObservedGeneration == p.it.GetGeneration() && (ready.Status == corev1.ConditionTrue || ready.Reason != xpv2.ReasonUnavailable && ready.Reason != xpv2.ReasonCreating)
}

// done reports a reconcile that went well. The next one is due with the poll interval.
func (p *pass) done(ctx context.Context) (reconcile.Result, error) {
	p.mark(xpv2.ReconcileSuccess())
	err := p.writeStatus(ctx)
	p.metrics.done(p.kind, p.it)
	return p.untilPoll(), err
}

// delete releases what a resource that is being deleted has in Kea, and removes its finalizer.
func (p *pass) delete(ctx context.Context) (reconcile.Result, error) {
	released, _ := p.released.Load(client.ObjectKeyFromObject(p.it))
	running, _ := p.sets.Running(connection.RefOf(p.it))
	switch {
	case !meta.FinalizerExists(p.it, managed.FinalizerName), released == p.it.GetUID():
		return reconcile.Result{}, nil
	case !p.policy.ShouldDelete(), p.kind.creationState(p.it) == NotCreated && (running == nil || !p.kind.inherits(p.it, running)):
		return p.letGo(ctx) // Also without its provider configuration, which does not wait for it.
	case len(meta.NonGCFinalizers(p.it)) > 1:
		return again(), nil // Others look after it first.
	}
	kea, cancel := context.WithTimeout(ctx, keaTimeout)
	defer cancel()
	scope, end, err := p.connect(kea, p.it)
	defer end()
	if isConfigMissing(err) && !p.kind.isUser(p.it) {
		return p.letGo(ctx)
	}
	if err != nil {
		return p.fail(ctx, reasonCannotConnect, "connect failed", err)
	}
	work, err := p.kind.open(p.it, scope)
	if err != nil {
		return p.fail(ctx, reasonCannotObserve, "observe failed", err)
	}
	before := p.it.DeepCopyObject().(Resource)
	result, err := work.Release(kea)
	if err != nil || result == Removed {
		p.logChange(ctx, before, changelogs.OperationType_OPERATION_TYPE_DELETE, err)
	}
	if err != nil {
		p.mark(xpv2.Deleting())
		return p.fail(ctx, reasonCannotDelete, "delete failed", err)
	}
	switch result {
	case Pending:
		return again(), nil
	case Removed:
		p.events.Event(p.it, event.Normal(reasonDeleted, "Successfully requested deletion of external resource"))
	case Absent:
	}
	return p.letGo(ctx)
}

// letGo removes the finalizer.
func (p *pass) letGo(ctx context.Context) (reconcile.Result, error) {
	meta.RemoveFinalizer(p.it, managed.FinalizerName)
	if err := p.save(ctx, false); client.IgnoreNotFound(err) != nil {
		p.mark(xpv2.Deleting())
		return p.refused(ctx, err)
	}
	p.released.Store(client.ObjectKeyFromObject(p.it), p.it.GetUID())
	p.metrics.deleted(p.kind, p.it)
	return reconcile.Result{}, nil
}

// logChange tells the change log service about a change in Kea, if there is one.
func (p *pass) logChange(ctx context.Context, before Resource, operation changelogs.OperationType, changeErr error) {
	if p.changes == nil {
		return
	}
	if err := p.changes.Log(ctx, before, operation, changeErr, managed.AdditionalDetails{}); err != nil {
		p.log.Info("Cannot record change log entry", "error", err)
	}
}

// fail reports the error of a step. What needs Kea is not tried again while that would be of no use.
func (p *pass) fail(ctx context.Context, reason event.Reason, step string, err error) (reconcile.Result, error) {
	if kerrors.IsConflict(err) {
		return again(), nil
	}
	p.log.Debug("Cannot reconcile", "error", err)
	p.events.Event(p.it, event.Warning(reason, err))
	text := err
	if step != "" {
		text = fmt.Errorf("%s: %w", step, err)
	}
	p.mark(xpv2.ReconcileError(text))
	if err := p.writeStatus(ctx); err != nil {
		return reconcile.Result{}, err // The error has not been told yet.
	}
	_, waits := errors.AsType[*WaitError](err)
	return p.retry(waits), nil
}

// refused reports that the API server has not taken a change. That is no reason to wait for Kea.
func (p *pass) refused(ctx context.Context, err error) (reconcile.Result, error) {
	if kerrors.IsConflict(err) {
		return again(), nil
	}
	err = fmt.Errorf("cannot update managed resource: %w", err)
	p.log.Debug("Cannot reconcile", "error", err)
	p.events.Event(p.it, event.Warning(reasonCannotUpdateManaged, err))
	p.mark(xpv2.ReconcileError(err))
	return again(), p.writeStatus(ctx)
}

// Reasons of events, which are those of crossplane-runtime.
const (
	reasonCannotConnect       event.Reason = "CannotConnectToProvider"
	reasonCannotInitialize    event.Reason = "CannotInitializeManagedResource"
	reasonCannotObserve       event.Reason = "CannotObserveExternalResource"
	reasonCannotCreate        event.Reason = "CannotCreateExternalResource"
	reasonCannotUpdate        event.Reason = "CannotUpdateExternalResource"
	reasonCannotDelete        event.Reason = "CannotDeleteExternalResource"
	reasonCannotUpdateManaged event.Reason = "CannotUpdateManagedResource"
	reasonPolicyInvalid       event.Reason = "CannotUseInvalidManagementPolicy"
	reasonUpdated             event.Reason = "UpdatedExternalResource"
	reasonDeleted             event.Reason = "DeletedExternalResource"
	reasonPaused              event.Reason = "ReconciliationPaused"
	reasonRequestHandled      event.Reason = "ReconcileRequestHandled"
)
