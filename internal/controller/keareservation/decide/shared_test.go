// SPDX-License-Identifier: Apache-2.0

package decide_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
)

// TestSharedStore checks that a shared database is written once, through the first reachable server.
func TestSharedStore(t *testing.T) {
	t.Parallel()
	shared := func(server string, change ...func(*decide.View)) decide.View {
		v := view("database@"+server, change...)
		v.Store.Server = ""
		return v
	}
	unavailable := func(v *decide.View) { v.Unavailable = true }
	otherID := func(v *decide.View) { v.Subnet.ID++ }
	stale := host(ip(51), ownedBy(me))
	for name, tc := range map[string]struct {
		reason string
		views  []decide.View
		state  decide.State
		steps  []string
	}{
		"Missing": {"A reservation is added to a shared database only once.", []decide.View{shared("kea1"), shared("kea2")}, decide.Pending, []string{"add shared database through kea1"}},
		"Unavailable": {"The shared database is written through the second server if the first server is unavailable.", []decide.View{
			shared("kea1", unavailable),
			shared("kea2"),
		}, decide.Pending, []string{"add shared database through kea2"}},
		"Copies": {
			"Copies in memory are removed from each server separately.",
			[]decide.View{
				shared("kea1"), view("memory@kea1", notPrimary, has(stale)), shared("kea2"), view("memory@kea2", notPrimary, has(stale)),
			},
			decide.Pending, []string{"add shared database through kea1", "remove memory@kea1 through kea1", "remove memory@kea2 through kea2"},
		},
		"OtherID": {
			"A server with a different subnet-id ignores the reservation in the shared database.",
			[]decide.View{shared("kea1", has(host(ip(50), ownedBy(me)))), shared("kea2", otherID)}, decide.IgnoredByKea, nil,
		},
		"OtherIDMissing": {
			"A reservation is added to a shared database only once, even if the servers' subnet-ids differ.", []decide.View{shared("kea1"), shared("kea2", otherID)}, decide.Pending, []string{"add shared database through kea1"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			p := decide.Decide(tc.views, desiredAt(ip(50)), me)
			var steps []string
			for _, s := range p.Steps {
				steps = append(steps, fmt.Sprintf("%s %s through %s", s.Action, s.Store, s.Server))
			}
			if p.State != tc.state || !slices.Equal(steps, tc.steps) {
				t.Errorf("%s\nDecide(...): %s %q %q, want %s %q", tc.reason, p.State, p.Message, steps, tc.state, tc.steps)
			}
			servers := 0
			for _, v := range tc.views {
				if v.Primary {
					servers++
				}
			}
			if len(p.Servers) != servers {
				t.Errorf("%s\nDecide(...): %+v, want %d servers", tc.reason, p.Servers, servers)
			}
		})
	}
}
