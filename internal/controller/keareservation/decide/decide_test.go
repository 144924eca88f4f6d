// SPDX-License-Identifier: Apache-2.0

package decide_test

import (
	"net/netip"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// TestDecidePrecedence starts from a view with all problems at once, and fixes one problem after another.
func TestDecidePrecedence(t *testing.T) {
	t.Parallel()
	v := view("memory@kea1", noSubnet(),
		has(host(none, ownedBy(vm02), withOptions(opaque()))),
		withHolders(kea.Reservation{SubnetID: 1, Identifier: otherMAC, IPAddress: ip(50)}),
		func(v *decide.View) { v.Settings.Identifiers = []string{"client-id"} },
	)
	i := desiredAt(none, limit())
	steps := []struct {
		want   decide.State
		reason string
		fix    func()
	}{
		{decide.NotAllowed, "NotAllowed takes precedence over every other state.", func() { i.Grant = ownership.Grant{} }},
		{decide.SubnetNotFound, "SubnetNotFound takes precedence over OwnedByAnother.", func() {
			v.SubnetFound = true
			v.Subnet = subnet
		}},
		{decide.OwnedByAnother, "OwnedByAnother takes precedence over AwaitingLease.", func() { i.Adopt = true }},
		{decide.AwaitingLease, "AwaitingLease takes precedence over the address checks.", func() { i.Addresses = []netip.Addr{ip(255)} }},
		{decide.AddressNotInSubnet, "AddressNotInSubnet takes precedence over the checks for conflicts and writes.", func() { i.Addresses = []netip.Addr{ip(50)} }},
		{decide.AddressConflict, "AddressConflict takes precedence over OpaqueOption.", func() { v.Holders = nil }},
		{decide.OpaqueOption, "OpaqueOption takes precedence over Refused and Pending.", func() {
			v.Host = host(none, ownedBy(vm02))
			v.Refusal = &mirror.Refusal{Want: *host(ip(50), ownedBy(me)), Message: "no"}
		}},
		{decide.Refused, "Refused takes precedence over Pending.", func() { v.Refusal = nil }},
		{decide.Pending, "Pending takes precedence over IgnoredByKea.", func() { v.Host = host(ip(50), ownedBy(me)) }},
		{decide.IgnoredByKea, "IgnoredByKea takes precedence over Reserved.", func() { v.Settings.Identifiers = nil }},
		{decide.Reserved, "The state is Reserved once every problem is fixed.", func() {}},
	}
	for _, step := range steps {
		p := decide.Decide([]decide.View{v}, i, me)
		if p.State != step.want {
			t.Fatalf("%s\nDecide(...): %s %q, want %s", step.reason, p.State, p.Message, step.want)
		}
		step.fix()
	}
}

// TestDecideTogether checks that a problem on one of two servers also prevents the steps on the other server.
func TestDecideTogether(t *testing.T) {
	t.Parallel()
	cases := map[string]struct {
		reason  string
		problem func(*decide.View)
		change  func(*decide.Desired)
		want    decide.State
	}{
		"OwnedByAnother": {
			reason:  "Another owner on one server blocks the write on all servers.",
			problem: has(host(ip(50), ownedBy(vm02))),
			want:    decide.OwnedByAnother,
		},
		"AddressNotInSubnet": {
			reason: "An address outside the subnet on one server blocks the write on all servers.",
			want:   decide.AddressNotInSubnet,
			problem: func(v *decide.View) {
				v.Subnet.Prefix = netip.MustParsePrefix("10.124.0.0/24")
			},
		},
		"AddressConflict": {
			reason:  "An address conflict on one server blocks the write on all servers.",
			problem: withHolders(kea.Reservation{Identifier: otherMAC, IPAddress: ip(50)}),
			want:    decide.AddressConflict,
		},
		"OpaqueOption": {
			reason:  "An option that would be erased on one server blocks the write on all servers.",
			problem: has(host(ip(51), ownedBy(me), withOptions(opaque()))),
			want:    decide.OpaqueOption,
		},
		"Refused": {
			reason: "A refusal by one server blocks the write on all servers.",
			want:   decide.Refused,
			problem: func(v *decide.View) {
				v.Refusal = &mirror.Refusal{Want: *host(ip(50), ownedBy(me)), Message: "no"}
			},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			for _, views := range [][]decide.View{
				{view("memory@kea1", tc.problem), view("memory@kea2")},
				{view("memory@kea1"), view("memory@kea2", tc.problem)},
				{
					view("database@kea1"),
					view("memory@kea1", notPrimary),
					view("database@kea2", tc.problem),
					view("memory@kea2", notPrimary),
				},
			} {
				p := decide.Decide(views, desiredAt(ip(50)), me)
				if p.State != tc.want || len(p.Steps) != 0 {
					t.Errorf("%s\nDecide(...): %v, want %s and no steps", tc.reason, planOf(p), tc.want)
				}
			}
		})
	}
}

