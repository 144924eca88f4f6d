// SPDX-License-Identifier: Apache-2.0

// Package keareservation is the kinds KeaReservation and KeaReservation6. kind.go and markers.go implement
// lifecycle.Kind, and external.go is the external client. Package decide plans a change, and package apply
// sends it to Kea.
//
//	resource ──convert.go──▶ Reservation ──desired.go──▶ decide.Desired ──external.go──▶ package apply
//	                              ▲                                                           │
//	                              └──────── status.go, conditions.go ◀── apply.Observation ◀──┘
//
// late_init.go copies the leased address into the spec. allocate.go tells an allocation which addresses
// other resources name. adopt.go and inherit.go apply lifecycle.Rivals to reservations, and held_loop.go serves
// the reservations of deleted resources. [Reservation.Past] interprets the status and the annotations.
// import.go turns the reservations in Kea into specs.
package keareservation
