// SPDX-License-Identifier: Apache-2.0

package decide_test

import (
	"net/netip"
	"slices"
	"testing"

	"github.com/vitistack/provider-kea/internal/controller/keasubnet/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
)

const vendorOption = "option 43 (vendor-encapsulated-options)"

// opaqueVendor returns option 43 as Kea returns it, without its content.
func opaqueVendor() []kea.OptionData {
	return []kea.OptionData{{Name: "vendor-encapsulated-options", Code: 43, Space: kea.DefaultSpace, CSVFormat: new(false)}}
}

// hasEmptyOption reports whether writing a subnet would give clients an empty option.
func hasEmptyOption(s kea.SubnetConfig) bool {
	inPool := func(p kea.PoolConfig) bool { return slices.ContainsFunc(p.OptionData, kea.OptionData.Opaque) }
	return slices.ContainsFunc(s.OptionData, kea.OptionData.Opaque) || slices.ContainsFunc(s.Pools, inPool)
}

// TestReopen interrupts the creation of a subnet on load-balancing peers after each step. The
// provider restarts without a status, and must still open the subnet with its unmanaged classes.
func TestReopen(t *testing.T) {
	t.Parallel()
	classes := []string{"phones", "known"}
	lost := newDesired(func(d *decide.Desired) {
		d.Past.Subnet = kea.Subnet{ID: id, Prefix: prefix}
		d.Past.Config.ClientClasses = classes
	})
	configs := map[string]*kea.SubnetConfig{}
	plan := func(d decide.Desired) decide.Plan {
		return decide.Decide([]decide.View{
			peers(on("kea1", configs["kea1"]), "a", "b"),
			peers(on("kea2", configs["kea2"]), "b", "a"),
		}, d, me)
	}
	run := func(steps []decide.Step) {
		for _, step := range steps {
			configs[step.Server] = &step.Want
		}
	}
	creation := plan(lost).Steps
	if len(creation) != 3 || !decide.IsClosed(creation[0].Want) {
		t.Fatalf("the creation has the steps %+v, want a closed addition, an addition and an update", creation)
	}
	for _, tc := range []struct {
		done    int
		blocked bool
	}{{1, false}, {2, false}, {1, true}, {2, true}} {
		done := tc.done
		clear(configs)
		run(creation[:done])
		p := plan(newDesired())
		if !p.HalfServed {
			t.Errorf("after %d steps, the closed subnet counts as served", done)
		}
		if tc.blocked { // A spec that has become blocked must not keep the subnet closed.
			blocked := lost
			blocked.SharedNetwork = new("missing")
			p = plan(blocked)
		}
		run(p.Steps)
		for server, config := range configs {
			if !slices.Equal(config.ClientClasses, classes) {
				t.Errorf("after %d steps, %s is opened with the classes %q, want %q", done, server, config.ClientClasses, classes)
			}
		}
		if p := plan(newDesired()); p.State != decide.Served {
			t.Errorf("after %d steps and a second plan, the subnet is %s: %s", done, p.State, p.Difference())
		}
	}
}

// TestLostOptions checks that no restore sends an opaque option empty, and that the loss is reported.
func TestLostOptions(t *testing.T) {
	t.Parallel()
	handMade := has(id, nil)
	handMade.OptionData = opaqueVendor()
	inPool := has(id, &me)
	inPool.Pools = []kea.PoolConfig{{Range: kea.Pool{First: prefix.Addr().Next(), Last: prefix.Addr().Next()}, OptionData: opaqueVendor()}}
	managed := func(d *decide.Desired) {
		d.Past.Managed = true
		d.Past.Subnet = kea.Subnet{ID: id, Prefix: prefix}
	}
	inStatus := func(d *decide.Desired) { d.Past.Opaque.OptionData = opaqueVendor() }
	inSpec := func(d *decide.Desired) {
		d.Want.OptionData = []kea.OptionData{{Code: 43, CSVFormat: new(false), Data: "0104AABBCCDD"}}
	}
	cases := map[string]struct {
		desired decide.Desired
		views   []decide.View
		state   decide.State
		lost    []string
	}{
		"Unmarked":    {newDesired(), []decide.View{on("kea1", handMade)}, decide.Served, []string{vendorOption}},
		"Pool":        {newDesired(), []decide.View{on("kea1", inPool)}, decide.Served, []string{vendorOption + " of a pool"}},
		"FromPartner": {newDesired(managed), []decide.View{on("kea1", nil), on("kea2", handMade)}, decide.Pending, []string{vendorOption}},
		"FromStatus":  {newDesired(managed, inStatus), []decide.View{on("kea1", nil)}, decide.Pending, []string{vendorOption}},
		"InSpec":      {newDesired(managed, inStatus, inSpec), []decide.View{on("kea1", nil)}, decide.Pending, nil},
		"LostAgain": {
			newDesired(managed, func(d *decide.Desired) { d.Past.LostOptions = []string{vendorOption} }),
			[]decide.View{on("kea1", nil)}, decide.Pending, []string{vendorOption},
		},
	}
	for name, tc := range cases {
		p := decide.Decide(tc.views, tc.desired, me)
		restored := p.Servers[0].Want
		if p.State != tc.state || hasEmptyOption(restored) || slices.ContainsFunc(p.Steps, func(s decide.Step) bool { return hasEmptyOption(s.Want) }) {
			t.Errorf("%s: the subnet is %s, want %s without an empty option; it is restored as %+v by %+v",
				name, p.State, tc.state, restored, p.Steps)
		}
		if got := decide.Decide([]decide.View{on("kea1", &restored)}, tc.desired, me).LostOptions; !slices.Equal(got, tc.lost) {
			t.Errorf("%s: after the restore, the lost options are %q, want %q", name, got, tc.lost)
		}
	}
}

