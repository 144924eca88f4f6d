// SPDX-License-Identifier: Apache-2.0

package networkconfiguration

import (
	"context"
	"errors"
	"fmt"
	"time"

	"golang.org/x/sync/errgroup"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/composition/expand"
	"github.com/vitistack/provider-kea/internal/composition/network"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kube/cached"
	"github.com/vitistack/provider-kea/internal/kube/gate"
)

// run runs the controller until ctx is cancelled. The gate cancels ctx when the CRDs change. run
// also returns when the KeaReservation6 kind becomes available or unavailable, and the gate then
// calls it again.
func (s *starter) run(ctx context.Context, crds gate.CRDs) error {
	kinds := kindsOf(crds)
	vitistackCache, err := network.NewCache(s.mgr, kinds.networkNamespaces, s.options.SyncInterval)
	if err != nil {
		return err
	}
	byIndex, err := cached.AddIndexers(ctx, vitistackCache, &vitistack.NetworkConfiguration{}, byMAC.Indexers())
	if err != nil {
		return fmt.Errorf("cannot index NetworkConfigurations: %w", err)
	}
	machinesKnown, err := vitistackCache.GetInformer(ctx, &vitistack.NetworkConfiguration{}, cache.BlockUntilSynced(false))
	if err != nil {
		return fmt.Errorf("cannot watch NetworkConfigurations: %w", err)
	}
	networksKnown, err := vitistackCache.GetInformer(ctx, &vitistack.NetworkNamespace{}, cache.BlockUntilSynced(false))
	if err != nil {
		return fmt.Errorf("cannot watch NetworkNamespaces: %w", err)
	}
	networks, err := cached.AddIndexers(ctx, vitistackCache, &vitistack.NetworkNamespace{})
	if err != nil {
		return fmt.Errorf("cannot watch NetworkNamespaces: %w", err)
	}

	// The NetworkConfigurations are listed while the controller waits for the KeaReservations.
	ctx, stop := context.WithCancel(ctx)
	g, ctx := errgroup.WithContext(ctx)
	defer func() {
		stop()
		_ = g.Wait()
	}()
	g.Go(func() error { return vitistackCache.Start(ctx) })
	children, err := s.childKinds(ctx)
	if err != nil {
		return err
	}
	hasIPv6 := children[kea.DHCPv6] != nil
	r := s.newReconciler(vitistackCache, machines{byIndex}, children, kinds)
	c, err := s.newController(vitistackCache, r)
	if err == nil && hasIPv6 {
		err = s.watchKea(c, networks, r)
	}
	if err != nil {
		return err
	}

	g.Go(func() error { return c.Start(ctx) })
	g.Go(func() error { return s.reportUnread(ctx, networksKnown) })
	g.Go(func() error { return s.awaitIPv6Change(ctx, hasIPv6) })
	s.running.Store(&runningController{ctx, r, machinesKnown.HasSynced})
	defer s.running.Store(nil)
	if err := g.Wait(); err != nil && !errors.Is(err, errIPv6Changed) {
		return fmt.Errorf("cannot run the NetworkConfiguration controller: %w", err)
	}
	return nil
}

// startOfStorage is how long an API server may take to serve a CRD that has changed.
const startOfStorage = 5 * time.Second

// reportUnread logs when NetworkNamespaces stay unreadable, and again when they become readable.
// client-go logs other errors itself, but retries silently while a conversion webhook is down. The
// controller makes no decisions in the meantime.
func (s *starter) reportUnread(ctx context.Context, networks cache.Informer) error {
	soon, done := context.WithTimeout(ctx, startOfStorage)
	defer done()
	if toolscache.WaitForCacheSync(soon.Done(), networks.HasSynced) || ctx.Err() != nil {
		return nil
	}
	s.log.Info("Cannot read NetworkNamespaces", "warning", "the conversion webhook of their CRD is probably down; reservations are kept while the provider retries")
	if toolscache.WaitForCacheSync(ctx.Done(), networks.HasSynced) {
		s.log.Info("NetworkNamespaces are readable again")
	}
	return nil
}

