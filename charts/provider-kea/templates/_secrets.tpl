{{- /* The names of the Secrets in the release's namespace that the user provides, as a JSON list. */ -}}
{{- define "provider-kea.existingSecrets" -}}
{{- $kea := .Values.kea }}
{{- $names := list ($kea.credentials).existingSecret ($kea.auth).existingSecret ($kea.tls).existingSecret ($kea.tls).clientCertificateSecret }}
{{- if eq (($kea.tls).secretNamespace | default .Release.Namespace) .Release.Namespace }}
{{- $names = append $names ($kea.tls).secretName }}
{{- end }}
{{- range .Values.imagePullSecrets }}
{{- $names = append $names .name }}
{{- end }}
{{- $names | compact | uniq | toJson }}
{{- end }}

{{- /* "true" if Helm would delete .object, the result of a lookup, together with the release of .root. */ -}}
{{- define "provider-kea.owns" -}}
{{- $annotations := dig "metadata" "annotations" dict .object }}
{{- if and
  (eq (get $annotations "meta.helm.sh/release-name") .root.Release.Name)
  (ne (get $annotations "helm.sh/resource-policy") "keep") }}true{{ end }}
{{- end }}

{{- /*
The name of the Secret for inline credentials: provider-kea, unless that Secret is the user's. With --take-ownership,
Helm would overwrite the user's Secret, and later delete it.
*/ -}}
{{- define "provider-kea.secretName" -}}
{{- $existing := include "provider-kea.existingSecrets" . | fromJsonArray }}
{{- $name := "" }}
{{- range $i := until (len $existing | add 10 | int) }}
{{- $candidate := ternary "provider-kea" (printf "provider-kea-%d" $i) (eq $i 0) }}
{{- if not (has $candidate $existing) }}
{{- $live := lookup "v1" "Secret" $.Release.Namespace $candidate }}
{{- if or (not $live) (include "provider-kea.owns" (dict "root" $ "object" $live)) }}
{{- $name = $candidate }}
{{- break }}
{{- end }}
{{- end }}
{{- end }}
{{- required "The Secret provider-kea and its numbered alternatives already exist and are not part of this release. Store the credentials in your own Secret, and set the existingSecret values." $name }}
{{- end }}

{{- /* The inline credentials that are in use, as a JSON object. Empty if there are none. */ -}}
{{- define "provider-kea.secretData" -}}
{{- $kea := .Values.kea }}
{{- $credentials := ternary $kea.auth $kea.credentials (not $kea.servers) | default dict }}
{{- $data := dict "username" (include "provider-kea.text" $credentials.username) "password" (include "provider-kea.text" $credentials.password) }}
{{- $inline := and (not $credentials.existingSecret) (or $data.username $data.password) }}
{{- if $kea.servers }}
{{- if or $inline (and ($kea.tls).ca (not $kea.tls.existingSecret)) }}
{{- set $data "ca.crt" (($kea.tls).ca | default "") | toJson }}
{{- end }}
{{- else if and $kea.url $inline $data.username }}
{{- toJson $data }}
{{- end }}
{{- end }}