// TestLastGood checks which subnet a server gets back while the spec is blocked.
func TestLastGood(t *testing.T) {
	t.Parallel()
	served := func(d *decide.Desired) {
		d.Past.Subnet = kea.Subnet{ID: id, Prefix: prefix}
		d.Past.Config.BootFileName = "good"
		d.Want.BootFileName = "new"
		d.Manages = []string{"boot-file-name"}
	}
	missingNetwork := func(d *decide.Desired) { d.SharedNetwork = new("floor-1") }
	wider := func(d *decide.Desired) { d.Prefix = netip.MustParsePrefix("10.64.2.0/23") }
	relayed := func(d *decide.Desired) {
		d.Grant = ownership.Grant{Limited: true, Rules: []ownership.Rule{{Prefixes: []netip.Prefix{prefix}}}}
		d.Want.RelayAddresses = []netip.Addr{netip.MustParseAddr("10.99.0.1")}
		d.Manages = append(d.Manages, "relay")
	}
	withPartner := func(owner *ownership.Owner) []decide.View {
		config := has(id, owner)
		config.BootFileName = "good"
		return []decide.View{on("kea1", nil), on("kea2", config)}
	}
	empty := []decide.View{on("kea1", nil)}
	refused := newDesired(served)
	refused.Refusals = []decide.Refusal{{Server: "kea1", Want: decide.Decide(empty, refused, me).Steps[0].Want, Message: "no"}}
	cases := map[string]struct {
		desired  decide.Desired
		views    []decide.View
		state    decide.State
		restores bool
	}{
		"Refused":         {refused, empty, decide.Refused, true},
		"FieldNotAllowed": {newDesired(served, relayed), []decide.View{on("kea1", nil, other(9, "10.99.0.0/24"))}, decide.NotAllowed, true},
		"NetworkNotFound": {newDesired(served, missingNetwork), empty, decide.NetworkNotFound, true},
		"WiderOverlaps":   {newDesired(served, wider), []decide.View{on("kea1", nil, other(9, "10.64.2.0/24"))}, decide.Overlaps, true},
		"FromPartner":     {newDesired(served, missingNetwork), withPartner(&me), decide.NetworkNotFound, true},
		"NotAdopted":      {newDesired(served, missingNetwork), withPartner(nil), decide.NetworkNotFound, false},
		"PlaceTaken":      {newDesired(served), []decide.View{on("kea1", nil, other(9, "10.64.0.0/16"))}, decide.Overlaps, false},
		"NeverServed":     {newDesired(missingNetwork), empty, decide.NetworkNotFound, false},
		"NoCreate":        {newDesired(served, missingNetwork, func(d *decide.Desired) { d.NoCreate = true }), empty, decide.NetworkNotFound, false},
	}
	for name, tc := range cases {
		p := decide.Decide(tc.views, tc.desired, me)
		if p.State != tc.state || (len(p.Steps) == 1) != tc.restores {
			t.Errorf("%s: the subnet is %s with %d steps, want %s and restored=%t", name, p.State, len(p.Steps), tc.state, tc.restores)
		}
		for _, s := range p.Steps {
			owner, _ := ownership.MarkOf(s.Want.UserContext)
			if s.Want.ID != id ||
				s.Want.Prefix != prefix ||
				s.Want.BootFileName != "good" ||
				len(s.Want.RelayAddresses) > 0 ||
				s.To != "" ||
				owner != me {
				t.Errorf("%s: the step is %+v, want the last good subnet", name, s)
			}
		}
	}
}

// TestManagedFieldsOfAbsentServer blocks a spec on two servers, and applies a spec without the boot file while one server is
// absent. A later restore must not take the hand-made boot file for a managed field, and remove it.
func TestManagedFieldsOfAbsentServer(t *testing.T) {
	t.Parallel()
	handMade := has(id, &me)
	handMade.BootFileName = "hand-made"
	managed := has(id, &me)
	managed.BootFileName = "managed"
	managed.UserContext = ownership.WithMark(nil, me, []string{"boot-file-name"})
	for name, absent := range map[string][]decide.View{
		"Removed":     nil,
		"Unavailable": {unavailable(on("kea2", nil))},
	} {
		desired := newDesired()
		desired.Past.Managed = true
		desired.Past.Subnet = kea.Subnet{ID: id, Prefix: prefix}
		desired.SharedNetwork = new("missing")
		blocked := decide.Decide([]decide.View{on("kea1", managed), on("kea2", managed)}, desired, me)
		if len(blocked.HandMadeForms["kea2"].Managed) == 0 {
			t.Fatalf("%s: the subnet is %s with the forms %+v, want the managed fields of kea2", name, blocked.State, blocked.HandMadeForms)
		}

		desired.SharedNetwork = nil
		desired.Past.HandMadeForms = blocked.HandMadeForms
		served := decide.Decide(append(absent, on("kea1", handMade)), desired, me)

		desired.Past.HandMadeForms = served.HandMadeForms
		desired.Past.Config = kea.SubnetConfig{ID: id, Prefix: prefix, BootFileName: handMade.BootFileName}
		restore := decide.Decide(append(absent, on("kea1", nil)), desired, me)
		if len(restore.Steps) != 1 || restore.Steps[0].Want.BootFileName != handMade.BootFileName {
			t.Errorf("%s: the restore has the steps %+v, want one with the hand-made boot file", name, restore.Steps)
		}
	}
}
