// SPDX-License-Identifier: Apache-2.0

// Package keareservation says what a KeaReservation wants in Kea, and how that stands. Package lifecycle does all else about it.
//
//	spec ──desired.go──▶ reservation.Desired ──work.go──▶ package apply ──▶ apply.Observation ──status.go──▶ status
//
// kind.go has what the shell asks of a KeaReservation without a look at Kea: what it depends on, and what Kea may have of it.
// adopt.go decides which of several takes a reservation over, and inherit.go who gets that of one that is deleted. last_known.go
// reads from the status how a KeaReservation stood. All but the methods of work are pure functions.
package keareservation
