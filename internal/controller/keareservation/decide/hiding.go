// SPDX-License-Identifier: Apache-2.0

package decide

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/option"
	"github.com/vitistack/provider-kea/internal/kea/selection"
	"github.com/vitistack/provider-kea/internal/ownership"
)

// Kea uses one reservation for a client and never merges two. Hiding a reservation is therefore treated
// like adopting it: the device keeps its address and settings, and the adoption policy applies.

// bareHost returns the desired reservation as far as it determines which reservation Kea uses.
func (s *situation) bareHost(server serverViews) kea.Reservation {
	host := kea.Reservation{SubnetID: server.primary.Subnet.ID, Identifier: s.desired.Device}
	host.SetAddresses(s.addresses...)
	return host
}

// hidingScope selects the reservations that situation.hidden returns.
type hidingScope int

const (
	allHidden hidingScope = iota
	// newlyHidden omits the reservations that are hidden already, unless the device gets no answer at all.
	newlyHidden
)

// hidden returns the reservations that the desired one hides.
func (s *situation) hidden(server serverViews, scope hidingScope) (out []*kea.Reservation) {
	if !server.hasOtherHosts(s.desired.Device) {
		return nil
	}
	for _, p := range server.predictors(s.desired.Device) {
		if scope == allHidden || p.silenced() {
			p = p.without()
		}
		for _, h := range p.hiddenBy(s.bareHost(server)) {
			same := func(o *kea.Reservation) bool { return o.SubnetID == h.SubnetID && o.Identifier == h.Identifier }
			if s.verdict(h) != ownership.Own && !slices.ContainsFunc(out, same) {
				out = append(out, h)
			}
		}
	}
	return out
}

// withHidden returns base with the settings of the hidden reservation that base lacks.
func (s *situation) withHidden(base kea.Reservation, server serverViews) kea.Reservation {
	hidden := s.hidden(server, newlyHidden)
	if len(hidden) != 1 || s.hidingDenied(server, hidden[0]) != nil {
		return base
	}
	from := hidden[0].Clone()
	texts := from.TextFields()
	for i, f := range base.TextFields() {
		*f.Text = cmp.Or(*f.Text, *texts[i].Text)
	}
	if base.ClientClasses == nil {
		base.ClientClasses = from.ClientClasses
	}
	if base.UserContext == nil {
		base.UserContext = from.UserContext
	}
	missingOptions := option.Unnamed(withoutOpaque(from, s.desired).OptionData, base.OptionData)
	base.OptionData = slices.Concat(base.OptionData, missingOptions)
	return base
}

// restores reports whether the resource writes a reservation that Kea has lost, or repairs one that
// leaves the device without an answer. Neither hides anything that was not hidden before.
func (s *situation) restores(server serverViews) bool {
	if server.inForce() != nil {
		return slices.ContainsFunc(server.predictors(s.desired.Device), predictor.silenced)
	}
	return s.lost(server) != nil || s.desired.Past.LastObserved != nil
}

// checkHiding finds another reservation of the device that the desired one must not hide.
func checkHiding(s *situation) *finding {
	for _, c := range s.changes {
		if !c.server.hasOtherHosts(s.desired.Device) || s.restores(c.server) {
			continue
		}
		if f := cmp.Or(s.losesSettings(c.server), s.losesReserved(c)); f != nil {
			f.server = c.server.name()
			f.message = s.on(c.server) + f.message
			return f
		}
	}
	return nil
}

// hidingDenied returns a finding if the adoption policy forbids hiding a reservation, and otherwise nil.
func (s *situation) hidingDenied(server serverViews, h *kea.Reservation) *finding {
	takeover := s.takeover
	if h.SubnetID != 0 && h.SubnetID != server.primary.Subnet.ID {
		takeover, _ = s.desired.Grant.Allows(subnetOf(server, h).Prefix)
	}
	switch {
	case ownedByOther(h, s.owner, s.desired.Grant):
		return s.otherReservation(server, h, "")
	case unmarked(h) && takeover == ownership.TakeNothing:
		return &finding{
			state:   AdoptionNotAllowed,
			message: s.uses(server, h) + ", and this namespace may not hide it" + s.annotationIgnored(""),
		}
	default:
		return nil
	}
}

