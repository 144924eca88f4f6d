// SPDX-License-Identifier: Apache-2.0

package kea

import (
	"cmp"
	"slices"
	"strings"
	"time"
)

// defaultCacheThreshold is Kea's default for cache-threshold.
const defaultCacheThreshold = 0.25

// LeaseCache contains a subnet's settings for lease caching: Kea answers a request for a recent lease
// without storing it (Kea ARM, "Lease Caching"). The zero value stands for Kea's defaults.
type LeaseCache struct {
	// Threshold is the fraction of a lease's lifetime during which Kea stores no request.
	Threshold *float64 `json:"cache-threshold"`
	// MaxAge limits that period, in seconds.
	MaxAge *uint32 `json:"cache-max-age"`
}

// latestUse returns the latest time at which the client may have requested a lease.
func (c LeaseCache) latestUse(l Lease) time.Time {
	threshold := defaultCacheThreshold
	if c.Threshold != nil {
		threshold = *c.Threshold
	}
	unrecorded := time.Duration(threshold * float64(l.ValidLifetime))
	if c.MaxAge != nil {
		unrecorded = min(unrecorded, time.Duration(*c.MaxAge)*time.Second)
	}
	return l.CLTT.Add(unrecorded)
}

// leaseCache returns the settings of a subnet, or Kea's defaults if they are unknown. c may be nil.
func (c *Configuration) leaseCache(subnetID uint32) LeaseCache {
	if c == nil {
		return LeaseCache{}
	}
	return c.Subnets[subnetID].LeaseCache
}

// ignoresClientID reports whether match-client-id is known to be false for a subnet. c may be nil.
func (c *Configuration) ignoresClientID(subnetID uint32) bool {
	if c == nil {
		return false
	}
	sub, isKnown := c.Subnets[subnetID]
	return isKnown && !sub.MatchClientID
}

// SortByUse sorts the active leases of one interface: the lease that the interface uses comes first, and
// the others follow from newest to oldest. It returns false if the first lease is only a guess.
//
// A machine that boots from the network has one lease for its firmware and one for its operating system.
// Because of lease caching, the firmware's lease can look newer although the operating system made the last
// request (TestLeaseCache). Where the times cannot order the leases, the operating system's lease wins. Firmware
// sends no host name, so the newest lease wins if it has a name that can be the client's.
//
// c may be nil. For DHCPv6 leases, ipv4 contains the interface's DHCPv4 leases, if they are known.
func SortByUse(leases []Lease, c *Configuration, ipv4 ...Lease) (certain bool) {
	if len(leases) < 2 {
		return true
	}
	// Kea records whole seconds, and by default leases addresses in ascending order.
	slices.SortStableFunc(leases, func(a, b Lease) int {
		return cmp.Or(b.CLTT.Compare(a.CLTT), b.IPAddress.Compare(a.IPAddress))
	})

	newest := leases[0]
	if newest.Hostname != "" && !newest.mayBeFirmwareWithGeneratedName() {
		return true
	}
	candidates := prefer(leases, func(l Lease) bool {
		return !c.leaseCache(l.SubnetID).latestUse(l).Before(newest.CLTT)
	})
	// Once match-client-id is false, Kea stores no client-id, so a lease that still has one is a leftover.
	if newest.ClientID == "" && c.ignoresClientID(newest.SubnetID) {
		candidates = prefer(candidates, func(l Lease) bool { return l.ClientID == "" })
	}
	candidates = prefer(candidates, func(l Lease) bool {
		return l.isOfOperatingSystem() || slices.ContainsFunc(ipv4, l.IsNamedBy)
	})
	used := prefer(candidates, func(l Lease) bool { return !l.mayBeOfFirmware() })[0]
	// Several servers can list the same lease.
	hasRival := slices.ContainsFunc(candidates, func(l Lease) bool { return l.IPAddress != used.IPAddress })

	copy(leases[1:], leases[:slices.Index(leases, used)])
	leases[0] = used
	return !hasRival
}

// mayBeFirmwareWithGeneratedName reports whether a lease may be the firmware's although it has a host name. With
// ddns-replace-client-name, Kea generates a name such as myhost-10-0-0-1 from the address.
func (l Lease) mayBeFirmwareWithGeneratedName() bool {
	address := strings.NewReplacer(".", "-", ":", "-").Replace(l.IPAddress.String())
	return l.mayBeOfFirmware() && strings.Contains(l.Hostname+".", "-"+address+".")
}

// MayBeFirmwareNamedBy reports whether a lease may be the firmware's although it has a host name. Kea stores the
// name of a reservation in the lease, in lower case and with ddns-qualifying-suffix.
func (l Lease) MayBeFirmwareNamedBy(host *Reservation) bool {
	leased, _, _ := strings.Cut(l.Hostname, ".")
	reserved, _, _ := strings.Cut(host.Hostname, ".")
	return l.mayBeOfFirmware() && strings.EqualFold(leased, reserved)
}

// prefer returns the leases that match, or all leases if none matches.
func prefer(leases []Lease, matches func(Lease) bool) []Lease {
	var preferred []Lease
	for _, l := range leases {
		if matches(l) {
			preferred = append(preferred, l)
		}
	}
	if len(preferred) == 0 {
		return leases
	}
	return preferred
}

// isOfOperatingSystem reports whether a lease has an identifier that firmware does not send: a client-id of
// type 255 (RFC 4361), or a DUID with an enterprise number (RFC 8415, section 11.3). systemd-networkd sends both.
func (l Lease) isOfOperatingSystem() bool {
	return strings.HasPrefix(l.ClientID, "ff:") || strings.HasPrefix(l.DUID, "00:02:")
}

// mayBeOfFirmware reports whether a lease has an identifier that firmware sends: a hardware address as its
// client-id, or a DUID-UUID (RFC 6355). Some operating systems send them too, so they only guide a guess.
func (l Lease) mayBeOfFirmware() bool {
	return strings.HasPrefix(l.ClientID, "01:") || strings.HasPrefix(l.DUID, "00:04:")
}
