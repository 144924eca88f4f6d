// SPDX-License-Identifier: Apache-2.0

// Package lifecycle runs every kind of managed resource on crossplane-runtime's managed reconciler.
// A kind implements Kind, which includes its external client, and Setup adds its controller.
//
//	API server ──────────────▶ eventHandler ─┐
//	                                         ├─▶ queue ─▶ scheduler ─▶ managed.Reconciler ─▶ trackedClient ─▶ external client
//	servers.Set ─▶ restorer ─▶ enqueuer ─────┘                                 │
//	                                                                           └─▶ patchingClient, finalizer, quietRecorder
//
// reconciler.go configures the managed reconciler with five adapters, which reduce API writes and
// suspend retries during an outage. The adapters share a reconcileState through the context.
// docs/design/architecture.md explains why each adapter exists.
//
// The enqueuer enqueues the resources that a change in Kea affects, so polling is only a fallback.
// After a restart of Kea, the restorer first restores the lost objects from the caches.
// Rivals decides between resources that name the same object, in an adoption or a rename.
// A Scope gives an external client the servers of its ProviderConfig and the rights of its
// namespace. The UsageTracker keeps a ProviderConfig from being deleted while resources use it.
package lifecycle
