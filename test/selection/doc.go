// SPDX-License-Identifier: Apache-2.0

// Package selection checks on random sites that a reservation harms no machine, and that its status is
// true. It runs the provider's reconciler with an in-memory API server. It judges only by the stored resource,
// and by DHCP exchanges with a real Kea before and after the provider's writes:
//
//   - (a) No other machine's answer changes.
//   - (b) The machine keeps its answer, and every setting that the spec does not name.
//   - (c) With the reason Reserved, the machine gets the published address and the settings of the spec.
//   - (d) With the reason AwaitingLease, the machine can get a lease, and that lease is then pinned.
//   - (e) Only an address in the spec renumbers the machine.
//   - (f) A correct spec on a simple site is not blocked and has no warning.
//
// `make faults` runs 2,000 sites per family. To repeat one site, run
//
//	go test ./test/selection -run /DHCPv4 -first-seed=7 -sites=1
package selection
