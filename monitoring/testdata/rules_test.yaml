# SPDX-License-Identifier: Apache-2.0
# promtool tests for rules.yaml. Each case lists all alerts that fire at a given time.
rule_files: [rules.yaml]
evaluation_interval: 5m
tests:
- name: Nothing fires on a site that works, although machines wait for leases, old orphans stay, and a command failed now and then.
  input_series:
  - &listed {series: 'crossplane_managed_resource_exists{gvk="kea.crossplane.io/v1alpha1, Kind=KeaReservation"}', values: 11x800}
  - {series: 'provider_kea_config_up{config="a"}', values: 1x600}
  - {series: 'provider_kea_server_up{config="a",server="kea1"}', values: 1x600}
  - {series: 'provider_kea_server_ha_state{config="a",server="kea1",state="hot-standby"}', values: 1x600}
  - {series: 'provider_kea_mirror_age_seconds{config="a",server="kea1"}', values: 300x600}
  - {series: 'provider_kea_orphans{config="a"}', values: 3x600}
  - {series: 'provider_kea_keareservation_conditions{config="a",condition="Ready",status="True",reason="Reserved"}', values: 9x600}
  - {series: 'provider_kea_keareservation_conditions{config="a",condition="Ready",status="False",reason="AwaitingLease"}', values: 2x600}
  - {series: 'provider_kea_keareservation_conditions{config="a",condition="LeaseConfirmed",status="Unknown",reason="NoActiveLease"}', values: 2x600}
  - {series: 'provider_kea_command_duration_seconds_count{config="a",server="kea1",command="status-get",result="ok"}', values: 0+60x600}
  - {series: 'provider_kea_command_duration_seconds_count{config="a",server="kea1",command="status-get",result="error"}', values: 0+5x600}
  promql_expr_test:
  - {expr: 'ALERTS{alertstate="firing"}', eval_time: 49h}

- name: One KeaSubnet of three is not Ready, as two processes count them. Of the KeaReservations, some wait for a lease.
  input_series:
  - {series: 'provider_kea_config_up{config="a"}', values: 1x600}
  - {series: 'crossplane_managed_resource_exists{gvk="kea.crossplane.io/v1alpha1, Kind=KeaSubnet",pod="a"}', values: 2x600}
  - {series: 'crossplane_managed_resource_exists{gvk="kea.crossplane.io/v1alpha1, Kind=KeaSubnet",pod="b"}', values: 1x600}
  - {series: 'crossplane_managed_resource_ready{gvk="kea.crossplane.io/v1alpha1, Kind=KeaSubnet",pod="a"}', values: 1x600}
  - {series: 'crossplane_managed_resource_ready{gvk="kea.crossplane.io/v1alpha1, Kind=KeaSubnet",pod="b"}', values: 1x600}
  - {series: 'crossplane_managed_resource_exists{gvk="kea.crossplane.io/v1alpha1, Kind=KeaReservation",pod="a"}', values: 9x600}
  - {series: 'crossplane_managed_resource_ready{gvk="kea.crossplane.io/v1alpha1, Kind=KeaReservation",pod="a"}', values: 5x600}
  promql_expr_test:
  - {expr: 'ALERTS{alertstate="firing"}', eval_time: 23h}
  alert_rule_test:
  - alertname: KeaSubnetsNotReady
    eval_time: 25h
    exp_alerts:
    - exp_labels: {severity: warning}
      exp_annotations:
        summary: "1 KeaSubnets are not Ready, or cannot be deleted"
        description: The creation or deletion of a subnet has been blocked for a day.
        runbook: "List the resources with `kubectl get keasubnets -A` or `kubectl get keasubnet6s -A`, and look up their reasons in docs/reference/conditions.md#keasubnet-conditions."
        runbook_url: https://github.com/vitistack/provider-kea/blob/main/docs/reference/conditions.md#keasubnet-conditions

