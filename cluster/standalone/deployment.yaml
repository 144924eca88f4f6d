# SPDX-License-Identifier: Apache-2.0
# Equivalent to the Deployment that Crossplane creates from
# cluster/crossplane/deploymentruntimeconfig.yaml.
apiVersion: apps/v1
kind: Deployment
metadata:
  namespace: provider-kea
  name: provider-kea
  labels: {app.kubernetes.io/name: provider-kea}
spec:
  replicas: 1
  selector:
    matchLabels: {app.kubernetes.io/name: provider-kea}
  template:
    metadata:
      labels: {app.kubernetes.io/name: provider-kea}
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "8080"
        prometheus.io/path: /metrics
    spec:
      serviceAccountName: provider-kea
      securityContext:
        runAsNonRoot: true # the image runs as user 65532
        seccompProfile: {type: RuntimeDefault}
      containers:
      - name: provider
        image: provider-kea # see images in kustomization.yaml
        # Only one pod is active at a time, during an upgrade or with several replicas.
        args: [--leader-election]
        ports:
        - {name: metrics, containerPort: 8080}
        - {name: probes, containerPort: 8081}
        livenessProbe:
          httpGet: {path: /healthz, port: probes}
        readinessProbe:
          httpGet: {path: /readyz, port: probes}
        resources:
          requests: {cpu: 100m, memory: 96Mi} # For 1,000 machines.
          limits: {memory: 1Gi} # For 40,000 machines. A CPU limit would slow down recovery.
        env:
        # Go collects garbage more often near this limit. Raise it together with the memory limit.
        - {name: GOMEMLIMIT, value: 900MiB}
        # The namespace of the leader election Lease.
        - name: POD_NAMESPACE
          valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities: {drop: [ALL]}
