// SPDX-License-Identifier: Apache-2.0

package vitistack

import (
	crds "github.com/vitistack/crds/pkg/v1alpha1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// GroupVersion is the group and version of NetworkConfiguration in every VitiStack release.
var GroupVersion = crds.GroupVersion

// NetworkNamespaceVersions lists the supported versions of NetworkNamespace in order of preference.
// v1alpha3 is the storage version where it exists, and has the fields of v1alpha2.
// v1alpha1 precedes v1alpha2 because the operators of those releases read it, and because the conversion
// to it fills in ipAllocation for manually provisioned networks, and the phase of older networks.
var NetworkNamespaceVersions = []string{"v1alpha3", "v1alpha1", "v1alpha2"}

// ProvisioningGroupVersion is the first version in which NetworkNamespaces have spec.networkProvisioning.
var ProvisioningGroupVersion = schema.GroupVersion{Group: GroupVersion.Group, Version: "v1alpha2"}

// Kinds of this package.
const (
	NetworkConfigurationKind = "NetworkConfiguration"
	NetworkNamespaceKind     = "NetworkNamespace"
)

// Resources of this package, for permissions.
var (
	NetworkConfigurationResource = schema.GroupResource{Group: GroupVersion.Group, Resource: "networkconfigurations"}
	NetworkNamespaceResource     = schema.GroupResource{Group: GroupVersion.Group, Resource: "networknamespaces"}
)

// NetworkConfigurationGroupVersionKind identifies NetworkConfigurations in owner references.
var NetworkConfigurationGroupVersionKind = GroupVersion.WithKind(NetworkConfigurationKind)

// AddToScheme adds NetworkConfigurations to a scheme.
func AddToScheme(s *runtime.Scheme) error {
	s.AddKnownTypes(GroupVersion, &NetworkConfiguration{}, &NetworkConfigurationList{})
	metav1.AddToGroupVersion(s, GroupVersion)
	return nil
}

// AddNetworkNamespaces registers NetworkNamespace in a scheme under one version. The scheme must
// not contain another version, because a client could not choose between them.
func AddNetworkNamespaces(s *runtime.Scheme, version string) {
	gv := schema.GroupVersion{Group: GroupVersion.Group, Version: version}
	s.AddKnownTypes(gv, &NetworkNamespace{}, &NetworkNamespaceList{})
	metav1.AddToGroupVersion(s, gv)
}
