// SPDX-License-Identifier: Apache-2.0

package integration

import (
	"fmt"
	"testing"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// TestSharedDatabase covers a hosts-database that is shared with kea-dhcp6. reservation-get-page counts the
// DHCPv6 rows but omits them, so 1000 consecutive rows yield an empty page that is not the last page. The
// provider must find its reservations after such a page: it must not rewrite them, and must restore a removed
// reservation.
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

// TestDoctorFindsSeparateDatabases covers hosts.shared on servers that do not share their database. With the
// provider configuration, doctor would rely on that setting too.
func TestDoctorFindsSeparateDatabases(t *testing.T) {
	t.Parallel()
	fx := newFixture(t, testenv.KeaOptions{Postgres: createDatabase(t)})
	second := testenv.StartKea(t, testenv.KeaOptions{Postgres: createDatabase(t)})
	fx.updateObject(fx.newConfigRef(), func(c *v1alpha1.ClusterProviderConfig) {
		c.Spec.Hosts.Storage = v1alpha1.HostStorageDatabase
		c.Spec.Hosts.Shared = true
		c.Spec.Servers = append(c.Spec.Servers, v1alpha1.Server{Name: "kea2", URL: second.URL})
	})
	fx.awaitConfigReady()
	fx.awaitSnapshots(2) // A running server applies hosts.shared with its next complete snapshot.
	fx.createReadyReservation(fx.newNumberedReservation(1))
	report := runProgram(t, 0, "", "doctor", "--kea-url", fx.kea.URL, "--kea-url", second.URL)
	expectContains(t, "the report", report.stdout, "reservations-differ", macOf(1))
}
