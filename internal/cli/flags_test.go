// SPDX-License-Identifier: Apache-2.0

package cli

import (
	"strings"
	"testing"
)

// TestLoadSettingsAccess checks that KEA_ACCESS must pass the validation of the CRD.
func TestLoadSettingsAccess(t *testing.T) {
	t.Setenv("KEA_URL", "https://kea1.example.com")
	for access, want := range map[string]string{
		`[{subnets: [10.64.0.0/16], namespaces: {matchLabels: {team: web}}}]`: "",
		`[{subnets: [10.64.0.5/16]}]`:                                         "cannot use KEA_ACCESS: access[0].subnets[0]: a subnet has host bits set",
		`[{subnets: []}]`:                                                     "access[0].subnets",
		`[{}, {adopt: never}]`:                                                "access[1].adopt",
		`[{namespaces: {matchExpressions: [{key: team, operator: In}]}}]`:     "needs values",
	} {
		t.Setenv("KEA_ACCESS", access)
		_, err := LoadSettings()
		if (err == nil) != (want == "") {
			t.Errorf("%s: want the error %q, got %v", access, want, err)
		} else if err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: the error lacks %q: %v", access, want, err)
		}
	}
}

// TestLoadSettingsFields checks that the other variables with fields of the spec must pass the validation of the CRD.
func TestLoadSettingsFields(t *testing.T) {
	t.Setenv("KEA_URL", "https://kea1.example.com")
	t.Setenv("KEA_DHCP6_URL", "https://kea1.example.com:8006")
	for _, tc := range []struct{ name, valid, invalid string }{
		{"KEA_SUBNET_TEMPLATE", `{validLifetime: 4294967295s}`, `{optionData: [{name: routers, data: 10.0.0.1}]}`},
		{"KEA_DHCP6_SUBNET_TEMPLATE", `{validLifetime: 4294967295s}`, `{validLifetime: 1h, preferredLifetime: 2h}`},
		{"KEA_FORMER_CLUSTER_UIDS", "a,b", strings.Repeat("a", 65)},
	} {
		t.Setenv(tc.name, tc.invalid)
		if _, err := LoadSettings(); err == nil || !strings.Contains(err.Error(), "cannot use "+tc.name) {
			t.Errorf("%s=%s: got the error %v", tc.name, tc.invalid, err)
		}
		t.Setenv(tc.name, tc.valid)
		if _, err := LoadSettings(); err != nil {
			t.Errorf("%s=%s: %v", tc.name, tc.valid, err)
		}
	}
}
