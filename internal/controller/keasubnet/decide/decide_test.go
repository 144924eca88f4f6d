// SPDX-License-Identifier: Apache-2.0

package decide_test

import (
	"errors"
	"net/netip"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vitistack/provider-kea/internal/controller/keasubnet/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
)

var (
	me     = ownership.Owner{Cluster: "c1", Resource: "web/web"}
	prefix = netip.MustParsePrefix("10.64.3.0/24")
)

const id = 172000000 + 3 // any other than the one that follows from the prefix

// newDesired returns a desired subnet for the prefix, with the given changes.
func newDesired(change ...func(*decide.Desired)) decide.Desired {
	desired := decide.Desired{Prefix: prefix, Resource: me.Resource}
	for _, c := range change {
		c(&desired)
	}
	return desired
}

// on returns the view of a server that has some subnets; the wanted one, if it is there, with this configuration.
func on(server string, has *kea.SubnetConfig, others ...kea.Subnet) decide.View {
	v := decide.View{Server: server, Subnets: others, Config: has}
	if has != nil {
		v.Subnets = append(v.Subnets, kea.Subnet{ID: has.ID, Prefix: has.Prefix})
	}
	return v
}

func has(id uint32, owner *ownership.Owner) *kea.SubnetConfig {
	c := &kea.SubnetConfig{ID: id, Prefix: prefix}
	if owner != nil {
		c.UserContext = ownership.WithMark(nil, *owner, nil)
	}
	return c
}

func other(id uint32, prefix string) kea.Subnet {
	return kea.Subnet{ID: id, Prefix: netip.MustParsePrefix(prefix)}
}

// paired returns the view of a server of a pair.
func paired(v decide.View, name, role, state, peer string) decide.View {
	v.HA = []kea.HAStatus{{Mode: "hot-standby", ServerName: name, Role: role, State: state, PeerName: peer}}
	return v
}

// peers returns the view of a server that shares the load with another one: a, the primary, with b.
func peers(v decide.View, name, peer string) decide.View {
	role := map[string]string{"a": "primary", "b": "secondary"}[name]
	v.HA = []kea.HAStatus{{Mode: "load-balancing", ServerName: name, Role: role, State: "load-balancing", PeerName: peer}}
	return v
}

func unavailable(v decide.View) decide.View {
	v.Unavailable = errors.New("it does not answer")
	return v
}

