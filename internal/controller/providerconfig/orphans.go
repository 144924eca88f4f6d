// SPDX-License-Identifier: Apache-2.0

package providerconfig

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	xperrors "github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/wait"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/mirror"
	"github.com/vitistack/provider-kea/internal/servers"
)

const (
	// orphansDelay lets many changes cause one count, which walks over all hosts. Reservations that are being
	// created or removed have settled by then.
	orphansDelay = 10 * time.Second
	// orphansInterval is how often orphans are counted without a change. Nothing announces that a KeaReservation
	// is gone which was no user, or which has another configuration of the same servers.
	orphansInterval = 10 * time.Minute
)

// orphansReconciler reports the number of devices with an orphan, a reservation on a server that is marked as that of
// a KeaReservation which does not exist. It removes nothing from Kea. It may run for several provider configurations
// at the same time.
type orphansReconciler struct {
	configs configs
	sets    *connection.Sets
	usage   *lifecycle.UsageTracker
}

// setupOrphans adds the controller that counts orphans.
func setupOrphans(mgr ctrl.Manager, c configs, sets *connection.Sets, usage *lifecycle.UsageTracker) error {
	changed := &queueSource{kind: c.kind.name, delay: orphansDelay}
	usage.Listen(changed.add)
	sets.Listen(changed.addServers)
	return ctrl.NewControllerManagedBy(mgr).
		Named("orphans/"+c.kind.name).
		For(c.kind.newConfig(), builder.WithPredicates(predicate.GenerationChangedPredicate{})).
		WatchesRawSource(source.Func(changed.start)).
		WithOptions(controller.Options{RateLimiter: rateLimiter()}).
		Complete(xperrors.WithSilentRequeueOnConflict(&orphansReconciler{configs: c, sets: sets, usage: usage}))
}

// Reconcile a provider configuration.
func (r *orphansReconciler) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	ref, pc, err := r.configs.read(ctx, req)
	if err != nil {
		return ctrl.Result{}, err
	}
	if pc == nil {
		connection.ForgetOrphans(ref)
		return ctrl.Result{}, nil
	}
	running, ok := r.sets.Running(ref)
	if !ok {
		// Another process may serve it now. If not, the set announces its servers when it has started.
		connection.ForgetOrphans(ref)
		return ctrl.Result{RequeueAfter: orphansInterval}, nil
	}
	if !r.usage.IsCounted(v1alpha1.KeaReservationKind) || !running.Probed() { // Without a cache, none would seem to exist.
		return ctrl.Result{RequeueAfter: orphansDelay}, nil
	}
	orphans, err := running.Mirror.Orphans(reservationExists(ctx, r.configs))
	if err != nil {
		return ctrl.Result{}, fmt.Errorf("cannot count reservations without a KeaReservation: %w", err)
	}
	n := countDevices(orphans)
	if slices.ContainsFunc(running.Servers(), func(st servers.ServerStatus) bool { return st.LastRead.IsZero() }) {
		n = max(n, pc.GetOrphans()) // The server that has not been read yet may have the others.
	}
	connection.SetOrphans(ref, n)
	before := pc.DeepCopyObject().(config)
	pc.SetOrphans(n)
	return ctrl.Result{RequeueAfter: orphansInterval}, r.configs.patchStatus(ctx, pc, before)
}

// countDevices returns the number of devices with an orphan. A device counts once for each KeaReservation.
func countDevices(orphans []mirror.Orphan) int64 {
	type device struct {
		resource string
		id       kea.Identifier
	}
	devices := map[device]struct{}{}
	for _, o := range orphans {
		devices[device{o.Resource, o.Device}] = struct{}{}
	}
	return int64(len(devices))
}

// reservationExists returns a function that reports whether a KeaReservation "namespace/name" exists for a device. Its
// provider configuration does not matter, since several may lead to one Kea.
func reservationExists(ctx context.Context, reader client.Reader) func(resource string, id kea.Identifier) (bool, error) {
	mg := &v1alpha1.KeaReservation{} // One for all: there may be 50,000 calls.
	return func(resource string, id kea.Identifier) (bool, error) {
		namespace, name, _ := strings.Cut(resource, "/")
		if namespace == "" || name == "" || strings.Contains(name, "/") {
			return false, nil // The API's client returns an error for such a name.
		}
		*mg = v1alpha1.KeaReservation{}
		err := reader.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, mg, client.UnsafeDisableDeepCopy)
		if err != nil && !kerrors.IsNotFound(err) {
			return false, fmt.Errorf("cannot get KeaReservation %s: %w", resource, err)
		}
		return err == nil && deviceOf(mg) == id, nil
	}
}

// deviceOf returns the hardware address in a KeaReservation; none if it is invalid.
func deviceOf(mg *v1alpha1.KeaReservation) kea.Identifier {
	id, _ := kea.ParseHWAddress(mg.Spec.ForProvider.HWAddress)
	return id
}

// Orphan is an orphan on a server of a provider configuration.
type Orphan struct {
	mirror.Orphan

	Config connection.Ref
}

// OrphanLister lists orphans without a running provider: it reads the API server and the Kea servers itself. It
// changes nothing.
type OrphanLister struct {
	// Reader reads from the API server.
	Reader  client.Reader
	Network connection.Network
}

