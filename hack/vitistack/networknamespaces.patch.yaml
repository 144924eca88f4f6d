# SPDX-License-Identifier: Apache-2.0
#
# JSON patch that `make install` applies to the CRD in the Go module github.com/vitistack/crds, so
# that the CRD also accepts manifests for VitiStack's current API (github.com/vitistack/common).

# The current API has no clusterIdentifier, environment or provider, so they become optional.
- op: replace
  path: /spec/versions/0/schema/openAPIV3Schema/properties/spec/required
  value: [datacenterIdentifier, supervisorIdentifier]
- op: add
  path: /spec/versions/0/schema/openAPIV3Schema/properties/spec/properties/ipAllocation
  value:
    type: object
    required: [type]
    properties:
      type: {type: string, enum: [dhcp, static]}
      provider: {type: string}
    x-kubernetes-preserve-unknown-fields: true # settings that the provider does not read
