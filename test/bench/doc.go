// SPDX-License-Identifier: Apache-2.0

// Package bench measures the cost of a fleet of machines. `make bench` runs it, prints the results and
// writes them to docs/design/benchmarks.md. The API server, etcd, Kea and the provider are the real
// programs on one computer. The provider is built without the race detector.
//
// The parts Fleet and Database run these steps on a hot-standby pair:
//
//	networks  a namespace and a generated subnet for every 20 machines
//	creation  all machines are registered, and then boot by DHCP
//	waiting   machines that stay off, and then boot one by one
//	saving    a new machine every 3 seconds (Fleet only)
//	start-up  a provider that finds everything in place
//	restore   a server that has lost its configuration file (Fleet only)
//	day       the machines renew, guests come and go, and the leader changes
//
// The part Plan also uses a pair, and the other parts use one server.
// benchmarks.md lists the parts and the variables.
//
// Each step waits for a condition and measures how long that takes. No step fails because it is slow. The
// packages' own tests check the figures that do not depend on the computer's speed.
package bench
