// SPDX-License-Identifier: Apache-2.0

// Package snapshot reads one Kea server into a mirror. The loops of package servers use it
// periodically, and the commands doctor, import, plan and orphans use it once.
//
// The package cannot write: it sends every command through a read-only view of the client
// (kea.Client.ReadOnly). A caller that needs writes during a snapshot supplies them itself, as
// [Hooks] and as Options.ProbeDatabase.
//
// A [Reader] takes complete snapshots, and belongs to one goroutine. A snapshot has these steps:
//
//  1. List the subnets.
//  2. Read the reservations in pages, with pauses in which Kea serves DHCP.
//  3. Read the configuration, if Kea has reloaded or its subnets have changed (configuration.go).
//  4. Decide where reservations are stored (storage.go).
//  5. Look up each known reservation that the pages lacked (confirm.go).
//  6. Read the leases in pages.
//  7. Commit the snapshot to the mirror. A failed snapshot leaves the mirror unchanged.
//
// The reader's [Source] reads single objects between snapshots, and is safe for concurrent use.
//
// Package findings checks what was read.
package snapshot
