# A DualStackHost is a machine with an allocated IPv4 address and a chosen IPv6 address.
apiVersion: apiextensions.crossplane.io/v2
kind: CompositeResourceDefinition
metadata: {name: dualstackhosts.platform.example.org}
spec:
  group: platform.example.org
  names: {kind: DualStackHost, plural: dualstackhosts}
  scope: Namespaced
  versions:
  - name: v1alpha1
    served: true
    referenceable: true
    additionalPrinterColumns:
    - {name: IPV4, type: string, jsonPath: .status.ipv4Address}
    - {name: IPV6, type: string, jsonPath: .status.ipv6Address}
    schema:
      openAPIV3Schema:
        type: object
        properties:
          spec:
            type: object
            # Without ipv6Address, a machine that never uses DHCPv6 would never become ready.
            required: [macAddress, ipv4Subnet, ipv6Subnet, ipv6Address]
            properties:
              macAddress:
                type: string
                description: MAC address of the machine.
                maxLength: 64
                x-kubernetes-validations:
                - {rule: self == oldSelf, message: "macAddress is immutable: create another DualStackHost"}
              ipv4Subnet:
                type: string
                description: Subnet from whose pools the IPv4 address is allocated.
                maxLength: 64
                x-kubernetes-validations:
                - {rule: self == oldSelf, message: "ipv4Subnet is immutable: create another DualStackHost"}
              ipv6Subnet:
                type: string
                description: Subnet that contains ipv6Address.
                maxLength: 64
                x-kubernetes-validations:
                - {rule: self == oldSelf, message: "ipv6Subnet is immutable: create another DualStackHost"}
              ipv6Address: {type: string, description: IPv6 address to reserve.}
          status:
            type: object
            properties:
              ipv4Address: {type: string, description: Reserved IPv4 address.}
              ipv6Address: {type: string, description: Reserved IPv6 address.}
