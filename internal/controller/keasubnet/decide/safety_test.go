// SPDX-License-Identifier: Apache-2.0

package decide_test

import (
	"encoding/json"
	"net/netip"
	"slices"
	"strings"
	"testing"

	"github.com/vitistack/provider-kea/internal/controller/keasubnet/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
)

// site is one server with one unrelated subnet, and a KeaSubnet whose subnet the server does not have yet.
type site struct {
	view    decide.View
	desired decide.Desired
}

func newSite() *site {
	v := on("kea1", nil, other(1, "10.1.0.0/24"))
	v.Configuration = &kea.Configuration{
		Globals: kea.Globals{Defaults: lifetime(4000), Classes: map[string]kea.Class{"late": {OnlyAdditional: true}}},
		Subnets: map[uint32]kea.ConfiguredSubnet{1: {}},
	}
	v.Networks = map[string]kea.SharedNetwork{}
	return &site{view: v, desired: newDesired()}
}

func lifetime(seconds uint32) kea.Defaults {
	return kea.SubnetConfig{ValidLifetime: &seconds}.Defaults()
}

// has adds the subnet to the server. network is its shared network, or "" for none.
func (s *site) has(network string, c kea.SubnetConfig) {
	c.ID = id
	c.Prefix = prefix
	c.UserContext = ownership.WithMark(c.UserContext, me, nil)
	s.view.Config = &c
	s.view.Subnets = append(s.view.Subnets, kea.Subnet{ID: id, Prefix: prefix, SharedNetwork: network})
}

// had records the subnet in the resource's status.
func (s *site) had(c kea.SubnetConfig, inherited ...string) {
	s.desired.Past.Subnet = kea.Subnet{ID: id, Prefix: prefix}
	s.desired.Past.Config = c
	s.desired.Past.Inherited = inherited
}

func (s *site) wants(field string, c kea.SubnetConfig) {
	s.desired.Manages = []string{field}
	s.desired.Want = c
}

func (s *site) joins(n kea.SharedNetwork) {
	s.view.Networks["floor"] = n
	s.desired.SharedNetwork = new("floor")
}

// inPair makes the server "a" of a pair whose partner is down, so that the plan need not wait.
func (s *site) inPair() { s.view = paired(s.view, "a", "primary", "partner-down", "b") }

func (s *site) asHub() {
	s.inPair()
	s.view.HA = append(s.view.HA, kea.HAStatus{ServerName: "c", PeerName: "d", State: "partner-down"})
}

func (s *site) asTenant(reach ownership.Reach) {
	rule := ownership.Rule{Prefixes: []netip.Prefix{netip.MustParsePrefix("10.64.0.0/16")}, Takeover: ownership.TakeUnmarked, Reach: reach}
	s.desired.Grant = ownership.Grant{
		Limited: true,
		Rules:   []ownership.Rule{rule},
		Others:  []netip.Prefix{netip.MustParsePrefix("10.99.0.0/16")},
	}
}

func (s *site) decide() decide.Plan { return decide.Decide([]decide.View{s.view}, s.desired, me) }

func named(name string) kea.SubnetConfig {
	return kea.SubnetConfig{UserContext: map[string]any{decide.FieldHAServer: name}}
}

func relayed(address string) kea.SubnetConfig {
	return kea.SubnetConfig{RelayAddresses: []netip.Addr{netip.MustParseAddr(address)}}
}

