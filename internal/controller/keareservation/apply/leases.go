// SPDX-License-Identifier: Apache-2.0

package apply

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"time"

	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// expiresLease reports whether the device's leases end when its reservation is deleted.
func (e *executor) expiresLease() bool {
	if e.held != nil {
		return e.held.ExpireLease && !e.deletion.KeepsLease
	}
	return e.set.Release().ExpireLease && !e.deletion.KeepsLease
}

// endLeases ends the device's leases in the subnet of each reservation that has the resource's marker.
// Kea's lease commands do not compare the client, so each lease is read just before it is ended.
func (s server) endLeases(ctx context.Context, left []decide.Copy) error {
	for _, c := range left {
		sub, served := s.mirror.Resolve(s.Name, kea.SubnetRef{ID: c.Host.SubnetID})
		_, marked := ownership.OwnerOf(&c.Host)
		if !marked || !served || !s.mirror.Settings(s.Name).LeasesKnown {
			continue
		}
		if err := s.RefreshLeases(ctx, s.desired.Device); err != nil {
			return wrap("cannot read the device's leases", err)
		}
		addresses := c.Host.Addresses()
		query := mirror.Query{Device: s.desired.Device, Subnet: func(string) kea.SubnetRef { return kea.SubnetRef{ID: sub.ID} }}
		if views, _ := s.mirror.Views([]string{s.Name}, query, time.Now()); len(views) > 0 {
			for _, l := range views[0].Leases {
				addresses = append(addresses, l.IPAddress)
			}
		}
		slices.SortFunc(addresses, netip.Addr.Compare)
		for _, a := range slices.Compact(addresses) {
			if err := s.endLease(ctx, sub.ID, a); err != nil {
				return fmt.Errorf("cannot end the lease of %s on server %s: %w", a, s.Name, err)
			}
		}
	}
	return nil
}

func (s server) endLease(ctx context.Context, subnetID uint32, a netip.Addr) error {
	lease, err := s.Client().LeaseOfAddress(ctx, a)
	if errors.Is(err, kea.ErrNotFound) {
		return nil
	}
	if err != nil {
		return err
	}
	if !decide.EndsLease(lease, subnetID, s.desired.Device, s.deletion.Time, time.Now()) {
		return nil
	}
	err = s.Client().EndLease(ctx, lease)
	s.set.LogCommand(s.endedLease(lease), err)
	if err != nil {
		return err
	}
	_, err = s.ReadLeaseOfAddress(ctx, a)
	return err
}
