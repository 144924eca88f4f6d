// SPDX-License-Identifier: Apache-2.0

package decide

import (
	"testing"

	"github.com/vitistack/provider-kea/internal/kea"
)

// TestStoredValues pins the values whose digests are stored in status.atProvider.handMadeForms. If a value changed, a
// removed setting would return after an upgrade.
func TestStoredValues(t *testing.T) {
	t.Parallel()
	const fromKea = `{
		"id": 1,
		"subnet": "10.0.0.0/24",
		"valid-lifetime": 4000,
		"match-client-id": false,
		"boot-file-name": "http://boot.example.com/a?b&c",
		"client-classes": [ "silver", "gold" ],
		"relay": { "ip-addresses": [ "192.0.2.2", "192.0.2.1" ] },
		"user-context": { "comment": "rack 7" },
		"option-data": [ { "code": 6, "name": "domain-name-servers", "data": "10.0.0.2, 10.0.0.3" } ],
		"pools": [
			{ "pool": "10.0.0.200-10.0.0.210", "evaluate-additional-classes": [ "pxe" ] },
			{ "pool": "10.0.0.100-10.0.0.149", "client-classes": [ "silver", "gold" ] },
			{ "pool": "10.0.0.150-10.0.0.160", "option-data": [ { "code": 3, "name": "routers", "data": "10.0.0.1" } ] }
		]
	}`
	var subnet kea.SubnetConfig
	if err := subnet.UnmarshalJSON([]byte(fromKea)); err != nil {
		t.Fatal(err)
	}
	for field, want := range map[string]string{
		"valid-lifetime":      `4000`,
		"match-client-id":     `false`,
		"boot-file-name":      `"http://boot.example.com/a?b&c"`,
		"client-classes":      `["silver","gold"]`,
		"relay":               `{"ip-addresses":["192.0.2.2","192.0.2.1"]}`,
		"comment":             `"rack 7"`,
		"next-server":         "",
		"option-data/dhcp4/6": "3aa44739",
		"pools":               "10.0.0.100-10.0.0.160 10.0.0.200-10.0.0.210",

		"pools/10.0.0.100-10.0.0.149/client-classes":              "gold silver",
		"pools/10.0.0.150-10.0.0.160/option-data/dhcp4/routers":   "810ab5df",
		"pools/10.0.0.200-10.0.0.210/evaluate-additional-classes": "pxe",
	} {
		if got := valuesOf(subnet)(field); got != want {
			t.Errorf("the value of %s is %q, want %q", field, got, want)
		}
	}
}
