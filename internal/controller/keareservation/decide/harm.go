// SPDX-License-Identifier: Apache-2.0

package decide

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
)

// Any reservation makes its client a member of the class KNOWN and replaces a global reservation, even
// if it has no address that Kea can offer. A write can therefore take a device's address away.

// whyHarmful explains why a reservation without a usable address would cost a client its address.
func (p predictor) whyHarmful() string {
	if a, h := p.without().unobstructed().reservedByOther(); h != nil {
		return "it would hide the reservation of " + a.String()
	}
	return "it would make the device a member of the class KNOWN, which the device's pool does not admit"
}

// checkSilenced finds a reservation of the resource that leaves the device without an answer, and that
// no update can repair. The reservation is removed unless that would lose fields that the resource does
// not manage.
func checkSilenced(s *situation) *finding {
	var found *finding
	for _, c := range s.changes {
		host := c.server.primary.Host
		for _, p := range c.server.predictors(s.desired.Device) {
			if host == nil || !p.silenced() {
				continue
			}
			updateRepairs := p.with(c.want).predict().Served() && !c.server.isTaken(s.addresses...)
			if updateRepairs {
				continue
			}
			found = cmp.Or(found, &finding{
				state:  WouldLoseAddress,
				server: c.server.name(),
				message: s.on(c.server) +
					"the reservation leaves the device without an answer from Kea: set " + s.desired.names().AddressField + " to a free address outside the pools",
			})
			if !unmarked(host) && s.managesAll(c) {
				found.steps = append(found.steps, Step{Server: c.server.name(), Store: c.server.primary.Store, Action: Remove, Want: *host})
			}
			break
		}
	}
	return found
}

// checkHarm finds a write that would take the device's address away without giving it the desired one,
// or that would renumber a running device although the spec names no address.
func checkHarm(s *situation) *finding {
	for _, c := range s.changes {
		if len(c.steps) == 0 {
			continue
		}
		for _, p := range c.server.predictors(s.desired.Device) {
			if found := s.harmTo(p, c); found != nil {
				found.state = WouldLoseAddress
				found.server = c.server.name()
				found.message = s.on(c.server) + found.message
				return found
			}
		}
	}
	return nil
}

// harmTo returns the harm that a change does to one client, or nil. The caller completes the finding.
func (s *situation) harmTo(p predictor, c change) *finding {
	after := p.with(c.want)
	if after.gets(s.addresses) {
		current := p.runsAt()
		renumbers := current.IsValid() && !slices.Contains(after.addresses(), current)
		if renumbers && s.providerChoseAddress() {
			return &finding{message: fmt.Sprintf("the device is running at %s, and a reservation would renumber it: set %s to the address that the device should have",
				current, s.desired.names().AddressField)}
		}
		return nil
	}

	if !after.unobstructed().gets(s.addresses) {
		if p.keepsAnswer(c.want) {
			return nil
		}
		skipped := s.skippedBySibling(p)
		if skipped != "" && s.restores(c.server) {
			return nil // A restore must not wait for a subnet that Kea may never select.
		}
		why := cmp.Or(s.ignored(c.server), skipped, p.whyHarmful())
		return &finding{message: "the device would lose its address, because Kea would not offer " + s.address.String() + ": " + why}
	}

	// Only another client's lease keeps the device from getting the address.
	losesAnswer := p.predict().Served() && !after.predict().Served()
	if losesAnswer && !slices.Equal(s.addresses, s.desired.Past.Published) {
		return &finding{
			steps: s.restoreLastGood(),
			message: fmt.Sprintf(
				"%s is in use by another client, and no pool would serve the device%s", s.address, p.untilFree(s.desired.LeaseCommand, s.addresses...)),
		}
	}
	return nil
}

// providerChoseAddress reports whether neither the user nor the device's own reservation determines the
// address to reserve.
func (s *situation) providerChoseAddress() bool {
	if s.desired.userNamesAddress() {
		return false
	}
	// In a shared network, the address of another reservation may never have reached the device.
	return s.promised == nil || slices.Equal(s.promised, addressesOfOther(s.servers, s.desired.Device))
}

