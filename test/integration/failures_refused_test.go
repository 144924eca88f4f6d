// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"errors"
	"testing"
	"time"

	"github.com/vitistack/provider-kea/internal/testenv"
)

// This file contains the causes of TestFailures in which Kea cannot store leases.

func fillDisk(s *failingSite) func() {
	s.backdateLease(macOf(1), addressOf(50))
	s.kea.FillDisk(s.t)
	expectRefusedRenewal(s)
	return refuseBoots(s, func() { s.kea.Restart(s.t) })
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
	return func() {
		s.dhcp6.kea.Restart(s.t)
		bootRepeatedly(s, refusedBoots)
	}
}

func expectRefusedRenewal(s *failingSite) {
	if err := s.relay.Renew(macOf(1), addr(addressOf(50)), testenv.Patience); !errors.Is(err, testenv.ErrNAK) {
		s.t.Errorf("the renewal ends with %v, want a NAK", err)
	}
}

// refusedBoots outweighs the few ACKs of a site's setup.
const refusedBoots = 60

// refuseBoots lets the machine retry like a real client, and checks doctor. After the repair, enough exchanges
// follow to clear the alert, which looks back five minutes.
func refuseBoots(s *failingSite, repair func()) func() {
	bootRepeatedly(s, refusedBoots)
	expectContains(s.t.(*testing.T), "doctor's output", s.runCommand(1, "doctor"), "Kea keeps refusing", "61 NAKs")
	return func() {
		repair()
		s.awaitBoot()
		bootRepeatedly(s, refusedBoots)
	}
}

func bootRepeatedly(s *failingSite, times int) {
	for range times {
		_ = s.boot() // The test checks the result once.
	}
}
