// SPDX-License-Identifier: Apache-2.0

package findings

import (
	"cmp"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/option"
)

// A pair is two servers that should have the same subnets and reservations.
type pair struct {
	a, b *Server
	// partners is whether the servers are in one high-availability relationship.
	partners bool
}

// pairsOf pairs all partners, and pairs each remaining server with one other server. It does not
// pair the branches of a hub, which have different subnets.
func pairsOf(servers []*Server) []pair {
	var out []pair
	paired := map[*Server]bool{}
	for i, a := range servers {
		for _, b := range servers[i+1:] {
			if _, ok := a.relationWith(b); ok {
				out = append(out, pair{a, b, true})
				paired[a] = true
				paired[b] = true
			}
		}
	}
	if len(servers) == 0 {
		return nil
	}
	reference := servers[0]
	if i := slices.IndexFunc(servers, func(s *Server) bool { return paired[s] }); i >= 0 {
		reference = servers[i]
	}
	for _, s := range servers {
		if !paired[s] && s != reference {
			out = append(out, pair{a: reference, b: s})
		}
	}
	return out
}

func (p pair) String() string { return p.a.Name + " and " + p.b.Name }

// severity is Error for partners, because either partner may answer a client.
func (p pair) severity() Severity {
	if p.partners {
		return Error
	}
	return Warning
}

// sharesNoLeases reports whether a common pool would be unsafe.
func (p pair) sharesNoLeases() bool {
	a := poolsOf(p.a)
	b := poolsOf(p.b)
	return areIndependent(a, b, nil) && !sharedPoolOf(a, b, kea.Pool{}).MayBeReplicated
}

// subnetsFor returns the IDs, by prefix, of the subnets that the other server should have too. A
// hub shares only the subnets that name its relationship with that server.
func (s *Server) subnetsFor(other *Server) map[netip.Prefix]uint32 {
	r, partners := s.relationWith(other)
	isHub := len(s.HA) > 1
	out := map[netip.Prefix]uint32{}
	for _, sub := range s.sortedSubnets() {
		if partners && isHub && s.Configuration != nil {
			name := s.Configuration.Subnets[sub.ID].HAServerName
			namesRelationship := name == r.ServerName || name == r.PeerName
			if name != "" && !namesRelationship {
				continue
			}
		}
		out[sub.Prefix] = cmp.Or(out[sub.Prefix], sub.ID)
	}
	return out
}

// A commonSubnet is a subnet that both servers of a pair have, with its ID on each.
type commonSubnet struct {
	prefix netip.Prefix
	a, b   uint32
}

func (p pair) commonSubnets() []commonSubnet {
	a := p.a.subnetsFor(p.b)
	b := p.b.subnetsFor(p.a)
	var out []commonSubnet
	for _, prefix := range slices.SortedFunc(maps.Keys(a), netip.Prefix.Compare) {
		if b[prefix] != 0 {
			out = append(out, commonSubnet{prefix, a[prefix], b[prefix]})
		}
	}
	return out
}

func compareSubnets(p pair) []Finding {
	var out []Finding
	for _, side := range [][2]*Server{{p.a, p.b}, {p.b, p.a}} {
		has := side[0]
		lacks := side[1]
		own := has.subnetsFor(lacks)
		others := lacks.subnetsFor(has)
		missing := slices.DeleteFunc(slices.Collect(maps.Keys(own)), func(prefix netip.Prefix) bool { return others[prefix] != 0 })
		if len(missing) == 0 {
			continue
		}
		items := SortedPrefixes(missing)
		message := fmt.Sprintf("%s lacks %s, which %s has", lacks.Name, FirstFew(items), has.Name)
		if p.partners {
			message += "; a partner rejects the leases of an unknown subnet, and repeated rejections terminate high availability"
		}
		remedy := "copy each subnet with its ID and reservations from the configuration file of " + has.Name + " to the file of " + lacks.Name +
			"; if the file lacks the subnet, use " + has.Family.Name("subnet4-get") + ", which omits the reservations and the data of vendor options"
		if p.sharesNoLeases() {
			remedy = "leave each subnet on one server, because the servers share no leases, and could give one address to two clients; " +
				"to serve the subnets on both, first configure the servers as high-availability partners, or give them one lease database"
		}
		out = append(out, Finding{Severity: p.severity(), Message: message, Items: items, NamesItems: true, Remedy: remedy})
	}
	return out
}

