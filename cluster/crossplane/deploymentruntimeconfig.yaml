# SPDX-License-Identifier: Apache-2.0
# Configures the Deployment that Crossplane creates for the provider. Crossplane adds the image, the
# metrics port 8080 and POD_NAMESPACE.
apiVersion: pkg.crossplane.io/v1beta1
kind: DeploymentRuntimeConfig
metadata:
  name: provider-kea
spec:
  serviceAccountTemplate:
    metadata:
      name: provider-kea # must match the ClusterRoleBinding in cluster/rbac
  deploymentTemplate:
    spec:
      selector: {} # required by the schema; Crossplane fills it in
      template:
        spec:
          securityContext:
            runAsNonRoot: true # the image runs as user 65532
            seccompProfile: {type: RuntimeDefault}
          containers:
          - name: package-runtime # Crossplane's name for the provider's container
            # Only one pod is active at a time, during an upgrade or with several replicas.
            args: [--leader-election]
            ports:
            - {name: probes, containerPort: 8081}
            livenessProbe:
              httpGet: {path: /healthz, port: probes}
            readinessProbe:
              httpGet: {path: /readyz, port: probes}
            resources:
              requests: {cpu: 100m, memory: 96Mi} # For 1,000 machines.
              limits: {memory: 1Gi} # For 40,000 machines. A CPU limit would slow down recovery.
            env:
            # Go collects garbage more often near this limit. Raise it together with the memory
            # limit.
            - {name: GOMEMLIMIT, value: 900MiB}
            securityContext:
              allowPrivilegeEscalation: false
              readOnlyRootFilesystem: true
              capabilities: {drop: [ALL]}
