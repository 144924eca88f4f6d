// SPDX-License-Identifier: Apache-2.0

package selection

import (
	"net/netip"
	"slices"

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
	clientID := r.client.Identifier(kea.TypeClientID)
	hw := r.client.Identifier(kea.TypeHWAddress)
	byClientID := func(sub Subnet, l kea.Lease) bool { return sub.MatchClientID && l.BelongsTo(clientID) }
	byHWAddress := func(sub Subnet, l kea.Lease) bool {
		clientIDDecides := sub.MatchClientID && !clientID.IsZero() && l.ClientID != ""
		return !clientIDDecides && l.BelongsTo(hw)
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
	if sub, ok := r.openSubnetOf(lease.IPAddress); ok && !r.reservedForAnother(sub, lease.IPAddress) {
		return Prediction{r.offer(sub, lease.IPAddress)}
	}
	return r.fromPools()
}

// reservingSubnet returns the first subnet in which an address is reserved for the client
// (hasAddressReservation).
func (r *request) reservingSubnet(from uint32) (Subnet, bool) {
	global := r.found[globalID]
	for _, sub := range r.ring(from) {
		if global != nil && sub.Global && sub.Prefix.Contains(global.IPAddress) {
			return sub, true
		}
		if own := r.found[sub.ID]; own != nil && own.IPAddress.IsValid() && sub.Honors(own.IPAddress) {
			return sub, true
		}
	}
	return Subnet{}, false
}

// offer returns the outcome for an address of a subnet.
func (r *request) offer(sub Subnet, a netip.Addr) Outcome {
	return Outcome{SubnetID: sub.ID, Address: a, Host: r.hostIn(sub)}
}

// reservedForAnother reports whether an address of a subnet is reserved only for other clients. Global
// hosts do not protect their addresses (addressReserved).
func (r *request) reservedForAnother(sub Subnet, a netip.Addr) (reserved bool) {
	for i := range r.Hosts {
		if h := &r.Hosts[i]; h.SubnetID == sub.ID && h.HasAddress(a) && sub.Honors(a) {
			if slices.Contains(r.ids, h.Identifier) {
				return false
			}
			reserved = true
		}
	}
	return reserved
}

// inUse reports whether an address has a lease, active or declined, that has not expired.
func (r *request) inUse(a netip.Addr) bool {
	l := r.leaseOf(a)
	if l == nil {
		return false
	}
	end, ends := l.Expires()
	return !ends || r.Now.Before(end)
}
