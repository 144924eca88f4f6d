// SPDX-License-Identifier: Apache-2.0

// Package runner runs every kind of managed resource on crossplane-runtime's managed reconciler.
// A kind implements [lifecycle.Kind], which includes its external client, and [Setup] adds its controller.
//
//	API server ──────────────▶ eventHandler ─┐
//	                                         ├─▶ queue ─▶ scheduler ─▶ managed.Reconciler ─▶ trackedClient ─▶ external client
//	servers.Set ─▶ restoreLoop ─▶ enqueuer ──┘                                 │
//	                                                                           └─▶ patchingClient, finalizer, quietRecorder
//
// By default, the managed reconciler writes a new resource several times, writes the status after
// every reconcile, and retries every resource throughout an outage. reconciler.go configures five
// adapters that avoid these costs. They share a reconcileState through the context.
//
//   - patchingClient writes only what changed, because most reconciles change nothing. A full
//     update would also conflict with the user's server-side apply.
//   - finalizer saves the finalizer, the annotations and the late-initialized address in one patch,
//     because the API server must have all three before Kea changes.
//   - trackedClient records the external client's errors, which the scheduler needs and the runtime
//     does not return. After Create and Update, it saves the external name and the changes to the
//     spec, which the runtime discards. It sets crossplane.io/external-create-pending before an Update
//     too, because adoption starts with Update.
//   - scheduler suspends retries while Kea is down, because the resources are enqueued when a server
//     returns. It runs the reconciler a second time after a resource is created, becomes Ready or is
//     deleted, to record the time to readiness or to remove the finalizer without a backoff.
//   - quietRecorder drops or rate-limits routine events, because every event is an API write.
//
// The enqueuer enqueues the resources that a change in Kea affects. Polls are a fallback, and update
// the expiries of leases; see expiry.go.
// After a restart of Kea, the restoreLoop first restores the lost objects from the caches.
// Under spec.access, a status that somebody else has written is ignored; see own_status.go.
// The record of a hand-made object is saved before Kea changes; see hand_made_forms.go.
// The deletion of a CRD deletes nothing from Kea; see deleted_crds.go.
// A subnet waits for the reservations that resources restore in it; see reservations.go.
// [Usage] keeps a ProviderConfig from being deleted while resources use it.
// [ReconcileOnce] runs an external client without an API server, for the command plan.
package runner
