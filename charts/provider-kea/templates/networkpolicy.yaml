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
  {{- if kindIs "slice" .Values.networkPolicy.egress }}
  egress: {{ toJson .Values.networkPolicy.egress }}
  {{- else }}
  egress:
  - ports:
    - {port: 53, protocol: UDP} # DNS
    - {port: 53, protocol: TCP}
    - {port: 443, protocol: TCP} # the Kubernetes API
    - {port: 6443, protocol: TCP}
    - {port: 8000, protocol: TCP} # kea-dhcp4
    - {port: 8006, protocol: TCP} # kea-dhcp6
  {{- end }}
{{- end }}
