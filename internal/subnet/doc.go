// SPDX-License-Identifier: Apache-2.0

// Package subnet decides what it takes for a subnet to be on all servers as a resource wants it. It is pure: it does no I/O, and
// has no clock.
//
//	Desired, a View of each server ──Decide──▶ Plan{State, Message, Steps}
//	                                  │
//	                                  └ checks (checks.go), then the desired configuration of each server (merge.go)
//
// The servers are decided on together: one obstacle on one of them, and nothing is written to any. Two servers that work as a
// pair, and of which only one has the subnet, serve nobody in it, and after ten clients give up high availability for all
// subnets.
package subnet
