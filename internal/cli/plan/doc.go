// SPDX-License-Identifier: Apache-2.0

// Package plan predicts what the provider would do with a set of resources, for provider plan.
//
//	files ────▶ manifest ─┐                  ┌─▶ external clients, in a dry run ─▶ mirror
//	                      ├─▶ items ─▶ planner ◀──────── status and planned writes ───┘
//	cluster ──▶ expand ───┘                  └─▶ Report ─▶ text or JSON
//
// The package makes no decision about Kea. It reconciles each resource with the controllers' own
// external client, in a dry run that applies each write to the mirror instead of Kea (see package
// dryrun), and reports the resulting status. Subnets are planned before reservations. As in the
// provider, a blocked resource is reconciled again when a write removes its obstacle.
package plan
