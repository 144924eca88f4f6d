# SPDX-License-Identifier: Apache-2.0
# Alerts about provider-kea and the Kea servers that it uses. The label config is the name of a
# ClusterProviderConfig, or namespace/name of a tenant's ProviderConfig: route by it.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: provider-kea
spec:
  groups:
  - name: provider-kea
    rules:
    - alert: KeaProviderAbsent
      expr: absent(provider_kea_config_up)
      for: 10m
      labels: {severity: critical}
      annotations:
        summary: No provider-kea serves a provider configuration, so that no machine gets a reservation
        runbook: "Look at the provider's pod and its log: docs/install.md#troubleshooting. There may be no provider configuration yet, or Prometheus does not scrape the pod."

    - alert: KeaConfigDown
      expr: max by (config) (provider_kea_config_up) == 0
      for: 5m
      labels: {severity: critical}
      annotations:
        summary: Nothing can be reserved with the provider configuration {{ $labels.config }}
        runbook: "Its condition Ready says why, and docs/conditions.md#of-a-provider-configuration what to do."

    - alert: KeaServerDown
      expr: max by (config, server) (provider_kea_server_up) == 0
      for: 10m
      labels: {severity: warning}
      annotations:
        summary: Server {{ $labels.server }} of the provider configuration {{ $labels.config }} is down, or cannot be used
        runbook: "The condition Healthy of the provider configuration has the cause. Deletions wait for the server: docs/several-servers.md#while-a-server-is-down has the ways out."

    # A server is read each snapshotInterval, which may be prolonged to ten times itself. Raise the
    # limit if yours is longer than three minutes.
    - alert: KeaServerNotRead
      expr: |-
        min by (config, server) (provider_kea_mirror_age_seconds) > 1800
        and max by (config, server) (provider_kea_server_up) == 1
      for: 5m
      labels: {severity: warning}
      annotations:
        summary: Server {{ $labels.server }} of {{ $labels.config }} was last read {{ $value | humanizeDuration }} ago, so that changes there go unnoticed
        runbook: "Give the provider more CPU, or divide the provider configurations among several processes: docs/operations.md#memory-and-time."

    - alert: KeaHADegraded
      expr: max by (config, server, state) (provider_kea_server_ha_state{state!~"hot-standby|load-balancing|passive-backup|backup"}) > 0
      for: 1h
      labels: {severity: warning}
      annotations:
        summary: Server {{ $labels.server }} of {{ $labels.config }} is {{ $labels.state }} in Kea's high availability for an hour
        runbook: "Look at its partner, and for messages that begin with HA_ in Kea's log. If the state is terminated, restart both servers once the cause is gone."

    - alert: KeaReservationsNotReady
      expr: sum by (config, reason) (provider_kea_keareservation_conditions{condition="Ready",status="False",reason!~"AwaitingLease|Creating|Deleting"}) > 0
      for: 30m
      labels: {severity: warning}
      annotations:
        summary: "{{ $value }} KeaReservations of {{ $labels.config }} are not Ready: {{ $labels.reason }}"
        runbook: "docs/conditions.md#of-a-keareservation says what to do about each reason; `kubectl get keareservations -A` lists them."

    # A KeaSubnet that is deleted waits for the leases in it, which takes some hours.
    - alert: KeaSubnetsNotReady
      expr: sum(crossplane_managed_resource_exists{gvk=~".* Kind=KeaSubnet"}) - sum(crossplane_managed_resource_ready{gvk=~".* Kind=KeaSubnet"}) > 0
      for: 1d
      labels: {severity: warning}
      annotations:
        summary: "{{ $value }} KeaSubnets are not Ready, or cannot be deleted"
        runbook: "docs/conditions.md#of-a-keasubnet says what to do about each reason; `kubectl get keasubnets -A` lists them."

    # Devices take the reserved address when they next ask for a lease.
    - alert: KeaLeasesDiffer
      expr: sum by (config, reason) (provider_kea_keareservation_conditions{condition="LeaseConfirmed",status="False"}) > 0
      for: 1d
      labels: {severity: info}
      annotations:
        summary: "{{ $value }} machines of {{ $labels.config }} have another address than the reserved one: {{ $labels.reason }}"
        runbook: "The condition LeaseConfirmed of the KeaReservation has both addresses, and docs/conditions.md#of-a-keareservation what to do about each reason."

    - alert: KeaOrphansGrow
      expr: max by (config) (provider_kea_orphans) > min by (config) (min_over_time(provider_kea_orphans[1d]))
      for: 1h
      labels: {severity: info}
      annotations:
        summary: "{{ $value }} devices have reservations of {{ $labels.config }} without a KeaReservation, more than a day ago"
        runbook: "`/provider orphans` lists them, and docs/operations.md#orphans says how to keep or remove them."

    - alert: KeaCommandsFail
      expr: |-
        sum by (config, server, command) (rate(provider_kea_command_duration_seconds_count{result="error"}[15m]))
        / sum by (config, server, command) (rate(provider_kea_command_duration_seconds_count[15m])) > 0.2
        and on (config, server) max by (config, server) (provider_kea_server_up) == 1
      for: 15m
      labels: {severity: warning}
      annotations:
        summary: "{{ $value | humanizePercentage }} of the commands {{ $labels.command }} to server {{ $labels.server }} of {{ $labels.config }} fail"
        runbook: "Conditions and events of the KeaReservations have Kea's answer, as has the provider's log: docs/conditions.md#it-is-not-ready-what-now."
