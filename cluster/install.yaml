# SPDX-License-Identifier: Apache-2.0
#
# Made by `make generate` of files in cluster/rbac and cluster/crossplane.
# What the provider does beyond what Crossplane's RBAC manager lets every
# provider do, which is to read, create and change its own kinds, and to use
# Secrets, events and leases. Nothing else is needed: whether it has what VitiStack
# takes, the provider asks by SelfSubjectAccessReview, which any user may do.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: provider-kea
rules:
# A KeaReservation goes with the hardware address of a NetworkConfiguration that
# it was made for. Crossplane lets no provider delete its own kinds.
- apiGroups: [kea.crossplane.io]
  resources: [keareservations]
  verbs: [delete]
# Versions before 72cf8b1 made a ProviderConfigUsage for each KeaReservation, with a
# finalizer that keeps its namespace from going. It is removed. Crossplane grants
# nothing for a kind that is no longer in the package.
- apiGroups: [kea.crossplane.io]
  resources: [providerconfigusages]
  verbs: [list, watch, patch]
# The UID of kube-system marks reservations in Kea as this cluster's, and a
# ProviderConfig's namespace tells whether it is going with all that is in it.
- apiGroups: [""]
  resources: [namespaces]
  verbs: [get]
# The labels of namespaces say which of them may use a ClusterProviderConfig with
# spec.access. Their metadata is kept in a cache: a changed label takes effect at
# once, and who may use what is not asked of the API server for each reservation.
# Without spec.access this can be left out: the provider works, and says that it is missing.
- apiGroups: [""]
  resources: [namespaces]
  verbs: [list, watch]
# While a new version is installed, Crossplane takes from the old pod all that it has granted to it. The pod
# could not give up the leader election's lease then, and the new one would wait until it runs out.
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  resourceNames: [crossplane-leader-election-provider-kea]
  verbs: [get, update]
# VitiStack, where it is installed: which machines there are, and in what network.
# Without VitiStack this and what follows can be left out.
- apiGroups: [vitistack.io]
  resources: [networkconfigurations, networknamespaces]
  verbs: [list, watch]
# The addresses that were reserved, for those who wait for them.
- apiGroups: [vitistack.io]
  resources: [networkconfigurations/status]
  verbs: [patch]
# kea-operator's finalizer is removed from a NetworkConfiguration that goes:
# no other controller does it.
- apiGroups: [vitistack.io]
  resources: [networkconfigurations]
  verbs: [patch]
---
# Crossplane names a provider's ServiceAccount after its revision, unless the
# DeploymentRuntimeConfig gives it a name that stays.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: provider-kea
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: provider-kea
subjects:
- kind: ServiceAccount
  namespace: crossplane-system
  name: provider-kea
---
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
---
apiVersion: pkg.crossplane.io/v1
kind: Provider
metadata:
  name: provider-kea
spec:
  package: registry.example.com/vitistack/provider-kea:v0.1.0
  packagePullPolicy: IfNotPresent # a version is never pushed twice
  revisionActivationPolicy: Automatic
  revisionHistoryLimit: 1 # the revision before, to go back to
  runtimeConfigRef:
    name: provider-kea
