// SPDX-License-Identifier: Apache-2.0

package connection

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vitistack/provider-kea/apis/v1alpha1"
)

func TestParseSecretNamespaces(t *testing.T) {
	got, err := ParseSecretNamespaces([]string{"dhcp", " lab", "dhcp"})
	if diff := cmp.Diff([]string{"dhcp", "lab"}, got.ToWatch()); err != nil || diff != "" {
		t.Errorf("the watched namespaces: %v, -want, +got:\n%s", err, diff)
	}
	// An empty name would start a watch of all namespaces.
	for _, name := range []string{"", " ", "*", "DHCP", "dhcp lab", "dhcp/login"} {
		if _, err := ParseSecretNamespaces([]string{"dhcp", name}); err == nil {
			t.Errorf("the name %q is accepted", name)
		}
	}
}

func TestSecretNamespaces(t *testing.T) {
	cases := map[string]struct {
		list    SecretNamespaces
		allowed bool
	}{
		"Default":  {allowed: true},
		"Listed":   {list: SecretNamespaces{"dhcp", "web"}, allowed: true},
		"Unlisted": {list: SecretNamespaces{"dhcp", "web-2"}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if err := tc.list.CheckSecret("web"); (err == nil) != tc.allowed {
				t.Errorf("CheckSecret: %v", err)
			}
			if err := tc.list.CheckConfig(DefaultRef); err != nil {
				t.Errorf("a ClusterProviderConfig is refused: %v", err)
			}
			err := tc.list.CheckConfig(Ref{Kind: v1alpha1.ProviderConfigKind, Namespace: "web", Name: "own"})
			if (err == nil) != tc.allowed {
				t.Errorf("CheckConfig: %v", err)
			}
			if err != nil && strings.Contains(err.Error(), "dhcp") {
				t.Errorf("the tenant's message reveals the list: %v", err)
			}
		})
	}
}
