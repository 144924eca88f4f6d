# SPDX-License-Identifier: Apache-2.0
#
# NetworkNamespaces as vitistack/common v0.8.70 has them, written by hand for tests: what the
# provider reads, and what an object must have.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: networknamespaces.vitistack.io
spec:
  group: vitistack.io
  scope: Namespaced
  names:
    kind: NetworkNamespace
    listKind: NetworkNamespaceList
    plural: networknamespaces
    singular: networknamespace
    shortNames: [nn]
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources: {status: {}}
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec:
              type: object
              required: [datacenterIdentifier, supervisorIdentifier]
              properties:
                datacenterIdentifier: {type: string, minLength: 2, maxLength: 32}
                supervisorIdentifier: {type: string, minLength: 2, maxLength: 32}
                ipAllocation:
                  type: object
                  required: [type]
                  properties:
                    type: {type: string, enum: [dhcp, static]}
                    provider: {type: string, maxLength: 32}
            status:
              type: object
              properties:
                ipv4Prefix: {type: string}
                vlanId: {type: integer}
                supervisorIdentifier: {type: string}
                phase: {type: string}
                status: {type: string}
                message: {type: string}
                datacenterIdentifier: {type: string}
                namespaceId: {type: string}
                ipv6Prefix: {type: string}
                ipv4EgressIp: {type: string}
                ipv6EgressIp: {type: string}
                created: {type: string, format: date-time}
                associatedKubernetesClusterIds: {type: array, items: {type: string}}
                conditions:
                  type: array
                  items:
                    type: object
                    properties:
                      type: {type: string}
                      status: {type: string}
                      reason: {type: string}
                      message: {type: string}
                      observedGeneration: {type: integer}
                      lastTransitionTime: {type: string, format: date-time}
