// SPDX-License-Identifier: Apache-2.0

package decide

import (
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/option"
	"github.com/vitistack/provider-kea/internal/ownership"
)

// Copy is a reservation of a device in a store.
type Copy struct {
	Store kea.Store
	// Primary reports whether the server's reservations are written to this store.
	Primary bool
	Host    kea.Reservation
	// MayHaveOtherFamily means that the host is unmarked and may also contain data of the other family, so the
	// resource must not remove it.
	MayHaveOtherFamily bool
	// Unreadable means that Host is only the last known content of a host that Kea can no longer read.
	Unreadable bool
	// Lost means that the store no longer has the host.
	Lost bool
}

// Remains returns the copies of a device's reservation that an owner still has to remove. These are
// the copies with the owner's marker, including markers with a former cluster UID. If the owner had
// the reservation (ownsUnmarked), unmarked copies count too, except in a database that the provider
// does not write to: such a copy belongs to an inventory system. An unmarked copy with delegated
// prefixes and no address does not count either; see Unreserved.
func Remains(copies []Copy, owner ownership.Owner, g ownership.Grant, ownsUnmarked bool) []Copy {
	var out []Copy
	for _, c := range copies {
		marker, isMarked := ownership.OwnerOf(&c.Host)
		switch {
		case isMarked && g.IsOwn(marker, owner):
			out = append(out, c)
		case !isMarked && ownsUnmarked && c.isRemovableWithoutMarker():
			out = append(out, c)
		}
	}
	return out
}

// isRemovableWithoutMarker reports whether the owner of a reservation may remove an unmarked copy.
func (c Copy) isRemovableWithoutMarker() bool {
	providerWritesStore := c.Primary || c.Store.Place == kea.TargetMemory
	if !providerWritesStore || c.MayHaveOtherFamily {
		return false
	}
	onlyPrefixes := !c.Host.IPAddress.IsValid() && len(c.Host.DelegatedPrefixes()) > 0
	return !onlyPrefixes
}

// Unreserved returns the host that stays in Kea when its resource is deleted, or false if the whole host
// is deleted. No resource manages delegated prefixes, so a host with prefixes loses only its addresses,
// its marker, and the options whose content neither Kea nor the desired options supply.
func Unreserved(r kea.Reservation, desired []kea.OptionData) (kea.Reservation, bool) {
	r.SetAddresses()
	r.OptionData = option.WithoutLost(option.PutBack(r.OptionData, desired), nil)
	r.UserContext = ownership.WithMarkOf(r.UserContext, nil)
	if len(r.UserContext) == 0 {
		r.UserContext = nil
	}
	return r, len(r.DelegatedPrefixes()) > 0
}

// PutBack returns the reservation to restore after a failed update from old to want deleted it. The
// result is old, with option content that Kea does not return taken from want.
func PutBack(old, want kea.Reservation) kea.Reservation {
	old.OptionData = option.PutBack(old.OptionData, want.OptionData)
	return old
}

// Same reports whether a reservation that was read back is the one that was written.
func Same(want, got kea.Reservation) bool { return len(differences(got, want)) == 0 }

// NotKept names a field of the desired reservation that Kea did not keep, though it accepted the
// write; "" if it kept every field, even if in a different spelling.
func NotKept(want, got kea.Reservation, desired Desired) string {
	gotTexts := got.TextFields()
	for i, f := range want.TextFields() {
		dropped := *f.Text != "" && *gotTexts[i].Text == ""
		if dropped && desired.Texts[f.Name] != nil {
			return f.Name
		}
	}
	// Desired.ClientClasses is already normalized.
	if desired.ClientClasses != nil && !slices.Equal(want.ClientClasses, got.ClientClasses) {
		return fieldClientClasses
	}
	return option.NotKept(desired.OptionData, got.OptionData)
}