// writesEarly reports whether a reservation without an address is to be added while the device waits
// for a lease. That gives the device its other fields at its first boot, and opens the pools that admit
// only KNOWN clients.
func (s *situation) writesEarly(c *change) bool {
	needed := s.desired.setsMore() || len(c.want.DelegatedPrefixes()) > 0
	for _, p := range c.server.predictors(s.desired.Device) {
		canLeaseBefore := p.canLease()
		canLeaseAfter := p.with(c.want).canLease()
		closesSubnet := canLeaseBefore && !canLeaseAfter
		// A device whose leases are invisible may be running in any pool.
		mayCloseItsPool := c.server.primary.Anonymous && p.closesPool(c.want)
		if !p.keepsAnswer(c.want) || closesSubnet || mayCloseItsPool {
			c.deferred = p.whyHarmful()
			return false
		}
		if !canLeaseBefore && canLeaseAfter {
			needed = true
		}
	}
	return needed && !c.server.primary.ForeignTombstone
}

// whyNoLease explains why no server can give the device a lease to pin, with the remedy. It returns ""
// if a lease can come, or if a server's configuration is unknown.
func (s *situation) whyNoLease() (why string) {
	for _, c := range s.changes {
		all := c.server.predictors(s.desired.Device)
		if all == nil {
			return ""
		}
		for _, f := range all {
			if c.deferred == "" {
				f = f.with(c.want)
			}
			obstacle := s.leaseObstacle(c.server, f)
			if obstacle == "" {
				return ""
			}
			why = cmp.Or(why, s.on(c.server)+obstacle)
		}
	}
	return why
}

func (s *situation) leaseObstacle(server serverViews, p predictor) string {
	sub := p.subnet
	set := "set " + s.desired.names().AddressField
	switch elsewhere := p.addresses(); {
	case len(sub.Pools) == 0:
		return fmt.Sprintf("%s has no pool, so the device cannot get a lease there: add a pool, or %s", sub.Prefix, set)
	case p.canLease():
		pinned := *s
		pinned.setAddresses(listOf(sub.Pools[0].Range.First))
		if ignored := pinned.ignored(server); ignored != "" {
			return "Kea would ignore the reservation of a leased address: " + ignored
		}
		if found := pinned.losesSettings(server); found != nil && !s.restores(server) {
			return "a leased address cannot be reserved: " + found.message
		}
		return ""
	case elsewhere != nil:
		return fmt.Sprintf("Kea gives the device %s, from another subnet of the shared network: reserve it in that subnet, or %s to move it", elsewhere[0], set)
	case !slices.ContainsFunc(sub.Pools, func(pool kea.PoolWithClasses) bool { return len(pool.Admitted) > 0 }):
		return "another reservation keeps Kea from giving the device a lease in " + sub.Prefix.String() + ": run provider doctor to find it, or " + set
	default:
		return fmt.Sprintf("no pool of %s admits the device: change the client-classes of a pool, or %s", sub.Prefix, set)
	}
}

// allocationWarnings reports that an allocation cannot tell whether the device already has an address.
func allocationWarnings(s *situation) []Warning {
	if s.desired.Allocation == nil || !s.address.IsValid() {
		return nil
	}
	leasesShowDevice := !s.servers[0].primary.Anonymous || !s.desired.Device.EmbeddedMAC().IsZero()
	if leasesShowDevice || s.unattributedLease() != nil {
		return nil
	}
	return []Warning{{
		Reason: "IdentifierProblem",
		Message: fmt.Sprintf("Kea's leases do not show the %s, so a device that is already running moves to the allocated address at its next renewal: "+
			"to keep its current address, set spec.forProvider.ipAddress to that address; to clear this warning, remove spec.forProvider.allocate", s.desired.Device.Type),
	}}
}
