// SPDX-License-Identifier: Apache-2.0

package runner

import (
	"context"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/lifecycle"
)

// keaTimeout bounds the Kea commands of one reconcile. All workers share a few connections, so the
// runtime's default of one minute is too short for a Kea that needs two seconds per command.
const keaTimeout = 5 * time.Minute

// NewReconciler returns the reconciler of a kind without watches or a queue, for the kind's tests.
func NewReconciler(kube client.Client, o Options, lister *Lister, k lifecycle.ControllerKind, recorder event.Recorder) reconcile.Reconciler {
	return newReconciler(kube, o, newKindController(kube, o, lister, k), recorder, recorder)
}

// newReconciler configures crossplane-runtime's managed reconciler for a kind. recorder receives the
// runtime's events, and oneTime receives the events of the external client.
func newReconciler(kube client.Client, o Options, c *kindController, recorder, oneTime event.Recorder) *scheduler {
	log := o.Logger.WithValues("controller", managed.ControllerName(c.kind.Info().Name))
	patching := &patchingClient{Client: kube, kind: c.kind, written: c.written, recordStatus: c.recordStatus}
	connector := &trackedConnector{
		env:             c.env(newQuietRecorder(oneTime)),
		kind:            c.kind,
		kube:            patching,
		locks:           &c.locks,
		policiesEnabled: o.ManagementPolicies,
		refreshExpiry:   c.refreshExpiry,
	}
	var finalizing resource.Finalizer = finalizer{kube: patching}
	finalizing = handMadeFormsSaver{Finalizer: finalizing, kube: patching}
	finalizing = ownerAwaiter{Finalizer: finalizing, controller: c, env: connector.env}

	options := []managed.ReconcilerOption{
		managed.WithTypedExternalConnector[lifecycle.Resource](connector),
		managed.WithInitializers(externalNameInitializer(c.kind)),
		managed.WithFinalizer(finalizing),
		managed.WithRecorder(newQuietRecorder(recorder)),
		managed.WithLogger(log),
		managed.WithMetricRecorder(o.Metrics.recorder),
		managed.WithTimeout(keaTimeout),
		managed.WithPollInterval(o.Poll),
		managed.WithMinPollInterval(minPoll),
		managed.WithPollIntervalHook(withJitter),

		// The spec identifies the object, and Kea shows a write immediately. Observe therefore
		// finds the result of any Create, and no annotation has to record it.
		managed.WithDeterministicExternalName(true),
		managed.WithCreationGracePeriod(0),
		managed.WithCriticalAnnotationUpdater(managed.CriticalAnnotationUpdateFn(func(context.Context, client.Object) error { return nil })),

		// Options.Usage counts the users without ProviderConfigUsage objects.
		managed.WithProviderConfigUsageCleaner(resource.NewNopProviderConfigUsageCleaner()),
	}
	if o.ManagementPolicies {
		options = append(options, managed.WithManagementPolicies())
	}
	if o.ChangeLogger != nil {
		options = append(options, managed.WithChangeLogger(changeLogger{o.ChangeLogger, c.kind}))
	}
	kind := resource.ManagedKind(v1alpha1.SchemeGroupVersion.WithKind(c.kind.Info().Name))
	return &scheduler{
		kindController: c,
		poll:           o.Poll,
		failures:       newFailureLog(o.Logger, c.kind, c.composer),
		log:            o.Logger,
		reconciler:     managed.NewReconciler(clientManager{client: patching}, kind, options...),
	}
}

// externalNameInitializer runs lifecycle.SetExternalName in memory. The finalizer's patch saves the name.
func externalNameInitializer(k lifecycle.ControllerKind) managed.InitializerFn {
	return func(ctx context.Context, mg resource.Managed) error {
		if meta.WasDeleted(mg) {
			return nil // A wrong external name must not block the deletion.
		}
		return stateFrom(ctx).track(lifecycle.SetExternalName(k, mg.(lifecycle.Resource)))
	}
}

// clientManager passes a client to managed.NewReconciler, which has no option for the client and
// calls only these two methods of the manager.
type clientManager struct {
	manager.Manager

	client client.Client
}

// GetClient implements manager.Manager.
func (m clientManager) GetClient() client.Client { return m.client }

// GetScheme implements manager.Manager.
func (m clientManager) GetScheme() *runtime.Scheme { return m.client.Scheme() }
