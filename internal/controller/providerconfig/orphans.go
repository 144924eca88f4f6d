// SPDX-License-Identifier: Apache-2.0

package providerconfig

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"reflect"
	"slices"
	"strings"
	"sync"
	"time"

	xperrors "github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	"github.com/crossplane/crossplane-runtime/v2/pkg/resource"
	kerrors "k8s.io/apimachinery/pkg/api/errors"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/controller/convert"
	subnetapply "github.com/vitistack/provider-kea/internal/controller/keasubnet/apply"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/servers"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
	"github.com/vitistack/provider-kea/internal/servers/snapshot"
)

const (
	// orphansDelay batches changes into one count, which walks over all hosts. It also gives objects
	// that are being created or deleted time to settle.
	orphansDelay = 10 * time.Second
	// orphansInterval is how often orphans are counted without a change. No event announces the
	// deletion of a resource that was not a user, or that used another configuration of the servers.
	orphansInterval = 10 * time.Minute
	// orphansRecheck is when a count that has grown is repeated. Another configuration of the same
	// servers may have deleted the reservations, which only the next snapshot shows.
	orphansRecheck = time.Minute
)

// orphansReconciler counts the reservations and subnets whose ownership marker names a resource that
// does not exist. It changes nothing in Kea. It may run for several provider configurations at once.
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
		Named(controllerName("orphans", sets, c.kind)).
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
		r.sets.ForgetOrphans(ref)
		return ctrl.Result{}, nil
	}
	running, ok := r.sets.Running(ref)
	if !ok || connection.SpecOf(r.sets.Family(), pc.GetSpec()) == nil {
		// Another process may serve the configuration now. Otherwise, the set enqueues it when it starts.
		r.sets.ForgetOrphans(ref)
		return ctrl.Result{RequeueAfter: orphansInterval}, nil
	}
	family := r.sets.Family()
	kind := reservationKinds[family]
	if !r.usage.IsCounted(kind.name) || !running.Probed() { // Without a cache, every resource would seem to be missing.
		return ctrl.Result{RequeueAfter: orphansDelay}, nil
	}
	orphans, err := running.Mirror.Orphans(kind.exists(ctx, r.configs))
	if err != nil {
		return ctrl.Result{}, fmt.Errorf("cannot count reservations without a %s: %w", kind.name, err)
	}
	orphans, held := mirror.SplitHeld(orphans, time.Now())
	r.sets.SetHeld(ref, countDevices(held))
	devices := countDevices(orphans)
	unread := slices.ContainsFunc(running.Servers(), func(st servers.ServerStatus) bool { return st.LastRead.IsZero() })
	next := orphansInterval
	if len(held) > 0 { // A hold ends, or becomes overdue, without a change to any resource.
		next = orphansRecheck
	}
	// A server that has not been read may have the rest of the orphans that were counted before.
	update := func(stored *int64, counted int64, complete bool) int64 {
		if counted > *stored {
			next = orphansRecheck
		}
		if complete && !unread || counted > *stored {
			*stored = counted
		}
		return *stored
	}
	before := pc.DeepCopyObject().(config)
	if family == kea.DHCPv6 {
		r.sets.SetOrphans(ref, update(&dhcp6Status(pc).Orphans, devices, true))
	} else {
		subnets, complete := r.countSubnets(ctx, running)
		r.sets.SetOrphans(ref, update(&pc.GetStatus().Orphans, devices, true))
		connection.SetOrphanSubnets(ref, update(&pc.GetStatus().OrphanSubnets, subnets, complete))
	}
	return ctrl.Result{RequeueAfter: next}, r.configs.patchStatus(ctx, pc, before)
}

// countSubnets returns the number of orphaned prefixes, and whether all subnets could be checked. An
// incomplete count is not an error, because KeaSubnets are optional and must not hold up the count
// of reservations.
func (r *orphansReconciler) countSubnets(ctx context.Context, set *servers.Set) (n int64, complete bool) {
	if !r.usage.IsCounted(v1alpha1.KeaSubnetKind) {
		return 0, false
	}
	orphans, err := subnetapply.Orphans(ctx, set, subnetExists(ctx, r.configs))
	prefixes := map[netip.Prefix]bool{}
	for _, o := range orphans {
		prefixes[o.Prefix] = true
	}
	return int64(len(prefixes)), err == nil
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

// getMarked reads the resource that a marker names as "namespace/name", and reports whether it exists.
func getMarked(ctx context.Context, reader client.Reader, kind, resource string, into client.Object) (bool, error) {
	namespace, name, _ := strings.Cut(resource, "/")
	if namespace == "" || name == "" || strings.Contains(name, "/") {
		return false, nil // The API client would return an error for such a name.
	}
	err := reader.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, into, client.UnsafeDisableDeepCopy)
	if err != nil && !kerrors.IsNotFound(err) {
		return false, fmt.Errorf("cannot get %s %s: %w", kind, resource, err)
	}
	return err == nil, nil
}

