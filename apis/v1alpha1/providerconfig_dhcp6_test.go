// SPDX-License-Identifier: Apache-2.0

package v1alpha1_test

import (
	"testing"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
)

func TestProviderConfigDHCP6(t *testing.T) {
	const (
		cluster, namespaced = v1alpha1.ClusterProviderConfigKind, v1alpha1.ProviderConfigKind
		kea1                = `name: kea1, url: "http://kea1:8006"`
	)
	for name, tc := range map[string]struct {
		kind string
		check
	}{
		"Minimal": {namespaced, check{reason: "The daemons may share a server name.", object: `servers: [{` + kea1 + `}]`}},
		"ControlAgent": {cluster, check{
			reason: "A Control Agent serves both daemons at one URL.",
			object: `servers: [{name: kea1, url: "http://kea1:8000"}]`,
		}},
		"SameURL": {cluster, check{
			reason: "Each kea-dhcp6 server is listed once.",
			object: `servers: [{` + kea1 + `}, {name: kea2, url: "http://kea1:8006"}]`,
			want:   "server urls must be unique: list each server once",
		}},
		"SharedMemory": {cluster, check{
			reason: "Servers cannot share reservations that are stored in memory.",
			object: `servers: [{` + kea1 + `}], hosts: {storage: Memory, shared: true}`,
			want:   "shared requires a hosts-database: set storage to Database or Auto, or shared to false",
		}},
		"Environment": {namespaced, check{
			reason: "A tenant must not get the provider's credentials.",
			object: `servers: [{` + kea1 + `, credentials: {source: Environment}}]`,
			want:   "a ProviderConfig cannot use the provider's environment: set dhcp6.servers[].credentials.source to Secret",
		}},
		"NoNamespace": {cluster, check{
			reason: "A cluster-scoped object has no default namespace.",
			object: `servers: [{` + kea1 + `, credentials: {source: Secret, secretRef: {name: login}}}]`,
			want:   "dhcp6.servers[].credentials.secretRef needs a namespace, because a ClusterProviderConfig is cluster-scoped",
		}},
	} {
		t.Run(name, func(t *testing.T) {
			try(t, fromYAML(t, tc.kind, `
  servers: [{name: kea1, url: "http://kea1:8000"}]
  dhcp6: {`+tc.object+`}`), tc.check)
		})
	}
}
