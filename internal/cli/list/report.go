// SPDX-License-Identifier: Apache-2.0

package list

import (
	"net/netip"
	"time"

	"github.com/vitistack/provider-kea/internal/cli/explain"
	"github.com/vitistack/provider-kea/internal/servers/allocation"
)

// Status is the part that both reports share. The JSON form of a report is the output for scripts, and its texts
// are safe to print.
type Status struct {
	// Complete is false if something could not be read. Notes then name the cause.
	Complete bool     `json:"complete"`
	Notes    []string `json:"notes"`
}

func statusOf(sources []*Source) Status {
	status := Status{Complete: true}
	for _, from := range sources {
		status.addUnread(from.unread...)
	}
	return status
}

func (s *Status) addUnread(notes ...string) {
	s.Notes = append(s.Notes, notes...)
	s.Complete = len(s.Notes) == 0
}

// Presence names the servers that have an object in this form.
type Presence struct {
	Servers []string `json:"servers"`
	// MissingOn contains the servers that disagree: they lack the object, or have it in another form.
	MissingOn []string `json:"missingOn,omitempty"`
}

// An AddressReport lists the reservations and leases, sorted by daemon and address.
type AddressReport struct {
	Status

	Addresses []Address `json:"addresses"`

	now time.Time
}

// An Address is one client's reservation of an address, its lease of the address, or both.
type Address struct {
	Daemon string `json:"daemon"`
	// Address is zero for a reservation without an address whose client has no lease.
	Address netip.Addr `json:"address,omitzero"`
	// Subnet is zero if no subnet of the server applies.
	Subnet netip.Prefix `json:"subnet,omitzero"`
	// Client has the form that provider explain accepts. It is empty for a declined lease.
	Client      string       `json:"client,omitempty"`
	Reservation *Reservation `json:"reservation,omitzero"`
	Lease       *Lease       `json:"lease,omitzero"`

	// leaseUnknown means that the leases of no server could be read.
	leaseUnknown bool
}

// A Reservation is a host reservation.
type Reservation struct {
	Hostname string `json:"hostname,omitempty"`
	// Owner is nil if the reservation has no ownership marker.
	Owner  *explain.Owner `json:"owner,omitzero"`
	Global bool           `json:"global,omitzero"`
	// WithoutAddress means that the client gets its address from a pool.
	WithoutAddress bool `json:"withoutAddress,omitzero"`

	Presence
}

// A Lease is an active or a declined lease.
type Lease struct {
	Hostname string `json:"hostname,omitempty"`
	// Expires is the latest end on any server. It is zero for an infinite lease.
	Expires time.Time `json:"expires,omitzero"`
	// Declined means that a client found the address in use. Kea withholds the address until the lease ends.
	Declined bool `json:"declined,omitzero"`

	Presence
}

// A SubnetReport lists the subnets, sorted by prefix.
type SubnetReport struct {
	Status

	Subnets []Subnet `json:"subnets"`
}

// A Subnet is a subnet with its usage on all servers. Each count is a number of distinct addresses, and is nil if it
// is unknown.
type Subnet struct {
	Daemon string       `json:"daemon"`
	Subnet netip.Prefix `json:"subnet"`
	ID     uint32       `json:"subnetId"`
	// Owner is nil if the subnet has no ownership marker, or if the marker could not be read.
	Owner *explain.Owner `json:"owner,omitzero"`

	// Reserved includes ReservedOutsidePools.
	Reserved             int  `json:"reserved"`
	ReservedOutsidePools *int `json:"reservedOutsidePools,omitzero"`
	// Leases includes the leases of reserved addresses.
	Leases *int `json:"leases,omitzero"`
	// Allocatable is nil for an IPv6 subnet.
	Allocatable *Allocatable `json:"allocatable,omitzero"`

	Presence

	ownerUnknown bool
}

// Allocatable counts the addresses that an allocation chooses from, as provider doctor does.
type Allocatable struct {
	Scope allocation.Scope `json:"scope"`
	Total uint64           `json:"total"`
	Free  uint64           `json:"free"`
}