// reservationKind is the kind that owns the reservations of one DHCP version.
type reservationKind struct {
	name    string
	new     func() resource.Managed
	newList func() resource.ManagedList
}

var reservationKinds = map[kea.Family]reservationKind{
	kea.DHCPv4: {
		name:    v1alpha1.KeaReservationKind,
		new:     func() resource.Managed { return &v1alpha1.KeaReservation{} },
		newList: func() resource.ManagedList { return &v1alpha1.KeaReservationList{} },
	},
	kea.DHCPv6: {
		name:    v1alpha1.KeaReservation6Kind,
		new:     func() resource.Managed { return &v1alpha1.KeaReservation6{} },
		newList: func() resource.ManagedList { return &v1alpha1.KeaReservation6List{} },
	},
}

// existsFunc reports whether the resource that a marker names exists and names a device.
type existsFunc = func(resource string, device kea.Identifier) (bool, error)

// exists returns an existsFunc that gets each resource. The resource's provider configuration does
// not matter, because several can connect to one Kea.
func (k reservationKind) exists(ctx context.Context, reader client.Reader) existsFunc {
	mg := k.new() // It is reused, because there may be 50,000 calls.
	return func(resource string, id kea.Identifier) (bool, error) {
		reflect.ValueOf(mg).Elem().SetZero()
		found, err := getMarked(ctx, reader, k.name, resource, mg)
		return found && deviceOf(mg) == id, err
	}
}

// listed returns an existsFunc that needs no request for the resources that exist now. Call it
// before reading Kea. A resource that is deleted in between is then still listed, and its
// reservation is not mistaken for an orphan.
func (k reservationKind) listed(ctx context.Context, reader client.Reader) (existsFunc, error) {
	const page = 500
	devices := map[string]kea.Identifier{}
	for token := ""; ; {
		list := k.newList()
		if err := reader.List(ctx, list, client.Limit(page), client.Continue(token)); err != nil {
			return nil, fmt.Errorf("cannot list %ss: %w", k.name, err)
		}
		for _, mg := range list.GetItems() {
			devices[mg.GetNamespace()+"/"+mg.GetName()] = deviceOf(mg)
		}
		if token = list.GetContinue(); token == "" {
			break
		}
	}
	existsNow := k.exists(ctx, reader)
	return func(resource string, device kea.Identifier) (bool, error) {
		if devices[resource] == device {
			return true, nil
		}
		return existsNow(resource, device)
	}, nil
}

// subnetExists is reservationKind.exists for KeaSubnets. The prefixes only have to overlap, because Kea
// may still have a subnet as it was before it was widened.
func subnetExists(ctx context.Context, reader client.Reader) func(resource string, prefix netip.Prefix) (bool, error) {
	return func(resource string, prefix netip.Prefix) (bool, error) {
		mg := &v1alpha1.KeaSubnet{}
		found, err := getMarked(ctx, reader, v1alpha1.KeaSubnetKind, resource, mg)
		wanted, _ := netip.ParsePrefix(mg.Spec.ForProvider.Subnet)
		return found && wanted.Overlaps(prefix), err
	}
}

// deviceOf returns the device of a reservation resource, or the zero value if it is invalid.
func deviceOf(mg resource.Managed) kea.Identifier {
	id, _ := convert.DeviceOf(mg)
	return id
}

// Orphan is an orphaned reservation on a server of a provider configuration.
type Orphan struct {
	mirror.Orphan

	Config connection.Ref
	// Kind is the kind of the missing resource: KeaReservation or KeaReservation6.
	Kind string
}

// OrphanSubnet is an orphaned subnet on a server of a provider configuration.
type OrphanSubnet struct {
	subnetapply.Orphan

	Config connection.Ref
	// Reservations and Leases count the subnet's reservations and active leases on the server.
	Reservations, Leases int
}

// Orphans contains the orphans of each kind, in order.
type Orphans struct {
	Reservations []Orphan
	// Held contains the reservations that the provider will release. They are not orphans.
	Held    []Orphan
	Subnets []OrphanSubnet
	// SubnetsErr explains why Subnets is incomplete although the servers could be read.
	SubnetsErr error
}

