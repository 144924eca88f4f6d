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
package kea
