// SPDX-License-Identifier: Apache-2.0

// Package keasubnet tells the shell for managed resources (internal/lifecycle) what KeaSubnets are.
//
//	KeaSubnet ──desired.go──▶ subnet.Desired ──▶ internal/subnet/apply ──▶ subnet.Plan ──status.go──▶ status
package keasubnet
