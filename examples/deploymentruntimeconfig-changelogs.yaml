# Enables change logs. The provider sends each change in Kea to a sidecar over a Unix socket, and
# the sidecar prints it.
#
# This is the default DeploymentRuntimeConfig, plus the lines marked "change log".
apiVersion: pkg.crossplane.io/v1beta1
kind: DeploymentRuntimeConfig
metadata:
  name: provider-kea
spec:
  serviceAccountTemplate:
    metadata:
      name: provider-kea # must match the ClusterRoleBinding
  deploymentTemplate:
    spec:
      selector: {} # required by the API; Crossplane fills it in
      template:
        spec:
          securityContext:
            runAsNonRoot: true
            runAsUser: 65532 # change log: both containers run as this user, to share the socket
            seccompProfile: {type: RuntimeDefault}
          volumes: # change log
          - name: changelogs
            emptyDir: {}
          containers:
          - name: package-runtime # Crossplane's name for the provider's container
            args:
            - --leader-election
            - --enable-changelogs # change log
            volumeMounts: # change log
            - name: changelogs
              mountPath: /var/run/changelogs
            ports:
            - {name: probes, containerPort: 8081}
            livenessProbe:
              httpGet: {path: /healthz, port: probes}
            readinessProbe:
              httpGet: {path: /readyz, port: probes}
            resources:
              requests: {cpu: 100m, memory: 96Mi}
              limits: {memory: 1Gi}
            env:
            - {name: GOMEMLIMIT, value: 900MiB}
            securityContext:
              allowPrivilegeEscalation: false
              readOnlyRootFilesystem: true
              capabilities: {drop: [ALL]}
          # change log: the sidecar. Replace registry.example.com with your registry for
          # Crossplane's images. The sidecar listens on /var/run/changelogs/changelogs.sock. To read
          # the change log, run kubectl logs with -c changelogs.
          - name: changelogs
            image: registry.example.com/crossplane/changelogs-sidecar:v0.0.1
            volumeMounts:
            - name: changelogs
              mountPath: /var/run/changelogs
            securityContext:
              allowPrivilegeEscalation: false
              readOnlyRootFilesystem: true
              capabilities: {drop: [ALL]}
