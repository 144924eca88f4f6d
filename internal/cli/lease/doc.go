// SPDX-License-Identifier: Apache-2.0

// Package lease deletes and moves leases for the command lease, which is the only command that writes to Kea.
//
// Kea does not send such changes to its HA partner, so every server gets the commands. The servers take turns:
// a server that shares its lease database with an earlier server then finds nothing to change.
package lease