func TestDecide(t *testing.T) {
	t.Parallel()
	theirs := ownership.Owner{Cluster: "c1", Resource: "db/web"}
	network := "floor-1"
	settingsInKea := func(d *decide.Desired) { d.SettingsInKea = "pools, relay" }
	cases := map[string]struct {
		reason  string
		desired decide.Desired
		views   []decide.View
		want    decide.State
		// message that the plan's contains, and steps, the servers that are written to, in order.
		message string
		steps   []string
	}{
		"New": {
			reason:  "A new subnet is made on every server.",
			desired: newDesired(), views: []decide.View{on("kea1", nil), on("kea2", nil)}, want: decide.Pending, steps: []string{"kea1", "kea2"},
		},
		"SettingsUnknown": {
			reason:  "A lost subnet is not created empty if its settings were only in Kea and in a status that is gone.",
			desired: newDesired(settingsInKea), views: []decide.View{on("kea1", nil)}, want: decide.SettingsUnknown, message: "(pools, relay)",
		},
		"SettingsInStatus": {
			reason:  "A lost subnet is restored from the status.",
			desired: newDesired(settingsInKea, func(d *decide.Desired) { d.Last = kea.Subnet{ID: 7, Prefix: prefix} }),
			views:   []decide.View{on("kea1", nil)}, want: decide.Pending, steps: []string{"kea1"},
		},
		"SettingsOnOtherServer": {
			reason:  "A lost subnet is copied from another server.",
			desired: newDesired(settingsInKea), views: []decide.View{on("kea1", nil), on("kea2", has(id, &me))}, want: decide.Pending, steps: []string{"kea1"},
		},
		"StandbyFirst": {
			reason:  "The server that serves gets it last: its partner refuses leases of a subnet that it does not have.",
			desired: newDesired(), want: decide.Pending, steps: []string{"kea2", "kea1"},
			views: []decide.View{paired(on("kea1", nil), "a", "primary", "hot-standby", "b"), paired(on("kea2", nil), "b", "standby", "hot-standby", "a")},
		},
		"PartnerDown": {
			reason:  "Where the partner is given up, the subnet is written at once.",
			desired: newDesired(), want: decide.Pending, steps: []string{"kea1"},
			views: []decide.View{paired(on("kea1", nil), "a", "primary", "partner-down", "b"), unavailable(on("kea2", nil))},
		},
		"PartnerUnavailable": {
			reason:  "Where the partner works with the server, and only the provider cannot reach it, nothing is written.",
			desired: newDesired(), want: decide.AwaitingServer, message: "server kea2 cannot be reached",
			views: []decide.View{paired(on("kea1", nil), "a", "primary", "hot-standby", "b"), unavailable(on("kea2", nil))},
		},
		"PartnerLacksIt": {
			reason:  "A subnet that only the standby has got is served by nobody, as long as the provider cannot reach the other one.",
			desired: newDesired(), want: decide.AwaitingServer, message: "server kea1 cannot be reached",
			views: []decide.View{unavailable(on("kea1", nil)), paired(on("kea2", has(id, &me)), "b", "standby", "hot-standby", "a")},
		},
		"PartnerHasIt": {
			reason:  "What the partner had when it was last read is taken for true.",
			desired: newDesired(), want: decide.Served,
			views: []decide.View{unavailable(on("kea1", nil, other(id, prefix.String()))), paired(on("kea2", has(id, &me)), "b", "standby", "hot-standby", "a")},
		},
		"SharedLoad": {
			reason:  "Each of two servers serves as soon as it has it, and would refuse the other's leases before: the first is opened last.",
			desired: newDesired(), want: decide.Pending, steps: []string{"kea2", "kea1", "kea2"},
			views: []decide.View{peers(on("kea1", nil), "a", "b"), peers(on("kea2", nil), "b", "a")},
		},
		"SharedLoadBegun": {
			reason:  "One that was left closed is opened once the other server has it.",
			desired: newDesired(), want: decide.Pending, steps: []string{"kea1", "kea2"},
			views: []decide.View{peers(on("kea1", nil), "a", "b"), peers(on("kea2", new(decide.Closed(*has(id, &me), me))), "b", "a")},
		},
		"PartnerUnknown": {
			reason:  "A partner that the provider does not know of would lack the subnet.",
			desired: newDesired(), want: decide.AwaitingServer, message: "b, the partner of a server, is not in spec.servers",
			views: []decide.View{paired(on("kea1", nil), "a", "primary", "hot-standby", "b")},
		},
		"OtherUnavailable": {
			reason:  "A server that is no partner gets the subnet when it returns.",
			desired: newDesired(), want: decide.Pending, steps: []string{"kea1"}, views: []decide.View{on("kea1", nil), unavailable(on("kea2", nil))},
		},
		"Served": {
			reason:  "Nothing is written where each server has it as wanted.",
			desired: newDesired(), want: decide.Served, views: []decide.View{on("kea1", has(id, &me)), on("kea2", has(id, &me))},
		},
		"Adopted": {
			reason:  "One that Kea has already is marked, and brought to the servers that lack it.",
			desired: newDesired(), want: decide.Pending, steps: []string{"kea1", "kea2"}, views: []decide.View{on("kea1", has(id, nil)), on("kea2", nil)},
		},
		"Overlaps": {
			reason:  "Kea would serve the clients of both by the one with the lower id.",
			desired: newDesired(), want: decide.Overlaps, message: "server kea2 has 10.64.0.0/16 (subnet-id 7)",
			views: []decide.View{on("kea1", nil), on("kea2", nil, other(7, "10.64.0.0/16"))},
		},
		"OverlapsUnavailable": {
			reason:  "What a server had when it was last read counts as well.",
			desired: newDesired(), want: decide.Overlaps, message: "server kea2",
			views: []decide.View{on("kea1", nil), unavailable(on("kea2", nil, other(7, "10.64.3.128/25")))},
		},
		"IDsDiffer": {
			reason:  "Leases have the id: those of one server mean nothing to the other.",
			desired: newDesired(), want: decide.IDsDiffer, message: "ID 5 on server kea1 and ID 7 on server kea2",
			views: []decide.View{on("kea1", has(5, nil)), on("kea2", has(7, nil))},
		},
		"OtherIDAsked": {
			reason:  "The id of a subnet cannot be changed.",
			desired: newDesired(func(desired *decide.Desired) { desired.ID = 9 }), want: decide.IDsDiffer, message: "ID 5 on server kea1",
			views: []decide.View{on("kea1", has(5, nil))},
		},
		"IDInUse": {
			reason:  "An id is that of one subnet.",
			desired: newDesired(func(desired *decide.Desired) { desired.ID = 7 }), want: decide.IDInUse, message: "server kea2 has 10.9.0.0/16 under subnet-id 7",
			views: []decide.View{on("kea1", nil), on("kea2", nil, other(7, "10.9.0.0/16"))},
		},
		"Left": {
			reason:  "Devices of a former subnet would get their old addresses in the new one.",
			desired: newDesired(), want: decide.IDInUse, message: "still has 2 reservations under subnet-id 171967360",
			views: []decide.View{func() decide.View { v := on("kea1", nil); v.Left = "2 reservations"; return v }()},
		},
		"Restored": {
			reason:  "What is left under the resource's own id waits for its subnet.",
			desired: newDesired(func(desired *decide.Desired) { desired.Last = kea.Subnet{ID: id, Prefix: prefix} }), want: decide.Pending, steps: []string{"kea1"},
			views: []decide.View{func() decide.View { v := on("kea1", nil); v.Left = "2 reservations"; return v }()},
		},
		"Owned": {
			reason:  "The first has it, and the second names the owner.",
			desired: newDesired(), want: decide.OwnedByAnother, message: "KeaSubnet db/web", views: []decide.View{on("kea1", has(id, &theirs))},
		},
		"Inherited": {
			reason:  "What a resource of the same namespace has left in Kea is the next one's.",
			desired: newDesired(func(desired *decide.Desired) { desired.IsGone = func(r string) bool { return r == "web/old" } }), want: decide.Pending, steps: []string{"kea1"},
			views: []decide.View{on("kea1", has(id, &ownership.Owner{Cluster: "c1", Resource: "web/old"}))},
		},
		"LeftByOthers": {
			reason:  "What one of another namespace has left is taken over with the annotation alone.",
			desired: newDesired(func(desired *decide.Desired) { desired.IsGone = func(string) bool { return true } }), want: decide.OwnedByAnother,
			views: []decide.View{on("kea1", has(id, &theirs))},
		},
		"TakenOver": {
			reason:  "With the annotation it is taken over.",
			desired: newDesired(func(desired *decide.Desired) { desired.Adopt = true }), want: decide.Pending, steps: []string{"kea1"}, views: []decide.View{on("kea1", has(id, &theirs))},
		},
		"NotAllowed": {
			reason:  "The message does not depend on what Kea has.",
			desired: newDesired(func(desired *decide.Desired) { desired.Grant.Limited = true }), want: decide.NotAllowed, message: "namespace web may not manage 10.64.3.0/24",
			views: []decide.View{on("kea1", has(id, &theirs))},
		},
		"HookMissing": {
			reason:  "All servers must be able to change their subnets.",
			desired: newDesired(), want: decide.HookMissing, message: "server kea2 cannot change its subnets",
			views: []decide.View{on("kea1", nil), {Server: "kea2", HookMissing: true}},
		},
		"NetworkNotFound": {
			reason:  "A shared network is looked for before the first write.",
			desired: newDesired(func(desired *decide.Desired) { desired.SharedNetwork = &network }), want: decide.NetworkNotFound, message: "server kea2 has no shared network floor-1",
			views: []decide.View{func() decide.View {
				v := on("kea1", nil)
				v.Networks = map[string]kea.SharedNetwork{network: {}}
				return v
			}(), on("kea2", nil)},
		},
		"OpaqueOption": {
			reason: "A write would erase an option whose content Kea does not return.",
			desired: newDesired(func(desired *decide.Desired) {
				desired.Want.BootFileName, desired.Manages = "a", []string{"boot-file-name"}
			}),
			want: decide.OpaqueOption, message: "content of option 43 (vendor-encapsulated-options)",
			views: []decide.View{on("kea1", func() *kea.SubnetConfig {
				c := has(id, nil)
				c.OptionData = []kea.OptionData{{Name: "vendor-encapsulated-options", Code: 43, Space: kea.DefaultSpace, CSVFormat: new(false)}}
				return c
			}())},
		},
		"Wider": {
			reason: "A wider prefix changes the subnet that is there.",
			desired: newDesired(func(desired *decide.Desired) {
				desired.Last, desired.Prefix = kea.Subnet{ID: id, Prefix: prefix}, netip.MustParsePrefix("10.64.2.0/23")
			}),
			want: decide.Pending, steps: []string{"kea1"}, views: []decide.View{on("kea1", has(id, &me))},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			got := decide.Decide(tc.views, tc.desired, me)
			var steps []string
			for _, s := range got.Steps {
				steps = append(steps, s.Server)
			}
			if got.State != tc.want || !strings.Contains(got.Message, tc.message) {
				t.Errorf("%s\nDecide(...): %s %q, want %s %q", tc.reason, got.State, got.Message, tc.want, tc.message)
			}
			if diff := cmp.Diff(tc.steps, steps); diff != "" {
				t.Errorf("%s\nDecide(...): -want, +got steps:\n%s", tc.reason, diff)
			}
		})
	}
}

