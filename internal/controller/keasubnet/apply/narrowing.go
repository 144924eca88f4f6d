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
	hosts, err := s.Client().ReservationsIn(ctx, v.Config.ID)
	if err != nil {
		return "", fmt.Errorf("cannot read the reservations in %s from server %s: %w", v.Config.Prefix, s.Name, err)
	}
	leases, err := s.Client().LeasesIn(ctx, v.Config.ID)
	if err != nil {
		return "", fmt.Errorf("cannot read the leases in %s from server %s: %w", v.Config.Prefix, s.Name, err)
	}
	return e.describeOutside(contentOf(hosts, leases)), nil
}

// describeOutside names the reservations and leases that the desired prefix excludes, or returns "".
func (e *executor) describeOutside(c mirror.Content) string {
	c.Hosts = slices.DeleteFunc(c.Hosts, func(h mirror.HostContent) bool {
		return !slices.ContainsFunc(h.Addresses, e.desired.Excludes)
	})
	c.Leases = slices.DeleteFunc(c.Leases, func(l kea.Lease) bool {
		return l.IsPrefix() || !e.desired.Excludes(l.IPAddress) // A delegated prefix does not depend on the subnet's prefix.
	})
	var left leftovers
	left.add(c)
	// Unlike a deletion, a narrowing releases no hold: a hold lets the user undo the deletion of a resource.
	held := listOf("held reservation", left.held)
	return strings.Join(slices.Concat(left.lists(e.owner), held), ", ")
}
