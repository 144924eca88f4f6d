// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/mirror"
)

// The leases of a device are needed when it waits for one, and when the address of one is reserved. One
// rule decides how they are read: few devices are looked up one by one, and for many of them all leases are read, in
// pages that everyone shares.
const (
	// freshLease is how old the known leases of a device may be when the address of one is reserved.
	freshLease = 2 * time.Second
	// lookupsPerPage is how many devices are looked up within freshLease for each page that reading all
	// leases would take.
	lookupsPerPage = 5
)

// newLookups returns a limiter of lookups, for a server whose leases are some pages.
func newLookups(pages int) *rate.Limiter {
	lookups := max(pages, 1) * lookupsPerPage
	return rate.NewLimiter(rate.Limit(float64(lookups)/freshLease.Seconds()), lookups)
}

// RefreshLeases reads the leases of a device whose address is about to be reserved, unless they have just
// been read.
func (s *Server) RefreshLeases(ctx context.Context, id kea.Identifier) error {
	// Each need counts, also one that costs nothing: as many will come next.
	few := s.lookups.Allow()
	fresh := func() bool { return s.mirror.AgeOfLeases(s.Name, id, time.Now()) < freshLease }
	if fresh() || !few && s.readAllLeases(ctx) == nil && fresh() {
		return nil
	}
	return s.readLeasesOf(ctx, id)
}

// readLeasesOf reads the leases of one device.
func (s *Server) readLeasesOf(ctx context.Context, id kea.Identifier) error {
	asked := time.Now()
	leases, err := s.Client().LeasesByHWAddress(ctx, id)
	if err != nil {
		return fmt.Errorf("cannot look up the lease of %s: %w", id, err)
	}
	s.Notify(s.mirror.PutLeasesOf(s.Name, id, leases, asked))
	return nil
}

// readAllLeases reads all leases. Concurrent callers share one read.
func (s *Server) readAllLeases(ctx context.Context) error {
	return s.once("leases", func() error {
		all, limit := mirror.NewLeaseListing(time.Now()), s.current.Load().memory
		err := s.pageLeases(ctx, func(page kea.LeasePage) error {
			all.Add(page.Leases)
			if all.Memory() > limit {
				return errTooMuch(limit)
			}
			return nil
		})
		if err == nil {
			s.Notify(s.mirror.PutLeases(s.Name, all))
		}
		return err
	})
}

// pageLeases reads all leases, page by page, until add returns an error.
func (s *Server) pageLeases(ctx context.Context, add func(kea.LeasePage) error) error {
	pages, began := 0, time.Now()
	for page, err := range s.Client().LeasePages(ctx, pageSize) {
		if err == nil {
			err = add(page)
		}
		if err != nil {
			return fmt.Errorf("cannot read leases: %w", err)
		}
		if err := pause(ctx, time.Since(began)); err != nil {
			return err
		}
		pages, began = pages+1, time.Now()
	}
	limit := newLookups(pages)
	s.lookups.SetLimit(limit.Limit())
	s.lookups.SetBurst(limit.Burst())
	return nil
}

// AwaitLease says whether a device waits for a lease. The leases of those that do are checked more often.
func (s *Server) AwaitLease(k mirror.Key, waits bool) { s.awaiting.set(k, waits) }

// awaitingLease has the devices that wait for a lease. Its methods may be called by several goroutines at
// once.
type awaitingLease struct {
	// added receives a value when there are new ones.
	added chan struct{}

	mu sync.Mutex // guards devices
	// devices says of each whether its leases have been checked since it began to wait.
	devices map[mirror.Key]bool
}

// set adds a device that waits, or removes one that does not.
func (a *awaitingLease) set(k mirror.Key, waits bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if !waits {
		delete(a.devices, k)
		return
	}
	if _, known := a.devices[k]; known {
		return
	}
	a.devices[k] = false
	select {
	case a.added <- struct{}{}:
	default:
	}
}

// take returns a copy of the devices, after which none of them is new.
func (a *awaitingLease) take() map[mirror.Key]bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	out := maps.Clone(a.devices)
	for k := range a.devices {
		a.devices[k] = true
	}
	return out
}

// state reports whether any device waits, and whether one is new.
func (a *awaitingLease) state() (some, isNew bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, checked := range a.devices {
		if !checked {
			return true, true
		}
	}
	return len(a.devices) > 0, false
}

