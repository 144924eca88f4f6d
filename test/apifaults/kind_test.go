// SPDX-License-Identifier: Apache-2.0

package apifaults

import (
	"context"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/lifecycle/runner"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// A kind adapts one kind of managed resource to the fixture.
type kind struct {
	name    string
	family  kea.Family
	newList func() resource.ManagedList
	// newController returns the parts of the kind's controller for one provider process.
	newController func(client.Client, event.Recorder, runner.Options) (controller, error)
	// commandPrefix is the prefix of the kind's Kea commands.
	commandPrefix string
	// owned describes each object on fx.keas[server] that has this cluster's ownership marker. A
	// description begins with the owner's namespace and name.
	owned   func(fx *fixture, server int) []string
	scripts []script
}

// A controller is a kind's reconciler, with the parts that a watch would drive.
type controller struct {
	reconcile.Reconciler

	// cache is the store behind the kind's lister.
	cache toolscache.Store
	// forget is called after a resource has disappeared.
	forget func(resource.Managed)
}

// controllerOf returns the kind.newController of a kind.
func controllerOf(of lifecycle.Kind) func(client.Client, event.Recorder, runner.Options) (controller, error) {
	return func(kube client.Client, recorder event.Recorder, o runner.Options) (controller, error) {
		informers := testenv.Informers()
		informer, err := informers.GetInformer(context.Background(), of.Info().New())
		if err != nil {
			return controller{}, err
		}
		lister := runner.NewLister(informers, of)
		return controller{
			Reconciler: runner.NewReconciler(kube, o, lister, of, recorder),
			cache:      informer.(toolscache.SharedInformer).GetStore(),
			forget: func(mg resource.Managed) {
				if set, ok := o.Families.Of(of.Info().Family).Running(connection.DefaultRef); ok {
					of.Forget(mg.(lifecycle.Resource), set)
				}
			},
		}, lister.Fill(context.Background())
	}
}
