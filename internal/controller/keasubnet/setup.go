// SPDX-License-Identifier: Apache-2.0

package keasubnet

import (
	"net/netip"

	"github.com/crossplane/crossplane-runtime/v2/pkg/event"
	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	"github.com/crossplane/crossplane-runtime/v2/pkg/reconciler/managed"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/controller/convert"
	"github.com/vitistack/provider-kea/internal/controller/keasubnet/apply"
	"github.com/vitistack/provider-kea/internal/controller/keasubnet/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kube/gate"
	"github.com/vitistack/provider-kea/internal/lifecycle"
	"github.com/vitistack/provider-kea/internal/servers"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// Setup registers the KeaSubnet controller with the gate, which adds it to the manager. lister
// lists all KeaSubnets, indexed by TopicsOf.
func Setup(mgr ctrl.Manager, g *gate.Gate, o lifecycle.Options, lister *lifecycle.Lister[*v1alpha1.KeaSubnet]) {
	lifecycle.Setup(mgr, g, o, lister, Kind(o.Sets, lister))
}

// Kind describes KeaSubnets to package lifecycle. all lists every KeaSubnet.
func Kind(sets *connection.Sets, all lifecycle.Finder[*v1alpha1.KeaSubnet]) lifecycle.Kind[*v1alpha1.KeaSubnet] {
	return lifecycle.Kind[*v1alpha1.KeaSubnet]{
		CRD: gate.KeaSubnets, GVK: v1alpha1.KeaSubnetGroupVersionKind,
		New:     func() *v1alpha1.KeaSubnet { return &v1alpha1.KeaSubnet{} },
		NewList: func() client.ObjectList { return &v1alpha1.KeaSubnetList{} },
		Subnet: func(mg *v1alpha1.KeaSubnet) (kea.SubnetRef, error) {
			prefix, err := convert.SubnetPrefix(mg.Spec.ForProvider.Subnet)
			return kea.SubnetRef{Prefix: prefix}, err
		},
		ExternalKey:   externalKeyOf,
		CreationState: creationStateOf,
		IsBlocked:     isBlocked,
		Connector: func(openScope lifecycle.ScopeOpener, recorder event.Recorder) managed.TypedExternalConnector[*v1alpha1.KeaSubnet] {
			return &connector{openScope: openScope, recorder: recorder, sets: sets, subnets: all}
		},
		SetExternalName: setExternalName,
		Allows:          func(a v1alpha1.Access) bool { return a.ManageSubnets },
		Forget:          forget,
		Pause:           forget,
		Count:           lifecycle.ConditionCounter[*v1alpha1.KeaSubnet](sets, v1alpha1.KeaSubnetKind, v1alpha1.TypePersisted),
	}
}

func isBlocked(reason xpv2.ConditionReason) bool { return decide.Blocks(string(reason)) }

// forget stops the servers from restoring the subnet of a KeaSubnet.
func forget(mg *v1alpha1.KeaSubnet, set *servers.Set) {
	if desired, err := desiredOf(mg); err == nil {
		apply.Forget(set, desired)
	}
}

// setExternalName sets the external name to the prefix.
func setExternalName(mg *v1alpha1.KeaSubnet) error {
	prefix, err := convert.SubnetPrefix(mg.Spec.ForProvider.Subnet)
	if err == nil {
		meta.SetExternalName(mg, prefix.String())
	}
	return err
}

// externalKeyOf returns the topic of the subnet's configuration, or "" if the prefix is invalid.
func externalKeyOf(mg *v1alpha1.KeaSubnet) mirror.Topic {
	prefix, err := convert.SubnetPrefix(mg.Spec.ForProvider.Subnet)
	if err != nil {
		return ""
	}
	return mirror.ConfigTopic(prefix)
}

// TopicsOf returns the topics that a KeaSubnet depends on: the subnet's configuration and existence.
func TopicsOf(mg *v1alpha1.KeaSubnet) []mirror.Topic {
	prefix, err := convert.SubnetPrefix(mg.Spec.ForProvider.Subnet)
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

// creationStateOf returns how far the creation of the subnet has progressed.
func creationStateOf(mg *v1alpha1.KeaSubnet) lifecycle.CreationState {
	switch {
	case mg.Status.AtProvider.SubnetID != nil:
		return lifecycle.Created
	case !meta.GetExternalCreatePending(mg).IsZero():
		return lifecycle.CreationStarted
	default:
		return lifecycle.NotCreated
	}
}
