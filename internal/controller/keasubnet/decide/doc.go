// SPDX-License-Identifier: Apache-2.0

// Package decide plans the steps that make a subnet match its spec on all servers. It does no I/O and
// has no clock.
//
//	Desired, a View of each server ──Decide──▶ Plan{State, Message, Steps}
//
// [Decide] computes each server's configuration (merge.go) and then runs the checks (checks.go). An
// obstacle on one server blocks the change on all of them, because an HA pair in which only one
// server has the subnet serves none of its clients, and terminates high availability after ten of
// them. While the spec is blocked, the plan only restores the last good subnet (last_good.go).
package decide
