{{- /* SPDX-License-Identifier: Apache-2.0 */}}
{{- if include "provider-kea.on" (.Values.networkPolicy).enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  namespace: {{ .Release.Namespace | toJson }}
  name: provider-kea
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/name: provider-kea}
  policyTypes: [Ingress, Egress]
  {{- /* An empty list denies all traffic, so only a missing list selects the default. */}}
  {{- if kindIs "slice" .Values.networkPolicy.ingress }}
  ingress: {{ toJson .Values.networkPolicy.ingress }}
  {{- else }}
  ingress:
  - ports:
    - {port: metrics, protocol: TCP}
    - {port: probes, protocol: TCP}
  {{- end }}
  egress: {{ include "provider-kea.egress" (dict "root" . "ports" (include "provider-kea.keaPorts" . | fromJsonArray)) }}
{{- end }}
