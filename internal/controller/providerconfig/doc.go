// SPDX-License-Identifier: Apache-2.0

// Package providerconfig opens the groups of Kea servers of ProviderConfigs and ClusterProviderConfigs, reports the state of
// their servers in the status, and counts their users and orphans.
//
//	ProviderConfig, Secret ──▶ reconciler ──Open, Fail, Close──▶ connection.Sets
//	      ▲                        │   ▲                              │
//	      └─────── status ─────────┘   └───────── queueSource ◀───────┘
//
//	managed resources ──▶ lifecycle.Users ──▶ usageReconciler: status.users, finalizer
//	                            └─────────▶ orphansReconciler: status.orphans ◀── servers.Set
//
// setup.go adds the three controllers, and configs.go reads and writes provider configurations for them. status.go turns the
// facts of a group's servers into a status; it is pure. orphans.go also lists orphans for the provider's command.
//
// A deleted configuration may go when the API server has no managed resource that uses it, and no reconcile is creating one
// (Users.Begin). The count of Users is only reported. A configuration of another process's shard is left alone, see
// shard_events.go. old_usages.go removes a finalizer that older versions left.
//
// queueSource.mu and cluster.mu guard their fields. No other lock is taken while one of them is held.
package providerconfig
