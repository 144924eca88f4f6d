# SPDX-License-Identifier: Apache-2.0
{{- $values := .Values.serviceAccount | default dict }}
{{- if not (include "provider-kea.off" $values.create) }}
apiVersion: v1
kind: ServiceAccount
metadata:
  namespace: {{ .Release.Namespace | toJson }}
  name: {{ include "provider-kea.serviceAccountName" . | toJson }}
  {{- with $values.annotations }}
  annotations: {{ include "provider-kea.strings" . }}
  {{- end }}
{{- if include "provider-kea.off" $values.automount }}
automountServiceAccountToken: false
{{- end }}
{{- end }}
