// SPDX-License-Identifier: Apache-2.0

// Package connection turns provider configurations and their Secrets into running sets of Kea
// servers, and hands the sets to the controllers. It reads no Kubernetes object itself, except the
// labels of provider configurations (shard.go).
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
// ref.go, access.go, resolve.go, secrets.go and tls.go are pure. environment.go adds the credentials
// from the provider's environment and files to the Secrets. Sets has one set for each provider
// configuration. Open starts the set, or reconfigures the running set, which keeps its knowledge of
// the remaining servers. A missing Secret or another error does not stop a set: Sets.Resolve keeps
// the former credentials, and CheckNew refuses new reservations. Only Close stops the set, once the
// provider configuration is deleted.
//
// Goroutines and locks:
//   - Each set runs in its own goroutines until Close, or until the context of Open ends. Sets.Wait
//     waits for them.
//   - Sets.mu guards the maps. It is released while a set is reconfigured and while listeners are
//     called.
//   - Listeners are called by the sets, and must not block.
//   - Resolve, Open, Fail, Close and Release of one provider configuration must not run at the same time. A controller's
//     queue ensures that.
package connection
