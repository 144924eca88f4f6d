// SPDX-License-Identifier: Apache-2.0

package apply

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/vitistack/provider-kea/internal/controller/keasubnet/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// readOutside returns decide.View.Outside for a server.
func (e *executor) readOutside(ctx context.Context, v decide.View, source listSource) (string, error) {
	s := e.server(v.Server)
	if !e.desired.Narrows() || s == nil || v.Unavailable != nil {
		return "", nil
	}
	known := e.describeOutside(e.set.Mirror.Content(s.Name, e.desired.Past.Subnet.ID, time.Now()))
	if known != "" || v.Config == nil || source == fromMirror {
		return known, nil
	}
	// The mirror can be a minute old, so read the server before the write.
	return e.readOutsideFromKea(ctx, s, *v.Config)
}

// verifyNarrowing fails a step that has narrowed the subnet although something is outside the new prefix now. Kea
// accepts reservations until the write, keeps them, and cannot start from a file that contains them (integration
// test, TestReservationDuringNarrowing).
func (e *executor) verifyNarrowing(ctx context.Context, s *servers.Server, step decide.Step) error {
	stepNarrows := step.Old != nil && step.Old.Prefix.Bits() < step.Want.Prefix.Bits()
	if !e.desired.Narrows() || !stepNarrows {
		return nil
	}
	outside, err := e.readOutsideFromKea(ctx, s, step.Want)
	if err != nil || outside == "" {
		return err
	}
	return fmt.Errorf("%s appeared outside %s during the write, so the subnet is reverted to %s", outside, e.desired.Prefix, step.Old.Prefix)
}

// readOutsideFromKea is describeOutside for the current content of a subnet on a server.
func (e *executor) readOutsideFromKea(ctx context.Context, s *servers.Server, subnet kea.SubnetConfig) (string, error) {
	hosts, err := s.Client().ReservationsIn(ctx, subnet.ID)
	if err != nil {
		return "", fmt.Errorf("cannot read the reservations in %s from server %s: %w", subnet.Prefix, s.Name, err)
	}
	leases, err := s.Client().LeasesIn(ctx, subnet.ID)
	if err != nil {
		return "", fmt.Errorf("cannot read the leases in %s from server %s: %w", subnet.Prefix, s.Name, err)
	}
	return e.describeOutside(contentOf(hosts, leases)), nil
}

// describeOutside names the reservations and leases that the desired prefix excludes, or returns "". The
// reservations of resources count even while the server lacks them.
func (e *executor) describeOutside(c mirror.Content) string {
	c.Hosts = slices.DeleteFunc(c.Hosts, func(h mirror.HostContent) bool {
		return !slices.ContainsFunc(h.Addresses, e.desired.Excludes)
	})
	c.Leases = slices.DeleteFunc(c.Leases, func(l kea.Lease) bool {
		return l.IsPrefix() || !e.desired.Excludes(l.IPAddress) // A delegated prefix does not depend on the subnet's prefix.
	})
	var left leftovers
	left.add(c)
	recorded := slices.DeleteFunc(slices.Clone(e.desired.Reservations), func(r decide.Reservation) bool {
		return !slices.ContainsFunc(r.Addresses, e.desired.Excludes)
	})
	left.addRecorded(recorded, e.owner.Cluster)
	// Unlike a deletion, a narrowing releases no hold: a hold lets the user undo the deletion of a resource.
	held := listOf("held reservation", left.held)
	return strings.Join(slices.Concat(left.lists(e.owner), held), ", ")
}
