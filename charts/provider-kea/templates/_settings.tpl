{{- /* All values that are set, as a JSON object of text by path, for example {"kea.tls.insecure": "true"}. */ -}}
{{- define "provider-kea.settings" -}}
{{- $settings := dict }}
{{- include "provider-kea.flatten" (dict "into" $settings "prefix" "" "values" .Values) }}
{{- toJson $settings }}
{{- end }}

{{- define "provider-kea.flatten" -}}
{{- range $key, $value := .values }}
{{- if and (kindIs "map" $value) (has (print $.prefix $key) (list "kea.subnetTemplate" "kea.dhcp6.subnetTemplate")) }}
{{- /* A template is one setting, because {} and an empty list of classes have a meaning. */}}
{{- $template := include "provider-kea.override" (dict "defaults" dict "value" $value) }}
{{- if or (ne $template "{}") (eq $.prefix "kea.dhcp6.") }}
{{- $_ := set $.into (print $.prefix $key) $template }}
{{- end }}
{{- else if kindIs "map" $value }}
{{- include "provider-kea.flatten" (dict "into" $.into "prefix" (print $.prefix $key ".") "values" $value) }}
{{- else if and $value (kindIs "slice" $value) (has (print $.prefix $key) (list "kea.secondaryUrls" "kea.dhcp6.secondaryUrls" "kea.formerClusterUIDs")) }}
{{- $_ := set $.into (print $.prefix $key) (join "," $value) }}
{{- else if not (has (toJson $value) (list "null" `""` "[]")) }}
{{- $_ := set $.into (print $.prefix $key) (include "provider-kea.text" $value) }}
{{- end }}
{{- end }}
{{- end }}

{{- /* spec.hosts of the ClusterProviderConfig as JSON, from kea.hosts and its alias hosts. */ -}}
{{- define "provider-kea.hosts" -}}
{{- include "provider-kea.hostsAt" (dict "root" . "paths" (list "hosts" "kea.hosts")) }}
{{- end }}

{{- /* spec.dhcp6.hosts of the ClusterProviderConfig as JSON. */ -}}
{{- define "provider-kea.dhcp6Hosts" -}}
{{- include "provider-kea.hostsAt" (dict "root" . "paths" (list "kea.dhcp6.hosts")) }}
{{- end }}

{{- /* The storage settings below .paths as JSON. A later path takes precedence. */ -}}
{{- define "provider-kea.hostsAt" -}}
{{- $settings := include "provider-kea.settings" .root | fromJson }}
{{- $hosts := dict }}
{{- range $path := .paths }}
{{- range $field := list "storage" "shared" "dhcp4Only" "persist" }}
{{- with get $settings (print $path "." $field) }}
{{- $_ := set $hosts $field (ternary . (include "provider-kea.on" . | eq "true") (has $field (list "storage" "persist"))) }}
{{- end }}
{{- end }}
{{- end }}
{{- toJson $hosts }}
{{- end }}

{{- /* spec.release of the ClusterProviderConfig as JSON. */ -}}
{{- define "provider-kea.release" -}}
{{- $settings := include "provider-kea.settings" . | fromJson }}
{{- $release := dict }}
{{- with get $settings "kea.release.delay" }}
{{- $_ := set $release "delay" . }}
{{- end }}
{{- with get $settings "kea.release.expireLease" }}
{{- $_ := set $release "expireLease" (include "provider-kea.on" . | eq "true") }}
{{- end }}
{{- toJson $release }}
{{- end }}

