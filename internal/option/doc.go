// SPDX-License-Identifier: Apache-2.0

// Package option brings wanted DHCP options into those that Kea has for a host or a subnet. Options that belong to
// somebody else stay, and a difference in spelling alone is none. It is pure: values in, values out, and nothing that
// is passed in is modified.
//
//	observed (Kea's options)         ─┐
//	want     (the options of a spec) ─┼──Merge──▶ options to write ──Marks──▶ names for the mark of ownership
//	before   (the names in the mark) ─┘                 │
//	                                                    └──Lost──▶ options whose content writing would erase
//
// The mark names the options that are managed, so that one that is no longer wanted can be told from one that somebody
// else has set.
package option
