// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
	"github.com/vitistack/provider-kea/internal/servers/snapshot"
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

// leasePoller keeps the leases in the mirror current for the devices that need them.
type leasePoller struct {
	name     string
	settings func() *settings
	mirror   *mirror.Mirror
	source   *snapshot.Source
	monitor  *monitor
	// readOnce is set by ReadOnce, before the server is used.
	readOnce bool

	// lookups limits individual lease lookups. Beyond the limit, all leases are read in pages.
	lookups  *rate.Limiter
	awaiting awaitingLease
	// fullPools caches FullPools by subnet ID.
	fullPools sync.Map
	// checks belongs to the loop.
	checks leaseChecks
}

func newLeasePoller(name string, current func() *settings, m *mirror.Mirror, source *snapshot.Source, health *monitor) *leasePoller {
	return &leasePoller{
		name:     name,
		settings: current,
		mirror:   m,
		source:   source,
		monitor:  health,
		lookups:  newLookups(1),
		awaiting: awaitingLease{added: make(chan struct{}, 1), devices: map[mirror.Key]bool{}},
	}
}

// newLookups returns the limiter of lookups for a server with the given number of lease pages.
func newLookups(pages int) *rate.Limiter {
	lookups := max(pages, 1) * lookupsPerPage
	return rate.NewLimiter(rate.Limit(float64(lookups)/freshLease.Seconds()), lookups)
}

// RefreshLeases reads the leases of a device whose address is about to be reserved, unless they
// were read recently.
func (p *leasePoller) RefreshLeases(ctx context.Context, id kea.Identifier) error {
	if p.readOnce {
		return nil // Nothing is reserved, so the leases of the snapshot are recent enough.
	}
	// Count every request, even if the leases are fresh: the rate predicts the requests that
	// follow.
	mayLookUp := p.lookups.Allow()
	fresh := func() bool { return p.mirror.AgeOfLeases(p.name, id, time.Now()) < freshLease }
	if fresh() {
		return nil
	}
	if !mayLookUp {
		if err := p.readAllLeases(ctx); err == nil && fresh() {
			return nil
		}
	}
	return p.source.ReadLeasesOf(ctx, id)
}

// readAllLeases reads all leases.
func (p *leasePoller) readAllLeases(ctx context.Context) error {
	pages, err := p.source.ReadLeases(ctx)
	if err == nil {
		p.limitLookups(pages)
	}
	return err
}

// limitLookups adapts the limit of lookups to the number of pages that all leases take.
func (p *leasePoller) limitLookups(pages int) {
	limit := newLookups(pages)
	p.lookups.SetLimit(limit.Limit())
	p.lookups.SetBurst(limit.Burst())
}

// snapshotRead records a snapshot, which contains all leases.
func (p *leasePoller) snapshotRead(o snapshot.Outcome) {
	if o.Settings.LeasesKnown {
		p.limitLookups(o.LeasePages)
	}
	p.checks.ended = time.Now()
}

// AddLeaseWaiter records that a device waits for a lease. The leases of waiting devices are checked
// between snapshots.
func (p *leasePoller) AddLeaseWaiter(k mirror.Key) { p.awaiting.add(k) }

// RemoveLeaseWaiter records that a device does not wait for a lease.
func (p *leasePoller) RemoveLeaseWaiter(k mirror.Key) { p.awaiting.remove(k) }

// AwaitingLease returns the topics of the devices that wait for a lease in a subnet.
func (p *leasePoller) AwaitingLease(subnetID uint32) (out []mirror.Topic) {
	for _, k := range p.awaiting.keys() {
		if k.SubnetID == subnetID {
			out = append(out, mirror.DeviceTopic(k.ID))
		}
	}
	return out
}

// awaitingLease contains the devices that wait for a lease. It is safe for concurrent use.
type awaitingLease struct {
	// added receives a value when a device starts to wait.
	added chan struct{}

	mu sync.Mutex // guards devices
	// devices records for each device whether its leases were checked since it started to wait.
	devices map[mirror.Key]bool
}

func (a *awaitingLease) remove(k mirror.Key) {
	a.mu.Lock()
	defer a.mu.Unlock()
	delete(a.devices, k)
}

func (a *awaitingLease) add(k mirror.Key) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if _, known := a.devices[k]; known {
		return
	}
	a.devices[k] = false
	select {
	case a.added <- struct{}{}:
	default:
	}
}

func (a *awaitingLease) keys() []mirror.Key {
	a.mu.Lock()
	defer a.mu.Unlock()
	return slices.Collect(maps.Keys(a.devices))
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
func (p *leasePoller) nextLeaseCheck() (time.Time, bool) {
	some, isNew := p.awaiting.state()
	if !some || p.monitor.CheckUsable() != nil || p.source.Lacks(kea.HookLeaseCmds) {
		return time.Time{}, false
	}
	return p.checks.ended.Add(p.checks.gap(p.settings().interval, isNew)), true
}

// checkLeases reads the leases of waiting devices if a check is due. It returns an error only if
// Kea does not answer. After any error, the next check tries again.
func (p *leasePoller) checkLeases(ctx context.Context) error {
	if next, ok := p.nextLeaseCheck(); !ok || time.Now().Before(next) {
		return nil
	}
	began := time.Now()
	err := p.readAwaited(ctx)
	if err != nil {
		p.checks.changed = nil // The next check reads the leases of all waiting devices.
	}
	p.checks.ended = time.Now()
	p.checks.took = time.Since(began)
	if !IsUnavailable(err) {
		return nil
	}
	return err
}

// readAwaited reads the leases of the waiting devices that are new, or whose subnet's leases have
// changed.
func (p *leasePoller) readAwaited(ctx context.Context) error {
	devices := p.awaiting.take()
	last := p.checks.changed
	changed, err := p.leasesChanged(ctx, devices)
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
			p.checks.active = time.Now()
		} else if now != "" {
			continue
		}
		due = append(due, k.ID)
	}
	p.checks.changed = changed
	// A device that was checked before counts a quarter. Such devices may be looked up repeatedly,
	// and a lookup takes Kea much less time than a page.
	cost := added + (len(due)-added)/4
	needsAll := func(id kea.Identifier) bool { return !p.source.CanLookUpLeases(id) }
	if slices.ContainsFunc(due, needsAll) || !p.lookups.AllowN(time.Now(), cost) {
		return p.readAllLeases(ctx)
	}
	slices.SortFunc(due, kea.Identifier.Compare) // A fixed order makes Kea's log easier to follow.
	for _, id := range due {
		if err := p.source.ReadLeasesOf(ctx, id); err != nil {
			return err
		}
	}
	return nil
}

// leasesChanged returns the result of LeasesChanged for each subnet with waiting devices. A value
// is "" if Kea does not report it, or if there are so many subnets that reading all leases is
// cheaper.
func (p *leasePoller) leasesChanged(ctx context.Context, devices map[mirror.Key]bool) (map[uint32]string, error) {
	changed := map[uint32]string{}
	for k := range devices {
		if _, ok := p.mirror.Resolve(p.name, kea.SubnetRef{ID: k.SubnetID}); !ok {
			p.awaiting.remove(k) // Kea no longer has the subnet.
			delete(devices, k)
			continue
		}
		changed[k.SubnetID] = ""
	}
	if len(changed) > p.lookups.Burst() {
		return changed, nil
	}
	for id := range changed {
		c, err := p.settings().client.LeasesChanged(ctx, id)
		if IsUnavailable(err) {
			return nil, err
		}
		changed[id] = c // It is "" after an error.
	}
	return changed, nil
}
