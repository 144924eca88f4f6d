// SPDX-License-Identifier: Apache-2.0

package keasubnet

import (
	"cmp"
	"net/netip"
	"slices"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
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

// V4 is the kind KeaSubnet.
var V4 lifecycle.Kind = kind{}

type kind struct{ lifecycle.NoHooks }

var info = lifecycle.Info{
	Name: v1alpha1.KeaSubnetKind, CRD: gate.Managed(v1alpha1.KeaSubnetGroupResource), Definition: charts.CRD(v1alpha1.KeaSubnetGroupResource),
	New:     func() lifecycle.Resource { return &v1alpha1.KeaSubnet{} },
	NewList: func() client.ObjectList { return &v1alpha1.KeaSubnetList{} },

	Family: kea.DHCPv4, Object: lifecycle.Subnet,
	Conditions: []xpv2.ConditionType{v1alpha1.TypePersisted},
	IsBlocked:  decide.Blocks,
	Allows:     func(a v1alpha1.Access) bool { return a.ManageSubnets },
}

// Info implements lifecycle.Kind.
func (kind) Info() *lifecycle.Info { return &info }

// Subnet implements lifecycle.Kind.
func (kind) Subnet(r lifecycle.Resource) (kea.SubnetRef, error) {
	prefix, err := SubnetPrefix(r.(*v1alpha1.KeaSubnet).Spec.ForProvider.Subnet)
	return kea.SubnetRef{Prefix: prefix}, err
}

// SetExternalName implements lifecycle.Kind. The external name is the prefix.
func (k kind) SetExternalName(r lifecycle.Resource) error {
	subnet, err := k.Subnet(r)
	if err == nil {
		meta.SetExternalName(r, subnet.Prefix.String())
	}
	return err
}

// ExternalKey implements lifecycle.Kind. The key is the topic of the subnet's configuration.
func (k kind) ExternalKey(r lifecycle.Resource) mirror.Topic {
	subnet, err := k.Subnet(r)
	if err != nil {
		return ""
	}
	return mirror.ConfigTopic(subnet.Prefix)
}

// Topics implements lifecycle.Kind. A KeaSubnet depends on the subnet's configuration and existence.
func (kind) Topics(r lifecycle.Resource) []mirror.Topic {
	mg := r.(*v1alpha1.KeaSubnet)
	prefix, err := SubnetPrefix(mg.Spec.ForProvider.Subnet)
	if err != nil {
		return nil
	}
	out := []mirror.Topic{mirror.ConfigTopic(prefix), mirror.PrefixTopic(prefix)}
	last := mg.Status.AtProvider
	if id := convert.SubnetID(last.SubnetID); id != 0 {
		out = append(out, mirror.SubnetIDTopic(id))
	}
	if former, err := netip.ParsePrefix(last.Subnet); err == nil && former != prefix {
		out = append(out, mirror.ConfigTopic(former), mirror.PrefixTopic(former))
	}
	switch mg.GetCondition(xpv2.TypeReady).Reason {
	case v1alpha1.ReasonSubnetOverlaps, v1alpha1.ReasonSubnetIDInUse, v1alpha1.ReasonSubnetIDsDiffer:
		out = append(out, mirror.AnySubnet) // The obstacle is another subnet.
	}
	return out
}

// CreationState implements lifecycle.Kind.
func (kind) CreationState(r lifecycle.Resource) lifecycle.CreationState {
	switch mg := r.(*v1alpha1.KeaSubnet); {
	case mg.Status.AtProvider.SubnetID != nil:
		return lifecycle.Created
	case !meta.GetExternalCreatePending(mg).IsZero():
		return lifecycle.CreationStarted
	default:
		return lifecycle.NotCreated
	}
}

// Describe implements lifecycle.Kind.
func (k kind) Describe(r lifecycle.Resource) lifecycle.Object {
	mg := r.(*v1alpha1.KeaSubnet)
	spec := &mg.Spec.ForProvider
	o := lifecycle.Object{SubnetID: convert.SubnetID(cmp.Or(spec.SubnetID, mg.Status.AtProvider.SubnetID)), Options: slices.Clip(spec.OptionData)}
	o.Subnet, _ = k.Subnet(r)
	for _, p := range spec.Pools {
		o.Options = append(o.Options, p.OptionData...)
	}
	return o
}

// NewRestorer implements lifecycle.Kind.
func (kind) NewRestorer(s *servers.Server) servers.Restorer { return apply.NewRestorer(s) }

// Forget implements lifecycle.Hooks. It stops the servers from restoring the subnet.
func (kind) Forget(r lifecycle.Resource, set *servers.Set) {
	if desired, err := desiredOf(r.(*v1alpha1.KeaSubnet)); err == nil {
		apply.Forget(set, desired)
	}
}

// Pause implements lifecycle.Hooks.
func (k kind) Pause(r lifecycle.Resource, set *servers.Set) { k.Forget(r, set) }
