// SPDX-License-Identifier: Apache-2.0

// Package servers makes the Kea servers of one provider configuration one unit: it reads what they hold into a mirror,
// and lets others read and write through them. It knows nothing of Kubernetes, nor of any kind of resources.
//
//	                              ┌─────────────── Set ───────────────┐
//	reservation/apply             │ Mirror ◀── pages, single reads    │
//	  Each, EachForWrite ────────▶│ Server.Client: semaphore of three │──▶ Kea   the commands of callers
//	  Outcome, EnqueueOnReturn ──▶│ onReturn: who waits for a server  │
//	                              │                                   │
//	                              │ Server.run, one goroutine each:   │
//	                              │  heartbeat, probe, snapshot, save │──▶ Kea   at the snapshot interval
//	                              └────────────────┬──────────────────┘
//	                                               └──▶ Config.Notify(mirror.Changes)
//
// A kind brings its own function for one server, and has it called for each that can be used (each.go).
//
// Every server has one goroutine, its loop (loop.go), and another one while it is caught up
// (catchup.go). Only the loop probes, takes snapshots and saves. Which of these comes next, and when,
// is a pure function of the server's state and the time (next.go). Callers send their commands
// themselves, limited by a semaphore with three slots for each server. The loop needs no slot, so the
// heartbeat never waits for callers. A command's timeout starts when the command acquires a slot.
// Leases are looked up by device, or in pages where many devices need theirs (leases.go).
//
// The health of a server (health.go), fed by the outcome of callers' commands and by the loop:
//
//	          heartbeats fail, or it cannot be used as it is
//	     ┌───────────────────────────────────────────────────────┐
//	     │      a command fails                                  ▼
//	┌─▶ Up ─────────────────────▶ Suspect ── heartbeats fail ──▶ Down
//	│    ▲                          │                            │ ▲
//	│    └── a heartbeat, or a ─────┘                            │ │
//	│        command, is answered                                │ │
//	└── read ────────────────────── Returning ◀── a heartbeat ───┘ │
//	                                   │          is answered      │
//	                                   └── heartbeats fail ────────┘
//
// Only Up and Suspect serve: the last known content of the server holds. A Suspect server gets no commands
// of callers. A Down one that answers all along, and could not be used, is Up once it has been
// read. One that has come and gone twice stays Returning for a whole interval.
//
// Locking:
//   - Set.mu guards the list of servers, which Reconfigure replaces as a whole, and shared. It is
//     taken before Server.mu, and before the mirror's lock.
//   - Server.mu guards the fields that callers and the loop share. Only the loop uses those of loopState, without
//     a lock. Settings are swapped as a whole (Server.current).
//   - No lock is held while a command is sent, nor while Config.Notify is called.
//   - The mirror has its own lock, and is never called with Server.mu.
package servers
