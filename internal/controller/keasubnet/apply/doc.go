// SPDX-License-Identifier: Apache-2.0

// Package apply reads the views that package decide decides on, and executes its plans.
//
//	Observe ──▶ mirror, subnet4-get ──▶ decide.Decide
//	Apply   ──▶ subnet4-list, subnet4-get ──▶ decide.Decide ──▶ steps in order, reverted after a refusal
//	Delete  ──▶ check for reservations and leases ──▶ subnet4-del on each server in order
//
// Each server has a restart handler (restore.go), which adds the managed subnets again after a restart of
// Kea. keep.go decides which subnets it restores, and in which form.
package apply
