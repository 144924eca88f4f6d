// SPDX-License-Identifier: Apache-2.0

package vitistack

import (
	"slices"

	extv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
)

// HasAllocationFields reports whether the NetworkConfiguration CRD defines the interface status
// fields that vitistack/common added. With an older CRD the API server prunes these fields, so a
// controller that compares desired and stored status would write forever.
func HasAllocationFields(crd *extv1.CustomResourceDefinition) bool {
	interfaces := property(property(schemaOf(crd, GroupVersion.Version), "status"), "networkInterfaces")
	if interfaces == nil || interfaces.Items == nil {
		return false
	}
	return property(interfaces.Items.Schema, "allocationMethod") != nil
}

// HasIPAllocation reports whether a version of the NetworkNamespace CRD defines spec.ipAllocation.
// With an older CRD a user cannot set the field.
func HasIPAllocation(crd *extv1.CustomResourceDefinition, version string) bool {
	return property(property(schemaOf(crd, version), "spec"), "ipAllocation") != nil
}

// NetworkNamespaceVersion returns the first of NetworkNamespaceVersions that the CRD serves, or "".
func NetworkNamespaceVersion(crd *extv1.CustomResourceDefinition) string {
	for _, want := range NetworkNamespaceVersions {
		if serves(crd, want) {
			return want
		}
	}
	return ""
}

// HidesProvisioning reports whether NetworkNamespaces have spec.networkProvisioning, but not in the version that
// the provider reads.
func HidesProvisioning(crd *extv1.CustomResourceDefinition) bool {
	return serves(crd, ProvisioningGroupVersion.Version) && NetworkNamespaceVersion(crd) == GroupVersion.Version
}

func serves(crd *extv1.CustomResourceDefinition, version string) bool {
	return slices.ContainsFunc(crd.Spec.Versions, func(v extv1.CustomResourceDefinitionVersion) bool { return v.Served && v.Name == version })
}

// schemaOf returns the schema of a version, or nil.
func schemaOf(crd *extv1.CustomResourceDefinition, version string) *extv1.JSONSchemaProps {
	for _, v := range crd.Spec.Versions {
		if v.Name == version && v.Schema != nil {
			return v.Schema.OpenAPIV3Schema
		}
	}
	return nil
}

func property(s *extv1.JSONSchemaProps, name string) *extv1.JSONSchemaProps {
	if s == nil {
		return nil
	}
	p, ok := s.Properties[name]
	if !ok {
		return nil
	}
	return &p
}

// WithoutAllocation returns a copy of the interfaces without the fields that an older CRD prunes.
func WithoutAllocation(in []NetworkConfigurationInterface) []NetworkConfigurationInterface {
	out := slices.Clone(in)
	for i := range out {
		out[i].IPAllocated = false
		out[i].AllocationMethod = ""
		out[i].AllocationExpiry = nil
	}
	return out
}
