// SPDX-License-Identifier: Apache-2.0

package kea

import (
	"cmp"
	"net/netip"
	"strings"
)

// A LeaseDatabase identifies the SQL database in which a server stores its leases. It contains no
// credentials. The zero value stands for a lease file.
type LeaseDatabase struct {
	// Type is postgresql or mysql in Kea 3.0.
	Type string
	Name string
	// IsLocal means that the database runs on the server's own machine. Host then identifies that machine.
	IsLocal bool
	Host    string
	Port    int
}

// MayReplicate reports whether another server's database can be a node or a proxy of the same database. Kea's
// configuration does not show that.
func (d LeaseDatabase) MayReplicate(other LeaseDatabase) bool {
	return d.Type != "" && d.Type == other.Type && d.Name == other.Name
}

// IsSharedWith reports whether another server's database is likely to be the same database.
func (d LeaseDatabase) IsSharedWith(other LeaseDatabase) bool {
	switch {
	case !d.MayReplicate(other):
		return false
	case d.IsLocal != other.IsLocal:
		return true // One server probably names the machine on which the other server runs.
	default:
		return d.Host == other.Host && d.Port == other.Port
	}
}

// wireLeaseDatabase contains the members of lease-database that are no secrets.
type wireLeaseDatabase struct {
	Type    string `json:"type"`
	Persist *bool  `json:"persist"`
	Name    string `json:"name"`
	Host    string `json:"host"`
	Port    int    `json:"port"`
}

// defaultDatabasePorts contains the ports that the client libraries use if Kea sets none.
var defaultDatabasePorts = map[string]int{"mysql": 3306, "postgresql": 5432}

// database returns the lease database of a server that runs on machine.
func (w wireLeaseDatabase) database(machine string) LeaseDatabase {
	if w.Type == "" || w.Type == "memfile" {
		return LeaseDatabase{}
	}
	out := LeaseDatabase{
		Type: w.Type,
		Name: w.Name,
		Host: strings.TrimSuffix(strings.ToLower(w.Host), "."),
		Port: cmp.Or(w.Port, defaultDatabasePorts[w.Type]),
	}
	if isLocalDatabaseHost(out.Host) {
		out.IsLocal = true
		out.Host = machine
	}
	return out
}

// machine returns a name that is equal for the clients of two servers on one machine.
func (c *Client) machine() string {
	switch address := c.Address(); {
	case address.IsLoopback():
		return "localhost"
	case address.IsValid():
		return address.String()
	default:
		return c.host
	}
}

func isLocalDatabaseHost(host string) bool {
	if host == "" || host == "localhost" {
		return true
	}
	address, _ := netip.ParseAddr(host)
	isSocket := strings.HasPrefix(host, "/")
	return address.IsLoopback() || isSocket
}
