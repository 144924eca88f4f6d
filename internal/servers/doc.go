// SPDX-License-Identifier: Apache-2.0

// Package servers manages the Kea servers of one provider configuration as a Set. It tracks their
// health, reads their content into a mirror, polls their leases, saves their configuration files,
// and limits the commands that callers send to them. It does not depend on Kubernetes.
//
//	                              ┌─────────────── Set ───────────────┐
//	reservation/apply,            │ Mirror ◀── pages, single reads    │
//	subnet/apply                  │                                   │
//	  Each, EachForWrite ────────▶│ Server.Client: three at a time    │──▶ Kea
//	  Outcome, EnqueueOnReturn ──▶│ resources that wait for a server  │
//	                              │                                   │
//	                              │ Server.run, one loop per server:  │
//	  Restorer ◀──────────────────│  heartbeat, probe, snapshot, save │──▶ Kea
//	                              └────────────────┬──────────────────┘
//	                                               └──▶ Config.Notify(mirror.Changes)
//
// # Callers and restorers
//
// This package never adds or deletes a reservation or a subnet. Each resource kind sends its own
// commands through [Server.Client], usually with [Each] or [EachForWrite]. A semaphore admits three
// commands per server, and a command's timeout starts when it is admitted.
//
// Each kind also supplies a [Restorer], which the loop calls during snapshots to repair the effects
// of a Kea restart. A set without restorers changes nothing in Kea. (To find out whether Kea has a
// hosts-database, any set may send a reservation-del for a reservation that cannot exist.)
//
// # The loop
//
// Every server has one goroutine, its loop (loop.go), and a second goroutine while it catches up
// after an outage (catchup.go). Only the loop sends heartbeats, probes, takes snapshots and saves.
// Its next action is a pure function of the server's state and the time (next.go). The loop bypasses
// the semaphore, so a heartbeat never waits for callers. Between snapshots, it polls the leases of
// the devices that wait for a lease (leases.go).
//
// # Saving
//
// With Config.Persist, the kinds report their writes with [Server.MarkUnsaved] (unsaved.go), and the
// loop sends config-write once there has been no change for five seconds (save.go). The provider
// cannot read Kea's file, so nothing counts as saved before the first config-write of a set.
//
// # Health
//
// The outcomes of callers' commands and of the loop's commands drive a state machine (health.go):
//
//	          heartbeats fail, or the server is unusable
//	     ┌───────────────────────────────────────────────────────┐
//	     │      a command fails                                  ▼
//	┌─▶ Up ─────────────────────▶ Suspect ── heartbeats fail ──▶ Down
//	│    ▲                          │                            │ ▲
//	│    └── a heartbeat, or a ─────┘                            │ │
//	│        command, is answered                                │ │
//	└── snapshot ────────────────── Returning ◀── a heartbeat ───┘ │
//	                                   │          is answered      │
//	                                   └── heartbeats fail ────────┘
//
// The mirror of a server is trusted only while the server is Up or Suspect. A Suspect server gets no
// commands from callers, except read-backs. A server that was Down although it answered becomes Up
// directly after a successful snapshot. A server that has flapped twice stays Returning for a whole
// snapshot interval.
//
// # Locking
//
//   - Lock.mu is taken before Set.mu and Server.mu.
//   - Set.mu guards the list of servers, which Reconfigure replaces as a whole. It is taken before
//     Server.mu and before the mirror's lock.
//   - Server.mu guards the fields that callers and the loop share. The fields of loopState belong to
//     the loop and need no lock. Settings are replaced atomically (Server.current).
//   - No mutex is held while a command is sent, or while Config.Notify or a Restorer is called.
//   - The mirror has its own lock, and is never called with Server.mu held.
package servers
