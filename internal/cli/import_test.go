// SPDX-License-Identifier: Apache-2.0

package cli

import (
	"fmt"
	"strings"
	"testing"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
	"github.com/vitistack/provider-kea/internal/connection"
)

func TestImportOptions(t *testing.T) {
	namespaced := connection.Ref{Kind: v1alpha1.ProviderConfigKind, Namespace: "team", Name: "kea"}
	for name, tc := range map[string]struct {
		flags ImportCommand
		read  connection.Ref
		// want is a substring of the error, or else of the formatted namespace, provider configuration and subnets.
		want string
	}{
		"Default": {read: connection.DefaultRef, want: `"" ClusterProviderConfig/default []`},
		"Namespace": {
			flags: ImportCommand{Namespace: "dhcp"},
			read:  connection.DefaultRef,
			want:  `"dhcp" ClusterProviderConfig/default`,
		},
		"ProviderConfig": {read: namespaced, want: `"team" ProviderConfig/kea`},
		"SameNamespace":  {flags: ImportCommand{Namespace: "team"}, read: namespaced, want: `"team" ProviderConfig/kea`},
		"OtherNamespace": {
			flags: ImportCommand{Namespace: "dhcp"},
			read:  namespaced,
			want:  "namespace dhcp cannot use ProviderConfig/team/kea",
		},
		"ConfigRef": {
			flags: ImportCommand{Namespace: "dhcp", ConfigRef: "ProviderConfig/b"},
			read:  namespaced,
			want:  `"dhcp" ProviderConfig/b`,
		},
		"BadConfigRef": {flags: ImportCommand{ConfigRef: "b"}, want: `cannot use --config-ref "b"`},
		"BadNamespace": {flags: ImportCommand{Namespace: "DHCP"}, want: `cannot use --namespace "DHCP"`},
		"Subnets":      {flags: ImportCommand{Subnet: []string{"10.0.0.7/24", "7"}}, want: "[10.0.0.0/24 subnet-id 7]"},
		"Address":      {flags: ImportCommand{Subnet: []string{"10.0.0.7"}}, want: `"10.0.0.7" is not a subnet`},
		"IPv6":         {flags: ImportCommand{Subnet: []string{"2001:DB8:0::1/64"}}, want: "[2001:db8::/64]"},
		"GlobalID":     {flags: ImportCommand{Subnet: []string{"0"}}, want: "is not a subnet"},
	} {
		o, err := tc.flags.options(tc.read)
		got := fmt.Sprintf("%q %s/%s %v", o.Namespace, o.ProviderConfig.Kind, o.ProviderConfig.Name, o.Subnets)
		if err != nil {
			got = err.Error()
		}
		if !strings.Contains(got, tc.want) {
			t.Errorf("%s: got %s, want %s", name, got, tc.want)
		}
	}
}
