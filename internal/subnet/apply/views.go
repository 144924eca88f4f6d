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

// views returns an intent's views of all servers. With fresh, they are asked which subnets they have. An error if none can be
// asked: the subnet is looked at again when one can.
func (w *work) views(ctx context.Context, fresh bool) ([]subnet.View, error) {
	all := w.set.All()
	views := make([]subnet.View, len(all))
	at := map[*servers.Server]*subnet.View{}
	for i, s := range all {
		at[s] = &views[i]
	}
	results := servers.Each(all, func(s *servers.Server) error { return w.look(ctx, s, at[s], fresh) })
	network := subnet.SharedNetwork(views, w.in)
	for i, r := range results {
		if r.Err == nil {
			results[i].Err = w.addNetworks(ctx, r.Server, &views[i], network)
		}
	}
	if err := servers.Outcome(results, w.topic()); err != nil {
		return nil, err
	}
	id := subnet.ID(views, w.in)
	for i := range views {
		v := &views[i]
		if servers.IsAway(results[i].Err) {
			v.Away = results[i].Err
		}
		if v.Config == nil {
			v.Left = describe(w.set.Mirror.Content(v.Server, id, time.Now()), w.owner, w.in)
		}
	}
	return views, nil
}

// look fills the view of a server.
func (w *work) look(ctx context.Context, s *servers.Server, v *subnet.View, fresh bool) error {
	v.Server, v.HA, v.HookMissing, v.Subnets = s.Name, s.HA(), s.Lacks(kea.HookSubnetCmds), w.set.Mirror.Subnets(s.Name)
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
	own, found := subnet.Find(v.Subnets, w.in)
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
func (w *work) addNetworks(ctx context.Context, s *servers.Server, v *subnet.View, network string) (err error) {
	if v.HookMissing || !v.Joins(network, w.in) {
		return nil
	}
	if v.Networks, err = s.Client().SharedNetworks(ctx); err != nil {
		return fmt.Errorf("cannot list the shared networks of server %s: %w", s.Name, err)
	}
	return nil
}

// describe names what a former subnet has left that would harm a new one under its id; "" if there is nothing. Reservations of
// this cluster's resources inside of the prefix wait for the subnet, and so do leases.
func describe(c mirror.Content, me ownership.Owner, in subnet.Intent) string {
	hosts, leases := 0, 0
	for _, h := range c.Hosts {
		if !h.Marked || h.Owner.Cluster != me.Cluster || h.Address.IsValid() && !in.Prefix.Contains(h.Address) {
			hosts++
		}
	}
	for _, l := range c.Leases {
		if !in.Prefix.Contains(l.IPAddress) {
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