{{- /* The environment variable that each value sets, by the value's path. */ -}}
{{- define "provider-kea.variables" -}}
logging.level: LOG_LEVEL
maxConcurrentReconciles: MAX_CONCURRENT_RECONCILES
kea.strictDefaults: KEA_STRICT_DEFAULTS
{{- if .Values.kea.url }}
kea.url: KEA_URL
kea.port: KEA_PORT
kea.secondaryUrl: KEA_SECONDARY_URL
kea.secondaryUrls: KEA_SECONDARY_URLS
kea.timeoutSeconds: KEA_TIMEOUT_SECONDS
kea.disableKeepalives: KEA_DISABLE_KEEPALIVES
kea.requireClientClasses: KEA_REQUIRE_CLIENT_CLASSES
kea.access: KEA_ACCESS
kea.snapshotInterval: KEA_SNAPSHOT_INTERVAL
kea.subnetTemplate: KEA_SUBNET_TEMPLATE
kea.formerClusterUIDs: KEA_FORMER_CLUSTER_UIDS
kea.release.delay: KEA_RELEASE_DELAY
kea.release.expireLease: KEA_RELEASE_EXPIRE_LEASE
kea.tls.enabled: KEA_TLS_ENABLED
kea.tls.insecure: KEA_TLS_INSECURE
kea.tls.serverName: KEA_TLS_SERVER_NAME
kea.tls.caFile: KEA_TLS_CA_FILE
kea.tls.certFile: KEA_TLS_CERT_FILE
kea.tls.keyFile: KEA_TLS_KEY_FILE
kea.tls.secretName: KEA_TLS_SECRET_NAME
kea.tls.secretNamespace: KEA_TLS_SECRET_NAMESPACE
{{- range list "hosts" "kea.hosts" }}
{{ . }}.storage: KEA_HOSTS_STORAGE
{{ . }}.shared: KEA_HOSTS_SHARED
{{ . }}.dhcp4Only: KEA_HOSTS_DHCP4_ONLY
{{ . }}.persist: KEA_HOSTS_PERSIST
{{- end }}
{{- if (.Values.kea.dhcp6).url }}
kea.dhcp6.url: KEA_DHCP6_URL
kea.dhcp6.secondaryUrls: KEA_DHCP6_SECONDARY_URLS
kea.dhcp6.hosts.storage: KEA_DHCP6_HOSTS_STORAGE
kea.dhcp6.hosts.shared: KEA_DHCP6_HOSTS_SHARED
kea.dhcp6.hosts.persist: KEA_DHCP6_HOSTS_PERSIST
kea.dhcp6.subnetTemplate: KEA_DHCP6_SUBNET_TEMPLATE
{{- end }}
{{- end }}
{{- end }}

{{- /* The value env as a JSON list of Kubernetes EnvVars. The value is such a list, or a map. */ -}}
{{- define "provider-kea.userEnv" -}}
{{- $env := list }}
{{- if kindIs "slice" .Values.env }}
{{- /* A list replaces the map in values.yaml, and with it this default. */}}
{{- $defaults := list (dict "name" "GOMEMLIMIT" "value" "900MiB") }}
{{- range .Values.env }}
{{- $variable := deepCopy . }}
{{- if hasKey . "value" }}
{{- $_ := set $variable "value" (include "provider-kea.text" .value) }}
{{- end }}
{{- if eq .name "GOMEMLIMIT" }}
{{- $defaults = list }}
{{- end }}
{{- $env = append $env $variable }}
{{- end }}
{{- $env = concat $defaults $env }}
{{- else }}
{{- range $name, $value := include "provider-kea.strings" .Values.env | fromJson }}
{{- $env = append $env (dict "name" $name "value" $value) }}
{{- end }}
{{- end }}
{{- toJson $env }}
{{- end }}

