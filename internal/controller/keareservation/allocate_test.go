// SPDX-License-Identifier: Apache-2.0

package keareservation

import (
	"net/netip"
	"testing"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
)

func TestPublishedByAnother(t *testing.T) {
	type resource = v1alpha1.KeaReservation
	mg := wanted(policies("*"))
	subnet := kea.Subnet{ID: 1, Prefix: netip.MustParsePrefix(mg.Spec.ForProvider.Subnet)}
	for name, tc := range map[string]struct {
		change       func(*resource)
		denied, want bool
	}{
		"Published":   {change: func(*resource) {}, want: true},
		"NoAccess":    {change: func(*resource) {}, denied: true},
		"NotAllowed":  {change: isNotReady(v1alpha1.ReasonNotAllowed)},
		"NotAdopted":  {change: isNotReady(v1alpha1.ReasonAddressDiffers)},
		"ObserveOnly": {change: policies("Observe")},
		"SameDevice":  {change: func(r *resource) { r.Spec.ForProvider.HWAddress = mg.Spec.ForProvider.HWAddress }},
		"OtherSubnet": {change: func(r *resource) { r.Status.AtProvider.Subnet = "10.123.0.0/25" }},
		"OnlyInSpec": {change: func(r *resource) {
			r.Spec.ForProvider.IPAddress = ip50.String()
			r.Status.AtProvider.IPAddress = ""
		}},
	} {
		t.Run(name, func(t *testing.T) {
			other := mg.DeepCopy()
			other.Name = "other"
			other.Spec.ForProvider.HWAddress = "02:00:00:00:00:99"
			other.Status.AtProvider.Subnet = subnet.Prefix.String()
			other.Status.AtProvider.IPAddress = ip50.String()
			tc.change(other)
			s := environmentOf(connection.NewSets(), cacheOf(t, mg, other))
			scope := lifecycle.Scope{MayUse: func(lifecycle.Resource, netip.Prefix) bool { return !tc.denied }}
			if got := s.publishedByAnother(Parse(mg), scope)(subnet, ip50); (got != "") != tc.want {
				t.Errorf("publishedByAnother(...) = %q, want a resource: %t", got, tc.want)
			}
		})
	}
}