// TestDecideSharedNetwork: the shared network in which kea2 gets a subnet whose spec names none.
func TestDecideSharedNetwork(t *testing.T) {
	t.Parallel()
	in := func(network string) decide.View {
		v := on("kea1", has(id, &me))
		v.Subnets[0].SharedNetwork = network
		return v
	}
	with, without := decide.View{Server: "kea2", Networks: map[string]kea.SharedNetwork{"floor-1": {}}}, decide.View{Server: "kea2"}
	cases := map[string]struct {
		reason, last string
		views        []decide.View
		want         decide.State
		joins        []string
	}{
		"Adopted":   {"It is the one in which the other server has it.", "", []decide.View{in("floor-1"), with}, decide.Pending, []string{"floor-1"}},
		"Missing":   {"That is looked for before the first write.", "", []decide.View{in("floor-1"), without}, decide.NetworkNotFound, nil},
		"Restoring": {"The one that subnets are in while they are restored does not count.", "", []decide.View{in(kea.TemporaryNetwork), without}, decide.Pending, []string{""}},
		"Lost":      {"A subnet that no server has goes back to its last one.", "floor-1", []decide.View{with}, decide.Pending, []string{"floor-1"}},
		"BothLost":  {"If that is gone, too, the devices are served without it.", "floor-1", []decide.View{without}, decide.Pending, []string{""}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			got := decide.Decide(tc.views, newDesired(func(desired *decide.Desired) { desired.Last.SharedNetwork = tc.last }), me)
			var joins []string
			for _, s := range got.Steps {
				joins = append(joins, s.To)
			}
			if diff := cmp.Diff(tc.joins, joins); got.State != tc.want || diff != "" {
				t.Errorf("%s\nDecide(...): %s, want %s; -want, +got shared networks:\n%s", tc.reason, got.State, tc.want, diff)
			}
		})
	}
}

