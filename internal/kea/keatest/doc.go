// SPDX-License-Identifier: Apache-2.0

// Package keatest is an in-memory Kea for tests, with fault injection. The contract tests of
// package kea run against both keatest and a real Kea. Where the two differ, keatest is wrong.
//
//	kea.Client ──HTTP or RoundTrip──▶ transport.go ──▶ fault.go ──▶ commands.go ──▶ stores, leases
//	                                                                    │
//	the test ──Put…, Drop…, AddLease, Restart, Log, …──────────────────┘
//
// One mutex per [Server] guards all of its state except the hosts. Each store has its own mutex,
// because servers can share a [Database]. Commands run one at a time with the server's mutex held, as
// in Kea. A hanging command holds no lock.
package keatest
