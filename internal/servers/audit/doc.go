// SPDX-License-Identifier: Apache-2.0

// Package audit decides what the log says about a change in Kea: its cause, and the values that are safe to
// show. The rules are the same for all kinds. The package does no I/O.
package audit
