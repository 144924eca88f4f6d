// SPDX-License-Identifier: Apache-2.0

package decide

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/option"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/servers/audit"
)

// change contains the differences on one server and the steps that resolve them.
type change struct {
	server serverViews
	// want is the reservation that the primary store should hold.
	want        kea.Reservation
	base        kea.Reservation
	differences []kea.Difference
	steps       []Step
	warnings    []string
	// sharesRow means that the host gets no ownership marker, because its database row may also
	// contain data of the other family.
	sharesRow bool
	// deferred explains why a reservation without an address must not be added; "" if it is harmless.
	deferred string
}

// changeOf returns the change that a server needs, regardless of conflicts.
func (s *situation) changeOf(server serverViews) change {
	c := change{server: server}
	v := server.primary
	var lost *kea.Reservation
	var omits []string
	switch {
	case v.Host != nil:
		c.base = *v.Host
		c.base.OptionData = option.WithoutSuboptions(c.base.OptionData, s.desired.OptionData)
	case server.copy != nil && server.copy.Host != nil:
		c.base = *server.copy.Host
	default:
		lost = s.lost(server)
		if lost != nil {
			c.base = withoutOpaque(*lost, s.desired)
			omits = omitted(*lost, s.desired)
		}
	}
	base := c.base
	if lost == nil {
		base = s.withHidden(base, server)
	}
	want := s.applied(server, base, s.addresses, s.desired)
	c.want = withLost(want, lostIn(c.base, omits...))
	s.addWrite(&c)
	s.addRemoval(&c)
	s.addMove(&c)
	return c
}

// addWrite adds the step that writes to the primary store, if one is needed.
func (s *situation) addWrite(c *change) {
	v := c.server.primary
	if v.Host == nil {
		if s.address.IsValid() || s.writesEarly(c) {
			c.steps = append(c.steps, Step{Server: v.Server, Store: v.Store, Action: Add, Want: c.want})
		}
		return
	}
	accepted := s.desired.Past.Accepted
	if v.NormalizedForm != nil && len(differences(v.NormalizedForm.Want, c.want)) == 0 {
		accepted = &v.NormalizedForm.Got
	}
	c.differences = differences(c.base, withAcceptedSpelling(c.want, c.base, accepted, s.desired))
	rowMayServeBothDaemons := v.Store.Place == kea.TargetDatabase && v.Settings.MayServeOtherDaemon
	if rowMayServeBothDaemons && unmarked(v.Host) && !s.desired.Adopt {
		c.sharesRow = true
		c.differences = slices.DeleteFunc(c.differences, isMarkDifference)
	}
	if len(c.differences) > 0 {
		old := v.Host.Clone()
		c.steps = append(c.steps, Step{Server: v.Server, Store: v.Store, Action: Update, Want: c.want, Old: &old})
	}
}

// addRemoval adds the step that removes a copy in memory, which Kea would prefer to the database.
// The step runs after the database has been written.
func (s *situation) addRemoval(c *change) {
	hiding := c.server.hidingCopy()
	if hiding == nil {
		return
	}
	if !s.address.IsValid() {
		inDatabase := c.server.primary.Host != nil || len(c.steps) > 0
		if !inDatabase || !s.desired.setsMore() {
			return // The copy hides neither an address nor any other field.
		}
	}
	if c.server.primary.Unreadable {
		return // The copy provides the device's address.
	}
	copyDifferences := slices.DeleteFunc(differences(*hiding, c.want), isMarkDifference)
	if c.sharesRow && len(copyDifferences) == 0 {
		return // The copy provides the ownership marker.
	}
	c.steps = append(c.steps, Step{Server: c.server.name(), Store: c.server.copy.Store, Action: Remove, Want: *hiding})
	if c.server.primary.Host == nil {
		c.differences = append(c.differences, kea.Difference{Text: "the reservation is in memory but not in the database"})
		return
	}
	c.differences = append(c.differences, kea.Difference{Text: "a copy in memory hides the reservation in the database"})
	isAddressDifference := func(d kea.Difference) bool { return d.Field == audit.FieldAddress || d.Field == audit.FieldAddresses }
	copyDifferences = slices.DeleteFunc(copyDifferences, isAddressDifference)
	if len(copyDifferences) > 0 {
		c.warnings = append(c.warnings, "removed the copy in memory that hid the reservation in the database; the copy differed: "+describeAll(copyDifferences))
	}
}

// addMove adds the steps that remove the reservation under the network's former subnet-id, after a
// reservation exists under the current id. It keeps a former reservation with options whose content
// is unknown.
func (s *situation) addMove(c *change) {
	v := c.server.primary
	if v.Host == nil && len(c.steps) == 0 {
		return
	}
	for _, at := range []*View{v, c.server.copy} {
		if at == nil || at.Former == nil {
			continue
		}
		if len(lostOpaque(*at.Former, s.desired)) > 0 {
			continue
		}
		c.steps = append(c.steps, Step{Server: at.Server, Store: at.Store, Action: Remove, Want: *at.Former})
		c.differences = append(c.differences, kea.Difference{Text: fmt.Sprintf("the reservation has subnet-id %d, but %s now has subnet-id %d",
			at.Former.SubnetID, s.desired.Subnet, v.Subnet.ID)})
	}
}

// lost returns the former reservation of a device on a server that has none now; nil if there was
// none. It uses the first of these that exists: the reservation under the network's former
// subnet-id, the mirror's tombstone, the reservation on another server (all servers should have the
// same), and the reservation in the resource's status.
func (s *situation) lost(server serverViews) *kea.Reservation {
	if v := server.primary; v.Former != nil || v.Tombstone != nil {
		return cmp.Or(v.Former, v.Tombstone)
	}
	for _, other := range append(slices.Clone(s.servers), s.unavailable...) {
		r := other.inForce()
		if r == nil || other.name() == server.name() {
			continue
		}
		if !ownedByOther(r, s.owner, s.desired.Grant) || s.takes(r) {
			return new(s.recalling(other, *r))
		}
	}
	return s.fromStatus()
}

// fromStatus returns the reservation in the resource's status with its ownership marker, or nil.
func (s *situation) fromStatus() *kea.Reservation {
	last := cmp.Or(s.desired.Past.Accepted, s.desired.Past.LastObserved)
	if last == nil {
		return nil
	}
	r := *last
	userContext := kea.ParseUserContext(s.desired.Past.UserContext)
	// A tenant may be able to write the status, so its marker provides only the managed fields.
	r.UserContext = ownership.WithMark(ownership.WithMarkOf(userContext, nil), s.owner, ownership.ManagedIn(userContext))
	return &r
}

// what describes the purpose of the steps.
func (c change) what() string {
	if len(c.differences) == 0 {
		return "the reservation is missing"
	}
	return describeAll(c.differences)
}
