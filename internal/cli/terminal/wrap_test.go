// SPDX-License-Identifier: Apache-2.0

package terminal

import (
	"slices"
	"testing"
)

func TestWrap(t *testing.T) {
	const command = "kubectl get keareservations --all-namespaces"
	for name, tc := range map[string]struct {
		text string
		want []string
	}{
		"Empty":          {"", []string{""}},
		"Words":          {"one two three four five six", []string{"one two three four", "five six"}},
		"Flag":           {"to export, add --include-managed", []string{"to export, add", "--include-managed"}},
		"LongWord":       {"see /etc/kea/kea-dhcp4-reservations.conf now", []string{"see", "/etc/kea/kea-dhcp4-reservations.conf", "now"}},
		"WideCharacters": {"打印机打印机 打印机打印机", []string{"打印机打印机", "打印机打印机"}},
		"Command":        {"delete the resources listed by " + command, []string{"delete the resources", "listed by", command}},
		"LeaseCommand":   {"delete the lease: provider lease delete 10.0.0.5", []string{"delete the lease:", "provider lease delete 10.0.0.5"}},
		"OnlyCommand":    {command, []string{command}},
		"ProgramInProse": {"kubectl would skip the documents", []string{"kubectl would skip", "the documents"}},
	} {
		if got := wrap(tc.text, 20); !slices.Equal(got, tc.want) {
			t.Errorf("%s: got %q, want %q", name, got, tc.want)
		}
	}
}
