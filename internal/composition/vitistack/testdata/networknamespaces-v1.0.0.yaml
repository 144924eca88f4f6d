# SPDX-License-Identifier: Apache-2.0
#
# NetworkNamespaces as vitistack/common v1.0.0 has them, written by hand for tests: what the
# provider reads, and what an object must have. A test replaces the webhook's address if the webhook
# is to answer.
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
  conversion:
    strategy: Webhook
    webhook:
      conversionReviewVersions: [v1]
      clientConfig: {url: "https://127.0.0.1:1/convert"}
  versions:
    - name: v1alpha1
      served: true
      storage: false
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
                ipAllocation: &ipAllocation
                  type: object
                  required: [type]
                  properties:
                    type: {type: string, enum: [dhcp, static]}
                    provider: {type: string, maxLength: 32}
            status:
              type: object
              properties:
                supervisorIdentifier: {type: string}
                <<: &status
                  ipv4Prefix: {type: string}
                  vlanId: {type: integer}
                  provisioningPhase: {type: string, enum: [Pending, Ready, Error]}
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
    - name: v1alpha2
      served: true
      storage: true
      subresources: {status: {}}
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec:
              type: object
              properties:
                ipAllocation: *ipAllocation
                networkProvisioning:
                  type: object
                  required: [provider]
                  properties:
                    provider: {type: string, default: nam, maxLength: 32}
                    manual:
                      type: object
                      properties:
                        ipv4Gateway: {type: string}
            status: {type: object, properties: *status}
