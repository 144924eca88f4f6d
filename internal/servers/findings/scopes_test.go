// SPDX-License-Identifier: Apache-2.0

package findings

import (
	"strings"
	"testing"

	"github.com/vitistack/provider-kea/internal/kea"
)

// newPair returns a pair in normal operation.
func newPair(mode string) (a, b *Member) {
	first := kea.HAStatus{Mode: mode, ServerName: "a", Role: "primary", State: mode, Scopes: []string{"a"}, PeerName: "b", PeerState: mode}
	second := kea.HAStatus{Mode: mode, ServerName: "b", Role: "standby", State: mode, PeerName: "a", PeerState: mode}
	if mode == "load-balancing" {
		second.Role = "secondary"
		second.Scopes = []string{"b"}
	}
	return &Member{Name: "kea1", HA: []kea.HAStatus{first}}, &Member{Name: "kea2", HA: []kea.HAStatus{second}}
}

func killFirst(a, b *Member) {
	a.Unread = true
	b.HA[0].PeerState = "unavailable"
}

// TestGaps checks what the second server of a pair reports.
func TestGaps(t *testing.T) {
	const standby, balancing = "hot-standby", "load-balancing"
	for name, tc := range map[string]struct {
		mode   string
		change func(a, b *Member)
		want   string
		silent bool
	}{
		"Normal":          {standby, func(_, _ *Member) {}, "", false},
		"NormalBalancing": {balancing, func(_, _ *Member) {}, "", false},
		"PrimaryDead":     {standby, killFirst, "so the clients get no answer: if a is down, send ha-maintenance-start to server kea2", true},
		"PartnerDead":     {balancing, killFirst, "half of the clients get no answer", false},
		"PrimaryUnread":   {standby, func(a, _ *Member) { a.Unread = true }, "", false},
		"LinkCut":         {standby, func(_, b *Member) { b.HA[0].PeerInterrupted = true }, "", false},
		"PrimarySilent":   {standby, func(a, _ *Member) { a.Silent = true }, "which still answers heartbeats", true},
		"PartnerSilent":   {balancing, func(a, _ *Member) { a.Silent = true }, "half of the clients", false},
		"ScopeRemoved":    {standby, func(a, _ *Member) { a.HA[0].Scopes = nil }, `"command": "ha-scopes", "service": ["dhcp4"], "arguments": {"server-name": "b", "scopes": ["a"]}`, true},
		"OwnScopeRemoved": {balancing, func(_, b *Member) { b.HA[0].Scopes = nil }, `"scopes": ["b"]}`, true},
		"DeadBeforeFirstRead": {standby, func(a, b *Member) {
			killFirst(a, b)
			a.HA = nil
		}, "ha-maintenance-start", true},
		"TakenOver": {standby, func(a, b *Member) {
			killFirst(a, b)
			b.HA[0].State = "partner-down"
			b.HA[0].Scopes = []string{"a"}
		}, "", false},
		"NoAutoFailover": {standby, func(a, b *Member) {
			killFirst(a, b)
			b.HA[0].State = "partner-down"
		}, "send ha-scopes", true},
		"SurvivorInMaintenance": {standby, func(a, b *Member) {
			killFirst(a, b)
			b.HA[0].State = "in-maintenance"
		}, "send ha-reset", true},
		"PrimaryStarting": {standby, func(a, _ *Member) {
			a.Starting = true
			a.HA[0].Scopes = nil
		}, "", false},
		"HandoverSeenOnOneSide": {standby, func(a, _ *Member) {
			a.HA[0].State = "in-maintenance"
			a.HA[0].Scopes = nil
		}, "", false},
		"Backup": {standby, func(_, b *Member) { b.HA = []kea.HAStatus{{Role: "backup"}} }, "", false},
		"BackupAlone": {standby, func(a, b *Member) {
			a.Unread = true
			b.HA = []kea.HAStatus{{Role: "backup"}}
		}, "it is a backup server", true},
		"OtherBranchDead": {standby, func(_, b *Member) {
			b.HA = append(b.HA, kea.HAStatus{Mode: standby, ServerName: "d", Role: "standby", PeerName: "c", PeerInterrupted: true})
		}, "", false},
		"OwnBranchDead": {standby, func(a, b *Member) {
			killFirst(a, b)
			b.HA = append(b.HA, kea.HAStatus{Mode: standby, ServerName: "d", Role: "standby", PeerName: "c"})
		}, "takes over from all its partners", false},
	} {
		a, b := newPair(tc.mode)
		tc.change(a, b)
		got := ""
		silent := false
		for _, gap := range Gaps(*b, []Member{*a, *b}) {
			got += gap.ForCondition()
			silent = gap.Silent
		}
		if !strings.Contains(got, tc.want) || (got == "") != (tc.want == "") || silent != tc.silent {
			t.Errorf("%s: got %q, silent %t; want %q, silent %t", name, got, silent, tc.want, tc.silent)
		}
	}
}
