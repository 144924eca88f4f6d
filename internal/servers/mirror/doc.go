// SPDX-License-Identifier: Apache-2.0

// Package mirror stores the last known subnets, hosts and leases of a set of Kea servers. Paged
// snapshots fill it, single reads correct it, and a query is a map lookup.
//
//	pages ──────▶ Snapshot ────Commit──┐
//	                                   ▼
//	single reads ───────Put…──▶ Mirror{server → subnets, leases, settings}  ──Views──▶ plans
//	                              │    {store  → hosts, tombstones, normalized forms, refusals}
//	                              ▼
//	                           Changes (topics: devices, addresses and subnets; or everything)
//
// A store is the memory of a server, its hosts-database, or a hosts-database that several
// servers share. A shared database is listed through one server, and is updated by single reads and
// writes through any of them.
//
// There are many hosts, so each is kept as its key, its address and its JSON, which is parsed when
// a [View] is made (entry.go). A snapshot reuses the entries of hosts that are unchanged byte for
// byte, so that an idle fleet is read without keeping or parsing anything again.
//
// The package does no I/O, starts no goroutine and has no clock: the time is passed in.
//
// Locking:
//   - Mirror.mu guards everything in a [Mirror]; every exported method takes it, none is called with it.
//   - A mutator never calls back. It returns [Changes], which the caller passes on after the call.
//   - A [Snapshot] belongs to the goroutine that fills it, until Commit takes it over.
//   - Entries are never modified, only replaced: snapshots share them. The hosts of a View are
//     parsed for its caller; all else in it is shared, and must not be modified.
//   - Single reads that arrive between BeginSnapshot and Commit win over the snapshot. Commit alone
//     merges them.
package mirror
