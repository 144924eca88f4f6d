{{- /* SPDX-License-Identifier: Apache-2.0 */}}
{{- if include "provider-kea.on" (.Values.podDisruptionBudget).enabled }}
{{- $settings := include "provider-kea.settings" . | fromJson }}
{{- $minAvailable := get $settings "podDisruptionBudget.minAvailable" }}
{{- $maxUnavailable := get $settings "podDisruptionBudget.maxUnavailable" }}
{{- if and $minAvailable $maxUnavailable }}
{{- fail "podDisruptionBudget.minAvailable and podDisruptionBudget.maxUnavailable are both set. Remove one of them." }}
{{- end }}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  namespace: {{ .Release.Namespace | toJson }}
  name: provider-kea
spec:
  selector:
    matchLabels: {app.kubernetes.io/name: provider-kea}
  {{- if $maxUnavailable }}
  maxUnavailable: {{ $maxUnavailable }}
  {{- else }}
  minAvailable: {{ $minAvailable | default 1 }}
  {{- end }}
  {{- with .Values.podDisruptionBudget.unhealthyPodEvictionPolicy }}
  unhealthyPodEvictionPolicy: {{ . }}
  {{- end }}
{{- end }}
