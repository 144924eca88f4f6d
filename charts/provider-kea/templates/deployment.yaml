# SPDX-License-Identifier: Apache-2.0
# A test compares the default Deployment with cluster/standalone/deployment.yaml.
{{- $settings := include "provider-kea.settings" . | fromJson }}
{{- $selector := dict "app.kubernetes.io/name" "provider-kea" }}
{{- $labels := include "provider-kea.strings" .Values.podLabels | fromJson | merge (deepCopy $selector) }}
{{- $annotations := dict "prometheus.io/scrape" "true" "prometheus.io/port" "8080" "prometheus.io/path" "/metrics" }}
{{- with and .Values.kea.url (include "provider-kea.secretData" .) }}
{{- /* New credentials restart the pods. derivePassword uses scrypt, which makes it slow to guess them from the checksum. */}}
{{- $_ := set $annotations "checksum/credentials" (derivePassword 1 "maximum" . $.Release.Name $.Release.Namespace | sha256sum) }}
{{- end }}
{{- $annotations = include "provider-kea.override" (dict "defaults" $annotations "value" .Values.podAnnotations) | fromJson }}
apiVersion: apps/v1
kind: Deployment
metadata:
  namespace: {{ .Release.Namespace | toJson }}
  name: provider-kea
  labels: {{ toJson $selector }}
spec:
  replicas: {{ coalesce $settings.replicaCount $settings.replicas "1" | atoi }}
  selector:
    matchLabels: {{ toJson $selector }}
  template:
    metadata:
      labels: {{ toJson $labels }}
      annotations: {{ include "provider-kea.strings" $annotations }}
    spec:
      serviceAccountName: {{ include "provider-kea.serviceAccountName" . | toJson }}
      enableServiceLinks: false # A Service named kea would set KEA_PORT.
      affinity: {{ include "provider-kea.affinity" . }}
      {{- with .Values.topologySpreadConstraints }}
      topologySpreadConstraints:
      {{- /* A constraint without a selector would count no pods. */}}
      {{- range . }}
      - {{ include "provider-kea.override" (dict "defaults" (dict "labelSelector" (dict "matchLabels" $selector)) "value" .) }}
      {{- end }}
      {{- end }}
      {{- include "provider-kea.pod" . | nindent 6 }}
      {{- with .Values.volumes }}
      volumes: {{ toJson . }}
      {{- end }}
      containers:
      - name: provider
        {{- include "provider-kea.container" . | nindent 8 }}
        args: {{ include "provider-kea.args" . }}
        env:
        {{- range include "provider-kea.env" . | fromJsonArray }}
        - {{ toJson . }}
        {{- end }}
        ports:
        - {name: metrics, containerPort: 8080}
        - {name: probes, containerPort: 8081}
        livenessProbe: {{ include "provider-kea.probe" (dict "path" "/healthz" "value" .Values.livenessProbe) }}
        readinessProbe: {{ include "provider-kea.probe" (dict "path" "/readyz" "value" .Values.readinessProbe) }}
        {{- with .Values.volumeMounts }}
        volumeMounts: {{ toJson . }}
        {{- end }}
