# SPDX-License-Identifier: Apache-2.0
#
# Made by `make generate` of files in cluster/rbac and cluster/crossplane.
# Permissions that the provider needs in addition to those from Crossplane's RBAC manager.
# Crossplane already lets a provider read, create and update its own kinds, and use Secrets, events
# and Leases. The provider checks its permissions with SelfSubjectAccessReviews, which every
# authenticated user may create.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: provider-kea
rules:
# Delete a KeaReservation or KeaReservation6 when its MAC address is removed from the
# NetworkConfiguration. Crossplane does not let providers delete their own kinds.
- apiGroups: [kea.crossplane.io]
  resources: [keareservations, keareservation6s]
  verbs: [delete]
# Restore the owner reference of a generated KeaSubnet or KeaSubnet6. The admission plugin
# OwnerReferencesPermissionEnforcement, which OpenShift enables, requires delete for that change.
- apiGroups: [kea.crossplane.io]
  resources: [keasubnets, keasubnet6s]
  verbs: [delete]
# Remove the finalizer from the ProviderConfigUsages that older versions created, because it blocks
# namespace deletion. Crossplane grants no access to a kind that is no longer in the package.
- apiGroups: [kea.crossplane.io]
  resources: [providerconfigusages]
  verbs: [list, patch]
# Read the UID of kube-system, which identifies this cluster in Kea's ownership markers, and check
# whether a ProviderConfig's namespace is terminating.
- apiGroups: [""]
  resources: [namespaces]
  verbs: [get]
# Watch namespace labels, which spec.access of a ClusterProviderConfig selects on. The watch applies
# a label change immediately and avoids an API request per reservation. If you do not use
# spec.access you can omit this rule: the provider logs the missing permission and keeps working.
- apiGroups: [""]
  resources: [namespaces]
  verbs: [list, watch]
# Release the leader election Lease during an upgrade. Crossplane revokes the old pod's permissions
# before the pod exits, so without this rule the new pod would wait for the Lease to expire.
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  resourceNames: [crossplane-leader-election-provider-kea]
  verbs: [get, update]
# Watch VitiStack's machines and networks. If you do not use VitiStack, you can omit this rule and
# the two that follow.
- apiGroups: [vitistack.io]
  resources: [networkconfigurations, networknamespaces]
  verbs: [list, watch]
# Report the reserved addresses in the NetworkConfiguration's status.
- apiGroups: [vitistack.io]
  resources: [networkconfigurations/status]
  verbs: [patch]
# Remove kea-operator's finalizer from deleted NetworkConfigurations. No other controller does.
- apiGroups: [vitistack.io]
  resources: [networkconfigurations]
  verbs: [patch]
---
# This binding needs the fixed ServiceAccount name that the DeploymentRuntimeConfig sets. By
# default, Crossplane names the ServiceAccount after the provider's revision.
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
# After a restart, only a resource's status tells the provider what the resource had in Kea. Crossplane's role
# crossplane-edit lets a tenant write the status, and so get past spec.access. This policy limits status writes
# to those who may write the status of a ClusterProviderConfig: the provider, and the cluster's administrators.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: provider-kea-status
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
    - apiGroups: [kea.crossplane.io]
      apiVersions: ["*"]
      operations: [UPDATE]
      resources: ["*/status"]
      scope: Namespaced
  validations:
  - expression: authorizer.group('kea.crossplane.io').resource('clusterproviderconfigs').subresource('status').check('patch').allowed()
    message: only provider-kea and the cluster's administrators may write this status; change the spec instead
    reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: provider-kea-status
spec:
  policyName: provider-kea-status
  validationActions: [Deny]
---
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
---
apiVersion: pkg.crossplane.io/v1
kind: Provider
metadata:
  name: provider-kea
spec:
  package: registry.example.com/vitistack/provider-kea:v0.13.2
  packagePullPolicy: IfNotPresent # version tags are never overwritten
  revisionActivationPolicy: Automatic
  revisionHistoryLimit: 1 # keep the previous revision for rollback
  runtimeConfigRef:
    name: provider-kea
