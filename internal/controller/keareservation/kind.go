// SPDX-License-Identifier: Apache-2.0

package keareservation

import (
	"cmp"
	"slices"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/charts"
	"github.com/vitistack/provider-kea/internal/controller/keareservation/apply"
	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kube/gate"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/lifecycle/convert"
	"github.com/vitistack/provider-kea/internal/servers"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// V4 is the kind KeaReservation, and V6 is KeaReservation6.
var (
	V4 lifecycle.Kind = newKind(kea.DHCPv4, v1alpha1.KeaReservationGroupResource, &v1alpha1.KeaReservationList{})
	V6 lifecycle.Kind = newKind(kea.DHCPv6, v1alpha1.KeaReservation6GroupResource, &v1alpha1.KeaReservation6List{})
)

type kind struct{ info lifecycle.Info }

var _ interface {
	lifecycle.Publisher
	lifecycle.Expecter
	lifecycle.Restorer
	lifecycle.Reserver
	lifecycle.Maintainer
} = (*kind)(nil)

func newKind(family kea.Family, resource schema.GroupResource, emptyList client.ObjectList) *kind {
	k := &kind{info: lifecycle.Info{
		Name:       decide.NamesOf(family).Kind,
		CRD:        gate.Managed(resource),
		Definition: charts.CRD(resource),
		New: func() lifecycle.Resource {
			r, _ := newResource(family, v1alpha1.KeaReservationParameters{}, nil)
			return r
		},
		NewList: func() client.ObjectList { return emptyList.DeepCopyObject().(client.ObjectList) },

		Family:     family,
		Object:     lifecycle.Reservation,
		Conditions: []xpv2.ConditionType{v1alpha1.TypeLeaseConfirmed},
	}}
	if family == kea.DHCPv6 {
		k.info.CRD.Optional = true
		k.info.RequiredBy = func(spec *v1alpha1.ProviderConfigSpec) bool { return spec.DHCP6 != nil }
	}
	return k
}

// Info implements lifecycle.Kind.
func (k *kind) Info() *lifecycle.Info { return &k.info }

// Subnet implements lifecycle.Kind.
func (*kind) Subnet(r lifecycle.Resource) (kea.SubnetRef, error) {
	mg := Parse(r)
	return mg.Subnet, mg.subnetErr
}

// ExternalName implements lifecycle.Kind. The external name is the device's identifier. Any spelling stays,
// because rewriting the annotation would make the user's next server-side apply conflict.
func (*kind) ExternalName(r lifecycle.Resource) (string, error) {
	mg := Parse(r)
	if mg.deviceErr != nil {
		return "", mg.deviceErr
	}
	name := meta.GetExternalName(r)
	if name != "" && !mg.HasExternalName() {
		return "", lifecycle.WrongExternalName(r, mg.Device.ExternalName())
	}
	return cmp.Or(name, mg.Device.ExternalName()), nil
}

// HasExternalName reports whether the resource's external name is any spelling of its device.
func (r *Reservation) HasExternalName() bool {
	named, err := kea.ParseExternalName(meta.GetExternalName(r))
	return err == nil && named == r.Device
}

// ExternalKey implements lifecycle.Kind. The key is the topic of the device.
func (*kind) ExternalKey(r lifecycle.Resource) mirror.Topic { return externalKeyOf(Parse(r)) }

func externalKeyOf(mg *Reservation) mirror.Topic {
	if mg.deviceErr != nil {
		return ""
	}
	return mirror.DeviceTopic(mg.Device)
}

// Topics implements lifecycle.Kind. A resource depends on its device, its subnet, and its current or
// intended addresses. A resource that waits for an address is enqueued when the address is freed.
func (*kind) Topics(r lifecycle.Resource) []mirror.Topic {
	mg := Parse(r)
	var out []mirror.Topic
	add := func(t mirror.Topic, ok bool) {
		if ok {
			out = append(out, t)
		}
	}
	device := externalKeyOf(mg)
	add(device, device != "")
	if mac := mg.Device.EmbeddedMAC(); !mac.IsZero() {
		out = append(out, mirror.DeviceTopic(mac).Linked())
	}
	last := &mg.Status
	addresses := mg.Addresses
	if len(addresses) == 0 && last.Lease != nil {
		addresses = parseAddresses(last.Lease.IPAddress)
	}
	for _, a := range slices.Concat(addresses, last.Addresses) {
		topic := mirror.AddressTopic(a)
		add(topic, !slices.Contains(out, topic))
	}
	if mg.settings.SharedAddress {
		add(sharingTopic(mg), len(mg.Addresses) > 0)
	}
	if subnet := mg.Subnet; mg.subnetErr == nil {
		add(mirror.PrefixTopic(subnet.Prefix), subnet.Prefix.IsValid())
		add(mirror.SubnetIDTopic(subnet.ID), !subnet.Prefix.IsValid())
	}
	ids := []uint32{convert.SubnetID(last.SubnetID)}
	for _, s := range last.Servers {
		ids = append(ids, convert.SubnetID(s.SubnetID))
	}
	for i, id := range ids {
		repeatsFirst := i > 0 && id == ids[0]
		add(mirror.SubnetIDTopic(id), id != 0 && !repeatsFirst)
	}
	// The SubnetNotFound message lists the existing subnets.
	add(mirror.AnySubnet, mg.Past().Obstacle == decide.NoSubnet)
	return out
}

// Past implements lifecycle.Kind.
func (*kind) Past(r lifecycle.Resource) lifecycle.CommonPast { return Parse(r).Past().common() }

// Describe implements lifecycle.Kind.
func (*kind) Describe(r lifecycle.Resource) lifecycle.Object {
	mg := Parse(r)
	o := lifecycle.Object{
		Subnet:   mg.Subnet,
		SubnetID: convert.SubnetID(mg.Status.SubnetID),
		Device:   mg.Device,
		Reserved: mg.Status.Addresses,
		Options:  mg.settings.OptionData,
	}
	switch {
	case len(mg.Addresses) > 0:
		o.Addresses = mg.Addresses
	case len(mg.Status.Addresses) > 0:
		o.Addresses = mg.Status.Addresses
	case mg.Status.Lease != nil:
		o.Addresses = parseAddresses(mg.Status.Lease.IPAddress)
	}
	return o
}

// NewRestartHandler implements lifecycle.Kind.
func (*kind) NewRestartHandler(s *servers.Server) servers.RestartHandler {
	return apply.NewRestartHandler(s)
}

// Published implements lifecycle.Publisher.
func (*kind) Published(r lifecycle.Resource) []mirror.Topic {
	mg := Parse(r)
	return slices.Concat(publishedBy(mg), claimedBy(mg), withheldAgreement(mg))
}

// Expect implements lifecycle.Expecter. It looks up the lease of a device whose spec has no address.
func (*kind) Expect(r lifecycle.Resource, scope lifecycle.Scope) bool {
	mg := Parse(r)
	desired, err := desiredInScope(mg, scope)
	if err != nil || len(mg.Addresses) > 0 {
		return false
	}
	return apply.Expect(scope.Servers, desired)
}

// Forget implements lifecycle.Kind.
func (*kind) Forget(r lifecycle.Resource, set *servers.Set) {
	if desired, err := desiredOn(set, Parse(r)); err == nil {
		apply.Forget(set, desired)
	}
}
