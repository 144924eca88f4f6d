// SPDX-License-Identifier: Apache-2.0

package decide_test

import (
	"net/netip"
	"slices"
	"strings"
	"testing"

	"github.com/vitistack/provider-kea/internal/controller/keasubnet/decide"
	"github.com/vitistack/provider-kea/internal/kea"
)

func TestNarrowing(t *testing.T) {
	t.Parallel()
	const narrow, wide = "10.64.3.0/24", "10.64.2.0/23"
	withPrefix := func(server, text string, pools ...string) decide.View {
		c := has(id, &me)
		c.Prefix = netip.MustParsePrefix(text)
		for _, text := range pools {
			var p kea.PoolConfig
			if err := p.Range.UnmarshalText([]byte(text)); err != nil {
				t.Fatal(err)
			}
			c.Pools = append(c.Pools, p)
		}
		return on(server, c)
	}
	occupied := func(v decide.View) decide.View {
		v.Outside = "1 active lease (10.64.2.9)"
		return v
	}
	down := unavailable(on("kea2", nil, other(id, wide)))
	cases := map[string]struct {
		change func(*decide.Desired)
		views  []decide.View
		want   decide.State
		// message is a part of the plan's message, observed is the prefix for the status, and steps are the written prefixes.
		message, observed string
		steps             []string
	}{
		"Empty": {
			views:    []decide.View{withPrefix("kea1", wide), withPrefix("kea2", wide)},
			want:     decide.Pending,
			observed: wide,
			steps:    []string{narrow, narrow},
		},
		"Done": {views: []decide.View{withPrefix("kea1", narrow)}, want: decide.Served, observed: narrow},
		"LeaseOnSecondServer": {
			views:    []decide.View{withPrefix("kea1", wide), occupied(withPrefix("kea2", wide, "10.64.3.4-10.64.3.254"))},
			want:     decide.AddressesOutside,
			message:  "server kea2 has 1 active lease (10.64.2.9) outside the new prefix: move any reservations",
			observed: wide,
		},
		"PoolReachesOutside": {
			views:    []decide.View{occupied(withPrefix("kea1", wide, "10.64.2.4-10.64.3.254"))},
			want:     decide.AddressesOutside,
			message:  "first set spec.forProvider.subnet back to 10.64.2.0/23, with pools inside 10.64.3.0/24",
			observed: wide,
		},
		"UnmanagedPoolOutside": {
			views:    []decide.View{withPrefix("kea1", wide, "10.64.2.4-10.64.3.254")},
			want:     decide.Refused,
			message:  "set spec.forProvider.pools",
			observed: wide,
		},
		"SuccessorWithoutSettings": {
			change:  func(d *decide.Desired) { d.Past = decide.PastForPlan{SettingsInKea: "subnetId 5"} },
			views:   []decide.View{on("kea1", nil, other(id, wide))},
			want:    decide.Overlaps,
			message: wide,
		},
		"IndependentServerDown": {
			views:    []decide.View{withPrefix("kea1", wide), down},
			want:     decide.AwaitingServer,
			message:  "server kea2 cannot be reached",
			observed: wide,
		},
		"PartnerDown": {
			views:    []decide.View{paired(withPrefix("kea1", wide), "a", "primary", "partner-down", "b"), down},
			want:     decide.AwaitingServer,
			observed: wide,
		},
		"InterruptedByOutage": {views: []decide.View{withPrefix("kea1", narrow), down}, want: decide.AwaitingServer, observed: wide},
		"ResumedAfterOutage": {
			views:    []decide.View{withPrefix("kea1", narrow), withPrefix("kea2", wide)},
			want:     decide.Pending,
			observed: wide,
			steps:    []string{narrow},
		},
		"Lost":         {views: []decide.View{on("kea1", nil)}, want: decide.AwaitingServer, steps: []string{wide}},
		"LostAndInUse": {views: []decide.View{occupied(on("kea1", nil))}, want: decide.AddressesOutside, steps: []string{wide}},
		"LostOnOneServer": {
			views:    []decide.View{withPrefix("kea1", wide), on("kea2", nil)},
			want:     decide.AwaitingServer,
			message:  "restored on server kea2",
			observed: wide,
			steps:    []string{wide},
		},
		"LostAndOtherHalfTaken": {
			views: []decide.View{on("kea1", nil, other(7, "10.64.2.0/24"))},
			want:  decide.Pending,
			steps: []string{narrow},
		},
		"LostAndOutsideLastPrefix": {
			change: func(d *decide.Desired) { d.Past.Subnet = other(id, "10.64.2.0/24") },
			views:  []decide.View{on("kea1", nil)},
			want:   decide.AwaitingServer,
			steps:  []string{"10.64.2.0/24"},
		},
		"Observer": {
			change:   func(d *decide.Desired) { d.ObserveOnly = true },
			views:    []decide.View{occupied(withPrefix("kea1", narrow))},
			want:     decide.Served,
			observed: narrow,
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			desired := newDesired()
			desired.Past.Subnet = other(id, wide)
			if tc.change != nil {
				tc.change(&desired)
			}
			p := decide.Decide(tc.views, desired, me)
			if p.State != tc.want || !strings.Contains(p.Message, tc.message) {
				t.Errorf("got %s %q, want %s %q", p.State, p.Message, tc.want, tc.message)
			}
			observed := ""
			if p.Observed != nil {
				observed = p.Observed.Prefix.String()
			}
			if observed != tc.observed {
				t.Errorf("the observed prefix is %q, want %q", observed, tc.observed)
			}
			var steps []string
			for _, step := range p.Steps {
				steps = append(steps, step.Want.Prefix.String())
			}
			if !slices.Equal(steps, tc.steps) {
				t.Errorf("the plan writes %q, want %q", steps, tc.steps)
			}
		})
	}
}
