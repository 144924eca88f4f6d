# SPDX-License-Identifier: Apache-2.0
#
# NetworkConfigurations as vitistack/common v0.8.70 and v1.0.0 have them, written by hand for tests:
# all fields, and of the validation what an object of a test can violate.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: networkconfigurations.vitistack.io
spec:
  group: vitistack.io
  scope: Namespaced
  names:
    kind: NetworkConfiguration
    listKind: NetworkConfigurationList
    plural: networkconfigurations
    singular: networkconfiguration
    shortNames: [nc]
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
              required: [name]
              properties:
                name: {type: string, minLength: 2, maxLength: 32}
                description: {type: string, maxLength: 256}
                datacenterIdentifier: {type: string, minLength: 2, maxLength: 32}
                supervisorIdentifier: {type: string, minLength: 2, maxLength: 32}
                clusterIdentifier: {type: string, minLength: 2, maxLength: 32}
                provider: {type: string, minLength: 1, maxLength: 32}
                networkNamespaceName: {type: string}
                networkInterfaces:
                  type: array
                  items:
                    type: object
                    properties: &interface
                      name: {type: string}
                      macAddress: {type: string}
                      vlan: {type: string}
                      ipv4Addresses: {type: array, items: {type: string}}
                      ipv4Subnet: {type: string}
                      ipv4Gateway: {type: string}
                      ipv6Addresses: {type: array, items: {type: string}}
                      ipv6Subnet: {type: string}
                      ipv6Gateway: {type: string}
                      dns: {type: array, items: {type: string}}
                      dhcpReserved: {type: boolean}
                      ipAllocated: {type: boolean}
                      allocationMethod: {type: string, enum: [dhcp, static]}
                      allocationExpiry: {type: string, format: date-time}
            status:
              type: object
              properties:
                phase: {type: string}
                status: {type: string}
                message: {type: string}
                created: {type: string, format: date-time}
                conditions:
                  type: array
                  items:
                    type: object
                    required: [type, status, reason, message, lastTransitionTime]
                    properties:
                      type: {type: string}
                      status: {type: string, enum: ["True", "False", Unknown]}
                      reason: {type: string, minLength: 1}
                      message: {type: string, maxLength: 32768}
                      observedGeneration: {type: integer}
                      lastTransitionTime: {type: string, format: date-time}
                networkInterfaces:
                  type: array
                  items:
                    type: object
                    properties: *interface