{{- /* The provider's environment as a JSON list. The user's variables replace the chart's. */ -}}
{{- define "provider-kea.env" -}}
{{- $settings := include "provider-kea.settings" . | fromJson }}
{{- $chart := dict "POD_NAMESPACE" (dict "valueFrom" (dict "fieldRef" (dict "fieldPath" "metadata.namespace"))) }}
{{- if kindIs "slice" .Values.acceptedProviders }}
{{- /* An empty list differs from the default. */}}
{{- $_ := set $chart "ACCEPTED_PROVIDERS" (dict "value" (join "," .Values.acceptedProviders)) }}
{{- end }}
{{- with .Values.secretNamespaces }}
{{- $_ := set $chart "SECRET_NAMESPACES" (dict "value" (uniq . | join ",")) }}
{{- end }}
{{- if .Values.kea.url }}
{{- /* As in kea-operator's chart, an empty port leaves the URLs as they are. */}}
{{- $_ := set $chart "KEA_PORT" (dict "value" (ternary "" "8000" (hasKey .Values.kea "port"))) }}
{{- $auth := .Values.kea.auth | default dict }}
{{- $keys := dict "KEA_BASIC_AUTH_USERNAME" "username" "KEA_BASIC_AUTH_PASSWORD" "password" }}
{{- range $name, $key := $keys }}
{{- if $auth.existingSecret }}
{{- $ref := dict "name" $auth.existingSecret "key" (get $auth (print $key "Key") | default $key) }}
{{- $_ := set $chart $name (dict "valueFrom" (dict "secretKeyRef" $ref)) }}
{{- else if include "provider-kea.secretData" $ }}
{{- $ref := dict "name" (include "provider-kea.secretName" $) "key" $key }}
{{- $_ := set $chart $name (dict "valueFrom" (dict "secretKeyRef" $ref)) }}
{{- end }}
{{- end }}
{{- end }}
{{- /* In option data, the kubelet would replace $$ with $, and $(NAME) with a variable such as the password. */}}
{{- range $path := list "kea.subnetTemplate" "kea.dhcp6.subnetTemplate" }}
{{- $_ := set $settings $path (get $settings $path | replace "$" "$$") }}
{{- end }}
{{- /* The paths are sorted, so kea.hosts replaces hosts. */}}
{{- range $path, $name := include "provider-kea.variables" . | fromYaml }}
{{- with get $settings $path }}
{{- $_ := set $chart $name (dict "value" .) }}
{{- end }}
{{- end }}
{{- $env := include "provider-kea.userEnv" . | fromJsonArray }}
{{- range $env }}
{{- $_ := unset $chart .name }}
{{- end }}
{{- range $name, $variable := $chart }}
{{- $env = append $env (set $variable "name" $name) }}
{{- end }}
{{- toJson $env }}
{{- end }}

{{- /* The scheme that the provider adds to a URL without one: "https://" or "http://". */ -}}
{{- define "provider-kea.defaultScheme" -}}
{{- $scheme := "http://" }}
{{- range include "provider-kea.env" . | fromJsonArray }}
{{- $enablesTLS := and (eq .name "KEA_TLS_ENABLED") (include "provider-kea.on" .value) }}
{{- $namesSecret := and (eq .name "KEA_TLS_SECRET_NAME") (or .value .valueFrom) }}
{{- if or $enablesTLS $namesSecret }}
{{- $scheme = "https://" }}
{{- end }}
{{- end }}
{{- $scheme }}
{{- end }}

{{- /* The provider's arguments as a JSON list. If a flag is repeated, the last one applies. */ -}}
{{- define "provider-kea.args" -}}
{{- $args := list "--leader-election" }}
{{- /* The flag would override the variable. */}}
{{- $variable := false }}
{{- range include "provider-kea.userEnv" . | fromJsonArray }}
{{- $variable = or $variable (eq .name "MANAGE_SUBNETS") }}
{{- end }}
{{- if $variable }}
{{- else if include "provider-kea.off" .Values.manageSubnets }}
{{- $args = append $args "--manage-subnets=false" }}
{{- else if or .Values.kea.url (include "provider-kea.on" .Values.manageSubnets) }}
{{- $args = append $args "--manage-subnets" }}
{{- end }}
{{- range concat (.Values.args | default list) (.Values.extraArgs | default list) }}
{{- $args = append $args (include "provider-kea.text" .) }}
{{- end }}
{{- toJson $args }}
{{- end }}
