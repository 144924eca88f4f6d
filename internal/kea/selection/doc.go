// SPDX-License-Identifier: Apache-2.0

// Package selection predicts which host reservation Kea uses for a client, and what the client gets.
// The package is pure: it uses no clock, lock or I/O.
//
// Kea chooses among all reservations that match a client: global ones, those of the other subnets of
// a shared network, and those under the client's other identifiers. It never merges reservations.
// The comments name the functions of Kea's alloc_engine.cc that each step models, and
// TestAgreesWithKea compares the predictions with the real servers.
//
// The package does not evaluate class expressions. It assumes that a client passes every guard that
// depends on one, and every guard of a subnet or shared network.
package selection
