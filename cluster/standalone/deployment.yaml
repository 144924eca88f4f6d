# SPDX-License-Identifier: Apache-2.0
# The same as cluster/crossplane/deploymentruntimeconfig.yaml makes with Crossplane.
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
        runAsNonRoot: true # the image's user is 65532
        seccompProfile: {type: RuntimeDefault}
      containers:
      - name: provider
        image: provider-kea # see images in kustomization.yaml
        # While a new version replaces the old one, and with more replicas, one of
        # them works and the others wait.
        args: [--leader-election]
        ports:
        - {name: metrics, containerPort: 8080}
        - {name: probes, containerPort: 8081}
        livenessProbe:
          httpGet: {path: /healthz, port: probes}
        readinessProbe:
          httpGet: {path: /readyz, port: probes}
        resources:
          requests: {cpu: 100m, memory: 96Mi} # 80 MB at 1,000 machines
          limits: {memory: 1Gi} # 600 MB at 50,000. No limit of CPU: it would slow down what is seldom, and brief
        env:
        # Go's collector works harder near the limit, instead of being killed there.
        - {name: GOMEMLIMIT, value: 900MiB}
        # Where the lease of the leader election is.
        - name: POD_NAMESPACE
          valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities: {drop: [ALL]}
