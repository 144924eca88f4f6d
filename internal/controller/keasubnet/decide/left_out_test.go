// SPDX-License-Identifier: Apache-2.0

package decide_test

import (
	"cmp"
	"slices"
	"strings"
	"testing"

	"github.com/vitistack/provider-kea/internal/controller/keasubnet/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
)

// TestServersWithCommonPool checks which servers get a subnet with a pool.
func TestServersWithCommonPool(t *testing.T) {
	t.Parallel()
	tc := harmCase{spec: kea.SubnetConfig{Pools: poolBetween(100, 119)}}
	empty := func(name string) decide.View {
		v := tc.view(nil)
		v.Server = name
		return v
	}
	serving := func(name string, owner *ownership.Owner, pools []kea.PoolConfig) decide.View {
		config := has(id, owner)
		config.Pools = pools
		v := tc.view(config)
		v.Server = name
		return v
	}
	withDatabase := func(v decide.View, name, host string) decide.View {
		v.Configuration.Globals.LeaseDatabase = kea.LeaseDatabase{Type: "mysql", Name: name, Host: host}
		return v
	}
	withLeases := func(v decide.View) decide.View {
		v.HasLeases = true
		return v
	}
	unread := func(name string) decide.View { return unavailable(on(name, nil)) }
	primary := func(v decide.View) decide.View { return paired(v, "a", "primary", "hot-standby", "b") }
	standby := func(v decide.View) decide.View { return paired(v, "b", "standby", "hot-standby", "a") }
	managedOn := func(servers ...string) decide.Desired {
		desired := tc.desired()
		desired.Past = decide.PastForPlan{Managed: true, Subnet: other(id, prefix.String()), Config: *tc.inKea(), Servers: servers}
		return desired
	}
	handMade := serving("kea1", nil, tc.spec.Pools)
	type views = []decide.View

	for name, c := range map[string]struct {
		views   views
		desired decide.Desired
		// state is Pending if it is empty. written and leftOut name the servers.
		state            decide.State
		written, leftOut string
	}{
		"New":            {views: views{empty("kea1"), empty("kea2")}, desired: tc.unnamed(), written: "kea1", leftOut: "kea2"},
		"NewWithoutPool": {views: views{empty("kea1"), empty("kea2")}, desired: newDesired(), written: "kea1 kea2"},
		"NewOnPair":      {views: views{primary(empty("kea1")), standby(empty("kea2"))}, desired: tc.unnamed(), written: "kea1 kea2"},
		"NewBesidePair": {
			views:   views{primary(empty("kea1")), standby(empty("kea2")), empty("kea3")},
			desired: tc.unnamed(), written: "kea1 kea2", leftOut: "kea3",
		},
		"NewWithUnreadSecond": {views: views{empty("kea1"), unread("kea2")}, desired: tc.unnamed(), written: "kea1", leftOut: "kea2"},
		"NewWithUnreadFirst":  {views: views{unread("kea1"), empty("kea2")}, desired: tc.unnamed(), state: decide.AwaitingServer, leftOut: "kea2"},

		"OneDatabase": {
			views:   views{withDatabase(empty("kea1"), "kea", "db"), withDatabase(empty("kea2"), "kea", "db")},
			desired: tc.unnamed(), written: "kea1 kea2",
		},
		"NodesOfOneDatabase": {
			views:   views{withDatabase(empty("kea1"), "kea", "db1"), withDatabase(empty("kea2"), "kea", "db2")},
			desired: tc.unnamed(), written: "kea1 kea2",
		},
		"OtherDatabases": {
			views:   views{withDatabase(empty("kea1"), "kea1", "db"), withDatabase(empty("kea2"), "kea2", "db")},
			desired: tc.unnamed(), written: "kea1", leftOut: "kea2",
		},

		"Adopted":         {views: views{handMade, empty("kea2")}, desired: newDesired(), written: "kea1", leftOut: "kea2"},
		"AdoptedOnSecond": {views: views{empty("kea2"), handMade}, desired: newDesired(), written: "kea1", leftOut: "kea2"},
		"AdoptedOnBoth":   {views: views{handMade, serving("kea2", nil, tc.spec.Pools)}, desired: tc.desired(), written: "kea1 kea2"},
		"RemovedByHand":   {views: views{handMade, withLeases(empty("kea2"))}, desired: tc.desired(), written: "kea1", leftOut: "kea2"},
		"PoolAdded":       {views: views{serving("kea1", &me, nil), serving("kea2", &me, nil)}, desired: tc.desired(), state: decide.Harmful},
		"PoolsReplaced": {
			views:   views{serving("kea1", &me, poolBetween(100, 109)), serving("kea2", &me, poolBetween(110, 119))},
			desired: tc.desired(), state: decide.Harmful,
		},

		"Appended": {views: views{handMade, empty("kea2")}, desired: managedOn("kea1"), written: "kea1", leftOut: "kea2"},
		"AppendedPartner": {
			views:   views{handMade, paired(empty("kea2"), "b", "standby", "partner-down", "a")},
			desired: managedOn("kea1"), written: "kea1 kea2",
		},
		"AppendedToPairWhileStopped": {
			views:   views{primary(handMade), standby(empty("kea2")), unread("kea3")},
			desired: managedOn("kea1", "kea2"), written: "kea1 kea2", leftOut: "kea3",
		},
		"AppendedPartnerIsDown": {views: views{primary(handMade), unread("kea2")}, desired: managedOn("kea1"), state: decide.AwaitingServer},
		"ServingServerIsUnread": {
			views:   views{unread("kea1"), withDatabase(empty("kea2"), "kea", "db")},
			desired: managedOn("kea1"), state: decide.AwaitingServer, leftOut: "kea2",
		},

		"BothRestarted":     {views: views{empty("kea1"), empty("kea2")}, desired: managedOn("kea1", "kea2"), written: "kea1 kea2"},
		"OnlySecondHadIt":   {views: views{empty("kea1"), empty("kea2")}, desired: managedOn("kea2"), written: "kea2", leftOut: "kea1"},
		"RebuiltOnSecond":   {views: views{empty("kea1"), withLeases(empty("kea2"))}, desired: tc.desired(), written: "kea2", leftOut: "kea1"},
		"RebuiltWithLeases": {views: views{withLeases(empty("kea1")), withLeases(empty("kea2"))}, desired: tc.unnamed(), written: "kea1 kea2"},
	} {
		t.Run(name, func(t *testing.T) {
			p := decide.Decide(c.views, c.desired, me)
			var written, leftOut []string
			for _, step := range p.Steps {
				written = append(written, step.Server)
			}
			slices.Sort(written)
			for _, on := range p.LeftOut {
				leftOut = append(leftOut, on.Name)
			}
			if want := cmp.Or(c.state, decide.Pending); p.State != want {
				t.Errorf("got %s %q, want %s", p.State, p.Message, want)
			}
			if got := strings.Join(written, " "); got != c.written {
				t.Errorf("the plan writes to %q, want %q", got, c.written)
			}
			if got := strings.Join(leftOut, " "); got != c.leftOut {
				t.Errorf("the plan leaves out %q, want %q", got, c.leftOut)
			}
		})
	}
}
