// SPDX-License-Identifier: Apache-2.0

package kea

// Store identifies where host reservations are stored: a server's memory or its hosts-database.
type Store struct {
	// Server is empty for a hosts-database that several servers share.
	Server string
	Place  OperationTarget
}

// String returns a name such as "memory@kea1".
func (s Store) String() string {
	if s.Server == "" {
		return "shared " + string(s.Place)
	}
	return string(s.Place) + "@" + s.Server
}