// OrphanLister lists orphans without a running provider, by reading the API server and the Kea servers
// itself. It changes nothing.
type OrphanLister struct {
	// Reader reads from the API server.
	Reader  client.Reader
	Network connection.Network
}

// List returns the orphans of one provider configuration, or of all if only is zero. If a server cannot
// be read, List returns the orphans of the other servers and an error.
func (l OrphanLister) List(ctx context.Context, only connection.Ref) (Orphans, error) {
	id, err := (&cluster{reader: l.Reader}).id(ctx)
	if err != nil {
		return Orphans{}, err
	}
	all, err := l.configs(ctx, only)
	if err != nil {
		return Orphans{}, err
	}
	exists, err := reservationKinds[kea.DHCPv4].listed(ctx, l.Reader)
	if err != nil {
		return Orphans{}, err
	}
	// KeaReservation6s are listed only if they matter, because the user may lack the permission.
	listed6 := sync.OnceValues(func() (existsFunc, error) {
		exists, err := reservationKinds[kea.DHCPv6].listed(ctx, l.Reader)
		if apimeta.IsNoMatchError(err) { // Without the CRD, no KeaReservation6 exists.
			return func(string, kea.Identifier) (bool, error) { return false, nil }, nil
		}
		return exists, err
	})
	var (
		out  Orphans
		errs []error
	)
	for _, ref := range slices.SortedFunc(maps.Keys(all), func(a, b connection.Ref) int { return cmp.Compare(a.Key(), b.Key()) }) {
		t := storedTarget(ref, all[ref], l.Network)
		if err := resolveSecrets(ctx, l.Reader, t, id); err != nil {
			errs = append(errs, err)
			continue
		}
		errs = append(errs, out.read(ctx, t, exists, subnetExists(ctx, l.Reader)))
		if t.DHCP6 != nil {
			exists6, err := listed6()
			if err == nil {
				err = out.read(ctx, t.DHCP6, exists6, nil)
			}
			errs = append(errs, err)
		}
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
		return nil, errConfigNotFound(only)
	}
	return out, nil
}

// read reads the servers of a provider configuration once, and appends their orphans. A reservation in
// a shared database is listed for one of the servers.
func (out *Orphans) read(ctx context.Context, t *connection.Target,
	reservationExists existsFunc, subnetExists func(string, netip.Prefix) (bool, error),
) error {
	ref := t.Ref
	t.Servers.ConfigurationLimit = snapshot.RoutineConfigurationLimit // Orphans are not worth a longer pause of DHCP.
	set, err := t.Read(ctx, nil)
	if err != nil {
		return err
	}
	defer set.Close()
	var errs []error
	server := "server"
	if t.Family == kea.DHCPv6 {
		server = "kea-dhcp6 server"
	}
	for _, st := range set.Servers() {
		if st.Err != nil {
			errs = append(errs, fmt.Errorf("cannot read %s %s of %s: %w", server, st.Name, ref, st.Err))
		}
	}
	orphans, err := set.Mirror.Orphans(reservationExists)
	slices.SortFunc(orphans, compareOrphans)
	orphans, held := mirror.SplitHeld(orphans, time.Now())
	for _, o := range held {
		out.Held = append(out.Held, Orphan{Orphan: o, Config: ref, Kind: reservationKinds[t.Family].name})
	}
	for _, o := range orphans {
		out.Reservations = append(out.Reservations, Orphan{Orphan: o, Config: ref, Kind: reservationKinds[t.Family].name})
	}
	if t.Family == kea.DHCPv6 { // The provider manages no IPv6 subnets.
		return errors.Join(append(errs, err)...)
	}
	subnets, subnetsErr := subnetapply.Orphans(ctx, set, subnetExists)
	slices.SortStableFunc(subnets, func(a, b subnetapply.Orphan) int { return a.Prefix.Compare(b.Prefix) })
	for _, o := range subnets {
		content := set.Mirror.Content(o.Server, o.ID, time.Now())
		out.Subnets = append(out.Subnets, OrphanSubnet{Orphan: o, Config: ref, Reservations: len(content.Hosts), Leases: len(content.Leases)})
	}
	out.SubnetsErr = errors.Join(out.SubnetsErr, subnetsErr)
	return errors.Join(append(errs, err)...)
}

func compareOrphans(a, b mirror.Orphan) int {
	return cmp.Or(
		cmp.Compare(a.Resource, b.Resource), a.Device.Compare(b.Device),
		cmp.Compare(a.Store.String(), b.Store.String()), cmp.Compare(a.SubnetID, b.SubnetID),
	)
}
