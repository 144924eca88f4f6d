// SPDX-License-Identifier: Apache-2.0

package decide

import (
	"slices"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/option"
	"github.com/vitistack/provider-kea/internal/ownership"
)

// Kea does not return the content of an opaque option, so a lost reservation is restored without the
// opaque options that the spec does not set. The marker lists those options.

// omitted names the options of a lost reservation that cannot be restored, and those that it already
// lacked according to the resource's status.
func omitted(lost kea.Reservation, desired Desired) []string {
	names := slices.Clone(desired.Past.LostOptions)
	for _, o := range lost.OptionData {
		if o.Opaque() && !slices.ContainsFunc(desired.OptionData, func(w kea.OptionData) bool { return option.Same(o, w) }) {
			names = append(names, kea.OptionName(o))
		}
	}
	return names
}

// lostIn returns the options that the marker or the caller lists as lost and that a reservation lacks.
func lostIn(r kea.Reservation, more ...string) []string {
	return ownership.LostIn(r.UserContext, func(name string) bool {
		return slices.ContainsFunc(r.OptionData, func(o kea.OptionData) bool { return kea.OptionName(o) == name })
	}, more...)
}

// withLost returns a reservation whose marker lists exactly the given options as lost.
func withLost(r kea.Reservation, names []string) kea.Reservation {
	r.UserContext = ownership.WithLost(r.UserContext, names)
	return r
}

// lostOptions returns the options that the owner's reservation was restored without, on any server.
// While no server has a reservation, the resource's status is the only record of them.
func lostOptions(views []View, desired Desired, owner ownership.Owner) []string {
	if !slices.ContainsFunc(views, func(v View) bool { return v.Host != nil }) {
		return desired.Past.LostOptions
	}
	var names []string
	for _, v := range views {
		if has, marked := ownership.OwnerOf(v.Host); marked && has == owner {
			names = append(names, lostIn(*v.Host)...)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}
