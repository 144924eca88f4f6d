{{- /*
With --reuse-values, Helm replaces this chart's values.yaml with that of the previous chart, which may be kea-operator's.
Any value can therefore be missing. The templates contain the defaults, and read nested values as in (.Values.a).b.
*/ -}}

{{- define "provider-kea.image" -}}
{{ printf "%s:%s" .Values.image.repository (.Values.image.tag | default .Chart.AppVersion) | toJson }}
{{- end }}

{{- define "provider-kea.serviceAccountName" -}}
{{ (.Values.serviceAccount).name | default "provider-kea" | toString }}
{{- end }}

{{- /* Formats a value as a string. toString would format large numbers with an exponent. */ -}}
{{- define "provider-kea.text" -}}
{{ if kindIs "string" . }}{{ . }}{{ else if not (kindIs "invalid" .) }}{{ toJson . }}{{ end }}
{{- end }}

{{- /* Labels or annotations as a JSON object of strings. --set creates booleans and numbers. */ -}}
{{- define "provider-kea.strings" -}}
{{- $strings := dict }}
{{- range $key, $value := . }}
{{- if not (kindIs "invalid" $value) }}
{{- $_ := set $strings $key (include "provider-kea.text" $value) }}
{{- end }}
{{- end }}
{{- toJson $strings }}
{{- end }}

{{- /* "true" if a boolean or string value is true. A plain if would treat the string "false" as true. */ -}}
{{- define "provider-kea.on" -}}
{{ if has (toString . | lower) (list "true" "t" "1") }}true{{ end }}
{{- end }}

{{- /* "true" if a boolean or string value is false. An unset value is neither on nor off. */ -}}
{{- define "provider-kea.off" -}}
{{ if has (toString . | lower) (list "false" "f" "0") }}true{{ end }}
{{- end }}

{{- /* "true" if global.rbac.aggregateClusterRoles is true. */ -}}
{{- define "provider-kea.aggregatesRoles" -}}
{{- $settings := include "provider-kea.settings" . | fromJson }}
{{- include "provider-kea.on" (get $settings "global.rbac.aggregateClusterRoles") }}
{{- end }}

{{- /* Overrides the map .defaults with the fields of .value, as JSON. A null field removes the default. */ -}}
{{- define "provider-kea.override" -}}
{{- $result := deepCopy .defaults }}
{{- range $key, $value := .value }}
{{- if kindIs "invalid" $value }}
{{- $_ := unset $result $key }}
{{- else }}
{{- $_ := set $result $key $value }}
{{- end }}
{{- end }}
{{- toJson $result }}
{{- end }}

{{- /* The probe .value as JSON. By default, it requests .path. */ -}}
{{- define "provider-kea.probe" -}}
{{- $probe := include "provider-kea.override" (dict "defaults" dict "value" .value) | fromJson }}
{{- if not (or $probe.exec $probe.grpc $probe.tcpSocket) }}
{{- $_ := set $probe "httpGet" (merge ($probe.httpGet | default dict) (dict "path" .path "port" "probes")) }}
{{- end }}
{{- /* kea-operator serves its probes on another port. */}}
{{- range compact (list $probe.httpGet $probe.tcpSocket) }}
{{- if has (toString .port) (list "9995" "health") }}
{{- $_ := set . "port" "probes" }}
{{- end }}
{{- end }}
{{- toJson $probe }}
{{- end }}

{{- /* The fields that the pods of the provider and of the hooks have in common. */ -}}
{{- define "provider-kea.pod" -}}
{{- $defaults := dict "runAsNonRoot" true "seccompProfile" (dict "type" "RuntimeDefault") -}}
securityContext: {{ include "provider-kea.override" (dict "defaults" $defaults "value" .Values.podSecurityContext) }}
{{- with .Values.imagePullSecrets }}
imagePullSecrets: {{ toJson . }}
{{- end }}
{{- with .Values.nodeSelector }}
nodeSelector: {{ include "provider-kea.strings" . }}
{{- end }}
{{- with .Values.tolerations }}
tolerations: {{ toJson . }}
{{- end }}
{{- with .Values.priorityClassName }}
priorityClassName: {{ toJson . }}
{{- end }}
{{- end }}

