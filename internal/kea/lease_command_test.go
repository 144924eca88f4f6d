// SPDX-License-Identifier: Apache-2.0

package kea_test

import (
	"testing"

	"github.com/vitistack/provider-kea/internal/kea"
)

func TestLeaseCommand(t *testing.T) {
	for want, command := range map[string]kea.LeaseCommand{
		"provider lease delete 10.0.0.5":    {},
		"kubectl kea lease delete 10.0.0.5": {Program: "kubectl kea"},
		"provider lease delete --provider-config ProviderConfig/team/lab 10.0.0.5": {
			Flags: []string{"--provider-config", "ProviderConfig/team/lab"},
		},
		"provider lease delete --kea-url https://kea1:8000 --ca-file 'my $(a).crt' 10.0.0.5": {
			Flags: []string{"--kea-url", "https://kea1:8000", "--ca-file", "my $(a).crt"},
		},
	} {
		if got := command.Delete("10.0.0.5"); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestBreakAfterLeaseCommand(t *testing.T) {
	got := kea.BreakAfterCommands("eth0: " + kea.LeaseCommand{}.Delete("10.0.0.5") + "; eth1: a; b")
	if want := "eth0: provider lease delete 10.0.0.5\neth1: a; b"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
