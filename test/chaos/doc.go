// SPDX-License-Identifier: Apache-2.0

// Package chaos checks that random, overlapping faults do not make the provider lose, steal or leak
// a reservation or a subnet. Run it with `make chaos TIME=10m SEED=7`. All servers are real: an API
// server, two provider replicas with leader election, hot-standby pairs of kea-dhcp4 and kea-dhcp6
// with reservations in memory, and Kea servers with PostgreSQL and MariaDB.
//
// A round begins and ends without resources. A seed determines its history, which contains four
// types of steps:
//
//   - Users create, edit, move and delete NetworkConfigurations, reservations and KeaSubnets.
//   - Machines boot from the network, with one client-id for the firmware and one for the operating system.
//   - Administrators change and delete reservations and subnets directly in Kea.
//   - Faults kill or freeze a process, or interrupt a connection.
//
// Then all faults end, and the checks in fixture.violations must pass within a few minutes. If they
// do not, the test replays parts of the history on new servers, and prints the shortest part that
// still fails. `make chaos HISTORY=file` replays a history.
//
// The soak test (`make soak TIME=1h FLEET=5000`) plays one long history with few changes and
// faults. It fails if the provider's resource usage grows.
package chaos
