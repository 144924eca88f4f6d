// SPDX-License-Identifier: Apache-2.0

package decide

import (
	"net/netip"
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/option"
	"github.com/vitistack/provider-kea/internal/ownership"
)

// Ownership markers, differences and messages use Kea's field names (Kea ARM, "Host Reservations in
// DHCPv4"). Reservation.TextFields has the names of the text fields.
const fieldClientClasses = "client-classes"

// merged returns base with the desired state applied. base is the zero value if Kea has no
// reservation. Managed fields get their desired values, fields that are no longer managed revert to
// Kea's defaults, and all other fields are unchanged.
func merged(base kea.Reservation, subnetID uint32, addresses []netip.Addr, desired Desired, owner ownership.Owner) kea.Reservation {
	r := base // Its maps and lists are replaced, not changed.
	r.SubnetID = subnetID
	r.Identifier = desired.Device
	r.SetAddresses(addresses...)

	before := desired.Past.History.Managed(base.UserContext, owner)
	var manages []string
	for _, f := range r.TextFields() {
		switch want := desired.Texts[f.Name]; {
		case want != nil:
			*f.Text = *want
			manages = append(manages, f.Name)
		case slices.Contains(before, f.Name):
			*f.Text = ""
		}
	}
	switch {
	case desired.ClientClasses != nil:
		r.ClientClasses = slices.Clone(desired.ClientClasses)
		if len(r.ClientClasses) == 0 {
			r.ClientClasses = nil
		}
		manages = append(manages, fieldClientClasses)
	case slices.Contains(before, fieldClientClasses):
		r.ClientClasses = nil
	}
	r.OptionData = option.Merge(base.OptionData, desired.OptionData, before)
	manages = append(manages, option.Marks(r.OptionData, desired.OptionData)...)
	r.UserContext = ownership.WithMark(r.UserContext, owner, manages)
	return r
}

// Omits reports whether r has a field, other than its addresses, that the desired state does not manage.
func (desired Desired) Omits(r kea.Reservation) bool {
	omitsText := func(f kea.TextField) bool { return *f.Text != "" && desired.Texts[f.Name] == nil }
	if slices.ContainsFunc(r.TextFields(), omitsText) {
		return true
	}
	if len(r.ClientClasses) > 0 && desired.ClientClasses == nil {
		return true
	}
	if len(option.Unnamed(r.OptionData, desired.OptionData)) > 0 {
		return true
	}
	return len(r.DelegatedPrefixes()) > 0 // No spec manages delegated prefixes.
}

// retained returns the fields that only a predecessor has managed, according to all copies of the
// reservation that a plan can start from.
func retained(views []View, desired Desired, owner ownership.Owner) []string {
	history := desired.Past.History
	base := kea.Reservation{}
	for _, v := range views {
		for _, r := range []*kea.Reservation{v.Former, v.Tombstone, v.Host} {
			if r != nil {
				history = history.Observing(r.UserContext, owner)
				base = *r
			}
		}
	}
	if len(history.Retained) == 0 {
		return nil
	}
	want := merged(base, base.SubnetID, nil, desired, owner)
	return history.RetainedBeside(ownership.ManagedIn(want.UserContext))
}

// withAcceptedSpelling returns want with Kea's value in each managed field that still equals what Kea once
// returned for the same desired state (accepted; nil if not known). Such a field has not drifted,
// although it is spelled differently from the spec.
func withAcceptedSpelling(want, observed kea.Reservation, accepted *kea.Reservation, desired Desired) kea.Reservation {
	if accepted == nil {
		return want
	}
	out := want.Clone()
	observedTexts := observed.TextFields()
	acceptedTexts := accepted.TextFields()
	for i, f := range out.TextFields() {
		if desired.Texts[f.Name] != nil && *observedTexts[i].Text == *acceptedTexts[i].Text {
			*f.Text = *observedTexts[i].Text
		}
	}
	if desired.ClientClasses != nil && slices.Equal(observed.ClientClasses, accepted.ClientClasses) {
		out.ClientClasses = observed.ClientClasses
	}
	out.OptionData = option.WithAcceptedSpelling(want.OptionData, desired.OptionData, observed.OptionData, accepted.OptionData)
	return out
}

// lostOpaque returns the options that writing want would erase.
func lostOpaque(want kea.Reservation, desired Desired) []kea.OptionData {
	return option.Lost(want.OptionData, desired.OptionData)
}

// withoutOpaque returns a reservation without the options whose content is not known.
func withoutOpaque(r kea.Reservation, desired Desired) kea.Reservation {
	r.OptionData = option.WithoutLost(r.OptionData, desired.OptionData)
	return r
}