func TestSafetyChecks(t *testing.T) {
	t.Parallel()
	eth := func(name string) kea.SubnetConfig { return kea.SubnetConfig{Interface: name} }
	foreign := []kea.NetworkMember{{ID: 1, Prefix: netip.MustParsePrefix("10.1.0.0/24"), Interface: "eth1"}}
	cases := map[string]struct {
		setup func(*site)
		want  decide.State
		// text is part of the message, or else the reason of the only warning.
		text string
	}{
		"UnknownHAName": {func(s *site) {
			s.inPair()
			s.wants(decide.FieldHAServer, named("x"))
		}, decide.Refused, "one of a, b"},
		"UnknownHANameExists": {func(s *site) {
			s.inPair()
			s.has("", named("x"))
		}, decide.Served, "HAServerName"},
		"UnknownHANameRestored": {func(s *site) {
			s.inPair()
			s.had(named("x"))
		}, decide.Pending, ""},
		"HubWithoutName": {func(s *site) { s.asHub() }, decide.Refused, "several high-availability relationships"},
		"HubWithName": {func(s *site) {
			s.asHub()
			s.wants(decide.FieldHAServer, named("d"))
		}, decide.Pending, ""},
		"HubWithNetworksName": {func(s *site) {
			s.asHub()
			s.joins(kea.SharedNetwork{HAServerName: "d"})
		}, decide.Pending, ""},
		"NetworkCreatesMix": {func(s *site) {
			s.inPair()
			s.joins(kea.SharedNetwork{HAServerName: "a"})
		}, decide.Refused, "all subnets or on none"},
		"MixExists": {func(s *site) {
			s.inPair()
			s.has("", named("a"))
		}, decide.Served, "HAServerName"},

		"AuthoritativeDiffers": {func(s *site) {
			s.has("", kea.SubnetConfig{Authoritative: new(false)})
			s.joins(kea.SharedNetwork{Authoritative: new(true)})
		}, decide.Refused, "authoritative"},
		"AuthoritativeUnset": {func(s *site) { s.joins(kea.SharedNetwork{Authoritative: new(true)}) }, decide.Pending, ""},
		"InterfaceOfMember": {func(s *site) {
			s.has("", eth("eth0"))
			s.joins(kea.SharedNetwork{Members: foreign})
		}, decide.Refused, `uses "eth1"`},
		"MemberChangesInterface": {func(s *site) {
			s.has("floor", eth("eth1"))
			s.view.Networks["floor"] = kea.SharedNetwork{Selector: kea.Selector{Interface: "eth1"}}
			s.wants("interface", eth("eth0"))
		}, decide.Refused, `uses "eth1"`},

		"RelayOfOtherEntry": {func(s *site) {
			s.asTenant(ownership.Reach{})
			s.wants("relay", relayed("10.99.0.1"))
		}, decide.NotAllowed, "relays"},
		"OwnRelay": {func(s *site) {
			s.asTenant(ownership.Reach{})
			s.wants("relay", relayed("10.64.9.1"))
		}, decide.Pending, ""},
		"RelayWithoutAccess": {func(s *site) { s.wants("relay", relayed("10.1.0.1")) }, decide.Pending, ""},
		"RelayRestored": {func(s *site) {
			s.asTenant(ownership.Reach{})
			s.had(relayed("10.1.0.1"))
		}, decide.Pending, ""},
		"RelayUnverifiable": {func(s *site) {
			s.asTenant(ownership.Reach{})
			s.view.Configuration = nil
			s.wants("relay", relayed("192.0.2.1"))
		}, decide.NotAllowed, "relays"},
		"RelayOfEmptyNetwork": {func(s *site) {
			s.asTenant(ownership.Reach{})
			s.joins(kea.SharedNetwork{Selector: kea.Selector{Relays: relayed("10.1.0.1").RelayAddresses}})
		}, decide.NotAllowed, "relay 10.1.0.1"},
		"Interface": {func(s *site) {
			s.asTenant(ownership.Reach{})
			s.wants("interface", eth("eth0"))
		}, decide.NotAllowed, "interfaces"},
		"InterfaceAllowed": {func(s *site) {
			s.asTenant(ownership.Reach{Interfaces: []string{"eth0"}})
			s.wants("interface", eth("eth0"))
		}, decide.Pending, ""},

		"NestedExists": {func(s *site) {
			s.has("", kea.SubnetConfig{})
			s.view.Subnets[0] = other(1, "10.64.3.0/25")
		}, decide.Served, ""},
		"NestedRestored": {func(s *site) {
			s.had(kea.SubnetConfig{})
			s.view.Subnets[0] = other(1, "10.64.3.0/25")
			s.desired.Past.Overlaps = []netip.Prefix{s.view.Subnets[0].Prefix}
		}, decide.Pending, ""},
		"NestedWhileLost": {func(s *site) {
			s.had(kea.SubnetConfig{})
			s.view.Subnets[0] = other(1, "10.64.3.0/25")
		}, decide.Overlaps, "10.64.3.0/25"},
		"WidenedOverOther": {func(s *site) {
			s.has("", kea.SubnetConfig{})
			s.had(kea.SubnetConfig{})
			s.view.Subnets[0] = other(1, "10.64.2.0/24")
			s.desired.Prefix = netip.MustParsePrefix("10.64.2.0/23")
		}, decide.Overlaps, "10.64.2.0/24"},

		"BuiltInClass": {func(s *site) {
			s.has("", kea.SubnetConfig{ClientClasses: []string{"ALL", "VENDOR_CLASS_x"}})
		}, decide.Served, ""},
		"NetworksClass": {func(s *site) {
			s.has("floor", kea.SubnetConfig{})
			s.joins(kea.SharedNetwork{ClientClasses: []string{"typo"}})
		}, decide.Served, "UndefinedClass"},
		"ForeignID": {func(s *site) {
			s.asTenant(ownership.Reach{})
			s.desired.ID = 1
		}, decide.IDInUse, "has a subnet outside this namespace's access"},
		"UndefinedOptionClass": {func(s *site) {
			s.has("", kea.SubnetConfig{})
			s.wants("option-data", kea.SubnetConfig{OptionData: []kea.OptionData{{
				Name:          "boot-file-name",
				Data:          "a.efi",
				ClientClasses: []string{"typo"},
			}}})
		}, decide.Pending, "UndefinedClass"},
		"AdditionalGuard": {func(s *site) {
			s.has("", kea.SubnetConfig{ClientClasses: []string{"late"}})
		}, decide.Served, "UndefinedClass"},
		"BroadcastInPool": {func(s *site) {
			s.has("", kea.SubnetConfig{Pools: []kea.PoolConfig{{Range: kea.Pool{
				First: netip.MustParseAddr("10.64.3.128"),
				Last:  kea.LastAddress(prefix),
			}}}})
		}, decide.Served, "PoolAddresses"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newSite()
			tc.setup(s)
			p := s.decide()
			got := p.Message
			if got == "" && len(p.Warnings) > 0 {
				got = p.Warnings[0].Reason
			}
			unexpectedText := tc.text == "" && got != ""
			if p.State != tc.want || !strings.Contains(got, tc.text) || unexpectedText {
				t.Errorf("got %s %q %v, want %s %q", p.State, p.Message, p.Warnings, tc.want, tc.text)
			}
		})
	}
}

