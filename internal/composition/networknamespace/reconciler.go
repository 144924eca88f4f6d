// SPDX-License-Identifier: Apache-2.0

package networknamespace

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	corev1 "k8s.io/api/core/v1"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	toolscache "k8s.io/client-go/tools/cache"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/composition/expand"
	"github.com/vitistack/provider-kea/internal/composition/network"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kube"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/lifecycle/runner"
	"github.com/vitistack/provider-kea/internal/servers"
)

// Reasons of events about a NetworkNamespace.
const (
	// reasonMisconfigured means that the NetworkNamespace or the subnet template is invalid, or that
	// the KeaSubnet does not use the network's gateway. Correct the annotation, prefix, gateway, KeaSubnet or
	// subnetTemplate that the event names.
	reasonMisconfigured event.Reason = "Misconfigured"
	// reasonOverlap means that the network gets no KeaSubnet because an existing KeaSubnet overlaps
	// with it. Correct the network's prefix, or narrow the KeaSubnet if it is the network's own. Delete
	// another KeaSubnet only if it is no longer needed.
	reasonOverlap event.Reason = "SubnetOverlaps"
	// reasonCannotAct means that the API server rejected the creation or update of the KeaSubnet.
	// Check the provider's permissions and the namespace's quotas and admission policies.
	reasonCannotAct event.Reason = "CannotChangeKeaSubnet"
)

// fieldOwner owns the fields that this controller sets in KeaSubnets.
const fieldOwner = "provider-kea-networknamespace"

// errConfigOutdated postpones a reconcile, because a later template does not change an existing KeaSubnet.
var errConfigOutdated = errors.New("the KEA_* variables are not yet applied to the provider configuration")

// A reconciler creates the KeaSubnet of each network. It reconciles one NetworkNamespace at a time,
// because several NetworkNamespaces may share a network.
type reconciler struct {
	// vitistack reads NetworkNamespaces from a cache, and networks is that cache's store.
	vitistack client.Reader
	networks  toolscache.Store
	// kube reads from the manager's cache, and writes.
	kube    client.Client
	subnets *runner.Lister
	// apiServer reads without a cache.
	apiServer client.Reader
	// readsGateways means that only the API server has the gateway of a network.
	readsGateways bool
	// isConfigOutdated may be nil.
	isConfigOutdated func(*v1alpha1.ClusterProviderConfig) bool

	policy expand.SubnetPolicy
	unread *unread
	events *network.Recorder
	log    logging.Logger
}

// Reconcile implements reconcile.Reconciler.
func (r *reconciler) Reconcile(ctx context.Context, req reconcile.Request) (reconcile.Result, error) {
	nn := &vitistack.NetworkNamespace{}
	if err := r.vitistack.Get(ctx, req.NamespacedName, nn); err != nil {
		if kerrors.IsNotFound(err) {
			r.events.Forget(req.NamespacedName)
			return reconcile.Result{}, nil
		}
		return reconcile.Result{}, fmt.Errorf("cannot get NetworkNamespace: %w", err)
	}
	warnings, err := r.reconcile(ctx, nn)
	err = kube.WriteError(err)
	switch {
	case errors.Is(ctx.Err(), context.Canceled), kerrors.HasStatusCause(err, corev1.NamespaceTerminatingCause):
		return reconcile.Result{}, nil
	case kerrors.IsConflict(err), kerrors.IsAlreadyExists(err), errors.Is(err, lifecycle.ErrRightsUnknown), errors.Is(err, errConfigOutdated):
		return reconcile.Result{Requeue: true}, nil //nolint:staticcheck // The cache has it in a moment.
	case err != nil:
		warnings = append(warnings, event.Warning(reasonCannotAct, err))
	}
	r.events.Record(nn, warnings)
	return reconcile.Result{}, err
}

// reconcile creates or widens the KeaSubnet of a network. It returns warning events for problems
// that prevent this.
func (r *reconciler) reconcile(ctx context.Context, nn *vitistack.NetworkNamespace) ([]event.Event, error) {
	at, wrong := r.policy.TargetOf(nn)
	if at == nil && wrong == "" {
		return nil, nil
	}
	templates, err := r.templatesOf(ctx, nn)
	if err != nil {
		return nil, err
	}
	if !ptr.Deref(templates, expand.SubnetTemplates{}).Cover(r.policy.Family) {
		return nil, nil
	}
	if wrong != "" {
		return warning(reasonMisconfigured, wrong), nil
	}
	request := reconcile.Request{NamespacedName: client.ObjectKeyFromObject(nn)}
	set := r.unread.serversOf(at.Config, request)
	if set == nil || templates == nil {
		return nil, nil
	}
	if r.readsGateways {
		byName := client.MatchingFields{metav1.ObjectNameField: nn.Name}
		if err := network.AddProvisioning(ctx, r.apiServer, []*vitistack.NetworkNamespace{nn}, client.InNamespace(nn.Namespace), byName); err != nil {
			return nil, err
		}
	}
	// The cache is read once. A KeaSubnet that arrived between two reads would appear to be missing
	// although its name is taken.
	around, err := r.policy.SurroundingsOf(nn, *at, r.allNetworks(), r.subnets.All())
	if err != nil {
		return nil, err
	}
	keaLacksSubnet := func() bool {
		return r.unread.knowsAllSubnets(set, at.Config, request) && !subnetExists(ctx, set, at.Prefix)
	}
	change := r.policy.ChangeOf(nn, *at, around, *templates, keaLacksSubnet)
	warnings := slices.Concat(
		warning(reasonOverlap, change.Overlap),
		warning(reasonMisconfigured, change.Wrong),
		warning(reasonMisconfigured, change.Warning),
	)
	switch {
	case change.Want == nil:
		return warnings, nil
	case change.Existing == nil:
		return warnings, r.create(ctx, nn, change.Want)
	default:
		return warnings, r.update(ctx, nn, change.Existing, change.Want)
	}
}

