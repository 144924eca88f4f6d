// SPDX-License-Identifier: Apache-2.0

// Package keasubnet is the kinds KeaSubnet and KeaSubnet6, whose API types only resource.go knows. kind.go
// and markers.go implement lifecycle.Kind, and external.go is the external client. Package decide plans a
// change, and package apply sends it to Kea.
//
//	spec ──desired.go──▶ decide.Desired ──external.go──▶ package apply ──▶ decide.Plan ──status.go──▶ status
//
// A subnet is converted in three directions, all driven by the table in convert_fields.go: from the
// spec to the settings to write, from Kea to the status, and from the status back to a configuration
// that restores a lost subnet. import.go turns the subnets in Kea into specs.
package keasubnet
