---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  name: clusterproviderconfigs.kea.crossplane.io
spec:
  group: kea.crossplane.io
  names:
    categories:
    - crossplane
    - provider
    - kea
    kind: ClusterProviderConfig
    listKind: ClusterProviderConfigList
    plural: clusterproviderconfigs
    shortNames:
    - keacpc
    singular: clusterproviderconfig
  scope: Cluster
  versions:
  - additionalPrinterColumns:
    - jsonPath: .status.conditions[?(@.type=='Ready')].status
      name: READY
      type: string
    - jsonPath: .status.serving
      name: SERVING
      type: string
    - jsonPath: .status.users
      name: USERS
      type: integer
    - jsonPath: .status.servers[*].version
      name: VERSION
      type: string
    - jsonPath: .status.dhcp6.serving
      name: DHCP6
      priority: 1
      type: string
    - jsonPath: .status.conditions[0].reason
      name: REASON
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: AGE
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: A ClusterProviderConfig configures the Kea servers for the managed
          resources in all namespaces.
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
            description: |-
              A ClusterProviderConfigSpec lists the Kea servers, the settings for connecting to them, and the
              namespaces that may use them.
            properties:
              access:
                description: |-
                  Access lists which namespaces may use which subnets. A KeaReservation or KeaReservation6 is
                  allowed if one entry matches both its namespace and its subnet. A KeaSubnet or KeaSubnet6 also
                  requires manageSubnets in that entry. If the list is empty or omitted, every namespace may use and
                  manage every subnet, with adopt: Any.
                items:
                  description: An Access entry grants a set of namespaces the use
                    of a set of subnets.
                  properties:
                    adopt:
                      default: Unmarked
                      description: |-
                        Adopt controls which existing reservations and subnets the namespaces may take over.
                        Never allows none. Unmarked allows those that belong to no resource. Any also allows
                        those of other resources, if the annotation kea.crossplane.io/adopt is set. With Any, a
                        NetworkNamespace also takes over the subnet of a deleted KeaSubnet in another namespace.
                      enum:
                      - Never
                      - Unmarked
                      - Any
                      type: string
                    identifiers:
                      description: |-
                        Identifiers lists the identifier types that reservations in the selected namespaces may use even
                        if an entry for other namespaces also covers the subnet or a part of its shared network. A
                        circuit-id or flex-id can match many clients, which then get the reservation's address and boot file.
                      items:
                        enum:
                        - circuit-id
                        - flex-id
                        type: string
                      maxItems: 2
                      type: array
                      x-kubernetes-list-type: atomic
                    interfaces:
                      description: |-
                        Interfaces lists network interfaces of the Kea servers that KeaSubnets in the selected
                        namespaces may use. A KeaSubnet that uses an interface receives all clients attached to it.
                      items:
                        maxLength: 128
                        minLength: 1
                        type: string
                      maxItems: 64
                      type: array
                      x-kubernetes-list-type: atomic
                    manageSubnets:
                      description: |-
                        ManageSubnets allows the namespaces to create, change and delete the subnets with
                        KeaSubnets and KeaSubnet6s. Without it, they may only reserve addresses.
                      type: boolean
                    namespaces:
                      description: |-
                        Namespaces selects the namespaces that this entry applies to, by their labels. If
                        omitted, the entry applies to all namespaces.
                      properties:
                        matchExpressions:
                          description: MatchExpressions are further requirements on
                            the labels of a namespace.
                          items:
                            description: A NamespaceExpression is a requirement on
                              one label of a namespace.
                            properties:
                              key:
                                description: Key is the label key.
                                maxLength: 317
                                minLength: 1
                                type: string
                              operator:
                                description: |-
                                  Operator is the test to apply. In and NotIn compare the label's value with values.
                                  Exists and DoesNotExist test whether the label is present.
                                enum:
                                - In
                                - NotIn
                                - Exists
                                - DoesNotExist
                                type: string
                              values:
                                description: Values lists the label values for the
                                  operators In and NotIn.
                                items:
                                  type: string
                                maxItems: 64
                                type: array
                                x-kubernetes-list-type: atomic
                            required:
                            - key
                            - operator
                            type: object
                            x-kubernetes-validations:
                            - message: 'operator In or NotIn needs values, and Exists
                                or DoesNotExist takes none: write for example {key:
                                team, operator: In, values: [web]}'
                              rule: 'self.operator in [''In'', ''NotIn''] ? has(self.values)
                                && size(self.values) > 0 : !has(self.values) || size(self.values)
                                == 0'
                          maxItems: 32
                          type: array
                          x-kubernetes-list-type: atomic
                        matchLabels:
                          additionalProperties:
                            type: string
                          description: MatchLabels are labels that a namespace must
                            have.
                          maxProperties: 32
                          type: object
                      type: object
                    relays:
                      description: |-
                        Relays lists relay agent addresses that KeaSubnets in the selected namespaces may use even if
                        the address belongs to a subnet outside this entry. A KeaSubnet that uses such a relay
                        receives its clients.
                      items:
                        maxLength: 45
                        type: string
                        x-kubernetes-validations:
                        - message: 'a relay must be an IPv4 or IPv6 address: write
                            for example 10.0.0.1 or 2001:db8::1'
                          rule: isIP(self)
                      maxItems: 64
                      type: array
                      x-kubernetes-list-type: atomic
                    sharedNetworks:
                      description: |-
                        SharedNetworks lists shared networks that KeaSubnets in the selected namespaces may join even
                        if the network contains subnets outside this entry. Clients of a shared network can get an
                        address from any of its subnets.
                      items:
                        maxLength: 128
                        minLength: 1
                        type: string
                      maxItems: 64
                      type: array
                      x-kubernetes-list-type: atomic
                    subnets:
                      description: |-
                        Subnets lists IPv4 and IPv6 prefixes, for example 10.64.0.0/16 and 2001:db8:64::/48. The
                        namespaces may use every Kea subnet inside one of these prefixes. An IPv4 prefix grants no
                        IPv6 subnet. If omitted, the namespaces may use all subnets of both IP versions.
                      items:
                        maxLength: 43
                        type: string
                        x-kubernetes-validations:
                        - message: 'a subnet must be an IPv4 or IPv6 prefix: write
                            it as address/length, for example 10.64.0.0/16 or 2001:db8:64::/48'
                          rule: isCIDR(self)
                        - message: 'a subnet has host bits set: write the network
                            address, for example 10.64.0.0/16 and not 10.64.0.5/16'
                          rule: '!isCIDR(self) || string(cidr(self).masked()) in [string(cidr(self))]'
                      maxItems: 64
                      minItems: 1
                      type: array
                      x-kubernetes-list-type: atomic
                  type: object
                maxItems: 64
                type: array
                x-kubernetes-list-type: atomic
              credentials:
                default:
                  source: None
                description: |-
                  Credentials for Kea's basic authentication. They apply to servers that have no credentials of
                  their own.
                properties:
                  secretRef:
                    description: |-
                      SecretRef refers to a Secret with the keys username and password. The password may be empty.
                      One trailing newline in a value is ignored, so you can create the Secret from Kea's user-file
                      and password-file.
                    properties:
                      name:
                        description: Name of the Secret.
                        maxLength: 253
                        minLength: 1
                        type: string
                      namespace:
                        description: |-
                          Namespace of the Secret. Required in a ClusterProviderConfig. In a ProviderConfig, it
                          defaults to the ProviderConfig's namespace, and no other namespace is allowed.
                        maxLength: 63
                        type: string
                    required:
                    - name
                    type: object
                  source:
                    default: None
                    description: |-
                      Source of the credentials: None, Secret or Environment. Environment uses the username,
                      password and certificates from the provider's KEA_* environment variables. Environment is
                      allowed only in a ClusterProviderConfig, and only for the servers that those variables list.
                    enum:
                    - None
                    - Secret
                    - Environment
                    type: string
                required:
                - source
                type: object
                x-kubernetes-map-type: atomic
                x-kubernetes-validations:
                - message: 'source: Secret requires secretRef: reference the Secret
                    that contains the username and password, or set source to None'
                  rule: self.source != 'Secret' || has(self.secretRef)
                - message: 'source: None does not allow secretRef: set source to Secret,
                    or remove secretRef'
                  rule: self.source != 'None' || !has(self.secretRef)
                - message: 'source: Environment does not allow secretRef: set source
                    to Secret, or remove secretRef'
                  rule: self.source != 'Environment' || !has(self.secretRef)
              dhcp6:
                description: |-
                  DHCP6 lists the kea-dhcp6 servers, which KeaReservation6s and KeaSubnet6s use. All other settings
                  except hosts and subnetTemplate also apply to these servers. If omitted, the provider does not connect to kea-dhcp6.
                properties:
                  hosts:
                    default:
                      persist: Never
                      shared: false
                      storage: Auto
                    description: |-
                      Hosts configures where the kea-dhcp6 servers store host reservations. Nothing is inherited
                      from spec.hosts.
                    properties:
                      persist:
                        default: Never
                        description: |-
                          Persist selects how reservations in memory survive a restart of kea-dhcp6: Never or
                          ConfigWrite. The values have the same meaning as in spec.hosts.persist.
                        enum:
                        - Never
                        - ConfigWrite
                        type: string
                      shared:
                        default: false
                        description: |-
                          Shared declares that all kea-dhcp6 servers use the same hosts-database. The provider then
                          writes each reservation only once.
                        type: boolean
                      storage:
                        default: Auto
                        description: |-
                          Storage selects where each kea-dhcp6 server stores host reservations: Auto, Memory or
                          Database. The values have the same meaning as in spec.hosts.storage.
                        enum:
                        - Auto
                        - Memory
                        - Database
                        type: string
                    type: object
                    x-kubernetes-validations:
                    - message: 'shared requires a hosts-database: set storage to Database
                        or Auto, or shared to false'
                      rule: '!self.shared || self.storage != ''Memory'''
                  servers:
                    description: |-
                      Servers lists a single kea-dhcp6 server, or all members of one HA group including the backup
                      servers. A server may have the same name as a server in spec.servers.
                    items:
                      description: A Server is the control socket of one kea-dhcp4
                        or kea-dhcp6 process.
                      properties:
                        credentials:
                          description: |-
                            Credentials for this server. They override spec.credentials. With source: None, the provider
                            sends no credentials to this server.
                          properties:
                            secretRef:
                              description: |-
                                SecretRef refers to a Secret with the keys username and password. The password may be empty.
                                One trailing newline in a value is ignored, so you can create the Secret from Kea's user-file
                                and password-file.
                              properties:
                                name:
                                  description: Name of the Secret.
                                  maxLength: 253
                                  minLength: 1
                                  type: string
                                namespace:
                                  description: |-
                                    Namespace of the Secret. Required in a ClusterProviderConfig. In a ProviderConfig, it
                                    defaults to the ProviderConfig's namespace, and no other namespace is allowed.
                                  maxLength: 63
                                  type: string
                              required:
                              - name
                              type: object
                            source:
                              default: None
                              description: |-
                                Source of the credentials: None, Secret or Environment. Environment uses the username,
                                password and certificates from the provider's KEA_* environment variables. Environment is
                                allowed only in a ClusterProviderConfig, and only for the servers that those variables list.
                              enum:
                              - None
                              - Secret
                              - Environment
                              type: string
                          required:
                          - source
                          type: object
                          x-kubernetes-map-type: atomic
                          x-kubernetes-validations:
                          - message: 'source: Secret requires secretRef: reference
                              the Secret that contains the username and password,
                              or set source to None'
                            rule: self.source != 'Secret' || has(self.secretRef)
                          - message: 'source: None does not allow secretRef: set source
                              to Secret, or remove secretRef'
                            rule: self.source != 'None' || !has(self.secretRef)
                          - message: 'source: Environment does not allow secretRef:
                              set source to Secret, or remove secretRef'
                            rule: self.source != 'Environment' || !has(self.secretRef)
                        name:
                          description: Name identifies the server in conditions and
                            metrics, for example kea1.
                          maxLength: 63
                          type: string
                          x-kubernetes-validations:
                          - message: a server name must consist of lowercase letters,
                              digits, dots and dashes, for example kea1
                            rule: self.matches('^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
                        tls:
                          description: TLS settings for this server. They replace
                            spec.tls completely.
                          properties:
                            caSecretRef:
                              description: |-
                                CASecretRef refers to the Secret key that contains the PEM-encoded CA certificates for
                                verifying the servers. The default is the system's trust store.
                              properties:
                                key:
                                  default: ca.crt
                                  description: Key in the Secret's data.
                                  maxLength: 253
                                  type: string
                                name:
                                  description: Name of the Secret.
                                  maxLength: 253
                                  minLength: 1
                                  type: string
                                namespace:
                                  description: |-
                                    Namespace of the Secret. Required in a ClusterProviderConfig. In a ProviderConfig, it
                                    defaults to the ProviderConfig's namespace, and no other namespace is allowed.
                                  maxLength: 63
                                  type: string
                              required:
                              - name
                              type: object
                            clientCertificateSecretRef:
                              description: |-
                                ClientCertificateSecretRef refers to a Secret of type kubernetes.io/tls with the client
                                certificate that the provider presents to Kea. It can be combined with credentials.
                              properties:
                                name:
                                  description: Name of the Secret.
                                  maxLength: 253
                                  minLength: 1
                                  type: string
                                namespace:
                                  description: |-
                                    Namespace of the Secret. Required in a ClusterProviderConfig. In a ProviderConfig, it
                                    defaults to the ProviderConfig's namespace, and no other namespace is allowed.
                                  maxLength: 63
                                  type: string
                              required:
                              - name
                              type: object
                            insecureSkipVerify:
                              description: |-
                                InsecureSkipVerify accepts any server certificate. Use it only for tests, because anyone on
                                the network path can then read the credentials.
                              type: boolean
                            serverName:
                              description: |-
                                ServerName is the name that the servers' certificates must contain. The default is the host
                                in the URL.
                              maxLength: 253
                              type: string
                          type: object
                        url:
                          description: |-
                            URL of the server's HTTP control socket, for example https://kea1.example.com:8000. Do not
                            use the port of an HA listener, which rejects reservation commands.
                          maxLength: 512
                          type: string
                          x-kubernetes-validations:
                          - message: url must be an http:// or https:// URL with a
                              host, a numeric port if any, and no spaces, for example
                              https://kea1.example.com:8000
                            rule: isURL(self) && url(self).getScheme() in ['http',
                              'https'] && url(self).getHostname() != ''
                          - message: 'url must not contain credentials: put the username
                              and password in a Secret and reference it in credentials.secretRef'
                            rule: '!self.contains(''@'')'
                      required:
                      - name
                      - url
                      type: object
                    maxItems: 8
                    minItems: 1
                    type: array
                    x-kubernetes-list-map-keys:
                    - name
                    x-kubernetes-list-type: map
                    x-kubernetes-validations:
                    - message: 'at least one server is required, for example servers:
                        [{name: kea1, url: ''https://kea1.example.com:8006''}]'
                      rule: size(self) > 0
                    - message: server names must be unique, for example kea1 and kea2
                      rule: self.all(s, self.exists_one(t, t.name == s.name))
                    - message: 'server urls must be unique: list each server once'
                      rule: self.all(s, self.exists_one(t, t.url == s.url))
                  subnetTemplate:
                    description: |-
                      SubnetTemplate makes the provider create a KeaSubnet6 for status.ipv6Prefix of each VitiStack
                      NetworkNamespace whose subnets it manages. Set {} for the defaults. Changing the template does not
                      affect existing KeaSubnet6s.
                    properties:
                      optionData:
                        description: OptionData lists DHCPv6 options for the subnet,
                          for example dns-servers.
                        items:
                          description: |-
                            OptionData6 is a DHCPv6 option that Kea sends to a client. See "Standard DHCPv6 Options" in the
                            Kea manual. Each listed option is managed as a whole: omitted attributes are reset to Kea's
                            defaults.
                          properties:
                            alwaysSend:
                              description: |-
                                AlwaysSend makes Kea send the option even if the client does not request it. Kea's default
                                is false.
                              type: boolean
                            clientClasses:
                              description: |-
                                ClientClasses restricts the option to clients in at least one of these classes. If the list
                                is empty, all clients get the option. Kea ignores the list for a sub-option outside the spaces
                                vendor-N. A hosts database stores the list only with Kea 3.1 or later.
                              items:
                                maxLength: 128
                                minLength: 1
                                type: string
                              maxItems: 16
                              type: array
                              x-kubernetes-list-type: atomic
                            code:
                              description: |-
                                Code is the option code, from 1 to 65535. It is required only for an option that has no name
                                in Kea.
                              format: int32
                              maximum: 65535
                              minimum: 1
                              type: integer
                            csvFormat:
                              description: |-
                                CSVFormat selects the format of data: comma-separated values (true) or hexadecimal digits
                                (false). Kea's default is true for options that have a definition.
                              type: boolean
                            data:
                              description: |-
                                Data is the option's value as a string of at most 4096 bytes. Quote numbers and booleans, as
                                in "9000" and "true". Separate multiple values with commas, as in "2001:db8::2, 2001:db8::3".
                                If csvFormat is false, use hexadecimal digits or text in single quotes.
                              maxLength: 4096
                              x-kubernetes-int-or-string: true
                            name:
                              description: Name is the option's name in Kea, for example
                                dns-servers.
                              maxLength: 128
                              minLength: 1
                              type: string
                              x-kubernetes-validations:
                              - message: 'an option name must not contain spaces:
                                  use Kea''s name, such as dns-servers'
                                rule: '!self.contains('' '')'
                            neverSend:
                              description: |-
                                NeverSend makes Kea withhold the option, even if it is set elsewhere, such as in the subnet
                                or a client class. Kea ignores this for a sub-option outside the spaces vendor-N, where N is an
                                enterprise number. Kea's default is false.
                              type: boolean
                            space:
                              description: Space is the option space. Kea's default
                                is dhcp6.
                              maxLength: 128
                              type: string
                              x-kubernetes-validations:
                              - message: 'space must be a DHCPv6 option space made
                                  of letters, digits, hyphens and underscores, such
                                  as vendor-4491: omit it to use dhcp6'
                                rule: self == '' || (self != 'dhcp4' && self.matches('^[A-Za-z0-9]([A-Za-z0-9_-]*[A-Za-z0-9])?$'))
                          type: object
                          x-kubernetes-validations:
                          - message: 'an option needs a name or a code, such as name:
                              dns-servers or code: 23'
                            rule: has(self.name) || has(self.code)
                          - fieldPath: .data
                            message: 'data must be a string: put a number in quotes,
                              as in data: "9000"'
                            rule: '[?self.?data].all(d, type(d) == string)'
                          - fieldPath: .data
                            message: 'data must not exceed 4096 bytes: shorten it
                              (a non-ASCII character takes 2 to 4 bytes)'
                            rule: '[?self.?data].all(d, type(d) != string || size(bytes(d))
                              <= 4096)'
                          - fieldPath: .data
                            message: 'data must not contain a null character, at which
                              Kea''s hosts database would truncate it: remove the
                              character'
                            rule: '[?self.?data].all(d, type(d) != string || !d.contains(''\u0000''))'
                          - fieldPath: .data
                            message: 'with csvFormat: false, data must be hexadecimal
                              digits such as 0a000002, or text in single quotes: omit
                              csvFormat to use comma-separated values'
                            rule: '!has(self.csvFormat) || self.csvFormat || [?self.?data].all(d,
                              type(d) != string || d.matches(r''^((0x)?[0-9A-Fa-f]+|[0-9A-Fa-f]{1,2}(:[0-9A-Fa-f]{1,2})+|[0-9A-Fa-f]{1,2}(
                              [0-9A-Fa-f]{1,2})+|(?s:\s*\x27.*\S.*\x27\s*))?$''))'
                        maxItems: 64
                        type: array
                        x-kubernetes-list-type: atomic
                      pool:
                        description: |-
                          Pool of addresses for devices without a reservation. The default is {first: 4096, last: 65535},
                          which is ::1000 to ::ffff in each network.
                        properties:
                          first:
                            description: |-
                              First is the offset of the pool's first address from the start of the network, or from its
                              end if negative. In 10.64.3.0/24, 4 is 10.64.3.4.
                            format: int32
                            type: integer
                          last:
                            description: |-
                              Last is the offset of the pool's last address (inclusive) from the start of the network, or
                              from its end if negative. In 10.64.3.0/24, -2 is 10.64.3.254.
                            format: int32
                            type: integer
                        required:
                        - first
                        - last
                        type: object
                        x-kubernetes-map-type: atomic
                      preferredLifetime:
                        description: |-
                          PreferredLifetime is the time during which a client uses an address for new connections, for
                          example 45m. Kea's default is 62.5% of validLifetime.
                        maxLength: 32
                        x-kubernetes-int-or-string: true
                        x-kubernetes-validations:
                        - message: 'preferredLifetime must be from 1s to 4294967295s,
                            in whole hours (h), minutes (m) or seconds (s): for example,
                            write 4000s instead of 4000, and 24h instead of 1d'
                          rule: type(self) == string && size(self) > 0 && self.matches('^(1?[0-9]{1,6}h)?([0-9]{1,7}m)?([0-9]{1,9}s)?$|^[1-4][0-9]{9}s$')
                            && duration(self) >= duration('1s') && duration(self)
                            <= duration('4294967295s')
                      validLifetime:
                        description: |-
                          ValidLifetime is the duration of a lease, with a unit, for example 1h or 4000s. A lease of
                          4294967295s never expires. By default, the subnet inherits Kea's setting.
                        maxLength: 32
                        x-kubernetes-int-or-string: true
                        x-kubernetes-validations:
                        - message: 'validLifetime must be from 1s to 4294967295s,
                            in whole hours (h), minutes (m) or seconds (s): for example,
                            write 4000s instead of 4000, and 24h instead of 1d'
                          rule: type(self) == string && size(self) > 0 && self.matches('^(1?[0-9]{1,6}h)?([0-9]{1,7}m)?([0-9]{1,9}s)?$|^[1-4][0-9]{9}s$')
                            && duration(self) >= duration('1s') && duration(self)
                            <= duration('4294967295s')
                    type: object
                    x-kubernetes-map-type: atomic
                    x-kubernetes-validations:
                    - message: preferredLifetime must not exceed validLifetime, for
                        example 45m and 1h
                      rule: '[?self.?preferredLifetime, ?self.?validLifetime].filter(d,
                        type(d) == string && size(d) > 0 && d.matches(''^(1?[0-9]{1,6}h)?([0-9]{1,7}m)?([0-9]{1,9}s)?$|^[1-4][0-9]{9}s$'')).map(d,
                        duration(d)).isSorted()'
                required:
                - servers
                type: object
              formerClusterUIDs:
                description: |-
                  FormerClusterUIDs lists the UIDs that this cluster's kube-system namespace had before the
                  cluster was rebuilt. If an ownership marker in Kea contains one of these UIDs, a resource in
                  the marker's namespace takes over the object, even under another name. Never list the UID of
                  a cluster that is still running, because the two clusters would take each other's
                  reservations.
                items:
                  maxLength: 64
                  minLength: 1
                  type: string
                maxItems: 16
                type: array
                x-kubernetes-list-type: set
              hosts:
                default:
                  persist: Never
                  shared: false
                  storage: Auto
                description: Hosts configures where the servers store host reservations.
                properties:
                  dhcp4Only:
                    default: false
                    description: |-
                      DHCP4Only declares that only kea-dhcp4 uses the hosts-database. Otherwise a row may also
                      contain DHCPv6 data, which an update through kea-dhcp4 would erase. While dhcp4Only is false,
                      changing a row that has no ownership marker therefore requires the annotation
                      kea.crossplane.io/adopt on the KeaReservation.
                    type: boolean
                  persist:
                    default: Never
                    description: |-
                      Persist selects how reservations in memory and the subnets of KeaSubnets survive a restart of
                      Kea. With Never, the provider restores them after the restart. With ConfigWrite, the provider
                      also sends config-write after changes, and Kea rewrites its whole
                      configuration file. The provider skips config-write while the configuration contains an
                      option whose content Kea would lose, or uses a configuration backend (config-control).
                    enum:
                    - Never
                    - ConfigWrite
                    type: string
                  shared:
                    default: false
                    description: |-
                      Shared declares that all servers use the same hosts-database. The provider then writes each
                      reservation only once.
                    type: boolean
                  storage:
                    default: Auto
                    description: |-
                      Storage selects where each server stores host reservations. Memory uses Kea's running
                      configuration. Database uses the hosts-database. Auto uses the hosts-database if Kea has one,
                      and memory otherwise. Choose Memory if the hosts-database has readonly: true.
                    enum:
                    - Auto
                    - Memory
                    - Database
                    type: string
                type: object
                x-kubernetes-validations:
                - message: 'shared requires a hosts-database: set storage to Database
                    or Auto, or shared to false'
                  rule: '!self.shared || self.storage != ''Memory'''
              release:
                description: |-
                  Release configures what happens in Kea when a KeaReservation or KeaReservation6 is deleted.
                  By default, the provider deletes the reservation at once and leaves the device's leases.
                properties:
                  delay:
                    description: |-
                      Delay is how long Kea keeps the reservation of a deleted resource, for example 1h. If the
                      resource is created again within this time, the device keeps its address. The default is 0s.
                    x-kubernetes-int-or-string: true
                    x-kubernetes-validations:
                    - message: delay must be a duration between 0s and 8760h, for
                        example 1h
                      rule: type(self) == string && self.matches('^([0-9]{1,7}([.][0-9]{1,9})?(ms|s)|[0-9]{1,4}([.][0-9]{1,9})?(m|h)){1,4}$')
                        && duration(self) <= duration('8760h')
                  expireLease:
                    description: |-
                      ExpireLease ends the device's leases in the subnet just before the provider deletes the
                      reservation, so that another device can get the address at once. A lease that was renewed
                      after the resource was deleted is not ended. The default is false.
                    type: boolean
                type: object
              servers:
                description: |-
                  Servers lists a single kea-dhcp4 server, or all members of one HA group including the backup
                  servers. The provider writes each reservation to every server that has the reservation's
                  subnet.
                items:
                  description: A Server is the control socket of one kea-dhcp4 or
                    kea-dhcp6 process.
                  properties:
                    credentials:
                      description: |-
                        Credentials for this server. They override spec.credentials. With source: None, the provider
                        sends no credentials to this server.
                      properties:
                        secretRef:
                          description: |-
                            SecretRef refers to a Secret with the keys username and password. The password may be empty.
                            One trailing newline in a value is ignored, so you can create the Secret from Kea's user-file
                            and password-file.
                          properties:
                            name:
                              description: Name of the Secret.
                              maxLength: 253
                              minLength: 1
                              type: string
                            namespace:
                              description: |-
                                Namespace of the Secret. Required in a ClusterProviderConfig. In a ProviderConfig, it
                                defaults to the ProviderConfig's namespace, and no other namespace is allowed.
                              maxLength: 63
                              type: string
                          required:
                          - name
                          type: object
                        source:
                          default: None
                          description: |-
                            Source of the credentials: None, Secret or Environment. Environment uses the username,
                            password and certificates from the provider's KEA_* environment variables. Environment is
                            allowed only in a ClusterProviderConfig, and only for the servers that those variables list.
                          enum:
                          - None
                          - Secret
                          - Environment
                          type: string
                      required:
                      - source
                      type: object
                      x-kubernetes-map-type: atomic
                      x-kubernetes-validations:
                      - message: 'source: Secret requires secretRef: reference the
                          Secret that contains the username and password, or set source
                          to None'
                        rule: self.source != 'Secret' || has(self.secretRef)
                      - message: 'source: None does not allow secretRef: set source
                          to Secret, or remove secretRef'
                        rule: self.source != 'None' || !has(self.secretRef)
                      - message: 'source: Environment does not allow secretRef: set
                          source to Secret, or remove secretRef'
                        rule: self.source != 'Environment' || !has(self.secretRef)
                    name:
                      description: Name identifies the server in conditions and metrics,
                        for example kea1.
                      maxLength: 63
                      type: string
                      x-kubernetes-validations:
                      - message: a server name must consist of lowercase letters,
                          digits, dots and dashes, for example kea1
                        rule: self.matches('^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$')
                    tls:
                      description: TLS settings for this server. They replace spec.tls
                        completely.
                      properties:
                        caSecretRef:
                          description: |-
                            CASecretRef refers to the Secret key that contains the PEM-encoded CA certificates for
                            verifying the servers. The default is the system's trust store.
                          properties:
                            key:
                              default: ca.crt
                              description: Key in the Secret's data.
                              maxLength: 253
                              type: string
                            name:
                              description: Name of the Secret.
                              maxLength: 253
                              minLength: 1
                              type: string
                            namespace:
                              description: |-
                                Namespace of the Secret. Required in a ClusterProviderConfig. In a ProviderConfig, it
                                defaults to the ProviderConfig's namespace, and no other namespace is allowed.
                              maxLength: 63
                              type: string
                          required:
                          - name
                          type: object
                        clientCertificateSecretRef:
                          description: |-
                            ClientCertificateSecretRef refers to a Secret of type kubernetes.io/tls with the client
                            certificate that the provider presents to Kea. It can be combined with credentials.
                          properties:
                            name:
                              description: Name of the Secret.
                              maxLength: 253
                              minLength: 1
                              type: string
                            namespace:
                              description: |-
                                Namespace of the Secret. Required in a ClusterProviderConfig. In a ProviderConfig, it
                                defaults to the ProviderConfig's namespace, and no other namespace is allowed.
                              maxLength: 63
                              type: string
                          required:
                          - name
                          type: object
                        insecureSkipVerify:
                          description: |-
                            InsecureSkipVerify accepts any server certificate. Use it only for tests, because anyone on
                            the network path can then read the credentials.
                          type: boolean
                        serverName:
                          description: |-
                            ServerName is the name that the servers' certificates must contain. The default is the host
                            in the URL.
                          maxLength: 253
                          type: string
                      type: object
                    url:
                      description: |-
                        URL of the server's HTTP control socket, for example https://kea1.example.com:8000. Do not
                        use the port of an HA listener, which rejects reservation commands.
                      maxLength: 512
                      type: string
                      x-kubernetes-validations:
                      - message: url must be an http:// or https:// URL with a host,
                          a numeric port if any, and no spaces, for example https://kea1.example.com:8000
                        rule: isURL(self) && url(self).getScheme() in ['http', 'https']
                          && url(self).getHostname() != ''
                      - message: 'url must not contain credentials: put the username
                          and password in a Secret and reference it in credentials.secretRef'
                        rule: '!self.contains(''@'')'
                  required:
                  - name
                  - url
                  type: object
                maxItems: 8
                minItems: 1
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
                x-kubernetes-validations:
                - message: 'at least one server is required, for example servers:
                    [{name: kea1, url: ''https://kea1.example.com:8000''}]'
                  rule: size(self) > 0
                - message: server names must be unique, for example kea1 and kea2
                  rule: self.all(s, self.exists_one(t, t.name == s.name))
                - message: 'server urls must be unique: list each server once'
                  rule: self.all(s, self.exists_one(t, t.url == s.url))
              snapshotInterval:
                default: 30s
                description: |-
                  SnapshotInterval is how often the provider reads all reservations and leases, and therefore
                  how soon it detects changes made directly in Kea. Other checks scale with this interval. At
                  the default of 30s, the provider detects a Kea reload within 5s, and the first lease of a
                  waiting device within 1s (within 5s once the device has waited for several minutes). If
                  reading would take more than 2% of Kea's time, the provider extends the interval by up to a
                  factor of 10, and reports the result in status.servers[].snapshotInterval.
                x-kubernetes-int-or-string: true
                x-kubernetes-validations:
                - message: snapshotInterval must be a duration between 1s and 1h,
                    for example 30s
                  rule: type(self) == string && self.matches('^([0-9]{1,7}([.][0-9]{1,9})?(ms|s)|[0-9]{1,4}([.][0-9]{1,9})?(m|h)){1,4}$')
                    && duration(self) >= duration('1s') && duration(self) <= duration('1h')
              subnetTemplate:
                description: |-
                  SubnetTemplate contains the settings of the KeaSubnets that the provider creates for
                  VitiStack NetworkNamespaces. Changing the template does not affect existing KeaSubnets.
                properties:
                  evaluateAdditionalClasses:
                    description: |-
                      EvaluateAdditionalClasses lists the client classes that Kea evaluates for every device in the
                      subnet, including devices with a reserved address outside the pool. The first matching class
                      supplies the boot file. The default is [ipxeclients, biosclients, ueficlients]. If you set
                      exactly kea-operator's default, [biosclients, ueficlients, ipxeclients], the provider moves
                      ipxeclients to the front.
                    items:
                      maxLength: 128
                      minLength: 1
                      type: string
                    maxItems: 16
                    type: array
                    x-kubernetes-list-type: atomic
                  matchClientId:
                    description: |-
                      MatchClientID sets match-client-id for the subnet. Set it to false if machines boot from the
                      network, so that the firmware and the operating system share one lease. In a dual-stack network,
                      false requires link-layer DUIDs or a relay that adds option 79, because DHCPv4 leases then do not
                      show a machine's DUID. By default, the subnet inherits Kea's setting.
                    type: boolean
                  optionData:
                    description: OptionData lists additional DHCPv4 options for the
                      subnet, for example domain-name-servers.
                    items:
                      description: |-
                        OptionData is a DHCPv4 option that Kea sends to clients. See "Standard DHCPv4 Options" in the
                        Kea manual. Each listed option is managed as a whole: omitted attributes are reset to Kea's
                        defaults.
                      properties:
                        alwaysSend:
                          description: |-
                            AlwaysSend makes Kea send the option even if the client does not request it. Kea's default
                            is false.
                          type: boolean
                        clientClasses:
                          description: |-
                            ClientClasses restricts the option to clients in at least one of these classes. If the list
                            is empty, all clients get the option. Kea ignores the list for a sub-option outside the spaces
                            vendor-N. A hosts database stores the list only with Kea 3.1 or later.
                          items:
                            maxLength: 128
                            minLength: 1
                            type: string
                          maxItems: 16
                          type: array
                          x-kubernetes-list-type: atomic
                        code:
                          description: |-
                            Code is the option code, from 1 to 254. It is required only for an option that has no name
                            in Kea.
                          format: int32
                          maximum: 254
                          minimum: 1
                          type: integer
                        csvFormat:
                          description: |-
                            CSVFormat selects the format of data: comma-separated values (true) or hexadecimal digits
                            (false). Kea's default is true for options that have a definition.
                          type: boolean
                        data:
                          description: |-
                            Data is the option's value as a string of at most 4096 bytes. Quote numbers and booleans, as
                            in "9000" and "true". Separate multiple values with commas, as in "10.0.0.2, 10.0.0.3". If
                            csvFormat is false, use hexadecimal digits or text in single quotes; a hosts database stores
                            up to 253 bytes of such data. If the text of a custom option contains a comma, set csvFormat
                            to false and put the text in single quotes.
                          maxLength: 4096
                          x-kubernetes-int-or-string: true
                        name:
                          description: Name is the option's name in Kea, for example
                            domain-name-servers.
                          maxLength: 128
                          minLength: 1
                          type: string
                          x-kubernetes-validations:
                          - message: 'an option name must not contain spaces: use
                              Kea''s name, such as domain-name-servers'
                            rule: '!self.contains('' '')'
                        neverSend:
                          description: |-
                            NeverSend makes Kea withhold the option, even if it is set elsewhere, such as in the subnet
                            or a client class. Kea ignores this for routers, domain-name-servers and domain-name, and for
                            a sub-option outside the spaces vendor-N, where N is an enterprise number. Kea's default is false.
                          type: boolean
                        space:
                          description: Space is the option space. Kea's default is
                            dhcp4.
                          maxLength: 128
                          type: string
                          x-kubernetes-validations:
                          - message: 'space must be a DHCPv4 option space made of
                              letters, digits, hyphens and underscores, such as vendor-4491:
                              omit it to use dhcp4'
                            rule: self == '' || (self != 'dhcp6' && self.matches('^[A-Za-z0-9]([A-Za-z0-9_-]*[A-Za-z0-9])?$'))
                      type: object
                      x-kubernetes-validations:
                      - message: 'an option needs a name or a code, such as name:
                          domain-name-servers or code: 6'
                        rule: has(self.name) || has(self.code)
                      - fieldPath: .data
                        message: 'data must be a string: put a number in quotes, as
                          in data: "9000"'
                        rule: '[?self.?data].all(d, type(d) == string)'
                      - fieldPath: .data
                        message: 'data must not exceed 4096 bytes: shorten it (a non-ASCII
                          character takes 2 to 4 bytes)'
                        rule: '[?self.?data].all(d, type(d) != string || size(bytes(d))
                          <= 4096)'
                      - fieldPath: .data
                        message: 'data must not contain a null character, at which
                          Kea''s hosts database would truncate it: remove the character'
                        rule: '[?self.?data].all(d, type(d) != string || !d.contains(''\u0000''))'
                      - fieldPath: .data
                        message: 'with csvFormat: false, data must be hexadecimal
                          digits such as 0a000002, or text in single quotes: omit
                          csvFormat to use comma-separated values'
                        rule: '!has(self.csvFormat) || self.csvFormat || [?self.?data].all(d,
                          type(d) != string || d.matches(r''^((0x)?[0-9A-Fa-f]+|[0-9A-Fa-f]{1,2}(:[0-9A-Fa-f]{1,2})+|[0-9A-Fa-f]{1,2}(
                          [0-9A-Fa-f]{1,2})+|(?s:\s*\x27.*\S.*\x27\s*))?$''))'
                    maxItems: 63
                    type: array
                    x-kubernetes-list-type: atomic
                    x-kubernetes-validations:
                    - message: 'optionData must not contain the option routers: set
                        router, which is an offset in each network'
                      rule: self.all(o, !has(o.name) || o.name != 'routers')
                  pool:
                    description: |-
                      Pool of addresses for devices without a reservation. The default is
                      {first: 4, last: -2}.
                    properties:
                      first:
                        description: |-
                          First is the offset of the pool's first address from the start of the network, or from its
                          end if negative. In 10.64.3.0/24, 4 is 10.64.3.4.
                        format: int32
                        type: integer
                      last:
                        description: |-
                          Last is the offset of the pool's last address (inclusive) from the start of the network, or
                          from its end if negative. In 10.64.3.0/24, -2 is 10.64.3.254.
                        format: int32
                        type: integer
                    required:
                    - first
                    - last
                    type: object
                    x-kubernetes-map-type: atomic
                  router:
                    description: |-
                      Router is the offset of the default gateway's address from the start of the network, or from
                      its end if negative. The default is 1. Set 0 for no gateway. A gateway in the NetworkNamespace
                      takes precedence. The pool excludes the gateway's address.
                    format: int32
                    type: integer
                  validLifetime:
                    description: ValidLifetime is the lease time, for example 1h.
                      The default is 4000s.
                    x-kubernetes-int-or-string: true
                    x-kubernetes-validations:
                    - message: validLifetime must be a duration of at least 1s, for
                        example 1h
                      rule: type(self) == string && self.matches('^([0-9]{1,7}([.][0-9]{1,9})?(ms|s)|[0-9]{1,4}([.][0-9]{1,9})?(m|h)){1,4}$|^4294967295s$|^1193046h28m15s$')
                        && duration(self) >= duration('1s')
                type: object
              timeout:
                default: 10s
                description: |-
                  Timeout for a single Kea command, for example 10s. config-get and config-write may take three
                  times as long.
                x-kubernetes-int-or-string: true
                x-kubernetes-validations:
                - message: timeout must be a duration between 100ms and 5m, for example
                    10s
                  rule: type(self) == string && self.matches('^([0-9]{1,7}([.][0-9]{1,9})?(ms|s)|[0-9]{1,4}([.][0-9]{1,9})?(m|h)){1,4}$')
                    && duration(self) >= duration('100ms') && duration(self) <= duration('5m')
              tls:
                description: TLS settings for https URLs. They apply to servers that
                  have no TLS settings of their own.
                properties:
                  caSecretRef:
                    description: |-
                      CASecretRef refers to the Secret key that contains the PEM-encoded CA certificates for
                      verifying the servers. The default is the system's trust store.
                    properties:
                      key:
                        default: ca.crt
                        description: Key in the Secret's data.
                        maxLength: 253
                        type: string
                      name:
                        description: Name of the Secret.
                        maxLength: 253
                        minLength: 1
                        type: string
                      namespace:
                        description: |-
                          Namespace of the Secret. Required in a ClusterProviderConfig. In a ProviderConfig, it
                          defaults to the ProviderConfig's namespace, and no other namespace is allowed.
                        maxLength: 63
                        type: string
                    required:
                    - name
                    type: object
                  clientCertificateSecretRef:
                    description: |-
                      ClientCertificateSecretRef refers to a Secret of type kubernetes.io/tls with the client
                      certificate that the provider presents to Kea. It can be combined with credentials.
                    properties:
                      name:
                        description: Name of the Secret.
                        maxLength: 253
                        minLength: 1
                        type: string
                      namespace:
                        description: |-
                          Namespace of the Secret. Required in a ClusterProviderConfig. In a ProviderConfig, it
                          defaults to the ProviderConfig's namespace, and no other namespace is allowed.
                        maxLength: 63
                        type: string
                    required:
                    - name
                    type: object
                  insecureSkipVerify:
                    description: |-
                      InsecureSkipVerify accepts any server certificate. Use it only for tests, because anyone on
                      the network path can then read the credentials.
                    type: boolean
                  serverName:
                    description: |-
                      ServerName is the name that the servers' certificates must contain. The default is the host
                      in the URL.
                    maxLength: 253
                    type: string
                type: object
            required:
            - servers
            type: object
          status:
            default:
              observedGeneration: -1
            description: A ProviderConfigStatus is the observed state of a provider
              configuration.
            properties:
              acceptedProviders:
                description: |-
                  AcceptedProviders is the provider's --accepted-providers, for the commands plan and explain. It is
                  absent if that flag is not set.
                items:
                  type: string
                type: array
                x-kubernetes-list-type: atomic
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
              dhcp6:
                description: DHCP6 is the observed state of the servers in spec.dhcp6.
                properties:
                  orphanSubnets:
                    description: |-
                      OrphanSubnets is the number of subnets in kea-dhcp6 that carry this cluster's ownership marker
                      although the owning KeaSubnet6 no longer exists.
                    format: int64
                    type: integer
                  orphans:
                    description: |-
                      Orphans is the number of devices whose reservation in kea-dhcp6 carries this cluster's
                      ownership marker although the owning KeaReservation6 no longer exists. The provider does not
                      remove orphaned reservations automatically.
                    format: int64
                    type: integer
                  servers:
                    description: Servers lists the last observed state of each kea-dhcp6
                      server.
                    items:
                      description: ServerStatus is the observed state of one Kea server.
                      properties:
                        ha:
                          description: |-
                            HA lists the server's high-availability relationships. Most servers have one, and the hub of
                            a hub-and-spoke setup has several.
                          items:
                            description: HAStatus is one high-availability (HA) relationship
                              of a server, as reported by that server.
                            properties:
                              mode:
                                description: 'Mode is the HA mode: hot-standby, load-balancing
                                  or passive-backup.'
                                type: string
                              peerName:
                                description: PeerName is the name of the server's
                                  HA partner.
                                type: string
                              peerState:
                                description: PeerState is the last known HA state
                                  of the partner.
                                type: string
                              role:
                                description: 'Role is the HA role of the server: primary,
                                  secondary, standby or backup.'
                                type: string
                              serverName:
                                description: ServerName is the value of this-server-name
                                  in Kea's HA configuration.
                                type: string
                              state:
                                description: State is the HA state of the server,
                                  for example hot-standby or partner-down.
                                type: string
                            type: object
                          type: array
                          x-kubernetes-list-type: atomic
                        haState:
                          description: |-
                            HAState is the state of the server in its first high-availability relationship, for example
                            hot-standby. Empty if Kea's HA hook is not loaded.
                          type: string
                        lastRead:
                          description: |-
                            LastRead is when the provider last read the server in full. It is set only while the server
                            is not Up. A server that is Up is read every snapshotInterval.
                          format: date-time
                          type: string
                        message:
                          description: Message describes the problem with the server
                            and how to fix it.
                          type: string
                        name:
                          description: Name is the name of the server in spec.servers
                            or spec.dhcp6.servers.
                          type: string
                        reservations:
                          description: |-
                            Reservations is the number of host reservations on the server at the last read, including
                            those that this cluster does not manage.
                          format: int64
                          type: integer
                        since:
                          description: Since is when the provider last saw the server
                            become Up or stop being Up.
                          format: date-time
                          type: string
                        snapshotInterval:
                          description: |-
                            SnapshotInterval is the approximate time between two reads of the server. It is set only if the
                            provider has lengthened spec.snapshotInterval by 10s or more, because reading takes Kea too long.
                          type: string
                        state:
                          description: |-
                            State is Up (the server responds and is in use), Down (it does not respond or cannot be used)
                            or Returning (it responds again and the provider is reading its subnets and reservations).
                          type: string
                        storage:
                          description: 'Storage is where the provider writes reservations
                            on this server: Memory or Database.'
                          type: string
                        version:
                          description: Version is the Kea version, for example 3.0.3.
                          type: string
                        warnings:
                          description: |-
                            Warnings lists the kinds of reservation that the server is configured to ignore, other
                            risks to reservations, and any checks that the provider could not run. The provider still uses the server.
                          items:
                            type: string
                          type: array
                          x-kubernetes-list-type: atomic
                      required:
                      - name
                      type: object
                    type: array
                    x-kubernetes-list-map-keys:
                    - name
                    x-kubernetes-list-type: map
                  serving:
                    description: Serving is the number of kea-dhcp6 servers that are
                      Up and answer DHCP clients, out of the total.
                    type: string
                type: object
              observedGeneration:
                description: |-
                  ObservedGeneration is the latest metadata.generation that the provider has applied. It is -1
                  until the provider first reconciles the configuration.
                format: int64
                type: integer
              orphanSubnets:
                description: |-
                  OrphanSubnets is the number of subnets in Kea that carry this cluster's ownership marker
                  although the owning KeaSubnet no longer exists. The provider does not remove orphaned subnets
                  automatically.
                format: int64
                type: integer
              orphans:
                description: |-
                  Orphans is the number of devices whose reservation in Kea carries this cluster's ownership
                  marker although the owning KeaReservation no longer exists. The provider does not remove
                  orphaned reservations automatically.
                format: int64
                type: integer
              servers:
                description: Servers lists the last observed state of each kea-dhcp4
                  server.
                items:
                  description: ServerStatus is the observed state of one Kea server.
                  properties:
                    ha:
                      description: |-
                        HA lists the server's high-availability relationships. Most servers have one, and the hub of
                        a hub-and-spoke setup has several.
                      items:
                        description: HAStatus is one high-availability (HA) relationship
                          of a server, as reported by that server.
                        properties:
                          mode:
                            description: 'Mode is the HA mode: hot-standby, load-balancing
                              or passive-backup.'
                            type: string
                          peerName:
                            description: PeerName is the name of the server's HA partner.
                            type: string
                          peerState:
                            description: PeerState is the last known HA state of the
                              partner.
                            type: string
                          role:
                            description: 'Role is the HA role of the server: primary,
                              secondary, standby or backup.'
                            type: string
                          serverName:
                            description: ServerName is the value of this-server-name
                              in Kea's HA configuration.
                            type: string
                          state:
                            description: State is the HA state of the server, for
                              example hot-standby or partner-down.
                            type: string
                        type: object
                      type: array
                      x-kubernetes-list-type: atomic
                    haState:
                      description: |-
                        HAState is the state of the server in its first high-availability relationship, for example
                        hot-standby. Empty if Kea's HA hook is not loaded.
                      type: string
                    lastRead:
                      description: |-
                        LastRead is when the provider last read the server in full. It is set only while the server
                        is not Up. A server that is Up is read every snapshotInterval.
                      format: date-time
                      type: string
                    message:
                      description: Message describes the problem with the server and
                        how to fix it.
                      type: string
                    name:
                      description: Name is the name of the server in spec.servers
                        or spec.dhcp6.servers.
                      type: string
                    reservations:
                      description: |-
                        Reservations is the number of host reservations on the server at the last read, including
                        those that this cluster does not manage.
                      format: int64
                      type: integer
                    since:
                      description: Since is when the provider last saw the server
                        become Up or stop being Up.
                      format: date-time
                      type: string
                    snapshotInterval:
                      description: |-
                        SnapshotInterval is the approximate time between two reads of the server. It is set only if the
                        provider has lengthened spec.snapshotInterval by 10s or more, because reading takes Kea too long.
                      type: string
                    state:
                      description: |-
                        State is Up (the server responds and is in use), Down (it does not respond or cannot be used)
                        or Returning (it responds again and the provider is reading its subnets and reservations).
                      type: string
                    storage:
                      description: 'Storage is where the provider writes reservations
                        on this server: Memory or Database.'
                      type: string
                    version:
                      description: Version is the Kea version, for example 3.0.3.
                      type: string
                    warnings:
                      description: |-
                        Warnings lists the kinds of reservation that the server is configured to ignore, other
                        risks to reservations, and any checks that the provider could not run. The provider still uses the server.
                      items:
                        type: string
                      type: array
                      x-kubernetes-list-type: atomic
                  required:
                  - name
                  type: object
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              serving:
                description: |-
                  Serving is the number of servers that are Up and answer DHCP clients, out of the total, for
                  example 1/2. A standby, a backup or a server in maintenance counts while its partner serves.
                type: string
              users:
                description: Users of this provider configuration.
                format: int64
                type: integer
            type: object
        required:
        - spec
        type: object
        x-kubernetes-validations:
        - message: credentials.secretRef needs a namespace, because a ClusterProviderConfig
            is cluster-scoped
          rule: '!has(self.spec.credentials.secretRef) || (has(self.spec.credentials.secretRef.__namespace__)
            && size(self.spec.credentials.secretRef.__namespace__) > 0)'
        - message: tls.caSecretRef needs a namespace, because a ClusterProviderConfig
            is cluster-scoped
          rule: '!has(self.spec.tls) || !has(self.spec.tls.caSecretRef) || (has(self.spec.tls.caSecretRef.__namespace__)
            && size(self.spec.tls.caSecretRef.__namespace__) > 0)'
        - message: tls.clientCertificateSecretRef needs a namespace, because a ClusterProviderConfig
            is cluster-scoped
          rule: '!has(self.spec.tls) || !has(self.spec.tls.clientCertificateSecretRef)
            || (has(self.spec.tls.clientCertificateSecretRef.__namespace__) && size(self.spec.tls.clientCertificateSecretRef.__namespace__)
            > 0)'
        - message: servers[].credentials.secretRef needs a namespace, because a ClusterProviderConfig
            is cluster-scoped
          rule: self.spec.servers.all(s, !has(s.credentials) || !has(s.credentials.secretRef)
            || (has(s.credentials.secretRef.__namespace__) && size(s.credentials.secretRef.__namespace__)
            > 0))
        - message: servers[].tls.caSecretRef needs a namespace, because a ClusterProviderConfig
            is cluster-scoped
          rule: self.spec.servers.all(s, !has(s.tls) || !has(s.tls.caSecretRef) ||
            (has(s.tls.caSecretRef.__namespace__) && size(s.tls.caSecretRef.__namespace__)
            > 0))
        - message: servers[].tls.clientCertificateSecretRef needs a namespace, because
            a ClusterProviderConfig is cluster-scoped
          rule: self.spec.servers.all(s, !has(s.tls) || !has(s.tls.clientCertificateSecretRef)
            || (has(s.tls.clientCertificateSecretRef.__namespace__) && size(s.tls.clientCertificateSecretRef.__namespace__)
            > 0))
        - message: dhcp6.servers[].credentials.secretRef needs a namespace, because
            a ClusterProviderConfig is cluster-scoped
          rule: '!has(self.spec.dhcp6) || self.spec.dhcp6.servers.all(s, !has(s.credentials)
            || !has(s.credentials.secretRef) || (has(s.credentials.secretRef.__namespace__)
            && size(s.credentials.secretRef.__namespace__) > 0))'
        - message: dhcp6.servers[].tls.caSecretRef needs a namespace, because a ClusterProviderConfig
            is cluster-scoped
          rule: '!has(self.spec.dhcp6) || self.spec.dhcp6.servers.all(s, !has(s.tls)
            || !has(s.tls.caSecretRef) || (has(s.tls.caSecretRef.__namespace__) &&
            size(s.tls.caSecretRef.__namespace__) > 0))'
        - message: dhcp6.servers[].tls.clientCertificateSecretRef needs a namespace,
            because a ClusterProviderConfig is cluster-scoped
          rule: '!has(self.spec.dhcp6) || self.spec.dhcp6.servers.all(s, !has(s.tls)
            || !has(s.tls.clientCertificateSecretRef) || (has(s.tls.clientCertificateSecretRef.__namespace__)
            && size(s.tls.clientCertificateSecretRef.__namespace__) > 0))'
    served: true
    storage: true
    subresources:
      status: {}
