// SPDX-License-Identifier: Apache-2.0

// Package option merges the desired DHCP options into the options that Kea has for a reservation,
// pool or subnet, and checks that clients will receive them ([Check]). Merging preserves options that
// the resource does not manage and ignores differences in spelling. All functions are pure and do
// not modify their arguments.
//
//	observed (Kea's options)         ─┐
//	want     (the options of a spec) ─┼──Merge──▶ options to write ──Marks──▶ names for the ownership marker
//	before   (names in the marker)   ─┘                 │
//	                                                    └──Lost──▶ options whose content writing would erase
//
// The ownership marker lists the managed options. That distinguishes an option that was removed
// from the spec from an option that someone else has set.
package option
