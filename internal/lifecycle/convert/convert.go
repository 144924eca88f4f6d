// SPDX-License-Identifier: Apache-2.0

// Package convert translates the values that all kinds share between the API types and Kea: options,
// texts and subnet IDs. It does no I/O.
package convert

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
)

// OptionOf returns an option of a spec in the form to send to Kea.
func OptionOf(o v1alpha1.OptionData) kea.OptionData {
	out := OptionFromStatus(v1alpha1.OptionObservation(o))
	// Kea would treat surrounding spaces as part of a class name, which then matches no client.
	out.ClientClasses = kea.ClassNames(o.ClientClasses)
	return out.Whole()
}

// FromOption6 returns an option of a DHCPv6 spec in the form that all kinds share, which names its space.
func FromOption6(o v1alpha1.OptionData6) v1alpha1.OptionData {
	o.Space = cmp.Or(o.Space, kea.DHCPv6.Space())
	return v1alpha1.OptionData(o)
}

// ToOption6 is the inverse of FromOption6.
func ToOption6(o v1alpha1.OptionData) v1alpha1.OptionData6 {
	if o.Space == kea.DHCPv6.Space() {
		o.Space = ""
	}
	return v1alpha1.OptionData6(o)
}

// ObservedOption returns an option from Kea for the status.
func ObservedOption(o kea.OptionData) v1alpha1.OptionObservation {
	return v1alpha1.OptionObservation{
		Name:          ValidUTF8(o.Name),
		Code:          new(int32(o.Code)),
		Space:         ValidUTF8(o.Space),
		Data:          ValidUTF8(o.Data),
		AlwaysSend:    o.AlwaysSend,
		NeverSend:     o.NeverSend,
		CSVFormat:     o.CSVFormat,
		ClientClasses: AllValidUTF8(o.ClientClasses),
	}
}

// OptionFromStatus is the inverse of ObservedOption.
func OptionFromStatus(o v1alpha1.OptionObservation) kea.OptionData {
	out := kea.OptionData{
		Name:          o.Name,
		Space:         o.Space,
		Data:          o.Data,
		AlwaysSend:    o.AlwaysSend,
		NeverSend:     o.NeverSend,
		CSVFormat:     o.CSVFormat,
		ClientClasses: o.ClientClasses,
	}
	if o.Code != nil {
		out.Code = uint16(*o.Code) //nolint:gosec // The API server limits the code, or Kea returned it.
	}
	return out
}

// Replacement marks bytes that are not valid UTF-8.
const Replacement = "\uFFFD"

// ValidUTF8 returns a string from Kea, which can contain any bytes, as valid UTF-8 for the
// Kubernetes API.
func ValidUTF8(s string) string { return strings.ToValidUTF8(s, Replacement) }

// AllValidUTF8 applies ValidUTF8 to each string. It returns nil for an empty list.
func AllValidUTF8(in []string) []string { return Each(in, ValidUTF8) }

// Each converts the elements of a list. It returns nil for an empty list.
func Each[From, To any](in []From, convert func(From) To) []To {
	var out []To
	for _, v := range in {
		out = append(out, convert(v))
	}
	return out
}

// SubnetID returns a subnet ID from the spec or the status, or 0 if it is not set.
func SubnetID(id *int64) uint32 {
	if id == nil {
		return 0
	}
	return uint32(*id) //nolint:gosec // The API server limits it, or the provider wrote it.
}

// BoundedJSON returns members as a JSON object for the status, or "" if there are none. It skips the members
// that do not fit into room, and subtracts the bytes that it uses.
func BoundedJSON(all kea.Members, room *int) string {
	out := kea.Members{}
	for _, name := range slices.Sorted(maps.Keys(all)) {
		if size := len(kea.Members{name: all[name]}.String()); size <= *room {
			out[name] = all[name]
			*room -= size
		}
	}
	if len(out) == 0 {
		return ""
	}
	return ValidUTF8(out.String())
}
