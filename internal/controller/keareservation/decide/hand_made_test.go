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
	reservation := kea.Reservation{
		Hostname:       "web",
		NextServer:     "10.0.0.5",
		ServerHostname: "boot.example.com",
		BootFileName:   "http://boot.example.com/a?b&c",
		ClientClasses:  []string{"silver", "gold"},
		OptionData:     []kea.OptionData{{Code: 6, Name: "domain-name-servers", Data: "10.0.0.2, 10.0.0.3"}},
	}
	for field, want := range map[string]string{
		"hostname":            "web",
		"next-server":         "10.0.0.5",
		"server-hostname":     "boot.example.com",
		"boot-file-name":      "http://boot.example.com/a?b&c",
		"client-classes":      "silver gold",
		"option-data/dhcp4/6": "3aa44739",
		"option-data/dhcp4/3": "",
	} {
		if got := valuesOf(reservation)(field); got != want {
			t.Errorf("the value of %s is %q, want %q", field, got, want)
		}
	}
}
