{{- /* The values that are set and have no effect, as a JSON object of reasons by path. */ -}}
{{- define "provider-kea.ignored" -}}
{{- $settings := include "provider-kea.settings" . | fromJson }}
{{- $kea := .Values.kea }}
{{- $scheme := include "provider-kea.defaultScheme" . }}
{{- $plainHTTP := true }}
{{- range pick $settings "kea.url" "kea.secondaryUrl" "kea.secondaryUrls" "kea.dhcp6.url" "kea.dhcp6.secondaryUrls" | values | join "," | splitList "," | compact }}
{{- $url := ternary (trim .) (print $scheme (trim .)) (contains "://" .) }}
{{- $plainHTTP = and $plainHTTP (hasPrefix "http://" $url) }}
{{- end }}

{{- /* Each rule is a condition, a pattern of paths, and a reason. The first rule that matches applies. */}}
{{- $rules := list
  (list true `(service|ingress)\..*` "the provider serves only metrics and probes, on the pod's ports")
  (list true `autoscaling\..*` "only one replica is active; set replicaCount for standby replicas")
  (list true `nameOverride|fullnameOverride` "the names of the chart's objects are fixed")
  (list true `development|logging\.(jsonLogging|colorize|addCaller|disableStacktrace|unescapeMultiline)` "the log format is always JSON")
  (list true `leaderElection\.enabled` "leader election is always on")
  (list true `kea\.connectTimeoutSeconds` "kea.timeoutSeconds also limits the time to connect")
  (list true `kea\.(primaryRetries|retryBackoff|retryMaxBackoff|primaryCooldown)` "the provider writes to all servers instead of failing over")
  (list true `kea\.pinReservations` "the provider always reserves the leased address")
  (list true `kea\.cleanupTimeout` "a deletion waits until Kea has confirmed it")
  (list true `podLabels\.app\.kubernetes\.io/name` "the Deployment selects its pods by this label")
  (list (and (hasKey $settings "replicaCount") (ne (get $settings "replicas") "1")) `replicas` "replicaCount takes precedence")
  (list (include "provider-kea.off" (.Values.serviceAccount).create) `serviceAccount\.(automount|annotations\..*)` "serviceAccount.create is false")
  (list (not (or $kea.url $kea.servers)) `(kea\.)?hosts\..*|kea\.release\..*|kea\.access` "requires kea.url or kea.servers")
  (list (not (or $kea.url $kea.servers)) `kea\.(timeoutSeconds|snapshotInterval|subnetTemplate|formerClusterUIDs)` "requires kea.url or kea.servers")
  (list (not $kea.url) `kea\.requireClientClasses` "requires kea.url; with kea.servers, use kea.subnetTemplate.evaluateAdditionalClasses")
  (list (not $kea.url) `kea\.(port|secondaryUrls?|disableKeepalives|auth\..*)` "requires kea.url")
  (list (not $kea.url) `kea\.tls\.(enabled|insecure|serverName|caFile|certFile|keyFile|secretName|secretNamespace)` "requires kea.url")
  (list (not $kea.servers) `kea\.credentials\..*` "requires kea.servers; with kea.url, use kea.auth")
  (list (not $kea.servers) `kea\.tls\.(ca|existingSecret|clientCertificateSecret)` "requires kea.servers; with kea.url, use kea.tls.secretName")
  (list (not $kea.url) `kea\.dhcp6\.(url|secondaryUrls)` "requires kea.url; with kea.servers, use kea.dhcp6.servers")
  (list (not $kea.servers) `kea\.dhcp6\.servers` "requires kea.servers; with kea.url, use kea.dhcp6.url")
  (list (not ($kea.dhcp6).url) `kea\.dhcp6\.secondaryUrls` "requires kea.dhcp6.url")
  (list (not (or (and $kea.url ($kea.dhcp6).url) (and $kea.servers ($kea.dhcp6).servers))) `kea\.dhcp6\.(hosts\..*|subnetTemplate)` "requires kea.dhcp6.url or kea.dhcp6.servers")
  (list ($kea.credentials).existingSecret `kea\.credentials\.(username|password)` "kea.credentials.existingSecret takes precedence")
  (list ($kea.tls).existingSecret `kea\.tls\.ca` "kea.tls.existingSecret takes precedence")
  (list ($kea.auth).existingSecret `kea\.auth\.(username|password)` "kea.auth.existingSecret takes precedence")
  (list (not ($kea.auth).existingSecret) `kea\.auth\.(username|password)Key` "requires kea.auth.existingSecret")
  (list (not (or ($kea.auth).existingSecret ($kea.auth).username)) `kea\.auth\.password` "requires kea.auth.username")
  (list (not ($kea.tls).secretName) `kea\.tls\.secretNamespace` "requires kea.tls.secretName")
  (list (not (include "provider-kea.on" ($kea.tls).enabled)) `kea\.tls\.(serverName|caFile|certFile|keyFile)` "requires kea.tls.enabled")
  (list (and (include "provider-kea.on" ($kea.tls).enabled) $kea.tls.certFile) `kea\.auth\..*` "the client certificate in kea.tls.certFile replaces basic authentication")
  (list $plainHTTP `kea\.tls\.(serverName|caFile|certFile|keyFile|secretName|secretNamespace)` "every URL starts with http://")
  (list (and $plainHTTP (include "provider-kea.on" ($kea.tls).enabled)) `kea\.tls\.enabled` "every URL starts with http://")
  (list (and $plainHTTP (include "provider-kea.on" ($kea.tls).insecure)) `kea\.tls\.insecure` "no URL uses HTTPS")
  (list (regexMatch "--manage-subnets" (print .Values.args .Values.extraArgs)) `manageSubnets` "the flag in extraArgs or args takes precedence")
  (list (regexMatch "--accepted-providers" (print .Values.args .Values.extraArgs)) `acceptedProviders` "the flag in extraArgs or args takes precedence")
  (list (include "provider-kea.on" $kea.strictDefaults) `acceptedProviders` "kea.strictDefaults requires spec.provider to be kea")
}}
{{- range list "storage" "shared" "dhcp4Only" "persist" }}
{{- $rules = append $rules (list (hasKey $settings (print "kea.hosts." .)) (print `hosts\.` .) (printf "kea.hosts.%s takes precedence" .)) }}
{{- end }}
{{- range list "podMonitor" "prometheusRule" "dashboard" }}
{{- $enabled := include "provider-kea.on" (get $settings (print . ".enabled")) }}
{{- $rules = append $rules (list (not $enabled) (print . `\.(namespace|interval|labels\..*|annotations\..*)`) (printf "requires %s.enabled" .)) }}
{{- end }}
{{- range $path := list "podDisruptionBudget" "networkPolicy" }}
{{- if not (include "provider-kea.on" (get $settings (print $path ".enabled"))) }}
{{- $rules = append $rules (list true (print $path `\.(minAvailable|maxUnavailable|unhealthyPodEvictionPolicy|ingress|egress)`) (printf "requires %s.enabled" $path)) }}
{{- end }}
{{- end }}
{{- /* The other global values belong to a parent chart. */}}
{{- range $path, $_ := omit $settings "global.rbac.aggregateClusterRoles" }}
{{- if hasPrefix "global.rbac." $path }}
{{- $rules = append $rules (list true (regexQuoteMeta $path) "not a value of this chart") }}
{{- end }}
{{- end }}
{{- $variables := include "provider-kea.variables" . | fromYaml | merge (dict "manageSubnets" "MANAGE_SUBNETS" "acceptedProviders" "ACCEPTED_PROVIDERS"
  "kea.auth.username" "KEA_BASIC_AUTH_USERNAME" "kea.auth.password" "KEA_BASIC_AUTH_PASSWORD") }}
{{- range $variable := include "provider-kea.userEnv" . | fromJsonArray }}
{{- range $path, $name := $variables }}
{{- $rules = append $rules (list (eq $name $variable.name) (regexQuoteMeta $path) (printf "%s in env takes precedence" $name)) }}
{{- end }}
{{- end }}

