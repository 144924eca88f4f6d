# Helm values for a cluster that several teams share. See docs/tenants.md#hardened-installation.

# The provider reads Secrets, and serves ProviderConfigs, only in the release's namespace.
secretNamespaces: [provider-kea]

kea:
  servers: [{name: kea1, url: "https://192.0.2.10:8000"}]
  credentials: {existingSecret: kea-login} # with the keys username and password
  tls: {existingSecret: kea-ca} # with the key ca.crt
  # A namespace that matches no entry can use no subnet.
  access:
  - namespaces: {matchLabels: {team: web}}
    subnets: [10.123.0.0/24]
    adopt: Never # The team can reserve addresses, but can change neither subnets nor hand-made reservations.
  - namespaces: {matchLabels: {kubernetes.io/metadata.name: dhcp}}
    adopt: Any
    manageSubnets: true

# One replica is active. The standby runs on another node, if the cluster has one.
replicaCount: 2
podDisruptionBudget:
  enabled: true
  minAvailable: 1
topologySpreadConstraints:
- {maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: ScheduleAnyway}

networkPolicy:
  enabled: true
  ingress:
  - from: [{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: monitoring}}}]
    ports: [{port: metrics, protocol: TCP}]
  egress:
  - to: [{ipBlock: {cidr: "192.0.2.10/32"}}] # Kea. A server with a host name also needs a rule for DNS.
    ports: [{port: 8000, protocol: TCP}]
  # The Kubernetes API. To limit this rule, add the addresses of the API servers.
  - ports: [{port: 443, protocol: TCP}, {port: 6443, protocol: TCP}]
