// SPDX-License-Identifier: Apache-2.0

// Package reservation decides about one host reservation: which fields Kea should have for a device, who
// owns the reservation, and which steps bring Kea there. It is pure: functions from values to values,
// without clock, goroutine, lock or I/O.
//
//	Desired ─────────────┐
//	Owner ───────────────┤
//	                     ├──▶ Decide ──▶ Plan{State, Message, Address, Steps}
//	View  memory@kea1 ───┤                              │
//	View  database@kea1 ─┘                              ▼
//	 (one per store)                      Step{Store, Add|Update|Remove, Want}
//
// A View has the last known content of one store: the hosts in the memory of a server, or in its
// hosts-database. Servers that share a database have a View of it each, and a plan changes it once. Decide looks at
// all stores before it plans a step for any of them, so that several servers never end up with different
// reservations because one of them refuses.
//
// DHCP options are merged and compared by package option.
//
// decide.go is the chain of checks, in order of precedence; states.go has the one table of the
// states, with their meaning for users. Values are never modified: everything that is returned may be kept,
// and everything that is passed in may be shared between goroutines.
package reservation
