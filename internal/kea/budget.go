// SPDX-License-Identifier: Apache-2.0

package kea

import (
	"context"
	"maps"
	"slices"
	"sync"
)

const (
	// connectionBudget limits the connections of this process to one endpoint, including idle connections.
	// Each connection takes three of Kea's file descriptors, and Kea 3.0.3 aborts when it has more than 1,024.
	connectionBudget = 128
	// reservedConnections of the budget are only for clients that have no running command, and whose latest
	// command did not time out. Busy and hanging clients therefore cannot lock out the other clients.
	reservedConnections = 32
)

// budgets is global because Kea's limit applies to all clients together.
var budgets = budgetTable{byEndpoint: map[string]*budget{}}

// budgetTable contains the budget of each endpoint that has connections.
type budgetTable struct {
	mu         sync.Mutex // guards byEndpoint, the budgets, and the counters of pools and slots
	byEndpoint map[string]*budget
}

// A budget assigns the slots of one endpoint to the clients' pools.
type budget struct {
	endpoint string
	// busy counts the slots with a running command. idle contains the other slots, least recently used first.
	busy int
	idle []*slot
	// waiting contains the commands that need a slot, in order of arrival.
	waiting []*claim
	// displaced contains the pools that have lost an idle slot to another pool. They may have no
	// connection left that Kea's exit would close.
	displaced map[*pool]bool
}

// A claim is a command's request for a slot. granted is closed after slot and evicted are set.
type claim struct {
	pool          *pool
	granted       chan struct{}
	slot, evicted *slot
}

// acquire blocks until the pool may use a connection to the endpoint, and returns nil if ctx ends first. The
// caller must release the slot.
func (t *budgetTable) acquire(ctx context.Context, endpoint string, p *pool) *slot {
	c := &claim{pool: p, granted: make(chan struct{})}
	t.mu.Lock()
	p.endpoint = endpoint
	b := t.byEndpoint[endpoint]
	if b == nil {
		b = &budget{endpoint: endpoint, displaced: map[*pool]bool{}}
		t.byEndpoint[endpoint] = b
	}
	if !b.grant(c) {
		b.waiting = append(b.waiting, c)
	}
	t.mu.Unlock()
	select {
	case <-c.granted:
	case <-ctx.Done():
		t.mu.Lock()
		b.waiting = without(b.waiting, c)
		t.mu.Unlock()
	}
	if c.evicted != nil {
		c.evicted.close()
	}
	return c.slot
}

// grant gives a claim an idle slot of its own pool or else a new slot, and returns false if the claim must wait.
func (b *budget) grant(c *claim) bool {
	p := c.pool
	limit := connectionBudget
	if p.busy > 0 || p.timedOut {
		limit -= reservedConnections
	}
	if b.busy >= limit {
		return false
	}
	for _, s := range b.idle {
		if s.pool == p {
			c.slot = s // The most recently used slot wins, so that surplus connections expire.
		}
	}
	if c.slot == nil {
		c.slot = p.newSlot(b)
	}
	b.idle = without(b.idle, c.slot)
	b.busy++
	p.busy++
	if b.busy+len(b.idle) > connectionBudget {
		c.evicted = b.idle[0]
		b.idle = b.idle[1:]
		b.displaced[c.evicted.pool] = true
	}
	close(c.granted)
	return true
}

// release ends the command of a slot.
func (t *budgetTable) release(s *slot, timedOut bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	b := s.budget
	b.busy--
	s.pool.busy--
	s.pool.timedOut = timedOut
	if s.open > 0 {
		b.idle = append(b.idle, s)
	}
	b.waiting = slices.DeleteFunc(b.waiting, b.grant)
	t.forgetUnused(b)
}

// connectedTo returns the endpoint of a pool, and whether the pool has an open connection.
func (t *budgetTable) connectedTo(p *pool) (string, bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	return p.endpoint, p.open > 0
}

// connected records that a slot has opened a connection.
func (t *budgetTable) connected(s *slot) {
	t.mu.Lock()
	defer t.mu.Unlock()
	s.open++
	s.pool.open++
}

// disconnected records the end of a slot's connection. It returns the pools for which Kea may have exited.
func (t *budgetTable) disconnected(s *slot, byServer bool) (affected []*pool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	b := s.budget
	s.open--
	s.pool.open--
	if s.open == 0 {
		b.idle = without(b.idle, s)
		t.forgetUnused(b)
	}
	if !byServer {
		return nil
	}
	affected = []*pool{s.pool}
	if s.answered.Load() { // Kea also closes the connections of a client with wrong TLS settings.
		delete(b.displaced, s.pool)
		affected = slices.AppendSeq(affected, maps.Keys(b.displaced))
		clear(b.displaced)
	}
	return slices.DeleteFunc(affected, func(p *pool) bool { return p.open > 0 })
}

// leave removes the idle slots of a pool from its budget, and returns them.
func (t *budgetTable) leave(p *pool) (idle []*slot) {
	t.mu.Lock()
	defer t.mu.Unlock()
	b := t.byEndpoint[p.endpoint]
	if b == nil {
		return nil
	}
	delete(b.displaced, p)
	b.idle = slices.DeleteFunc(b.idle, func(s *slot) bool {
		if s.pool == p {
			idle = append(idle, s)
		}
		return s.pool == p
	})
	return idle
}

// forgetUnused removes a budget that has no slot. The caller holds t.mu.
func (t *budgetTable) forgetUnused(b *budget) {
	if b.busy+len(b.idle) == 0 && t.byEndpoint[b.endpoint] == b {
		delete(t.byEndpoint, b.endpoint)
	}
}

func without[T comparable](list []T, item T) []T {
	return slices.DeleteFunc(list, func(other T) bool { return other == item })
}
