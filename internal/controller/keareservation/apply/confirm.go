// SPDX-License-Identifier: Apache-2.0

package apply

import (
	"context"

	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers"
)

// confirm reads who else has a tentative address, so that the next plan withdraws the address if it
// is contested. It reports whether it had anything to read.
func (e *executor) confirm(ctx context.Context) (read bool, _ error) {
	if !e.desired.Past.MayWithdraw {
		return false, nil
	}
	v := e.views((*servers.Server).CheckUsable)
	addresses := decide.TentativeAddresses(v.stores, e.desired, e.owner)
	if len(addresses) == 0 {
		return false, nil
	}
	allocated := decide.IsAllocated(v.stores, e.desired, addresses[0])
	if !allocated && !e.acceptsDuplicates(v) {
		return false, nil
	}
	err := e.onEachStore(v, func(s server, v decide.View, stores []kea.Store) error {
		if !s.acceptsDuplicate(v) {
			return nil
		}
		return s.readHoldersIn(ctx, stores, v, addresses)
	})
	if err == nil && allocated {
		// A client's DHCPREQUEST for the address may have overtaken the add.
		_, err = e.readLeaseOfAddress(ctx, v, addresses[0])
	}
	return true, err
}

// acceptsDuplicates reports whether any server may have accepted an address that another host has.
func (e *executor) acceptsDuplicates(v views) bool {
	for _, s := range v.servers {
		for _, store := range v.stores {
			if store.Server == s.Name && store.SubnetFound && (server{s, e}).acceptsDuplicate(store) {
				return true
			}
		}
	}
	return false
}

// acceptsDuplicate reports whether the server may have accepted an address that another host has. Only
// kea-dhcp4 refuses a duplicate reliably, and only within one subnet in its own memory.
func (s server) acceptsDuplicate(v decide.View) bool {
	onlyMemory := v.Store.Place == kea.TargetMemory && len(s.stores()) == 1
	if !onlyMemory || s.desired.Family == kea.DHCPv6 {
		return true
	}
	return !s.AddressesUnique() || usesGlobalReservations(v)
}
