// SPDX-License-Identifier: Apache-2.0

package decide

import (
	"fmt"
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
)

// verdict decides whether the resource may manage a reservation.
func (s *situation) verdict(r *kea.Reservation) ownership.Verdict {
	d := &s.desired
	return ownership.Claimant{
		Owner:      s.owner,
		Grant:      d.Grant,
		Takeover:   s.takeover,
		Adopt:      d.Adopt,
		Protected:  d.Others.Protected,
		Managed:    d.Past.Managed,
		CreateOnly: d.CreateOnly,
	}.Decide(r.UserContext)
}

// checkOwner finds a reservation that belongs to another resource.
func checkOwner(s *situation) *finding {
	for _, server := range s.servers {
		for _, r := range server.hosts() {
			if verdict := s.verdict(r); !verdict.Allowed() && !unmarked(r) {
				return s.ownedBy(server, r, verdict)
			}
		}
	}
	return nil
}

// takes reports whether the resource takes over a reservation that belongs to another resource.
func (s *situation) takes(r *kea.Reservation) bool { return s.verdict(r) == ownership.TakenOver }

// ownedBy returns the finding for a reservation that belongs to another resource.
func (s *situation) ownedBy(server serverViews, r *kea.Reservation, verdict ownership.Verdict) *finding {
	f := &finding{state: OwnedByAnother, server: server.name()}
	f.message = s.on(server) + fmt.Sprintf("the reservation of %s in %s %s", s.desired.Device, s.desired.Subnet, s.belongsTo(r))
	owner, _ := ownership.OwnerOf(r)
	switch verdict {
	case ownership.OwnedByAnother:
		if isHeldBy(r, s.owner) {
			f.state = HeldForAnother
		}
	case ownership.OwnedBySibling:
		f.state = OwnedBySibling
	case ownership.OwnedByOtherKind:
		f.state = OwnedByOtherKind
	case ownership.AdoptionDenied:
		f.state = AdoptionNotAllowed
		f.message += owner.RebuildHint(s.owner) + ", and this namespace may not adopt existing reservations" + s.annotationIgnored("")
	case ownership.TakeoverDenied:
		f.state = KeptByAnother
		f.message += owner.RebuildHint(s.owner) + s.annotationIgnored(", and this namespace may not take over what belongs to another")
	}
	if !s.isOrphan(r) || verdict == ownership.AdoptionDenied {
		return f
	}
	f.state = Orphaned
	f.message += ": "
	if verdict == ownership.OwnedByAnother {
		f.message += `to keep its address, set the annotation kea.crossplane.io/adopt: "true" on this resource; `
	}
	f.message += s.orphanRemedy(server, r)
	return f
}

// annotationIgnored explains why the adopt annotation is ignored. It returns "" if the resource does
// not have the annotation.
func (s *situation) annotationIgnored(why string) string {
	if !s.desired.Adopt {
		return ""
	}
	return why + ": the annotation kea.crossplane.io/adopt is ignored"
}

// checkUnmarked finds an unmarked reservation that the resource never managed and may not adopt as it
// is. If the resource managed the reservation, the missing marker is drift and is restored.
func checkUnmarked(s *situation) *finding {
	if s.desired.Past.Managed || s.ownsOne() {
		return nil
	}
	denied := func(r *kea.Reservation) bool { return unmarked(r) && s.verdict(r) == ownership.AdoptionDenied }
	for _, server := range s.servers {
		what := s.on(server) + fmt.Sprintf("Kea has a reservation of %s in %s", s.desired.Device, s.desired.Subnet)
		if slices.ContainsFunc(server.hosts(), denied) {
			return &finding{
				state:   AdoptionNotAllowed,
				server:  server.name(),
				message: what + " already, and this namespace may not adopt existing reservations" + s.annotationIgnored(""),
			}
		}
		// A reservation that another store hides gives the device no address.
		r := server.inForce()
		if r != nil && unmarked(r) && s.movesWithoutAdopt(r) {
			return &finding{
				state:  AddressDiffers,
				server: server.name(),
				message: what + fmt.Sprintf(" that belongs to no resource, with the address %s, not %s",
					kea.Join(r.Addresses()), kea.Join(s.addresses)) + s.alsoReplaced(server),
			}
		}
	}
	return s.alreadyExists()
}

