# SPDX-License-Identifier: Apache-2.0
{{- $labels := dict "app.kubernetes.io/name" .Chart.Name "app.kubernetes.io/instance" .Release.Name | toJson }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}
spec:
  selector:
    matchLabels: {{ $labels }}
  template:
    metadata:
      labels: {{ $labels }}
    spec:
      containers:
      - name: stand-in
        image: {{ .Values.standInImage }}
        args: [--insecure]
        # The pod outlives its Deployment, like an operator that finishes its last writes.
        lifecycle: {preStop: {sleep: {seconds: 2}}}
