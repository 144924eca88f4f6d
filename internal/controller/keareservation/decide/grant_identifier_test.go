// SPDX-License-Identifier: Apache-2.0

package decide_test

import (
	"net/netip"
	"strings"
	"testing"

	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/ownership"
)

func TestIdentifierAccess(t *testing.T) {
	t.Parallel()
	type (
		View    = decide.View
		Desired = decide.Desired
	)
	const allowed, warned, refused = "allowed", "OutsideAccess", "NotAllowed"
	circuit := kea.Identifier{Type: kea.TypeCircuitID, Value: "7631"}
	hostOf := func(change ...func(*kea.Reservation)) *kea.Reservation {
		r := host(ip(50), change...)
		r.Identifier = circuit
		return r
	}
	others := func(d *Desired, prefix string) { d.Grant.Others = []netip.Prefix{netip.MustParsePrefix(prefix)} }
	sibling := func(v *View, d *Desired, network string) {
		v.Subnet.SharedNetwork = "floor"
		v.Subnets = []kea.Subnet{v.Subnet, {ID: 2, Prefix: netip.MustParsePrefix("10.99.0.0/24"), SharedNetwork: network}}
		others(d, "10.99.0.0/16")
	}
	lists := func(d *Desired, prefix, identifier string) {
		rule := inside(ownership.TakeAny, prefix)
		rule.Reach.Identifiers = []string{identifier}
		d.Grant.Rules = append(d.Grant.Rules, rule)
	}
	// Each case starts with a new circuit-id in a subnet that another entry covers too.
	for name, tc := range map[string]struct {
		edit func(*View, *Desired)
		want string
	}{
		"CircuitID":    {func(*View, *Desired) {}, refused},
		"FlexID":       {func(_ *View, d *Desired) { d.Device.Type = kea.TypeFlexID }, refused},
		"ClientID":     {func(_ *View, d *Desired) { d.Device.Type = kea.TypeClientID }, allowed},
		"BySubnetID":   {func(_ *View, d *Desired) { byID(1)(d) }, refused},
		"NotShared":    {func(_ *View, d *Desired) { others(d, "10.99.0.0/16") }, allowed},
		"PartlyShared": {func(_ *View, d *Desired) { others(d, "10.123.0.128/25") }, refused},
		"EntryWithoutSubnets": {func(_ *View, d *Desired) {
			d.Grant.Others = nil
			d.Grant.OthersUnlimited = true
		}, refused},
		"SharedNetwork":      {func(v *View, d *Desired) { sibling(v, d, "floor") }, refused},
		"OtherSharedNetwork": {func(v *View, d *Desired) { sibling(v, d, "roof") }, allowed},
		"Listed":             {func(_ *View, d *Desired) { lists(d, "10.123.0.0/16", "circuit-id") }, allowed},
		"OtherTypeListed":    {func(_ *View, d *Desired) { lists(d, "10.123.0.0/16", "flex-id") }, refused},
		"ListedElsewhere":    {func(_ *View, d *Desired) { lists(d, "10.7.0.0/16", "circuit-id") }, refused},

		"Existing":      {func(v *View, _ *Desired) { v.Host = hostOf(ownedBy(me)) }, warned},
		"LostInRestart": {func(v *View, _ *Desired) { v.Tombstone = hostOf(ownedBy(me)) }, warned},
		"Renumbered":    {func(v *View, _ *Desired) { v.Former = hostOf(ownedBy(me)) }, warned},
		"LostItsMarker": {func(v *View, d *Desired) {
			v.Host = hostOf()
			d.Past.Managed = true
		}, warned},
		"NewAdoption": {func(v *View, d *Desired) {
			v.Host = hostOf()
			d.Adopt = true
		}, refused},
		"NewTakeover": {func(v *View, d *Desired) {
			v.Host = hostOf(ownedBy(vm02))
			d.Adopt = true
			d.Past.Managed = true
		}, refused},
		"OnlyInTheStatus": {func(_ *View, d *Desired) {
			d.Past.Managed = true
			d.Past.WriteStarted = true
			d.Past.LastObserved = hostOf()
			d.Past.Accepted = hostOf()
		}, refused},
	} {
		t.Run(name, func(t *testing.T) {
			v := view("memory@kea1")
			d := desiredAt(ip(50), limit(inside(ownership.TakeAny, "10.123.0.0/16")))
			d.Device = circuit
			others(&d, "10.0.0.0/8")
			tc.edit(&v, &d)
			o := decide.Observe([]View{v}, d, me)
			got := allowed
			message := ""
			if o.State == decide.NotAllowed {
				got = refused
				message = o.Message
			} else if len(o.Cautions) > 0 {
				got = o.Cautions[0].Reason
				message = o.Cautions[0].Message
			}
			lacksRemedy := got != allowed && !strings.Contains(message, "spec.access[].identifiers")
			revealsOtherSubnet := strings.Contains(message, "10.99.")
			if got != tc.want || lacksRemedy || revealsOtherSubnet {
				t.Errorf("Observe(...): %s with the message %q, want %s", got, message, tc.want)
			}
		})
	}
}
