// SPDX-License-Identifier: Apache-2.0

// Package networknamespace creates a KeaSubnet for each VitiStack NetworkNamespace that requests
// one, widens the KeaSubnet when the network grows, and replaces it if it is deleted while the network
// exists. It never deletes a KeaSubnet or changes its other settings, which belong to the user after
// creation. The exception is a KeaSubnet without settings that finds no subnet to adopt: that
// KeaSubnet gets the template's settings.
//
// A second instance of the controller does the same with KeaSubnet6s, for the provider configurations that
// have dhcp6.subnetTemplate.
//
//	NetworkNamespace ─┐
//	KeaSubnet ────────┼─▶ queue ──▶ reconciler ──▶ package expand decides ──▶ create or widen
//	servers were read ┘  (unread.go)
//
// The process that serves a NetworkNamespace's provider configuration reconciles that
// NetworkNamespace. setup.go registers the controller with the gate, which runs it while the
// NetworkNamespace and KeaSubnet CRDs are installed.
//
// unread.mu guards the NetworkNamespaces that wait for servers. All other state belongs to a single
// reconcile. Objects from a cache are copied before they are changed.
package networknamespace
