// SPDX-License-Identifier: Apache-2.0

// Package apply writes host reservations to the servers of a set. It builds the views for package
// decide and executes the resulting plans.
//
//   - [Observe] plans from the mirror, and sends no command.
//   - [Refresh] reads the few objects that the mirror may lack.
//   - [Apply] reads, plans with [decide.Decide], and executes the steps on all servers in parallel.
//   - [Restore] plans from the mirror, and executes only steps that add a lost host.
//   - [Delete] reads what is left to remove, and removes or holds it on all servers in parallel.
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