// TestHAGuardsWithUnknownName checks that a misspelled name in a single pair, which Kea ignores,
// does not disable the wait for the partner.
func TestHAGuardsWithUnknownName(t *testing.T) {
	t.Parallel()
	s := newSite()
	s.had(named("kea-1"))
	s.view = paired(s.view, "a", "primary", "hot-standby", "b")
	if p := s.decide(); p.State != decide.AwaitingServer {
		t.Errorf("got %s %q, want AwaitingServer", p.State, p.Message)
	}
}

func TestInherited(t *testing.T) {
	t.Parallel()
	lasting := func(seconds uint32) kea.SubnetConfig { return kea.SubnetConfig{}.WithDefaults(lifetime(seconds)) }
	all := []string{kea.MemberMaxValidLifetime, kea.MemberMinValidLifetime, kea.MemberValidLifetime}
	created := func(s *site) { s.view.Config.UserContext = ownership.AsCreated(s.view.Config.UserContext) }
	cases := map[string]struct {
		setup func(*site)
		// written is the lifetime in the step ("none" without a step), and restored the lifetime
		// after a restart. An empty value means that Kea sets the lifetime.
		written, restored string
	}{
		"New":          {func(*site) {}, "", ""},
		"NewMember":    {func(s *site) { s.joins(kea.SharedNetwork{Defaults: lifetime(600)}) }, "600", "600"},
		"EqualsGlobal": {func(s *site) { s.has("", lasting(4000)) }, "none", ""},
		"Own":          {func(s *site) { s.has("", lasting(500)) }, "none", "500"},
		"OwnJoins": {func(s *site) {
			s.has("", lasting(500))
			s.joins(kea.SharedNetwork{Defaults: lifetime(600)})
		}, "500", "500"},
		"MemberOwnsGlobal": {func(s *site) {
			s.has("floor", lasting(4000))
			s.joins(kea.SharedNetwork{Defaults: lifetime(600)})
		}, "none", "4000"},
		"InSpec":        {func(s *site) { s.wants(kea.MemberValidLifetime, lasting(4000)) }, "4000", "4000"},
		"LostInherited": {func(s *site) { s.had(lasting(900), all...) }, "", ""},
		"LostOwn":       {func(s *site) { s.had(lasting(900)) }, "900", "900"},
		"CreatedFollows": {func(s *site) {
			s.has("", lasting(900))
			created(s)
			s.had(lasting(900), all...)
		}, "4000", ""},
		"CreatedThenEdited": {func(s *site) {
			s.has("", lasting(500))
			created(s)
			s.had(lasting(900), all...)
		}, "none", "500"},
		"AdoptedStays": {func(s *site) {
			s.has("", lasting(900))
			s.had(lasting(900), all...)
		}, "none", "900"},
		"GlobalUnknown": {func(s *site) {
			s.has("", lasting(4000))
			s.view.Configuration = nil
		}, "none", "4000"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newSite()
			tc.setup(s)
			p := s.decide()
			written := "none"
			if len(p.Steps) > 0 {
				written = p.Steps[0].Want.Defaults()[kea.MemberValidLifetime]
			}
			got := []string{written, p.Servers[0].Want.Defaults()[kea.MemberValidLifetime]}
			want := []string{tc.written, tc.restored}
			if !slices.Equal(got, want) {
				t.Errorf("written and restored: got %q, want %q", got, want)
			}
		})
	}
}

