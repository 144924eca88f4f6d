// SPDX-License-Identifier: Apache-2.0

package providerconfig

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"

	xperrors "github.com/crossplane/crossplane-runtime/v2/pkg/errors"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/predicate"

	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/controller/providerconfig/users"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/servers"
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
	usage   *users.Tracker
}

// setupOrphans adds the controller that counts orphans.
func setupOrphans(mgr ctrl.Manager, c configs, sets *connection.Sets, usage *users.Tracker) error {
	changed := &queueSource{kind: c.kind.name, delay: orphansDelay}
	usage.Listen(changed.add)
	sets.Listen(changed.addServers)
	return ctrl.NewControllerManagedBy(filledCacheManager{mgr}).
		Named(controllerName("orphans", sets, c.kind)).
		For(c.kind.newConfig(), builder.WithPredicates(predicate.GenerationChangedPredicate{})).
		WatchesRawSource(changed).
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
	isCounted := func(k lifecycle.Kind) bool { return r.usage.IsCounted(k.Info().Name) }
	kinds := r.usage.Kinds().In(family)
	// Without a cache, every resource would seem to be missing.
	awaitsCache := func(k lifecycle.Kind) bool { return !isCounted(k) && !isOptional(k) }
	if !running.Probed() || slices.ContainsFunc(kinds, awaitsCache) {
		return ctrl.Result{RequeueAfter: orphansDelay}, nil
	}
	var found Orphans
	subnetsAreCached := true
	for _, k := range kinds {
		if !isCounted(k) {
			subnetsAreCached = false
			continue
		}
		if err := found.add(ctx, ref, running, k, existsIn(ctx, r.configs, k)); err != nil {
			return ctrl.Result{}, fmt.Errorf("cannot count %ss without a %s: %w", k.Info().Object, k.Info().Name, err)
		}
	}
	r.sets.SetHeld(ref, countObjects(found.Held))
	devices := countObjects(found.Reservations)
	unread := slices.ContainsFunc(running.Servers(), func(st servers.ServerStatus) bool { return st.LastRead.IsZero() })
	next := orphansInterval
	if len(found.Held) > 0 { // A hold ends, or becomes overdue, without a change to any resource.
		next = orphansRecheck
	}
	// A server that has not been read may have the rest of the orphans that were counted before.
	devicesComplete := !unread
	subnetsComplete := !unread && subnetsAreCached && found.SubnetsErr == nil
	update := func(stored *int64, counted int64, complete bool) int64 {
		if counted > *stored {
			next = orphansRecheck
		}
		if complete || counted > *stored {
			*stored = counted
		}
		return *stored
	}
	before := pc.DeepCopyObject().(config)
	storedDevices := &pc.GetStatus().Orphans
	storedSubnets := &pc.GetStatus().OrphanSubnets
	if family == kea.DHCPv6 {
		storedDevices = &dhcp6Status(pc).Orphans
		storedSubnets = &dhcp6Status(pc).OrphanSubnets
	}
	r.sets.SetOrphans(ref, update(storedDevices, devices, devicesComplete))
	r.sets.SetOrphanSubnets(ref, update(storedSubnets, countObjects(found.Subnets), subnetsComplete))
	return ctrl.Result{RequeueAfter: next}, r.configs.patchStatus(ctx, pc, before)
}

// isOptional reports whether a kind manages subnets. Many installations do not, so such a kind must not
// hold up the orphans of reservations.
func isOptional(k lifecycle.Kind) bool { return k.Info().Object == lifecycle.Subnet }

// countObjects counts each device or prefix once for each resource, however many servers have it.
func countObjects(orphans []Orphan) int64 {
	type object struct {
		kind, resource string
		device         kea.Identifier
		subnet         kea.SubnetRef
	}
	objects := map[object]struct{}{}
	for _, o := range orphans {
		objects[object{o.Kind.Name, o.Resource, o.Device, o.Subnet}] = struct{}{}
	}
	return int64(len(objects))
}

// existsIn returns a lifecycle.Exists that gets each resource of a kind. The resource's provider
// configuration does not matter, because several can connect to one Kea.
func existsIn(ctx context.Context, reader client.Reader, k lifecycle.Kind) lifecycle.Exists {
	mg := k.Info().New() // It is reused, because there may be 50,000 calls.
	return func(resource string, marked lifecycle.Object) (bool, error) {
		namespace, name, _ := strings.Cut(resource, "/")
		if namespace == "" || name == "" || strings.Contains(name, "/") {
			return false, nil // The API client would return an error for such a name.
		}
		reflect.ValueOf(mg).Elem().SetZero()
		err := reader.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, mg, client.UnsafeDisableDeepCopy)
		if client.IgnoreNotFound(err) != nil {
			return false, fmt.Errorf("cannot get %s %s: %w", k.Info().Name, resource, err)
		}
		return err == nil && k.Describe(mg).Matches(marked), nil
	}
}

// An Orphan is an orphaned object on a server of a provider configuration.
type Orphan struct {
	lifecycle.Orphan

	Config connection.Ref
	// Kind is the kind of the missing resource.
	Kind *lifecycle.Info
	// Reservations and Leases count a subnet's reservations and active leases on the server.
	Reservations, Leases int
}

// Orphans contains the orphans of all kinds.
type Orphans struct {
	Reservations, Subnets []Orphan
	// Held contains the objects that the provider will release. They are not orphans.
	Held []Orphan
	// SubnetsErr explains why Subnets is incomplete although the servers could be read.
	SubnetsErr error
}

// add appends the orphans of one kind on the servers of a provider configuration, in order.
func (out *Orphans) add(ctx context.Context, ref connection.Ref, set *servers.Set, k lifecycle.Kind, exists lifecycle.Exists) error {
	found, err := k.Orphans(ctx, set, exists)
	slices.SortStableFunc(found, compareOrphans)
	now := time.Now()
	for _, f := range found {
		switch o := (Orphan{Orphan: f, Config: ref, Kind: k.Info()}); {
		case o.IsHeld(now):
			out.Held = append(out.Held, o)
		case o.IsSubnet():
			content := set.Mirror.Content(o.Store.Server, o.SubnetID, now)
			o.Reservations = len(content.Hosts)
			o.Leases = len(content.Leases)
			out.Subnets = append(out.Subnets, o)
		default:
			out.Reservations = append(out.Reservations, o)
		}
	}
	if isOptional(k) {
		out.SubnetsErr = errors.Join(out.SubnetsErr, err)
		err = nil
	}
	return err
}

// compareOrphans orders subnets by prefix, and reservations by resource.
func compareOrphans(a, b lifecycle.Orphan) int {
	if a.IsSubnet() {
		return a.Subnet.Prefix.Compare(b.Subnet.Prefix)
	}
	return cmp.Or(
		cmp.Compare(a.Resource, b.Resource), a.Device.Compare(b.Device),
		cmp.Compare(a.Store.String(), b.Store.String()), cmp.Compare(a.SubnetID, b.SubnetID),
	)
}
