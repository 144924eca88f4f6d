# SPDX-License-Identifier: Apache-2.0
{{- define "provider-kea.monitoringMetadata" -}}
namespace: {{ .values.namespace | default .root.Release.Namespace | toString | toJson }}
name: {{ .name }}
labels: {{ include "provider-kea.override" (dict "defaults" (.labels | default dict) "value" .values.labels) | fromJson | include "provider-kea.strings" }}
annotations: {{ include "provider-kea.strings" .values.annotations }}
{{- end }}

{{- if include "provider-kea.on" (.Values.podMonitor).enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  {{- include "provider-kea.monitoringMetadata" (dict "root" . "values" .Values.podMonitor "name" "provider-kea") | nindent 2 }}
spec:
  namespaceSelector:
    matchNames: [{{ .Release.Namespace | toJson }}]
  selector:
    matchLabels: {app.kubernetes.io/name: provider-kea}
  podMetricsEndpoints:
  - port: metrics
    {{- with .Values.podMonitor.interval }}
    interval: {{ toJson . }}
    {{- end }}
{{- end }}

{{- if include "provider-kea.on" (.Values.prometheusRule).enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  {{- include "provider-kea.monitoringMetadata" (dict "root" . "values" .Values.prometheusRule "name" "provider-kea") | nindent 2 }}
spec:
  {{- (.Files.Get "files/rules.yaml" | fromYaml).spec | toYaml | nindent 2 }}
{{- end }}

{{- if include "provider-kea.on" (.Values.dashboard).enabled }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  {{- $labels := dict "grafana_dashboard" "1" }}
  {{- include "provider-kea.monitoringMetadata" (dict "root" . "values" .Values.dashboard "name" "provider-kea-dashboard" "labels" $labels) | nindent 2 }}
data:
  provider-kea.json: |-
    {{- .Files.Get "files/dashboard.json" | trim | nindent 4 }}
{{- end }}