- name: A blocked KeaSubnet is reported after 30 minutes with its reason. KeaSubnets that are being created or deleted are not.
  input_series:
  - *listed
  - {series: 'provider_kea_config_up{config="a"}', values: 1x600}
  - {series: 'provider_kea_keasubnet_conditions{config="a",condition="Ready",status="False",reason="SubnetOverlaps"}', values: 2x600}
  - {series: 'provider_kea_keasubnet_conditions{config="a",condition="Ready",status="False",reason="Creating"}', values: 1x600}
  - {series: 'provider_kea_keasubnet_conditions{config="a",condition="Ready",status="False",reason="Deleting"}', values: 1x600}
  - {series: 'provider_kea_keasubnet_conditions{config="a",condition="Persisted",status="False",reason="OnlyInMemory"}', values: 1x600}
  - {series: 'provider_kea_keasubnet6_conditions{config="a",condition="Ready",status="False",reason="Refused"}', values: 3x600}
  promql_expr_test:
  - {expr: 'ALERTS{alertstate="firing"}', eval_time: 25m}
  alert_rule_test:
  - alertname: KeaSubnetsBlocked
    eval_time: 35m
    exp_alerts:
    - exp_labels: {severity: warning, config: a, reason: SubnetOverlaps}
      exp_annotations:
        summary: "2 KeaSubnets of a are not Ready: SubnetOverlaps"
        description: kea-dhcp4 does not serve the subnets as they are specified.
        runbook: "List the resources with `kubectl get keasubnets -A`, and look up their reasons in docs/reference/conditions.md#keasubnet-conditions."
        runbook_url: https://github.com/vitistack/provider-kea/blob/main/docs/reference/conditions.md#keasubnet-conditions
  - alertname: KeaSubnet6sBlocked
    eval_time: 35m
    exp_alerts:
    - exp_labels: {severity: warning, config: a, reason: Refused}
      exp_annotations:
        summary: "3 KeaSubnet6s of a are not Ready: Refused"
        description: kea-dhcp6 does not serve the subnets as they are specified.
        runbook: "List the resources with `kubectl get keasubnet6s -A`, and look up their reasons in docs/reference/conditions.md#keasubnet-conditions."
        runbook_url: https://github.com/vitistack/provider-kea/blob/main/docs/reference/conditions.md#keasubnet-conditions

- name: Without a provider there are no metrics.
  interval: 1m
  input_series:
  - {series: up, values: '0x60'}
  promql_expr_test:
  - {expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 9m}
  - expr: count by (alertname) (ALERTS{alertstate="firing"})
    eval_time: 15m
    exp_samples: [{labels: '{alertname="KeaProviderAbsent"}', value: 1}]

- name: KeaProviderAbsent fires until the provider has listed the KeaReservations, although it has listed other kinds.
  interval: 1m
  input_series:
  - {series: 'provider_kea_config_up{config="a"}', values: 1x60}
  - {series: 'crossplane_managed_resource_exists{gvk="kea.crossplane.io/v1alpha1, Kind=KeaReservation6"}', values: 1x60}
  - {series: 'crossplane_managed_resource_exists{gvk="kea.crossplane.io/v1alpha1, Kind=KeaReservation"}', values: _x20 1x40}
  promql_expr_test:
  - {expr: 'ALERTS{alertstate="firing"}', eval_time: 9m}
  - expr: count by (alertname) (ALERTS{alertstate="firing"})
    eval_time: 15m
    exp_samples: [{labels: '{alertname="KeaProviderAbsent"}', value: 1}]
  - {expr: ALERTS, eval_time: 25m}

- name: Nothing fires on a site without resources, with a standby, and with a shard that has no provider configuration.
  interval: 1m
  input_series:
  - {series: 'provider_kea_config_up{config="a",pod="a"}', values: 1x60}
  - {series: 'crossplane_managed_resource_exists{gvk="kea.crossplane.io/v1alpha1, Kind=KeaReservation",pod="a"}', values: '0x60'}
  - {series: 'crossplane_managed_resource_exists{gvk="kea.crossplane.io/v1alpha1, Kind=KeaReservation",pod="b"}', values: '0x60'}
  - {series: 'up{pod="standby"}', values: 1x60}
  promql_expr_test:
  - {expr: ALERTS, eval_time: 30m}

