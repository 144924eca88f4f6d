# A Host is a machine with a name, a MAC address, a subnet and an optional IP address.
apiVersion: apiextensions.crossplane.io/v2
kind: CompositeResourceDefinition
metadata:
  name: hosts.platform.example.org
spec:
  group: platform.example.org
  names:
    kind: Host
    plural: hosts
  scope: Namespaced
  versions:
  - name: v1alpha1
    served: true
    referenceable: true
    # Crossplane appends the columns SYNCED, READY, COMPOSITION and AGE.
    additionalPrinterColumns:
    - name: MAC
      type: string
      jsonPath: .spec.macAddress
    - name: ADDRESS
      type: string
      jsonPath: .status.address
    schema:
      openAPIV3Schema:
        type: object
        description: A Host is a machine that has the same IPv4 address for as long as it exists.
        properties:
          spec:
            type: object
            required: [macAddress, subnet]
            x-kubernetes-validations:
            - rule: "!has(self.address) || !isIP(self.address) || !isCIDR(self.subnet) || ip(self.address).family() != cidr(self.subnet).ip().family() || cidr(self.subnet).containsIP(self.address)"
              message: "address is not inside subnet: choose an address of that subnet, or leave it out"
            properties:
              macAddress:
                type: string
                description: MACAddress of the machine, for example 00:02:12:34:56:7c.
                maxLength: 17
                x-kubernetes-validations:
                - rule: "self.matches('^[0-9A-Fa-f]{2}(:[0-9A-Fa-f]{2}){5}$')"
                  message: "macAddress must be six bytes in hexadecimal, separated by colons: write for example 00:02:12:34:56:7c"
                - rule: "self.lowerAscii() == oldSelf.lowerAscii()"
                  message: "macAddress is immutable: delete this Host and create one for the other machine"
              subnet:
                type: string
                description: Subnet that the machine is in, for example 10.123.0.0/24.
                maxLength: 18
                x-kubernetes-validations:
                - rule: "isCIDR(self) && cidr(self).ip().family() == 4 && string(cidr(self).masked()) == self"
                  message: "subnet must be an IPv4 network: write for example 10.123.0.0/24"
                - rule: "self == oldSelf || cidr(self).containsIP(cidr(oldSelf).ip()) && cidr(self).prefixLength() <= cidr(oldSelf).prefixLength()"
                  message: "subnet can be changed only to a prefix that contains the current prefix: for a different network, delete this Host and create a new one"
              address:
                type: string
                description: >-
                  Address to reserve, for example 10.123.0.54. If it is omitted, the machine
                  keeps its first leased address.
                maxLength: 15
                x-kubernetes-validations:
                - rule: "isIP(self) && ip(self).family() == 4"
                  message: "address must be an IPv4 address: write for example 10.123.0.54, or leave it out"
          status:
            type: object
            properties:
              address:
                type: string
                description: Address that is reserved for the machine.