// losesSettings finds a hidden reservation whose settings the device would lose.
func (s *situation) losesSettings(server serverViews) *finding {
	hidden := s.hidden(server, newlyHidden)
	current := server.inForce()
	for _, h := range hidden {
		if f := s.hidingDenied(server, h); f != nil {
			return f
		}
		lost := lostOpaque(*h, s.desired)
		switch {
		case len(hidden) > 1:
			return s.otherReservation(server, h, "it is one of several that match the device, so their settings cannot be copied")
		case len(lost) > 0:
			return s.otherReservation(server, h, "its "+kea.OptionName(lost[0])+" cannot be copied, because Kea does not return the content")
		case current != nil && s.desired.Omits(*current) && !s.sameUnmanaged(*current, *h):
			return s.otherReservation(server, h, "its settings cannot be copied, because the reservation in "+s.desired.Subnet.String()+" has others")
		}
	}
	return nil
}

// sameUnmanaged reports whether two reservations agree in the settings that the resource does not manage.
func (s *situation) sameUnmanaged(a, b kea.Reservation) bool {
	mergedA := merged(a, 0, nil, s.desired, s.owner)
	mergedB := merged(b, 0, nil, s.desired, s.owner)
	return onlyMark(differences(mergedA, mergedB))
}

// losesReserved finds an address or a delegated prefix that the device would lose.
func (s *situation) losesReserved(c change) *finding {
	for _, p := range c.server.predictors(s.desired.Device) {
		now := p.unobstructed()
		after := p.with(c.want).unobstructed()
		if h := now.lostPrefix(after); h != nil {
			return s.otherReservation(c.server, h, "its delegated prefix cannot be copied, because Kea reserves a prefix only once")
		}
		a, h := now.reservedByOther()
		if h == nil || s.verdict(h) == ownership.Own {
			continue
		}
		if c.server.inForce() != nil && after.gets(now.addresses()) {
			continue // The update does not change the device's address.
		}
		if denied := s.hidingDenied(c.server, h); denied != nil {
			return denied
		}
		switch {
		case h.SubnetID == c.want.SubnetID && slices.ContainsFunc(s.addresses, h.HasAddress):
			return s.otherReservation(c.server, h, "its address cannot be copied, because Kea reserves an address only once in a subnet")
		case slices.Contains(s.addresses, a):
			continue // The device keeps the address.
		case s.desired.userNamesAddress() && s.desired.Adopt:
			continue // The adopt annotation permits the new address.
		case h.SubnetID == c.want.SubnetID:
			return s.otherReservation(c.server, h, "it has the address "+a.String())
		case !p.subnet.Prefix.Contains(a):
			return s.otherReservation(c.server, h, "its address is outside "+s.desired.Subnet.String())
		case s.desired.userNamesAddress():
			return &finding{
				state:   AddressDiffers,
				message: fmt.Sprintf("%s, with the address %s, not %s", s.uses(c.server, h), a, kea.Join(s.addresses)),
			}
		default:
			return &finding{
				state:   OtherReservation,
				message: fmt.Sprintf("%s, and its address %s is in use by another device%s", s.uses(c.server, h), a, p.untilFree(s.desired.LeaseCommand, a)),
			}
		}
	}
	return nil
}

// lostPrefix returns the other reservation whose delegated prefix the client gets now, but not later.
func (p predictor) lostPrefix(later predictor) *kea.Reservation {
	prefix := p.predict()[0].Prefix
	for i := range p.site.Hosts {
		h := &p.site.Hosts[i]
		reservesPrefix := p.isOther(h) && slices.Contains(h.DelegatedPrefixes(), prefix)
		if reservesPrefix && later.predict()[0].Prefix != prefix {
			return h
		}
	}
	return nil
}

// checkUnused finds that Kea would prefer another reservation to a new one, or to one without an address.
func checkUnused(s *situation) *finding {
	for _, c := range s.changes {
		if !c.server.hasOtherHosts(s.desired.Device) {
			continue
		}
		if s.address.IsValid() && s.existsOrIsRestored(c.server) {
			continue // See checkHonored.
		}
		if s.ignored(c.server) != "" {
			continue // See checkHonored.
		}
		if h := s.preferred(c.server); h != nil {
			f := s.otherReservation(c.server, h, "Kea would not use this reservation instead")
			f.server = c.server.name()
			f.message = s.on(c.server) + f.message
			return f
		}
	}
	return nil
}

