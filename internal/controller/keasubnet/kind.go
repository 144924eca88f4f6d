// SPDX-License-Identifier: Apache-2.0

package keasubnet

import (
	"cmp"
	"net/netip"
	"slices"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/charts"
	"github.com/vitistack/provider-kea/internal/controller/keasubnet/apply"
	"github.com/vitistack/provider-kea/internal/controller/keasubnet/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kube/gate"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/lifecycle/convert"
	"github.com/vitistack/provider-kea/internal/servers"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// V4 is the kind KeaSubnet, and V6 is KeaSubnet6.
var (
	V4 lifecycle.Kind = newKind(kea.DHCPv4, v1alpha1.KeaSubnetKind, v1alpha1.KeaSubnetGroupResource, &v1alpha1.KeaSubnetList{})
	V6 lifecycle.Kind = newKind(kea.DHCPv6, v1alpha1.KeaSubnet6Kind, v1alpha1.KeaSubnet6GroupResource, &v1alpha1.KeaSubnet6List{})
)

type kind struct{ info lifecycle.Info }

var (
	_ lifecycle.Pauser    = (*kind)(nil)
	_ lifecycle.Publisher = (*kind)(nil)
)

func newKind(family kea.Family, name string, resource schema.GroupResource, emptyList client.ObjectList) *kind {
	k := &kind{info: lifecycle.Info{
		Name:       name,
		CRD:        gate.Managed(resource),
		Definition: charts.CRD(resource),
		New: func() lifecycle.Resource {
			r, _ := newResource(family, Spec{})
			return r
		},
		NewList: func() client.ObjectList { return emptyList.DeepCopyObject().(client.ObjectList) },

		Family: family,
		Object: lifecycle.Subnet,

		Conditions: []xpv2.ConditionType{v1alpha1.TypePersisted},
		Allows:     func(a v1alpha1.Access) bool { return a.ManageSubnets },
	}}
	if family == kea.DHCPv6 {
		k.info.CRD.Optional = true
		k.info.RequiredBy = func(spec *v1alpha1.ProviderConfigSpec) bool {
			return spec.DHCP6 != nil && spec.DHCP6.SubnetTemplate != nil
		}
	}
	return k
}

// Info implements lifecycle.Kind.
func (k *kind) Info() *lifecycle.Info { return &k.info }

// Subnet implements lifecycle.Kind.
func (*kind) Subnet(r lifecycle.Resource) (kea.SubnetRef, error) {
	prefix, err := prefixOf(r)
	return kea.SubnetRef{Prefix: prefix}, err
}

// ExternalName implements lifecycle.Kind. The external name is the prefix. A name that overlaps the prefix stays,
// because the manifest of a resized subnet may still contain it.
func (k *kind) ExternalName(r lifecycle.Resource) (string, error) {
	prefix, err := prefixOf(r)
	if err != nil {
		return "", err
	}
	name := meta.GetExternalName(r)
	named, _ := netip.ParsePrefix(name)
	switch {
	case named.Overlaps(prefix):
		return name, nil
	case name == "":
		return prefix.String(), nil
	case lifecycle.NeedsExternalName(r, k.Past(r)):
		return prefix.String(), nil // A widening and a narrowing can move the prefix away from the name.
	default:
		return "", lifecycle.WrongExternalName(r, prefix.String())
	}
}

// ExternalKey implements lifecycle.Kind. The key is the topic of the subnet's configuration.
func (k *kind) ExternalKey(r lifecycle.Resource) mirror.Topic {
	subnet, err := k.Subnet(r)
	if err != nil {
		return ""
	}
	return mirror.ConfigTopic(subnet.Prefix)
}

// Topics implements lifecycle.Kind. A resource depends on the subnet's configuration and existence.
func (*kind) Topics(mg lifecycle.Resource) []mirror.Topic {
	prefix, err := prefixOf(mg)
	if err != nil {
		return nil
	}
	out := []mirror.Topic{mirror.ConfigTopic(prefix), mirror.PrefixTopic(prefix)}
	past := pastOf(mg)
	if past.HadSubnet() {
		out = append(out, mirror.SubnetIDTopic(past.Subnet.ID))
	}
	if waitsForReservations(mg, decide.Desired{Prefix: prefix, Past: past.PastForPlan}) {
		out = append(out, lifecycle.RecordedReservationsTopic(past.Subnet.ID))
	}
	if former := past.Subnet.Prefix; former.IsValid() && former != prefix {
		out = append(out, mirror.ConfigTopic(former), mirror.PrefixTopic(former))
	}
	if past.HasClaim {
		out = append(out, topicsOfClaim(past.Subnet.Prefix)...)
	}
	if past.obstacle == decide.OtherSubnet {
		out = append(out, mirror.AnySubnet)
	}
	return out
}

// Past implements lifecycle.Kind.
func (*kind) Past(r lifecycle.Resource) lifecycle.CommonPast { return pastOf(r).common }

// Describe implements lifecycle.Kind.
func (k *kind) Describe(r lifecycle.Resource) lifecycle.Object {
	spec := specOf(r)
	o := lifecycle.Object{SubnetID: convert.SubnetID(cmp.Or(spec.SubnetID, statusOf(r).SubnetID)), Options: slices.Clip(spec.OptionData)}
	o.Subnet, _ = k.Subnet(r)
	for _, p := range spec.Pools {
		o.Options = append(o.Options, p.OptionData...)
	}
	return o
}

// NewRestartHandler implements lifecycle.Kind.
func (*kind) NewRestartHandler(s *servers.Server) servers.RestartHandler {
	return apply.NewRestartHandler(s)
}

// Forget implements lifecycle.Kind. It stops the servers from restoring the subnet.
func (*kind) Forget(r lifecycle.Resource, set *servers.Set) {
	if desired, err := desiredOf(r); err == nil {
		apply.Forget(set, desired)
	}
}

// Pause implements lifecycle.Pauser.
func (k *kind) Pause(r lifecycle.Resource, set *servers.Set) { k.Forget(r, set) }
