// SPDX-License-Identifier: Apache-2.0

package chaos

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strconv"
	"sync"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
)

const (
	// rangeNamespace contains all KeaReservations whose address is in an addressRange.
	rangeNamespace = "ranges"
	// rangeSize is small, so that a range is often full.
	rangeSize = 6
	maxRanges = 12
	// poolFirst is the number of the first address of the fixed subnet's pool, 10.123.210.1. The pool
	// is the first range, and the other ranges follow it.
	poolFirst = 210<<8 + 1
	// staticInPool is the number of an address that every server's configuration file reserves.
	staticInPool = poolFirst + 2
)

// An addressRange contains rangeSize addresses of the fixed subnet on the servers of a provider
// configuration.
type addressRange struct {
	config string
	first  int // an address number
}

func (r addressRange) String() string {
	return fmt.Sprintf("%s-%s", addressOf(r.first), addressOf(r.first+rangeSize-1))
}

// usable returns the numbers of the addresses that Kea's configuration file does not reserve.
func (r addressRange) usable() (out []int) {
	for n := r.first; n < r.first+rangeSize; n++ {
		if n != staticInPool {
			out = append(out, n)
		}
	}
	return out
}

func (r addressRange) contains(a netip.Addr) bool {
	return slices.ContainsFunc(r.usable(), func(n int) bool { return addressOf(n) == a })
}

// A slot is an address on the servers of a provider configuration.
type slot struct {
	config  string
	address netip.Addr
}

// A rangeLease is the lease of an address in a range.
type rangeLease struct {
	id    identity
	since time.Time
}

// freshLease is how long the provider relies on its last read of a device's leases. An allocation
// may therefore overlook a newer lease of its own device, but never the lease of the chosen address.
const freshLease = 2 * time.Second

// ledger records the leases in the ranges and the addresses that KeaReservations have published.
// The test cannot predict an allocated address, so it checks each address when it first appears.
type ledger struct {
	mu sync.Mutex // guards the fields below
	// leases contains the leases that all servers of a provider configuration have.
	leases map[slot]rangeLease
	// ended contains the leases that must be deleted. Some servers may still have them.
	ended map[slot]bool
	// published contains the address that each resource published, by namespace/name.
	published map[string]netip.Addr
}

func newLedger() *ledger {
	return &ledger{leases: map[slot]rangeLease{}, ended: map[slot]bool{}, published: map[string]netip.Addr{}}
}

// allocate implements "allocate NAME CONFIG IDENTITY FIRST". It creates a KeaReservation that asks
// for a free address in the range that begins at FIRST.
func (fx *fixture) allocate(args []string) error {
	id, first, err := parseIdentityAndNumber(args[2], args[3])
	if err != nil {
		return err
	}
	fx.fleet.reservations[args[0]] = &reserved{config: args[1], id: id, rangeFirst: first}
	r := newReservation(args[0], args[1], subnet, id, netip.Addr{})
	r.Spec.ForProvider.Allocate = &v1alpha1.Allocation{}
	if first != poolFirst {
		r.Spec.ForProvider.Allocate = &v1alpha1.Allocation{
			First: addressOf(first).String(),
			Last:  addressOf(first + rangeSize - 1).String(),
		}
	}
	return fx.createObject(r)
}

// occupy implements "occupy CONFIG IDENTITY ADDRESS". It leases an address of a range to a device.
// If a server is unavailable, the lease ends at once, because the provider may never see it.
func (fx *fixture) occupy(args []string) error {
	id, address, err := parseIdentityAndNumber(args[1], args[2])
	if err != nil {
		return err
	}
	at := slot{args[0], addressOf(address)}
	fx.onServers(kea.DHCPv4, at.config, func(ctx context.Context, s *server) {
		err = errors.Join(err, s.lease(ctx, 1, id, at.address))
	})
	if err != nil {
		fx.endLease(at)
		return nil
	}
	fx.ledger.mu.Lock()
	defer fx.ledger.mu.Unlock()
	fx.ledger.leases[at] = rangeLease{id, time.Now()}
	return nil
}

// vacate implements "vacate CONFIG ADDRESS". It ends the lease of an address of a range.
func (fx *fixture) vacate(args []string) error {
	address, err := strconv.Atoi(args[1])
	if err == nil {
		fx.endLease(slot{args[0], addressOf(address)})
	}
	return err
}

// endLease deletes a lease from the available servers. releaseEnded covers the other servers.
func (fx *fixture) endLease(at slot) {
	fx.ledger.mu.Lock()
	delete(fx.ledger.leases, at)
	fx.ledger.ended[at] = true
	fx.ledger.mu.Unlock()
	_ = fx.releaseSlot(at)
}

