// SPDX-License-Identifier: Apache-2.0

package providerconfig

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/servers"
)

// permissionDelay is the interval of retries for a missing permission. No event announces that it is granted.
const permissionDelay = 10 * time.Second

// reconciler opens the set of a provider configuration, and reports the state of its servers in the
// status. It may run for several provider configurations at the same time.
type reconciler struct {
	configs configs
	// reader reads from the API server. Secrets are not cached, and namespaces are read too seldom for a watch.
	reader  client.Reader
	sets    *connection.Sets
	shard   connection.Shard
	network connection.Network
	usage   *lifecycle.UsageTracker
	// running is the context of the sets, which ends with the manager.
	running  context.Context
	cluster  *cluster
	recorder event.Recorder
	log      logging.Logger
	health   healthLog
	// gone maps a connection.Ref to the time.Time at which the provider configuration of a running
	// set was first found missing.
	gone sync.Map
}

// Reconcile a provider configuration.
func (r *reconciler) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	ref, pc, err := r.configs.read(ctx, req)
	if err != nil {
		return ctrl.Result{}, err
	}
	if pc == nil {
		return ctrl.Result{RequeueAfter: r.close(ref, time.Now())}, nil
	}
	r.gone.Delete(ref)
	if !r.shard.Has(pc.GetLabels()) {
		r.sets.Release(ref)
		r.health.forget(ref)
		return ctrl.Result{}, nil
	}
	a, err := r.open(ctx, ref, pc)
	if err != nil {
		return ctrl.Result{}, err
	}
	res := ctrl.Result{}
	if a.forbidden {
		res.RequeueAfter = permissionDelay
	}
	if a.set == nil {
		r.health.record(ref, nil, a.err)
		return res, r.writeStatus(ctx, pc, unusable(pc, a.reason, a.err))
	}
	statuses := a.set.Servers()
	if a.err == nil && !a.set.Probed() {
		wait, serves := untilReport(statuses, time.Now())
		if !serves {
			return res, nil // The set calls its listeners when it has probed its servers.
		}
		if wait > 0 {
			res.RequeueAfter = wait
			return res, nil
		}
	}
	addSecretErrors(statuses, a.servers)
	st := statusOf(asReported(statuses, pc.GetServers()))
	keepLastKnown(st.servers, statuses, pc.GetServers())
	warnOfPlainLogins(r.network, pc.GetSpec(), st.servers)
	if a.err != nil {
		st.addProblem(a.reason, a.err, slices.ContainsFunc(statuses, serves))
	}
	r.health.record(ref, st.servers, a.err)
	return res, r.writeStatus(ctx, pc, st)
}

// closeDelay is how long a set keeps running without its provider configuration. A configuration
// that is gone while it has users lost its finalizer by hand, as a rule to be created again; see
// undoCommand. The set then keeps running, and no KeaReservation is written to.
const closeDelay = 10 * time.Second

// close stops the set of a provider configuration that has been missing for closeDelay. Otherwise
// it returns the remaining time.
func (r *reconciler) close(ref connection.Ref, now time.Time) time.Duration {
	if _, running := r.sets.Running(ref); running {
		since, _ := r.gone.LoadOrStore(ref, now)
		if left := closeDelay - now.Sub(since.(time.Time)); left > 0 {
			return left
		}
	}
	r.gone.Delete(ref)
	r.sets.Close(ref)
	r.health.forget(ref)
	return 0
}

// attempt is the result of opening a set.
type attempt struct {
	// set is nil if it could not be opened. err then says why, and reason is the one of the Ready
	// condition. If there is a set, err is why nothing new may be reserved; it is usually nil.
	set    *servers.Set
	reason xpv2.ConditionReason
	err    error
	// servers with the errors of their Secrets.
	servers []servers.ServerConfig
	// forbidden means that a permission is missing, be it for one server only.
	forbidden bool
}

