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
    # The provider counts KeaReservations once it has listed them, even if there are none. The regular
    # expression keeps the label gvk out of the alert, so both causes raise the same alert.
    - alert: KeaProviderAbsent
      expr: |-
        absent(provider_kea_config_up)
        or absent(crossplane_managed_resource_exists{gvk=~".* Kind=KeaReservation"})
      for: 10m
      labels: {severity: critical}
      annotations:
        summary: provider-kea reports no provider configuration or cannot list KeaReservations, so new machines may not get reservations
        description: Nothing creates reservations, or restores them after a restart of Kea.
        runbook: "Check that the provider's pod is running, that a provider configuration exists, and that Prometheus scrapes the pod. Then check that the KeaReservation kind is activated, and that the provider can list KeaReservations. See docs/troubleshooting.md#the-provider-does-not-run."
        runbook_url: https://github.com/vitistack/provider-kea/blob/main/docs/troubleshooting.md#the-provider-does-not-run

    - alert: KeaConfigDown
      expr: max by (config, daemon) (provider_kea_config_up) == 0
      for: 5m
      labels: {severity: critical}
      annotations:
        summary: Provider configuration {{ $labels.config }} is down{{ with $labels.daemon }} ({{ . }}){{ end }}, so no reservations can be created
        description: The provider cannot use the Secrets or any server. Kea may not be answering clients either.
        runbook: "Read the provider configuration's Ready condition, and look up its reason in docs/reference/conditions.md#providerconfig-conditions."
        runbook_url: https://github.com/vitistack/provider-kea/blob/main/docs/reference/conditions.md#providerconfig-conditions

    # KeaConfigDown covers the servers that the provider cannot use.
    - alert: KeaNotServing
      expr: |-
        max by (config, daemon) (provider_kea_server_serving) == 0
        and max by (config, daemon) (provider_kea_config_up) == 1
        or max by (config, daemon) (provider_kea_server_ha_unserved) > 0
      for: 2m
      labels: {severity: critical}
      annotations:
        summary: No server of {{ $labels.config }}{{ with $labels.daemon }} ({{ . }}){{ end }} answers some or all DHCP clients
        description: Kea accepts commands, but machines cannot get or renew a lease.
        runbook: "The provider configuration's Healthy or DHCP6Healthy condition shows the cause. See docs/troubleshooting.md#a-machine-gets-the-wrong-address-or-none."
        runbook_url: https://github.com/vitistack/provider-kea/blob/main/docs/troubleshooting.md#a-machine-gets-the-wrong-address-or-none

    # Clients keep requesting the addresses that Kea offers, but Kea grants and stores no lease. If your
    # snapshotInterval exceeds two minutes, lengthen the range.
    - alert: KeaRefusesClients
      expr: |-
        max by (config, daemon) (
          provider_kea_server_refused_offers >= 10
          and ignoring (type) increase(provider_kea_server_packets_total{type="request"}[5m]) > 0
        )
      for: 10m
      labels: {severity: critical}
      annotations:
        summary: A server of {{ $labels.config }}{{ with $labels.daemon }} ({{ . }}){{ end }} keeps refusing the addresses that it offers
        description: Machines cannot get or renew a lease.
        runbook: "Search Kea's log for errors, and check that every server can write its lease file or lease database. See docs/troubleshooting.md#a-machine-gets-the-wrong-address-or-none."
        runbook_url: https://github.com/vitistack/provider-kea/blob/main/docs/troubleshooting.md#a-machine-gets-the-wrong-address-or-none

    # Fires in the last tenth of a certificate's lifetime, but at most 30 days early. Automatic renewals happen earlier.
    - alert: KeaCertificateExpiring
      expr: |-
        min by (config, daemon, server, side) (
          provider_kea_certificate_expiration_timestamp_seconds - time()
          < clamp_max((provider_kea_certificate_expiration_timestamp_seconds - provider_kea_certificate_not_before_timestamp_seconds) / 10, 30 * 86400)
        )
      for: 5m
      labels: {severity: warning}
      annotations:
        summary: The {{ $labels.side }} certificate for server {{ $labels.server }}{{ with $labels.daemon }} ({{ . }}){{ end }} of {{ $labels.config }} expires soon or has expired
        description: Without the certificate, the provider cannot open a connection, and cannot restore reservations after a restart of Kea.
        runbook: "Renew the certificate that status.servers[].warnings of the provider configuration names. See docs/reference/servers.md#certificates."
        runbook_url: https://github.com/vitistack/provider-kea/blob/main/docs/reference/servers.md#certificates

    - alert: KeaServerUnhealthy
      expr: |-
        max by (config, daemon, server) (provider_kea_server_healthy) == 0
        and max by (config, daemon, server) (provider_kea_server_up) == 1
      for: 10m
      labels: {severity: warning}
      annotations:
        summary: Server {{ $labels.server }}{{ with $labels.daemon }} ({{ . }}){{ end }} of {{ $labels.config }} is up but has a problem
        description: The server may fail some or all clients, or lacks a feature that the provider needs.
        runbook: "The provider configuration's Healthy or DHCP6Healthy condition shows the cause. See docs/reference/conditions.md#providerconfig-healthy."
        runbook_url: https://github.com/vitistack/provider-kea/blob/main/docs/reference/conditions.md#providerconfig-healthy

    - alert: KeaServerDown
      expr: max by (config, daemon, server) (provider_kea_server_up) == 0
      for: 10m
      labels: {severity: warning}
      annotations:
        summary: Server {{ $labels.server }}{{ with $labels.daemon }} ({{ . }}){{ end }} of the provider configuration {{ $labels.config }} is unreachable or unusable
        description: The server receives no changes, and may not be answering clients.
        runbook: "The provider configuration's Healthy condition shows the cause. Deletions wait until the server is back. See docs/several-servers.md#while-a-server-is-down."
        runbook_url: https://github.com/vitistack/provider-kea/blob/main/docs/several-servers.md#while-a-server-is-down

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
        description: Conditions may be out of date, and changes in Kea are not corrected.
        runbook: "Give the provider more CPU, or shard the provider configurations across several processes. See docs/operations.md#memory-and-time."
        runbook_url: https://github.com/vitistack/provider-kea/blob/main/docs/operations.md#memory-and-time

    - alert: KeaHADegraded
      expr: max by (config, daemon, server, state) (provider_kea_server_ha_state{state!~"hot-standby|load-balancing|passive-backup|backup"}) > 0
      for: 1h
      labels: {severity: warning}
      annotations:
        summary: Server {{ $labels.server }}{{ with $labels.daemon }} ({{ . }}){{ end }} of {{ $labels.config }} has been in the high availability state {{ $labels.state }} for over an hour
        description: If another server fails, machines may get no lease.
        runbook: "Check the partner server, and search Kea's log for messages that begin with HA_. If the state is terminated, fix the cause and then restart both servers."
        runbook_url: https://github.com/vitistack/provider-kea/blob/main/docs/several-servers.md#while-a-server-is-down

    - alert: KeaReservationsNotReady
      expr: sum by (config, reason) (provider_kea_keareservation_conditions{condition="Ready",status="False",reason!~"AwaitingLease|Creating|Deleting"}) > 0
      for: 30m
      labels: {severity: warning}
      annotations:
        summary: "{{ $value }} KeaReservations of {{ or $labels.config `a missing provider configuration` }} are not Ready: {{ $labels.reason }}"
        description: The machines may get another IPv4 address, or none.
        runbook: "List the resources with `kubectl get keareservations -A`, and look up their reasons in docs/reference/conditions.md#keareservation-conditions."
        runbook_url: https://github.com/vitistack/provider-kea/blob/main/docs/reference/conditions.md#keareservation-conditions

    - alert: KeaReservation6sNotReady
      expr: sum by (config, reason) (provider_kea_keareservation6_conditions{condition="Ready",status="False",reason!~"AwaitingLease|Creating|Deleting"}) > 0
      for: 30m
      labels: {severity: warning}
      annotations:
        summary: "{{ $value }} KeaReservation6s of {{ or $labels.config `a missing provider configuration` }} are not Ready: {{ $labels.reason }}"
        description: The machines may get another IPv6 address, or none.
        runbook: "List the resources with `kubectl get keareservation6s -A`, and look up their reasons in docs/reference/conditions.md#keareservation-conditions."
        runbook_url: https://github.com/vitistack/provider-kea/blob/main/docs/reference/conditions.md#keareservation-conditions

    - alert: KeaSubnetsBlocked
      expr: sum by (config, reason) (provider_kea_keasubnet_conditions{condition="Ready",status="False",reason!~"Creating|Deleting"}) > 0
      for: 30m
      labels: {severity: warning}
      annotations:
        summary: "{{ $value }} KeaSubnets of {{ or $labels.config `a missing provider configuration` }} are not Ready: {{ $labels.reason }}"
        description: kea-dhcp4 does not serve the subnets as they are specified.
        runbook: "List the resources with `kubectl get keasubnets -A`, and look up their reasons in docs/reference/conditions.md#keasubnet-conditions."
        runbook_url: https://github.com/vitistack/provider-kea/blob/main/docs/reference/conditions.md#keasubnet-conditions

    - alert: KeaSubnet6sBlocked
      expr: sum by (config, reason) (provider_kea_keasubnet6_conditions{condition="Ready",status="False",reason!~"Creating|Deleting"}) > 0
      for: 30m
      labels: {severity: warning}
      annotations:
        summary: "{{ $value }} KeaSubnet6s of {{ or $labels.config `a missing provider configuration` }} are not Ready: {{ $labels.reason }}"
        description: kea-dhcp6 does not serve the subnets as they are specified.
        runbook: "List the resources with `kubectl get keasubnet6s -A`, and look up their reasons in docs/reference/conditions.md#keasubnet-conditions."
        runbook_url: https://github.com/vitistack/provider-kea/blob/main/docs/reference/conditions.md#keasubnet-conditions

    # Also covers stuck deletions. The delay is long because a deleted KeaSubnet waits for its
    # leases to expire, which can take hours.
    - alert: KeaSubnetsNotReady
      expr: sum(crossplane_managed_resource_exists{gvk=~".* Kind=KeaSubnet6?"}) - sum(crossplane_managed_resource_ready{gvk=~".* Kind=KeaSubnet6?"}) > 0
      for: 1d
      labels: {severity: warning}
      annotations:
        summary: "{{ $value }} KeaSubnets are not Ready, or cannot be deleted"
        description: The creation or deletion of a subnet has been blocked for a day.
        runbook: "List the resources with `kubectl get keasubnets -A` or `kubectl get keasubnet6s -A`, and look up their reasons in docs/reference/conditions.md#keasubnet-conditions."
        runbook_url: https://github.com/vitistack/provider-kea/blob/main/docs/reference/conditions.md#keasubnet-conditions

    # A deleted KeaSubnet is not Synced while it waits for its leases. KeaSubnetsNotReady covers that.
    - alert: KeaResourcesNotSynced
      expr: |-
        sum by (config) ({__name__=~"provider_kea_.+_conditions",condition="Synced",reason="ReconcileError"})
        unless sum by (config) ({__name__=~"provider_kea_.+_conditions",condition="Synced",reason="ReconcileError"})
        <= sum by (config) ({__name__=~"provider_kea_keasubnet6?_conditions",condition="Ready",reason="Deleting"})
      for: 30m
      labels: {severity: warning}
      annotations:
        summary: '{{ $value }} resources of {{ or $labels.config "a missing provider configuration" }} are not Synced'
        description: Changes and deletions do not reach Kea, and the other conditions may be out of date.
        runbook: "List the resources with `kubectl get kea -A`, and read their Synced conditions. See docs/troubleshooting.md#a-resource-is-not-ready."
        runbook_url: https://github.com/vitistack/provider-kea/blob/main/docs/troubleshooting.md#a-resource-is-not-ready

    - alert: KeaSubnetsMayBeIgnored
      expr: sum by (config, reason) ({__name__=~"provider_kea_keasubnet6?_conditions",condition="Warning",reason=~"MayBeIgnored|NestedSubnet"}) > 0
      for: 30m
      labels: {severity: warning}
      annotations:
        summary: "{{ $value }} subnets of {{ $labels.config }} may not serve their machines: {{ $labels.reason }}"
        description: Kea does not listen on a subnet's interface, or selects another subnet for its clients.
        runbook: "Find the Warning condition with `kubectl describe keasubnets -A` or `kubectl describe keasubnet6s -A`. See docs/reference/conditions.md#warning-condition."
        runbook_url: https://github.com/vitistack/provider-kea/blob/main/docs/reference/conditions.md#warning-condition

    - alert: KeaNetworkConfigurationsFailed
      expr: sum by (config) (provider_kea_networkconfiguration_errors) > 0
      for: 15m
      labels: {severity: warning}
      annotations:
        summary: "{{ $value }} NetworkConfigurations of {{ $labels.config }} are in the phase Error"
        description: A mistake in the spec or in the NetworkNamespace keeps the machines from getting reservations.
        runbook: "List them with `kubectl get networkconfigurations -A`, and read status.message. See docs/reference/conditions.md#networkconfiguration-conditions."
        runbook_url: https://github.com/vitistack/provider-kea/blob/main/docs/reference/conditions.md#networkconfiguration-conditions

    - alert: KeaSubnetNearlyFull
      expr: min by (config, subnet) (provider_kea_subnet_addresses_free / provider_kea_subnet_addresses) <= 0.1
      for: 15m
      labels: {severity: warning}
      annotations:
        summary: Subnet {{ $labels.subnet }} of {{ $labels.config }} has {{ $value | humanizePercentage }} of its allocatable addresses left
        description: Once the subnet is full, new machines get no address.
        runbook: "Enlarge a pool, add a pool, or delete unused reservations. See docs/operations.md#when-a-subnet-is-nearly-full."
        runbook_url: https://github.com/vitistack/provider-kea/blob/main/docs/operations.md#when-a-subnet-is-nearly-full

    # A device switches to its reserved address the next time it requests a lease.
    - alert: KeaLeasesDiffer
      expr: sum by (config, reason) (provider_kea_keareservation_conditions{condition="LeaseConfirmed",status!="True",reason!~"NoActiveLease|LeasesUnknown"}) > 0
      for: 1d
      labels: {severity: info}
      annotations:
        summary: "{{ $value }} machines of {{ $labels.config }} do not have their reserved address: {{ $labels.reason }}"
        description: The machines are not reachable at their reserved IPv4 addresses.
        runbook: "The KeaReservation's LeaseConfirmed condition shows both addresses. Look up its reason in docs/reference/conditions.md#keareservation-conditions."
        runbook_url: https://github.com/vitistack/provider-kea/blob/main/docs/reference/conditions.md#keareservation-conditions

    - alert: KeaLeases6Differ
      expr: sum by (config, reason) (provider_kea_keareservation6_conditions{condition="LeaseConfirmed",status!="True",reason!~"NoActiveLease|LeasesUnknown"}) > 0
      for: 1d
      labels: {severity: info}
      annotations:
        summary: "{{ $value }} machines of {{ $labels.config }} do not have their reserved IPv6 address: {{ $labels.reason }}"
        description: The machines are not reachable at their reserved IPv6 addresses.
        runbook: "The KeaReservation6's LeaseConfirmed condition shows both addresses. Look up its reason in docs/reference/conditions.md#keareservation-conditions."
        runbook_url: https://github.com/vitistack/provider-kea/blob/main/docs/reference/conditions.md#keareservation-conditions

    - alert: KeaOrphansGrow
      expr: max by (config, daemon) (provider_kea_orphans) > min by (config, daemon) (min_over_time(provider_kea_orphans[1d]))
      for: 1h
      labels: {severity: info}
      annotations:
        summary: "The number of devices with orphaned reservations in {{ $labels.config }}{{ with $labels.daemon }} ({{ . }}){{ end }} has risen to {{ $value }} within the last day"
        description: An orphaned reservation blocks its address until someone deletes it.
        runbook: "Run `/provider orphans` in the provider's pod to list the reservations whose resource no longer exists. To keep or remove them, see docs/operations.md#orphans."
        runbook_url: https://github.com/vitistack/provider-kea/blob/main/docs/operations.md#orphans

    - alert: KeaCommandsFail
      expr: |-
        sum by (config, daemon, server, command) (rate(provider_kea_command_duration_seconds_count{result="error"}[15m]))
        / sum by (config, daemon, server, command) (rate(provider_kea_command_duration_seconds_count[15m])) > 0.2
        and on (config, daemon, server) max by (config, daemon, server) (provider_kea_server_up) == 1
      for: 15m
      labels: {severity: warning}
      annotations:
        summary: "{{ $value | humanizePercentage }} of {{ $labels.command }} commands to server {{ $labels.server }}{{ with $labels.daemon }} ({{ . }}){{ end }} of {{ $labels.config }} are failing"
        description: Changes may not reach the server, or the provider cannot read it.
        runbook: "Find Kea's error in the provider's log, or in the conditions and events of the KeaReservations or KeaReservation6s. See docs/reference/conditions.md#troubleshooting."
        runbook_url: https://github.com/vitistack/provider-kea/blob/main/docs/reference/conditions.md#troubleshooting
