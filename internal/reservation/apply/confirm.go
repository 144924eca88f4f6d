// SPDX-License-Identifier: Apache-2.0

package apply

import (
	"context"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/reservation"
	"github.com/vitistack/provider-kea/internal/servers"
)

// confirm reads who else has a tentative address, so that the next plan withdraws the address if it
// is contested. It reports whether it had anything to read.
func (e *executor) confirm(ctx context.Context) (read bool, _ error) {
	if !e.desired.MayWithdraw {
		return false, nil
	}
	v := e.views((*servers.Server).CheckUsable)
	address := reservation.TentativeAddress(v.stores, e.desired, e.owner)
	allocated := reservation.IsAllocated(v.stores, e.desired, address)
	if !address.IsValid() || !allocated && !e.acceptsDuplicates(v) {
		return false, nil
	}
	err := e.onEach(v, func(s server, v reservation.View) error {
		if !s.acceptsDuplicate(v) {
			return nil
		}
		for _, id := range subnetsOfHolders(v) {
			if _, err := s.readHoldersOf(ctx, id, address, e.desired.Device); err != nil {
				return err
			}
		}
		return nil
	})
	if err == nil && allocated {
		// A client's DHCPREQUEST for the address may have overtaken the add.
		_, err = e.readLeaseOfAddress(ctx, v, address)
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

// acceptsDuplicate reports whether the server may have accepted an address that another host has. Kea
// refuses a duplicate reliably only within one subnet in its own memory.
func (s server) acceptsDuplicate(v reservation.View) bool {
	onlyMemory := v.Store.Place == kea.TargetMemory && len(s.mirror.Stores(s.Name)) == 1
	return !onlyMemory || !s.AddressesUnique() || len(subnetsOfHolders(v)) > 1
}