// allNetworks returns the NetworkNamespaces in the cache.
func (r *reconciler) allNetworks() (out []*vitistack.NetworkNamespace) {
	for _, o := range r.networks.List() {
		if nn, ok := o.(*vitistack.NetworkNamespace); ok {
			out = append(out, nn)
		}
	}
	return out
}

// warning returns a warning event, or nil if the message is empty.
func warning(reason event.Reason, message string) []event.Event {
	if message == "" {
		return nil
	}
	return []event.Event{event.Warning(reason, errors.New(message))}
}

func (r *reconciler) create(ctx context.Context, nn *vitistack.NetworkNamespace, s lifecycle.Resource) error {
	if exists, err := network.OwnerExists(ctx, r.apiServer, nn.GroupVersionKind(), nn); !exists {
		return err
	}
	if err := r.kube.Create(ctx, s, client.FieldOwner(fieldOwner)); err != nil {
		return fmt.Errorf("cannot create %s %s: %w", lifecycle.KindName(s), s.GetName(), err)
	}
	r.log.Debug("Created "+lifecycle.KindName(s), "namespace", s.GetNamespace(), "name", s.GetName(), "subnet", expand.SubnetPrefix(s).String())
	r.awaitCached(ctx, s)
	return nil
}

// awaitCached waits until the cache contains a new KeaSubnet, so that the next reconcile finds it.
// This usually takes milliseconds. A timeout is not an error, because a KeaSubnet that is deleted
// immediately may never appear.
func (r *reconciler) awaitCached(ctx context.Context, s lifecycle.Resource) {
	const poll, limit = 2 * time.Millisecond, 10 * time.Second
	_ = wait.PollUntilContextTimeout(ctx, poll, limit, true, func(ctx context.Context) (bool, error) {
		into := expand.SubnetKind(r.policy.Family).Info().New()
		err := r.kube.Get(ctx, client.ObjectKeyFromObject(s), into, client.UnsafeDisableDeepCopy)
		return err == nil, nil
	})
}

// subnetExists reports whether any server has a subnet. It queries reachable servers directly, because
// the mirror may not show a recent creation or deletion yet. Missing a new subnet would overwrite
// its pools.
func subnetExists(ctx context.Context, set *servers.Set, prefix netip.Prefix) bool {
	return slices.ContainsFunc(set.All(), func(s *servers.Server) bool {
		if s.CheckAnswers() == nil {
			if listed, err := s.Client().Subnets(ctx); err == nil {
				return slices.ContainsFunc(listed, func(has kea.Subnet) bool { return has.Prefix == prefix })
			}
		}
		_, known := set.Mirror.Resolve(s.Name, kea.SubnetRef{Prefix: prefix})
		return known
	})
}

// templatesOf returns the templates of a network's provider configuration, or nil if that does not exist.
// A ProviderConfig has no template for IPv4.
func (r *reconciler) templatesOf(ctx context.Context, nn *vitistack.NetworkNamespace) (*expand.SubnetTemplates, error) {
	ref, wrong := r.policy.ConfigOf(nn)
	if wrong != nil {
		return nil, nil //nolint:nilerr // TargetOf reports the annotation.
	}
	var pc v1alpha1.ClusterProviderConfig
	var err error
	key := client.ObjectKey{Namespace: ref.Namespace, Name: ref.Name}
	if ref.Kind == v1alpha1.ClusterProviderConfigKind {
		err = r.kube.Get(ctx, key, &pc)
	} else {
		var namespaced v1alpha1.ProviderConfig
		err = r.kube.Get(ctx, key, &namespaced)
		pc.Spec.ProviderConfigSpec = namespaced.Spec
	}
	switch {
	case kerrors.IsNotFound(err):
		return nil, nil
	case err != nil:
		return nil, fmt.Errorf("cannot get the subnet templates of %s: %w", ref, err)
	case r.isConfigOutdated != nil && r.isConfigOutdated(&pc):
		return nil, errConfigOutdated
	}
	return new(expand.TemplatesOf(pc.Spec)), nil
}

// update changes a KeaSubnet that the NetworkNamespace controls.
func (r *reconciler) update(ctx context.Context, nn *vitistack.NetworkNamespace, observed, with lifecycle.Resource) error {
	if exists, err := network.OwnerExists(ctx, r.apiServer, nn.GroupVersionKind(), nn); !exists {
		return err
	}
	// A merge patch replaces whole lists. The optimistic lock protects concurrent changes to them.
	patch := client.MergeFromWithOptions(observed, client.MergeFromWithOptimisticLock{})
	if err := r.kube.Patch(ctx, with, patch, client.FieldOwner(fieldOwner)); err != nil {
		return fmt.Errorf("cannot change %s %s: %w", lifecycle.KindName(with), with.GetName(), err)
	}
	r.log.Debug("Changed "+lifecycle.KindName(with), "namespace", with.GetNamespace(), "name", with.GetName(), "subnet", expand.SubnetPrefix(with).String())
	return nil
}
