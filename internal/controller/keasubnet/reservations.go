// SPDX-License-Identifier: Apache-2.0

package keasubnet

import (
	"context"
	"slices"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"

	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/controller/keasubnet/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/lifecycle/convert"
	"github.com/vitistack/provider-kea/internal/servers"
)

// waitsForReservations reports whether a resource is being deleted or narrowed.
func waitsForReservations(mg lifecycle.Resource, desired decide.Desired) bool {
	return meta.WasDeleted(mg) || desired.Narrows()
}

// reservationsOf returns [decide.Desired.Reservations] for a resource.
func reservationsOf(ctx context.Context, env lifecycle.Env, mg lifecycle.Resource, desired decide.Desired, set *servers.Set) ([]decide.Reservation, error) {
	if env.Reservations == nil {
		return nil, nil
	}
	subnet, found := lastSubnet(mg, desired, set)
	if !found {
		return nil, nil
	}
	recorded, err := env.Reservations(ctx, connection.RefOf(mg), subnet)
	if meta.WasDeleted(mg) && len(desired.Abandon) > 0 {
		// A deleted resource may wait for an abandoned server too. Its reservation still counts on the other servers.
		recorded = slices.DeleteFunc(recorded, func(r lifecycle.RecordedReservation) bool { return r.Deleted })
	}
	return convert.Each(recorded, func(r lifecycle.RecordedReservation) decide.Reservation {
		return decide.Reservation{Resource: r.Resource, Device: r.Device, Addresses: r.Addresses, Options: r.Options}
	}), err
}

// lastSubnet returns the subnet in the status. A resource that is deleted before its first observation can own a
// subnet that only the servers list.
func lastSubnet(mg lifecycle.Resource, desired decide.Desired, set *servers.Set) (kea.Subnet, bool) {
	if desired.Past.HadSubnet() || !meta.WasDeleted(mg) {
		return desired.Past.Subnet, desired.Past.HadSubnet()
	}
	for _, s := range set.All() {
		if subnet, found := decide.Find(set.Mirror.Subnets(s.Name), desired); found {
			return subnet, true
		}
	}
	return kea.Subnet{}, false
}
