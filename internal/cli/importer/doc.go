// SPDX-License-Identifier: Apache-2.0

// Package importer turns one read of Kea into manifests for KeaSubnets, KeaReservations and
// KeaReservation6s.
//
// The manifests describe Kea as it is: managing them adds ownership markers and changes nothing
// else. Package convert builds each spec, and the controllers' own decision then confirms that the
// provider would accept the spec without a change. Every other object is skipped with a Note.
package importer
