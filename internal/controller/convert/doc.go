// SPDX-License-Identifier: Apache-2.0

// Package convert translates between the API types and Kea's configuration. It does no I/O.
//
// DesiredReservation and DesiredSubnet return the desired state of a resource.
//
// A subnet is converted in three directions, all driven by the table in subnet_fields.go: from the
// spec to the settings to write (SubnetSpec), from Kea to the status (SubnetStatus), and from the
// status back to a configuration that restores a lost subnet (SubnetFromStatus).
package convert