// TestSettingsKept checks which of Kea's settings survive a write that does not name them.
func TestSettingsKept(t *testing.T) {
	t.Parallel()
	written := func(s *site) kea.SubnetConfig {
		t.Helper()
		p := s.decide()
		if len(p.Steps) != 1 {
			t.Fatalf("got %s %q with %d steps, want one step", p.State, p.Message, len(p.Steps))
		}
		return p.Steps[0].Want
	}

	successor := newSite()
	successor.has("", kea.SubnetConfig{BootFileName: "a"})
	successor.view.Config.UserContext = ownership.WithMark(nil, ownership.Owner{
		Cluster:  me.Cluster,
		Resource: "web/old",
	}, []string{"boot-file-name"})
	successor.desired.SiblingIsGone = func(string) bool { return true }
	if got := written(successor).BootFileName; got != "a" {
		t.Errorf("a renamed resource changes its predecessor's boot file to %q", got)
	}

	for relay, kept := range map[string]bool{"10.0.0.1": false, "10.0.0.2": true} {
		leaver := newSite()
		leaver.has("floor", relayed(relay))
		leaver.view.Networks["floor"] = kea.SharedNetwork{Selector: kea.Selector{Relays: relayed("10.0.0.1").RelayAddresses}}
		leaver.desired.SharedNetwork = new("")
		if got := written(leaver).RelayAddresses; len(got) > 0 != kept {
			t.Errorf("a subnet with relay %s leaves its shared network with the relays %v", relay, got)
		}
	}

	ttl := newSite()
	ttl.has("", kea.SubnetConfig{Extra: map[string]json.RawMessage{"ddns-ttl-percent": []byte("0.5")}})
	ttl.wants("ddns-ttl", kea.SubnetConfig{Extra: map[string]json.RawMessage{"ddns-ttl": []byte("600")}})
	if got := written(ttl).Extra["ddns-ttl-percent"]; got != nil {
		t.Errorf("ddns-ttl-percent stays %s beside ddns-ttl, which Kea refuses", got)
	}
}