- name: One server of two is down, and commands to it fail. The other one serves alone.
  interval: 1m
  input_series:
  - *listed
  - {series: 'provider_kea_config_up{config="a"}', values: 1x120}
  - {series: 'provider_kea_server_up{config="a",server="kea1"}', values: 1x120}
  - {series: 'provider_kea_server_up{config="a",server="kea2"}', values: '0x120'}
  - {series: 'provider_kea_server_ha_state{config="a",server="kea1",state="partner-down"}', values: 1x120}
  - {series: 'provider_kea_mirror_age_seconds{config="a",server="kea2"}', values: 3000+60x120}
  - {series: 'provider_kea_command_duration_seconds_count{config="a",server="kea2",command="status-get",result="error"}', values: 0+12x120}
  promql_expr_test:
  - {expr: 'count by (alertname, server) (ALERTS{alertstate="firing"})', eval_time: 9m}
  - expr: count by (alertname, server) (ALERTS{alertstate="firing"})
    eval_time: 30m
    exp_samples: [{labels: '{alertname="KeaServerDown",server="kea2"}', value: 1}]
  - expr: count by (alertname, server, state) (ALERTS{alertstate="firing"})
    eval_time: 90m
    exp_samples:
    - {labels: '{alertname="KeaHADegraded",server="kea1",state="partner-down"}', value: 1}
    - {labels: '{alertname="KeaServerDown",server="kea2"}', value: 1}

- name: A configuration whose Secret is missing has no servers. Another one works, in another process.
  interval: 1m
  input_series:
  - *listed
  - {series: 'provider_kea_config_up{config="prod/default",pod="a"}', values: '0x60'}
  - {series: 'provider_kea_config_up{config="b",pod="b"}', values: 1x60}
  promql_expr_test:
  - expr: count by (alertname, config) (ALERTS{alertstate="firing"})
    eval_time: 10m
    exp_samples: [{labels: '{alertname="KeaConfigDown",config="prod/default"}', value: 1}]

- name: A server that answers is not read, and refuses one command.
  interval: 1m
  input_series:
  - *listed
  - {series: 'provider_kea_config_up{config="a"}', values: 1x60}
  - {series: 'provider_kea_server_up{config="a",server="kea1"}', values: 1x60}
  - {series: 'provider_kea_mirror_age_seconds{config="a",server="kea1"}', values: 1900+60x60}
  - {series: 'provider_kea_command_duration_seconds_count{config="a",server="kea1",command="reservation-add",result="ok"}', values: 0+1x60}
  - {series: 'provider_kea_command_duration_seconds_count{config="a",server="kea1",command="reservation-add",result="error"}', values: 0+1x60}
  - {series: 'provider_kea_command_duration_seconds_count{config="a",server="kea1",command="status-get",result="ok"}', values: 0+12x60}
  promql_expr_test:
  - expr: count by (alertname, command) (ALERTS{alertstate="firing"})
    eval_time: 40m
    exp_samples:
    - {labels: '{alertname="KeaCommandsFail",command="reservation-add"}', value: 1}
    - {labels: '{alertname="KeaServerNotRead"}', value: 1}

