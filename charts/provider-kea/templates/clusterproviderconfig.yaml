# SPDX-License-Identifier: Apache-2.0
{{- /* With kea.url, the provider creates this object, because Helm cannot create it in the upgrade that installs its CRD. */}}
{{- $kea := .Values.kea }}
{{- if $kea.servers }}
{{- $namespace := .Release.Namespace | toJson }}
{{- $settings := include "provider-kea.settings" . | fromJson }}
{{- $secret := include "provider-kea.secretName" . }}
{{- $credentials := ($kea.credentials).existingSecret | default (and (or ($kea.credentials).username ($kea.credentials).password) $secret) }}
{{- $ca := ($kea.tls).existingSecret | default (and ($kea.tls).ca $secret) }}
apiVersion: kea.crossplane.io/v1alpha1
kind: ClusterProviderConfig
metadata:
  name: default
  annotations:
    # KeaReservations and KeaSubnets outlive the release, and cannot be removed from Kea without this object.
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false
spec:
  servers: {{ toJson $kea.servers }}
  {{- with include "provider-kea.hosts" . | fromJson }}
  hosts: {{ toJson . }}
  {{- end }}
  {{- with ($kea.dhcp6).servers }}
  dhcp6:
    servers: {{ toJson . }}
    {{- with include "provider-kea.dhcp6Hosts" $ | fromJson }}
    hosts: {{ toJson . }}
    {{- end }}
    {{- with get $settings "kea.dhcp6.subnetTemplate" }}
    subnetTemplate: {{ . }}
    {{- end }}
  {{- end }}
  {{- with include "provider-kea.release" . | fromJson }}
  release: {{ toJson . }}
  {{- end }}
  {{- with $kea.access }}
  access: {{ toJson . }}
  {{- end }}
  {{- with get $settings "kea.subnetTemplate" }}
  subnetTemplate: {{ . }}
  {{- end }}
  {{- with $kea.formerClusterUIDs }}
  formerClusterUIDs: {{ toJson . }}
  {{- end }}
  {{- with get $settings "kea.timeoutSeconds" }}
  timeout: {{ print . "s" | toJson }}
  {{- end }}
  {{- with $kea.snapshotInterval }}
  snapshotInterval: {{ toJson . }}
  {{- end }}
  {{- with $credentials }}
  credentials:
    source: Secret
    secretRef: {namespace: {{ $namespace }}, name: {{ toJson . }}}
  {{- end }}
  {{- if or $ca ($kea.tls).clientCertificateSecret }}
  tls:
    {{- with $ca }}
    caSecretRef: {namespace: {{ $namespace }}, name: {{ toJson . }}, key: ca.crt}
    {{- end }}
    {{- with $kea.tls.clientCertificateSecret }}
    clientCertificateSecretRef: {namespace: {{ $namespace }}, name: {{ toJson . }}}
    {{- end }}
  {{- end }}
{{- end }}
