# SPDX-License-Identifier: Apache-2.0
#
# JSON patch that `make install` applies to the CRD in the Go module github.com/vitistack/crds. It
# adds the fields of VitiStack's current API (github.com/vitistack/common) that the provider uses.
- op: add
  path: /spec/versions/0/schema/openAPIV3Schema/properties/spec/properties/networkNamespaceName
  value: {type: string}
- op: add
  path: /spec/versions/0/schema/openAPIV3Schema/properties/status/properties/networkInterfaces/items/properties/ipAllocated
  value: {type: boolean}
- op: add
  path: /spec/versions/0/schema/openAPIV3Schema/properties/status/properties/networkInterfaces/items/properties/allocationMethod
  value: {type: string, enum: [dhcp, static]}
- op: add
  path: /spec/versions/0/schema/openAPIV3Schema/properties/status/properties/networkInterfaces/items/properties/allocationExpiry
  value: {type: string, format: date-time}

# The manifest in kea-operator's README has no name, and has three fields of an earlier API.
- op: remove
  path: /spec/versions/0/schema/openAPIV3Schema/properties/spec/required
- op: add
  path: /spec/versions/0/schema/openAPIV3Schema/properties/spec/properties/clusterName
  value: {type: string}
- op: add
  path: /spec/versions/0/schema/openAPIV3Schema/properties/spec/properties/datacenterName
  value: {type: string}
- op: add
  path: /spec/versions/0/schema/openAPIV3Schema/properties/spec/properties/supervisorName
  value: {type: string}
