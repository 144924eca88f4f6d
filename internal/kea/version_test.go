// SPDX-License-Identifier: Apache-2.0

package kea_test

import (
	"testing"

	"github.com/vitistack/provider-kea/internal/kea"
)

func TestIsAtLeast(t *testing.T) {
	for version, want := range map[string]bool{
		"":          false,
		"unknown":   false,
		"2.6.4":     false,
		"3.0.3":     false,
		"3.1.9":     false,
		"3.2.0":     true,
		"3.3.0-git": true,
		"3.10.0":    true,
		"4.0.0":     true,
	} {
		if got := kea.IsAtLeast(version, 3, 2); got != want {
			t.Errorf("IsAtLeast(%q, 3, 2) = %t, want %t", version, got, want)
		}
	}
}
