// SPDX-License-Identifier: Apache-2.0

package decide

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/option"
	"github.com/vitistack/provider-kea/internal/kea/selection"
)

// noneYet is the hardware address that hypervisors report until an interface has a real one.
const noneYet = "00:00:00:00:00:00"

// checkDevice finds a hardware address that no device has.
func checkDevice(s *situation) *finding {
	d := s.desired.Device
	if d.Type != kea.TypeHWAddress {
		return nil
	}
	if d.Value != noneYet && !d.IsGroup() {
		return nil
	}
	problem := fmt.Sprintf("no device has the hardware address %s", d)
	if d.IsGroup() {
		problem += ", because an odd first byte makes it a multicast address"
	}
	return &finding{
		state: IgnoredByKea,
		message: problem + ": " +
			"delete this " + s.desired.names().Kind + ", and create a new one with the device's real hardware address",
	}
}

// checkHonored finds that Kea stores the reservation but ignores all or part of it (Kea ARM, "Host
// Reservation Modes" and "Fine-Tuning DHCPv4 Host Reservation"). It skips settings that the
// provider could not read.
func checkHonored(s *situation) *finding {
	if f := s.optionFinding(option.Ignored, IgnoredByKea); f != nil {
		return f
	}
	for _, server := range s.servers {
		if message := s.ignored(server); message != "" {
			return &finding{state: IgnoredByKea, server: server.name(), message: s.on(server) + "Kea ignores the reservation: " + message}
		}
		if class := s.denyingClass(server); class != "" && !slices.Contains(s.desired.ClientClasses, class) {
			const remedy = "set spec.forProvider.clientClasses without that class, or with it to block the device on purpose"
			return &finding{state: IgnoredByKea, server: server.name(), message: s.on(server) + selection.Denial(class) + ": " + remedy}
		}
		if h := s.preferred(server); h != nil && server.inForce() != nil {
			return &finding{
				state:  IgnoredByKea,
				server: server.name(),
				message: s.on(server) +
					"Kea ignores the reservation: " + s.uses(server, h) + ": " + s.remedyFor(server, h),
			}
		}
	}
	return nil
}

// ignored explains why Kea ignores the reservation on a server, with the remedy, or returns "".
func (s *situation) ignored(server serverViews) string {
	v := server.primary
	if v.Unreadable {
		return "the row in the hosts-database can no longer be parsed: correct the option whose type has changed, either in Kea's option-def or in this " + s.desired.names().Kind
	}
	if t := s.desired.Device.Type.String(); v.Settings.Identifiers != nil && !slices.Contains(v.Settings.Identifiers, t) {
		return fmt.Sprintf("host-reservation-identifiers does not include %s: add it in Kea's configuration", t)
	}
	configured := v.Configured
	switch {
	case configured == nil:
		return ""
	case !configured.ReservationsInSubnet:
		return fmt.Sprintf("reservations-in-subnet is false for %s: set it to true in Kea's configuration", v.Subnet.Prefix)
	}
	for _, a := range s.addresses {
		if configured.IgnoresAddress(a) {
			return fmt.Sprintf("reservations-out-of-pool is true for %s, and %s is inside a pool: "+
				"set it to false in Kea's configuration, or choose an address outside the pools", v.Subnet.Prefix, a)
		}
	}
	return ""
}

// denyingClass returns the class that keeps the device of the server's reservation from getting an address, or "".
func (s *situation) denyingClass(server serverViews) string {
	host := server.inForce()
	c := server.primary.Settings.Configuration
	if host == nil || len(host.ClientClasses) == 0 || c == nil {
		return ""
	}
	predictors := server.predictors(s.desired.Device)
	if len(predictors) == 0 { // A new subnet has no predictor until the next snapshot.
		return c.Globals.DenyingClassAmong(host.ClientClasses)
	}
	for _, p := range predictors {
		if class := selection.DenyingClass(p.site, p.client); class != "" {
			return class
		}
	}
	return ""
}