func TestPlanDifference(t *testing.T) {
	t.Parallel()
	cases := map[string]struct {
		reason        string
		observed      *kea.Reservation
		change        func(*decide.Desired)
		address       byte
		want, ofField string
	}{
		"None":    {reason: "An up-to-date reservation has no difference.", observed: host(ip(50), ownedBy(me)), address: 50},
		"Missing": {reason: "A missing reservation has no difference to report.", address: 50},
		"Address": {
			reason:   "A difference names the observed and the desired value.",
			observed: host(ip(51), ownedBy(me)),
			address:  50,
			want:     "ip-address 10.123.0.51, wanted 10.123.0.50",
			ofField:  "ip-address 10.123.0.51, wanted 10.123.0.50",
		},
		"Mark": {
			reason:   "The marker is reported if it is the only difference.",
			observed: host(ip(50)),
			address:  50,
			want:     "the ownership marker is missing or differs",
		},
		"Hostname": {
			reason:   "The marker is not reported if a field also differs.",
			observed: host(ip(50), func(r *kea.Reservation) { r.Hostname = "a" }),
			address:  50,
			change:   hostname("b"),
			want:     "hostname a, wanted b",
			ofField:  "hostname a, wanted b",
		},
		"NoValue": {
			reason:   "An empty value is reported as none.",
			observed: host(none, ownedBy(me, "hostname"), func(r *kea.Reservation) { r.Hostname = "a" }),
			address:  50,
			change:   hostname(""),
			want:     "ip-address none, wanted 10.123.0.50; hostname a, wanted none",
			ofField:  "ip-address none, wanted 10.123.0.50; hostname a, wanted none",
		},
		"Classes": {
			reason:   "A difference in client classes lists all observed and desired classes.",
			address:  50,
			observed: host(ip(50), ownedBy(me, "client-classes"), func(r *kea.Reservation) { r.ClientClasses = []string{"a", "b"} }),
			change:   func(i *decide.Desired) { i.ClientClasses = []string{"b"} },
			want:     "client-classes a,b, wanted b",
			ofField:  "client-classes a,b, wanted b",
		},
		"Boot": {
			reason:   "Every text field that differs is reported.",
			address:  50,
			observed: host(ip(50), ownedBy(me, "boot-file-name", "next-server", "server-hostname")),
			change: func(i *decide.Desired) {
				i.Texts["next-server"] = new("10.0.0.7")
				i.Texts["server-hostname"] = new("s")
				i.Texts["boot-file-name"] = new("f")
			},
			want:    "next-server none, wanted 10.0.0.7; server-hostname none, wanted s; boot-file-name none, wanted f",
			ofField: "next-server none, wanted 10.0.0.7; server-hostname none, wanted s; boot-file-name none, wanted f",
		},
		"Option": {
			reason:   "Only the options that differ are reported.",
			address:  50,
			observed: host(ip(50), ownedBy(me, "option-data/dhcp4/6"), withOptions(keaRouters, keaDNS)),
			change:   options(kea.OptionData{Code: 6, Data: "10.0.0.9", AlwaysSend: new(true)}),
			want:     "option 6 (domain-name-servers) 10.0.0.2,10.0.0.3, wanted 10.0.0.9 (always-send)",
			ofField:  "option 6 (domain-name-servers) 10.0.0.2,10.0.0.3, wanted 10.0.0.9 (always-send)",
		},
		"PrivateOptionAdded": {
			reason:   "The data of a vendor's option may be a secret.",
			address:  50,
			observed: host(ip(50), ownedBy(me, "option-data/vendor-4491/2"), withOptions(keaRouters)),
			change:   options(kea.OptionData{Code: 2, Space: "vendor-4491", Data: "10.0.0.9"}),
			want:     "option 2 of space vendor-4491 none, wanted (hidden)",
			ofField:  "option 2 of space vendor-4491 none, wanted (hidden)",
		},
		"OptionAdded": {
			reason:   "A missing option is described with the values from the spec.",
			address:  50,
			observed: host(ip(50), ownedBy(me, "option-data/dhcp4/6"), withOptions(keaRouters)),
			change: options(kea.OptionData{
				Code:          6,
				Data:          "10.0.0.9",
				NeverSend:     new(true),
				ClientClasses: []string{"gold", "vip"},
			}),
			want:    "option 6 none, wanted 10.0.0.9 (never-send) for gold,vip",
			ofField: "option 6 none, wanted 10.0.0.9 (never-send) for gold,vip",
		},
		"OptionNoLongerWanted": {
			reason:   "An option that was removed from the spec is reported as wanted none.",
			address:  50,
			observed: host(ip(50), ownedBy(me, "option-data/dhcp4/6"), withOptions(keaRouters, keaDNS)),
			want:     "option 6 (domain-name-servers) 10.0.0.2,10.0.0.3, wanted none",
			ofField:  "option 6 (domain-name-servers) 10.0.0.2,10.0.0.3, wanted none",
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			i := desiredAt(ip(tc.address))
			if tc.change != nil {
				tc.change(&i)
			}
			p := decide.Decide([]decide.View{view("memory@kea1", has(tc.observed))}, i, me)
			if diff := cmp.Diff(tc.want, p.Difference()); diff != "" {
				t.Errorf("%s\nDifference(): -want, +got:\n%s", tc.reason, diff)
			}
			if diff := cmp.Diff(tc.ofField, p.FieldDifference()); diff != "" {
				t.Errorf("%s\nFieldDifference(): -want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}

// TestPlanDifferenceOfTwo checks that the difference comes from the first server that can be updated and needs an update.
func TestPlanDifferenceOfTwo(t *testing.T) {
	t.Parallel()
	for name, first := range map[string]*kea.Reservation{
		"AsWanted":       host(ip(50), ownedBy(me)),
		"OpaqueUnmarked": host(ip(50), withOptions(opaque())),
	} {
		p := decide.Decide([]decide.View{
			view("memory@kea1", has(first)), view("memory@kea2", has(host(ip(51), ownedBy(me)))),
		}, desiredAt(ip(50)), me)
		const want = "ip-address 10.123.0.51, wanted 10.123.0.50"
		if got := p.Difference(); got != want {
			t.Errorf("Difference(), %s: %q, want %q", name, got, want)
		}
		if len(p.Servers) != 2 || !p.Servers[0].Exists || !p.Servers[1].Exists {
			t.Errorf("Decide(...), %s: servers %+v, want two where the reservation exists", name, p.Servers)
		}
	}
}

// TestDecideSubnetIDs checks a prefix that has different subnet-ids on two servers.
func TestDecideSubnetIDs(t *testing.T) {
	t.Parallel()
	p := decide.Decide([]decide.View{
		view("memory@kea1"), view("memory@kea2", func(v *decide.View) { v.Subnet.ID = 20 }),
	}, desiredAt(ip(50)), me)
	var ids []uint32
	for _, s := range p.Steps {
		ids = append(ids, s.Want.SubnetID)
	}
	if diff := cmp.Diff([]uint32{1, 20}, ids); diff != "" {
		t.Errorf("Decide(...): subnet-ids of the steps: -want, +got:\n%s", diff)
	}
	if i := slices.IndexFunc(p.Servers, func(s decide.ServerPlan) bool { return s.Name == "kea2" }); i < 0 || p.Servers[i].SubnetID != 20 {
		t.Errorf("Decide(...): servers %+v, want subnet-id 20 on kea2", p.Servers)
	}
}
