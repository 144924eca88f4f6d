// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"fmt"
	"testing"

	"github.com/vitistack/provider-kea/internal/testenv"
)

// TestSharedDatabase: a hosts-database shared with kea-dhcp6 has rows that reservation-get-page counts and then
// leaves out: a thousand of them in a row make an empty page that is not the end. The provider sees
// its reservations behind such rows: it writes nothing while they are there, and restores one that is removed.
func TestSharedDatabase(t *testing.T) {
	t.Parallel()
	db := createDatabase(t)
	fx := newFixture(t, testenv.KeaOptions{Postgres: db})
	dhcpv6Hosts := func(from, to int) {
		db.Exec(t, fmt.Sprintf(`INSERT INTO hosts (dhcp_identifier, dhcp_identifier_type, dhcp6_subnet_id, hostname)
			SELECT decode(lpad(to_hex(n), 12, '0'), 'hex'), 0, 1, 'v6-' || n FROM generate_series(%d, %d) n`, from, to))
	}
	dhcpv6Hosts(1, 1000)
	fx.createReadyReservation(fx.newNumberedReservation(1))
	dhcpv6Hosts(1001, 2000)
	fx.createReadyReservation(fx.newNumberedReservation(2))
	fx.awaitAllReservationsIdle()
	writes := fx.countHostWrites()
	versions := fx.getReservationVersions()
	fx.awaitSnapshots(3)
	expectEqual(t, "writes to Kea while nothing happens", fx.countHostWrites()-writes, 0)
	fx.expectReservationsUnchanged("while nothing happened", versions)
	fx.sendCommand("reservation-del", jsonObject{
		"subnet-id":        1,
		"identifier-type":  "hw-address",
		"identifier":       macOf(2),
		"operation-target": inDatabase,
	})
	fx.awaitHostInDatabase(macOf(2), "10.123.0.2")
}
