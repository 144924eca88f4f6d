// SPDX-License-Identifier: Apache-2.0

// Package vitistack has Go types for VitiStack's NetworkConfiguration and
// NetworkNamespace that fit every CRD in use: those of github.com/vitistack/crds,
// and those of its successor github.com/vitistack/common, which serves the same
// kinds with more fields, and NetworkNamespaces in two versions.
//
//	CRD ──▶ NetworkNamespaceVersion ──▶ AddNetworkNamespaces(scheme, version)
//	  └───▶ HasAllocationFields, HasIPAllocation: old or new?
//
// The types embed the spec, interface and status types of vitistack/crds and add the fields of the
// newer CRDs. The top-level types are declared here because those of vitistack/crds cannot hold
// the added fields.
//
// An old CRD prunes unknown fields. HasAllocationFields reports which CRD is installed, so that no
// controller keeps writing a field that the API server drops.
//
// +kubebuilder:object:generate=true
// +groupName=vitistack.io
package vitistack
