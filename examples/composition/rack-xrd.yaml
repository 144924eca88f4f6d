# A Rack is a subnet with a list of hosts.
apiVersion: apiextensions.crossplane.io/v2
kind: CompositeResourceDefinition
metadata:
  name: racks.platform.example.org
spec:
  group: platform.example.org
  names:
    kind: Rack
    plural: racks
  scope: Namespaced
  versions:
  - name: v1alpha1
    served: true
    referenceable: true
    schema:
      openAPIV3Schema:
        type: object
        required: [spec]
        properties:
          spec:
            type: object
            required: [subnet, gateway]
            properties:
              subnet:
                type: string
                description: Subnet of the rack, for example 10.64.6.0/24.
                x-kubernetes-validations:
                - rule: self == oldSelf
                  message: "subnet is immutable: create another Rack"
              gateway:
                type: string
                description: Gateway of the hosts, for example 10.64.6.1.
              hosts:
                type: array
                x-kubernetes-list-type: map
                x-kubernetes-list-map-keys: [macAddress]
                items:
                  type: object
                  required: [name, macAddress, address]
                  properties:
                    name:
                      type: string
                      description: Name that the host gets by DHCP.
                    macAddress:
                      type: string
                      description: MACAddress of the host in lower case, for example 00:02:12:34:5b:01.
                      pattern: ^([0-9a-f]{2}:){5}[0-9a-f]{2}$
                    address:
                      type: string
                      description: Address to reserve, for example 10.64.6.11.