- name: Each reason is an alert of its own. Orphans are reported while there are more than a day ago, also if the provider's pod is another one since.
  input_series:
  - *listed
  - {series: 'provider_kea_config_up{config="a"}', values: 1x800}
  - {series: 'provider_kea_keareservation_conditions{config="a",condition="Ready",status="False",reason="AddressConflict"}', values: 2x800}
  - {series: 'provider_kea_keareservation_conditions{config="a",condition="Ready",status="False",reason="Refused"}', values: 1x800}
  - {series: 'provider_kea_keareservation_conditions{config="a",condition="LeaseConfirmed",status="False",reason="TwoLeases"}', values: 1x800}
  - {series: 'provider_kea_keareservation_conditions{config="a",condition="LeaseConfirmed",status="Unknown",reason="AddressInUse"}', values: 1x800}
  - {series: 'provider_kea_orphans{config="a",pod="1"}', values: 3x12 stale}
  - {series: 'provider_kea_orphans{config="a",pod="2"}', values: _x13 5x800}
  promql_expr_test:
  - expr: count by (alertname, reason) (ALERTS{alertstate="firing"})
    eval_time: 3h
    exp_samples:
    - {labels: '{alertname="KeaOrphansGrow"}', value: 1}
    - {labels: '{alertname="KeaReservationsNotReady",reason="AddressConflict"}', value: 1}
    - {labels: '{alertname="KeaReservationsNotReady",reason="Refused"}', value: 1}
  - expr: count by (alertname, reason) (ALERTS{alertstate="firing"})
    eval_time: 50h
    exp_samples:
    - {labels: '{alertname="KeaLeasesDiffer",reason="TwoLeases"}', value: 1}
    - {labels: '{alertname="KeaLeasesDiffer",reason="AddressInUse"}', value: 1}
    - {labels: '{alertname="KeaReservationsNotReady",reason="AddressConflict"}', value: 1}
    - {labels: '{alertname="KeaReservationsNotReady",reason="Refused"}', value: 1}
  alert_rule_test:
  - alertname: KeaReservationsNotReady # Also checks the rendered annotations.
    eval_time: 1h
    exp_alerts:
    - exp_labels: {severity: warning, config: a, reason: AddressConflict}
      exp_annotations:
        summary: "2 KeaReservations of a are not Ready: AddressConflict"
        description: The machines may get another IPv4 address, or none.
        runbook: "List the resources with `kubectl get keareservations -A`, and look up their reasons in docs/reference/conditions.md#keareservation-conditions."
        runbook_url: https://github.com/vitistack/provider-kea/blob/main/docs/reference/conditions.md#keareservation-conditions
    - exp_labels: {severity: warning, config: a, reason: Refused}
      exp_annotations:
        summary: "1 KeaReservations of a are not Ready: Refused"
        description: The machines may get another IPv4 address, or none.
        runbook: "List the resources with `kubectl get keareservations -A`, and look up their reasons in docs/reference/conditions.md#keareservation-conditions."
        runbook_url: https://github.com/vitistack/provider-kea/blob/main/docs/reference/conditions.md#keareservation-conditions

- name: A subnet is reported when at most 10% of its addresses have been free for 15 minutes. A subnet without allocatable addresses is not.
  input_series:
  - *listed
  - {series: 'provider_kea_config_up{config="a"}', values: 1x60}
  - {series: 'provider_kea_subnet_addresses{config="a",subnet="10.0.1.0/24",scope="pools"}', values: 100x20 200x40}
  - {series: 'provider_kea_subnet_addresses_free{config="a",subnet="10.0.1.0/24",scope="pools"}', values: 10x20 110x40}
  - {series: 'provider_kea_subnet_addresses{config="a",subnet="10.0.2.0/24",scope="pools"}', values: 100x60}
  - {series: 'provider_kea_subnet_addresses_free{config="a",subnet="10.0.2.0/24",scope="pools"}', values: 11x60}
  - {series: 'provider_kea_subnet_addresses{config="a",subnet="10.0.3.0/24",scope="outside-pools"}', values: 0x60}
  - {series: 'provider_kea_subnet_addresses_free{config="a",subnet="10.0.3.0/24",scope="outside-pools"}', values: 0x60}
  interval: 1m
  promql_expr_test:
  - {expr: 'ALERTS{alertstate="firing"}', eval_time: 10m}
  - {expr: 'ALERTS{alertstate="firing"}', eval_time: 30m}
  alert_rule_test:
  - alertname: KeaSubnetNearlyFull
    eval_time: 20m
    exp_alerts:
    - exp_labels: {severity: warning, config: a, subnet: 10.0.1.0/24}
      exp_annotations:
        summary: "Subnet 10.0.1.0/24 of a has 10% of its allocatable addresses left"
        description: Once the subnet is full, new machines get no address.
        runbook: "Enlarge a pool, add a pool, or delete unused reservations. See docs/operations.md#when-a-subnet-is-nearly-full."
        runbook_url: https://github.com/vitistack/provider-kea/blob/main/docs/operations.md#when-a-subnet-is-nearly-full

