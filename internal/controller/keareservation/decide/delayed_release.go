// SPDX-License-Identifier: Apache-2.0

package decide

import (
	"slices"
	"time"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/option"
	"github.com/vitistack/provider-kea/internal/ownership"
)

// WithHold returns the reservation that stays in Kea for a time after its resource has been deleted.
func WithHold(r kea.Reservation, desired Desired, owner ownership.Owner, h ownership.Hold) kea.Reservation {
	r.OptionData = option.WithoutLost(option.PutBack(r.OptionData, desired.OptionData), nil)
	marked := ownership.WithMark(r.UserContext, owner, ownership.ManagedFields(&r))
	r.UserContext = ownership.WithHold(marked, h)
	return r
}

// IsHeld reports whether a reservation has a hold.
func IsHeld(r *kea.Reservation) bool {
	_, held := ownership.HoldOf(r.UserContext)
	return held
}

// isHeldBy reports whether a reservation has a hold that the provider of an owner's cluster will release.
func isHeldBy(r *kea.Reservation, me ownership.Owner) bool {
	owner, _ := ownership.OwnerOf(r)
	return IsHeld(r) && owner.Cluster == me.Cluster
}

// heldUntil returns the end of a message about a held reservation, or "" for any other reservation.
func heldUntil(r *kea.Reservation, me ownership.Owner) string {
	switch h, held := ownership.HoldOf(r.UserContext); {
	case !held:
		return ""
	case isHeldBy(r, me):
		return " (deleted; the reservation is released at " + h.Until.Format(time.RFC3339) + ")"
	default:
		return " (deleted; the release is due at " + h.Until.Format(time.RFC3339) + ", but happens only if that cluster still runs the provider)"
	}
}

// HeldInTheWay returns the held reservations that the resource's namespace no longer needs, because the
// resource names their address or their machine. An address that the resource has on one server was released
// already, but a server that was down may still have the hold. The resource's status is no evidence of
// that, because a tenant may be able to write it.
func HeldInTheWay(views []View, desired Desired, owner ownership.Owner) (out []kea.Reservation) {
	hasElsewhere := func(held *kea.Reservation) bool {
		return slices.ContainsFunc(views, func(v View) bool {
			marked, ok := ownership.OwnerOf(v.Host)
			return ok && desired.Grant.IsOwn(marked, owner) && slices.ContainsFunc(v.Host.Addresses(), held.HasAddress)
		})
	}
	inSameNamespace := func(held *kea.Reservation) bool {
		marked, _ := ownership.OwnerOf(held)
		return desired.Grant.SameNamespace(marked, owner)
	}
	addUnlessInherited := func(held *kea.Reservation) {
		if !desired.Others.HasSuccessor.of(held) {
			out = append(out, *held)
		}
	}
	for _, v := range views {
		for i := range v.Holders {
			r := &v.Holders[i]
			if !slices.ContainsFunc(desired.Addresses, r.HasAddress) || !isHeldBy(r, owner) {
				continue
			}
			if hasElsewhere(r) || inSameNamespace(r) {
				addUnlessInherited(r)
			}
		}
		if v.Machine == nil {
			continue
		}
		for i := range v.Machine.Site.Hosts {
			r := &v.Machine.Site.Hosts[i]
			isDesired := r.SubnetID == v.Subnet.ID && r.Identifier == desired.Device
			if isDesired || !v.Machine.Sends(r.Identifier) {
				continue
			}
			if isHeldBy(r, owner) && inSameNamespace(r) {
				addUnlessInherited(r)
			}
		}
	}
	return out
}

// WithoutHosts returns the views as they will be after some reservations have been released.
func WithoutHosts(views []View, released []kea.Reservation) []View {
	if len(released) == 0 {
		return views
	}
	without := func(hosts []kea.Reservation) []kea.Reservation {
		return slices.DeleteFunc(slices.Clone(hosts), func(h kea.Reservation) bool {
			return slices.ContainsFunc(released, func(r kea.Reservation) bool {
				return r.SubnetID == h.SubnetID && r.Identifier == h.Identifier
			})
		})
	}
	out := slices.Clone(views)
	for i := range out {
		v := &out[i]
		v.Holders = without(v.Holders)
		if v.Machine != nil {
			v.Machine = new(*v.Machine)
			v.Machine.Site.Hosts = without(v.Machine.Site.Hosts)
		}
	}
	return out
}

// HasSuccessor reports whether a resource exists that is about to inherit a held reservation. It may be nil.
type HasSuccessor func(resource string, subnetID uint32, device kea.Identifier) bool

func (has HasSuccessor) of(r *kea.Reservation) bool {
	owner, _ := ownership.OwnerOf(r)
	return has != nil && has(owner.Resource, r.SubnetID, r.Identifier)
}

// EndsLease reports whether releasing a reservation in a subnet ends a lease. A lease that was renewed
// after the deletion belongs to a machine that is still running.
func EndsLease(l kea.Lease, subnetID uint32, device kea.Identifier, deleted, now time.Time) bool {
	if l.SubnetID != subnetID || !l.BelongsTo(device) {
		return false
	}
	renewedAfterDeletion := l.CLTT.Truncate(time.Second).After(deleted)
	return l.Active(now) && !renewedAfterDeletion
}