// kinds describes the installed versions of VitiStack's CRDs.
type kinds struct {
	// networkNamespaces is the API version used to read NetworkNamespaces.
	networkNamespaces string

	// allocation is true if NetworkConfigurations have the allocation fields (see
	// vitistack.HasAllocationFields).
	allocation bool

	// ipAllocation is true if NetworkNamespaces have spec.ipAllocation.
	ipAllocation bool
}

func kindsOf(crds gate.CRDs) kinds {
	nn := crds[vitistack.NetworkNamespaceResource]
	version := vitistack.NetworkNamespaceVersion(nn)
	return kinds{
		networkNamespaces: version,
		allocation:        vitistack.HasAllocationFields(crds[vitistack.NetworkConfigurationResource]),
		ipAllocation:      vitistack.HasIPAllocation(nn, version),
	}
}

func (s *starter) newReconciler(vitistackCache cache.Cache, ncs machines, children map[kea.Family]*childKind, kinds kinds) *reconciler {
	return &reconciler{
		vitistack: vitistackCache,
		kube:      s.mgr.GetClient(),
		machines:  ncs,
		children:  children,
		written:   cached.NewWrites(),
		policy: expand.Policy{
			Strict:         s.options.StrictProvider,
			StrictNetworks: s.options.StrictProvider && kinds.ipAllocation,
			Config:         s.options.DefaultProviderConfig,
		},
		shard:      s.options.Shard,
		markedBy:   s.options.markedBy,
		events:     s.events,
		log:        s.log,
		allocation: kinds.allocation,
		now:        time.Now,
	}
}

func (s *starter) newController(vitistackCache cache.Cache, r *reconciler) (controller.Controller, error) {
	o := controller.Options{
		Reconciler:              r,
		MaxConcurrentReconciles: s.options.MaxConcurrentReconciles,
		RateLimiter:             s.options.RateLimiter,
		CacheSyncTimeout:        network.ReadLimit,
		// A restarted controller reuses its name.
		SkipNameValidation: new(true),
		Logger:             s.mgr.GetLogger(),
	}
	o.DefaultFromConfig(s.mgr.GetControllerOptions())
	c, err := controller.NewUnmanaged(controllerName, o)
	if err != nil {
		return nil, fmt.Errorf("cannot create the NetworkConfiguration controller: %w", err)
	}

	w := &enqueuer{vitistack: vitistackCache, machines: r.machines, policy: r.policy, shard: s.options.Shard}
	shared := cached.SharedCache{Cache: s.mgr.GetCache()}
	sources := []source.Source{
		source.Kind[client.Object](vitistackCache, &vitistack.NetworkConfiguration{}, w.onNetworkConfiguration(), predicate.Or(repeated, changed(sameNetworkConfiguration))),
		source.Kind[client.Object](vitistackCache, &vitistack.NetworkNamespace{}, w.onNetworkNamespace(), changed(sameNetworkNamespace)),
		source.Kind[client.Object](shared, &v1alpha1.KeaReservation{}, w.onKeaReservation(), changed(sameKeaReservation)),
		source.Kind[client.Object](shared, &v1alpha1.ProviderConfig{}, w.onProviderConfig(), changed(sameMeta)),
		source.Kind[client.Object](shared, &v1alpha1.ClusterProviderConfig{}, w.onProviderConfig(), changed(sameMeta)),
	}
	if r.children[kea.DHCPv6] != nil {
		sources = append(sources, source.Kind[client.Object](shared, &v1alpha1.KeaReservation6{}, w.onKeaReservation(), changed(sameKeaReservation)))
	}
	for _, src := range sources {
		if err := c.Watch(src); err != nil {
			return nil, fmt.Errorf("cannot add a watch to the NetworkConfiguration controller: %w", err)
		}
	}
	return c, nil
}
