// SPDX-License-Identifier: Apache-2.0

// Package network contains the code that the NetworkConfiguration and NetworkNamespace controllers
// share:
//   - [ServedByKea] decides whether a NetworkNamespace gets its addresses from Kea.
//   - [Policy.TargetIn] returns a NetworkNamespace's provider configuration and prefix.
//   - [Watch] keeps one cache of NetworkNamespaces, and [NewController] creates a controller that can restart.
//   - [OwnerExists] checks an owner in the API server, because the cache may not show its deletion yet.
//   - [Recorder] records each warning event once.
package network
