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
// EmbeddedMAC is the device.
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
			add(0, device, id, id.DUID())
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
