# SPDX-License-Identifier: Apache-2.0
{{- with include "provider-kea.secretData" . }}
apiVersion: v1
kind: Secret
metadata:
  namespace: {{ $.Release.Namespace | toJson }}
  name: {{ include "provider-kea.secretName" $ }}
stringData: {{ . }}
{{- end }}
