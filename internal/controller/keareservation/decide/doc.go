// SPDX-License-Identifier: Apache-2.0

// Package decide plans one host reservation. It determines which fields Kea should store for a
// device, who owns the reservation, and which steps bring Kea to that state. The package is pure:
// it uses no clock, goroutine, lock or I/O.
//
//	Desired ─────────────┐
//	Owner ───────────────┤
//	                     ├──▶ Decide ──▶ Plan{State, Message, Addresses, Steps}
//	View  memory@kea1 ───┤                              │
//	View  database@kea1 ─┘                              ▼
//	 (one per store)                      Step{Store, Add|Update|Remove, Want}
//
// A [View] contains the last known content of one store, which is either a server's memory or its
// hosts-database. Servers that share a database each have a View of it, but a plan changes the
// database only once. [Decide] checks all stores before it plans any step, so that an objection from
// one server does not leave the servers with different reservations.
//
// Package option merges, compares and checks DHCP options.
//
// decide.go contains the checks in order of precedence, and states.go maps each state to its
// meaning for users, and each reason to its [Evidence].
// Functions never modify their arguments, so callers may keep results and share
// arguments between goroutines.
package decide
