// SPDX-License-Identifier: Apache-2.0

package decide

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
)

// NoLeaseShowsMAC explains why a DHCPv6 client may have a lease that Kea cannot attribute to its
// hardware address (Kea ARM, "MAC/Hardware Addresses in DHCPv6").
const NoLeaseShowsMAC = " (a DHCPv6 lease shows the MAC address only if the client uses a link-layer DUID or the relay adds option 79; " +
	"for any other client, create a KeaReservation6 with spec.forProvider.identifier instead of hwAddress)"

// needsInterface is the remedy for a DHCPv6 client that no relay serves (Kea ARM, "IPv6 Subnet Selection").
const needsInterface = "if the machine is on Kea's own link, set interface in the KeaSubnet6 or in Kea's subnet"

// noLeaseHint returns the end of a message about a device without an active lease: the reasons why the device may
// be running nevertheless. It returns "" if there are none.
func noLeaseHint(servers []serverViews, desired Desired) (hint string) {
	for _, server := range servers {
		if l := server.primary.Unreclaimed; l != nil {
			end, _ := l.Expires()
			return fmt.Sprintf(" (its lease of %s ended at %s, but Kea has not reclaimed that lease; if the device is running, check the clock of server %s)",
				l.IPAddress, end.UTC().Format(time.RFC3339), server.name())
		}
	}
	if elsewhere := leaseElsewhere(servers, desired); elsewhere != "" {
		return elsewhere
	}
	if desired.Family == kea.DHCPv4 {
		return ""
	}
	v := servers[0].primary
	hasSelector := v.Settings.Configuration != nil && !v.Settings.Configuration.Subnets[v.Subnet.ID].Selector.IsZero()
	if !hasSelector {
		hint = " (" + needsInterface + ")"
	}
	if desired.Device.Type == kea.TypeHWAddress {
		hint += NoLeaseShowsMAC
	}
	return hint
}

const leaseElsewhereStart = " (it has a lease of "

// leaseElsewhere names a lease of the device in another subnet, if spec.access grants its address to the
// namespace. It returns "" otherwise. It does not look up that subnet, because a lease can reach the mirror
// before its subnet, and the subnet's arrival does not enqueue the resource.
func leaseElsewhere(servers []serverViews, desired Desired) string {
	for _, server := range servers {
		for _, l := range server.primary.Elsewhere {
			_, allowed := desired.Grant.Allows(netip.PrefixFrom(l.IPAddress, l.IPAddress.BitLen()))
			if allowed && !server.primary.Subnet.Prefix.Contains(l.IPAddress) {
				return leaseElsewhereStart + l.IPAddress.String() + " in another subnet: check the machine's VLAN and relay, or reserve it in that subnet)"
			}
		}
	}
	return ""
}

// QuoteLeaseElsewhere returns the end of a message that names the device's lease in another subnet, or "".
func QuoteLeaseElsewhere(message string) string {
	if i := strings.Index(message, leaseElsewhereStart); i >= 0 {
		return message[i:]
	}
	return ""
}

// PoolsExhausted explains that no reachable server has a free address for a device, or returns "". full returns the
// full pools of a server's subnet.
func PoolsExhausted(views []View, desired Desired, full func(server string, subnetID uint32) []kea.Pool) (message string) {
	available, _ := split(views)
	for _, server := range byServer(available) {
		fullPools := full(server.name(), server.primary.Subnet.ID)
		if len(fullPools) == 0 {
			return ""
		}
		open := server.openPools(desired.Device)
		hasFreeAddress := func(p kea.Pool) bool { return !slices.Contains(fullPools, p) }
		if len(open) == 0 || slices.ContainsFunc(open, hasFreeAddress) {
			return ""
		}
		message = fmt.Sprintf("pool %s of %s is full, so the device cannot get a lease there: enlarge the pool, or set %s to a free address outside the pool",
			kea.Join(open[:min(len(open), maxPrefixes)]), server.primary.Subnet.Prefix, desired.names().AddressField)
	}
	return message
}

// openPools returns the pools of the subnet that may admit a device.
func (s serverViews) openPools(device kea.Identifier) (out []kea.Pool) {
	if s.primary.Machine == nil {
		for _, pool := range s.primary.Pools {
			out = append(out, pool.Range)
		}
	}
	for _, p := range s.predictors(device) {
		for _, o := range p.predict() {
			if o.SubnetID == p.subnet.ID {
				isListed := func(pool kea.Pool) bool { return slices.Contains(out, pool) }
				out = append(out, slices.DeleteFunc(slices.Clone(o.Pools), isListed)...)
			}
		}
	}
	return out
}
