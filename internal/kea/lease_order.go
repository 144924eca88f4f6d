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
	return c.Outlines[subnetID].LeaseCache
}

// SortByUse sorts the active leases of one interface: the lease that the interface uses comes first, and
// the others follow from newest to oldest. It returns false if the first lease is only a guess.
//
// A machine that boots from the network has one lease for its firmware and one for its operating system.
// Because of lease caching, the firmware's lease can look newer although the operating system made the last
// request (TestLeaseCache). Where the times cannot order the leases, the operating system's lease wins.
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

	var candidates, ofSystem []int
	for i, l := range leases {
		if c.leaseCache(l.SubnetID).latestUse(l).Before(leases[0].CLTT) {
			continue
		}
		candidates = append(candidates, i)
		if l.isOfOperatingSystem() || slices.ContainsFunc(ipv4, l.IsNamedBy) {
			ofSystem = append(ofSystem, i)
		}
	}
	if len(ofSystem) > 0 {
		candidates = ofSystem
	}

	used := leases[candidates[0]]
	// Several servers can list the same lease.
	hasRival := slices.ContainsFunc(candidates, func(i int) bool { return leases[i].IPAddress != used.IPAddress })
	copy(leases[1:], leases[:candidates[0]])
	leases[0] = used
	return !hasRival
}

// isOfOperatingSystem reports whether a lease has an identifier that firmware does not send: a client-id of
// type 255 (RFC 4361), or a DUID with an enterprise number (RFC 8415, section 11.3). systemd-networkd sends both.
func (l Lease) isOfOperatingSystem() bool {
	return strings.HasPrefix(l.ClientID, "ff:") || strings.HasPrefix(l.DUID, "00:02:")
}
