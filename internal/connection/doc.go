// SPDX-License-Identifier: Apache-2.0

// Package connection turns provider configurations and their Secrets into running groups of Kea servers, and hands these
// to the controllers. It reads no Kubernetes object itself, except the labels of provider configurations (shard.go).
//
//	xpv2.ProviderConfigReference ──RefOf──▶ Ref ─┐
//	                                             ▼
//	spec ──SecretNames──▶ names                Sets{Ref → servers.Set, an error, or both}
//	  │                     ┆ read by the      ▲ │ ▲      │
//	  ▼                     ▼ reconciler       │ │ │      └── Group, Running, Usable, CheckNew ──▶ callers
//	Resolve ◀────────── Secrets                │ │ └── Notify: changes in Kea
//	  │                                        │ ▼
//	  └──▶ servers.Config, fingerprint ──Open────┘ listeners: the controllers
//
// ref.go, access.go, resolve.go, secrets.go and tls.go are pure. Sets has one group for each provider configuration.
// Open starts it, or reconfigures the running one, which keeps its knowledge of the remaining servers. A missing Secret or
// another error ends no group: Sets.Resolve keeps the former credentials, and CheckNew refuses new reservations. Only
// Close ends it, once the provider configuration is gone.
//
// Goroutines and locks:
//   - Each group runs in its own goroutines until Close, or until the context of Open ends. Sets.Wait waits for them.
//   - Sets.mu guards the maps. It is released while a group is reconfigured and while listeners are called.
//   - Listeners are called by the groups, and must not block.
//   - Resolve, Open, Fail, Close and Release of one provider configuration must not run at the same time. A controller's
//     queue ensures that.
package connection
