# SPDX-License-Identifier: Apache-2.0
# Every key of kea-operator v0.1.1's chart, with its type. Below kea and logging, switches and numbers are strings.
standInImage: "" # any image whose program keeps running with the argument --insecure

image: {repository: registry.example.com/vitistack/viti-kea-operator, tag: "", pullPolicy: IfNotPresent}
imagePullSecrets: []
nameOverride: ""
fullnameOverride: ""
serviceAccount: {create: true, automount: true, name: "", annotations: {}}
service: {type: ClusterIP, port: 80}
ingress:
  enabled: false
  className: ""
  annotations: {}
  hosts: [{host: kea-operator.example.com, paths: [{path: /, pathType: Prefix}]}]
  tls: []

replicaCount: 1
leaderElection: {enabled: true}
autoscaling: {enabled: false, minReplicas: 1, maxReplicas: 3, targetCPUUtilizationPercentage: 80}

podLabels: {}
podAnnotations: {}
podSecurityContext: {runAsUser: 65532, runAsGroup: 65532, fsGroup: 65532}
securityContext:
  runAsNonRoot: true
  runAsUser: 65532
  runAsGroup: 65532
  readOnlyRootFilesystem: true
  allowPrivilegeEscalation: false
  capabilities: {drop: [ALL]}
  seccompProfile: {type: RuntimeDefault}
resources: {requests: {cpu: 250m, memory: 64Mi}, limits: {cpu: 2000m, memory: 256Mi}}
livenessProbe: {httpGet: {path: /healthz, port: 9995}, initialDelaySeconds: 15, periodSeconds: 20}
readinessProbe: {httpGet: {path: /readyz, port: 9995}, initialDelaySeconds: 5, periodSeconds: 10}
volumes: []
volumeMounts: []
nodeSelector: {}
tolerations: []
affinity: {}

maxConcurrentReconciles: 5
development: "false"
logging:
  level: info
  jsonLogging: "true"
  addCaller: "true"
  colorize: "false"
  disableStacktrace: "false"
  unescapeMultiline: "false"
kea:
  url: ""
  secondaryUrl: ""
  secondaryUrls: []
  port: "8000"
  timeoutSeconds: "60"
  connectTimeoutSeconds: "10"
  disableKeepalives: "true"
  primaryRetries: "3"
  primaryCooldown: 30s
  retryBackoff: 1s
  retryMaxBackoff: 10s
  requireClientClasses: biosclients,ueficlients,ipxeclients
  pinReservations: log
  cleanupTimeout: 15m
  auth: {username: "", password: "", existingSecret: "", usernameKey: username, passwordKey: password}
  tls:
    enabled: "false"
    insecure: "false"
    serverName: ""
    caFile: ""
    certFile: ""
    keyFile: ""
    secretName: ""
    secretNamespace: ""
