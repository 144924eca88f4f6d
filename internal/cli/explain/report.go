// SPDX-License-Identifier: Apache-2.0

package explain

import (
	"net/netip"
	"time"
)

// A Report answers one question. Its JSON form is the output for scripts, and its texts are safe to print.
type Report struct {
	// Complete is false if a server, its configuration or its hosts-database could not be read.
	Complete bool     `json:"complete"`
	Devices  []Device `json:"devices"`
	// Notes say what could not be read, and what the answers assume.
	Notes []string `json:"notes"`
}

// A Device is what the servers of one daemon know about an identifier.
type Device struct {
	Identifier string   `json:"identifier"`
	Daemon     string   `json:"daemon"`
	Answers    []Answer `json:"answers"`
	// Others are the device's reservations that belong to none of the answers.
	Others []Reservation `json:"otherReservations,omitempty"`
	// Leases has an entry for each server whose leases could be read.
	Leases []ServerLeases `json:"leases"`
}

// An Answer is the result of selection.Explain for one client of a device.
type Answer struct {
	// Servers give this answer if they select one of Subnets for the client.
	Servers []string       `json:"servers"`
	Subnets []netip.Prefix `json:"subnets"`
	// Client lists the identifiers that the client sends.
	Client []string `json:"client"`
	// Offers lists the possible responses to the next request. It is empty if the client gets no address.
	Offers       []Offer       `json:"offers"`
	Reservations []Reservation `json:"reservations"`
}

// An Offer is an address, or else any free address of some pools.
type Offer struct {
	Address netip.Addr `json:"address,omitzero"`
	Pools   []string   `json:"pools,omitempty"`
}

// A Reservation is a host reservation with the verdict on it.
type Reservation struct {
	Identifier string `json:"identifier"`
	// SubnetID is 0 for a global reservation.
	SubnetID  uint32       `json:"subnetId"`
	Addresses []netip.Addr `json:"addresses,omitempty"`
	Hostname  string       `json:"hostname,omitempty"`
	// Owner is nil if the reservation has no ownership marker.
	Owner  *Owner `json:"owner,omitempty"`
	Used   bool   `json:"used"`
	Reason string `json:"reason,omitempty"`
}

// An Owner is the resource in an ownership marker.
type Owner struct {
	Kind     string `json:"kind"`
	Resource string `json:"resource"`
	Cluster  string `json:"cluster"`
	// HeldUntil is set if the resource has been deleted.
	HeldUntil time.Time `json:"heldUntil,omitzero"`
}

// ServerLeases contains a device's leases on one server.
type ServerLeases struct {
	Server string  `json:"server"`
	Leases []Lease `json:"leases"`
}

// A Lease is a lease in any state.
type Lease struct {
	Address  netip.Addr `json:"address"`
	Client   []string   `json:"client"`
	Hostname string     `json:"hostname,omitempty"`
	Active   bool       `json:"active"`
	// Declined means that a client found the address in use. Kea withholds it until the lease ends.
	Declined bool `json:"declined,omitempty"`
	// Expires is zero for an infinite lease.
	Expires time.Time `json:"expires,omitzero"`
}
