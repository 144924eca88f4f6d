{{- /* SPDX-License-Identifier: Apache-2.0 */}}
{{- /* These Roles replace the rule for Secrets in rbac.yaml. A test compares them with cluster/confined. */}}
{{- range .Values.secretNamespaces | default list | uniq }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  namespace: {{ toJson . }}
  name: provider-kea-secrets
rules:
- apiGroups: [""]
  resources: [secrets]
  verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  namespace: {{ toJson . }}
  name: provider-kea-secrets
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: provider-kea-secrets
subjects:
- kind: ServiceAccount
  namespace: {{ $.Release.Namespace | toJson }}
  name: {{ include "provider-kea.serviceAccountName" $ | toJson }}
{{- end }}
