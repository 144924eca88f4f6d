// SPDX-License-Identifier: Apache-2.0

// Package providerconfig opens the sets of Kea servers of ProviderConfigs and ClusterProviderConfigs,
// reports the state of their servers in the status, and counts their users and orphans.
//
//	ProviderConfig, Secret ──▶ reconciler ──Open, Fail, Close──▶ connection.Sets
//	      ▲                        │   ▲                              │
//	      └─────── status ─────────┘   └───────── queueSource ◀───────┘
//
//	managed resources ──▶ lifecycle.UsageTracker ──▶ usageReconciler: status.users, finalizer
//	                            └──────────────────▶ orphansReconciler: status.orphans ◀── servers.Set
//
// setup.go adds the three controllers, and configs.go reads and writes provider configurations for
// them. status.go turns the statuses of a set's servers into the status of the provider
// configuration; it is pure. orphans.go also lists orphans for the provider's command.
//
// A deleted configuration can be removed when the API server has no managed resource that uses it,
// and no reconcile is creating one (UsageTracker.Begin). The UsageTracker's count is only reported.
// A configuration of another process's shard is left alone, see shard_events.go. old_usages.go
// removes a finalizer that older versions left.
//
// queueSource.mu and cluster.mu guard their fields. No other lock is taken while one of them is held.
package providerconfig