// open opens the set of a provider configuration. After an error it must be called again; a running
// set keeps running meanwhile.
func (r *reconciler) open(ctx context.Context, ref connection.Ref, pc config) (attempt, error) {
	// The finalizer must be there before the configuration has a user.
	err := r.configs.protect(ctx, pc)
	var id string
	if err == nil {
		id, err = r.cluster.id(ctx)
	}
	if kerrors.IsForbidden(err) {
		r.sets.Fail(ref, err)
		running, _ := r.sets.Running(ref)
		return attempt{set: running, reason: v1alpha1.ReasonNoPermission, err: err, forbidden: true}, nil
	}
	if err != nil {
		return attempt{}, err
	}
	names := r.network.Environment.SecretNames(pc.GetSpec(), ref.Namespace)
	found, forbidden, err := readSecrets(ctx, r.reader, names)
	if err != nil {
		return attempt{}, err
	}
	if _, running := r.sets.Running(ref); !running && len(found) < len(names) && namespaceTerminating(ctx, r.reader, pc) {
		for _, n := range names {
			if _, ok := found[n]; !ok {
				found[n] = connection.Secret{Err: errSecretWentFirst}
			}
		}
	}
	r.network.Environment.AddCredentials(found, pc.GetSpec(), ref.Namespace)
	cfg, fingerprint := r.sets.Resolve(ref, pc.GetUID(), pc.GetSpec(), found)
	cfg.Cluster, cfg.Log = id, r.log.WithValues("providerConfig", ref.Path())
	r.network.Apply(ref, &cfg)
	a := attempt{reason: v1alpha1.ReasonInvalid, servers: cfg.Servers, forbidden: forbidden}
	var departed []servers.Departure
	a.set, departed, a.err = r.sets.Open(r.running, ref, cfg, fingerprint) // A set outlives the reconcile.
	if _, ok := errors.AsType[*connection.SecretError](a.err); ok {
		a.reason = v1alpha1.ReasonSecretUnusable
		if n, known := r.usage.Count(ref); a.set != nil && known && n == 0 {
			// Nobody needs the former credentials. They may have been deleted to revoke them.
			r.sets.Close(ref)
			r.sets.Fail(ref, a.err)
			a.set = nil
		}
	}
	r.reportDepartures(pc, id, departed)
	return a, nil
}

// Reasons of events about a provider configuration.
const (
	// reasonStaysBehind means that a server is no longer used, and still has reservations of this cluster.
	// Stop the server, or remove the reservations as the message says.
	reasonStaysBehind event.Reason = "ReservationsStayBehind"
	// reasonInUse means that the configuration is being deleted, and stays until no KeaReservation needs it.
	// Delete these; the message says how many there are.
	reasonInUse event.Reason = "InUse"
)

// reportDepartures reports reservations that stay on servers which are no longer used.
func (r *reconciler) reportDepartures(pc config, cluster string, departed []servers.Departure) {
	for _, d := range departed {
		if d.Reservations == 0 || pc.GetSpec().Hosts.Shared {
			continue
		}
		r.recorder.Event(pc, event.Normal(reasonStaysBehind, fmt.Sprintf("server %s is no longer used at %s; %d reservations of this cluster stay there: "+
			"to find them, send reservation-get-page to it and look for %q in user-context", d.Server, d.URL, d.Reservations, cluster)))
	}
}

// errSecretWentFirst is the error of a provider that was started while a namespace is being deleted. The Secret cannot be
// created there again.
var errSecretWentFirst = errors.New("it was deleted with its namespace, and Kea cannot be asked without it: " +
	`set spec.managementPolicies of the remaining KeaReservations to ["Observe"], so that they can be deleted, and remove their reservations from Kea`)

// namespaceTerminating reports whether the namespace of a provider configuration is being deleted.
func namespaceTerminating(ctx context.Context, reader client.Reader, pc config) bool {
	if pc.GetNamespace() == "" {
		return false
	}
	ns := &corev1.Namespace{}
	err := reader.Get(ctx, types.NamespacedName{Name: pc.GetNamespace()}, ns)
	return err == nil && meta.WasDeleted(ns)
}

// readSecrets returns the Secrets that exist, and whether the permission to read one of them is missing.
func readSecrets(ctx context.Context, reader client.Reader, names []types.NamespacedName) (found connection.Secrets, forbidden bool, err error) {
	found = connection.Secrets{}
	for _, n := range names {
		s := &corev1.Secret{}
		err := reader.Get(ctx, n, s)
		switch {
		case kerrors.IsNotFound(err):
		case kerrors.IsForbidden(err):
			forbidden = true
			found[n] = connection.Secret{Err: err}
		case err != nil:
			return nil, false, fmt.Errorf("cannot get Secret %s: %w", n, err)
		default:
			found[n] = connection.Secret{Data: s.Data}
		}
	}
	return found, forbidden, nil
}

// writeStatus writes the status, if it has changed.
func (r *reconciler) writeStatus(ctx context.Context, pc config, st status) error {
	before := pc.DeepCopyObject().(config)
	pc.SetConditions(st.ready.WithObservedGeneration(pc.GetGeneration()), st.healthy.WithObservedGeneration(pc.GetGeneration()))
	pc.SetServers(st.servers, st.serving)
	// The generation is not observed while Kea is down. In a status of an earlier version it is added with the next change.
	if st.ready.Reason != v1alpha1.ReasonUnreachable && (before.GetObservedGeneration() != 0 || !equality.Semantic.DeepEqual(before, pc)) {
		pc.SetObservedGeneration(pc.GetGeneration())
	}
	return r.configs.patchStatus(ctx, pc, before)
}
