// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"context"
	"errors"
	"net/netip"
	"sync"
	"testing"
	"time"

	"github.com/vitistack/provider-kea/internal/testenv"
)

// This file simulates clients that must keep their addresses during a procedure.

// runningClients are DHCPv4 clients with a lease.
type runningClients struct {
	t     *testing.T
	relay *testenv.Relay
	// addresses contains the leased addresses by MAC address.
	addresses map[string]netip.Addr
}

func newRunningClients(t *testing.T, relay *testenv.Relay) *runningClients {
	return &runningClients{t: t, relay: relay, addresses: map[string]netip.Addr{}}
}

// boot starts one more client in the subnet of an address, and returns the client's address.
func (c *runningClients) boot(hw, subnet string) string {
	c.t.Helper()
	c.addresses[hw] = awaitLeaseIn(c.t, c.relay, hw, subnet)
	return c.addresses[hw].String()
}

// bootUnreserved starts clients without a reservation in the subnet of an address.
func (c *runningClients) bootUnreserved(count int, subnet string) {
	c.t.Helper()
	for range count {
		c.boot(macOf(len(c.addresses)), subnet)
	}
}

// expectRenewals renews all leases at the same time, and ends the test unless every client keeps its address.
func (c *runningClients) expectRenewals(when string) {
	c.t.Helper()
	var renewing sync.WaitGroup
	for hw, address := range c.addresses {
		renewing.Go(func() {
			renew := func() error { return c.relay.Renew(hw, address, time.Second) }
			if err := repeatUntilAnswered("the renewal of "+hw+" in "+c.t.Name(), renew); err != nil {
				c.t.Errorf("%s cannot renew %s %s: %v", hw, address, when, err)
			}
		})
	}
	renewing.Wait()
	if c.t.Failed() {
		c.t.FailNow()
	}
}

// repeatUntilAnswered repeats an unanswered DHCP exchange, as a real client does. A refusal is final.
func repeatUntilAnswered(what string, exchange func() error) error {
	var refusal error
	timeout := testenv.Poll("an answer to "+what, func(context.Context) error {
		err := exchange()
		if errors.Is(err, testenv.ErrNoAnswer) {
			return err
		}
		refusal = err
		return nil
	})
	return errors.Join(timeout, refusal)
}
