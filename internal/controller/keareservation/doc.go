// SPDX-License-Identifier: Apache-2.0

// Package keareservation contains the external client of KeaReservations and KeaReservation6s.
// Package lifecycle runs the client on crossplane-runtime's managed reconciler, once for each kind.
// The client reads and writes both kinds in the common form of package convert.
//
//	spec ──desired.go──▶ reservation.Desired ──external.go──▶ package apply ──▶ apply.Observation ──status.go──▶ status
//
// kind.go describes the kind to package lifecycle. late_init.go copies the leased address into the
// spec. allocate.go tells an allocation which addresses other resources name.
// adopt.go and inherit.go apply lifecycle.Rivals to reservations. last_known.go reads the
// previous observation from the status. lease_confirmed.go derives the LeaseConfirmed condition.
package keareservation
