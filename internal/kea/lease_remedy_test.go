// SPDX-License-Identifier: Apache-2.0

package kea_test

import (
	"testing"

	"github.com/vitistack/provider-kea/internal/kea"
)

func TestWithProviderConfig(t *testing.T) {
	message := "run: " + kea.DeleteLeaseCommand("10.0.0.5")
	for path, want := range map[string]string{
		"ProviderConfig/team/lab":  "run: provider lease delete --provider-config ProviderConfig/team/lab 10.0.0.5",
		"ProviderConfig/team/$(a)": "run: provider lease delete --provider-config 'ProviderConfig/team/$(a)' 10.0.0.5",
	} {
		got := kea.WithProviderConfig(message, path)
		if got != want {
			t.Errorf("got %q, want %q", got, want)
		}
		if again := kea.WithProviderConfig(got, path); again != want {
			t.Errorf("the second call returns %q, want %q", again, want)
		}
	}
}

func TestWithServerFlags(t *testing.T) {
	message := kea.WithProviderConfig(kea.DeleteLeaseCommand("10.0.0.5"), "ClusterProviderConfig/lab")
	got := kea.WithServerFlags(message, []string{"--kea-url", "https://kea1:8000", "--ca-file", "my $1.crt"})
	if want := "provider lease delete --kea-url https://kea1:8000 --ca-file 'my $1.crt' 10.0.0.5"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestBreakAfterLeaseCommand(t *testing.T) {
	got := kea.BreakAfterCommands("eth0: " + kea.DeleteLeaseCommand("10.0.0.5") + "; eth1: a; b")
	if want := "eth0: provider lease delete 10.0.0.5\neth1: a; b"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
