// SPDX-License-Identifier: Apache-2.0

package lease

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/vitistack/provider-kea/internal/kea"
)

const (
	// maxPasses limits how often a server's leases are read and changed. Each further pass handles the leases
	// that clients have changed during the previous pass.
	maxPasses = 3
	// workers is the number of concurrent commands. Kea runs one command at a time, so workers only hide
	// the network's delay.
	workers = 4
	// leasesPerPage keeps each pause of Kea's DHCP service short.
	leasesPerPage = 1000
)

// A mover carries out a join on one server.
type mover struct {
	run    Run
	server Server
	join   join

	mu       sync.Mutex // guards the fields below during a pass
	moved    map[netip.Addr]bool
	failures []error
	finished int
}

// moveAll returns an error if the server fails as a whole, and prints the failures of single leases.
func (m *mover) moveAll(ctx context.Context) error {
	m.moved = map[netip.Addr]bool{}
	p, err := m.readPlan(ctx)
	if err != nil {
		return err
	}
	if len(p.clients) == 0 && len(p.outside) == 0 {
		return m.printNothingToMove(ctx)
	}
	for _, l := range p.outside {
		m.run.Printer.failure(m.server, fmt.Errorf("cannot move %s, which is outside %s: move the lease into the subnet that contains it, or delete the lease", l.Subject(), m.join.prefix))
	}
	if m.run.DryRun {
		return m.applyPlan(ctx, p)
	}
	for pass := 1; len(p.clients) > 0; pass++ {
		if err := m.applyPlan(ctx, p); err != nil {
			return err
		}
		if pass == maxPasses {
			m.printFailures()
			break
		}
		if p, err = m.readPlan(ctx); err != nil {
			return err
		}
	}
	return nil
}

// printNothingToMove names a lease of the prefix that has a third subnet ID, because the user may have mistyped that ID.
func (m *mover) printNothingToMove(ctx context.Context) error {
	text := fmt.Sprintf("no active lease has the subnet ID %d", m.join.oldID)
	isStranded := func(l kea.Lease) bool {
		return l.SubnetID != m.join.newID && m.join.prefix.Contains(l.IPAddress) && isActive(l, time.Now())
	}
	for page, err := range m.server.Client.LeasePages(ctx, leasesPerPage) {
		if err != nil {
			return err
		}
		if i := slices.IndexFunc(page.Leases, isStranded); i >= 0 {
			text += fmt.Sprintf(", but the lease of %s has the subnet ID %d", page.Leases[i].Subject(), page.Leases[i].SubnetID)
			break
		}
	}
	m.run.Printer.line(m.server, text)
	return nil
}

func (m *mover) printFailures() {
	for _, err := range m.failures {
		m.run.Printer.failure(m.server, err)
	}
}

func (m *mover) readPlan(ctx context.Context) (plan, error) {
	var leases []kea.Lease
	for _, id := range []uint32{m.join.oldID, m.join.newID} {
		inSubnet, err := m.server.Client.LeasesIn(ctx, id)
		if err != nil {
			return plan{}, err
		}
		leases = append(leases, inSubnet...)
	}
	m.join.moved = maps.Clone(m.moved)
	return m.join.plan(leases, time.Now()), nil
}

// applyPlan runs one pass.
func (m *mover) applyPlan(ctx context.Context, p plan) error {
	m.failures = nil
	m.finished = 0
	// A failure starts no further client, but cancels no command: a canceled write could succeed without its line.
	group, failed := errgroup.WithContext(ctx)
	group.SetLimit(workers)
	if m.run.DryRun {
		group.SetLimit(1) // The lines then keep their order.
	}
	for _, steps := range p.clients {
		group.Go(func() error {
			if err := failed.Err(); err != nil {
				return err
			}
			defer m.showProgress(len(p.clients))
			return m.applyToClient(ctx, steps)
		})
	}
	return group.Wait()
}

// applyToClient stops at the first step that fails, because the client's other steps depend on that lease.
func (m *mover) applyToClient(ctx context.Context, steps []step) error {
	for _, st := range steps {
		err := m.run.apply(ctx, m.server, st)
		switch {
		case errors.Is(err, kea.ErrNotFound):
			return nil // The next pass decides without this lease.
		case affectsOneLease(err):
			m.recordFailure(fmt.Errorf("cannot %s the lease of %s: %w", st.action, st.lease.Subject(), err))
			return nil
		case err != nil:
			return err
		case st.action == actionMove:
			m.recordMove(st.lease)
		}
	}
	return nil
}

func (m *mover) recordFailure(err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.failures = append(m.failures, err)
}

func (m *mover) recordMove(l kea.Lease) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.moved[l.IPAddress] = true
}

func (m *mover) showProgress(clients int) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.finished++
	m.run.Printer.progress(fmt.Sprintf("Moving the leases on %s: %d of %d clients", m.server.Name, m.finished, clients))
}
