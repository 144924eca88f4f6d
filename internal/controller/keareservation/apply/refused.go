// SPDX-License-Identifier: Apache-2.0

package apply

import (
	"context"
	"errors"
	"net/netip"
	"slices"
	"strings"

	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/kea"
)

// kea-dhcp6 stores a host in memory before it checks the host's addresses and prefixes, and keeps
// the host if one of them is taken. It then gives the address to whichever client asks first.
// Lookups by identifier and listings return the refused host, but lookups by address do not
// (TestReservation6InMemory).

// addressTakenInMemory identifies that refusal, which has no result code of its own.
const addressTakenInMemory = "There's already reservation for this address/prefix"

// dropRefused deletes the host that kea-dhcp6 has kept after refusing a write. The store is then in
// the same state as a database after the same refusal.
func (s server) dropRefused(ctx context.Context, step decide.Step, werr error) error {
	rejected, ok := errors.AsType[*kea.RejectedError](werr)
	if !ok || s.desired.Family != kea.DHCPv6 || !strings.Contains(rejected.Text, addressTakenInMemory) {
		return nil
	}
	err := s.Client().DeleteReservation(ctx, step.Store.Place, step.Want.SubnetID, step.Want.Identifier)
	if errors.Is(err, kea.ErrNotFound) {
		return nil
	}
	if err != nil {
		s.noteFailed(step)
		return wrap("cannot remove the reservation that Kea refused but kept", err)
	}
	s.noteRollback(removalOf(step.Store, step.Want))
	return nil
}

// withRefused adds the device's host to the holders of an address if Kea's lookup may have missed
// it. Otherwise the mirror would forget a refused host before it has been withdrawn.
func (s server) withRefused(holders []kea.Reservation, at kea.Store, subnetID uint32, a netip.Addr) []kea.Reservation {
	isOwn := func(r kea.Reservation) bool { return r.Identifier == s.desired.Device }
	if s.desired.Family != kea.DHCPv6 || at.Place != kea.TargetMemory || slices.ContainsFunc(holders, isOwn) {
		return holders
	}
	for _, c := range s.mirror.Copies(s.Name, s.desired.Device) {
		if c.Store == at && c.Host.SubnetID == subnetID && c.Host.HasAddress(a) {
			return append(holders, c.Host)
		}
	}
	return holders
}