- name: A kea-dhcp4 that is up does not hide a kea-dhcp6 of the same name that is down. KeaReservation6s have their own alerts.
  input_series:
  - *listed
  - {series: 'provider_kea_config_up{config="a"}', values: 1x600}
  - {series: 'provider_kea_config_up{config="a",daemon="dhcp6"}', values: 0x600}
  - {series: 'provider_kea_server_up{config="a",server="kea1"}', values: 1x600}
  - {series: 'provider_kea_server_up{config="a",daemon="dhcp6",server="kea1"}', values: 0x600}
  - {series: 'provider_kea_mirror_age_seconds{config="a",server="kea1"}', values: 10x600}
  - {series: 'provider_kea_mirror_age_seconds{config="a",daemon="dhcp6",server="kea1"}', values: 0+300x600}
  - {series: 'provider_kea_command_duration_seconds_count{config="a",server="kea1",command="status-get",result="ok"}', values: 0+60x600}
  - {series: 'provider_kea_command_duration_seconds_count{config="a",daemon="dhcp6",server="kea1",command="status-get",result="error"}', values: 0+60x600}
  - {series: 'provider_kea_orphans{config="a"}', values: 3x600}
  - {series: 'provider_kea_orphans{config="a",daemon="dhcp6"}', values: 0x600}
  - {series: 'provider_kea_keareservation6_conditions{config="a",condition="Ready",status="False",reason="AddressConflict"}', values: 2x600}
  - {series: 'provider_kea_keareservation6_conditions{config="a",condition="Ready",status="False",reason="AwaitingLease"}', values: 2x600}
  - {series: 'provider_kea_keareservation6_conditions{config="a",condition="LeaseConfirmed",status="False",reason="OtherLease"}', values: 1x600}
  promql_expr_test:
  - expr: count by (alertname, daemon, reason) (ALERTS{alertstate="firing"})
    eval_time: 25h
    exp_samples:
    - {labels: '{alertname="KeaConfigDown",daemon="dhcp6"}', value: 1}
    - {labels: '{alertname="KeaServerDown",daemon="dhcp6"}', value: 1}
    - {labels: '{alertname="KeaReservation6sNotReady",reason="AddressConflict"}', value: 1}
    - {labels: '{alertname="KeaLeases6Differ",reason="OtherLease"}', value: 1}

- name: A KeaSubnet that waits for its leases does not hide another resource that is not Synced, and raises no such alert alone.
  input_series:
  - {series: 'provider_kea_keasubnet_conditions{config="a",condition="Ready",status="False",reason="Deleting"}', values: 1x20}
  - {series: 'provider_kea_keasubnet_conditions{config="a",condition="Synced",status="False",reason="ReconcileError"}', values: 1x20}
  - {series: 'provider_kea_keareservation_conditions{config="a",condition="Synced",status="False",reason="ReconcileError"}', values: _x12 1x8}
  interval: 5m
  promql_expr_test:
  - {expr: 'ALERTS{alertname="KeaResourcesNotSynced"}', eval_time: 50m}
  - expr: 'count(ALERTS{alertname="KeaResourcesNotSynced",alertstate="firing"})'
    eval_time: 95m
    exp_samples: [{labels: "{}", value: 1}]

