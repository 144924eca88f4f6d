// SPDX-License-Identifier: Apache-2.0

package keareservation

import (
	"slices"

	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// sharersOf returns [decide.Others.Sharers] for a resource.
func (s environment) sharersOf(mg *Reservation) (out []decide.Sharer) {
	if !mg.settings.SharedAddress || len(mg.Addresses) == 0 {
		return nil
	}
	for _, other := range s.with(mirror.AddressTopic(mg.Addresses[0])) {
		if s.agreeToShare(mg, other) {
			out = append(out, decide.Sharer{Resource: lifecycle.Name(other), Device: other.Device, Managed: other.Past().Managed})
		}
	}
	return out
}

// agreeToShare reports whether the resources of two devices have agreed to reserve one address.
func (s environment) agreeToShare(mg, other *Reservation) bool {
	if !mg.settings.SharedAddress || !other.settings.SharedAddress || mg.Device == other.Device {
		return false
	}
	if mg.GetNamespace() != other.GetNamespace() || !slices.Equal(mg.Addresses, other.Addresses) {
		return false
	}
	return s.sharesServers(connection.RefOf(mg.Resource), other)
}

// sharingTopic enqueues the resources that want to share the address in a spec. It is "" without an address.
func sharingTopic(mg *Reservation) mirror.Topic {
	if len(mg.Addresses) == 0 {
		return ""
	}
	return mirror.AddressTopic(mg.Addresses[0]).Shared()
}

// withheldAgreement returns the sharingTopic of a resource until its agreement to share its address takes effect.
// That changes nothing in Kea, so only the release of the topic enqueues the other resources.
func withheldAgreement(mg *Reservation) []mirror.Topic {
	topic := sharingTopic(mg)
	if topic == "" {
		return nil
	}
	if !mg.settings.SharedAddress {
		return []mirror.Topic{topic}
	}
	past := mg.Past()
	observes := past.Existed && lifecycle.ObserveOnly(mg)
	if past.Managed || observes {
		return nil
	}
	return []mirror.Topic{topic}
}
