{{- /* The user's egress rules as JSON. By default, they allow DNS, the Kubernetes API and the TCP ports in .ports. */ -}}
{{- define "provider-kea.egress" -}}
{{- if kindIs "slice" .root.Values.networkPolicy.egress }}
{{- toJson .root.Values.networkPolicy.egress }}
{{- else }}
{{- $ports := list (dict "port" 53 "protocol" "UDP") }}
{{- range concat (list 53 443 6443) .ports }}
{{- $ports = append $ports (dict "port" (int .) "protocol" "TCP") }}
{{- end }}
{{- list (dict "ports" (uniq $ports)) | toJson }}
{{- end }}
{{- end }}

{{- /* Kea's usual ports and the ports of the configured servers, as a JSON list. */ -}}
{{- define "provider-kea.keaPorts" -}}
{{- $ports := list 8000 8004 8006 }}
{{- $env := dict }}
{{- range include "provider-kea.env" . | fromJsonArray }}
{{- $_ := set $env .name (.value | default "") }}
{{- end }}
{{- $scheme := include "provider-kea.defaultScheme" . }}
{{- range list "KEA_URL" "KEA_BASE_URL" "KEA_HOST" "KEA_SECONDARY_URL" "KEA_SECONDARY_URLS" "KEA_DHCP6_URL" "KEA_DHCP6_SECONDARY_URLS" }}
{{- $default := ternary "" (get $env "KEA_PORT") (contains "DHCP6" .) }}
{{- range get $env . | nospace | splitList "," | compact }}
{{- $url := ternary . (print $scheme .) (contains "://" .) }}
{{- $ports = append $ports (include "provider-kea.portOf" (dict "url" $url "default" $default)) }}
{{- end }}
{{- end }}
{{- range concat (.Values.kea.servers | default list) ((.Values.kea.dhcp6).servers | default list) }}
{{- $ports = append $ports (include "provider-kea.portOf" (dict "url" .url)) }}
{{- end }}
{{- toJson $ports }}
{{- end }}

{{- /* The port in .url, or else .default, or else the port of the scheme. */ -}}
{{- define "provider-kea.portOf" -}}
{{- $written := regexFind ":[0-9]+(/|$)" .url | trimAll ":/" }}
{{- coalesce $written .default (ternary 443 80 (hasPrefix "https:" .url)) }}
{{- end }}
