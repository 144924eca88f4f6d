// SPDX-License-Identifier: Apache-2.0

package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// Group is the API group of every kind in this package.
const Group = "kea.crossplane.io"

// Kinds of this package, as used in references and owner references.
const (
	KeaReservationKind        = "KeaReservation"
	KeaReservation6Kind       = "KeaReservation6"
	KeaSubnetKind             = "KeaSubnet"
	KeaSubnet6Kind            = "KeaSubnet6"
	ProviderConfigKind        = "ProviderConfig"
	ClusterProviderConfigKind = "ClusterProviderConfig"
)

// SchemeGroupVersion is the group and version of every kind in this package.
var SchemeGroupVersion = schema.GroupVersion{Group: Group, Version: "v1alpha1"}

// GroupVersionKinds of the kinds that have a controller.
var (
	KeaReservationGroupVersionKind        = SchemeGroupVersion.WithKind(KeaReservationKind)
	KeaReservation6GroupVersionKind       = SchemeGroupVersion.WithKind(KeaReservation6Kind)
	KeaSubnetGroupVersionKind             = SchemeGroupVersion.WithKind(KeaSubnetKind)
	KeaSubnet6GroupVersionKind            = SchemeGroupVersion.WithKind(KeaSubnet6Kind)
	ProviderConfigGroupVersionKind        = SchemeGroupVersion.WithKind(ProviderConfigKind)
	ClusterProviderConfigGroupVersionKind = SchemeGroupVersion.WithKind(ClusterProviderConfigKind)
)

// GroupResources of the managed resources, as used in CRD names and RBAC rules.
var (
	KeaReservationGroupResource  = schema.GroupResource{Group: Group, Resource: "keareservations"}
	KeaReservation6GroupResource = schema.GroupResource{Group: Group, Resource: "keareservation6s"}
	KeaSubnetGroupResource       = schema.GroupResource{Group: Group, Resource: "keasubnets"}
	KeaSubnet6GroupResource      = schema.GroupResource{Group: Group, Resource: "keasubnet6s"}
)

// SchemeBuilder collects the functions that add the kinds of this API group to a scheme.
var SchemeBuilder = runtime.NewSchemeBuilder(addKnownTypes)

// AddToScheme adds the kinds of this package to a scheme.
func AddToScheme(s *runtime.Scheme) error { return SchemeBuilder.AddToScheme(s) }

func addKnownTypes(s *runtime.Scheme) error {
	s.AddKnownTypes(SchemeGroupVersion,
		&KeaReservation{}, &KeaReservationList{},
		&KeaReservation6{}, &KeaReservation6List{},
		&KeaSubnet{}, &KeaSubnetList{},
		&KeaSubnet6{}, &KeaSubnet6List{},
		&ProviderConfig{}, &ProviderConfigList{},
		&ClusterProviderConfig{}, &ClusterProviderConfigList{},
	)
	metav1.AddToGroupVersion(s, SchemeGroupVersion)
	return nil
}
