// SPDX-License-Identifier: Apache-2.0

package kea_test

import (
	"strings"
	"testing"

	"github.com/vitistack/provider-kea/internal/kea"
)

func TestParseIdentifier(t *testing.T) {
	for _, c := range []struct{ kind, value, externalName, problem string }{
		{"client-id", "01:02:03:AA", "client-id=01:02:03:aa", ""},
		{"client-id", "010203aa", "client-id=01:02:03:aa", ""},
		{"client-id", "0x010203AA", "client-id=01:02:03:aa", ""},
		{"client-id", "01", "client-id=01", ""},
		{"duid", "0003AB", "duid=00:03:ab", ""},
		{"circuit-id", "'a=1'", "circuit-id=61:3d:31", ""},
		{"flex-id", "'012'", "flex-id=30:31:32", ""},
		{"flex-id", "'01'", "", "it has 2 bytes"},
		{"client-id", "010", "", "whole hexadecimal bytes"},
		{"client-id", "eth0", "", "text in single quotes"},
		{"client-id", "'", "", "text in single quotes"},
		{"client-id", "", "", "it has 0 bytes"},
		{"flex-id", "''", "", "it has 0 bytes"},
		{"duid", "00:03", "", "it has 2 bytes, but must have 3 to"},
		{"hw-address", "00:02:12:34:56:78", "", "unknown identifier type"},
	} {
		id, err := kea.ParseIdentifier(c.kind, c.value)
		if id.ExternalName() != c.externalName || (err == nil) != (c.problem == "") {
			t.Errorf("ParseIdentifier(%q, %q) = %q, %v; want %q, %q", c.kind, c.value, id.ExternalName(), err, c.externalName, c.problem)
		}
		if err != nil && !strings.Contains(err.Error(), c.problem) {
			t.Errorf("ParseIdentifier(%q, %q): got the error %q, want %q in it", c.kind, c.value, err, c.problem)
		}
		if again, _ := kea.ParseExternalName(c.externalName); again != id {
			t.Errorf("ParseExternalName(%q) = %v, want %v", c.externalName, again, id)
		}
	}
}
