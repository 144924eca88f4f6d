// SPDX-License-Identifier: Apache-2.0

// Package kea is the client for one kea-dhcp4 or kea-dhcp6 server. It provides Kea's commands and
// responses as Go types, the HTTP transport, and errors that include a remedy. It has no knowledge of
// Kubernetes or of other servers.
//
//	caller ──Reservation, AddReservation, Subnets, Configuration, …──▶ Client.run
//	   ▲                                                                  │ encode (json.go)
//	   │   values, *RejectedError, ErrNotFound, …                         ▼
//	   └────────────── decode ◀── answer.go ◀── transport.go ──HTTP POST──▶ Kea
//
// A [Client] starts no goroutines and is safe for concurrent use, although Kea itself runs one
// command at a time. All clients of a server share one budget of connections (budget.go).
//
// Callers must follow two rules when they handle errors:
//
//   - Kea reports nearly every failure with result code 1 and a text that varies by backend and
//     version. After a *RejectedError, read again (by identifier and by address) and decide from
//     the result.
//   - Only ErrNotFound (result code 3) means that an object does not exist. An unreachable server,
//     a refused command or a malformed response says nothing about what the server stores.
//
// The contract tests in this directory verify the Kea behaviour that this package relies on. They
// run against keatest and against a real Kea with reservations in memory, PostgreSQL and MariaDB.
// In comments, "ARM" is the Kea Administrator Reference Manual.
//
// # Files
//
//	Sending a command   client.go transport.go read_only.go family.go
//	Connections         connections.go budget.go dial.go proxy.go redirect.go socket.go certificate.go
//	Responses           answer.go json.go members.go limits.go response_memory.go
//	Errors, messages    errors.go reason.go unreadable.go printable.go difference.go shell.go
//	The server's state  server.go capabilities.go version.go clock.go statistic.go packets.go
//	Reservations        reservation.go reservation_commands.go reservation_wire.go identifier.go
//	                    prefixes.go store.go database.go size.go
//	Reservation lists   reservation_pages.go listing.go page_sizes.go host.go host_parser.go
//	Leases              lease.go lease_order.go end_lease.go lease_database.go
//	Subnets             subnet.go subnet_commands.go subnet_config.go network.go layout.go lease_rules.go
//	Options             option.go option_definition.go option_definition6.go
//	config-get          configuration.go configuration_commands.go configuration_wire.go document.go
//	                    defaults.go subnet_digest.go
package kea
