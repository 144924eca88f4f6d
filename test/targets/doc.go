// SPDX-License-Identifier: Apache-2.0

// Package targets tests the Makefile's targets and the repository's scripts as a user runs them, against a real
// API server and a real Kea.
package targets
