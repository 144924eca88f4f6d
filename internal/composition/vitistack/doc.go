// SPDX-License-Identifier: Apache-2.0

// Package vitistack defines Go types for VitiStack's NetworkConfiguration and NetworkNamespace. The
// types work with the CRDs of github.com/vitistack/crds and with those of its successor,
// github.com/vitistack/common, which adds fields and a second version of NetworkNamespace.
//
// The types embed the spec, interface and status types of vitistack/crds and add the newer fields.
// The top-level types are declared here because those of vitistack/crds cannot hold the added
// fields.
//
// The API server prunes fields that an older CRD does not define. [HasAllocationFields] and
// [HasIPAllocation] inspect the installed CRD, so that no controller keeps writing or requiring such
// a field. [NetworkNamespaceVersion] selects the version to pass to [AddNetworkNamespaces].
//
// +kubebuilder:object:generate=true
// +groupName=vitistack.io
package vitistack
