// SPDX-License-Identifier: Apache-2.0

package kea

import (
	"errors"
	"fmt"
	"net/netip"
)

// noAddress is what Kea returns for an unset next-server.
const noAddress = "0.0.0.0"

// wireReservation is a host reservation as Kea writes it.
type wireReservation struct {
	identifiers
	wireAddresses
	plainReservation
}

// wireAddresses replaces ip-address in DHCPv6.
type wireAddresses struct {
	IPAddresses []netip.Addr `json:"ip-addresses,omitempty"`
}

// plainReservation is a Reservation without its methods.
type plainReservation Reservation

// UnmarshalJSON decodes a host reservation from Kea's JSON. Empty lists and maps become nil, so
// that an unset value equals Kea's default. The identifier is not validated.
func (r *Reservation) UnmarshalJSON(raw []byte) error {
	var w wireReservation
	if err := decode(raw, &w); err != nil {
		return fmt.Errorf("cannot read a host reservation: %w", err)
	}
	out := Reservation(w.plainReservation)
	out.Identifier = w.identifier()
	if len(w.IPAddresses) > 0 {
		if !allIPv6(w.IPAddresses) {
			return errors.New("cannot read a host reservation: ip-addresses contains a value that is not an IPv6 address")
		}
		out.SetAddresses(w.IPAddresses...)
	}
	if string(out.Extra[memberPrefixes]) == "[]" {
		delete(out.Extra, memberPrefixes)
		if len(out.Extra) == 0 {
			out.Extra = nil
		}
	}
	if out.NextServer == noAddress {
		out.NextServer = ""
	}
	if out.IPAddress == netip.IPv4Unspecified() {
		out.IPAddress = netip.Addr{}
	}
	out.ClientClasses = orNil(out.ClientClasses)
	out.OptionData = orNil(out.OptionData)
	if len(out.UserContext) == 0 {
		out.UserContext = nil
	}
	*r = out
	return nil
}

// MarshalJSON encodes a host reservation for Kea, omitting unset members.
func (r Reservation) MarshalJSON() ([]byte, error) { return encode(r.wire()) }

func (r Reservation) wire() *wireReservation {
	var addresses wireAddresses
	if r.IPAddress.Is6() {
		addresses.IPAddresses = r.Addresses()
		r.IPAddress = netip.Addr{}
	}
	return &wireReservation{identifiersOf(r.Identifier), addresses, plainReservation(r)}
}
