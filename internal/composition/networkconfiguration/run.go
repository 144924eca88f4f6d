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
	ctx, stop := context.WithCancel(ctx)
	g, ctx := errgroup.WithContext(ctx)
	defer func() {
		stop()
		_ = g.Wait()
		inError.configs.Clear()
	}()
	networks, err := s.options.Networks.Open(ctx, crds)
	if err != nil {
		return err
	}
	machineCache, err := network.NewCache(s.mgr, vitistack.GroupVersion.Version, s.options.SyncInterval)
	if err != nil {
		return err
	}
	byIndex, err := cached.AddIndexers(ctx, machineCache, &vitistack.NetworkConfiguration{}, byMAC.Indexers())
	if err != nil {
		return fmt.Errorf("cannot index NetworkConfigurations: %w", err)
	}
	machinesKnown, err := machineCache.GetInformer(ctx, &vitistack.NetworkConfiguration{}, cache.BlockUntilSynced(false))
	if err != nil {
		return fmt.Errorf("cannot watch NetworkConfigurations: %w", err)
	}
	g.Go(func() error { return machineCache.Start(ctx) }) // It loads while childKinds waits for the other caches.

	// The cache of KeaReservation6s never fills if their CRD is deleted, so that change must also end childKinds.
	hasIPv6 := s.hasIPv6()
	g.Go(func() error { return s.awaitIPv6Change(ctx, hasIPv6) })
	children, err := s.childKinds(ctx, hasIPv6)
	if errors.Is(context.Cause(ctx), errIPv6Changed) {
		return nil
	}
	if err != nil {
		return err
	}
	r := s.newReconciler(vitistackReader{machineCache, networks}, machines{byIndex}, children)
	r.hasAllocationFields = vitistack.HasAllocationFields(crds[vitistack.NetworkConfigurationResource])
	c, err := s.newController(machineCache, networks, r)
	if err != nil {
		return err
	}
	s.running.Store(&runningController{ctx, r, networks.Store, machinesKnown.HasSynced, networks.Informer.HasSynced})
	defer s.running.Store(nil)

	g.Go(func() error { return c.Start(ctx) })
	g.Go(func() error { return s.reportUnread(ctx, networks.Informer) })
	if err := g.Wait(); err != nil && !errors.Is(err, errIPv6Changed) {
		return fmt.Errorf("cannot run the NetworkConfiguration controller: %w", err)
	}
	return nil
}

// hasSynced reports whether the controller runs, and has loaded VitiStack's objects.
func (s *starter) hasSynced() bool {
	c := s.running.Load()
	return c != nil && c.knowsMachines() && c.knowsNetworks()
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

// vitistackReader gets NetworkConfigurations from their cache, and lists NetworkNamespaces from theirs.
type vitistackReader struct {
	client.Reader

	networks *network.Networks
}

// List implements client.Reader.
func (r vitistackReader) List(ctx context.Context, list client.ObjectList, opts ...client.ListOption) error {
	return r.networks.List(ctx, list, opts...)
}

func (s *starter) newReconciler(reader vitistackReader, ncs machines, children map[kea.Family]*childKind) *reconciler {
	return &reconciler{
		vitistack: reader,
		kube:      s.mgr.GetClient(),
		apiServer: s.mgr.GetAPIReader(),
		machines:  ncs,
		children:  children,
		written:   cached.NewWrites(),
		policy: expand.Policy{
			AcceptedProviders: s.options.AcceptedProviders,
			Strict:            s.options.StrictProvider,
			StrictNetworks:    s.options.StrictProvider && reader.networks.HasIPAllocation,
			Config:            s.options.DefaultProviderConfig,
			Access:            s.options.Access,
		},
		shard:    s.options.Shard,
		markedBy: s.options.markedBy,
		events:   s.events,
		log:      s.log,
		now:      time.Now,
	}
}

func (s *starter) newController(machineCache cache.Cache, networks *network.Networks, r *reconciler) (controller.Controller, error) {
	w := &enqueuer{vitistack: r.vitistack, machines: r.machines, policy: r.policy, shard: s.options.Shard}
	shared := cached.SharedCache{Cache: s.mgr.GetCache()}
	sharedMachines := cached.SharedCache{Cache: machineCache}
	resyncedOrChanged := predicate.Or(repeated, changed(sameNetworkConfiguration))
	sources := []source.Source{
		source.Kind[client.Object](sharedMachines, &vitistack.NetworkConfiguration{}, w.onNetworkConfiguration(), resyncedOrChanged),
		source.Kind[client.Object](networks, &vitistack.NetworkNamespace{}, w.onNetworkNamespace(), changed(sameNetworkNamespace)),
		source.Kind[client.Object](shared, &v1alpha1.KeaReservation{}, w.onKeaReservation(), changed(sameKeaReservation)),
		source.Kind[client.Object](shared, &v1alpha1.ProviderConfig{}, w.onProviderConfig(), changed(sameMeta)),
		source.Kind[client.Object](shared, &v1alpha1.ClusterProviderConfig{}, w.onProviderConfig(), changed(sameMeta)),
	}
	if r.children[kea.DHCPv6] != nil {
		sources = append(sources,
			&s.keaChanges,
			source.Kind[client.Object](shared, &v1alpha1.KeaReservation6{}, w.onKeaReservation(), changed(sameKeaReservation)),
		)
	}
	o := controller.Options{Reconciler: r, MaxConcurrentReconciles: s.options.MaxConcurrentReconciles, RateLimiter: s.options.RateLimiter}
	return network.NewController(s.mgr, controllerName, o, sources...)
}