func TestIDOf(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]uint32{"10.20.0.0/24": 169083008, "0.0.0.0/0": 1 << 31, "10.0.0.0/31": 10<<24 + 1, "10.0.0.5/32": 10<<24 + 5} {
		if got := decide.IDOf(netip.MustParsePrefix(text)); got != want {
			t.Errorf("IDOf(%s): %d, want %d", text, got, want)
		}
	}
}

// TestPools: the pools that each server gets.
func TestPools(t *testing.T) {
	t.Parallel()
	pool := func(first, last string, classes ...string) kea.PoolConfig {
		return kea.PoolConfig{Range: kea.Pool{First: netip.MustParseAddr(first), Last: netip.MustParseAddr(last)}, ClientClasses: classes}
	}
	pools := func(all ...kea.PoolConfig) func(*decide.Desired) {
		return func(desired *decide.Desired) {
			desired.Want.Pools, desired.Manages = all, append(desired.Manages, "pools")
		}
	}
	alone := []decide.View{on("kea1", nil)}
	balanced := func(kea1, kea2 *kea.SubnetConfig) []decide.View {
		return []decide.View{peers(on("kea1", kea1), "a", "b"), peers(on("kea2", kea2), "b", "a")}
	}
	whole, halves := has(id, nil), has(id, nil)
	whole.Pools = []kea.PoolConfig{pool("10.64.3.100", "10.64.3.200")}
	halves.Pools = []kea.PoolConfig{pool("10.64.3.100", "10.64.3.150", "HA_a"), pool("10.64.3.151", "10.64.3.200", "HA_b")}
	cases := map[string]struct {
		reason  string
		desired decide.Desired
		views   []decide.View
		want    []kea.PoolConfig
	}{
		"AsAsked": {
			reason:  "One server has the pools as they are asked for.",
			desired: newDesired(pools(pool("10.64.3.100", "10.64.3.200"))), views: alone, want: []kea.PoolConfig{pool("10.64.3.100", "10.64.3.200")},
		},
		"Divided": {
			reason:  "Two servers that share the load would give some addresses of one pool to two devices.",
			desired: newDesired(pools(pool("10.64.3.100", "10.64.3.200"))), views: balanced(nil, nil), want: halves.Pools,
		},
		"Adopted": {
			reason:  "So they would with a pool that is not managed, and that the provider brings to the second one.",
			desired: newDesired(), views: balanced(whole, nil), want: halves.Pools,
		},
		"AdoptedInPart": {
			reason:  "The first one still has the whole pool after a failed write, or has it again from its file.",
			desired: newDesired(), views: balanced(whole, halves), want: halves.Pools,
		},
		"AdoptedOnBoth": {
			reason:  "A pool that both have, and that is not managed, stays: half of its devices would get other addresses.",
			desired: newDesired(), views: balanced(whole, whole), want: whole.Pools,
		},
		"DividedByUser": {
			reason:  "A pool with classes is the user's to divide.",
			desired: newDesired(pools(pool("10.64.3.100", "10.64.3.200", "HA_b"))), views: balanced(nil, nil), want: []kea.PoolConfig{pool("10.64.3.100", "10.64.3.200", "HA_b")},
		},
		"OneAddress": {
			reason:  "One address cannot be divided.",
			desired: newDesired(pools(pool("10.64.3.100", "10.64.3.100"))), views: balanced(nil, nil), want: []kea.PoolConfig{pool("10.64.3.100", "10.64.3.100", "HA_a")},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			got := decide.Decide(tc.views, tc.desired, me)
			for _, s := range got.Servers {
				if diff := cmp.Diff(tc.want, s.Want.Pools, cmp.Comparer(func(a, b netip.Addr) bool { return a == b })); diff != "" {
					t.Errorf("%s\nDecide(...): -want, +got pools of %s:\n%s", tc.reason, s.Name, diff)
				}
			}
		})
	}
}

