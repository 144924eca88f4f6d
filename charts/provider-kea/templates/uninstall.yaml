# SPDX-License-Identifier: Apache-2.0
# KeaReservations, KeaSubnets and provider configurations outlive the release. This hook removes
# the provider's finalizers, which would otherwise block their deletion forever.
{{- if not (include "provider-kea.off" (.Values.uninstallHook).enabled) }}
{{- $hook := "post-delete" }}
apiVersion: v1
kind: ServiceAccount
metadata:
  namespace: {{ .Release.Namespace | toJson }}
  name: provider-kea-uninstall
  annotations:
    {{- include "provider-kea.hook" $hook | nindent 4 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: provider-kea-uninstall
  annotations:
    {{- include "provider-kea.hook" $hook | nindent 4 }}
rules:
- apiGroups: [kea.crossplane.io]
  resources: [keareservations, keareservation6s, keasubnets, keasubnet6s, clusterproviderconfigs, providerconfigs]
  verbs: [list, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: provider-kea-uninstall
  annotations:
    {{- include "provider-kea.hook" $hook | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: provider-kea-uninstall
subjects:
- kind: ServiceAccount
  namespace: {{ .Release.Namespace | toJson }}
  name: provider-kea-uninstall
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  namespace: {{ .Release.Namespace | toJson }}
  name: provider-kea-uninstall
  annotations:
    {{- include "provider-kea.hook" $hook | nindent 4 }}
rules:
# Check that the provider is gone, because a running provider would add the finalizers again.
- apiGroups: [apps]
  resources: [deployments]
  resourceNames: [provider-kea]
  verbs: [get]
- apiGroups: [""]
  resources: [pods]
  verbs: [list]
# Delete the leader election Lease. The provider loses its permissions before it can release it.
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  resourceNames: [crossplane-leader-election-provider-kea]
  verbs: [delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  namespace: {{ .Release.Namespace | toJson }}
  name: provider-kea-uninstall
  annotations:
    {{- include "provider-kea.hook" $hook | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: provider-kea-uninstall
subjects:
- kind: ServiceAccount
  namespace: {{ .Release.Namespace | toJson }}
  name: provider-kea-uninstall
---
{{ include "provider-kea.job" (dict "root" . "hook" $hook "name" "provider-kea-uninstall" "command" "remove-finalizers") }}
{{- end }}
