// SPDX-License-Identifier: Apache-2.0

package list

import (
	"cmp"
	"net/netip"
	"reflect"
	"slices"
	"time"

	"github.com/vitistack/provider-kea/internal/cli/explain"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/servers/findings"
)

// Subnets returns the subnets that a filter selects.
func Subnets(sources []*Source, f Filter, now time.Time) (*SubnetReport, error) {
	r := &SubnetReport{Status: statusOf(sources)}
	isSelected, err := f.selectSubnets(sources, r.Status)
	if err != nil {
		return nil, err
	}
	for _, from := range sources {
		for _, s := range from.servers {
			if s.ConfigurationErr != nil {
				r.addUnread(from.aboutServer(s.Name, readInPart, s.ConfigurationErr))
			}
		}
		rows := slices.DeleteFunc(from.subnets(now), func(s Subnet) bool { return !isSelected(s.Subnet) })
		r.Subnets = append(r.Subnets, rows...)
	}
	return r, nil
}

// subnets returns the subnets of all servers, sorted by prefix. Subnets that a row would show alike are merged.
func (from *Source) subnets(now time.Time) (out []Subnet) {
	usage := from.usageBySubnet(now)
	byPrefix := map[netip.Prefix][]Subnet{}
	for _, s := range from.servers {
		for _, sub := range s.Subnets {
			next := from.subnetOf(s, sub, usage[sub.Prefix])
			rows := byPrefix[sub.Prefix]
			i := slices.IndexFunc(rows, next.looksLike)
			if i < 0 {
				i = len(rows)
				rows = append(rows, next)
			}
			rows[i].add(s)
			byPrefix[sub.Prefix] = rows
		}
	}
	for _, rows := range byPrefix {
		for _, row := range rows {
			row.MissingOn = from.missingOn(row.Servers, netip.Prefix{}, (*server).subnetsRead)
			out = append(out, row)
		}
	}
	slices.SortStableFunc(out, func(a, b Subnet) int { return cmp.Or(a.Subnet.Compare(b.Subnet), cmp.Compare(a.ID, b.ID)) })
	return out
}

// looksLike compares two subnets with the same prefix.
func (s Subnet) looksLike(o Subnet) bool {
	o.Presence = s.Presence
	return reflect.DeepEqual(s, o)
}

func (from *Source) subnetOf(s *server, sub kea.Subnet, usage subnetUsage) Subnet {
	row := Subnet{
		Daemon:      findings.Daemon(from.family),
		Subnet:      sub.Prefix,
		ID:          sub.ID,
		Reserved:    len(usage.reserved),
		Allocatable: usage.allocatable,
	}
	if slices.ContainsFunc(from.servers, (*server).leasesRead) {
		row.Leases = new(len(usage.leased))
	}
	c := s.Configuration
	if c == nil || c.Document == nil {
		row.ownerUnknown = true
		return row
	}
	row.Owner = explain.OwnerOf(c.Document.Subnets[sub.ID].UserContext, from.kinds[lifecycle.Subnet])
	row.ReservedOutsidePools = new(countOutside(c.Subnets[sub.ID].Pools, usage.reserved))
	return row
}

func countOutside(pools []kea.PoolWithClasses, addresses []netip.Addr) (n int) {
	for _, a := range addresses {
		if !slices.ContainsFunc(pools, func(p kea.PoolWithClasses) bool { return p.Range.Contains(a) }) {
			n++
		}
	}
	return n
}

// subnetUsage contains the distinct addresses of a subnet that are in use on any server.
type subnetUsage struct {
	reserved, leased []netip.Addr
	allocatable      *Allocatable
}

func (from *Source) usageBySubnet(now time.Time) map[netip.Prefix]subnetUsage {
	out := map[netip.Prefix]subnetUsage{}
	for _, u := range from.usage {
		out[u.Subnet] = subnetUsage{allocatable: &Allocatable{Scope: u.Scope, Total: u.Total, Free: u.Free()}}
	}
	for _, r := range from.reservations() {
		if !r.WithoutAddress {
			u := out[r.subnet]
			u.reserved = appendDistinct(u.reserved, r.address)
			out[r.subnet] = u
		}
	}
	for _, l := range from.leases(now) {
		if !l.Declined {
			u := out[l.subnet]
			u.leased = appendDistinct(u.leased, l.latest.IPAddress)
			out[l.subnet] = u
		}
	}
	return out
}

// appendDistinct appends an address to a sorted list, unless it is the list's last address.
func appendDistinct(sorted []netip.Addr, a netip.Addr) []netip.Addr {
	if len(sorted) > 0 && sorted[len(sorted)-1] == a {
		return sorted
	}
	return append(sorted, a)
}
