# SPDX-License-Identifier: Apache-2.0
{{- with .Values.kea }}
{{- if .servers }}
{{- $namespace := $.Release.Namespace }}
{{- $inlineCredentials := and (not .credentials.existingSecret) (or .credentials.username .credentials.password) }}
{{- $inlineCA := and (not .tls.existingSecret) .tls.ca }}
{{- $secret := include "provider-kea.secretName" $ }}
{{- $credentials := .credentials.existingSecret | default (and $inlineCredentials $secret) }}
{{- $ca := .tls.existingSecret | default (and $inlineCA $secret) }}
apiVersion: kea.crossplane.io/v1alpha1
kind: ClusterProviderConfig
metadata:
  name: default
  annotations:
    # KeaReservations and KeaSubnets need it to be removed from Kea, whoever does that after this installation.
    helm.sh/resource-policy: keep
spec:
  servers: {{ toJson .servers }}
  {{- with $credentials }}
  credentials:
    source: Secret
    secretRef: {namespace: {{ $namespace }}, name: {{ . }}}
  {{- end }}
  {{- if or $ca .tls.clientCertificateSecret }}
  tls:
    {{- with $ca }}
    caSecretRef: {namespace: {{ $namespace }}, name: {{ . }}, key: ca.crt}
    {{- end }}
    {{- with .tls.clientCertificateSecret }}
    clientCertificateSecretRef: {namespace: {{ $namespace }}, name: {{ . }}}
    {{- end }}
  {{- end }}
{{- if or $inlineCredentials $inlineCA }}
---
apiVersion: v1
kind: Secret
metadata:
  namespace: {{ $namespace }}
  name: {{ $secret }}
stringData: {{ dict "username" .credentials.username "password" .credentials.password "ca.crt" .tls.ca | toJson }}
{{- end }}
{{- end }}
{{- end }}
