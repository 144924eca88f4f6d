// SPDX-License-Identifier: Apache-2.0

// Package network contains the code that the NetworkConfiguration and NetworkNamespace controllers
// share:
//   - ServedByKea decides whether a NetworkNamespace gets its addresses from Kea.
//   - Policy.TargetOf returns a NetworkNamespace's provider configuration and prefix.
//   - Watch keeps one cache of NetworkNamespaces, and NewController creates a controller that can restart.
//   - Recorder records each warning event once.
package network
