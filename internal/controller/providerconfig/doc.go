// SPDX-License-Identifier: Apache-2.0

// Package providerconfig contains the controllers for ProviderConfigs and ClusterProviderConfigs.
// They connect to the Kea servers, report the servers' state in the status, and count users (the
// managed resources that refer to a configuration) and orphaned reservations.
//
//	ProviderConfig, Secret ──▶ reconciler ──Open, Fail, Close──▶ connection.Sets
//	      ▲                        │   ▲                              │
//	      └─────── status ─────────┘   └───────── queueSource ◀───────┘
//
//	managed resources ──▶ users.Tracker ──▶ usageReconciler: status.users, finalizer
//	                            └─────────▶ orphansReconciler: status.orphans ◀── servers.Set
//
// setup.go registers the controllers, which read and write through configs.go. reconciler and
// orphansReconciler each run once per DHCP version, so that kea-dhcp6 cannot delay kea-dhcp4.
// secret_watch.go detects changes of Secrets.
// status.go and dhcp6.go compute the status without I/O. orphans.go also implements the orphans
// command. old_usages.go removes a finalizer that older versions added.
//
// [SetupDefault] maintains ClusterProviderConfig/default from the provider's environment variables. That
// controller never deletes the object, so removing the variables removes nothing from Kea.
//
// A deleted configuration loses its finalizer when the API server lists no user and no reconcile is
// creating one (users.Tracker.Begin). The users.Tracker's count plays no part in this decision.
// Configurations in another process's shard are ignored (shard_events.go).
//
// queueSource.mu and cluster.mu each guard the fields of their struct, and are never held together.
package providerconfig
