// SPDX-License-Identifier: Apache-2.0

package providerconfig

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kube"
	"github.com/vitistack/provider-kea/internal/lifecycle"
)

// OrphanLister lists orphans without a running provider, by reading the API server and the Kea servers
// itself. It changes nothing.
type OrphanLister struct {
	Kube    client.Client
	Network connection.DialSettings
	Kinds   lifecycle.Kinds
}

// Targets returns one provider configuration, or all if only is zero.
func (l OrphanLister) Targets(ctx context.Context, only connection.Ref) (out []*connection.CommandTarget, _ error) {
	all, err := l.configs(ctx, only)
	for _, ref := range slices.SortedFunc(maps.Keys(all), func(a, b connection.Ref) int { return cmp.Compare(a.Key(), b.Key()) }) {
		out = append(out, storedTarget(ref, all[ref], l.Network))
	}
	return out, err
}

// A Resolver gives a target its credentials, like ResolveTarget.
type Resolver func(context.Context, client.Client, *connection.CommandTarget) error

// List returns the orphans of some targets. If a server cannot be read, List returns the orphans of the other
// servers and an error.
func (l OrphanLister) List(ctx context.Context, targets []*connection.CommandTarget, resolve Resolver) (Orphans, error) {
	// A kind is listed only if its family has servers, because the user may lack the permission.
	listed := map[lifecycle.Kind]func() (lifecycle.Exists, error){}
	for _, k := range l.Kinds {
		listed[k] = sync.OnceValues(func() (lifecycle.Exists, error) { return l.exists(ctx, k) })
	}
	var (
		out  Orphans
		errs []error
	)
	for _, t := range targets {
		if err := resolve(ctx, l.Kube, t); err != nil {
			errs = append(errs, err)
			continue
		}
		for _, t := range []*connection.CommandTarget{t, t.DHCP6} {
			if t != nil {
				errs = append(errs, out.read(ctx, t, l.Kinds.In(t.Family), listed))
			}
		}
	}
	return out, errors.Join(errs...)
}

// exists returns a lifecycle.Exists that needs no request for the reservations that exist now. Call it
// before reading Kea. A resource that is deleted in between is then still listed, and its reservation
// is not mistaken for an orphan.
func (l OrphanLister) exists(ctx context.Context, k lifecycle.Kind) (lifecycle.Exists, error) {
	existsNow := existsIn(ctx, l.Kube, k)
	if isOptional(k) {
		return existsNow, nil
	}
	const pageSize = 500
	devices := map[string]kea.Identifier{}
	for o, err := range kube.List(ctx, l.Kube, k.Info().NewList(), pageSize) {
		if apimeta.IsNoMatchError(err) { // Without the CRD, no resource exists.
			return func(string, lifecycle.Object) (bool, error) { return false, nil }, nil
		}
		if err != nil {
			return nil, fmt.Errorf("cannot list %ss: %w", k.Info().Name, err)
		}
		devices[lifecycle.Name(o)] = k.Describe(o.(lifecycle.Resource)).Device
	}
	return func(resource string, marked lifecycle.Object) (bool, error) {
		if devices[resource] == marked.Device {
			return true, nil
		}
		return existsNow(resource, marked)
	}, nil
}

// configs returns one provider configuration, or all if only is zero.
func (l OrphanLister) configs(ctx context.Context, only connection.Ref) (map[connection.Ref]config, error) {
	wantsAll := only == (connection.Ref{})
	out := map[connection.Ref]config{}
	for _, k := range []kind{namespaced, clusterWide} {
		list := k.newList()
		if err := l.Kube.List(ctx, list); err != nil {
			return nil, fmt.Errorf("cannot list provider configurations: %w", err)
		}
		_ = apimeta.EachListItem(list, func(o runtime.Object) error { // The function returns no error.
			pc := o.(config)
			ref := connection.Ref{Kind: k.name, Namespace: pc.GetNamespace(), Name: pc.GetName()}
			if wantsAll || ref == only {
				out[ref] = pc
			}
			return nil
		})
	}
	_, hasDefault := out[connection.DefaultRef]
	needsDefault := wantsAll && len(l.Network.Environment.URLs) > 0
	if needsDefault && !hasDefault {
		return nil, fmt.Errorf("cannot find %s for the servers in the KEA_* variables: start the provider once, which creates it", connection.DefaultRef)
	}
	if len(out) == 0 && !wantsAll {
		return nil, fmt.Errorf("cannot find %s: %s", only, listConfigs)
	}
	return out, nil
}

// read reads the servers of a provider configuration once, and appends their orphans. A reservation in
// a shared database is listed for one of the servers.
func (out *Orphans) read(ctx context.Context, t *connection.CommandTarget, kinds lifecycle.Kinds, listed map[lifecycle.Kind]func() (lifecycle.Exists, error)) error {
	for _, k := range kinds {
		if _, err := listed[k](); err != nil {
			return err
		}
	}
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
			errs = append(errs, fmt.Errorf("cannot read %s %s of %s: %w", server, st.Name, t.Ref, connection.ErrorWithURL(st)))
		}
	}
	for _, k := range kinds {
		exists, _ := listed[k]()
		errs = append(errs, out.add(ctx, t.Ref, set, k, exists))
	}
	return errors.Join(errs...)
}
