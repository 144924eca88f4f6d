# SPDX-License-Identifier: Apache-2.0
#
# JSON patch that `make install` applies to the CRD in the Go module github.com/vitistack/crds, so
# that the CRD also accepts manifests for VitiStack's current API (github.com/vitistack/common).

# The current API has no clusterIdentifier, environment or provider, and the manifest in kea-operator's
# README sets no field.
- op: remove
  path: /spec/versions/0/schema/openAPIV3Schema/properties/spec/required
- op: add
  path: /spec/versions/0/schema/openAPIV3Schema/properties/spec/properties/ipAllocation
  value:
    type: object
    required: [type]
    properties:
      type: {type: string, enum: [dhcp, static]}
      provider: {type: string}
    x-kubernetes-preserve-unknown-fields: true # settings that the provider does not read
