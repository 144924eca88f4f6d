# SPDX-License-Identifier: Apache-2.0
apiVersion: kea.crossplane.io/v1alpha1
kind: KeaReservation
metadata:
  name: {{ .Release.Name }}
spec:
  forProvider:
    subnet: {{ .Values.subnet }}
    hwAddress: {{ .Values.hwAddress | toJson }}
    allocate: {first: 10.123.0.70, last: 10.123.0.70}
    {{- with .Values.ipAddress }}
    ipAddress: {{ . }}
    {{- end }}
