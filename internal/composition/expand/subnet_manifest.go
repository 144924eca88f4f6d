// SPDX-License-Identifier: Apache-2.0

package expand

import (
	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/composition/network"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
)

// NewSubnet returns the KeaSubnet of a network that Kea does not have yet. It returns an error if
// the template does not fit the network.
func NewSubnet(nn *vitistack.NetworkNamespace, name string, at network.NamespaceTarget, t v1alpha1.SubnetTemplate) (s *v1alpha1.KeaSubnet, err error) {
	s = emptySubnet(nn, name, at)
	s.Spec.ForProvider, err = valuesOf(t, at.Prefix)
	return s, err
}

// AdoptingSubnet returns the KeaSubnet of a network that someone else, usually kea-operator, has
// created in Kea. It keeps the subnet's settings, and leaves the subnet in Kea when the network is
// deleted.
func AdoptingSubnet(nn *vitistack.NetworkNamespace, name string, at network.NamespaceTarget) *v1alpha1.KeaSubnet {
	s := emptySubnet(nn, name, at)
	s.Annotations = map[string]string{v1alpha1.AnnotationKeySettingsInKea: "all settings"}
	s.Spec.ForProvider.Subnet = at.Prefix.String()
	s.Spec.ManagementPolicies = xpv2.ManagementPolicies{
		xpv2.ManagementActionObserve, xpv2.ManagementActionCreate, xpv2.ManagementActionUpdate, xpv2.ManagementActionLateInitialize,
	}
	return s
}

// replacementOf returns the successor of a KeaSubnet that is being deleted. It has the same spec, so
// that the user's edits and the management policies still apply.
func replacementOf(deleted *v1alpha1.KeaSubnet, nn *vitistack.NetworkNamespace, name string, at network.NamespaceTarget) *v1alpha1.KeaSubnet {
	s := emptySubnet(nn, name, at)
	s.Spec = *deleted.Spec.DeepCopy()
	if value, ok := deleted.Annotations[v1alpha1.AnnotationKeySettingsInKea]; ok {
		s.Annotations = map[string]string{v1alpha1.AnnotationKeySettingsInKea: value}
	}
	return s
}

func emptySubnet(nn *vitistack.NetworkNamespace, name string, at network.NamespaceTarget) *v1alpha1.KeaSubnet {
	s := &v1alpha1.KeaSubnet{}
	s.Namespace, s.Name = nn.Namespace, name
	setController(s, nn)
	s.Spec.ProviderConfigReference = &xpv2.ProviderConfigReference{Kind: at.Config.Kind, Name: at.Config.Name}
	return s
}

// Widens reports whether a NetworkNamespace widens its KeaSubnet.
func Widens(nn *vitistack.NetworkNamespace, observed *v1alpha1.KeaSubnet, at network.NamespaceTarget) bool {
	return controlsSubnet(nn, observed) && PrefixOf(observed.Spec.ForProvider.Subnet) != at.Prefix
}

// UpdatedSubnet returns a copy of a network's KeaSubnet with the changes that the NetworkNamespace
// makes, or nil if it makes none. The template is used only if Widens is true.
func UpdatedSubnet(nn *vitistack.NetworkNamespace, observed *v1alpha1.KeaSubnet, at network.NamespaceTarget, t v1alpha1.SubnetTemplate) *v1alpha1.KeaSubnet {
	if !controlsSubnet(nn, observed) || meta.WasDeleted(observed) {
		return nil
	}
	with := observed.DeepCopy()
	setController(with, nn)
	if Widens(nn, observed, at) {
		widen(&with.Spec.ForProvider, at.Prefix, t)
	}
	if equality.Semantic.DeepEqual(observed, with) {
		return nil
	}
	return with
}

// setController sets the owner reference and the label of a generated KeaSubnet. It also updates an
// existing reference, because the garbage collector cannot find an owner by a version that is no longer
// served. The label identifies the owner after a backup has dropped the reference.
func setController(s *v1alpha1.KeaSubnet, nn *vitistack.NetworkNamespace) {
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
