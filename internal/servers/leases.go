// SPDX-License-Identifier: Apache-2.0

package servers

import (
	"context"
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
	// that reading all leases would take. A page takes Kea longer than that many lookups.
	lookupsPerPage = 20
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
	awaiting *leaseWaiters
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
		awaiting: newLeaseWaiters(),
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
	for _, id := range p.awaiting.in(subnetID) {
		out = append(out, mirror.DeviceTopic(id))
	}
	return out
}

// leaseChecks contains the results of the latest check for new leases.
type leaseChecks struct {
	// ended is when the latest check or snapshot ended, and took is the duration of that check.
	ended time.Time
	took  time.Duration
	// busy means that one statistic did not rule out new leases, so the check sent more commands.
	busy bool
	// granted is the result of LeasesGranted. changed contains the result of LeasesChanged for each subnet
	// with waiting devices.
	granted string
	changed map[uint32]string
}

// On a busy server, a check costs one command per subnet. With these values, the gap reaches 5s after 5 minutes, or
// with 75 subnets after 1 minute.
const (
	// commandsPerWait is the number of commands in a period as long as the devices have waited.
	commandsPerWait = 900
	// minSubnetsPerCheck is the lowest cost that counts for a check.
	minSubnetsPerCheck = 15
)

// gap returns the time between two checks. The minimum is the snapshot interval divided by 30 (1s
// by default). It grows up to the heartbeat interval with the duration of a check. On a busy server, it also grows
// while the same devices keep waiting. For a new device, the gap is twice the duration of a check, which
// leaves Kea most of its time.
func (c *leaseChecks) gap(interval time.Duration, waiters waitersState) time.Duration {
	if waiters.someUnchecked {
		return max(minGap, 2*c.took)
	}
	gap := max(interval/30, 4*c.took)
	if c.busy {
		subnets := time.Duration(max(len(c.changed), minSubnetsPerCheck))
		waited := min(c.ended.Sub(waiters.changedAt), 24*time.Hour) // The product must not overflow.
		gap = max(gap, waited*subnets/commandsPerWait)
	}
	return max(minGap, min(gap, interval/ticksPerSnapshot))
}

// nextLeaseCheck returns when the next check is due, and false if no check is needed.
func (p *leasePoller) nextLeaseCheck() (time.Time, bool) {
	waiters := p.awaiting.state()
	if waiters.empty || p.monitor.CheckUsable() != nil || p.source.Lacks(kea.HookLeaseCmds) {
		return time.Time{}, false
	}
	return p.checks.ended.Add(p.checks.gap(p.settings().interval, waiters)), true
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
		p.checks = leaseChecks{busy: true} // The next check reads the leases of all waiting devices.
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
	due := p.awaiting.takeUnchecked()
	subnets, err := p.subnetsWithNewLeases(ctx)
	if err != nil {
		return err
	}
	for _, id := range subnets {
		due = append(due, p.awaiting.in(id)...)
	}
	slices.SortFunc(due, kea.Identifier.Compare)
	due = slices.Compact(due)
	needsAll := func(id kea.Identifier) bool { return !p.source.CanLookUpLeases(id) }
	if slices.ContainsFunc(due, needsAll) || !p.lookups.AllowN(time.Now(), len(due)) {
		return p.readAllLeases(ctx)
	}
	for _, id := range due {
		if err := p.source.ReadLeasesOf(ctx, id); err != nil {
			return err
		}
	}
	return nil
}

// subnetsWithNewLeases returns the subnets in which a waiting device may have got a lease since the last check.
// For several subnets, it first asks whether Kea has granted any lease. A lease from lease4-add then waits for
// the next snapshot, unless an HA partner has granted it, whose own check finds the lease.
func (p *leasePoller) subnetsWithNewLeases(ctx context.Context) ([]uint32, error) {
	subnets := p.awaitedSubnets()
	if len(subnets) <= 1 {
		changed, err := p.changedSubnets(ctx, subnets)
		p.checks.busy = len(changed) > 0
		return changed, err
	}
	granted, err := p.settings().client.LeasesGranted(ctx)
	if IsUnavailable(err) {
		return nil, err
	}
	p.checks.busy = mayHaveChanged(p.checks.granted, granted)
	p.checks.granted = granted
	if !p.checks.busy {
		return nil, nil
	}
	return p.changedSubnets(ctx, subnets)
}

// awaitedSubnets returns the subnets with waiting devices, and forgets those that Kea no longer has.
func (p *leasePoller) awaitedSubnets() (ids []uint32) {
	for _, id := range p.awaiting.subnets() {
		if _, exists := p.mirror.Resolve(p.name, kea.SubnetRef{ID: id}); exists {
			ids = append(ids, id)
			continue
		}
		for _, device := range p.awaiting.in(id) {
			p.awaiting.remove(mirror.Key{SubnetID: id, ID: device})
		}
	}
	return ids
}

// changedSubnets returns the subnets whose leases may have changed. It returns all of them if there are so many
// that reading all leases is cheaper than asking.
func (p *leasePoller) changedSubnets(ctx context.Context, subnets []uint32) (changed []uint32, _ error) {
	before := p.checks.changed
	p.checks.changed = map[uint32]string{}
	if len(subnets) > p.lookups.Burst() {
		return subnets, nil
	}
	for _, id := range subnets {
		now, err := p.settings().client.LeasesChanged(ctx, id)
		if IsUnavailable(err) {
			return nil, err
		}
		p.checks.changed[id] = now
		if mayHaveChanged(before[id], now) {
			changed = append(changed, id)
		}
	}
	return changed, nil
}

// mayHaveChanged compares two timestamps of a statistic. A timestamp is "" if Kea did not report it.
func mayHaveChanged(before, now string) bool { return now == "" || now != before }
