// SPDX-License-Identifier: Apache-2.0

// Package network contains the code that the NetworkConfiguration and NetworkNamespace controllers
// share:
//   - ServedByKea decides whether a NetworkNamespace gets its addresses from Kea.
//   - Policy.TargetOf returns a NetworkNamespace's provider configuration and prefix.
//   - CRD and NewCache set up the watches of VitiStack's kinds.
//   - Recorder records each warning event once.
package network
