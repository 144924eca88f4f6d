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

// A device's leases are needed while it waits for a lease, and when its leased address is reserved.
// In both cases a few devices are looked up individually. For many devices, all leases are read in
// pages, and all callers share that read.
const (
	// freshLease is the maximum age of a device's known leases when its leased address is reserved.
	freshLease = 2 * time.Second
	// lookupsPerPage is the number of individual lookups allowed within freshLease, for each page
	// that reading all leases would take.
	lookupsPerPage = 5
)

// newLookups returns the limiter of lookups for a server with the given number of lease pages.
func newLookups(pages int) *rate.Limiter {
	lookups := max(pages, 1) * lookupsPerPage
	return rate.NewLimiter(rate.Limit(float64(lookups)/freshLease.Seconds()), lookups)
}

// RefreshLeases reads the leases of a device whose address is about to be reserved, unless they
// were read recently.
func (s *Server) RefreshLeases(ctx context.Context, id kea.Identifier) error {
	if s.set.readOnce {
		return nil // Nothing is reserved, so the leases of the snapshot are recent enough.
	}
	// Count every request, even if the leases are fresh: the rate predicts the requests that
	// follow.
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

// pageLeases passes every page of leases to add, and stops at the first error.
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

// AwaitLease records whether a device waits for a lease. The leases of waiting devices are checked
// between snapshots.
func (s *Server) AwaitLease(k mirror.Key, waits bool) { s.awaiting.set(k, waits) }

// awaitingLease contains the devices that wait for a lease. It is safe for concurrent use.
type awaitingLease struct {
	// added receives a value when a device starts to wait.
	added chan struct{}

	mu sync.Mutex // guards devices
	// devices records for each device whether its leases were checked since it started to wait.
	devices map[mirror.Key]bool
}

// set adds a device if it waits, and removes it otherwise.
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

// take returns a copy of the devices, and marks all of them as checked.
func (a *awaitingLease) take() map[mirror.Key]bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	out := maps.Clone(a.devices)
	for k := range a.devices {
		a.devices[k] = true
	}
	return out
}

// state reports whether any device waits, and whether any has not been checked yet.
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

// leaseChecks contains the results of the latest check for new leases.
type leaseChecks struct {
	// ended is when the latest check or snapshot ended, and took is the duration of that check.
	ended time.Time
	took  time.Duration
	// active is when a check last found a new device or changed leases.
	active time.Time
	// changed contains the result of LeasesChanged for each subnet with waiting devices.
	changed map[uint32]string
}

// gap returns the time between two checks. The minimum is the snapshot interval divided by 30 (1s
// by default). It grows up to the heartbeat interval with the idle time, the duration of a check
// and the number of subnets. For a new device, the gap is twice the duration of a check, which
// leaves Kea most of its time.
func (c *leaseChecks) gap(interval time.Duration, isNew bool) time.Duration {
	if isNew {
		return max(minGap, 2*c.took)
	}
	const eachSubnet = 50 * time.Millisecond
	gap := max(interval/30, 4*c.took, time.Duration(len(c.changed))*eachSubnet, c.ended.Sub(c.active)/60)
	return max(minGap, min(gap, interval/ticksPerSnapshot))
}

// nextLeaseCheck returns when the next check is due, and false if no check is needed.
func (s *Server) nextLeaseCheck() (time.Time, bool) {
	some, isNew := s.awaiting.state()
	if !some || s.CheckUsable() != nil || s.Lacks(kea.HookLeaseCmds) {
		return time.Time{}, false
	}
	return s.leaseChecks.ended.Add(s.leaseChecks.gap(s.interval(), isNew)), true
}

// checkLeases reads the leases of waiting devices if a check is due. It returns an error only if
// Kea does not answer. After any error, the next check tries again.
func (s *Server) checkLeases(ctx context.Context) error {
	if next, ok := s.nextLeaseCheck(); !ok || time.Now().Before(next) {
		return nil
	}
	began := time.Now()
	err := s.readAwaited(ctx)
	if err != nil {
		s.leaseChecks.changed = nil // The next check reads the leases of all waiting devices.
	}
	s.leaseChecks.ended, s.leaseChecks.took = time.Now(), time.Since(began)
	if !IsUnavailable(err) {
		return nil
	}
	return err
}

// readAwaited reads the leases of the waiting devices that are new, or whose subnet's leases have
// changed.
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
	// A device that was checked before counts a quarter. Such devices may be looked up repeatedly,
	// and a lookup takes Kea much less time than a page.
	if !s.lookups.AllowN(time.Now(), added+(len(due)-added)/4) {
		return s.readAllLeases(ctx)
	}
	slices.SortFunc(due, kea.Identifier.Compare) // A fixed order makes Kea's log easier to follow.
	for _, id := range due {
		if err := s.readLeasesOf(ctx, id); err != nil {
			return err
		}
	}
	return nil
}

// leasesChanged returns the result of LeasesChanged for each subnet with waiting devices. A value
// is "" if Kea does not report it, or if there are so many subnets that reading all leases is
// cheaper.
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
		changed[id] = c // It is "" after an error.
	}
	return changed, nil
}

// once runs do once for all concurrent callers with the same name. All of them get its error.
func (s *Server) once(name string, do func() error) error {
	_, err, _ := s.shared.Do(name, func() (any, error) { return nil, do() })
	return err
}
