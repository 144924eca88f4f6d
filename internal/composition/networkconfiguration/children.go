// SPDX-License-Identifier: Apache-2.0

package networkconfiguration

import (
	"context"
	"fmt"
	"net/netip"
	"time"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/composition/expand"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kube/cached"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/servers"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// A childKind gives the reconciler access to either KeaReservations or KeaReservation6s. Its
// functions read only caches.
type childKind struct {
	withMAC      func(kea.Identifier) []expand.Child
	controlledBy func(*vitistack.NetworkConfiguration) []expand.Child
	// count returns the number of resources that use a provider configuration.
	count func(connection.Ref) int
	// expected is Options.ExpectedAddress.
	expected func(context.Context, expand.Child) netip.Addr

	sets  *connection.Sets
	guard *guard
}

func newChildKind[T expand.Child](all *lifecycle.Lister[T], withMAC func(kea.Identifier) []T, expected func(context.Context, T) netip.Addr, sets *connection.Sets, g *guard) *childKind {
	return &childKind{
		withMAC: func(mac kea.Identifier) []expand.Child { return expand.Children(withMAC(mac)) },
		controlledBy: func(nc *vitistack.NetworkConfiguration) []expand.Child {
			return expand.Children(all.ControlledBy(nc.Namespace, nc.UID))
		},
		count:    func(ref connection.Ref) int { return len(all.Of(ref)) },
		expected: func(ctx context.Context, r expand.Child) netip.Addr { return expected(ctx, r.(T)) },
		sets:     sets,
		guard:    g,
	}
}

// servers returns the running servers of a provider configuration, or nil.
func (k *childKind) servers(ref connection.Ref) *servers.Set {
	set, _ := k.sets.Running(ref)
	return set
}

// ipv6ByMAC indexes KeaReservation6s by the hardware address of their interface. The lister's index
// of devices does not suffice, because it has some of them under a DUID.
var ipv6ByMAC = cached.NewIndex("mac", func(r *v1alpha1.KeaReservation6) []string {
	return []string{expand.HWAddressOf(r).String()}
})

// indexLimit is the timeout for indexing KeaReservations in the manager's cache, whose CRD can be
// deleted at any time. After a timeout the controller is restarted.
const indexLimit = 2 * time.Minute

// childKinds fills the caches of the available kinds and returns them.
func (s *starter) childKinds(ctx context.Context) (map[kea.Family]*childKind, error) {
	ctx, done := context.WithTimeout(ctx, indexLimit)
	defer done()
	o := s.options
	if err := o.Reservations.Fill(ctx); err != nil {
		return nil, err
	}
	withMAC := func(mac kea.Identifier) []*v1alpha1.KeaReservation {
		return o.Reservations.With(mirror.DeviceTopic(mac))
	}
	out := map[kea.Family]*childKind{kea.DHCPv4: newChildKind(o.Reservations, withMAC, o.ExpectedAddress, o.Sets, s.guards[kea.DHCPv4])}
	if !s.hasIPv6() {
		return out, nil
	}

	if err := o.IPv6.Reservations.Fill(ctx); err != nil {
		return nil, err
	}
	if s.ipv6ByMAC == nil {
		var err error
		if s.ipv6ByMAC, err = cached.AddIndexers(ctx, s.mgr.GetCache(), &v1alpha1.KeaReservation6{}, ipv6ByMAC.Indexers()); err != nil {
			return nil, fmt.Errorf("cannot index KeaReservation6s: %w", err)
		}
	}
	store := s.ipv6ByMAC
	withMAC6 := func(mac kea.Identifier) []*v1alpha1.KeaReservation6 { return ipv6ByMAC.Find(store, mac.String()) }
	out[kea.DHCPv6] = newChildKind(o.IPv6.Reservations, withMAC6, o.IPv6.ExpectedAddress, o.IPv6.Sets, s.guards[kea.DHCPv6])
	return out, nil
}
