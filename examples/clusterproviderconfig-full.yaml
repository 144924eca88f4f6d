# Shows the settings of a ClusterProviderConfig. Values are the defaults unless a comment gives
# another default. See docs/reference/fields.md.
#
# Without Crossplane, replace crossplane-system with the provider's namespace.
apiVersion: kea.crossplane.io/v1alpha1
kind: ClusterProviderConfig
metadata:
  name: full
spec:
  # The control sockets of all servers in one HA group, including backup servers. Do not use the HA
  # listeners.
  servers:
  - name: kea1
    url: https://kea1.example.com:8000
  - name: kea2
    url: https://kea2.example.com:8000
    credentials: # default: spec.credentials
      source: Secret
      secretRef:
        namespace: crossplane-system
        name: kea2-credentials
    tls: # replaces all of spec.tls for this server
      caSecretRef:
        namespace: crossplane-system
        name: kea-ca
  hosts:
    storage: Auto # where each server stores reservations: Auto, Memory or Database
    shared: false # true if all servers use the same hosts database
    dhcp4Only: false # true if kea-dhcp6 does not use the hosts database
    persist: Never # ConfigWrite saves subnets and in-memory reservations to Kea's configuration file
  dhcp6: # default: no DHCPv6; credentials, tls and access also apply to these servers
    servers:
    - name: kea1
      url: https://kea1.example.com:8006
    - name: kea2
      url: https://kea2.example.com:8006
    hosts: # does not inherit from spec.hosts
      storage: Auto
      shared: false
      persist: Never
    subnetTemplate: # default: VitiStack's NetworkNamespaces get no KeaSubnet6
      validLifetime: 2h
      preferredLifetime: 75m
      pool: # offsets in each network, here ::1000 to ::ffff
        first: 4096
        last: 65535
      optionData:
      - name: dns-servers
        data: 2001:db8::53
  # Basic authentication. If you also set a client certificate, the provider sends both. Remove
  # whichever your servers do not require.
  credentials:
    source: Secret # default: None
    secretRef:
      namespace: crossplane-system
      name: kea-credentials
  tls:
    caSecretRef: # default: the system's certificate authorities
      namespace: crossplane-system
      name: kea-ca
      key: ca.crt
    clientCertificateSecretRef: # default: no client certificate
      namespace: crossplane-system
      name: kea-client
    serverName: "" # empty: the host of each server's url
    insecureSkipVerify: false # true accepts any certificate; use it only in tests
  timeout: 10s # for each command
  snapshotInterval: 30s # how often all reservations and leases are read
  release: # applies when a KeaReservation or KeaReservation6 is deleted
    delay: 1h # how long Kea keeps the reservation; default: 0s
    expireLease: false # true ends the device's leases when the reservation is deleted
  subnetTemplate: # values for the KeaSubnets of VitiStack's NetworkNamespaces
    validLifetime: 4000s
    pool: # offsets in each network, for example 10.64.3.4 to 10.64.3.254 in 10.64.3.0/24
      first: 4
      last: -2
    router: 1
    evaluateAdditionalClasses: [ipxeclients, biosclients, ueficlients]
    matchClientId: false # default: inherited from Kea's configuration
    optionData: # default: none
    - name: domain-name-servers
      data: 10.0.0.2
  access: # default: every namespace may use, create and take over everything
  - namespaces: # a label selector; default: all
      matchLabels:
        team: web
    subnets: [10.64.0.0/16] # allows the subnets inside these prefixes; default: all
    adopt: Unmarked # which existing objects may be adopted: Never, Unmarked or Any
    manageSubnets: false # true allows KeaSubnets in these prefixes
---
apiVersion: v1
kind: Secret
metadata:
  namespace: crossplane-system
  name: kea-credentials
type: Opaque
stringData:
  username: REPLACE-WITH-THE-USER-OF-KEAS-CONTROL-SOCKET
  password: REPLACE-WITH-ITS-PASSWORD
---
apiVersion: v1
kind: Secret
metadata:
  namespace: crossplane-system
  name: kea2-credentials
type: Opaque
stringData:
  username: REPLACE-WITH-THE-USER-OF-THE-OTHER-CONTROL-SOCKET
  password: REPLACE-WITH-ITS-PASSWORD
---
apiVersion: v1
kind: Secret
metadata:
  namespace: crossplane-system
  name: kea-ca
type: Opaque
stringData:
  ca.crt: REPLACE-WITH-THE-CA-CERTIFICATE-IN-PEM
---
apiVersion: v1
kind: Secret
metadata:
  namespace: crossplane-system
  name: kea-client
type: kubernetes.io/tls
stringData:
  tls.crt: REPLACE-WITH-THE-CLIENT-CERTIFICATE-IN-PEM
  tls.key: REPLACE-WITH-ITS-KEY-IN-PEM
