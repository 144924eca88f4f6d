// SPDX-License-Identifier: Apache-2.0

package keatest

import "github.com/vitistack/provider-kea/internal/kea"

// This file lets tests change the stores directly, as another client of Kea would.

// databaseState is a server's connection to its database.
type databaseState struct {
	of *Database
	// breaking means that the database is down but the server has not noticed yet. lost means that
	// the server has noticed and dropped the backend (on-fail: serve-retry-continue).
	breaking, lost bool
}

// LoseDatabase simulates a database outage with on-fail: serve-retry-continue. The next command
// that needs the database fails with "connectivity lost". After that, reads return "not found" and
// writes report that no database is configured.
func (s *Server) LoseDatabase() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.database.breaking = true
}

// RestoreDatabase ends the outage. No data is lost.
func (s *Server) RestoreDatabase() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.database.breaking = false
	s.database.lost = false
}

// Reservations returns the hosts in one store, including the content of opaque options.
func (s *Server) Reservations(target kea.OperationTarget) []kea.Reservation {
	hosts := s.place(target).find(func(kea.Reservation) bool { return true })
	out := make([]kea.Reservation, 0, len(hosts))
	for _, h := range hosts {
		out = append(out, h.Reservation)
	}
	return out
}

// PutReservation adds or replaces a host without checking for conflicts. The host is normalized as
// Kea would store it.
func (s *Server) PutReservation(target kea.OperationTarget, r kea.Reservation) {
	s.put(target, host{Reservation: r})
}

// KeepInFile makes the hosts now in memory survive restarts and reloads, as if an administrator had
// written them into the configuration file. Unlike config-write, it keeps opaque options intact.
func (s *Server) KeepInFile() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.persisted = s.memory.clone()
}

// PutUnreadable is like PutReservation, but the host is returned in a form that cannot be parsed.
func (s *Server) PutUnreadable(target kea.OperationTarget, r kea.Reservation) {
	s.put(target, host{Reservation: r, unreadable: true})
}

// PutRefused adds or replaces a database host that Kea refuses to read, as happens when the type of
// one of its options has changed.
func (s *Server) PutRefused(r kea.Reservation) {
	s.put(kea.TargetDatabase, host{Reservation: r, refusal: "unable to convert the value 'x' to integer data type"})
}

func (s *Server) put(target kea.OperationTarget, h host) {
	s.DropReservation(target, h.Reservation)
	h.Reservation = s.canonical(h.Reservation)
	s.place(target).add(h, allowSharedAddresses)
}

// DropReservation removes the host with the subnet-id and identifier of r, if there is one.
func (s *Server) DropReservation(target kea.OperationTarget, r kea.Reservation) {
	r = s.canonical(r)
	s.place(target).remove(func(h kea.Reservation) bool { return h.SubnetID == r.SubnetID && h.Identifier == r.Identifier })
}

func (s *Server) canonical(r kea.Reservation) kea.Reservation {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.options.canonical(&r); err != nil {
		panic("keatest: " + err.Error())
	}
	return r
}

// place returns the store for a target. It takes the server's lock, so commands must not call it.
func (s *Server) place(target kea.OperationTarget) *store {
	s.mu.Lock()
	defer s.mu.Unlock()
	if target == kea.TargetMemory {
		return s.memory
	}
	if s.database.of == nil {
		panic("keatest: this server has no database")
	}
	return s.database.of.store(s.options.family())
}
