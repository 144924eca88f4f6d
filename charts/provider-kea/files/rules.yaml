# SPDX-License-Identifier: Apache-2.0
# Alerts for provider-kea and its Kea servers. Route alerts by the config label, which contains the
# name of a ClusterProviderConfig or the namespace/name of a ProviderConfig. The daemon label is
# dhcp4 or dhcp6.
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
        summary: provider-kea reports no provider configuration, so new machines may not get reservations
        runbook: "Check that the provider's pod is running, that a provider configuration exists, and that Prometheus scrapes the pod. See docs/troubleshooting.md#the-provider-does-not-run."

    - alert: KeaConfigDown
      expr: max by (config, daemon) (provider_kea_config_up) == 0
      for: 5m
      labels: {severity: critical}
      annotations:
        summary: Provider configuration {{ $labels.config }} is down{{ with $labels.daemon }} ({{ . }}){{ end }}, so no reservations can be created
        runbook: "Read the provider configuration's Ready condition, and look up its reason in docs/reference/conditions.md#providerconfig-conditions."

    - alert: KeaServerDown
      expr: max by (config, daemon, server) (provider_kea_server_up) == 0
      for: 10m
      labels: {severity: warning}
      annotations:
        summary: Server {{ $labels.server }}{{ with $labels.daemon }} ({{ . }}){{ end }} of the provider configuration {{ $labels.config }} is unreachable or unusable
        runbook: "The provider configuration's Healthy condition shows the cause. Deletions wait until the server is back. See docs/several-servers.md#while-a-server-is-down."

    # The provider reads each server once per snapshotInterval, and can stretch that interval up to
    # tenfold. If your snapshotInterval exceeds three minutes, raise the threshold.
    - alert: KeaServerNotRead
      expr: |-
        min by (config, daemon, server) (provider_kea_mirror_age_seconds) > 1800
        and max by (config, daemon, server) (provider_kea_server_up) == 1
      for: 5m
      labels: {severity: warning}
      annotations:
        summary: Server {{ $labels.server }}{{ with $labels.daemon }} ({{ . }}){{ end }} of {{ $labels.config }} was last read {{ $value | humanizeDuration }} ago, so the provider may be missing changes
        runbook: "Give the provider more CPU, or shard the provider configurations across several processes. See docs/operations.md#memory-and-time."

    - alert: KeaHADegraded
      expr: max by (config, daemon, server, state) (provider_kea_server_ha_state{state!~"hot-standby|load-balancing|passive-backup|backup"}) > 0
      for: 1h
      labels: {severity: warning}
      annotations:
        summary: Server {{ $labels.server }}{{ with $labels.daemon }} ({{ . }}){{ end }} of {{ $labels.config }} has been in the high availability state {{ $labels.state }} for over an hour
        runbook: "Check the partner server, and search Kea's log for messages that begin with HA_. If the state is terminated, fix the cause and then restart both servers."

    - alert: KeaReservationsNotReady
      expr: sum by (config, reason) (provider_kea_keareservation_conditions{condition="Ready",status="False",reason!~"AwaitingLease|Creating|Deleting"}) > 0
      for: 30m
      labels: {severity: warning}
      annotations:
        summary: "{{ $value }} KeaReservations of {{ $labels.config }} are not Ready: {{ $labels.reason }}"
        runbook: "List the resources with `kubectl get keareservations -A`, and look up their reasons in docs/reference/conditions.md#keareservation-conditions."

    - alert: KeaReservation6sNotReady
      expr: sum by (config, reason) (provider_kea_keareservation6_conditions{condition="Ready",status="False",reason!~"AwaitingLease|Creating|Deleting"}) > 0
      for: 30m
      labels: {severity: warning}
      annotations:
        summary: "{{ $value }} KeaReservation6s of {{ $labels.config }} are not Ready: {{ $labels.reason }}"
        runbook: "List the resources with `kubectl get keareservation6s -A`, and look up their reasons in docs/reference/conditions.md#keareservation-conditions."

    - alert: KeaSubnetsBlocked
      expr: sum by (config, reason) (provider_kea_keasubnet_conditions{condition="Ready",status="False",reason!~"Creating|Deleting"}) > 0
      for: 30m
      labels: {severity: warning}
      annotations:
        summary: "{{ $value }} KeaSubnets of {{ $labels.config }} are not Ready: {{ $labels.reason }}"
        runbook: "List the resources with `kubectl get keasubnets -A`, and look up their reasons in docs/reference/conditions.md#keasubnet-conditions."

    - alert: KeaSubnet6sBlocked
      expr: sum by (config, reason) (provider_kea_keasubnet6_conditions{condition="Ready",status="False",reason!~"Creating|Deleting"}) > 0
      for: 30m
      labels: {severity: warning}
      annotations:
        summary: "{{ $value }} KeaSubnet6s of {{ $labels.config }} are not Ready: {{ $labels.reason }}"
        runbook: "List the resources with `kubectl get keasubnet6s -A`, and look up their reasons in docs/reference/conditions.md#keasubnet-conditions."

    # Also covers stuck deletions. The delay is long because a deleted KeaSubnet waits for its
    # leases to expire, which can take hours.
    - alert: KeaSubnetsNotReady
      expr: sum(crossplane_managed_resource_exists{gvk=~".* Kind=KeaSubnet6?"}) - sum(crossplane_managed_resource_ready{gvk=~".* Kind=KeaSubnet6?"}) > 0
      for: 1d
      labels: {severity: warning}
      annotations:
        summary: "{{ $value }} KeaSubnets are not Ready, or cannot be deleted"
        runbook: "List the resources with `kubectl get keasubnets -A` or `kubectl get keasubnet6s -A`, and look up their reasons in docs/reference/conditions.md#keasubnet-conditions."

    - alert: KeaSubnetNearlyFull
      expr: min by (config, subnet) (provider_kea_subnet_addresses_free / provider_kea_subnet_addresses) <= 0.1
      for: 15m
      labels: {severity: warning}
      annotations:
        summary: Only {{ $value | humanizePercentage }} of the allocatable addresses in {{ $labels.subnet }} of {{ $labels.config }} are free
        runbook: "Enlarge a pool, add a pool, or delete unused reservations. See docs/operations.md#when-a-subnet-is-nearly-full."

    # A device switches to its reserved address the next time it requests a lease.
    - alert: KeaLeasesDiffer
      expr: sum by (config, reason) (provider_kea_keareservation_conditions{condition="LeaseConfirmed",status="False"}) > 0
      for: 1d
      labels: {severity: info}
      annotations:
        summary: "{{ $value }} machines of {{ $labels.config }} have a lease that differs from their reservation: {{ $labels.reason }}"
        runbook: "The KeaReservation's LeaseConfirmed condition shows both addresses. Look up its reason in docs/reference/conditions.md#keareservation-conditions."

    - alert: KeaLeases6Differ
      expr: sum by (config, reason) (provider_kea_keareservation6_conditions{condition="LeaseConfirmed",status="False"}) > 0
      for: 1d
      labels: {severity: info}
      annotations:
        summary: "{{ $value }} machines of {{ $labels.config }} have a DHCPv6 lease that differs from their reservation: {{ $labels.reason }}"
        runbook: "The KeaReservation6's LeaseConfirmed condition shows both addresses. Look up its reason in docs/reference/conditions.md#keareservation-conditions."

    - alert: KeaOrphansGrow
      expr: max by (config, daemon) (provider_kea_orphans) > min by (config, daemon) (min_over_time(provider_kea_orphans[1d]))
      for: 1h
      labels: {severity: info}
      annotations:
        summary: "The number of devices with orphaned reservations in {{ $labels.config }}{{ with $labels.daemon }} ({{ . }}){{ end }} has risen to {{ $value }} within the last day"
        runbook: "Run `/provider orphans` in the provider's pod to list the reservations whose resource no longer exists. To keep or remove them, see docs/operations.md#orphans."

    - alert: KeaCommandsFail
      expr: |-
        sum by (config, daemon, server, command) (rate(provider_kea_command_duration_seconds_count{result="error"}[15m]))
        / sum by (config, daemon, server, command) (rate(provider_kea_command_duration_seconds_count[15m])) > 0.2
        and on (config, daemon, server) max by (config, daemon, server) (provider_kea_server_up) == 1
      for: 15m
      labels: {severity: warning}
      annotations:
        summary: "{{ $value | humanizePercentage }} of {{ $labels.command }} commands to server {{ $labels.server }}{{ with $labels.daemon }} ({{ . }}){{ end }} of {{ $labels.config }} are failing"
        runbook: "Find Kea's error in the provider's log, or in the conditions and events of the KeaReservations or KeaReservation6s. See docs/reference/conditions.md#troubleshooting."
