# SPDX-License-Identifier: Apache-2.0
# As in kea-operator's chart, switches and numbers are strings, and the probes use port 9995.
standInImage: "" # any image whose program keeps running with the argument --insecure
image: {repository: registry.example.com/vitistack/viti-kea-operator, tag: "", pullPolicy: IfNotPresent}
replicaCount: 1
maxConcurrentReconciles: 5
nameOverride: ""
serviceAccount: {create: true, automount: true, name: ""}
livenessProbe: {httpGet: {path: /healthz, port: 9995}}
readinessProbe: {httpGet: {path: /readyz, port: 9995}}
service: {type: ClusterIP}
ingress: {enabled: false}
autoscaling: {enabled: false}
development: "false"
logging: {level: info, jsonLogging: "true"}
kea:
  url: ""
  port: "8000"
  timeoutSeconds: "10"
  auth: {username: "", password: "", existingSecret: "", usernameKey: username, passwordKey: password}
  tls: {enabled: "false", insecure: "false"}
