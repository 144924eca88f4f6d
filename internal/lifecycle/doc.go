// SPDX-License-Identifier: Apache-2.0

// Package lifecycle is the Kubernetes half of every kind of managed resources: it decides when a resource is reconciled, who may
// do what, and what is written to the API server. A kind says what is wanted in Kea, and how that stands (Kind, Work).
//
//	API server ──▶ eventHandler ─┐
//	                             ├─▶ queue ──▶ reconciler ──shell.connect──▶ Scope
//	servers.Set ──▶ enqueuer ───────┘                 │                           │
//	      ▲                                        ▼                           │
//	      └────────────── Work of a kind: Observe, Apply, Release ◀── Open ────┘
//
// One reconcile (reconciler.go) reads the resource, no older than the provider's own last write; observes; writes finalizer,
// annotations and filled-in fields at once, before Kea gets anything; does the step; and writes the status, if that has changed.
// requeue.go says when the next one is due, and write.go what is written.
//
// The enqueuer enqueues the resources that depend on the topics of a change in Kea, so that polling is only a fallback. access.go
// finds the rights of a namespace. Users keeps a provider configuration while resources use it, and usage_list.go asks the API server
// for them. Resources of another process's shard are neither enqueued nor reconciled.
//
// Locking: enqueuer.mu guards the changes that are pending. Its one goroutine takes them, and enqueues without the lock. queue.mu
// guards which requests the workers have. Users.mu, Namespaces.mu and Metrics.mu guard their fields. None is held while another
// one is taken, or while anything else is called. All else belongs to one reconcile.
package lifecycle
