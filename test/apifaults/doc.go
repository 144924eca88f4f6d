// SPDX-License-Identifier: Apache-2.0

// Package apifaults tests the reconcilers of all managed resource kinds while writes to the API
// server fail. The reconcilers and the Kea client are real. The API server, Kea and the clock are
// simulated. testdata/faults.md lists the cases. A simple loop replaces the work queue, so
// watches, stale caches and a frozen leader are left to the integration tests.
//
// The tests of reverts use the same fixture without faults.
//
// To add a kind, describe it with a kind value and add that value to kinds.
package apifaults
