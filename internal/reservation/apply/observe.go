// SPDX-License-Identifier: Apache-2.0

package apply

import (
	"context"
	"fmt"
	"net/netip"
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/mirror"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/reservation"
	"github.com/vitistack/provider-kea/internal/servers"
)

// Observation is the state of a desired reservation on a set of servers.
type Observation struct {
	reservation.Observation

	// Options are those of the subnet.
	Options kea.SubnetOptions
}

// Observe returns the state of a desired reservation according to the mirror. It sends no command. It
// returns an error if no server that may have the subnet can be used; that never means "not there".
func Observe(set *servers.Set, desired reservation.Desired) (Observation, error) {
	e := newExecutor(set, desired)
	v, err := e.viewsOrLastKnown()
	if err != nil {
		return Observation{}, err
	}
	o := Observation{Observation: reservation.Observe(v.stores, desired, e.owner)}
	e.enqueueForPlan(o.Plan, v)
	if o.State == reservation.NotAllowed {
		return o, nil
	}
	e.forgetRefusals(o.State, v.stores)
	standing := o.Servers
	o.Servers = nil
	for _, s := range v.servers {
		for _, sp := range standing {
			if sp.Name != s.Name {
				continue
			}
			o.Servers = append(o.Servers, sp)
			if sp.SubnetID != 0 && !sp.Unavailable {
				s.AwaitLease(mirror.Key{SubnetID: sp.SubnetID, ID: desired.Device}, o.State == reservation.AwaitingLease)
			}
		}
		if slices.Contains(v.unread, s.Name) {
			o.Servers = append(o.Servers, reservation.ServerPlan{Name: s.Name, State: reservation.Unknown, Message: v.errs[s.Name].Error()})
		}
	}
	for _, v := range v.stores {
		if v.Primary && v.SubnetFound {
			options, _ := e.mirror.SubnetOptions(v.Server, v.Subnet.ID)
			o.Options = o.Options.Or(options)
		}
	}
	return o, nil
}

// forgetRefusals drops the changes that Kea did not accept, unless they are still wanted.
func (e *executor) forgetRefusals(state reservation.State, views []reservation.View) {
	for _, v := range views {
		if v.Refusal != nil && state != reservation.Refused && state != reservation.InvalidOption {
			e.mirror.ForgetRefusal(v.Store, e.key(v))
		}
	}
}

// Refresh reads from the servers whatever Observe needs and the mirror lacks. That is a host whose
// last write had no known outcome. Where a lease is to give the address, it is also the device's
// reservation and lease: a device keeps its address for good, so Refresh must miss neither a
// reservation that was created after the last snapshot nor a newer lease. With adds, a missing
// reservation is added next, which finds an existing one (see Desired.LateInitialized); it is read
// only if something is in the way of that. Refresh sends no other command, and none for a desired
// reservation that may not use its subnet.
func Refresh(ctx context.Context, set *servers.Set, desired reservation.Desired, adds bool) error {
	e := newExecutor(set, desired)
	v, err := e.viewsOrLastKnown()
	if err != nil {
		return err
	}
	if !reservation.Allowed(v.stores, desired) {
		return nil
	}
	fromLease, adopts := reservation.AddressComesFromLease(v.stores, desired), e.adoptsAddress(v)
	err = e.onEach(v, func(s server, v reservation.View) error {
		s.AskSubnetOptions(ctx, v.Subnet.ID)
		if adds && v.Host == nil && s.PassedOverHosts() {
			// A create that begins while an unreadable host is there would make that count as the resource's.
			if err := s.readOwn(ctx, e.key(v)); err != nil {
				return err
			}
		}
		if fromLease && !adds || adopts || e.mirror.Unconfirmed(s.Name, e.key(v)) {
			if err := s.refreshHost(ctx, e.key(v)); err != nil {
				return err
			}
		}
		if fromLease && v.LeasesKnown {
			return s.RefreshLeases(ctx, desired.Device)
		}
		return nil
	})
	if err != nil || !fromLease || !adds || e.decide(e.views((*servers.Server).CheckAnswers)).State == reservation.Pending {
		return err
	}
	return e.onEach(v, func(s server, v reservation.View) error { return s.refreshHost(ctx, e.key(v)) })
}

// refreshHost asks a server for a host. One that Kea refuses to read stays as it is known.
func (s server) refreshHost(ctx context.Context, k mirror.Key) error {
	if err := s.readHostEverywhere(ctx, k); err != nil && !kea.IsUnreadable(err) {
		return fmt.Errorf("cannot tell what server %s holds for %s: %w", s.Name, k.ID, err)
	}
	return nil
}

// adoptsAddress reports whether the address comes from a reservation which is not marked as the
// owner's, and which anyone may have changed since the last snapshot.
func (e *executor) adoptsAddress(v views) bool {
	return !e.desired.Address.IsValid() && slices.ContainsFunc(v.stores, func(v reservation.View) bool {
		o, _ := ownership.OwnerOf(v.Host)
		return v.Host != nil && o != e.owner
	})
}

// Expect announces that a desired reservation will be observed soon. It reports whether the
// reservation needs the device's lease, and if so requests the lease from the servers now.
func Expect(set *servers.Set, desired reservation.Desired) bool {
	e := newExecutor(set, desired)
	v := e.views((*servers.Server).CheckUsable)
	if !reservation.Allowed(v.stores, desired) || !reservation.NeedsLease(v.stores, desired) {
		return false
	}
	_ = e.onEach(v, func(s server, v reservation.View) error {
		if v.LeasesKnown {
			s.AwaitLease(e.key(v), true)
		}
		return nil
	})
	return true
}

// ExpectedAddress returns the address that would be used for a desired reservation now, according
// to the mirror. It sends no command. The address is not valid if there is none, or something is in
// the way.
func ExpectedAddress(set *servers.Set, desired reservation.Desired) netip.Addr {
	e := newExecutor(set, desired)
	v := e.views((*servers.Server).CheckUsable)
	if v.check() != nil || e.decide(v).State != reservation.Pending {
		return netip.Addr{}
	}
	return reservation.Address(v.stores, desired)
}

// Forget drops the tombstones, normalized forms and refusals of a desired reservation that no
// resource has any longer, and calls StopWaiting.
func Forget(set *servers.Set, desired reservation.Desired) {
	e := newExecutor(set, desired)
	e.mirror.Forget(e.query(), e.owner)
	StopWaiting(set, desired)
}

// StopWaiting stops asking the servers for the lease that a desired reservation was waiting for.
func StopWaiting(set *servers.Set, desired reservation.Desired) {
	for _, s := range set.All() {
		if sub, ok := set.Mirror.Resolve(s.Name, desired.SubnetOn(s.Name)); ok {
			s.AwaitLease(mirror.Key{SubnetID: sub.ID, ID: desired.Device}, false)
		}
	}
}
