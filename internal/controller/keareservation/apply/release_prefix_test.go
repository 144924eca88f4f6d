// SPDX-License-Identifier: Apache-2.0

package apply_test

import (
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/vitistack/provider-kea/internal/kea"
)

// TestReleaseKeepsPrefix covers the special cases of the script DeleteWithPrefix of TestFaults.
func TestReleaseKeepsPrefix(t *testing.T) {
	const (
		router = mac + " 10.64.0.50 prefix=2001:db8:9000::/56"
		want   = "want vm01 " + mac + " 10.64.0.50 import"
		kept   = mac + " 2001:db8:9000::/56"
	)
	memory := setup{store: kea.TargetMemory, dhcpv6: true}
	saved := setup{config: "persist", store: kea.TargetMemory, saved: true, dhcpv6: true}
	database := setup{config: "database", store: kea.TargetDatabase, dhcpv6: true}
	oneDatabase := setup{config: "servers=2 database shared", store: kea.TargetDatabase, dhcpv6: true}
	for name, tc := range map[string]struct {
		on          setup
		file        string
		before, act []string
		hosts       []string
	}{
		// The opaque option keeps the provider from writing a marker.
		"Unmarked":          {memory, router + " option=94:0102,hex", []string{want}, []string{"delete vm01"}, []string{kept}},
		"SharedDatabase":    {oneDatabase, router, []string{want + " adopt"}, []string{"delete vm01"}, []string{kept}},
		"RestartBeforeSave": {saved, router, []string{want}, []string{"delete vm01", "kea restart"}, []string{kept}},
		// Kea cannot update these hosts, and the deletion must still complete.
		"SubnetRemoved": {database, router, []string{want + " adopt", "kea subnets 2:10.65.0.0/16", "tick 2m"}, []string{"delete vm01"}, nil},
		"Unreadable":    {database, router, []string{want + " adopt", "kea refuse " + router + " owner=vm01 option=23:2001:db8::2;"}, []string{"delete vm01"}, nil},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := script{file: []string{tc.file}, before: tc.before, act: tc.act, hosts: tc.hosts}
				got := s.play(newFixture(t), tc.on, nil, place{}, nil)
				// Kea drops the hosts of other owners from its memory when their subnet is removed.
				got.wrong = slices.DeleteFunc(got.wrong, func(text string) bool {
					return name == "SubnetRemoved" && strings.HasPrefix(text, "of others")
				})
				for _, wrong := range s.check(got, tc.on) {
					t.Error(wrong)
				}
			})
		})
	}
}
