// SPDX-License-Identifier: Apache-2.0

// Package keareservation contains the external client of KeaReservations. Package lifecycle runs the
// client on crossplane-runtime's managed reconciler.
//
//	spec ──desired.go──▶ reservation.Desired ──external.go──▶ package apply ──▶ apply.Observation ──status.go──▶ status
//
// kind.go describes the kind to package lifecycle. late_init.go copies the leased address into the
// spec. adopt.go decides which of several resources may take over a reservation, and inherit.go
// decides which resource inherits the reservation of a deleted one. last_known.go reads the previous
// observation from the status.
package keareservation
