// SPDX-License-Identifier: Apache-2.0

// Package bench measures what a fleet of machines costs: `make bench` runs it, prints the table and
// writes it into docs/design/benchmarks.md. The API server, etcd, Kea and the provider are the real
// programs, on one machine, and the provider is built without the race detector.
//
//	limits    what the API server and Kea take from clients that do nothing else
//	pinned    N machines with a lease, all at once
//	rest      two minutes in which nothing happens
//	waiting   machines whose leases come later
//	repair    one new machine while all are woken; a foreign deletion; Kea without its memory
//	start-up  a provider that finds everything in place
//	subnets   new KeaSubnets, all at once; a Kea that has lost them
//
// Separate parts measure the commands, allocated addresses, dual-stack machines, restores and
// kea-operator. PROFILES=directory saves CPU and heap profiles of the provider and the API server.
//
// Each step waits for a condition: how long that takes is what is measured. No step fails because it
// is slow. Figures that do not depend on the machine's speed are held by the tests of the packages.
package bench
