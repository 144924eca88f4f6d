// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"context"
	"errors"
	"testing"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/internal/testenv"
)

// This file contains the causes of TestFailures in which Kea cannot store leases.

func fillDisk(s *failingSite) func() {
	s.backdateLease(macOf(1), addressOf(50))
	s.kea.FillDisk(s.t)
	expectRefusedRenewal(s)
	return refuseBoots(s, func() { s.kea.Restart(s.t) })
}

// exitOnFullDisk makes Kea 3.0.4 and later exit, at the first lease that it cannot store.
func exitOnFullDisk(s *failingSite) func() {
	s.backdateLease(macOf(1), addressOf(50))
	s.kea.FillDisk(s.t)
	bootRepeatedly(s, 1)
	return func() { s.kea.Restart(s.t) }
}

func rejectLeaseWrites(s *failingSite) func() {
	s.backdateLease(macOf(1), addressOf(50))
	// Unlike default_transaction_read_only, a trigger also applies to Kea's open connections.
	s.database.Exec(s.t, `CREATE FUNCTION reject() RETURNS trigger LANGUAGE plpgsql AS
			$$ BEGIN RAISE EXCEPTION 'read-only' USING ERRCODE = 'read_only_sql_transaction'; END $$;
		CREATE TRIGGER reject BEFORE INSERT OR UPDATE ON lease4 EXECUTE FUNCTION reject()`)
	expectRefusedRenewal(s)
	return refuseBoots(s, func() { s.database.Exec(s.t, "DROP TRIGGER reject ON lease4") })
}

func fillDiskOfDHCPv6(s *failingSite) func() {
	s.useDHCPv6(ip6("/64"), ip6("50"), addr(ip6("1")))
	s.awaitMoreCommands("lease6-get-page", 2) // The provider must have seen the last stored lease.
	s.dhcp6.kea.FillDisk(s.t)
	s.boot = func() error { // The first machine's requests would be answered from the lease cache.
		_, err := s.relay6.Lease(newDevice6(2), addr(ip6("1")), time.Second)
		return err
	}
	bootRepeatedly(s, refusedBoots)
	return func() { s.dhcp6.kea.Restart(s.t) }
}

// fillDiskOfStandby makes the primary drop its answers. It stores the leases itself, and sends no NAK.
func fillDiskOfStandby(s *failingSite) func() {
	for _, k := range []*testenv.Kea{s.kea, s.standby} {
		s.reloadKea(k, func(o *testenv.KeaOptions) { o.Subnets[0].Pools = []string{addressOf(100) + "-" + addressOf(250)} })
	}
	s.standby.AwaitHAState(s.t, testenv.HotStandby)
	s.kea.AwaitHAState(s.t, testenv.HotStandby)
	s.standby.FillDisk(s.t)
	machines := 0
	s.boot = func() error { // A second request of a machine would be answered from the lease cache.
		machines++
		_, err := s.relay.Lease(macOf(100+machines), addr(addressOf(0)), 300*time.Millisecond)
		return err
	}
	bootUntil(s, isUnhealthy("keeps refusing"))
	return func() {
		s.standby.Restart(s.t)
		// One machine may not be enough: a snapshot can read its lease and its ACK in different intervals.
		bootUntil(s, isHealthy)
	}
}

// bootUntil boots machines until the provider configuration has a condition.
func bootUntil(s *failingSite, want condition) {
	testenv.Eventually(s.t, "the booting machines to change Healthy", func(ctx context.Context) error {
		_ = s.boot()
		pc := s.newConfigRef()
		if err := s.client.Get(ctx, client.ObjectKeyFromObject(pc), pc); err != nil {
			return err
		}
		return compareConditions(pc, []condition{want})
	})
}

func expectRefusedRenewal(s *failingSite) {
	if err := s.relay.Renew(macOf(1), addr(addressOf(50)), testenv.Patience); !errors.Is(err, testenv.ErrNAK) {
		s.t.Errorf("the renewal ends with %v, want a NAK", err)
	}
}

// refusedBoots is well above the number of refusals that counts as an outage.
const refusedBoots = 30

// refuseBoots lets the machine retry like a real client, and checks the commands.
func refuseBoots(s *failingSite, repair func()) func() {
	bootRepeatedly(s, refusedBoots)
	t := s.t.(*testing.T)
	expectContains(t, "doctor's output", s.runCommand(1, "doctor"), "Kea keeps refusing", "31 NAKs")
	expectContains(t, "explain's output", s.runCommand(0, "explain", macOf(1)), "Next request: "+addressOf(50), "Kea keeps refusing")
	return func() {
		repair()
		s.awaitBoot()
	}
}

func bootRepeatedly(s *failingSite, times int) {
	for range times {
		_ = s.boot() // The test checks the result once.
	}
}
