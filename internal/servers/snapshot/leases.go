// SPDX-License-Identifier: Apache-2.0

package snapshot

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
)

// ReadLeases reads all leases into the mirror, and returns the number of pages. Concurrent callers
// share one read.
func (s *Source) ReadLeases(ctx context.Context) (pages int, err error) {
	n, err, _ := s.shared.Do("leases", func() (any, error) {
		all := s.mirror.NewLeaseListing(s.name, time.Now())
		claim := s.memory.NewClaim()
		defer claim.Release()
		pages, err := s.pageLeases(ctx, func(page kea.LeasePage) error {
			all.Add(page.Leases)
			return claimListing(claim, all.Memory(), all.Memory())
		})
		if err == nil {
			s.notify(s.mirror.PutLeases(s.name, all))
			s.RecordMemory()
		}
		return pages, err
	})
	return n.(int), err
}

// ReadLeaseOfAddress reads the lease of one address into the mirror, and reports whether it is
// active or declined.
func (s *Source) ReadLeaseOfAddress(ctx context.Context, a netip.Addr) (inUse bool, _ error) {
	asked := time.Now()
	lease, err := s.client().LeaseOfAddress(ctx, a)
	switch {
	case errors.Is(err, kea.ErrNotFound):
		s.notify(s.mirror.PutLeaseOfAddress(s.name, a, nil, asked))
		return false, nil
	case err != nil:
		return false, fmt.Errorf("cannot look up the lease of %s: %w", a, err)
	}
	s.notify(s.mirror.PutLeaseOfAddress(s.name, a, &lease, asked))
	return lease.State == kea.LeaseStateDeclined || lease.Active(asked), nil
}

// CanLookUpLeases reports whether ReadLeasesOf can read a device's leases without reading all leases.
func (s *Source) CanLookUpLeases(id kea.Identifier) bool { return s.client().CanLookUpLeases(id) }

// ReadLeasesOf reads the leases of one device into the mirror.
func (s *Source) ReadLeasesOf(ctx context.Context, id kea.Identifier) error {
	if !s.CanLookUpLeases(id) {
		_, err := s.ReadLeases(ctx)
		return err
	}
	asked := time.Now()
	leases, err := s.client().LeasesOf(ctx, id)
	if err != nil {
		return fmt.Errorf("cannot look up the lease of %s: %w", id, err)
	}
	s.notify(s.mirror.PutLeasesOf(s.name, id, leases, asked))
	return nil
}

// pageLeases passes every page of leases to add, and stops at the first error.
func (s *Source) pageLeases(ctx context.Context, add func(kea.LeasePage) error) (pages int, err error) {
	began := time.Now()
	for page, err := range s.client().LeasePages(ctx, PageSize) {
		if err == nil {
			err = add(page)
		}
		if err != nil {
			return 0, fmt.Errorf("cannot read leases: %w", err)
		}
		if err := pause(ctx, time.Since(began)); err != nil {
			return 0, err
		}
		pages++
		began = time.Now()
	}
	return pages, nil
}