// alsoReplaced names the values other than addresses that an adoption would replace on a server, or returns "".
func (s *situation) alsoReplaced(server serverViews) string {
	for _, c := range slices.Concat(s.changes, s.pending) {
		if c.server.name() != server.name() {
			continue
		}
		want := c.want.Clone()
		want.SetAddresses(server.inForce().Addresses()...)
		if replaced := ownership.ReplacedByAdoption(FieldDifferences(server.inForce(), want, s.desired)); replaced != "" {
			return ", and the spec would also replace " + replaced
		}
	}
	return ""
}

// alreadyExists finds an unmarked reservation that the resource has not asked to adopt. Unreachable servers count too,
// because a marker on another server would make their reservation the resource's own.
func (s *situation) alreadyExists() *finding {
	if !s.desired.CreateOnly {
		return nil
	}
	exists := func(r *kea.Reservation) bool { return s.verdict(r) == ownership.AlreadyExists }
	for _, c := range slices.Concat(s.changes, s.pending) {
		server := c.server
		if !slices.ContainsFunc(server.hosts(), exists) {
			continue
		}
		problem := fmt.Sprintf("Kea already has a reservation of %s in %s that belongs to no resource", s.desired.Device, s.desired.Subnet)
		changes := FieldDifferences(server.inForce(), c.want, s.desired)
		message := ownership.AdoptionMessage(problem, "reservation", s.desired.Device.ExternalName(), changes)
		return &finding{state: AlreadyExists, server: server.name(), message: s.on(server) + message}
	}
	return nil
}

// checkPromised finds an existing reservation whose address differs from the late-initialized one.
// The existing reservation has precedence.
func checkPromised(s *situation) *finding {
	if !s.desired.LateInitialized || s.promised == nil || slices.Equal(s.promised, s.addresses) {
		return nil
	}
	return &finding{
		state: AddressDiffers,
		message: fmt.Sprintf(
			"Kea has a reservation of %s in %s with the address %s, which came before %s was reserved",
			s.desired.Device, s.desired.Subnet, kea.Join(s.promised), kea.Join(s.addresses)),
	}
}

// movesWithoutAdopt reports whether a reservation would change its address without the adopt annotation.
func (s *situation) movesWithoutAdopt(r *kea.Reservation) bool {
	if s.desired.Adopt {
		return false
	}
	return r.IPAddress.IsValid() && s.address.IsValid() && !hasExactly(r, s.addresses)
}

func unmarked(r *kea.Reservation) bool {
	_, marked := ownership.OwnerOf(r)
	return !marked
}

// ownsOne reports whether a reservation on any server has the resource's own marker.
func (s *situation) ownsOne() bool {
	for _, server := range slices.Concat(s.servers, s.unavailable) {
		for _, r := range server.hosts() {
			if owner, marked := ownership.OwnerOf(r); marked && s.desired.Grant.IsOwn(owner, s.owner) {
				return true
			}
		}
	}
	return false
}

// withoutOthersLosses returns views without the tombstones of reservations that the resource could
// not have taken over while they existed. The resource must not restore those reservations.
func (s *situation) withoutOthersLosses(views []View) []View {
	hasOthersLoss := func(v View) bool { return v.Tombstone != nil && s.isOthersLoss(v.Tombstone) }
	if !slices.ContainsFunc(views, hasOthersLoss) {
		return views
	}
	out := slices.Clone(views)
	for i, v := range out {
		if hasOthersLoss(v) {
			out[i].Tombstone = nil
		}
	}
	return out
}

// isOthersLoss reports whether the resource must not restore the reservation in a tombstone.
func (s *situation) isOthersLoss(r *kea.Reservation) bool {
	if ownedByOther(r, s.owner, s.desired.Grant) {
		return s.desired.Adopt && !s.takes(r)
	}
	if !unmarked(r) || s.desired.Past.Managed {
		return false // The reservation was the resource's own.
	}
	if !s.verdict(r).Allowed() {
		return true
	}
	addressDiffers := r.IPAddress.IsValid() && len(s.desired.Addresses) > 0 && !hasExactly(r, s.desired.Addresses)
	return addressDiffers && !s.desired.Adopt
}

// ownedByOther reports whether a reservation belongs to another resource.
func ownedByOther(r *kea.Reservation, me ownership.Owner, g ownership.Grant) bool {
	owner, marked := ownership.OwnerOf(r)
	return marked && !g.IsOwn(owner, me)
}
