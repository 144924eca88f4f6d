// SPDX-License-Identifier: Apache-2.0

package apply

import (
	"context"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/mirror"
	"github.com/vitistack/provider-kea/internal/option"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/servers"
	"github.com/vitistack/provider-kea/internal/subnet"
)

// confirm is what a user can do who accepts that devices lose their addresses.
const confirm = "set the annotation kea.crossplane.io/confirm-removals: \"true\" here"

// InUseError reports that a subnet is not deleted because of what is in it.
type InUseError struct{ message string }

// Error names what is left, and the ways out.
func (e *InUseError) Error() string { return e.message }

// Remains reports whether Release has work to do. It is true until every server has confirmed that
// the subnet is gone, so it is also true after an error, which Release then reports.
func Remains(ctx context.Context, set *servers.Set, desired subnet.Desired) bool {
	own, lost, _, err := newExecutor(set, desired).owned(ctx)
	return err != nil || len(own)+len(lost) > 0
}

// Release deletes the subnet from all servers on which it carries the resource's ownership marker.
// It returns an *InUseError while the subnet contains reservations or active leases. If confirmed is
// true, leases and unmarked reservations do not block the deletion, and are lost.
func Release(ctx context.Context, set *servers.Set, desired subnet.Desired, confirmed bool) error {
	e := newExecutor(set, desired)
	defer func() { e.notify() }()
	return changeSubnets(set, func() error {
		own, lost, sharing, err := e.owned(ctx)
		if err != nil || len(own)+len(lost) == 0 {
			return err
		}
		if err := e.checkEmpty(ctx, own, lost, confirmed); err != nil {
			e.keep(own)
			return err
		}
		for _, o := range lost {
			forgetSubnet(o.server, o.subnet.ID, true)
		}
		if sharing && len(own) > 0 {
			// Each serves, and a server that has lost the subnet refuses the leases of the other one.
			for _, o := range own[:len(own)-1] {
				if err := e.write(ctx, o.server, true, subnet.Closed(o.config, e.owner)); err != nil {
					return fmt.Errorf("cannot delete %s from server %s: %w", o.subnet.Prefix, o.server.Name, err)
				}
			}
		}
		var deleted []string
		defer func() { e.logChange(servers.OperationDelete, deleted) }()
		// The server that serves comes first: it must not give an address that its partner refuses.
		for _, o := range slices.Backward(own) {
			if err := e.remove(ctx, o.server, o.subnet); err != nil {
				return fmt.Errorf("cannot delete %s from server %s: %w", o.subnet.Prefix, o.server.Name, err)
			}
			deleted = append(deleted, o.server.Name)
		}
		return nil
	})
}

// ownedSubnet is the subnet on one server.
type ownedSubnet struct {
	server *servers.Server
	subnet kea.Subnet
	config kea.SubnetConfig
}

// owned returns the subnet on each server where it is marked as the resource's, in the order in which servers get one, and
// whether they share its load. lost has the servers that were restarted, and are about to restore it. An error if a server
// cannot be asked: a subnet is deleted from all servers together.
func (e *executor) owned(ctx context.Context) (out, lost []ownedSubnet, sharing bool, err error) {
	views, err := e.views(ctx, true)
	if err != nil {
		return nil, nil, false, err
	}
	id := subnet.ID(views, e.desired)
	for _, v := range subnet.InOrder(views, e.desired) {
		s := e.server(v.Server)
		if s == nil {
			continue // It has just been taken out of the configuration.
		}
		own, found := subnet.Find(v.Subnets, e.desired)
		if v.Unavailable != nil {
			return nil, nil, false, fmt.Errorf("cannot delete the subnet while server %s cannot be used: %w", v.Server, v.Unavailable)
		}
		if !found || v.Config == nil {
			if kept, ok := keptSubnet(s, id); ok && e.isOwn(kept.Config) {
				lost = append(lost, ownedSubnet{s, kea.Subnet{ID: id, Prefix: kept.Config.Prefix, SharedNetwork: kept.SharedNetwork}, kept.Config})
			}
			continue
		}
		if e.isOwn(*v.Config) {
			out = append(out, ownedSubnet{s, own, *v.Config})
		}
	}
	return out, lost, subnet.ShareLoad(views, e.desired), nil
}

// isOwn reports whether a subnet is marked as the resource's.
func (e *executor) isOwn(s kea.SubnetConfig) bool {
	has, marked := ownership.MarkOf(s.UserContext)
	return marked && e.desired.Grant.IsOwn(has, e.owner)
}

// keep has a subnet restored that cannot be deleted yet, also if the provider was restarted since it was observed.
func (e *executor) keep(own []ownedSubnet) {
	for _, o := range own {
		if _, kept := keptSubnet(o.server, o.subnet.ID); !kept {
			config := o.config.Clone()
			config.OptionData = option.Merge(config.OptionData, e.desired.Want.OptionData, nil) // Kea does not return the content of some.
			keepSubnet(o.server, managedSubnet{Config: config, SharedNetwork: o.subnet.SharedNetwork}, false)
		}
	}
}

