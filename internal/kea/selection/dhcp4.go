// SPDX-License-Identifier: Apache-2.0

package selection

import (
	"net/netip"

	"github.com/vitistack/provider-kea/internal/kea"
)

// discover predicts the response to a DHCPDISCOVER.
func (r *request) discover() Prediction {
	leases := r.leases4()
	if len(leases) == 0 {
		return r.discoverWith(kea.Lease{SubnetID: r.Subnets[0].ID})
	}
	var out Prediction
	for _, l := range leases {
		out = append(out, r.discoverWith(l)...)
	}
	return out
}

// leases4 returns the leases that Kea may take for the client's, even expired ones (findClientLease).
func (r *request) leases4() []kea.Lease {
	clientID, hw := r.client.Identifier(kea.TypeClientID), r.client.Identifier(kea.TypeHWAddress)
	byClientID := func(sub Subnet, l kea.Lease) bool { return sub.MatchClientID && l.BelongsTo(clientID) }
	byHWAddress := func(sub Subnet, l kea.Lease) bool {
		return l.BelongsTo(hw) && (!sub.MatchClientID || clientID.IsZero() || l.ClientID == "")
	}
	for _, matches := range []func(Subnet, kea.Lease) bool{byClientID, byHWAddress} {
		for _, sub := range r.Subnets {
			var out []kea.Lease
			for _, l := range r.Leases {
				if l.SubnetID == sub.ID && matches(sub, l) {
					out = append(out, l)
				}
			}
			if out != nil {
				return out
			}
		}
	}
	return nil
}

// discoverWith predicts the response for a client with a lease, which may have no address
// (discoverLease4).
func (r *request) discoverWith(lease kea.Lease) Prediction {
	if sub, ok := r.reservingSubnet(lease.SubnetID); ok {
		// The host in use need not be the host that has the address.
		a := r.hostIn(sub).IPAddress
		if !a.IsValid() {
			return Prediction{{}}
		}
		if a == lease.IPAddress || !r.inUse(a) {
			return Prediction{r.offer(sub, a)}
		}
	}
	if o, ok := r.keeps(lease.IPAddress); ok {
		return Prediction{o}
	}
	return r.fromPools()
}

// reservingSubnet returns the first subnet in which an address is reserved for the client
// (hasAddressReservation).
func (r *request) reservingSubnet(from uint32) (Subnet, bool) {
	global := r.found[globalID]
	for _, sub := range r.ring(from) {
		own := r.found[sub.ID]
		if global != nil && sub.Global && sub.Prefix.Contains(global.IPAddress) || own != nil && own.IPAddress.IsValid() && sub.Honors(own.IPAddress) {
			return sub, true
		}
	}
	return Subnet{}, false
}

// inUse reports whether an address has an active or a declined lease.
func (r *request) inUse(a netip.Addr) bool {
	l := r.leaseOf(a)
	return l != nil && (l.Active(r.Now) || l.State == kea.LeaseStateDeclined)
}
