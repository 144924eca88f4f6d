// SPDX-License-Identifier: Apache-2.0

package networkconfiguration

import (
	"context"
	"fmt"
	"net/netip"
	"slices"
	"time"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"github.com/crossplane/crossplane-runtime/v2/pkg/logging"
	"k8s.io/client-go/util/workqueue"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/gate"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/network"
	"github.com/vitistack/provider-kea/internal/vitistack"
)

// controllerName is its name in logs, metrics and events.
const controllerName = "networkconfiguration"

// Options of the controller.
type Options struct {
	// Logger of the controller; nil logs nothing.
	Logger logging.Logger

	// DefaultProviderConfig is used for NetworkNamespaces that name none, without a
	// namespace. The zero value means connection.DefaultRef.
	DefaultProviderConfig connection.Ref

	// StrictProvider refuses NetworkConfigurations without a spec.provider, and
	// NetworkNamespaces without a spec.ipAllocation. Otherwise both mean Kea.
	StrictProvider bool

	// Sets has the Kea servers of each provider configuration, with their known reservations.
	Sets *connection.Sets

	// Reservations are all KeaReservations.
	Reservations *lifecycle.Lister[*v1alpha1.KeaReservation]

	// ExpectedAddress returns the address that a KeaReservation will most likely get when it is created; not valid if none is
	// known. It reads caches alone.
	ExpectedAddress func(context.Context, *v1alpha1.KeaReservation) netip.Addr

	// KeepIf is called with a function that reports whether another KeaReservation is about to be made in place of one that is
	// being deleted, and with nil when the controller ends.
	KeepIf func(remade func(*v1alpha1.KeaReservation) bool)

	// Shard is which NetworkConfigurations are handled: those whose provider configuration is in it.
	Shard connection.Shard

	// MaxRemovalPercent is how many percent of a provider configuration's
	// KeaReservations, and at least 5, may be removed within a minute because of what
	// the provider read. Removals beyond are held until they are confirmed.
	MaxRemovalPercent int

	// MaxConcurrentReconciles is how many NetworkConfigurations are reconciled at
	// the same time; 0 is the manager's default.
	MaxConcurrentReconciles int

	// SyncInterval is how often all NetworkConfigurations are reconciled, in case something was missed.
	// Zero means never.
	SyncInterval time.Duration

	// RateLimiter of the controller's queue; nil is controller-runtime's default.
	RateLimiter workqueue.TypedRateLimiter[reconcile.Request]

	// markedBy replaces what Sets know, in tests without Kea.
	markedBy func(at *target, mac kea.Identifier) string
}

// Setup has the gate run a controller that makes KeaReservations for
// NetworkConfigurations. It needs neither VitiStack's CRDs nor permission to use
// them: the controller runs while both are there. Call it before the manager
// starts.
func Setup(mgr ctrl.Manager, g *gate.Gate, o Options) error {
	if err := vitistack.AddToScheme(mgr.GetScheme()); err != nil {
		return fmt.Errorf("cannot add VitiStack's kinds to the scheme: %w", err)
	}
	if o.Logger == nil {
		o.Logger = logging.NewNopLogger()
	}
	if o.DefaultProviderConfig == (connection.Ref{}) {
		o.DefaultProviderConfig = connection.DefaultRef
	}
	if o.markedBy == nil {
		o.markedBy = func(at *target, mac kea.Identifier) string { return markedBy(o.Sets, at, mac) }
	}
	s := &starter{
		mgr:     mgr,
		options: o,
		guard:   newGuard(o.MaxRemovalPercent),
		log:     o.Logger.WithValues("controller", controllerName),
		events:  network.NewRecorder(vitistack.NetworkConfigurationKind, event.NewAPIRecorder(mgr.GetEventRecorderFor(controllerName)), o.Logger), //nolint:staticcheck // The roles that Crossplane makes lack events.k8s.io.
	}
	// With Crossplane's activation policies our own CRD too may come later.
	ours := gate.KeaReservations
	ours.Created = true
	// It waits for all that the controller of KeaReservations needs: its KeaReservations have the finalizer
	// that only that one removes.
	uses := gate.ToConnect(gate.ProviderConfigs, gate.ClusterProviderConfigs)
	g.AddWhileServed(gate.Part{Name: "NetworkConfigurations", Need: gate.Need{CRDs: slices.Concat(vitistackCRDs(), []gate.CRD{ours}, uses.CRDs), Permissions: slices.Concat(toServe, uses.Permissions)}, Run: s.run})
	// Without toRelease the controller runs, but finalizers and KeaReservations stay
	// behind. All of it is reported at once, also while our own CRD is missing.
	g.AlsoReport(gate.Need{CRDs: vitistackCRDs(), Permissions: slices.Concat(toServe, toRelease)})
	g.AlsoReport(gate.Need{Permissions: toDelete})
	return nil
}

// vitistackCRDs are VitiStack's CRDs that the controller needs.
func vitistackCRDs() []gate.CRD {
	return []gate.CRD{
		network.CRD(vitistack.NetworkConfigurationResource, vitistack.GroupVersion.Version),
		network.CRD(vitistack.NetworkNamespaceResource, vitistack.NetworkNamespaceVersions...),
	}
}

// The permissions that the controller needs, beside those to write
// KeaReservations, which come with that to watch them.
var (
	toServe = slices.Concat(
		gate.MayWatch(vitistack.NetworkConfigurationResource),
		[]gate.Permission{gate.May("patch", vitistack.NetworkConfigurationResource).Sub("status")},
		gate.MayWatch(vitistack.NetworkNamespaceResource),
		gate.MayWatch(v1alpha1.KeaReservationGroupResource),
	)
	// toRelease is to remove kea-operator's finalizer.
	toRelease = []gate.Permission{gate.May("patch", vitistack.NetworkConfigurationResource)}
	// toDelete is to delete KeaReservations.
	toDelete = []gate.Permission{gate.May("delete", v1alpha1.KeaReservationGroupResource)}
)

// A starter runs the controller whenever its CRDs and permissions are there.
type starter struct {
	mgr     ctrl.Manager
	options Options
	log     logging.Logger
	events  *network.Recorder
	guard   *guard
}
