// SPDX-License-Identifier: Apache-2.0

// Package bench measures the cost of a fleet of machines. `make bench` runs it, prints the results and
// writes them to docs/design/benchmarks.md. The API server, etcd, Kea and the provider are the real
// programs on one computer. The provider is built without the race detector.
//
//	limits    the request rates that the API server and Kea allow for otherwise idle clients
//	pinned    N machines with a lease, all at once
//	rest      two minutes in which nothing happens
//	waiting   machines whose leases come later
//	repair    one new machine while all are enqueued; a deletion in Kea; a Kea restart
//	start-up  a provider that finds everything in place
//	subnets   new KeaSubnets, all at once; a Kea that has lost them
//
// Separate parts measure the commands, allocated addresses, dual-stack machines, restores and
// kea-operator. PROFILES=directory saves CPU and heap profiles of the provider and the API server.
//
// Each step waits for a condition and measures how long that takes. No step fails because it is slow. The
// packages' own tests check the figures that do not depend on the computer's speed.
package bench
