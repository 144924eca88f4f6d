# A Network is an application's own subnet, with two machines in it.
apiVersion: apiextensions.crossplane.io/v2
kind: CompositeResourceDefinition
metadata:
  name: networks.platform.example.org
spec:
  group: platform.example.org
  names:
    kind: Network
    plural: networks
  scope: Namespaced
  versions:
  - name: v1alpha1
    served: true
    referenceable: true
    additionalPrinterColumns:
    - name: SUBNET
      type: string
      jsonPath: .spec.subnet
    - name: DATABASE
      type: string
      jsonPath: .status.databaseAddress
    schema:
      openAPIV3Schema:
        type: object
        description: A Network is a subnet with a web server and its database.
        properties:
          spec:
            type: object
            required: [subnet, gateway, web, database]
            x-kubernetes-validations:
            - rule: "has(self.pool) || has(self.database.address)"
              message: "the database has no address and there is no pool to allocate from: set pool or database.address"
            properties:
              subnet:
                type: string
                description: Subnet of the network, for example 10.64.4.0/24. It can only be widened or narrowed.
                maxLength: 18
                x-kubernetes-validations:
                - rule: "isCIDR(self) && cidr(self).ip().family() == 4 && string(cidr(self).masked()) == self"
                  message: "subnet must be an IPv4 network: write for example 10.64.4.0/24"
                - rule: "self == oldSelf || cidr(self).containsIP(cidr(oldSelf).ip()) || cidr(oldSelf).containsIP(cidr(self).ip())"
                  message: "subnet can be changed only to a prefix that contains the current prefix or lies inside it: for a different network, create another Network"
              gateway:
                type: string
                description: Gateway of the machines, for example 10.64.4.1.
              pool:
                type: object
                description: Pool of addresses for other devices. Without a pool, other devices get no address.
                required: [first, last]
                properties:
                  first:
                    type: string
                    description: First address, for example 10.64.4.100.
                  last:
                    type: string
                    description: Last address, for example 10.64.4.200.
              web:
                type: object
                description: Web is the web server.
                required: [macAddress, address]
                properties:
                  macAddress:
                    type: string
                    description: MACAddress of the machine, for example 00:02:12:34:56:7e.
                  address:
                    type: string
                    description: Address to reserve, for example 10.64.4.10.
              database:
                type: object
                description: Database is the machine with the database.
                required: [macAddress]
                properties:
                  macAddress:
                    type: string
                    description: MACAddress of the machine, for example 00:02:12:34:56:7f.
                  address:
                    type: string
                    description: Address to reserve, for example 10.64.4.11. The default is a free address of the pool.
          status:
            type: object
            properties:
              databaseAddress:
                type: string
                description: Address that is reserved for the database.
