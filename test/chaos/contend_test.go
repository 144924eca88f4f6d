// SPDX-License-Identifier: Apache-2.0

package chaos

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/controller/keareservation"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
)

// contend adds a resource that names the address of a user's reservation. Each owner gets at most one
// such resource, because the test could not predict which of several gets the address later.
func (p *planner) contend(at time.Duration, owner string) {
	if r := p.fleet.reservations[owner]; r != nil && !r.contended {
		r.contended = true
		device := p.next()
		p.add(at, "contend", fmt.Sprintf("%s/vm%d", p.pick(namespaces), device), strconv.Itoa(device), owner)
	}
}

// contend implements "contend NAME DEVICE OWNER". It waits until the resource OWNER has published the
// first address in its spec, and then creates a resource that names the same address.
func (fx *fixture) contend(args []string) error {
	owner := fx.fleet.reservations[args[2]]
	if owner == nil || owner.addresses == nil {
		return nil
	}
	err := fx.try(func(ctx context.Context) error {
		r := owner.object(args[2]).(lifecycle.Resource)
		if err := fx.client.Get(ctx, client.ObjectKeyFromObject(r), r); err != nil {
			return err
		}
		if !slices.Contains(keareservation.Parse(r).Status.Addresses, addressIn(owner.family, owner.addresses[0])) {
			return errors.New("the owner has not published its address")
		}
		return nil
	})
	if err != nil {
		return err
	}
	create := fx.createReservation
	if owner.family == kea.DHCPv6 {
		create = fx.createReservation6
	}
	if err := create([]string{args[0], owner.config, args[1], strconv.Itoa(owner.addresses[0])}); err != nil {
		return err
	}
	fx.fleet.reservations[args[0]].owner = args[2]
	return nil
}

// waitsForOwner reports whether the owner still has the address that a resource names.
func (f fleet) waitsForOwner(r *reserved) bool {
	owner := f.reservations[r.owner]
	return owner != nil && slices.Contains(owner.addresses, r.addresses[0])
}

// watchOwners lists the reservation resources four times a second until ctx ends, and returns the
// first address that passed to another device while its owner still named it.
func (fx *fixture) watchOwners(ctx context.Context) (first error) {
	tick := time.NewTicker(250 * time.Millisecond)
	defer tick.Stop()
	known := owners{}
	for {
		select {
		case <-ctx.Done():
			return first
		case <-tick.C:
		}
		v4 := &v1alpha1.KeaReservationList{}
		v6 := &v1alpha1.KeaReservation6List{}
		if errors.Join(fx.client.List(ctx, v4), fx.client.List(ctx, v6)) != nil {
			continue // The API server may be unavailable.
		}
		var all []lifecycle.Resource
		for i := range v4.Items {
			all = append(all, &v4.Items[i])
		}
		for i := range v6.Items {
			all = append(all, &v6.Items[i])
		}
		first = cmp.Or(first, known.record(all))
	}
}

// owners contains the resource that last published each address.
type owners map[slot]lifecycle.Resource

// record updates the owners, and returns an error if a resource has taken another resource's address.
func (o owners) record(all []lifecycle.Resource) (err error) {
	for _, r := range all {
		for _, a := range keareservation.Parse(r).Status.Addresses {
			at := slot{r.GetProviderConfigReference().Name, a}
			if tookAddress(r, o[at], a, all) {
				err = errors.Join(err, fmt.Errorf("%s passed from %s to %s", a, nameOf(o[at]), nameOf(r)))
			}
			o[at] = r
		}
	}
	return err
}

// tookAddress reports whether r has published an address that the previous owner still specifies for
// a different device. previous may be nil, and all contains the current version of every resource.
func tookAddress(r, previous lifecycle.Resource, address netip.Addr, all []lifecycle.Resource) bool {
	if previous == nil || previous.GetUID() == r.GetUID() {
		return false
	}
	i := slices.IndexFunc(all, func(other lifecycle.Resource) bool { return other.GetUID() == previous.GetUID() })
	if i < 0 || all[i].GetDeletionTimestamp() != nil {
		return false // The previous owner was deleted.
	}
	owner := keareservation.Parse(all[i])
	return owner.Device != keareservation.Parse(r).Device && slices.Contains(owner.Addresses, address)
}

// checkClients boots the DHCPv4 devices whose resources have named the same address, and returns the
// violated check. A waiting device only asks for an offer, because a lease would occupy the pool.
func (fx *fixture) checkClients() string {
	for name, r := range fx.fleet.reservations {
		if r.owner == "" || r.family != kea.DHCPv4 {
			continue
		}
		holder := r
		address := addressOf(r.addresses[0])
		relay := fx.relays[r.config]
		if fx.fleet.waitsForOwner(r) {
			holder = fx.fleet.reservations[r.owner]
			// The error is ignored, because Kea sends no offer if the pool is full.
			if offer, _ := relay.Offer(macOf(r.id.device), address, requestTimeout); offer.Address == address {
				return fmt.Sprintf("the device of %s was offered %s, which belongs to %s", name, address, r.owner)
			}
		}
		if holder.id.by != kea.TypeHWAddress {
			continue
		}
		var got netip.Addr
		err := fx.try(func(context.Context) (err error) {
			got, err = relay.Lease(macOf(holder.id.device), address, requestTimeout)
			return err
		})
		if got != address {
			return fmt.Sprintf("device %s was acknowledged %s (%v), want %s", holder.id, got, err, address)
		}
		fx.endLease(slot{r.config, address})
	}
	return ""
}