func compareSubnetIDs(p pair) []Finding {
	var items []string
	for _, sub := range p.commonSubnets() {
		if sub.a != sub.b {
			items = append(items, fmt.Sprintf("%s has ID %d on %s and ID %d on %s", sub.prefix, sub.a, p.a.Name, sub.b, p.b.Name))
		}
	}
	f := Finding{
		Severity: Error,
		Message:  fmt.Sprintf("subnet IDs differ between %s", p),
		Remedy:   "give each subnet the same ID in both configurations, and update the leases and database rows that refer to the old ID",
	}
	switch {
	case p.partners:
		f.Message += ", so the partners reject each other's leases"
	case p.a.Shared:
		f.Message += ", so a row in the shared hosts-database applies to different subnets"
	default:
		f.Severity = Warning
		f.Message = f.Message + ", so a " + p.a.either("KeaSubnet", "KeaSubnet6") + " cannot manage these subnets"
	}
	return Listing(items, "subnet", f)
}

// comparePools compares only partners. Independent servers need different pools, which
// FindSharedPool checks.
func comparePools(p pair) []Finding {
	if !p.partners {
		return nil
	}
	pools := func(s *Server, id uint32) string {
		var ranges []string
		for _, pool := range s.Configuration.Subnets[id].Pools {
			ranges = append(ranges, pool.Range.String())
		}
		slices.Sort(ranges)
		return cmp.Or(strings.Join(ranges, ", "), "no pool")
	}
	var items []string
	for _, sub := range p.commonSubnets() {
		a := pools(p.a, sub.a)
		b := pools(p.b, sub.b)
		if a != b {
			items = append(items, fmt.Sprintf("%s has %s on %s and %s on %s", sub.prefix, a, p.a.Name, b, p.b.Name))
		}
	}
	return Listing(items, "subnet", Finding{
		Severity: Warning,
		Message:  fmt.Sprintf("pools differ between %s, so clients cannot renew some addresses after a failover", p),
		Remedy:   "use the same pools in both configurations",
	})
}

// compareReservations compares the global reservations and those of the common subnets.
func compareReservations(p pair) []Finding {
	a := p.a.effectiveHosts()
	b := p.b.effectiveHosts()
	var items []string
	for _, sub := range append([]commonSubnet{{}}, p.commonSubnets()...) {
		where := scope(0)
		if sub.prefix.IsValid() {
			where = sub.prefix.String()
		}
		clients := slices.AppendSeq(slices.Collect(maps.Keys(a[sub.a])), maps.Keys(b[sub.b]))
		slices.SortFunc(clients, kea.Identifier.Compare)
		for _, client := range slices.Compact(clients) {
			onA := a[sub.a][client]
			onB := b[sub.b][client]
			difference := p.difference(onA, onB)
			if difference == "" {
				continue
			}
			items = append(items, fmt.Sprintf("%s in %s %s", kea.PrintableUpTo(client.String(), maxName), where, difference))
		}
	}
	return Listing(items, "reservation", Finding{
		Severity: p.severity(),
		Message:  fmt.Sprintf("reservations differ between %s, so a client's answer depends on the server", p),
		Remedy: "make the reservations equal, with the addresses that the clients use, or let " +
			p.a.either("KeaReservations", "KeaReservation6s") + " manage them",
	})
}

// effectiveHosts returns the reservation that Kea uses for each subnet ID and client.
func (s *Server) effectiveHosts() map[uint32]map[kea.Identifier]*kea.Host {
	out := map[uint32]map[kea.Identifier]*kea.Host{}
	for _, h := range s.AllHosts() {
		if out[h.SubnetID] == nil {
			out[h.SubnetID] = map[kea.Identifier]*kea.Host{}
		}
		out[h.SubnetID][h.Identifier] = cmp.Or(out[h.SubnetID][h.Identifier], h)
	}
	return out
}

// difference describes how a client's reservations differ in what the client gets, or returns "".
func (p pair) difference(onA, onB *kea.Host) string {
	switch {
	case onA == nil:
		return "is missing on " + p.a.Name
	case onB == nil:
		return "is missing on " + p.b.Name
	case *onA == *onB:
		return ""
	}
	a := onA.Reservation()
	b := onB.Reservation()
	var fields []string
	add := func(name string, differs bool) {
		if differs {
			fields = append(fields, name)
		}
	}
	add(p.a.either("ip-address", "ip-addresses"), !slices.Equal(sortedAddresses(onA), sortedAddresses(onB)))
	textsOfB := b.TextFields()
	for i, f := range a.TextFields() {
		add(f.Name, *f.Text != *textsOfB[i].Text)
	}
	add("client-classes", !slices.Equal(a.ClientClasses, b.ClientClasses))
	add("option-data", len(option.Differences(a.OptionData, b.OptionData)) > 0)
	if len(fields) == 0 {
		return ""
	}
	return "differs in " + strings.Join(fields, ", ")
}

func sortedAddresses(h *kea.Host) []netip.Addr {
	return slices.SortedFunc(slices.Values(h.Addresses()), netip.Addr.Compare)
}
