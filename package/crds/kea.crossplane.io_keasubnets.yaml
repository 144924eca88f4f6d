---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  name: keasubnets.kea.crossplane.io
spec:
  group: kea.crossplane.io
  names:
    categories:
    - crossplane
    - managed
    - kea
    kind: KeaSubnet
    listKind: KeaSubnetList
    plural: keasubnets
    singular: keasubnet
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .status.conditions[?(@.type=='Ready')].status
      name: READY
      type: string
    - jsonPath: .status.conditions[?(@.type=='Synced')].status
      name: SYNCED
      type: string
    - jsonPath: .metadata.annotations.crossplane\.io/external-name
      name: EXTERNAL-NAME
      type: string
    - jsonPath: .spec.forProvider.subnet
      name: SUBNET
      type: string
    - jsonPath: .status.atProvider.subnetId
      name: ID
      type: integer
    - jsonPath: .metadata.creationTimestamp
      name: AGE
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: |-
          A KeaSubnet is a DHCPv4 subnet on all servers of a provider configuration. It is
          removed from Kea when this resource is deleted, once no reservation and no active lease
          is left in it.
        properties:
          apiVersion:
            description: |-
              APIVersion defines the versioned schema of this representation of an object.
              Servers should convert recognized schemas to the latest internal value, and
              may reject unrecognized values.
              More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#resources
            type: string
          kind:
            description: |-
              Kind is a string value representing the REST resource this object represents.
              Servers may infer this from the endpoint the client submits requests to.
              Cannot be updated.
              In CamelCase.
              More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#types-kinds
            type: string
          metadata:
            type: object
          spec:
            description: A KeaSubnetSpec defines the wanted state of a KeaSubnet.
            properties:
              forProvider:
                description: ForProvider is the wanted subnet.
                properties:
                  bootFileName:
                    description: BootFileName is the file that devices boot (file,
                      RFC 2131), at most 127 bytes.
                    maxLength: 127
                    type: string
                    x-kubernetes-validations:
                    - message: 'bootFileName may not be more than 127 bytes: letters
                        outside ASCII have two to four'
                      rule: size(bytes(self)) <= 127
                    - message: 'bootFileName may not have a control character: write
                        for example pxelinux.0'
                      rule: self.matches('^[^[:cntrl:]]*$')
                  clientClasses:
                    description: ClientClasses limits the subnet to devices in one
                      of these classes.
                    items:
                      maxLength: 128
                      minLength: 1
                      type: string
                    maxItems: 16
                    type: array
                    x-kubernetes-list-type: atomic
                    x-kubernetes-validations:
                    - message: 'the name of a class may have neither a comma nor a
                        control character: name each class in an entry of its own'
                      rule: self.all(c, c.trim().matches('^[^,[:cntrl:]]*$'))
                  evaluateAdditionalClasses:
                    description: |-
                      EvaluateAdditionalClasses are classes that Kea evaluates once it has chosen the
                      subnet for a device.
                    items:
                      maxLength: 128
                      minLength: 1
                      type: string
                    maxItems: 16
                    type: array
                    x-kubernetes-list-type: atomic
                    x-kubernetes-validations:
                    - message: 'the name of a class may have neither a comma nor a
                        control character: name each class in an entry of its own'
                      rule: self.all(c, c.trim().matches('^[^,[:cntrl:]]*$'))
                  haServerName:
                    description: |-
                      HAServerName is the server of a high-availability relationship that serves the
                      subnet. It is needed where a server has several relationships.
                    maxLength: 128
                    type: string
                  matchClientId:
                    description: |-
                      MatchClientID says whether Kea knows a device by its client-id first (true), or by
                      its hardware address alone (false). Kea's default is true.
                    type: boolean
                  maxValidLifetime:
                    description: MaxValidLifetime is the longest lease that a device
                      may ask for.
                    type: string
                    x-kubernetes-validations:
                    - message: 'maxValidLifetime must be between 1s and 4294967294s,
                        in whole seconds and with a unit: write for example 2h'
                      rule: size(self) > 0 && self.matches('^(1?[0-9]{1,6}h)?([0-9]{1,7}m)?([0-9]{1,9}s)?$|^[1-4][0-9]{9}s$')
                        && duration(self) >= duration('1s') && duration(self) <= duration('4294967294s')
                  minValidLifetime:
                    description: MinValidLifetime is the shortest lease that a device
                      may ask for.
                    type: string
                    x-kubernetes-validations:
                    - message: 'minValidLifetime must be between 1s and 4294967294s,
                        in whole seconds and with a unit: write for example 30m'
                      rule: size(self) > 0 && self.matches('^(1?[0-9]{1,6}h)?([0-9]{1,7}m)?([0-9]{1,9}s)?$|^[1-4][0-9]{9}s$')
                        && duration(self) >= duration('1s') && duration(self) <= duration('4294967294s')
                  nextServer:
                    description: |-
                      NextServer is the address of the boot server (siaddr, RFC 2131), for example
                      10.0.0.5.
                    maxLength: 64
                    type: string
                    x-kubernetes-validations:
                    - message: 'nextServer must be an IPv4 address: write for example
                        10.0.0.5'
                      rule: self == '' || (isIP(self) && ip(self).family() == 4)
                  optionData:
                    description: |-
                      OptionData are DHCPv4 options for the devices of the subnet. Options that are not
                      named here stay as Kea has them.
                    items:
                      description: |-
                        OptionData is a DHCPv4 option that the device gets with its address (Kea ARM,
                        "Standard DHCPv4 Options"). An option that is named here is managed as a
                        whole: an attribute that is left out has Kea's default.

                        What csvFormat: false takes is what Kea's OptionDataParser reads: digits, with 0x
                        or not; one or two of them between colons or blanks; or text in quotes.
                      properties:
                        alwaysSend:
                          description: |-
                            AlwaysSend sends the option even to a device that does not ask for it.
                            Kea's default is false.
                          type: boolean
                        clientClasses:
                          description: |-
                            ClientClasses limits the option to a device that is in one of these
                            classes. Kea sends it to every device if the list is empty. A hosts-database
                            keeps them from Kea 3.1 on.
                          items:
                            maxLength: 128
                            minLength: 1
                            type: string
                          maxItems: 16
                          type: array
                          x-kubernetes-list-type: atomic
                        code:
                          description: |-
                            Code of the option, 1 to 254, for example 6. Needed only for an option
                            that Kea has no name for.
                          format: int32
                          maximum: 254
                          minimum: 1
                          type: integer
                        csvFormat:
                          description: |-
                            CSVFormat says whether data holds values (true) or hexadecimal digits
                            (false). Kea's default is true for an option that it has a definition of.
                          type: boolean
                        data:
                          description: |-
                            Data of the option, at most 4096 bytes. Several values are separated by
                            commas, for example "10.0.0.2, 10.0.0.3". If csvFormat is false, it is
                            hexadecimal digits or text in single quotes, of which a hosts-database keeps
                            253 bytes. Write text with a comma so in an option that you have defined in Kea.
                          maxLength: 4096
                          type: string
                          x-kubernetes-validations:
                          - message: 'data may not be more than 4096 bytes: letters
                              outside ASCII have two to four'
                            rule: size(bytes(self)) <= 4096
                          - message: 'data may not have a null character: Kea''s hosts-database
                              would cut it off there'
                            rule: '!self.contains(''\u0000'')'
                        name:
                          description: Name of the option as Kea knows it, for example
                            domain-name-servers.
                          maxLength: 128
                          minLength: 1
                          type: string
                          x-kubernetes-validations:
                          - message: 'an option''s name has no blanks: write for example
                              domain-name-servers'
                            rule: '!self.contains('' '')'
                        neverSend:
                          description: |-
                            NeverSend keeps the option from the device, even if the subnet or a client
                            class sets it. Kea's default is false. Kea sends routers, domain-name-servers
                            and domain-name all the same.
                          type: boolean
                        space:
                          description: Space that the option belongs to. Kea's default
                            is dhcp4.
                          maxLength: 128
                          type: string
                          x-kubernetes-validations:
                          - message: 'space must be a DHCPv4 option space, letters,
                              digits, dashes and underscores: write for example vendor-4491,
                              or leave it out for dhcp4'
                            rule: self == '' || (self != 'dhcp6' && self.matches('^[A-Za-z0-9]([A-Za-z0-9_-]*[A-Za-z0-9])?$'))
                      type: object
                      x-kubernetes-validations:
                      - message: 'an option needs a name or a code: write for example
                          name: domain-name-servers, or code: 6'
                        rule: has(self.name) || has(self.code)
                      - message: 'data must be hexadecimal digits if csvFormat is
                          false: write for example 0a000002, or leave csvFormat out
                          to write values'
                        rule: '!has(self.csvFormat) || self.csvFormat || !has(self.data)
                          || self.data.matches(r''^((0x)?[0-9A-Fa-f]+|[0-9A-Fa-f]{1,2}(:[0-9A-Fa-f]{1,2})+|[0-9A-Fa-f]{1,2}(
                          [0-9A-Fa-f]{1,2})+|(?s:\s*\x27.*\S.*\x27\s*))?$'')'
                    maxItems: 64
                    type: array
                    x-kubernetes-list-type: atomic
                  pools:
                    description: |-
                      Pools of addresses for devices without a reservation, in order of their addresses.
                      An empty list is none. A device whose address is in no pool any more has it until its
                      lease ends, as Kea does not answer its renewals, and gets another one then.
                    items:
                      description: A SubnetPool is a range of addresses that Kea gives
                        to devices without a reservation.
                      properties:
                        clientClasses:
                          description: |-
                            ClientClasses limits the pool to devices in one of these classes. Without them, it
                            is divided between two servers that share the load.
                          items:
                            maxLength: 128
                            minLength: 1
                            type: string
                          maxItems: 16
                          type: array
                          x-kubernetes-list-type: atomic
                          x-kubernetes-validations:
                          - message: 'the name of a class may have neither a comma
                              nor a control character: name each class in an entry
                              of its own'
                            rule: self.all(c, c.trim().matches('^[^,[:cntrl:]]*$'))
                        evaluateAdditionalClasses:
                          description: |-
                            EvaluateAdditionalClasses are classes that Kea evaluates once it has chosen the
                            pool for a device.
                          items:
                            maxLength: 128
                            minLength: 1
                            type: string
                          maxItems: 16
                          type: array
                          x-kubernetes-list-type: atomic
                          x-kubernetes-validations:
                          - message: 'the name of a class may have neither a comma
                              nor a control character: name each class in an entry
                              of its own'
                            rule: self.all(c, c.trim().matches('^[^,[:cntrl:]]*$'))
                        first:
                          description: First address of the pool, for example 10.64.3.100.
                          maxLength: 64
                          type: string
                          x-kubernetes-validations:
                          - message: 'first must be an IPv4 address: write for example
                              10.64.3.100'
                            rule: isIP(self) && ip(self).family() == 4
                        last:
                          description: Last address of the pool, which belongs to
                            it, for example 10.64.3.200.
                          maxLength: 64
                          type: string
                          x-kubernetes-validations:
                          - message: 'last must be an IPv4 address: write for example
                              10.64.3.200'
                            rule: isIP(self) && ip(self).family() == 4
                      required:
                      - first
                      - last
                      type: object
                    maxItems: 32
                    type: array
                    x-kubernetes-list-type: atomic
                    x-kubernetes-validations:
                    - message: 'pools must be in order, each from its first to its
                        last address, and may not overlap: write for example [{first:
                        10.64.3.20, last: 10.64.3.99}, {first: 10.64.3.150, last:
                        10.64.3.200}]'
                      rule: '!self.all(p, isIP(p.first) && ip(p.first).family() ==
                        4 && isIP(p.last) && ip(p.last).family() == 4) || self.all(p,
                        self.filter(q, ((int(q.first.split(''.'')[0]) * 256 + int(q.first.split(''.'')[1]))
                        * 256 + int(q.first.split(''.'')[2])) * 256 + int(q.first.split(''.'')[3])
                        <= ((int(p.last.split(''.'')[0]) * 256 + int(p.last.split(''.'')[1]))
                        * 256 + int(p.last.split(''.'')[2])) * 256 + int(p.last.split(''.'')[3])).size()
                        == self.indexOf(p) + 1)'
                  rebindTimer:
                    description: RebindTimer is when a device asks every server to
                      renew the lease (T2).
                    type: string
                    x-kubernetes-validations:
                    - message: 'rebindTimer must be between 1s and 4294967294s, in
                        whole seconds and with a unit: write for example 50m'
                      rule: size(self) > 0 && self.matches('^(1?[0-9]{1,6}h)?([0-9]{1,7}m)?([0-9]{1,9}s)?$|^[1-4][0-9]{9}s$')
                        && duration(self) >= duration('1s') && duration(self) <= duration('4294967294s')
                  relay:
                    description: |-
                      Relay has in ipAddresses the relays that ask for the devices of the subnet, beside
                      those with an address in it.
                    properties:
                      ipAddresses:
                        description: IPAddresses of relays outside of the subnet,
                          for example 10.0.0.1.
                        items:
                          maxLength: 64
                          type: string
                          x-kubernetes-validations:
                          - message: 'a relay must be an IPv4 address: write for example
                              10.0.0.1'
                            rule: isIP(self) && ip(self).family() == 4
                        maxItems: 16
                        type: array
                        x-kubernetes-list-type: set
                    type: object
                  renewTimer:
                    description: RenewTimer is when a device asks its server to renew
                      the lease (T1).
                    type: string
                    x-kubernetes-validations:
                    - message: 'renewTimer must be between 1s and 4294967294s, in
                        whole seconds and with a unit: write for example 30m'
                      rule: size(self) > 0 && self.matches('^(1?[0-9]{1,6}h)?([0-9]{1,7}m)?([0-9]{1,9}s)?$|^[1-4][0-9]{9}s$')
                        && duration(self) >= duration('1s') && duration(self) <= duration('4294967294s')
                  reservationsGlobal:
                    description: |-
                      ReservationsGlobal says whether Kea looks for global reservations, too. Kea's
                      default is false.
                    type: boolean
                  reservationsInSubnet:
                    description: |-
                      ReservationsInSubnet says whether Kea looks for reservations of the subnet. Kea's
                      default is true, and KeaReservations need it.
                    type: boolean
                  reservationsOutOfPool:
                    description: |-
                      ReservationsOutOfPool says that all reserved addresses are outside of the pools,
                      which saves Kea some work. Kea's default is false.
                    type: boolean
                  serverHostname:
                    description: ServerHostname is the name of the boot server (sname,
                      RFC 2131), at most 63 bytes.
                    maxLength: 63
                    type: string
                    x-kubernetes-validations:
                    - message: 'serverHostname may not be more than 63 bytes: letters
                        outside ASCII have two to four'
                      rule: size(bytes(self)) <= 63
                    - message: 'serverHostname may not have a control character: write
                        for example boot.example.com'
                      rule: self.matches('^[^[:cntrl:]]*$')
                  sharedNetworkName:
                    description: |-
                      SharedNetworkName is the shared network of Kea that the subnet is in. Each server
                      must have it.
                    maxLength: 128
                    type: string
                  subnet:
                    description: |-
                      Subnet is the IPv4 prefix of the network, for example 10.64.3.0/24. It can be
                      changed to one that contains it.
                    maxLength: 64
                    type: string
                    x-kubernetes-validations:
                    - message: 'subnet must be an IPv4 prefix: write it as address/length,
                        for example 10.64.3.0/24'
                      rule: isCIDR(self) && cidr(self).ip().family() == 4
                    - message: 'subnet has host bits set: write the network address,
                        for example 10.64.3.0/24 and not 10.64.3.5/24'
                      rule: '!isCIDR(self) || cidr(self).ip().family() != 4 || string(cidr(self).masked())
                        == self'
                    - message: 'subnet can be changed only to a prefix that contains
                        the former one: for another network, create another KeaSubnet'
                      rule: self == oldSelf || !isCIDR(self) || !isCIDR(oldSelf) ||
                        cidr(self).containsCIDR(oldSelf)
                  subnetId:
                    description: |-
                      SubnetID is Kea's subnet-id, the same on all servers. If it is left out, that is the
                      one that Kea has given the subnet already, or one that follows from the prefix.
                      Immutable once it is set.
                    format: int64
                    maximum: 4294967294
                    minimum: 1
                    type: integer
                  validLifetime:
                    description: ValidLifetime is how long a lease is valid, for example
                      1h. Kea's default is 2h.
                    type: string
                    x-kubernetes-validations:
                    - message: 'validLifetime must be between 1s and 4294967294s,
                        in whole seconds and with a unit: write for example 1h'
                      rule: size(self) > 0 && self.matches('^(1?[0-9]{1,6}h)?([0-9]{1,7}m)?([0-9]{1,9}s)?$|^[1-4][0-9]{9}s$')
                        && duration(self) >= duration('1s') && duration(self) <= duration('4294967294s')
                required:
                - subnet
                type: object
                x-kubernetes-validations:
                - message: 'subnetId is immutable: delete this KeaSubnet and create
                    one with the other id'
                  rule: '!has(oldSelf.subnetId) || (has(self.subnetId) && self.subnetId
                    == oldSelf.subnetId)'
                - message: 'pools must be inside subnet, without its network and broadcast
                    address: write for example first: 10.64.3.1 and last: 10.64.3.254
                    in 10.64.3.0/24'
                  rule: '!has(self.pools) || !isCIDR(self.subnet) || cidr(self.subnet).ip().family()
                    != 4 || self.pools.all(p, !(isIP(p.first) && ip(p.first).family()
                    == 4 && isIP(p.last) && ip(p.last).family() == 4) || (cidr(self.subnet).containsIP(p.first)
                    && cidr(self.subnet).containsIP(p.last) && (cidr(self.subnet).prefixLength()
                    > 30 || (p.first != string(cidr(self.subnet).masked().ip()) &&
                    (((int(p.last.split(''.'')[0]) * 256 + int(p.last.split(''.'')[1]))
                    * 256 + int(p.last.split(''.'')[2])) * 256 + int(p.last.split(''.'')[3])
                    + 1) % [4294967296, 2147483648, 1073741824, 536870912, 268435456,
                    134217728, 67108864, 33554432, 16777216, 8388608, 4194304, 2097152,
                    1048576, 524288, 262144, 131072, 65536, 32768, 16384, 8192, 4096,
                    2048, 1024, 512, 256, 128, 64, 32, 16, 8, 4][cidr(self.subnet).prefixLength()]
                    != 0))))'
                - message: 'validLifetime must be between minValidLifetime and maxValidLifetime:
                    write for example 1h, 30m and 2h'
                  rule: '[?self.?minValidLifetime, ?self.?validLifetime, ?self.?maxValidLifetime].filter(d,
                    size(d) > 0 && d.matches(''^(1?[0-9]{1,6}h)?([0-9]{1,7}m)?([0-9]{1,9}s)?$|^[1-4][0-9]{9}s$'')).map(d,
                    duration(d)).isSorted()'
                - message: 'renewTimer may not be longer than rebindTimer, nor that
                    than validLifetime, as Kea would ignore it: write for example
                    30m, 50m and 1h'
                  rule: '[?self.?renewTimer, ?self.?rebindTimer, ?self.?validLifetime].filter(d,
                    size(d) > 0 && d.matches(''^(1?[0-9]{1,6}h)?([0-9]{1,7}m)?([0-9]{1,9}s)?$|^[1-4][0-9]{9}s$'')).map(d,
                    duration(d)).isSorted()'
              managementPolicies:
                default:
                - '*'
                description: |-
                  THIS IS A BETA FIELD. It is on by default but can be opted out
                  through a Crossplane feature flag.
                  ManagementPolicies specify the array of actions Crossplane is allowed to
                  take on the managed and external resources.
                  See the design doc for more information: https://github.com/crossplane/crossplane/blob/499895a25d1a1a0ba1604944ef98ac7a1a71f197/design/design-doc-observe-only-resources.md?plain=1#L223
                  and this one: https://github.com/crossplane/crossplane/blob/444267e84783136daa93568b364a5f01228cacbe/design/one-pager-ignore-changes.md
                items:
                  description: |-
                    A ManagementAction represents an action that the Crossplane controllers
                    can take on an external resource.
                  enum:
                  - Observe
                  - Create
                  - Update
                  - Delete
                  - LateInitialize
                  - '*'
                  type: string
                type: array
              providerConfigRef:
                default:
                  kind: ClusterProviderConfig
                  name: default
                description: |-
                  ProviderConfigReference specifies how the provider that will be used to
                  create, observe, update, and delete this managed resource should be
                  configured.
                properties:
                  kind:
                    description: Kind of the referenced object.
                    type: string
                  name:
                    description: Name of the referenced object.
                    type: string
                required:
                - kind
                - name
                type: object
              writeConnectionSecretToRef:
                description: |-
                  WriteConnectionSecretToReference specifies the namespace and name of a
                  Secret to which any connection details for this managed resource should
                  be written. Connection details frequently include the endpoint, username,
                  and password required to connect to the managed resource.
                properties:
                  name:
                    description: Name of the secret.
                    type: string
                required:
                - name
                type: object
            required:
            - forProvider
            type: object
          status:
            default:
              observedGeneration: -1
            description: |-
              A KeaSubnetStatus is the observed state of a KeaSubnet. Its observedGeneration is -1
              until the provider has seen the resource, so that Flux and Helm wait for that.
            properties:
              atProvider:
                description: |-
                  AtProvider is the subnet as Kea last returned it. It stays while Kea cannot be
                  reached.
                properties:
                  bootFileName:
                    description: BootFileName is the file that devices boot.
                    type: string
                  clientClasses:
                    description: ClientClasses that the subnet is limited to.
                    items:
                      type: string
                    type: array
                    x-kubernetes-list-type: atomic
                  evaluateAdditionalClasses:
                    description: |-
                      EvaluateAdditionalClasses are classes that Kea evaluates once it has chosen the
                      subnet for a device.
                    items:
                      type: string
                    type: array
                    x-kubernetes-list-type: atomic
                  haServerName:
                    description: HAServerName is the server of a high-availability
                      relationship that serves the subnet.
                    type: string
                  inheritedFields:
                    description: |-
                      InheritedFields lists the settings that the subnet inherits from its shared network or
                      from Kea's global configuration, by their names in Kea, for example valid-lifetime.
                    items:
                      type: string
                    type: array
                    x-kubernetes-list-type: atomic
                  matchClientId:
                    description: MatchClientID says whether Kea knows a device by
                      its client-id first.
                    type: boolean
                  maxValidLifetime:
                    description: MaxValidLifetime is the longest lease that a device
                      may ask for.
                    type: string
                  minValidLifetime:
                    description: MinValidLifetime is the shortest lease that a device
                      may ask for.
                    type: string
                  nextServer:
                    description: NextServer is the address of the boot server.
                    type: string
                  optionData:
                    description: OptionData are the DHCPv4 options of the subnet.
                    items:
                      description: OptionObservation is a DHCPv4 option of a reservation,
                        as Kea returns it.
                      properties:
                        alwaysSend:
                          description: AlwaysSend is true if Kea sends the option
                            even when the device does not request it.
                          type: boolean
                        clientClasses:
                          description: ClientClasses restricts the option to devices
                            in these client classes.
                          items:
                            type: string
                          type: array
                          x-kubernetes-list-type: atomic
                        code:
                          description: Code is the numeric option code.
                          format: int32
                          type: integer
                        csvFormat:
                          description: |-
                            CSVFormat is true if data contains comma-separated values, and false if it contains
                            hexadecimal digits.
                          type: boolean
                        data:
                          description: |-
                            Data is the option value: comma-separated values if csvFormat is true, otherwise hexadecimal
                            digits. Kea never returns the data of an option whose definition has the type "empty", such
                            as vendor-encapsulated-options (43).
                          type: string
                        name:
                          description: Name is the option name. Empty if Kea has no
                            definition for the option.
                          type: string
                        neverSend:
                          description: NeverSend is true if Kea never sends the option
                            to the device.
                          type: boolean
                        space:
                          description: Space is the option space, for example dhcp4.
                          type: string
                      type: object
                    type: array
                    x-kubernetes-list-type: atomic
                  overlappingSubnets:
                    description: |-
                      OverlappingSubnets lists the other subnets in Kea that contain this subnet or lie
                      inside it. The provider accepts these overlaps when it restores the subnet.
                    items:
                      type: string
                    type: array
                    x-kubernetes-list-type: atomic
                  pools:
                    description: 'Pools as Kea has them: one that is divided between
                      two servers is there twice.'
                    items:
                      description: A SubnetPoolObservation is a pool of a subnet,
                        as Kea returns it.
                      properties:
                        clientClasses:
                          description: ClientClasses that the pool is limited to.
                          items:
                            type: string
                          type: array
                          x-kubernetes-list-type: atomic
                        evaluateAdditionalClasses:
                          description: |-
                            EvaluateAdditionalClasses are classes that Kea evaluates once it has chosen the
                            pool for a device.
                          items:
                            type: string
                          type: array
                          x-kubernetes-list-type: atomic
                        first:
                          description: First address of the pool.
                          type: string
                        last:
                          description: Last address of the pool, which belongs to
                            it.
                          type: string
                        optionData:
                          description: OptionData are the DHCPv4 options of the pool.
                          items:
                            description: OptionObservation is a DHCPv4 option of a
                              reservation, as Kea returns it.
                            properties:
                              alwaysSend:
                                description: AlwaysSend is true if Kea sends the option
                                  even when the device does not request it.
                                type: boolean
                              clientClasses:
                                description: ClientClasses restricts the option to
                                  devices in these client classes.
                                items:
                                  type: string
                                type: array
                                x-kubernetes-list-type: atomic
                              code:
                                description: Code is the numeric option code.
                                format: int32
                                type: integer
                              csvFormat:
                                description: |-
                                  CSVFormat is true if data contains comma-separated values, and false if it contains
                                  hexadecimal digits.
                                type: boolean
                              data:
                                description: |-
                                  Data is the option value: comma-separated values if csvFormat is true, otherwise hexadecimal
                                  digits. Kea never returns the data of an option whose definition has the type "empty", such
                                  as vendor-encapsulated-options (43).
                                type: string
                              name:
                                description: Name is the option name. Empty if Kea
                                  has no definition for the option.
                                type: string
                              neverSend:
                                description: NeverSend is true if Kea never sends
                                  the option to the device.
                                type: boolean
                              space:
                                description: Space is the option space, for example
                                  dhcp4.
                                type: string
                            type: object
                          type: array
                          x-kubernetes-list-type: atomic
                      type: object
                    type: array
                    x-kubernetes-list-type: atomic
                  rebindTimer:
                    description: RebindTimer is when a device asks every server to
                      renew the lease (T2).
                    type: string
                  relay:
                    description: Relay has the relays that ask for the devices of
                      the subnet.
                    properties:
                      ipAddresses:
                        description: IPAddresses of the relays.
                        items:
                          type: string
                        type: array
                        x-kubernetes-list-type: atomic
                    type: object
                  renewTimer:
                    description: RenewTimer is when a device asks its server to renew
                      the lease (T1).
                    type: string
                  reservationsGlobal:
                    description: ReservationsGlobal says whether Kea looks for global
                      reservations, too.
                    type: boolean
                  reservationsInSubnet:
                    description: ReservationsInSubnet says whether Kea looks for reservations
                      of the subnet.
                    type: boolean
                  reservationsOutOfPool:
                    description: ReservationsOutOfPool says that all reserved addresses
                      are outside of the pools.
                    type: boolean
                  serverHostname:
                    description: ServerHostname is the name of the boot server.
                    type: string
                  servers:
                    description: Servers are the subnet's states on each Kea server.
                    items:
                      description: A SubnetServerObservation is the subnet as one
                        Kea server has it.
                      properties:
                        message:
                          description: Message says why state is not Served.
                          type: string
                        name:
                          description: Name of the server in the provider configuration.
                          type: string
                        state:
                          description: State of the subnet on this server.
                          enum:
                          - Served
                          - OutOfDate
                          - Absent
                          - Unknown
                          type: string
                      required:
                      - name
                      - state
                      type: object
                    type: array
                    x-kubernetes-list-map-keys:
                    - name
                    x-kubernetes-list-type: map
                  sharedNetworkName:
                    description: SharedNetworkName is the shared network that the
                      subnet is in.
                    type: string
                  subnet:
                    description: Subnet is the prefix.
                    type: string
                  subnetId:
                    description: SubnetID is Kea's subnet-id.
                    format: int64
                    type: integer
                  validLifetime:
                    description: ValidLifetime of a lease.
                    type: string
                type: object
              conditions:
                description: Conditions of the resource.
                items:
                  description: A Condition that may apply to a resource.
                  properties:
                    lastTransitionTime:
                      description: |-
                        LastTransitionTime is the last time this condition transitioned from one
                        status to another.
                      format: date-time
                      type: string
                    message:
                      description: |-
                        A Message containing details about this condition's last transition from
                        one status to another, if any.
                      type: string
                    observedGeneration:
                      description: |-
                        ObservedGeneration represents the .metadata.generation that the condition was set based upon.
                        For instance, if .metadata.generation is currently 12, but the .status.conditions[x].observedGeneration is 9, the condition is out of date
                        with respect to the current state of the instance.
                      format: int64
                      type: integer
                    reason:
                      description: A Reason for this condition's last transition from
                        one status to another.
                      type: string
                    status:
                      description: Status of this condition; is it currently True,
                        False, or Unknown?
                      type: string
                    type:
                      description: |-
                        Type of this condition. At most one of each condition type may apply to
                        a resource at any point in time.
                      type: string
                  required:
                  - lastTransitionTime
                  - reason
                  - status
                  - type
                  type: object
                type: array
                x-kubernetes-list-map-keys:
                - type
                x-kubernetes-list-type: map
              lastHandledReconcileAt:
                description: |-
                  LastHandledReconcileAt holds the value of the most recent
                  reconcile-requested-at annotation token that the controller has
                  processed. Users can compare this to the annotation to determine
                  whether a reconcile request has been handled.
                type: string
              observedGeneration:
                description: |-
                  ObservedGeneration is the latest metadata.generation
                  which resulted in either a ready state, or stalled due to error
                  it can not recover from without human intervention.
                format: int64
                type: integer
            type: object
        required:
        - spec
        type: object
        x-kubernetes-validations:
        - message: 'providerConfigRef is immutable once Kea has the subnet, which
            would stay there: delete this KeaSubnet and create one with the other
            configuration'
          rule: self.spec.providerConfigRef == oldSelf.spec.providerConfigRef || !has(oldSelf.status)
            || !has(oldSelf.status.atProvider) || !has(oldSelf.status.atProvider.subnetId)
    selectableFields:
    - jsonPath: .spec.providerConfigRef.kind
    - jsonPath: .spec.providerConfigRef.name
    served: true
    storage: true
    subresources:
      status: {}
