// SPDX-License-Identifier: Apache-2.0

package expand

import (
	"net/netip"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/composition/network"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/controller/keasubnet"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
)

// NewSubnet returns the KeaSubnet of a network that Kea does not have yet. It returns an error if
// the template or the gateway does not fit the network. The KeaSubnet has no external name, so that the
// template never replaces the settings of a subnet that someone adds meanwhile.
func NewSubnet(nn *vitistack.NetworkNamespace, name string, at network.NamespaceTarget, t SubnetTemplates) (s lifecycle.Resource, err error) {
	s = emptySubnet(nn, name, at)
	switch s := s.(type) {
	case *v1alpha1.KeaSubnet:
		var gateway netip.Addr
		if gateway, err = gatewayOf(nn, at.Prefix); err != nil {
			return nil, err
		}
		s.Spec.ForProvider, err = valuesOf(t.IPv4, at.Prefix, gateway)
	case *v1alpha1.KeaSubnet6:
		s.Spec.ForProvider, err = valuesOf6(*t.IPv6, at.Prefix)
	}
	return s, err
}

// AdoptingSubnet returns the KeaSubnet of a network that someone else, usually kea-operator, has
// created in Kea. It keeps the subnet's settings, and leaves the subnet in Kea when the network is
// deleted.
func AdoptingSubnet(nn *vitistack.NetworkNamespace, name string, at network.NamespaceTarget) lifecycle.Resource {
	s := emptySubnet(nn, name, at)
	s.SetAnnotations(map[string]string{v1alpha1.AnnotationKeySettingsInKea: "all settings"})
	meta.SetExternalName(s, at.Prefix.String())
	*keasubnet.PrefixField(s) = at.Prefix.String()
	s.SetManagementPolicies(xpv2.ManagementPolicies{
		xpv2.ManagementActionObserve, xpv2.ManagementActionCreate, xpv2.ManagementActionUpdate, xpv2.ManagementActionLateInitialize,
	})
	return s
}

// replacementOf returns the successor of a KeaSubnet that is being deleted. It has the same spec, so
// that the user's edits and the management policies still apply.
func replacementOf(deleted lifecycle.Resource, nn *vitistack.NetworkNamespace, name string, at network.NamespaceTarget) lifecycle.Resource {
	s := emptySubnet(nn, name, at)
	copySubnetSpec(s, deleted)
	for _, key := range []string{v1alpha1.AnnotationKeySettingsInKea, meta.AnnotationKeyExternalName} {
		if value, ok := deleted.GetAnnotations()[key]; ok {
			meta.AddAnnotations(s, map[string]string{key: value})
		}
	}
	return s
}

func emptySubnet(nn *vitistack.NetworkNamespace, name string, at network.NamespaceTarget) lifecycle.Resource {
	s := SubnetKind(kea.FamilyOf(at.Prefix.Addr())).Info().New()
	s.SetNamespace(nn.Namespace)
	s.SetName(name)
	setController(s, nn)
	s.SetProviderConfigReference(&xpv2.ProviderConfigReference{Kind: at.Config.Kind, Name: at.Config.Name})
	return s
}

// UpdatedSubnet returns a copy of a network's KeaSubnet with the changes that the NetworkNamespace
// makes, or nil if it makes none. The template and the prefixes that other networks occupy are used only to widen
// the KeaSubnet.
func UpdatedSubnet(nn *vitistack.NetworkNamespace, observed lifecycle.Resource, at network.NamespaceTarget, t SubnetTemplates, occupied []netip.Prefix) lifecycle.Resource {
	if !controlsSubnet(nn, observed) || meta.WasDeleted(observed) {
		return nil
	}
	with := observed.DeepCopyObject().(lifecycle.Resource)
	setController(with, nn)
	if SubnetPrefix(observed) != at.Prefix {
		switch s := with.(type) {
		case *v1alpha1.KeaSubnet:
			gateway, _ := gatewayOf(nn, at.Prefix) // GatewayWarning reports an invalid gateway.
			widen(&s.Spec.ForProvider, at.Prefix, t.IPv4, gateway, occupied)
		case *v1alpha1.KeaSubnet6:
			s.Spec.ForProvider.Subnet = at.Prefix.String() // The pool does not depend on the network's size.
		}
	}
	if equality.Semantic.DeepEqual(observed, with) {
		return nil
	}
	return with
}

// setController sets the owner reference and the label of a generated KeaSubnet. It also updates an
// existing reference, because the garbage collector cannot find an owner by a version that is no longer
// served. The label identifies the owner after a backup has dropped the reference.
func setController(s lifecycle.Resource, nn *vitistack.NetworkNamespace) {
	meta.AddOwnerReference(s, networkRef(nn))
	meta.AddLabels(s, map[string]string{LabelNetworkNamespace: LabelValue(nn.Name)})
}

// networkRef returns the owner reference from a KeaSubnet to its NetworkNamespace. The reference
// does not block deletion, so the NetworkNamespace does not wait for leases to expire.
func networkRef(nn *vitistack.NetworkNamespace) metav1.OwnerReference {
	ref := *metav1.NewControllerRef(nn, nn.GroupVersionKind())
	ref.BlockOwnerDeletion = new(false)
	return ref
}
