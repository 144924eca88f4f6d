// SPDX-License-Identifier: Apache-2.0

package providerconfig

import (
	"context"
	"fmt"

	xperrors "github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	"k8s.io/client-go/util/workqueue"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/connection/environment"
	"github.com/vitistack/provider-kea/internal/kube/cached"
	"github.com/vitistack/provider-kea/internal/kube/gate"
)

// SetupDefault adds the controller that applies the KEA_* variables to the default ClusterProviderConfig, once its CRD is served. It does nothing if the environment names no server.
//
// isOutdated reports whether a ClusterProviderConfig still waits for this controller.
func SetupDefault(mgr ctrl.Manager, g *gate.Gate, log logging.Logger, shard connection.Shard, settings environment.Settings) (isOutdated func(*v1alpha1.ClusterProviderConfig) bool, _ error) {
	if !settings.HasServers() {
		return func(*v1alpha1.ClusterProviderConfig) bool { return false }, nil
	}
	object, err := desiredDefault(settings)
	if err != nil {
		return nil, err
	}
	r := &defaultReconciler{
		client:  mgr.GetClient(),
		reader:  mgr.GetAPIReader(),
		shard:   shard,
		desired: object,
		log:     log.WithValues("providerConfig", connection.DefaultRef.Path()),
	}
	isDefault := predicate.NewPredicateFuncs(func(o client.Object) bool { return o.GetName() == object.GetName() })
	edited := predicate.Or[client.Object](predicate.GenerationChangedPredicate{}, predicate.LabelChangedPredicate{}, predicate.AnnotationChangedPredicate{})
	// A missing object causes no event.
	atStart := source.Func(func(_ context.Context, q workqueue.TypedRateLimitingInterface[reconcile.Request]) error {
		q.Add(reconcile.Request{NamespacedName: client.ObjectKeyFromObject(object)})
		return nil
	})
	g.AddOnce(gate.Part{
		Name: "the KEA_* variables",
		Need: gate.ToConnect(gate.ClusterProviderConfigs),
		Run: func(ctx context.Context, _ gate.CRDs) error {
			// Sync the cache first. The gate retries this error, whereas a controller's sync
			// timeout would make the process exit.
			if _, err := cached.Fill(ctx, mgr.GetCache(), &v1alpha1.ClusterProviderConfig{}); err != nil {
				return fmt.Errorf("cannot fill the cache of provider configurations: %w", err)
			}
			return ctrl.NewControllerManagedBy(filledCacheManager{mgr}).
				Named("defaultconfig").
				For(&v1alpha1.ClusterProviderConfig{}, builder.WithPredicates(isDefault, edited)).
				WatchesRawSource(atStart).
				WithOptions(controller.Options{RateLimiter: rateLimiter()}).
				Complete(xperrors.WithSilentRequeueOnConflict(r))
		},
	})
	return r.isOutdated, nil
}