{{- /* The fields that the containers of the provider and of the hooks have in common. */ -}}
{{- define "provider-kea.container" -}}
{{- $defaults := dict "allowPrivilegeEscalation" false "readOnlyRootFilesystem" true "capabilities" (dict "drop" (list "ALL")) -}}
image: {{ include "provider-kea.image" . }}
{{- with .Values.image.pullPolicy }}
imagePullPolicy: {{ toJson . }}
{{- end }}
resources: {{ toJson .Values.resources }}
securityContext: {{ include "provider-kea.override" (dict "defaults" $defaults "value" .Values.securityContext) }}
{{- end }}

{{- /*
The provider's affinity as JSON: the user's, and an anti-affinity to kea-operator's pods.

Helm creates new objects before it deletes old ones, and kea-operator has no leader election. All Linux nodes are one
topology domain of kubernetes.io/os, so the scheduler starts the provider only after kea-operator has exited. The
scheduler applies the rule in both directions: after helm rollback, kea-operator waits for the provider to exit.
*/ -}}
{{- define "provider-kea.affinity" -}}
{{- $affinity := deepCopy (.Values.affinity | default dict) }}
{{- $anti := $affinity.podAntiAffinity | default dict }}
{{- $terms := $anti.requiredDuringSchedulingIgnoredDuringExecution | default list }}
{{- $selectors := list (dict "app.kubernetes.io/name" "kea-operator") }}
{{- /* kea-operator's chart puts nameOverride into this label. */}}
{{- with .Values.nameOverride }}
{{- $selectors = append $selectors (dict "app.kubernetes.io/name" (toString . | trunc 63 | trimSuffix "-") "app.kubernetes.io/instance" $.Release.Name) }}
{{- end }}
{{- range $selectors }}
{{- $terms = append $terms (dict "topologyKey" "kubernetes.io/os" "labelSelector" (dict "matchLabels" .)) }}
{{- end }}
{{- set $affinity "podAntiAffinity" (set $anti "requiredDuringSchedulingIgnoredDuringExecution" $terms) | toJson }}
{{- end }}

{{- /* The annotations of an object that exists only while a hook runs. */ -}}
{{- define "provider-kea.hook" -}}
helm.sh/hook: {{ . }}
helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
{{- end }}

{{- /* A hook Job that runs a command of the provider. The Job, its ServiceAccount and its NetworkPolicy are called .name. */ -}}
{{- define "provider-kea.job" -}}
{{- if include "provider-kea.on" (.root.Values.networkPolicy).enabled -}}
# The release's own policy exists neither before the installation nor after the deletion.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  namespace: {{ .root.Release.Namespace | toJson }}
  name: {{ .name }}
  annotations:
    {{- include "provider-kea.hook" .hook | nindent 4 }}
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/name: {{ .name }}}
  policyTypes: [Ingress, Egress]
  egress: {{ include "provider-kea.egress" (dict "root" .root "ports" list) }}
---
{{ end -}}
apiVersion: batch/v1
kind: Job
metadata:
  namespace: {{ .root.Release.Namespace | toJson }}
  name: {{ .name }}
  annotations:
    {{- include "provider-kea.hook" .hook | nindent 4 }}
    helm.sh/hook-weight: "1" # after its ServiceAccount and roles
    helm.sh/hook-output-log-policy: hook-failed
spec:
  {{- with .backoffLimit }}
  backoffLimit: {{ . }}
  {{- end }}
  template:
    metadata:
      labels: {app.kubernetes.io/name: {{ .name }}}
    spec:
      serviceAccountName: {{ .name }}
      restartPolicy: Never
      {{- include "provider-kea.pod" .root | nindent 6 }}
      {{- /* A pod anti-affinity between replicas could keep the hook from running beside them. */}}
      {{- with (.root.Values.affinity).nodeAffinity }}
      affinity: {{ dict "nodeAffinity" . | toJson }}
      {{- end }}
      containers:
      - name: provider
        {{- include "provider-kea.container" .root | nindent 8 }}
        args: [{{ .command }}]
        env:
        - name: POD_NAMESPACE
          valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
{{- end }}
