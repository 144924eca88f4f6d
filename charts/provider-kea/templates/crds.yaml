# SPDX-License-Identifier: Apache-2.0
# helm install creates the CRDs in crds/, but helm upgrade neither creates nor changes them. This hook does both.
{{- $names := list }}
{{- $outdated := false }}
{{- range $file, $content := .Files.Glob "crds/*.yaml" }}
{{- $crd := $content | toString | fromYaml }}
{{- $names = append $names $crd.metadata.name }}
{{- $has := lookup "apiextensions.k8s.io/v1" "CustomResourceDefinition" "" $crd.metadata.name }}
{{- if ne (toJson $crd.spec.versions) (dig "spec" "versions" "" $has | toJson) }}
{{- $outdated = true }}
{{- end }}
{{- end }}
{{- if $outdated }}
{{- $hook := "pre-install,pre-upgrade" }}
apiVersion: v1
kind: ServiceAccount
metadata:
  namespace: {{ .Release.Namespace | toJson }}
  name: provider-kea-crds
  annotations:
    {{- include "provider-kea.hook" $hook | nindent 4 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: provider-kea-crds
  annotations:
    {{- include "provider-kea.hook" $hook | nindent 4 }}
rules:
- apiGroups: [apiextensions.k8s.io]
  resources: [customresourcedefinitions]
  resourceNames: {{ toJson $names }}
  verbs: [create, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: provider-kea-crds
  annotations:
    {{- include "provider-kea.hook" $hook | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: provider-kea-crds
subjects:
- kind: ServiceAccount
  namespace: {{ .Release.Namespace | toJson }}
  name: provider-kea-crds
---
{{ include "provider-kea.job" (dict "root" . "hook" $hook "name" "provider-kea-crds" "command" "apply-crds" "backoffLimit" 2) }}
{{- end }}
