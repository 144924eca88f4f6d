// SPDX-License-Identifier: Apache-2.0

// Package connection turns provider configurations and their Secrets into running sets of Kea
// servers, and makes the sets available to the controllers. The only Kubernetes data that it reads
// itself are the labels of provider configurations (shard.go).
//
//	xpv2.ProviderConfigReference ──RefOf──▶ Ref ─┐
//	                                             ▼
//	spec ──SecretNames──▶ names                Sets{Ref → servers.Set, an error, or both}
//	  │                     ┆ read by the      ▲ │ ▲      │
//	  ▼                     ▼ reconciler       │ │ │      └── Get, Running, Usable, CheckNew ──▶ callers
//	Resolve ◀────────── Secrets                │ │ └── Notify: changes in Kea
//	  │                                        │ ▼
//	  └──▶ servers.Config, fingerprint ──Open────┘ listeners: the controllers
//
// ref.go, access.go, resolve.go, secrets.go and tls.go do no I/O. environment.go adds the
// credentials from the provider's environment variables and files to the Secrets.
//
// [Families] contains one [Sets] for kea-dhcp4 and one for kea-dhcp6, and [SpecOf] selects the settings for
// each (family.go).
//
// Sets holds one set per provider configuration. Open starts a set or reconfigures a running set,
// which keeps the observed state of the servers that remain. An error such as a missing Secret does
// not stop a set: [Sets.Resolve] keeps the last usable credentials, and CheckNew rejects new
// reservations. A set stops when its provider configuration is deleted (Close) or moves to another
// shard (Release).
//
// Concurrency:
//   - Each set runs its own goroutines until it is closed or the context passed to Open is
//     canceled. [Sets.Wait] waits for these goroutines.
//   - Sets.mu guards the maps. It is not held while a set is reconfigured or a listener is called.
//   - Listeners run on the sets' goroutines and must not block.
//   - [Resolve], Open, Fail, Close and Release must not be called concurrently for the same provider
//     configuration. The controller's work queue guarantees this.
package connection
