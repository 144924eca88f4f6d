// SPDX-License-Identifier: Apache-2.0

package decide_test

import (
	"net/netip"
	"slices"
	"strings"
	"testing"

	"github.com/vitistack/provider-kea/internal/controller/keasubnet/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/option"
	"github.com/vitistack/provider-kea/internal/ownership"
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
			want:     decide.Harmful,
			message:  "server kea2 has 1 active lease (10.64.2.9) outside the new prefix: move any reservations",
			observed: wide,
		},
		"PoolReachesOutside": {
			views:    []decide.View{occupied(withPrefix("kea1", wide, "10.64.2.4-10.64.3.254"))},
			want:     decide.Harmful,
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
		"LostAndInUse": {views: []decide.View{occupied(on("kea1", nil))}, want: decide.Harmful, steps: []string{wide}},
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

// TestNarrowingWithRouter narrows 10.64.2.0/23 to 10.64.3.0/24.
func TestNarrowingWithRouter(t *testing.T) {
	t.Parallel()
	const wide, inside, stranded = "10.64.2.0/23", "10.64.3.1", "10.64.2.1"
	inKea := func(data string) []kea.OptionData {
		return []kea.OptionData{{Name: "routers", Code: 3, Space: kea.DefaultSpace, Data: data}}
	}
	inSpec := func(data string) []kea.OptionData { return []kea.OptionData{{Name: "routers", Data: data}} }
	ofClass := func(data string) []kea.OptionData {
		options := inKea(data)
		options[0].ClientClasses = []string{"gold"}
		return options
	}
	pool := func(options []kea.OptionData) []kea.PoolConfig {
		addresses := kea.Pool{First: netip.MustParseAddr("10.64.3.100"), Last: netip.MustParseAddr("10.64.3.200")}
		return []kea.PoolConfig{{Range: addresses, OptionData: options}}
	}
	cases := map[string]struct {
		observed, spec kea.SubnetConfig
		// global and ofNetwork are the options that the global level and the shared network floor-1 have.
		global, ofNetwork []kea.OptionData
		// reserved are the options of a reservation inside the new prefix.
		reserved []kea.OptionData
		// wasManaged means that the previous spec had the observed options.
		wasManaged bool
		// network is the shared network that the spec joins, and outside is decide.View.Outside.
		network, outside string
		// refusal is a part of the plan's message, or "" if the subnet is narrowed.
		refusal string
	}{
		"Inside":               {observed: kea.SubnetConfig{OptionData: inKea(inside)}},
		"AlreadyOutside":       {observed: kea.SubnetConfig{OptionData: inKea("10.9.0.1")}},
		"Stranded":             {observed: kea.SubnetConfig{OptionData: inKea(stranded)}, refusal: "the router " + stranded},
		"SecondStranded":       {observed: kea.SubnetConfig{OptionData: inKea(inside + ", " + stranded)}, refusal: stranded},
		"NetworkAddress":       {observed: kea.SubnetConfig{OptionData: inKea("10.64.3.0")}, refusal: "the router 10.64.3.0"},
		"StrandedInPool":       {observed: kea.SubnetConfig{Pools: pool(inKea(stranded))}, refusal: stranded},
		"AddedByName":          {spec: kea.SubnetConfig{OptionData: inSpec(stranded)}, refusal: stranded},
		"AddedByCode":          {spec: kea.SubnetConfig{OptionData: []kea.OptionData{{Code: 3, Data: stranded}}}, refusal: stranded},
		"Inherited":            {global: inKea(stranded), refusal: stranded},
		"InheritedInside":      {global: inKea(inside)},
		"OverriddenBySpec":     {global: inKea(stranded), spec: kea.SubnetConfig{OptionData: inSpec(inside)}},
		"OverriddenByNetwork":  {global: inKea(stranded), ofNetwork: inKea(inside), network: "floor-1"},
		"FromNewNetwork":       {ofNetwork: inKea(stranded), network: "floor-1", refusal: stranded},
		"FromOtherNetwork":     {ofNetwork: inKea(stranded)},
		"InheritedBesidePool":  {global: inKea(stranded), observed: kea.SubnetConfig{Pools: pool(inKea(inside))}, refusal: stranded},
		"InheritedBesideClass": {global: inKea(stranded), observed: kea.SubnetConfig{OptionData: ofClass(inside)}, refusal: stranded},
		"OfClass":              {global: ofClass(stranded), refusal: stranded},
		"OfOverriddenClass":    {global: ofClass(stranded), observed: kea.SubnetConfig{OptionData: inKea(inside)}},
		"OfReservation":        {reserved: inKea(stranded), refusal: stranded},
		"OfRoute":              {observed: kea.SubnetConfig{OptionData: routes("0.0.0.0/0 - " + stranded)}, refusal: stranded},
		"OfRouteInside":        {observed: kea.SubnetConfig{OptionData: routes("0.0.0.0/0 - " + inside)}},
		"MovedInSameEdit": {
			observed: kea.SubnetConfig{OptionData: inKea(stranded)},
			spec:     kea.SubnetConfig{OptionData: inSpec(inside)},
		},
		"StrandedBySameEdit": {
			observed: kea.SubnetConfig{OptionData: inKea(inside)},
			spec:     kea.SubnetConfig{OptionData: inSpec(stranded)},
			refusal:  stranded,
		},
		"RemovedInSameEdit": {observed: kea.SubnetConfig{OptionData: inKea(stranded)}, wasManaged: true},
		"UncoveredBySameEdit": {
			observed:   kea.SubnetConfig{OptionData: inKea(inside)},
			global:     inKea(stranded),
			wasManaged: true,
			refusal:    stranded,
		},
		// A new router in the spec would not reach the clients while the lease blocks the spec.
		"LeaseIsReportedFirst": {
			observed: kea.SubnetConfig{OptionData: inKea(stranded)},
			outside:  "1 active lease (10.64.2.9)",
			refusal:  "1 active lease",
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			var marks []string
			if tc.wasManaged {
				marks = option.Marks(tc.observed.OptionData, tc.observed.OptionData)
			}
			config := tc.observed
			config.ID = id
			config.Prefix = netip.MustParsePrefix(wide)
			config.UserContext = ownership.WithMark(nil, me, marks)
			v := on("kea1", &config)
			v.Configuration = &kea.Configuration{Parents: map[string]kea.Parent{"": {Routing: tc.global}, "floor-1": {Routing: tc.ofNetwork}}}
			v.Reservations = []kea.Reservation{{IPAddress: netip.MustParseAddr("10.64.3.10"), OptionData: tc.reserved}}
			v.Outside = tc.outside
			desired := newDesired()
			desired.Past.Subnet = other(id, wide)
			desired.Want = tc.spec
			if tc.network != "" {
				v.Networks = map[string]kea.SharedNetwork{tc.network: {Name: tc.network}}
				desired.SharedNetwork = &tc.network
			}

			p := decide.Decide([]decide.View{v}, desired, me)
			want := decide.Harmful
			if tc.refusal == "" {
				want = decide.Pending
			}
			if p.State != want || !strings.Contains(p.Message, tc.refusal) {
				t.Errorf("got %s %q, want %s %q", p.State, p.Message, want, tc.refusal)
			}
			if narrows := len(p.Steps) > 0; narrows != (tc.refusal == "") {
				t.Errorf("the plan has the steps %+v", p.Steps)
			}
		})
	}
}
