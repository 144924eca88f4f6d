// SPDX-License-Identifier: Apache-2.0

// Package servers manages the Kea servers of one provider configuration as a Set. It tracks their
// health, reads their content into a mirror, polls their leases, saves their configuration files,
// and limits the commands that callers send to them. It does not depend on Kubernetes.
//
//	                              ┌─────────────── Set ───────────────┐
//	keareservation/apply,         │ Mirror ◀── package snapshot       │
//	keasubnet/apply               │                                   │
//	  Each, EachForWrite ────────▶│ Server.Client: a few at a time    │──▶ Kea
//	  Outcome, EnqueueOnReturn ──▶│ resources that wait for a server  │
//	                              │                                   │
//	                              │ one loop per server:              │
//	  RestartHandler ◀────────────│  heartbeat, probe, snapshot, save │──▶ Kea
//	                              └────────────────┬──────────────────┘
//	                                               └──▶ Config.Notify(mirror.Changes)
//
// [ReadOnce] returns a set without loops, whose clients cannot write, for the command line.
//
// # The parts of a Server
//
// Each part has one job and its own state:
//
//	loop             decides what is due, and sends heartbeats (loop.go, schedule.go)
//	restartWatch     schedules the polls of a server that seems to be restarting (restart.go)
//	snapshots        runs the snapshot.Reader, and calls the restart handlers (snapshot.go)
//	identity         detects restarts and load balancers (identity.go)
//	monitor          tracks health and status (monitor.go, health.go)
//	admission        limits and refuses callers' commands (admission.go, window.go)
//	leasePoller      polls the leases of waiting devices (leases.go, lease_waiters.go, full_pools.go)
//	saver            records unsaved changes, and sends config-write (save.go, unsaved.go)
//	notifier         notifies changes, at once or when the server returns (notifier.go)
//	snapshot.Source  reads single objects
//
// [Server] embeds the parts that have methods for callers.
//
// # Callers and restart handlers
//
// This package never adds or deletes a reservation or a subnet. Each resource kind sends its own
// commands through [Server.Client], usually with [Each] or [EachForWrite]. A window admits three
// commands per server, and more if the server is distant. A command's timeout starts when it is admitted.
//
// Each kind also supplies a [RestartHandler], which the loop calls during snapshots to repair the effects
// of a Kea restart. A set without restart handlers changes nothing in Kea. (To find out whether Kea has a
// hosts-database, a running set may send a reservation-del for a reservation that cannot exist.)
//
// # The loop
//
// Every server has one goroutine, its loop (loop.go). Only the loop sends heartbeats, probes, takes snapshots and saves.
// Its next action is a pure function of the server's state and the time (schedule.go). The loop bypasses
// the window, so a heartbeat never waits for callers. Between snapshots, it polls the leases of
// the devices that wait for a lease (leases.go). After the server has closed or refused a
// connection, the loop also polls its status for a limited time. If a proxy would hide that, the loop
// polls once per second (restart.go).
//
// # Saving
//
// With Config.Persist, the kinds report their writes with MarkUnsaved (unsaved.go), and the
// loop sends config-write five seconds after the oldest unsaved change, or later if saves would take
// more than 2% of Kea's time (save.go). The provider cannot read Kea's file, so
// nothing counts as saved before the first config-write of a set.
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
// snapshot interval, unless it has restarted.
//
// # Locking
//
//   - Lock.mu is taken before Set.mu, and Set.mu before the locks of a server's parts and of the
//     mirror. Set.mu guards the list of servers, which Reconfigure replaces as a whole.
//   - saver.mu is taken before monitor.mu. No other lock of a part is held while another lock is
//     taken.
//   - Fields that belong to the loop need no lock. Settings are replaced atomically (Server.current).
//   - No mutex is held while a command is sent, or while Config.Notify or a [RestartHandler] is called.
package servers
