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
	// Host is empty if the database runs on the server's own machine.
	Host string
	Port int
}

// IsSharedWith reports whether another server's database is likely to be the same database. Two local
// databases are distinct, but one server may name the machine on which the other server runs.
func (d LeaseDatabase) IsSharedWith(other LeaseDatabase) bool {
	switch {
	case d.Type == "" || d.Type != other.Type || d.Name != other.Name:
		return false
	case d.Host == "" || other.Host == "":
		return d.Host != other.Host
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

func (w wireLeaseDatabase) database() LeaseDatabase {
	if w.Type == "" || w.Type == "memfile" {
		return LeaseDatabase{}
	}
	out := LeaseDatabase{Type: w.Type, Name: w.Name, Port: cmp.Or(w.Port, defaultDatabasePorts[w.Type])}
	if host := strings.TrimSuffix(strings.ToLower(w.Host), "."); !isLocalDatabaseHost(host) {
		out.Host = host
	}
	return out
}

func isLocalDatabaseHost(host string) bool {
	address, _ := netip.ParseAddr(host)
	isSocket := strings.HasPrefix(host, "/")
	return host == "localhost" || address.IsLoopback() || isSocket
}
