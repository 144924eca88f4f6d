// SPDX-License-Identifier: Apache-2.0

package expand

import (
	"slices"

	"github.com/crossplane/crossplane-runtime/v2/pkg/meta"
	xpv2 "github.com/crossplane/crossplane/apis/v2/core/v2"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/composition/network"
	"github.com/vitistack/provider-kea/internal/composition/vitistack"
	"github.com/vitistack/provider-kea/internal/connection"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/lifecycle"
)

// mayReplace reports whether a NetworkNamespace replaces a KeaSubnet with a copy of its spec. That
// happens only within a namespace, because any tenant can create a KeaSubnet and delete it.
func mayReplace(nn *vitistack.NetworkNamespace, s lifecycle.Resource) bool {
	if !needsSuccessor(s) || s.GetNamespace() != nn.Namespace {
		return false
	}
	return !subnetPast(s).AlreadyExists // A copy would report the same. See planSuccessor.
}

// needsSuccessor reports whether a KeaSubnet was generated and is being deleted.
func needsSuccessor(s lifecycle.Resource) bool {
	_, generated := s.GetLabels()[LabelNetworkNamespace]
	if c := metav1.GetControllerOfNoCopy(s); c != nil {
		generated = c.Kind == vitistack.NetworkNamespaceKind
	}
	return generated && meta.WasDeleted(s)
}

// planSuccessor returns the plan for a network whose KeaSubnet is being deleted, and cannot be copied. The
// successor adopts the subnet as Kea has it, and reports if spec.access forbids that. A NetworkNamespace
// in the deleted KeaSubnet's own namespace takes precedence.
func (p SubnetPolicy) planSuccessor(deleted lifecycle.Resource, nn *vitistack.NetworkNamespace, at network.NamespaceTarget, networks []*vitistack.NetworkNamespace, all []lifecycle.Resource) SubnetPlan {
	replaces := func(other *vitistack.NetworkNamespace) bool {
		return mayReplace(other, deleted) && p.HasTarget(other, at)
	}
	if slices.ContainsFunc(networks, replaces) || !p.isFirst(nn, at, networks, all) {
		return SubnetPlan{}
	}
	return SubnetPlan{Replacement: AdoptingSubnet(nn, subnetName(nn, at, all, deleted.GetUID()), at)}
}

// FailedToAdopt reports whether a network's KeaSubnet is an unedited result of AdoptingSubnet that could
// not adopt the subnet, and no other KeaSubnet can restore that subnet. If Kea lacks the subnet too, the
// network needs FromTemplate.
func FailedToAdopt(nn *vitistack.NetworkNamespace, s lifecycle.Resource, at network.NamespaceTarget, all []lifecycle.Resource) bool {
	if !controlsSubnet(nn, s) || meta.WasDeleted(s) || !isUnedited(s, AdoptingSubnet(nn, s.GetName(), at)) {
		return false
	}
	hasFailed := subnetPast(s).Blocked || s.GetCondition(xpv2.TypeSynced).Status == corev1.ConditionFalse
	hadSubnet := func(other lifecycle.Resource) bool {
		return SubnetPrefix(other) == at.Prefix && connection.RefOf(other) == at.Config && subnetPast(other).Existed
	}
	return hasFailed && !slices.ContainsFunc(all, hadSubnet)
}

// isUnedited reports whether a KeaSubnet still has the spec and the annotation of the original. The first
// observation of the subnet replaces the annotation, so a KeaSubnet from a backup differs.
func isUnedited(s, original lifecycle.Resource) bool {
	const key = v1alpha1.AnnotationKeySettingsInKea
	return s.GetAnnotations()[key] == original.GetAnnotations()[key] && equality.Semantic.DeepEqual(subnetSpec(s), subnetSpec(original))
}

// FromTemplate returns a copy of a KeaSubnet that creates its subnet instead of adopting it. See NewSubnet.
func FromTemplate(nn *vitistack.NetworkNamespace, s lifecycle.Resource, at network.NamespaceTarget, t SubnetTemplates) (lifecycle.Resource, error) {
	fresh, err := NewSubnet(nn, s.GetName(), at, t)
	if err != nil {
		return nil, err
	}
	out := s.DeepCopyObject().(lifecycle.Resource)
	copySubnetSpec(out, fresh)
	out.SetManagementPolicies(xpv2.ManagementPolicies{xpv2.ManagementActionAll})
	meta.RemoveAnnotations(out, v1alpha1.AnnotationKeySettingsInKea, meta.AnnotationKeyExternalName)
	return out, nil
}

// subnetPast returns the past of a KeaSubnet whose prefix is valid.
func subnetPast(s lifecycle.Resource) lifecycle.CommonPast {
	return SubnetKind(kea.FamilyOf(SubnetPrefix(s).Addr())).Past(s)
}

func subnetSpec(s lifecycle.Resource) any {
	if s, isIPv6 := s.(*v1alpha1.KeaSubnet6); isIPv6 {
		return s.Spec
	}
	return s.(*v1alpha1.KeaSubnet).Spec
}

func copySubnetSpec(to, from lifecycle.Resource) {
	switch to := to.(type) {
	case *v1alpha1.KeaSubnet:
		to.Spec = *from.(*v1alpha1.KeaSubnet).Spec.DeepCopy()
	case *v1alpha1.KeaSubnet6:
		to.Spec = *from.(*v1alpha1.KeaSubnet6).Spec.DeepCopy()
	}
}