// leaseChecks has the results of the last check for new leases.
type leaseChecks struct {
	// ended is when the last check or snapshot ended, and took how long the check took.
	ended time.Time
	took  time.Duration
	// active is when a device was last new, or leases had changed.
	active time.Time
	// changed is when the leases of each subnet with devices that wait last changed, in Kea's words; ""
	// if Kea does not say.
	changed map[uint32]string
}

// gap returns the time from the last check to the next one: a thirtieth of the snapshot interval, and up to
// a heartbeat the longer nothing has happened, the longer a check takes, and the more subnets are asked
// about. For a new device it is as short as leaves Kea most of its time.
func (c *leaseChecks) gap(interval time.Duration, isNew bool) time.Duration {
	if isNew {
		return max(minGap, 2*c.took)
	}
	const eachSubnet = 50 * time.Millisecond
	gap := max(interval/30, 4*c.took, time.Duration(len(c.changed))*eachSubnet, c.ended.Sub(c.active)/60)
	return max(minGap, min(gap, interval/ticksPerSnapshot))
}

// nextLeaseCheck returns when leases are to be checked next; false if no device waits for one.
func (s *Server) nextLeaseCheck() (time.Time, bool) {
	some, isNew := s.awaiting.state()
	if !some || s.CheckUsable() != nil || s.Lacks(kea.HookLeaseCmds) {
		return time.Time{}, false
	}
	return s.leaseChecks.ended.Add(s.leaseChecks.gap(s.interval(), isNew)), true
}

// checkLeases reads the leases of the devices that may have got one, if that is due. It returns an error
// only if Kea does not answer: the next check tries again.
func (s *Server) checkLeases(ctx context.Context) error {
	if next, ok := s.nextLeaseCheck(); !ok || time.Now().Before(next) {
		return nil
	}
	began := time.Now()
	err := s.readAwaited(ctx)
	if err != nil {
		s.leaseChecks.changed = nil // The next check reads the leases of all.
	}
	s.leaseChecks.ended, s.leaseChecks.took = time.Now(), time.Since(began)
	if !IsUnavailable(err) {
		return nil
	}
	return err
}

// readAwaited reads the leases of devices that wait for one: of those that are new, and of those in subnets
// whose leases have changed.
func (s *Server) readAwaited(ctx context.Context) error {
	devices, last := s.awaiting.take(), s.leaseChecks.changed
	changed, err := s.leasesChanged(ctx, devices)
	if err != nil {
		return err
	}
	var due []kea.Identifier
	added := 0
	for k, checked := range devices {
		if !checked {
			added++
		}
		now := changed[k.SubnetID]
		if !checked || now != last[k.SubnetID] {
			s.leaseChecks.active = time.Now()
		} else if now != "" {
			continue
		}
		due = append(due, k.ID)
	}
	s.leaseChecks.changed = changed
	// A device that has waited before counts less: it may be looked up again and again, and a lookup takes
	// Kea much less time than a page.
	if !s.lookups.AllowN(time.Now(), added+(len(due)-added)/4) {
		return s.readAllLeases(ctx)
	}
	slices.SortFunc(due, kea.Identifier.Compare) // Kea's log is easier to follow then.
	for _, id := range due {
		if err := s.readLeasesOf(ctx, id); err != nil {
			return err
		}
	}
	return nil
}

// leasesChanged returns for each subnet in which devices wait when its leases last changed; "" if Kea does
// not say, or if there are so many subnets that it is cheaper to read all leases.
func (s *Server) leasesChanged(ctx context.Context, devices map[mirror.Key]bool) (map[uint32]string, error) {
	changed := map[uint32]string{}
	for k := range devices {
		if _, ok := s.mirror.Resolve(s.Name, kea.SubnetRef{ID: k.SubnetID}); !ok {
			s.awaiting.set(k, false) // Kea no longer has the subnet.
			delete(devices, k)
			continue
		}
		changed[k.SubnetID] = ""
	}
	if len(changed) > s.lookups.Burst() {
		return changed, nil
	}
	for id := range changed {
		c, err := s.Client().LeasesChanged(ctx, id)
		if IsUnavailable(err) {
			return nil, err
		}
		changed[id] = c // "" with an error
	}
	return changed, nil
}

// once runs a function once for all callers that come with the same name meanwhile. All get its error.
func (s *Server) once(name string, do func() error) error {
	_, err, _ := s.shared.Do(name, func() (any, error) { return nil, do() })
	return err
}
