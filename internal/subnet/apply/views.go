// SPDX-License-Identifier: Apache-2.0

package apply

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/mirror"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/servers"
	"github.com/vitistack/provider-kea/internal/subnet"
)

// views returns the views of all servers for a desired subnet. With fresh, the servers are asked which
// subnets they have. An error if none can be asked: the subnet is looked at again when one can.
func (e *executor) views(ctx context.Context, fresh bool) ([]subnet.View, error) {
	all := e.set.All()
	views := make([]subnet.View, len(all))
	at := map[*servers.Server]*subnet.View{}
	for i, s := range all {
		at[s] = &views[i]
	}
	results := servers.Each(all, func(s *servers.Server) error { return e.look(ctx, s, at[s], fresh) })
	network := subnet.SharedNetwork(views, e.desired)
	for i, r := range results {
		if r.Err == nil {
			results[i].Err = e.addNetworks(ctx, r.Server, &views[i], network)
		}
	}
	if err := servers.Outcome(results, e.topic()); err != nil {
		return nil, err
	}
	id := subnet.ID(views, e.desired)
	for i := range views {
		v := &views[i]
		if servers.IsUnavailable(results[i].Err) {
			v.Unavailable = results[i].Err
		}
		if v.Config == nil {
			v.Left = describe(e.set.Mirror.Content(v.Server, id, time.Now()), e.owner, e.desired)
		}
	}
	return views, nil
}

// look fills the view of a server.
func (e *executor) look(ctx context.Context, s *servers.Server, v *subnet.View, fresh bool) error {
	v.Server, v.HA, v.HookMissing, v.Subnets = s.Name, s.HA(), s.Lacks(kea.HookSubnetCmds), e.set.Mirror.Subnets(s.Name)
	if err := s.CheckAnswers(); err != nil || v.HookMissing {
		return err //nolint:wrapcheck // It names the server.
	}
	if fresh {
		listed, err := s.Client().Subnets(ctx)
		if err != nil {
			return fmt.Errorf("cannot list the subnets of server %s: %w", s.Name, err)
		}
		v.Subnets = listed
	}
	own, found := subnet.Find(v.Subnets, e.desired)
	if found {
		c, err := s.Client().SubnetConfig(ctx, own.ID)
		switch {
		case errors.Is(err, kea.ErrNotFound):
			v.Subnets = slices.DeleteFunc(slices.Clone(v.Subnets), func(s kea.Subnet) bool { return s.ID == own.ID })
		case err != nil:
			return fmt.Errorf("cannot read %s from server %s: %w", own.Prefix, s.Name, err)
		default:
			v.Config = &c
		}
	}
	return nil
}

// addNetworks adds the shared networks of a server to its view, if the subnet is to join one there.
func (e *executor) addNetworks(ctx context.Context, s *servers.Server, v *subnet.View, network string) (err error) {
	if v.HookMissing || !v.Joins(network, e.desired) {
		return nil
	}
	if v.Networks, err = s.Client().SharedNetworks(ctx); err != nil {
		return fmt.Errorf("cannot list the shared networks of server %s: %w", s.Name, err)
	}
	return nil
}

// describe names what a former subnet has left that would harm a new one under its id; "" if there is nothing. Reservations of
// this cluster's resources inside of the prefix wait for the subnet, and so do leases.
func describe(c mirror.Content, me ownership.Owner, desired subnet.Desired) string {
	hosts, leases := 0, 0
	for _, h := range c.Hosts {
		if !h.Marked || h.Owner.Cluster != me.Cluster || h.Address.IsValid() && !desired.Prefix.Contains(h.Address) {
			hosts++
		}
	}
	for _, l := range c.Leases {
		if !desired.Prefix.Contains(l.IPAddress) {
			leases++
		}
	}
	return count(hosts, leases)
}

// count names numbers of reservations and leases; "" for none.
func count(hosts, leases int) string {
	switch {
	case hosts == 0 && leases == 0:
		return ""
	case leases == 0:
		return plural(hosts, "reservation")
	case hosts == 0:
		return plural(leases, "active lease")
	default:
		return plural(hosts, "reservation") + " and " + plural(leases, "active lease")
	}
}

func plural(n int, what string) string {
	if n == 1 {
		return "1 " + what
	}
	return fmt.Sprintf("%d %ss", n, what)
}
