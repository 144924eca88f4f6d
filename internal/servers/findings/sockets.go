// SPDX-License-Identifier: Apache-2.0

package findings

import (
	"net/netip"
	"slices"
	"strings"

	"github.com/vitistack/provider-kea/internal/kea"
)

// checkSockets reports the DHCP sockets that Kea could not open. With "*" in interfaces-config, Kea also
// lists the interfaces that no client uses, and it never lists its open sockets. An error is therefore only a
// warning, unless the configuration shows that the interface is in use.
func checkSockets(s *Server) []Finding {
	if len(s.SocketErrors) == 0 {
		return nil
	}
	failed := Finding{
		Severity: Error,
		Message:  "Kea could not open its DHCP sockets when it last loaded its configuration",
		Remedy:   "bring the interface up with an address, free the port, or list only the interfaces in use in interfaces-config, and then reload Kea",
	}
	all := socketErrorOf(strings.Join(s.SocketErrors, " "))
	interfaces := s.interfaces()
	listensEverywhere := slices.Contains(interfaces, "*")
	// Errors about other interfaces come from a reload that is newer than the known configuration, or
	// from an interface that appeared while Kea was starting.
	concernsListedInterface := slices.ContainsFunc(interfaces, all.names)
	if concernsListedInterface && !listensEverywhere {
		failed.Silent = !slices.ContainsFunc(interfaces, func(name string) bool { return !all.names(name) })
		return Listing(s.SocketErrors, "socket", failed)
	}
	inUse := slices.DeleteFunc(slices.Clone(s.SocketErrors), func(text string) bool { return !s.usesInterfaceOf(socketErrorOf(text)) })
	if len(inUse) > 0 {
		return Listing(inUse, "socket", failed)
	}
	if listensEverywhere {
		return Listing(s.SocketErrors, "socket", Finding{
			Severity: Warning,
			Message:  "Kea does not listen on some interfaces, which is harmless if no client or relay uses them",
			Remedy:   `list the interfaces in use instead of "*" in interfaces-config, so that the provider can tell a failed network from a spare port`,
		})
	}
	return Listing(s.SocketErrors, "socket", Finding{Severity: Info, Message: "Kea does not listen on some interfaces that no subnet names"})
}

// interfaces returns the names in interfaces-config. It assumes "*" if the configuration is unknown.
func (s *Server) interfaces() []string {
	if s.Configuration == nil {
		return []string{"*"}
	}
	return s.Configuration.Globals.Interfaces
}

// usesInterfaceOf reports whether the configuration names the interface of a socket error, or has a subnet
// that contains the socket's address.
func (s *Server) usesInterfaceOf(e socketError) bool {
	if s.Configuration == nil {
		return false
	}
	for _, selector := range s.Configuration.Selectors {
		if e.names(selector.Interface) {
			return true
		}
	}
	return slices.ContainsFunc(s.interfaces(), e.names) || slices.ContainsFunc(s.Configuration.SubnetList(), e.isIn)
}

// A socketError is Kea's text about a socket, such as "the interface eth1 is down" or "Failed to open socket
// on interface eth1, reason: Failed to bind socket 16 to 10.0.0.1/port=67".
type socketError struct {
	words     []string
	addresses []netip.Addr
}

func socketErrorOf(text string) socketError {
	e := socketError{words: strings.FieldsFunc(text, func(r rune) bool { return strings.ContainsRune(" ,/", r) })}
	for _, word := range e.words {
		if a, err := netip.ParseAddr(word); err == nil {
			e.addresses = append(e.addresses, a)
		}
	}
	return e
}

func (e socketError) names(name string) bool { return slices.Contains(e.words, name) }

func (e socketError) isIn(sub kea.Subnet) bool {
	return slices.ContainsFunc(e.addresses, sub.Prefix.Contains)
}
