# SPDX-License-Identifier: Apache-2.0
# How Crossplane runs the provider. It fills in what is not here: the image, the
# metrics port 8080, POD_NAMESPACE.
apiVersion: pkg.crossplane.io/v1beta1
kind: DeploymentRuntimeConfig
metadata:
  name: provider-kea
spec:
  serviceAccountTemplate:
    metadata:
      name: provider-kea # the one that the ClusterRoleBinding names
  deploymentTemplate:
    spec:
      selector: {} # Crossplane's; the API asks for it
      template:
        spec:
          securityContext:
            runAsNonRoot: true # the image's user is 65532
            seccompProfile: {type: RuntimeDefault}
          containers:
          - name: package-runtime # Crossplane's name for the provider's container
            # While a new version replaces the old one, and with more replicas, one
            # of them works and the others wait.
            args: [--leader-election]
            ports:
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
            securityContext:
              allowPrivilegeEscalation: false
              readOnlyRootFilesystem: true
              capabilities: {drop: [ALL]}
