// SPDX-License-Identifier: Apache-2.0

package selection

import (
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
)

// Clients returns the clients that send a device's identifier, as far as Kea's data shows. It returns at
// least one client.
//
// Each of the device's leases shows a client. So does each reserved identifier in embedding, whose
// EmbeddedMAC or DUID is the device.
func Clients(f kea.Family, device kea.Identifier, leases []kea.Lease, embedding []kea.Identifier) []Client {
	var out []Client
	add := func(iaid uint32, ids ...kea.Identifier) {
		ids = slices.DeleteFunc(ids, kea.Identifier.IsZero)
		if !slices.ContainsFunc(out, func(c Client) bool { return c.IAID == iaid && slices.Equal(c.Identifiers, ids) }) {
			out = append(out, Client{Identifiers: ids, IAID: iaid})
		}
	}
	for _, l := range leases {
		if l.BelongsTo(device) {
			add(l.IAID, slices.Collect(l.Identifiers())...)
		}
	}
	for _, id := range embedding {
		if !slices.ContainsFunc(out, func(c Client) bool { return slices.Contains(c.Identifiers, id) }) {
			add(0, id.EmbeddedMAC(), id, id.DUID())
		}
	}
	if len(out) == 0 {
		add(0, device.EmbeddedMAC(), device, device.DUID())
	}
	if f == kea.DHCPv4 && len(out) > 1 {
		// With match-client-id: false, a lease shows only the hardware address of any of the other clients.
		out = slices.DeleteFunc(out, func(c Client) bool { return len(c.Identifiers) == 1 })
	}
	return out
}

// OwnsLease reports whether Kea can take a lease for the client's own. Another client of the same machine
// has another client-id, DUID or IAID.
func (c Client) OwnsLease(l kea.Lease) bool {
	if l.IPAddress.Is6() {
		return l.BelongsTo(c.Identifier(kea.TypeDUID)) && l.IAID == c.IAID
	}
	clientID := c.Identifier(kea.TypeClientID)
	if l.BelongsTo(clientID) {
		return true
	}
	hasOtherClientID := !clientID.IsZero() && l.ClientID != ""
	return !hasOtherClientID && l.BelongsTo(c.Identifier(kea.TypeHWAddress))
}

// A Machine is a device with the site that serves it.
type Machine struct {
	Site    Site
	Clients []Client
}

// Sends reports whether any client of the machine has an identifier.
func (m *Machine) Sends(id kea.Identifier) bool {
	return slices.ContainsFunc(m.Clients, func(c Client) bool { return slices.Contains(c.Identifiers, id) })
}

// WithoutReservedNames returns a copy of the machine's leases for kea.SortByUse. The copy omits the host names
// that firmware may have received from a reservation. m may be nil.
func (m *Machine) WithoutReservedNames(leases []kea.Lease) []kea.Lease {
	out := slices.Clone(leases)
	if m == nil {
		return out
	}
	for _, host := range m.Site.Hosts {
		isIgnored := host.SubnetID == 0 && !m.Site.Subnets[0].Global
		if isIgnored || !m.Sends(host.Identifier) {
			continue
		}
		for i := range out {
			if out[i].MayBeFirmwareNamedBy(&host) {
				out[i].Hostname = ""
			}
		}
	}
	return out
}
