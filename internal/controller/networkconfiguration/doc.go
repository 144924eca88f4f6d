// SPDX-License-Identifier: Apache-2.0

// Package networkconfiguration creates a KeaReservation for each hardware address
// of a VitiStack NetworkConfiguration, and reports in the NetworkConfiguration's
// status which addresses its machine has, and whether Kea has them reserved.
//
//	NetworkConfiguration ─┐ events (enqueue.go)
//	NetworkNamespace ─────┼──────▶ queue ──▶ Reconcile (reconciler.go)
//	KeaReservation ───────┤                    │
//	provider configuration┘                    ▼
//	  caches ───▶ situation ───▶ plan ───────▶ guard ───▶ KeaReservations   (apply.go)
//	  Kea's marks  situation.go  assignment.go guard.go   and
//	                             children.go              status, events   (status.go, recorder.go)
//	                             duplicates.go
//	                             plan.go
//
// A KeaReservation is changed as long as the API lets it, so that a network that becomes wider or narrower costs
// no address. For another network or provider configuration there is a second one, and the first goes when that
// has an address (plan.go). What someone else deletes is made again, with its address (remake.go).
//
// A NetworkConfiguration is handled by the process that serves the provider configuration of its target
// (shard.go).
//
// A machine whose reservations are made at once costs two writes here: a
// KeaReservation, and a status that says that they are made (untilWorthReporting).
// No reconcile begins with an older NetworkConfiguration than it wrote itself.
// The plan and the status are made by pure functions. The guard counts removals over time. setup.go registers
// the controller with the gate, and run.go runs it while VitiStack's CRDs and the permissions are there.
//
// Goroutines and locks:
//   - The queue's workers call Reconcile, never twice at once for one object.
//   - A reconciler has no state but its network.Recorder and its guard, which outlive it, and
//     what it wrote last (cached.Writes). Each has a mutex of its own. The controller of
//     KeaReservations calls remakes.
//   - An enqueuer has no state; informers call it.
//   - run has goroutines for VitiStack's cache, for the controller, and to log that the cache
//     cannot be filled. They end with its context. The manager's cache outlives them (cached.SharedCache).
//   - Objects from a cache are shared: they are copied before a change.
package networkconfiguration
