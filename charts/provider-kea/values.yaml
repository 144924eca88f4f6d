# SPDX-License-Identifier: Apache-2.0
# README.md describes every value. Values that are commented out show their default.

image:
  repository: registry.example.com/vitistack/provider-kea # a placeholder; `make push` and `make release` replace it
  tag: "" # defaults to the chart's appVersion
  pullPolicy: ""
imagePullSecrets: [] # for example [{name: registry}]

# Set either kea.url or kea.servers. If you set neither, apply your own provider configuration.
kea:
  # Values compatible with kea-operator's chart. The provider creates
  # ClusterProviderConfig/default from them.
  url: "" # for example https://kea1.example.com
  secondaryUrl: ""
  secondaryUrls: [] # more servers, as a list or separated by commas
  # port: 8000 # added to every URL without a port; "" adds none
  # disableKeepalives: false
  # requireClientClasses: ipxeclients,biosclients,ueficlients
  auth:
    username: ""
    password: "" # stored in a Secret
    existingSecret: "" # a Secret to use instead of username and password
    # usernameKey: username
    # passwordKey: password

  # The chart creates ClusterProviderConfig/default from these values.
  servers: [] # for example [{name: kea1, url: "https://kea1.example.com:8000"}]
  credentials:
    username: ""
    password: "" # stored in a Secret
    existingSecret: "" # a Secret with the keys username and password, to use instead of both

  tls:
    # With kea.url:
    # insecure: false
    secretName: "" # a Secret with the optional keys ca.crt, tls.crt and tls.key
    secretNamespace: "" # defaults to the release's namespace
    # enabled: false # true uses HTTPS for URLs without a scheme, and enables serverName, caFile, certFile and keyFile
    serverName: ""
    caFile: "" # mount files with volumes and volumeMounts
    certFile: ""
    keyFile: ""

    # With kea.servers:
    ca: "" # in PEM format; defaults to the system's certificate authorities
    existingSecret: "" # a Secret with the key ca.crt, to use instead of ca
    clientCertificateSecret: "" # a Secret of type kubernetes.io/tls

  # Where Kea stores host reservations. Applies to both kea.url and kea.servers.
  hosts: {}
    # storage: Auto
    # shared: false
    # dhcp4Only: false
    # persist: Never

  # What happens in Kea when a reservation's resource is deleted. Applies to both kea.url and kea.servers.
  release: {}
    # delay: 0s # with 1h, a deletion can be undone for an hour
    # expireLease: false

  # Which namespaces may use which subnets. Applies to both kea.url and kea.servers.
  # Without an entry, anyone who may create a KeaSubnet can adopt and change any subnet.
  access: [] # for example [{namespaces: {matchLabels: {team: web}}, subnets: [10.64.0.0/16]}]

  # These values apply to both kea.url and kea.servers.
  # timeoutSeconds: 10
  # snapshotInterval: 30s
  formerClusterUIDs: [] # only while you rebuild a cluster

  # The settings of the KeaSubnets for new NetworkNamespaces. Applies to both kea.url and kea.servers.
  subnetTemplate: {} # for example {pool: {first: 100, last: -2}, matchClientId: false}

  # The kea-dhcp6 servers. They use the same credentials and TLS settings as the servers above.
  dhcp6:
    # With kea.url. kea.port does not apply.
    url: "" # for example https://kea1.example.com:8006
    secondaryUrls: [] # more servers, as a list or separated by commas
    # With kea.servers:
    servers: [] # for example [{name: kea1, url: "https://kea1.example.com:8006"}]
    hosts: {}
      # storage: Auto
      # shared: false
      # persist: Never
    # Set subnetTemplate, even to {}, to create a KeaSubnet6 for each NetworkNamespace with an IPv6 prefix.
    # subnetTemplate: null

  # strictDefaults: false

# The namespaces whose Secrets the provider may read, and whose ProviderConfigs it serves. Defaults to all.
secretNamespaces: [] # for example [provider-kea]
# global:
#   rbac:
#     aggregateClusterRoles: false # true extends the built-in roles view, edit and admin in every namespace

# manageSubnets: true # the default with kea.url; otherwise the default is false
# acceptedProviders: [example, proxmox] # values of spec.provider that are treated like an empty field
# maxConcurrentReconciles: 16
logging: {}
  # level: info
extraArgs: [] # for example [--poll=10m]
# Environment variables, as a map of names to values or as a list of Kubernetes EnvVars.
env:
  # Go collects garbage more often near this limit. Raise it together with the memory limit.
  GOMEMLIMIT: 900MiB

# replicaCount: 1 # one replica is active, and the others are on standby
resources:
  requests: {cpu: 100m, memory: 96Mi} # For 1,000 machines.
  limits: {memory: 1Gi} # For 40,000 machines. A CPU limit would slow down recovery.
serviceAccount:
  create: true
  name: "" # defaults to provider-kea; required if create is false
  annotations: {}
  # automount: true
podLabels: {}
podAnnotations: {}
# In the security contexts and probes, a field that you set replaces the default shown here.
# In the security contexts, null removes a default.
podSecurityContext: {}
  # runAsNonRoot: true
  # seccompProfile: {type: RuntimeDefault}
securityContext: {}
  # allowPrivilegeEscalation: false
  # readOnlyRootFilesystem: true
  # capabilities: {drop: [ALL]}
livenessProbe: {}
  # httpGet: {path: /healthz, port: probes}
readinessProbe: {}
  # httpGet: {path: /readyz, port: probes}
nodeSelector: {}
tolerations: []
affinity: {}
topologySpreadConstraints: []
priorityClassName: ""
volumes: []
volumeMounts: []

podDisruptionBudget:
  enabled: false
  # minAvailable: 1 # or set maxUnavailable
  # unhealthyPodEvictionPolicy: IfHealthyBudget
# ingress and egress are lists of NetworkPolicy rules. By default, they allow the pod's ports, and
# connections to the ports 53, 443, 6443, 8000, 8004 and 8006, and to the ports of the configured servers.
networkPolicy:
  enabled: false

# Monitoring objects. Each is created in the release's namespace unless you set namespace.
# podMonitor and prometheusRule require the Prometheus Operator.
podMonitor:
  enabled: false
  namespace: ""
  labels: {}
  annotations: {}
  interval: ""
prometheusRule:
  enabled: false
  namespace: ""
  labels: {}
  annotations: {}
dashboard: # a ConfigMap with the label grafana_dashboard: "1"
  enabled: false
  namespace: ""
  labels: {}
  annotations: {}

# After `helm uninstall`, a Job removes the provider's finalizers. Disable it under Argo CD.
uninstallHook:
  enabled: true
