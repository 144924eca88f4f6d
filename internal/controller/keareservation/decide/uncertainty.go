// SPDX-License-Identifier: Apache-2.0

package decide

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
)

// uncertaintyWarnings reports that the device's address depends on a choice that Kea does not reveal.
func uncertaintyWarnings(s *situation) (out []Warning) {
	for _, server := range s.servers {
		if s.ignored(server) != "" {
			continue
		}
		for _, p := range server.predictors(s.desired.Device) {
			why := cmp.Or(s.skippedBySibling(p), s.secondLease(server, p))
			w := Warning{Reason: "MayBeIgnored", Message: why}
			if why != "" && !slices.Contains(out, w) {
				out = append(out, w)
			}
		}
	}
	return out
}

// skippedBySibling explains that Kea does not look up the reservation if it selects the subnet that a
// predictor assumes, or returns "".
func (s *situation) skippedBySibling(p predictor) string {
	selected := p.site.Subnets[0]
	if selected.ID == p.subnet.ID || !p.site.SkipsSubnetHosts() {
		return ""
	}
	name := "another subnet"
	if _, allowed := s.desired.Grant.Allows(selected.Prefix); allowed {
		name = selected.Prefix.String()
	}
	return fmt.Sprintf("Kea may ignore the reservation if the device's relay or interface selects %s of the shared network: "+
		"set reservations-in-subnet to true for that subnet in Kea's configuration", name)
}

// secondLease explains that Kea may continue another lease of the client in the same subnet, and then
// treats the lease of the reserved address as another client's. It returns "" otherwise.
func (s *situation) secondLease(server serverViews, p predictor) string {
	if len(p.site.Leases) < 2 || server.inForce() == nil || !s.address.Is4() {
		return ""
	}
	if selected := p.site.Subnets[0]; selected.ID != p.subnet.ID {
		return ""
	}
	p = p.unobstructed()
	for _, l := range p.site.Leases {
		if l.SubnetID != p.subnet.ID || l.IPAddress == s.address {
			continue
		}
		blocksAddress := !p.gets(s.addresses) && p.withoutLease(l.IPAddress).gets(s.addresses)
		if !blocksAddress {
			continue
		}
		if mac := p.client.Identifier(kea.TypeHWAddress); !mac.IsZero() && !l.HWAddress.IsZero() && l.HWAddress != mac {
			return fmt.Sprintf("the device shares its client-id with %s, so Kea treats both as one client and may withhold %s: "+
				"if one machine is a clone, give it its own client-id, for example by regenerating /etc/machine-id", l.HWAddress.Value, s.address)
		}
		return fmt.Sprintf("Kea also stores a lease of %s for the device, and may therefore withhold %s until its current lease ends: %s",
			l.IPAddress, s.address, s.desired.LeaseCommand.Remedy(l.IPAddress))
	}
	return ""
}