// checkEmpty returns an error if there is something left in the subnet that must not be lost. Of a server that has lost the
// subnet, what it had counts.
func (e *executor) checkEmpty(ctx context.Context, own, lost []ownedSubnet, confirmed bool) error {
	var left leftovers
	for _, o := range slices.Concat(own, lost) {
		left.add(e.set.Mirror.Content(o.server.Name, o.subnet.ID, time.Now()))
	}
	if err := left.check(e.desired.Prefix, e.owner.Cluster, confirmed); err != nil {
		return err
	}
	// What is known may be a minute old.
	for _, o := range own {
		hosts, err := o.server.Client().ReservationsIn(ctx, o.subnet.ID)
		if err != nil {
			return fmt.Errorf("cannot tell which reservations server %s has in %s: %w", o.server.Name, o.subnet.Prefix, err)
		}
		var leases []kea.Lease
		if !confirmed { // They may be lost otherwise, also those that cannot be read.
			if leases, err = o.server.Client().LeasesIn(ctx, o.subnet.ID); err != nil {
				return fmt.Errorf("cannot tell which leases server %s has in %s: %w; to delete it whatever they are, %s", o.server.Name, o.subnet.Prefix, err, confirm)
			}
		}
		left.add(contentOf(hosts, leases))
	}
	return left.check(e.desired.Prefix, e.owner.Cluster, confirmed)
}

// leftovers are what the servers have in a subnet.
type leftovers struct {
	// marked and unmarked are the devices with a reservation, the former with its owner. leased are the addresses of active leases.
	marked           map[kea.Identifier]ownership.Owner
	unmarked, leased map[string]bool
}

func (l *leftovers) add(c mirror.Content) {
	if l.marked == nil {
		l.marked, l.unmarked, l.leased = map[kea.Identifier]ownership.Owner{}, map[string]bool{}, map[string]bool{}
	}
	for _, h := range c.Hosts {
		if h.Marked {
			l.marked[h.Device] = h.Owner
		} else {
			l.unmarked[h.Device.String()] = true
		}
	}
	for _, lease := range c.Leases {
		l.leased[lease.IPAddress.String()] = true
	}
}

// contentOf returns what a server has answered.
func contentOf(hosts []kea.Reservation, leases []kea.Lease) mirror.Content {
	var out mirror.Content
	for i := range hosts {
		owner, marked := ownership.OwnerOf(&hosts[i])
		out.Hosts = append(out.Hosts, mirror.HostContent{Device: hosts[i].Identifier, Address: hosts[i].IPAddress, Owner: owner, Marked: marked})
	}
	for _, l := range leases {
		if l.Active(time.Now()) {
			out.Leases = append(out.Leases, l)
		}
	}
	return out
}

// check returns an error that names what is left: KeaReservations of this cluster, and the devices of all others.
func (l *leftovers) check(prefix netip.Prefix, cluster string, confirmed bool) error {
	if len(l.marked) == 0 && (confirmed || len(l.unmarked)+len(l.leased) == 0) {
		return nil
	}
	names := map[string]bool{}
	for id, owner := range l.marked {
		if owner.Cluster == cluster && owner.Resource != "" {
			names[owner.Resource] = true
		} else {
			names[id.String()] = true
		}
	}
	text := fmt.Sprintf("cannot delete %s, which has ", prefix)
	var parts []string
	for _, p := range []struct {
		what  string
		names map[string]bool
	}{{"reservation", names}, {"unowned reservation", l.unmarked}, {"active lease", l.leased}} {
		if len(p.names) > 0 {
			parts = append(parts, fmt.Sprintf("%s (%s)", plural(len(p.names), p.what), few(p.names)))
		}
	}
	text += strings.Join(parts, ", ") + ": it is deleted when they are gone"
	if len(l.leased) > 0 {
		text += ". Running devices renew their leases"
	}
	if len(l.marked) == 0 {
		text += "; to have them lose their addresses, " + confirm
	} else {
		text += "; delete the KeaReservations first"
	}
	return &InUseError{text}
}

// few names up to three.
func few(all map[string]bool) string {
	const most = 3
	names := make([]string, 0, len(all))
	for name := range all {
		names = append(names, name)
	}
	slices.Sort(names)
	if len(names) > most {
		names = append(names[:most], "…")
	}
	return strings.Join(names, ", ")
}

// Forget stops the servers from restoring the desired subnet, unless the subnet now belongs to
// another resource.
func Forget(set *servers.Set, desired subnet.Desired) {
	for _, s := range set.All() {
		kept, _ := keptSubnet(s, desired.Last.ID)
		if of, _ := ownership.MarkOf(kept.Config.UserContext); of.Resource == desired.Resource {
			forgetSubnet(s, desired.Last.ID, false)
		}
	}
}

// IsSaved reports whether every server that has a subnet keeps it over a restart.
func IsSaved(set *servers.Set, id uint32) bool {
	return !slices.ContainsFunc(set.All(), func(s *servers.Server) bool { return !isSubnetSaved(s, id) })
}
