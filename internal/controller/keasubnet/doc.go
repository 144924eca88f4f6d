// SPDX-License-Identifier: Apache-2.0

// Package keasubnet contains the external client of KeaSubnets. Package lifecycle runs the client on
// crossplane-runtime's managed reconciler.
//
//	spec ──desired.go──▶ subnet.Desired ──external.go──▶ package apply ──▶ subnet.Plan ──status.go──▶ status
package keasubnet