- name: KeaRefusesClients fires while clients keep failing, but not for a short episode or on a site that stores leases.
  interval: 1m
  input_series:
  - {series: 'provider_kea_server_refused_offers{config="full-disk",server="kea1"}', values: 0+30x60}
  - {series: 'provider_kea_server_packets_total{config="full-disk",server="kea1",type="request"}', values: 0+60x60}
  - {series: 'provider_kea_server_refused_offers{config="idle",server="kea1"}', values: 0x60}
  - {series: 'provider_kea_server_packets_total{config="idle",server="kea1",type="request"}', values: 9x60}
  - {series: 'provider_kea_server_refused_offers{config="stray-renewal",server="kea1"}', values: 0x60}
  - {series: 'provider_kea_server_packets_total{config="stray-renewal",server="kea1",type="request"}', values: 0+60x60}
  - {series: 'provider_kea_server_refused_offers{config="client-has-left",server="kea1"}', values: 0x20 30x40}
  - {series: 'provider_kea_server_packets_total{config="client-has-left",server="kea1",type="request"}', values: 0x20 30x40}
  - {series: 'provider_kea_server_refused_offers{config="restart",server="kea1"}', values: 0x20 200 0x39}
  - {series: 'provider_kea_server_packets_total{config="restart",server="kea1",type="request"}', values: 0+60x60}
  # One client fails all the time, and another client gets a lease every ten minutes.
  - {series: 'provider_kea_server_refused_offers{config="one-client",server="kea1"}', values: 0+6x9 0+6x9 0+6x9 0+6x9 0+6x9 0+6x9}
  - {series: 'provider_kea_server_packets_total{config="one-client",server="kea1",type="request"}', values: 0+6x60}
  promql_expr_test:
  - expr: count by (config) (max_over_time(ALERTS{alertname="KeaRefusesClients",alertstate="firing"}[1h]))
    eval_time: 1h
    exp_samples: [{labels: '{config="full-disk"}', value: 1}]

- name: KeaNotServing fires if one load-balancing server does not take over the other half of the clients.
  input_series:
  - *listed
  - {series: 'provider_kea_config_up{config="a"}', values: 1x10}
  - {series: 'provider_kea_server_serving{config="a",server="kea2"}', values: 1x10}
  - {series: 'provider_kea_server_ha_unserved{config="a",server="kea2"}', values: 1x10}
  promql_expr_test:
  - expr: count by (alertname) (ALERTS{alertstate="firing"})
    eval_time: 10m
    exp_samples: [{labels: '{alertname="KeaNotServing"}', value: 1}]

- name: KeaCertificateExpiring fires 30 days before a certificate of ten years ends, but not for a daily certificate that is due for renewal.
  input_series:
  - {series: 'provider_kea_certificate_not_before_timestamp_seconds{config="29-days-left",server="kea1",side="server"}', values: -315360000x10}
  - {series: 'provider_kea_certificate_expiration_timestamp_seconds{config="29-days-left",server="kea1",side="server"}', values: 2505600x10}
  - {series: 'provider_kea_certificate_not_before_timestamp_seconds{config="31-days-left",server="kea1",side="server"}', values: -315360000x10}
  - {series: 'provider_kea_certificate_expiration_timestamp_seconds{config="31-days-left",server="kea1",side="server"}', values: 2678400x10}
  - {series: 'provider_kea_certificate_not_before_timestamp_seconds{config="8-hours-left",server="kea1",side="server"}', values: -57600x10}
  - {series: 'provider_kea_certificate_expiration_timestamp_seconds{config="8-hours-left",server="kea1",side="server"}', values: 28800x10}
  - {series: 'provider_kea_certificate_not_before_timestamp_seconds{config="2-hours-left",server="kea1",side="server"}', values: -79200x10}
  - {series: 'provider_kea_certificate_expiration_timestamp_seconds{config="2-hours-left",server="kea1",side="server"}', values: 7200x10}
  - {series: 'provider_kea_certificate_not_before_timestamp_seconds{config="expired",server="kea1",side="server"}', values: -86400x10}
  - {series: 'provider_kea_certificate_expiration_timestamp_seconds{config="expired",server="kea1",side="server"}', values: -60x10}
  promql_expr_test:
  - expr: count by (config) (ALERTS{alertname="KeaCertificateExpiring",alertstate="firing"})
    eval_time: 10m
    exp_samples:
    - {labels: '{config="29-days-left"}', value: 1}
    - {labels: '{config="2-hours-left"}', value: 1}
    - {labels: '{config="expired"}', value: 1}
