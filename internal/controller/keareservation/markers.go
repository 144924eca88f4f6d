// SPDX-License-Identifier: Apache-2.0

package keareservation

import (
	"context"
	"net/netip"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/lifecycle/convert"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/servers"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// Orphans implements lifecycle.Kind. It reads only the mirror.
func (*kind) Orphans(_ context.Context, set *servers.Set, exists lifecycle.Exists) ([]lifecycle.Orphan, error) {
	found, err := set.Mirror.Orphans(func(resource string, device kea.Identifier) (bool, error) {
		return exists(resource, lifecycle.Object{Device: device})
	})
	return convert.Each(found, func(o mirror.Orphan) lifecycle.Orphan {
		object := lifecycle.Object{SubnetID: o.SubnetID, Device: o.Device}
		if o.IPAddress.IsValid() {
			object.Addresses = []netip.Addr{o.IPAddress}
		}
		return lifecycle.Orphan{Object: object, Resource: o.Resource, Store: o.Store, HeldUntil: o.HeldUntil}
	}), err
}

// Marked implements lifecycle.Kind. It omits the markers that the other family's kind has put on a
// database row that serves both daemons.
func (k *kind) Marked(_ context.Context, set *servers.Set, _ []lifecycle.Resource) (out []lifecycle.Marked, _ error) {
	for _, s := range set.All() {
		for _, hosts := range set.Mirror.AllHosts(s.Name) {
			for _, h := range hosts {
				userContext := h.UserContext()
				if owner, marked := ownership.MarkOf(userContext); marked && owner.Kind == ownership.KindOf(k.info.Family) {
					_, held := ownership.HoldOf(userContext)
					out = append(out, lifecycle.Marked{Object: lifecycle.Object{Device: h.Identifier}, Owner: owner, Held: held})
				}
			}
		}
	}
	return out, nil
}

// Assume implements lifecycle.Kind.
func (*kind) Assume(r lifecycle.Resource, m lifecycle.Marked) {
	if !Parse(r).Device.IsZero() {
		return
	}
	hwAddress, identifier := FormatDevice(m.Device)
	switch r := r.(type) {
	case *v1alpha1.KeaReservation:
		r.Spec.ForProvider.HWAddress, r.Spec.ForProvider.Identifier = hwAddress, identifier
	case *v1alpha1.KeaReservation6:
		r.Spec.ForProvider.HWAddress, r.Spec.ForProvider.Identifier = hwAddress, (*v1alpha1.Identifier6)(identifier)
	}
}
