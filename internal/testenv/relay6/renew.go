// SPDX-License-Identifier: Apache-2.0

package relay6

import (
	"fmt"
	"net/netip"
	"time"

	"github.com/insomniacslk/dhcp/dhcpv6"
)

// Renew renews a device's lease. It returns ErrNoAddress if Kea does not extend the lease of that address.
func (r *Relay) Renew(d Device, address netip.Addr, within time.Duration) error {
	advertise, err := r.Solicit(d, address, within) // A RENEW needs the server's DUID.
	if err != nil {
		return err
	}
	renew, err := d.solicit()
	if err != nil {
		return err
	}
	renew.MessageType = dhcpv6.MessageTypeRenew
	renew.AddOption(dhcpv6.OptServerID(advertise.Options.ServerID()))
	renew.Options.OneIANA().Options.Add(&dhcpv6.OptIAAddress{IPv6Addr: address.AsSlice()})
	reply, err := r.exchange(renew, d, address, within)
	if err != nil {
		return err
	}
	ia := reply.Options.OneIANA()
	if ia == nil {
		return ErrNoAddress
	}
	for _, a := range ia.Options.Addresses() {
		if a.IPv6Addr.Equal(address.AsSlice()) && a.ValidLifetime > 0 {
			return nil
		}
	}
	return fmt.Errorf("%w: the reply contains %s", ErrNoAddress, ia)
}