// blockingClass returns the class with which the spec keeps the device from getting an address, or "".
func (s *situation) blockingClass() string {
	if len(s.desired.ClientClasses) == 0 {
		return ""
	}
	for _, server := range s.servers {
		if class := s.denyingClass(server); slices.Contains(s.desired.ClientClasses, class) {
			return class
		}
	}
	return ""
}

// note returns a remark for users about a reservation that is up to date, or "".
func (s *situation) note() string {
	var notes []string
	for _, c := range s.changes {
		if c.sharesRow {
			_, remedy := sharedRowState(s.desired.Family)
			notes = append(notes, s.on(c.server)+fmt.Sprintf("the reservation has no ownership marker, because its row in the hosts-database may also contain %s data: "+
				"to add the marker, %s", s.desired.Family.Other(), remedy))
			break
		}
		if lost := s.opaqueIn(c); len(lost) > 0 {
			notes = append(notes, s.on(c.server)+fmt.Sprintf("the reservation has no ownership marker, because Kea does not return the content of %s, "+
				"and an update would erase that content: to add the marker, %s", kea.OptionName(lost[0]), opaqueRemedy))
			break
		}
	}
	if l := s.occupant(); l != nil {
		notes = append(notes, Occupied(*l, s.desired.LeaseCommand))
	}
	if text := s.stranded(); text != "" {
		notes = append(notes, text)
	}
	return strings.Join(notes, "; ")
}

// stranded explains that the device's own lease under another subnet ID blocks an address to reserve, or returns "".
func (s *situation) stranded() string {
	if l := s.leaseAmong(func(v *View) []kea.Lease { return v.Stranded }); l != nil {
		return selection.Stranded(*l, s.desired.LeaseCommand)
	}
	return ""
}

// occupant returns another device's lease of an address to reserve, or nil.
func (s *situation) occupant() *kea.Lease {
	return s.leaseAmong(func(v *View) []kea.Lease { return v.Occupants })
}

// unattributedLease returns a lease of an address to reserve that may or may not be the device's, or nil.
func (s *situation) unattributedLease() *kea.Lease {
	return s.leaseAmong(func(v *View) []kea.Lease { return v.Unattributed })
}

// leaseAmong returns the first lease of an address to reserve among some leases of each server, or nil.
func (s *situation) leaseAmong(leasesOf func(*View) []kea.Lease) *kea.Lease {
	for _, server := range s.servers {
		leases := leasesOf(server.primary)
		for i := range leases {
			if slices.Contains(s.addresses, leases[i].IPAddress) {
				return &leases[i]
			}
		}
	}
	return nil
}

// Occupied explains what happens to a device whose reserved address is leased or declined.
func Occupied(l kea.Lease, command kea.LeaseCommand) string {
	if l.State == kea.LeaseStateDeclined {
		return fmt.Sprintf("%s was declined by a client that found the address in use, and Kea withholds it %s",
			l.IPAddress, UntilLeaseEnds(l, command))
	}
	return fmt.Sprintf("%s is leased to %s, so this device cannot get that address %s", l.IPAddress, leaseHolder(l), UntilLeaseEnds(l, command))
}

// UntilLeaseEnds ends a message about a lease that is in the way with its expiry and the remedy.
func UntilLeaseEnds(l kea.Lease, command kea.LeaseCommand) string {
	until := "until that infinite lease is deleted"
	if end, ends := l.Expires(); ends {
		until = "until that lease ends at " + end.UTC().Format(time.RFC3339)
	}
	return until + ": to free the address sooner, stop the other host, and " + command.Remedy(l.IPAddress)
}

func leaseHolder(l kea.Lease) string {
	switch {
	case !l.HWAddress.IsZero():
		return l.HWAddress.Value
	case l.DUID != "":
		return "DUID " + l.DUID
	default:
		return "another device"
	}
}