// TestFields: what a change of the spec makes of the subnet that Kea has.
func TestFields(t *testing.T) {
	t.Parallel()
	manage := func(want kea.SubnetConfig, fields ...string) decide.Desired {
		return newDesired(func(desired *decide.Desired) { desired.Want, desired.Manages = want, fields })
	}
	hour, day := new(uint32(3600)), new(uint32(86400))
	phones := kea.OptionData{Name: "vendor-encapsulated-options", Code: 43, CSVFormat: new(false), Data: "0104"}
	others := phones
	others.Data = "0105"
	cases := map[string]struct {
		reason string
		// before is the desired state from which Kea got the subnet. kept changes what Kea returns
		// for that subnet.
		before decide.Desired
		kept   func(*kea.SubnetConfig)
		now    decide.Desired
		// want has the members that are compared; nil if nothing is to be written.
		want *kea.SubnetConfig
	}{
		"Same": {
			reason: "What Kea has copied from the global level is no difference.",
			before: newDesired(), now: newDesired(), kept: func(s *kea.SubnetConfig) { s.ValidLifetime, s.MinValidLifetime, s.MaxValidLifetime = hour, hour, hour },
		},
		"Removed": {
			reason: "A field that is no longer in the spec gets Kea's default. What nobody has managed stays.",
			before: manage(kea.SubnetConfig{BootFileName: "a", ClientClasses: []string{"x"}}, "boot-file-name", "client-classes"), now: newDesired(),
			kept: func(s *kea.SubnetConfig) { s.ServerHostname = "b" }, want: &kea.SubnetConfig{ServerHostname: "b"},
		},
		"LifetimeRemoved": {
			reason: "Its bounds, which Kea has copied from it, go with it: the default may be beyond them.",
			before: manage(kea.SubnetConfig{ValidLifetime: hour}, "valid-lifetime"), now: newDesired(),
			kept: func(s *kea.SubnetConfig) { s.MinValidLifetime, s.MaxValidLifetime = hour, hour }, want: &kea.SubnetConfig{},
		},
		"LifetimeChanged": {
			reason: "So it is with a longer one.",
			before: manage(kea.SubnetConfig{ValidLifetime: hour}, "valid-lifetime"), now: manage(kea.SubnetConfig{ValidLifetime: day}, "valid-lifetime"),
			kept: func(s *kea.SubnetConfig) { s.MinValidLifetime, s.MaxValidLifetime = hour, hour }, want: &kea.SubnetConfig{ValidLifetime: day},
		},
		"ContentNotReturned": {
			reason: "The mark tells that Kea has the content of an option that it does not return.",
			before: manage(kea.SubnetConfig{OptionData: []kea.OptionData{phones}}), now: manage(kea.SubnetConfig{OptionData: []kea.OptionData{phones}}),
			kept: func(s *kea.SubnetConfig) { s.OptionData[0].Data = "" },
		},
		"ContentChanged": {
			reason: "So it does when that is to be another one.",
			before: manage(kea.SubnetConfig{OptionData: []kea.OptionData{phones}}), now: manage(kea.SubnetConfig{OptionData: []kea.OptionData{others}}),
			kept: func(s *kea.SubnetConfig) { s.OptionData[0].Data = "" }, want: &kea.SubnetConfig{OptionData: []kea.OptionData{others}},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			kept := decide.Decide([]decide.View{on("kea1", nil)}, tc.before, me).Servers[0].Want.Clone()
			if tc.kept != nil {
				tc.kept(&kept)
			}
			var got *kea.SubnetConfig
			if steps := decide.Decide([]decide.View{on("kea1", &kept)}, tc.now, me).Steps; len(steps) > 0 {
				got = new(steps[0].Want)
				got.ID, got.Prefix, got.UserContext = 0, netip.Prefix{}, nil
			}
			if diff := cmp.Diff(tc.want, got, cmp.Comparer(func(a, b netip.Prefix) bool { return a == b })); diff != "" {
				t.Errorf("%s\nDecide(...): -want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}
