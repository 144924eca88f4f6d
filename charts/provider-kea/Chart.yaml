# SPDX-License-Identifier: Apache-2.0
apiVersion: v2
name: provider-kea
description: Manage DHCPv4 and DHCPv6 host reservations and subnets in ISC Kea as Kubernetes resources, without Crossplane
home: https://github.com/vitistack/provider-kea
sources: [https://github.com/vitistack/provider-kea]
keywords: [dhcp, dhcpv6, ipam, kea, vitistack]
kubeVersion: ">=1.31.0-0"
version: 0.13.2 # make generate sets version and appVersion
appVersion: v0.13.2
