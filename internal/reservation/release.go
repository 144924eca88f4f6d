// SPDX-License-Identifier: Apache-2.0

package reservation

import (
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/option"
	"github.com/vitistack/provider-kea/internal/ownership"
)

// Copy is a reservation of a device in a store.
type Copy struct {
	Store kea.Store
	// Primary reports whether the server's reservations are written to this store.
	Primary bool
	Host    kea.Reservation
	// Spared reports that the host has no mark and may serve DHCPv6, too, so that it is not the
	// resource's to remove.
	Spared bool
}

// Remains returns those of a device's copies that are left to remove for an owner: marked as the
// owner's, also by a UID that the cluster had before, or unmarked where the owner held the
// reservation (wasReserved). An unmarked one in a database beside memory is an inventory's, which was
// never written to.
func Remains(copies []Copy, owner ownership.Owner, g ownership.Grant, wasReserved bool) []Copy {
	var out []Copy
	for _, c := range copies {
		marked, ok := ownership.OwnerOf(&c.Host)
		written := c.Primary || c.Store.Place == kea.TargetMemory
		if (ok && g.IsOwn(marked, owner)) || (!ok && wasReserved && written && !c.Spared) {
			out = append(out, c)
		}
	}
	return out
}

// PutBack returns the reservation to put back after Kea lost it over an update from old to want:
// old, with the content of options that Kea does not return where want has it.
func PutBack(old, want kea.Reservation) kea.Reservation {
	old.OptionData = option.PutBack(old.OptionData, want.OptionData)
	return old
}

// Same reports whether a reservation that was read back is the one that was written.
func Same(want, got kea.Reservation) bool { return len(differences(got, want)) == 0 }

// NotKept names a field of the desired reservation that Kea did not keep, though it accepted the
// write; "" if it kept every field, even if in a different spelling.
func NotKept(want, got kea.Reservation, desired Desired) string {
	has := got.TextFields()
	for i, f := range want.TextFields() {
		if desired.Texts[f.Name] != nil && *f.Text != "" && *has[i].Text == "" {
			return f.Name
		}
	}
	// The names are as Kea writes them, see Desired.ClientClasses.
	if desired.ClientClasses != nil && !slices.Equal(want.ClientClasses, got.ClientClasses) {
		return fieldClientClasses
	}
	return option.NotKept(desired.OptionData, got.OptionData)
}
