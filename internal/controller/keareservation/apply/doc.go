// SPDX-License-Identifier: Apache-2.0

// Package apply writes host reservations to the servers of a set. It builds the views for package
// reservation and executes the resulting plans.
//
//	Observe ──▶ mirror ──views──▶ reservation.Observe                 never waits
//	Refresh ──▶ single reads ──▶ mirror                               a command or two
//	Reserve ──▶ single reads ──▶ reservation.Decide ──▶ steps, each read back      all servers at once
//	Restore ──▶ mirror ──▶ reservation.Decide ──▶ steps that only add a lost host
//	Release ──▶ single reads ──▶ what is left to remove                            all servers at once
//
// Before a write, the package reads the device's hosts and the holders of its address. It skips
// these reads before an add if Kea itself would reject a conflict (prepare.go). After a write, it
// reads the host back. Hosts that are restored after a Kea restart are not read back one by one,
// because there may be very many; the next snapshot confirms them.
//
// A new address is read back by address too, and is withdrawn if another device has it (confirm.go).
// An allocation chooses an address from the mirror and checks its lease in Kea (allocate.go).
//
// The package keeps no state between calls. The mirror stores what is known about Kea, and the
// servers track the resources that wait for them.
package apply
