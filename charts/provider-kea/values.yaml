# SPDX-License-Identifier: Apache-2.0
# README.md describes every value. Values that are commented out show their default.

image:
  repository: registry.example.com/vitistack/provider-kea # where `make push` pushed the image
  tag: "" # defaults to the chart's appVersion
  pullPolicy: ""
imagePullSecrets: [] # for example [{name: registry}]

# Set either kea.url or kea.servers. Without both, apply your own provider configuration.
kea:
  # kea-operator's values. The provider creates ClusterProviderConfig/default from them.
  url: "" # for example https://kea1.example.com
  secondaryUrl: ""
  secondaryUrls: "" # more servers, separated by commas
  # port: 8000 # added to every URL without a port; "" adds none
  # timeoutSeconds: 10
  # disableKeepalives: false
  # requireClientClasses: biosclients,ueficlients,ipxeclients
  auth:
    username: ""
    password: "" # stored in a Secret
    existingSecret: "" # replaces username and password
    # usernameKey: username
    # passwordKey: password

  # The chart creates ClusterProviderConfig/default from these values.
  servers: [] # for example [{name: kea1, url: "https://kea1.example.com:8000"}]
  credentials:
    username: ""
    password: "" # stored in a Secret
    existingSecret: "" # replaces both: a Secret with the keys username and password

  tls:
    # With kea.url:
    # insecure: false
    secretName: "" # a Secret with the optional keys ca.crt, tls.crt and tls.key
    secretNamespace: "" # defaults to the release's namespace
    # enabled: false # enables the next four values
    serverName: ""
    caFile: "" # mount files with volumes and volumeMounts
    certFile: ""
    keyFile: ""

    # With kea.servers:
    ca: "" # in PEM format; defaults to the system's certificate authorities
    existingSecret: "" # replaces ca: a Secret with the key ca.crt
    clientCertificateSecret: "" # a Secret of type kubernetes.io/tls

  # Where Kea stores host reservations, with kea.url or kea.servers.
  hosts: {}
    # storage: Auto
    # shared: false
    # dhcp4Only: false
    # persist: Never

  # strictDefaults: false

# manageSubnets: true # with kea.url; false otherwise
# maxConcurrentReconciles: 16
logging: {}
  # level: info
extraArgs: [] # for example [--poll=10m]
# A map of names to values, or a list of Kubernetes EnvVars.
env:
  # Go collects garbage more often near this limit. Raise it together with the memory limit.
  GOMEMLIMIT: 900MiB

# replicaCount: 1 # one replica is active, and the others are on standby
resources:
  requests: {cpu: 100m, memory: 96Mi} # 80 MB at 1,000 machines
  limits: {memory: 1Gi} # 600 MB at 50,000 machines. A CPU limit would slow down recovery.
serviceAccount:
  create: true
  name: "" # defaults to provider-kea; required if create is false
  annotations: {}
  # automount: true
podLabels: {}
podAnnotations: {}
# Fields that you set replace these defaults, and null removes a default.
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
priorityClassName: ""
volumes: []
volumeMounts: []

# Each namespace defaults to the release's. podMonitor and prometheusRule require the Prometheus Operator.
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
