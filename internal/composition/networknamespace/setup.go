// SPDX-License-Identifier: Apache-2.0

package networknamespace

import (
	"context"
	"fmt"
	"slices"

	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	"k8s.io/client-go/util/workqueue"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/composition/expand"
	"github.com/vitistack/provider-kea/internal/composition/network"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/controller/keasubnet"
	"github.com/vitistack/provider-kea/internal/kube/cached"
	"github.com/vitistack/provider-kea/internal/kube/gate"
	"github.com/vitistack/provider-kea/internal/lifecycle"
)

// controllerName identifies the controller in logs, metrics and events.
const controllerName = "networknamespace"

// Options of the controller.
type Options struct {
	Logger logging.Logger

	// DefaultProviderConfig applies to NetworkNamespaces that name no provider configuration. Its
	// namespace is empty.
	DefaultProviderConfig connection.Ref

	// StrictProvider rejects NetworkNamespaces without spec.ipAllocation. Otherwise they default to
	// Kea.
	StrictProvider bool

	// ManageSubnets creates a KeaSubnet for every NetworkNamespace, with or without the annotation.
	ManageSubnets bool

	// Sets has the Kea servers of each provider configuration that this process serves.
	Sets *connection.Sets

	Networks *network.Watch

	// Subnets are all KeaSubnets.
	Subnets *lifecycle.Lister

	// RateLimiter of the controller's queue; nil is controller-runtime's default.
	RateLimiter workqueue.TypedRateLimiter[reconcile.Request]
}

// Setup registers the controller with the gate, which runs it while the required CRDs and
// permissions exist. Call Setup before the manager starts.
func Setup(mgr ctrl.Manager, g *gate.Gate, o Options) error {
	recorder, err := lifecycle.NewOneTimeRecorder(mgr, controllerName)
	if err != nil {
		return err
	}
	s := &starter{Options: o, mgr: mgr, unread: newUnread(o.Sets), events: network.NewRecorder(vitistack.NetworkNamespaceKind, recorder, o.Logger)}
	networks, subnets := network.CRD(vitistack.NetworkNamespaceResource, vitistack.NetworkNamespaceVersions...), keasubnet.V4.Info().CRD
	networks.Remedy = "" // The controller of NetworkConfigurations reports it.
	subnets.Created = true
	g.AddWhileServed(gate.Part{
		Name: "subnets of NetworkNamespaces",
		Need: gate.Need{
			CRDs:        []gate.CRD{networks, subnets},
			Permissions: slices.Concat(gate.MayWatch(networks.GroupResource()), gate.MayWatch(subnets.GroupResource())),
		},
		Run: s.run,
	})
	return nil
}

// A starter starts the controller whenever its CRDs and permissions become available.
type starter struct {
	Options

	mgr    ctrl.Manager
	unread *unread
	events *network.Recorder
}

// run runs the controller until ctx is canceled. The gate cancels ctx when the CRDs change.
func (s *starter) run(ctx context.Context, crds gate.CRDs) error {
	if err := s.Subnets.Fill(ctx); err != nil {
		return err
	}
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	networks, err := s.Networks.Open(ctx, crds)
	if err != nil {
		return err
	}
	r := &reconciler{
		vitistack: networks, networks: networks.Store, kube: s.mgr.GetClient(), subnets: s.Subnets,
		policy: expand.SubnetPolicy{
			Policy: network.Policy{Strict: s.StrictProvider && networks.HasIPAllocation, Config: s.DefaultProviderConfig},
			All:    s.ManageSubnets,
		},
		unread: s.unread, events: s.events, log: s.Logger.WithValues("controller", controllerName),
	}
	changed := handler.EnqueueRequestsFromMapFunc(r.concerned)
	c, err := network.NewController(s.mgr, controllerName, controller.Options{Reconciler: r, RateLimiter: s.RateLimiter},
		source.Kind[client.Object](networks, &vitistack.NetworkNamespace{}, changed),
		source.Kind[client.Object](cached.SharedCache{Cache: s.mgr.GetCache()}, &v1alpha1.KeaSubnet{}, changed),
		s.unread,
	)
	if err != nil {
		return err
	}
	if err := c.Start(ctx); err != nil {
		return fmt.Errorf("cannot run the controller: %w", err)
	}
	return nil
}

// concerned returns the NetworkNamespaces whose prefix overlaps with that of a changed
// NetworkNamespace or KeaSubnet.
func (r *reconciler) concerned(_ context.Context, o client.Object) []reconcile.Request {
	var out []reconcile.Request
	text := ""
	switch o := o.(type) {
	case *v1alpha1.KeaSubnet:
		text = o.Spec.ForProvider.Subnet
	case *vitistack.NetworkNamespace:
		text = o.Status.IPv4Prefix
		out = append(out, reconcile.Request{NamespacedName: client.ObjectKeyFromObject(o)}) // It may have no prefix.
	}
	prefix := expand.PrefixOf(text)
	for _, nn := range r.allNetworks() {
		if prefix.Overlaps(expand.PrefixOf(nn.Status.IPv4Prefix)) {
			out = append(out, reconcile.Request{NamespacedName: client.ObjectKeyFromObject(nn)})
		}
	}
	return out
}