func (fx *fixture) releaseSlot(at slot) (err error) {
	fx.onServers(kea.DHCPv4, at.config, func(ctx context.Context, s *server) {
		err = errors.Join(err, s.release(ctx, at.address))
	})
	return err
}

// releaseEnded deletes all ended leases. await calls it repeatedly, because an HA partner can copy
// a lease back.
func (fx *fixture) releaseEnded() (err error) {
	fx.ledger.mu.Lock()
	ended := slices.Collect(maps.Keys(fx.ledger.ended))
	fx.ledger.mu.Unlock()
	for _, at := range ended {
		err = errors.Join(err, fx.releaseSlot(at))
	}
	return err
}

// clearRanges deletes all leases in the ranges, and starts a new ledger.
func (fx *fixture) clearRanges() error {
	for at := range fx.ledger.leases {
		fx.endLease(at)
	}
	err := fx.try(func(context.Context) error { return fx.releaseEnded() })
	fx.ledger = newLedger()
	return err
}

// watchRanges lists the KeaReservations of the ranges until ctx ends, and returns the first violation.
// Users may act on a wrong address even if it is corrected later.
func (fx *fixture) watchRanges(ctx context.Context) error {
	return firstViolation(ctx, func() error {
		all := &v1alpha1.KeaReservationList{}
		// The API server may be unavailable.
		if fx.client.List(ctx, all, client.InNamespace(rangeNamespace)) == nil {
			return fx.ledger.record(all.Items)
		}
		return nil
	})
}

// record adds the addresses in one list of KeaReservations to the ledger, and returns an error if an
// address has changed, belongs to two resources, or should not have been allocated.
func (l *ledger) record(all []v1alpha1.KeaReservation) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	var wrong []error
	holders := map[slot]string{}
	for i := range all {
		r := &all[i]
		name := nameOf(&all[i])
		for _, text := range []string{r.Spec.ForProvider.IPAddress, r.Status.AtProvider.IPAddress} {
			address, err := netip.ParseAddr(text)
			if err != nil {
				continue
			}
			if earlier, found := l.published[name]; found && earlier != address {
				wrong = append(wrong, fmt.Errorf("%s published %s and then %s", name, earlier, address))
			}
			l.published[name] = address
		}
		address, found := l.published[name]
		if !found || r.DeletionTimestamp != nil {
			continue
		}
		at := slot{r.Spec.ProviderConfigReference.Name, address}
		if other, found := holders[at]; found {
			wrong = append(wrong, fmt.Errorf("%s and %s both had %s", other, name, address))
		}
		holders[at] = name
		wrong = append(wrong, l.checkLeases(r, at))
	}
	return errors.Join(wrong...)
}

// checkLeases returns an error if a resource has another device's leased address, or an address
// other than the one that its own device has leased. All leases precede the allocations of a range.
func (l *ledger) checkLeases(r *v1alpha1.KeaReservation, published slot) error {
	device := externalNameOf(r.Spec.ForProvider.HWAddress, r.Spec.ForProvider.Identifier)
	for at, lease := range l.leases {
		holder := lease.id.identifier().ExternalName()
		providerKnowsLease := r.CreationTimestamp.Sub(lease.since) > freshLease
		tookOthersLease := holder != device && at == published
		ignoredOwnLease := holder == device && at != published && providerKnowsLease
		if tookOthersLease || ignoredOwnLease {
			return fmt.Errorf("%s published %s for %s while %s was leased to %s", nameOf(r), published.address, device, at.address, holder)
		}
	}
	return nil
}

// allocation returns the address that an allocating resource must have. If the resource has not
// published an address of its range, it returns the state that the resource must report instead.
func (l *ledger) allocation(f fleet, name string) (addresses []netip.Addr, state string) {
	l.mu.Lock()
	r := f.reservations[name]
	published := l.published[name]
	l.mu.Unlock()
	in := addressRange{r.config, r.rangeFirst}
	if in.contains(published) {
		return []netip.Addr{published}, ""
	}
	if a := l.available(f, in, r.id); a.IsValid() {
		return nil, fmt.Sprintf("Ready with an address in %s, where %s is available", in, a)
	}
	return nil, string(v1alpha1.ReasonNoFreeAddress)
}

// available returns an address of a range that a device can get, or the zero value.
func (l *ledger) available(f fleet, in addressRange, id identity) netip.Addr {
	l.mu.Lock()
	defer l.mu.Unlock()
	taken := map[netip.Addr]bool{}
	for name, r := range f.reservations {
		if r.config == in.config {
			taken[l.published[name]] = true
		}
	}
	for _, n := range in.usable() {
		holder, isLeased := l.leases[slot{in.config, addressOf(n)}]
		leasedToOther := isLeased && holder.id != id
		if !taken[addressOf(n)] && !leasedToOther {
			return addressOf(n)
		}
	}
	return netip.Addr{}
}
