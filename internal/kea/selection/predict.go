// SPDX-License-Identifier: Apache-2.0

package selection

import (
	"net/netip"
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
)

// A Client is one identity of a machine. Firmware and operating system can be different clients.
type Client struct {
	// Identifiers contains at most one identifier of each type. In DHCPv4, it includes the DUID inside
	// the client-id. In DHCPv6, it includes the hardware address if Kea can derive it.
	Identifiers []kea.Identifier
	// IAID distinguishes the DHCPv6 leases of one DUID.
	IAID uint32
}

// Identifier returns the client's identifier of a type, or the zero value.
func (c Client) Identifier(t kea.IdentifierType) kea.Identifier {
	for _, id := range c.Identifiers {
		if id.Type == t {
			return id
		}
	}
	return kea.Identifier{}
}

// An Outcome is one possible response to a DHCPDISCOVER or SOLICIT.
type Outcome struct {
	// SubnetID is the subnet of Address or Pools.
	SubnetID uint32
	// Address is the offered address. If it is the zero Addr, the client gets a free address of Pools.
	// Without Pools, the client gets no address.
	Address netip.Addr
	Pools   []kea.Pool
	// Host supplies the client's hostname, boot file and options. It is nil if Kea uses no reservation.
	Host *kea.Reservation
	// Prefix is the reserved prefix that a DHCPv6 client gets, or the zero value.
	Prefix kea.DelegatedPrefix
}

// Served reports whether the client gets an address.
func (o Outcome) Served() bool { return o.Address.IsValid() || len(o.Pools) > 0 }

// A Prediction contains at least one outcome. It has several if the response depends on what Kea does
// not reveal: the subnet of the next pool address, or the order of two leases of the client.
type Prediction []Outcome

// Served reports whether the client gets an address in every outcome.
func (p Prediction) Served() bool {
	return !slices.ContainsFunc(p, func(o Outcome) bool { return !o.Served() })
}

// Uses reports whether the host with a subnet ID and identifier supplies the settings in any outcome.
func (p Prediction) Uses(subnetID uint32, id kea.Identifier) bool {
	return slices.ContainsFunc(p, func(o Outcome) bool {
		return o.Host != nil && o.Host.SubnetID == subnetID && o.Host.Identifier == id
	})
}

// Predict returns what a client gets from a site.
func Predict(site Site, client Client) Prediction {
	r := newRequest(&site, client)
	if site.Family == kea.DHCPv6 {
		return r.solicit()
	}
	return r.discover()
}

// globalID is the subnet ID of global reservations.
const globalID = 0

// request is the state of Kea after it has looked up a client's reservations.
type request struct {
	*Site
	client Client
	// ids are the identifiers that Kea looks up, in order.
	ids []kea.Identifier
	// found contains the client's host in each subnet that has one, and its global host.
	found map[uint32]*kea.Reservation
	// classes are the classes that the hosts assign before Kea chooses a pool.
	classes []string
}

// newRequest looks up a client's reservations (findReservation).
func newRequest(site *Site, client Client) *request {
	r := &request{Site: site, client: client, found: map[uint32]*kea.Reservation{}}
	selected := site.Subnets[0]
	early := site.Globals.EarlyLookup
	usesGlobalHosts := selected.Global || early
	// Only kea-dhcp4 skips the lookup if the selected subnet disables reservations.
	looksUp := usesGlobalHosts || selected.InSubnet || site.Family == kea.DHCPv6
	for _, name := range site.Identifiers {
		for _, id := range client.Identifiers {
			if id.Type.String() == name && looksUp {
				r.ids = append(r.ids, id)
			}
		}
	}
	if h := site.host(globalID, r.ids); h != nil && usesGlobalHosts {
		r.found[globalID] = h
	}
	fallsBackToSubnets := !early && r.found[globalID] == nil
	if selected.InSubnet || fallsBackToSubnets {
		r.findInSubnets()
	}
	r.classes = r.classesOfHosts()
	return r
}

func (r *request) findInSubnets() {
	ids := r.ids
	count := len(r.ids)
	if r.hasImpliedClientID() && slices.Contains(r.Identifiers, kea.TypeClientID.String()) {
		count++
	}
	if len(r.Subnets) > count {
		// Kea then reads all hosts of each identifier, and later ones replace earlier ones.
		ids = slices.Clone(ids)
		slices.Reverse(ids)
	}
	for _, sub := range r.Subnets {
		if h := r.host(sub.ID, ids); h != nil && sub.InSubnet {
			r.found[sub.ID] = h
		}
	}
}

// hasImpliedClientID reports whether the client sends a client-id that the caller does not know. In DHCPv4,
// a DUID always arrives in a client-id.
func (r *request) hasImpliedClientID() bool {
	if r.Family != kea.DHCPv4 {
		return false
	}
	return !r.client.Identifier(kea.TypeDUID).IsZero() && r.client.Identifier(kea.TypeClientID).IsZero()
}

// classesOfHosts returns KNOWN or UNKNOWN, and the classes of the hosts that Kea is sure to use before
// it knows the client's final subnet.
func (r *request) classesOfHosts() []string {
	if len(r.found) == 0 {
		return []string{"ALL", "UNKNOWN"}
	}
	classes := []string{"ALL", "KNOWN"}
	global := r.found[globalID]
	if global != nil && r.Globals.EarlyLookup {
		classes = append(classes, global.ClientClasses...)
	}
	globalHasClasses := global != nil && !r.Globals.EarlyLookup && len(global.ClientClasses) > 0
	subnetIsFinal := len(r.Subnets) == 1 && !r.Shared
	if h := r.hostIn(r.Subnets[0]); h != nil && (subnetIsFinal || globalHasClasses) {
		classes = append(classes, h.ClientClasses...)
	}
	return classes
}

// hostIn returns the host that Kea uses if it leases from a subnet, or nil (currentHost).
func (r *request) hostIn(sub Subnet) *kea.Reservation {
	if h := r.found[sub.ID]; h != nil || !sub.Global {
		return h
	}
	return r.found[globalID]
}

// openPools returns the pools of a subnet that admit the client.
func (r *request) openPools(sub Subnet) []kea.Pool {
	admits := func(class string) bool { return slices.Contains(r.classes, class) || r.Globals.DependsOnRequest(class) }
	var out []kea.Pool
	for _, p := range sub.Pools {
		if len(p.Admitted) == 0 || slices.ContainsFunc(p.Admitted, admits) {
			out = append(out, p.Range)
		}
	}
	return out
}

// openSubnetOf returns the subnet with a pool that contains an address and admits the client
// (inAllowedPool).
func (r *request) openSubnetOf(a netip.Addr) (Subnet, bool) {
	for _, sub := range r.Subnets {
		if slices.ContainsFunc(r.openPools(sub), func(p kea.Pool) bool { return p.Contains(a) }) {
			return sub, true
		}
	}
	return Subnet{}, false
}

// fromPools returns an outcome for each subnet with an open pool (allocateUnreservedLease4).
func (r *request) fromPools() Prediction {
	var out Prediction
	for _, sub := range r.Subnets {
		if pools := r.openPools(sub); len(pools) > 0 {
			out = append(out, Outcome{SubnetID: sub.ID, Pools: pools, Host: r.hostIn(sub)})
		}
	}
	if out == nil {
		return Prediction{{}}
	}
	return out
}
