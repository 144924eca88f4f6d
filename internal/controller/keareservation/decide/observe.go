// SPDX-License-Identifier: Apache-2.0

package decide

import (
	"cmp"
	"net/netip"
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/servers/allocation"
)

// Observation is the state of a desired reservation, with the reservation that Kea holds for it.
type Observation struct {
	Plan

	// Exists reports whether a server has a reservation of the device in the subnet that is not
	// marked as owned by another resource.
	Exists bool
	// Observed is the reservation on the first server that has one, or nil. It may belong to
	// another owner.
	Observed *kea.Reservation
	// Marked means that Observed carries the ownership marker of the resource or of a predecessor.
	Marked bool
	// Obsolete are the published addresses of a lost reservation that another host has taken, or that are
	// outside the prefix.
	Obsolete []netip.Addr
	// UserContext is the part of Observed's user-context that the status may show.
	UserContext map[string]any
	// Subnet is the subnet on the first server that has it, or the zero value. That server need not
	// be reachable; otherwise every outage would change the status.
	Subnet kea.Subnet

	// Lease is the active lease that the device uses in the subnet; nil if there is none.
	Lease *kea.Lease
	// Leases are the device's active leases in the subnet on all reachable servers.
	Leases []ServerLease
	// LeasesKnown is true if a reachable server has the subnet and can list its leases.
	LeasesKnown bool
	// Anonymous means that those leases do not show the device's kind of identifier.
	Anonymous bool
	// Ignored explains why Kea ignores the observed reservation; "" if no reason is known.
	Ignored string
	// BlockingClass is the class with which the spec keeps the device from getting an address, or "".
	BlockingClass string
	// Outranked means that Kea may prefer another reservation of the device to the observed one.
	Outranked bool
	// Occupant is another device's active or declined lease of the address, or nil.
	Occupant *kea.Lease
	// Unattributed is an active lease of the address that may or may not be the device's, or nil.
	Unattributed *kea.Lease
	// Stranded explains that the device's own lease under another subnet ID blocks the address, or is "".
	Stranded string
	// NoLeaseHint ends a message about a missing Lease. It may be empty.
	NoLeaseHint string
	// IgnoresClientID means that match-client-id is known to be false.
	IgnoresClientID bool
	// LostOptions names the opaque options that the reservation was restored without.
	LostOptions []string
	// Retained is History.Retained for the next observation.
	Retained []string
	// Cautions are the contents of the Warning condition.
	Cautions []Warning
	// Shortage counts the addresses in use if the allocation found no free address.
	Shortage allocation.Usage
}

// ServerLease is a lease that a server knows of.
type ServerLease struct {
	kea.Lease

	Server string
}

// Observe returns the state of a desired reservation, given the views of all stores. Except for
// Subnet, the views of reachable servers take precedence over the last known views of other
// servers.
func Observe(views []View, desired Desired, owner ownership.Owner) Observation {
	o := Observation{Plan: Decide(views, desired, owner)}
	if o.State == NotAllowed {
		o.Retained = desired.Past.History.Retained
		return o
	}
	o.Retained = retained(views, desired, owner)
	if o.State == NoFreeAddress {
		o.Shortage = desired.Offer.Shortage
	}
	o.Lease = leaseInUse(views)
	o.LostOptions = lostOptions(views, desired, owner)
	if all := byServer(views); len(all) > 0 {
		o.Subnet = all[0].primary.Subnet
		o.Anonymous = all[0].primary.Anonymous
		// Unreachable servers count too. Otherwise every outage would change the status.
		lastKnown := situation{desired: desired, owner: owner, allViews: views, servers: all}
		lastKnown.setAddresses(o.Addresses)
		o.Cautions = lastKnown.warnings()
		o.NoLeaseHint = noLeaseHint(all, desired)
		o.IgnoresClientID = all[0].primary.Machine != nil && !all[0].primary.Machine.Site.Subnets[0].MatchClientID
	}
	available, unavailable := split(views)
	for _, s := range append(byServer(available), byServer(unavailable)...) {
		if !s.primary.Unavailable {
			if s.primary.Settings.LeasesKnown {
				o.LeasesKnown = true
			}
			for _, l := range s.primary.Leases {
				o.Leases = append(o.Leases, ServerLease{Lease: l, Server: s.name()})
			}
		}
		if o.Observed == nil {
			o.Observed = s.inForce()
		}
		for _, r := range s.hosts() {
			if !ownedByOther(r, owner, desired.Grant) {
				o.Exists = true
			}
		}
	}
	if o.Provisional && isTentative(o.Observed, desired, owner) {
		o.Observed = withoutContested(o.Observed, desired)
		o.Exists = o.Observed != nil
	}
	if o.Observed != nil && !ownedByOther(o.Observed, owner, desired.Grant) {
		o.Marked = !unmarked(o.Observed)
		o.UserContext = ownership.WithoutOwner(o.Observed.UserContext, owner)
	}
	s := situation{
		desired: Desired{
			Spec:         Spec{Family: desired.Family, Device: desired.Device, ClientClasses: desired.ClientClasses},
			Rights:       Rights{Grant: desired.Grant},
			LeaseCommand: desired.LeaseCommand,
		},
		owner:   owner,
		views:   available,
		servers: byServer(available),
	}
	s.setAddresses(o.Addresses)
	if o.Observed == nil && len(o.Steps) == 0 {
		o.Obsolete = obsolete(s.servers, desired)
	}
	o.Occupant = s.occupant()
	o.Unattributed = s.unattributedLease()
	o.Stranded = s.stranded()
	o.BlockingClass = s.blockingClass()
	if o.Observed != nil {
		s.setAddresses(o.Observed.Addresses())
		if f := cmp.Or(checkDevice(&s), checkHonored(&s)); f != nil {
			o.Ignored = f.message
			o.Outranked = slices.ContainsFunc(s.servers, func(server serverViews) bool {
				return s.ignored(server) == "" && s.preferred(server) != nil
			})
		}
	}
	return o
}