{{- /* values.schema.json rejects unknown values below image, kea, podDisruptionBudget and networkPolicy. */}}
{{- $known := list
  `(global|image|kea|env|resources|nodeSelector|affinity|podLabels|podAnnotations)\..*`
  `(podSecurityContext|securityContext|livenessProbe|readinessProbe)\..*`
  `imagePullSecrets|replicaCount|replicas|args|extraArgs|env|tolerations|priorityClassName|volumes|volumeMounts`
  `acceptedProviders|manageSubnets|maxConcurrentReconciles|logging\.level|uninstallHook\.enabled|podMonitor\.interval`
  `secretNamespaces|topologySpreadConstraints|(podDisruptionBudget|networkPolicy)\..*`
  `hosts\.(storage|shared|dhcp4Only|persist)`
  `serviceAccount\.(create|name|automount|annotations\..*)`
  `(podMonitor|prometheusRule|dashboard)\.(enabled|namespace|labels\..*|annotations\..*)`
}}
{{- $ignored := dict }}
{{- range $path, $_ := $settings }}
{{- if not (regexMatch (printf "^(%s)$" (join "|" $known)) $path) }}
{{- $_ := set $ignored $path "not a value of this chart" }}
{{- end }}
{{- range $rules }}
{{- if and (first .) (regexMatch (printf "^(%s)$" (index . 1)) $path) }}
{{- $_ := set $ignored $path (last .) }}
{{- break }}
{{- end }}
{{- end }}
{{- end }}
{{- toJson $ignored }}
{{- end }}
