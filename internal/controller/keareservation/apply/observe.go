// SPDX-License-Identifier: Apache-2.0

package apply

import (
	"context"
	"fmt"
	"net/netip"
	"slices"

	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/servers"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// Observation is the state of a desired reservation on a set of servers.
type Observation struct {
	decide.Observation

	// Options are those of the subnet.
	Options kea.SubnetOptions
	// Releases means that Apply has to release a held reservation, even if the plan has no steps.
	Releases bool
	// LeaseCommand is used in messages about leases.
	LeaseCommand kea.LeaseCommand
}

// Observe returns the state of a desired reservation according to the mirror, without sending a
// command. It returns an error if all servers that may have the subnet are unavailable. That error
// never means that the reservation is missing.
func Observe(set *servers.Set, desired decide.Desired) (Observation, error) {
	e := newExecutor(set, desired)
	v, err := e.viewsOrLastKnown()
	if err != nil {
		return Observation{}, err
	}
	e.setOffer(v)
	early := e.earlyReleases(v)
	o := Observation{
		Observation:  decide.Observe(decide.WithoutHosts(v.stores, early), e.desired, e.owner),
		Releases:     len(early) > 0,
		LeaseCommand: set.LeaseCommand,
	}
	e.enqueueForPlan(o.Plan, v)
	if o.State == decide.NotAllowed {
		return o, nil
	}
	e.forgetRefusals(o.State, v.stores)
	serverPlans := o.Servers
	o.Servers = nil
	for _, s := range v.servers {
		for _, sp := range serverPlans {
			if sp.Name != s.Name {
				continue
			}
			o.Servers = append(o.Servers, sp)
			if sp.SubnetID != 0 && !sp.Unavailable {
				key := mirror.Key{SubnetID: sp.SubnetID, ID: desired.Device}
				if o.State.LacksLease() && !o.Anonymous {
					s.AddLeaseWaiter(key)
				} else {
					s.RemoveLeaseWaiter(key)
				}
			}
		}
		if slices.Contains(v.unread, s.Name) {
			o.Servers = append(o.Servers, decide.ServerPlan{Name: s.Name, State: decide.Unknown, Message: v.errs[s.Name].Error()})
		}
	}
	if o.State == decide.AwaitingLease && !o.Releases { // This follows AddLeaseWaiter, so that no change of the pools is missed.
		full := func(name string, subnetID uint32) []kea.Pool {
			i := slices.IndexFunc(v.servers, func(s *servers.Server) bool { return s.Name == name })
			return v.servers[i].FullPools(subnetID)
		}
		if message := decide.PoolsExhausted(v.stores, desired, full); message != "" {
			o.State = decide.NoLeaseToPin
			o.Message = message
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

// forgetRefusals drops the recorded refusals once the desired state is no longer refused.
func (e *executor) forgetRefusals(state decide.State, views []decide.View) {
	for _, v := range views {
		if v.Refusal != nil && state != decide.Refused && state != decide.InvalidOption {
			e.mirror.ForgetRefusal(v.Store, e.key(v))
		}
	}
}

// Refresh reads the data that Observe needs and the mirror lacks: a host whose last write has an
// unknown outcome, and, if a lease is to supply the address, the device's reservation and lease.
// The device keeps its address permanently, so Refresh must not miss a newer lease or a reservation
// that was created after the last snapshot. adds means that the caller adds a missing reservation
// next. That add detects an existing reservation (see Desired.LateInitialized), so Refresh then
// reads the reservation only if something blocks the add. Refresh sends no command for a resource
// that may not use its subnet.
//
// Refresh also reads the pools for an allocation, and the other holders of a tentative address.
func Refresh(ctx context.Context, set *servers.Set, desired decide.Desired, adds bool) error {
	isDryRun := set.DryRun != nil // A dry run has just taken its snapshot.
	if isDryRun && desired.Allocation == nil {
		return nil
	}
	e := newExecutor(set, desired)
	v, err := e.viewsOrLastKnown()
	if err != nil || !decide.Allowed(v.stores, desired) {
		return err
	}
	if e.allocates(v) {
		err = e.askLayouts(ctx, v)
	}
	if err != nil || isDryRun {
		return err
	}
	unconfirmed := slices.ContainsFunc(v.stores, func(v decide.View) bool { return e.mirror.Unconfirmed(v.Server, e.key(v)) })
	inherited := decide.InheritedAddress(v.stores, desired)
	if adds && inherited.IsValid() && e.decide(v).State == decide.Pending {
		// A global reservation does not keep Kea from leasing its address to another device.
		if _, err := e.readLeaseOfAddress(ctx, v, inherited); err != nil {
			return err
		}
	}
	if err := e.refresh(ctx, v, adds); err != nil {
		return err
	}
	if unconfirmed || len(decide.TentativeAddresses(v.stores, desired, e.owner)) > 0 {
		_, err = e.confirm(ctx)
	}
	return err
}

// RefreshHost reads the device's reservation from every server into the mirror, which does not notice a reload of Kea
// at once. It sends no command for a resource that may not use its subnet.
func RefreshHost(ctx context.Context, set *servers.Set, desired decide.Desired) error {
	if set.DryRun != nil {
		return nil // A dry run has just taken its snapshot.
	}
	e := newExecutor(set, desired)
	v, err := e.viewsOrLastKnown()
	if err != nil || !decide.Allowed(v.stores, desired) {
		return err
	}
	return e.onEach(v, func(s server, v decide.View) error { return s.refreshHost(ctx, e.key(v)) })
}

// refresh reads the device's reservation and lease for Refresh.
func (e *executor) refresh(ctx context.Context, v views, adds bool) error {
	desired := e.desired
	fromLease := decide.AddressComesFromLease(v.stores, desired)
	// An add detects an existing reservation, so the host is then read only if something blocks the add.
	readsHostFirst := fromLease && !adds
	readsHostIfBlocked := fromLease && adds
	adopts := e.adoptsAddress(v)
	err := e.onEach(v, func(s server, v decide.View) error {
		if desired.Family == kea.DHCPv4 { // Only a KeaReservation reports the subnet's options.
			s.AskSubnetOptions(ctx, v.Subnet.ID)
		}
		if adds && v.Host == nil && s.PassedOverHosts() {
			// An unreadable host would count as the resource's own once a create has started.
			if err := s.readOwn(ctx, s.stores(), e.key(v)); err != nil {
				return err
			}
		}
		if readsHostFirst || adopts || e.mirror.Unconfirmed(s.Name, e.key(v)) {
			if err := s.refreshHost(ctx, e.key(v)); err != nil {
				return err
			}
		}
		if fromLease && v.Settings.LeasesKnown {
			return s.RefreshLeases(ctx, desired.Device)
		}
		return nil
	})
	if err != nil {
		return err
	}
	if !readsHostIfBlocked || e.currentPlan().State == decide.Pending {
		return nil
	}
	return e.onEach(v, func(s server, v decide.View) error { return s.refreshHost(ctx, e.key(v)) })
}

// refreshHost reads a host from a server. If Kea cannot read the host, the mirror keeps its last
// known content.
func (s server) refreshHost(ctx context.Context, k mirror.Key) error {
	if err := s.readHostEverywhere(ctx, k); err != nil && !kea.IsUnreadable(err) {
		return fmt.Errorf("cannot read the reservation on server %s for %s: %w", s.Name, k.ID, err)
	}
	return nil
}

// adoptsAddress reports whether the address comes from a reservation that the resource does not own
// yet. Anyone may have changed that reservation since the last snapshot.
func (e *executor) adoptsAddress(v views) bool {
	return len(e.desired.Addresses) == 0 && slices.ContainsFunc(v.stores, func(v decide.View) bool {
		o, _ := ownership.OwnerOf(v.Host)
		return v.Host != nil && o != e.owner
	})
}

// Expect announces that a desired reservation will be observed soon. It reports whether the
// reservation needs the device's lease, and if so requests the lease from the servers now.
func Expect(set *servers.Set, desired decide.Desired) bool {
	e := newExecutor(set, desired)
	v := e.views((*servers.Server).CheckUsable)
	if !decide.Allowed(v.stores, desired) || !decide.NeedsLease(v.stores, desired) {
		return false
	}
	_ = e.onEach(v, func(s server, v decide.View) error {
		if v.Settings.LeasesKnown {
			s.AddLeaseWaiter(e.key(v))
		}
		return nil
	})
	return true
}

// ExpectedAddress returns the address that would be reserved now according to the mirror, without
// sending a command. It returns the zero Addr if there is no address or the reservation is blocked.
func ExpectedAddress(set *servers.Set, desired decide.Desired) netip.Addr {
	e := newExecutor(set, desired)
	v := e.views((*servers.Server).CheckUsable)
	if v.check() != nil || e.decide(v).State != decide.Pending {
		return netip.Addr{}
	}
	return decide.Address(v.stores, desired)
}

// Forget drops the tombstones, normalized forms and refusals of a reservation whose resource no
// longer exists, and calls StopWaiting. It enqueues the resources that wait for a free address,
// because an allocation skips the addresses that a resource names.
func Forget(set *servers.Set, desired decide.Desired) {
	e := newExecutor(set, desired)
	e.mirror.Forget(e.query(), e.owner)
	StopWaiting(set, desired)
	set.AddressesReleased(slices.Concat(desired.Addresses, desired.Past.Published)...)
}

// StopWaiting stops asking the servers for the lease that a desired reservation was waiting for.
func StopWaiting(set *servers.Set, desired decide.Desired) {
	for _, s := range set.All() {
		if sub, ok := set.Mirror.Resolve(s.Name, desired.SubnetOn(s.Name)); ok {
			s.RemoveLeaseWaiter(mirror.Key{SubnetID: sub.ID, ID: desired.Device})
		}
	}
}
