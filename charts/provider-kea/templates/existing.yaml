# SPDX-License-Identifier: Apache-2.0
{{- /*
Helm deletes an object that the previous revision rendered and this one does not, unless the object has the keep policy.
If the user now names such an object as existing, this revision adds the policy and changes nothing else. Later
revisions do not render the object.
*/}}
{{- $objects := list }}
{{- range include "provider-kea.existingSecrets" . | fromJsonArray }}
{{- $objects = append $objects (lookup "v1" "Secret" $.Release.Namespace .) }}
{{- end }}
{{- if include "provider-kea.off" (.Values.serviceAccount).create }}
{{- $objects = append $objects (lookup "v1" "ServiceAccount" .Release.Namespace (include "provider-kea.serviceAccountName" .)) }}
{{- end }}
{{- range $objects }}
{{- /* In a subchart, the release's other objects belong to the parent chart. */}}
{{- if and (include "provider-kea.owns" (dict "root" $ "object" .)) (or $.Chart.IsRoot (eq .metadata.name "provider-kea")) }}
{{- $metadata := pick .metadata "namespace" "name" "labels" "annotations" }}
{{- $_ := set $metadata.annotations "helm.sh/resource-policy" "keep" }}
---
{{ set . "metadata" $metadata | toYaml }}
{{- end }}
{{- end }}
