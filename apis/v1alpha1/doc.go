// SPDX-License-Identifier: Apache-2.0

// Package v1alpha1 contains the API types of provider-kea: managed resources for the host
// reservations and subnets of ISC Kea's DHCPv4 server, and the provider configurations that list
// the Kea servers.
//
//	KeaReservation, KeaSubnet ──spec.providerConfigRef──▶ ClusterProviderConfig, ProviderConfig
//	   spec.forProvider    desired state                 spec    servers, credentials
//	   status.atProvider   state observed in Kea         status  version, problems, warnings, users
//
// CEL validation rules reject values that Kea or its database would refuse. The rules are tested
// against a real API server, and Kea's own limits were checked on Kea 3.0.3. The types are not safe
// for concurrent use.
//
// +kubebuilder:object:generate=true
// +groupName=kea.crossplane.io
// +versionName=v1alpha1
package v1alpha1
