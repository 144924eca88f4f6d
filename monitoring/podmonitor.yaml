# SPDX-License-Identifier: Apache-2.0
# PodMonitors for the Prometheus Operator: one for an installation with Crossplane, and one for
# cluster/standalone. Apply this file to a namespace in which Prometheus selects PodMonitors. The
# PodMonitor that does not match your installation finds no pods and is harmless.
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: provider-kea
spec:
  namespaceSelector: {matchNames: [crossplane-system]}
  selector:
    matchLabels: {pkg.crossplane.io/provider: provider-kea} # set by Crossplane
  podMetricsEndpoints:
  - port: metrics
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: provider-kea-standalone
spec:
  namespaceSelector: {matchNames: [provider-kea]} # used by cluster/standalone and cluster/sharded
  selector: {}
  podMetricsEndpoints:
  - port: metrics