// List returns the orphans of one provider configuration, or of all if only is zero, in order. If something cannot be
// read, it returns the other orphans and an error.
func (l OrphanLister) List(ctx context.Context, only connection.Ref) ([]Orphan, error) {
	id, err := (&cluster{reader: l.Reader}).id(ctx)
	if err != nil {
		return nil, err
	}
	all, err := l.configs(ctx, only)
	if err != nil {
		return nil, err
	}
	// They are listed before Kea is read. One that is deleted meanwhile is no orphan: it leaves Kea first.
	devices, err := l.devices(ctx)
	if err != nil {
		return nil, err
	}
	existsNow := reservationExists(ctx, l.Reader)
	exists := func(resource string, device kea.Identifier) (bool, error) {
		if devices[resource] == device {
			return true, nil
		}
		return existsNow(resource, device)
	}
	var (
		out  []Orphan
		errs []error
	)
	for _, ref := range slices.SortedFunc(maps.Keys(all), func(a, b connection.Ref) int { return cmp.Compare(a.Key(), b.Key()) }) {
		cfg, err := l.setConfig(ctx, ref, all[ref])
		if err != nil {
			errs = append(errs, err)
			continue
		}
		cfg.Cluster = id
		orphans, err := readOrphans(ctx, ref, cfg, exists)
		out, errs = append(out, orphans...), append(errs, err)
	}
	return out, errors.Join(errs...)
}

// configs returns one provider configuration, or all if only is zero.
func (l OrphanLister) configs(ctx context.Context, only connection.Ref) (map[connection.Ref]config, error) {
	out := map[connection.Ref]config{}
	for _, k := range []kind{namespaced, clusterWide} {
		list := k.newList()
		if err := l.Reader.List(ctx, list); err != nil {
			return nil, fmt.Errorf("cannot list provider configurations: %w", err)
		}
		_ = apimeta.EachListItem(list, func(o runtime.Object) error { // The function returns no error.
			pc := o.(config)
			if ref := (connection.Ref{Kind: k.name, Namespace: pc.GetNamespace(), Name: pc.GetName()}); only == (connection.Ref{}) || only == ref {
				out[ref] = pc
			}
			return nil
		})
	}
	if _, found := out[connection.DefaultRef]; !found && only == (connection.Ref{}) && len(l.Network.Environment.URLs) > 0 {
		return nil, fmt.Errorf("cannot find %s for the servers in the KEA_* variables: start the provider once, which creates it", connection.DefaultRef)
	}
	if len(out) == 0 && only != (connection.Ref{}) {
		return nil, fmt.Errorf("cannot find %s: kubectl get clusterproviderconfigs.kea.crossplane.io,providerconfigs.kea.crossplane.io --all-namespaces lists which there are", only)
	}
	return out, nil
}

// devices returns the hardware addresses of all KeaReservations by "namespace/name".
func (l OrphanLister) devices(ctx context.Context) (map[string]kea.Identifier, error) {
	const page = 500
	out := map[string]kea.Identifier{}
	for token := ""; ; {
		list := &v1alpha1.KeaReservationList{}
		if err := l.Reader.List(ctx, list, client.Limit(page), client.Continue(token)); err != nil {
			return nil, fmt.Errorf("cannot list KeaReservations: %w", err)
		}
		for i := range list.Items {
			mg := &list.Items[i]
			out[mg.Namespace+"/"+mg.Name] = deviceOf(mg)
		}
		if token = list.GetContinue(); token == "" {
			return out, nil
		}
	}
}

// setConfig returns the configuration of a set that only reads.
func (l OrphanLister) setConfig(ctx context.Context, ref connection.Ref, pc config) (servers.Config, error) {
	secrets, _, err := readSecrets(ctx, l.Reader, l.Network.Environment.SecretNames(pc.GetSpec(), ref.Namespace))
	if err != nil {
		return servers.Config{}, fmt.Errorf("cannot use %s: %w", ref, err)
	}
	l.Network.Environment.AddCredentials(secrets, pc.GetSpec(), ref.Namespace)
	cfg, _ := connection.Resolve(pc.GetSpec(), ref.Namespace, secrets)
	cfg.Persist = false
	l.Network.Apply(ref, &cfg)
	return cfg, nil
}

// readOrphans reads the servers of a provider configuration once, and returns their orphans in order. A reservation in
// a database that all servers share is returned for one of them.
func readOrphans(ctx context.Context, ref connection.Ref, cfg servers.Config, exists func(string, kea.Identifier) (bool, error)) ([]Orphan, error) {
	set, err := servers.New(cfg)
	if err != nil {
		return nil, fmt.Errorf("cannot use %s: %w", ref, err)
	}
	ctx, stop := context.WithCancel(ctx)
	var running sync.WaitGroup
	running.Go(func() { set.Run(ctx) })
	defer running.Wait()
	defer stop()
	const poll = 50 * time.Millisecond
	if err := wait.PollUntilContextCancel(ctx, poll, true, func(context.Context) (bool, error) { return set.Probed(), nil }); err != nil {
		return nil, fmt.Errorf("cannot read the servers of %s: %w", ref, err)
	}
	var errs []error
	for _, st := range set.Servers() {
		if st.Err != nil {
			errs = append(errs, fmt.Errorf("cannot read server %s of %s: %w", st.Name, ref, st.Err))
		}
	}
	orphans, err := set.Mirror.Orphans(exists)
	slices.SortFunc(orphans, compareOrphans)
	var out []Orphan
	for _, o := range orphans {
		out = append(out, Orphan{Orphan: o, Config: ref})
	}
	return out, errors.Join(append(errs, err)...)
}

func compareOrphans(a, b mirror.Orphan) int {
	return cmp.Or(
		cmp.Compare(a.Resource, b.Resource), a.Device.Compare(b.Device),
		cmp.Compare(a.Store.String(), b.Store.String()), cmp.Compare(a.SubnetID, b.SubnetID),
	)
}