// existsOrIsRestored reports whether a server has a reservation of the device, or has lost one.
func (s *situation) existsOrIsRestored(server serverViews) bool {
	return server.inForce() != nil || s.restores(server)
}

// preferred returns a reservation that Kea prefers to the desired one, or nil.
func (s *situation) preferred(server serverViews) *kea.Reservation {
	if !server.hasOtherHosts(s.desired.Device) {
		return nil
	}
	for _, p := range server.predictors(s.desired.Device) {
		p = p.with(s.bareHost(server)).unobstructed()
		if a, h := p.reservedByOther(); h != nil && s.address.IsValid() && !slices.Contains(s.addresses, a) {
			return h
		}
		for _, o := range p.predict() {
			// A device without an address to reserve may still get a lease in the desired subnet.
			mayStillLeaseHere := !s.address.IsValid() && o.SubnetID != p.subnet.ID
			switch {
			case p.isOther(o.Host) && !mayStillLeaseHere:
				return o.Host
			case !o.Served() && s.address.IsValid() && p.otherHost() != nil:
				return p.otherHost()
			}
		}
	}
	return nil
}

// otherReservation returns the finding for a reservation that is in the way, with an optional reason.
func (s *situation) otherReservation(server serverViews, h *kea.Reservation, why string) *finding {
	message := s.uses(server, h)
	if why != "" {
		message += ", and " + why
	}
	return &finding{state: OtherReservation, message: message + ": " + s.remedyFor(server, h)}
}

func (s *situation) uses(server serverViews, h *kea.Reservation) string {
	return "the device is served by " + s.nameOther(server, h)
}

// nameOther names another reservation of the device, unless the resource may not use its subnet.
func (s *situation) nameOther(server serverViews, h *kea.Reservation) string {
	name := "the global reservation of " + h.Identifier.String()
	if h.SubnetID != 0 {
		prefix := subnetOf(server, h).Prefix
		if _, allowed := s.desired.Grant.Allows(prefix); !allowed {
			return "a reservation in another subnet of the shared network"
		}
		name = fmt.Sprintf("the reservation of %s in %s", h.Identifier, prefix)
	}
	if !unmarked(h) {
		name += ", which " + s.belongsTo(h)
	}
	return name
}

// remedyFor returns the remedy for another reservation that is in the way.
func (s *situation) remedyFor(server serverViews, h *kea.Reservation) string {
	_, allowed := s.desired.Grant.Allows(subnetOf(server, h).Prefix)
	switch {
	case h.SubnetID != 0 && !allowed:
		return "ask the administrator of Kea about that reservation"
	case IsHeld(h):
		return "wait until then"
	case s.isOrphan(h):
		return s.orphanRemedy(server, h)
	case !unmarked(h):
		return "keep only one of the two resources"
	case h.SubnetID == server.primary.Subnet.ID:
		return "in Kea, change the identifier of that reservation to " + s.desired.Device.String() + ", so that this resource can adopt it with its settings"
	default:
		return "to keep its address, reserve the device in the subnet of that address; otherwise change or delete that reservation in Kea"
	}
}

// subnetOf returns the subnet of another reservation of the device; the zero value for a global one.
func subnetOf(server serverViews, h *kea.Reservation) selection.Subnet {
	for _, sub := range server.primary.Machine.Site.Subnets {
		if sub.ID == h.SubnetID {
			return sub
		}
	}
	return selection.Subnet{}
}

// hidingWarnings names the reservations that the resource's reservation hides.
func hidingWarnings(s *situation) (out []Warning) {
	for _, server := range s.servers {
		if server.inForce() == nil || s.preferred(server) != nil {
			continue
		}
		for _, h := range s.hidden(server, allHidden) {
			w := Warning{
				Reason:    "HidesReservation",
				IsFinding: true,
				Message:   "this reservation hides " + s.nameOther(server, h) + ", so edits there have no effect: make them in this resource",
			}
			if !slices.Contains(out, w) {
				out = append(out, w)
			}
		}
	}
	return out
}
