// SPDX-License-Identifier: Apache-2.0

package decide_test

import (
	"net/netip"
	"slices"
	"testing"

	"github.com/vitistack/provider-kea/internal/controller/keasubnet/decide"
	"github.com/vitistack/provider-kea/internal/kea"
)

// An editCase changes a subnet whose settings all came from the spec.
type editCase struct {
	before, after kea.SubnetConfig
	// reservations are visible only if the plan asks for them.
	reservations []kea.Reservation
	network      string
	refusal      string
}

func (c editCase) run(t *testing.T) {
	t.Helper()
	first := harmCase{spec: c.before}
	rebuild := decide.Decide([]decide.View{first.view(nil)}, first.desired(), me)
	views := []decide.View{first.view(&rebuild.Steps[0].Want)}
	views[0].Configuration.Globals.Classes = map[string]kea.Class{"gold": {}}
	views[0].AssignsClass = func(class string) bool { return class == "staff" }
	if c.network != "" {
		views[0].Subnets[0].SharedNetwork = c.network
		views[0].Networks = map[string]kea.SharedNetwork{c.network: {Name: c.network}}
	}
	desired := harmCase{spec: c.after}.desired()
	if decide.Decide(views, desired, me).NeedsReservations {
		views[0].Reservations = c.reservations
	}
	expectRefusal(t, decide.Decide(views, desired, me), c.refusal)
}

func reservedAt(address string, options ...kea.OptionData) []kea.Reservation {
	return []kea.Reservation{{IPAddress: netip.MustParseAddr(address), OptionData: options}}
}

func subnetWith(pools ...[]kea.PoolConfig) kea.SubnetConfig {
	return kea.SubnetConfig{Pools: slices.Concat(pools...)}
}

func TestClassEdits(t *testing.T) {
	t.Parallel()
	open := subnetWith(poolBetween(100, 109))
	mistyped := subnetWith(forClass("glod", poolBetween(100, 109)))
	forStaff := subnetWith(forClass("staff", poolBetween(100, 109)))
	const closed = `client class "glod" of pool 10.64.3.100-10.64.3.109`
	admitting := func(classes ...string) kea.SubnetConfig { return kea.SubnetConfig{ClientClasses: classes} }
	const ignored = "ignores the subnet's reservations"
	reserved := reservedAt("10.64.3.50")
	for name, tc := range map[string]editCase{
		"OnlyPool":              {before: open, after: mistyped, refusal: closed},
		"OnlyPoolWithClass":     {before: subnetWith(forClass("gold", poolBetween(100, 109))), after: mistyped, refusal: closed},
		"DefinedClass":          {before: open, after: subnetWith(forClass("gold", poolBetween(100, 109)))},
		"KnownPool":             {before: open, after: subnetWith(forClass("KNOWN", poolBetween(100, 109)))},
		"ClassOfReservation":    {before: open, after: forStaff},
		"ReservedClassMistyped": {before: forStaff, after: mistyped, refusal: closed},
		"OneOfTwoPools":         {before: open, after: subnetWith(open.Pools, forClass("glod", poolBetween(110, 119)))},
		"FirstPool":             {after: mistyped},
		"ClosedAlready":         {before: mistyped, after: subnetWith(forClass("glod", poolBetween(100, 119)))},
		"PoolRemoved":           {before: open},
		"KnownInNetwork":        {after: admitting("KNOWN"), network: "floor", reservations: reserved, refusal: ignored},
		"UndefinedInNetwork":    {after: admitting("glod"), network: "floor", reservations: reserved, refusal: ignored},
		"KnownAndDefined":       {after: admitting("KNOWN", "gold"), network: "floor", reservations: reserved},
		"KnownWithoutHosts":     {after: admitting("KNOWN"), network: "floor"},
		"KnownInNetworkAlready": {before: admitting("KNOWN"), after: admitting("KNOWN", "glod"), network: "floor", reservations: reserved},
	} {
		t.Run(name, tc.run)
	}
}

func TestRouterEdits(t *testing.T) {
	t.Parallel()
	router := routers("10.64.3.1")
	routed := poolBetween(100, 109, router...)
	shrunk := subnetWith(poolBetween(105, 109, router...))
	inSubnet := kea.SubnetConfig{Pools: poolBetween(100, 109), OptionData: router}
	inPool := reservedAt("10.64.3.100")
	outsidePool := reservedAt("10.64.3.50")
	const noRouter, losesRouter = "get no router", "loses its router"
	for name, tc := range map[string]editCase{
		"NewPool":           {before: subnetWith(routed), after: subnetWith(routed, poolBetween(120, 129)), refusal: noRouter},
		"NewPoolForServer":  {before: subnetWith(routed), after: subnetWith(routed, forClass("HA_kea1", poolBetween(120, 129))), refusal: noRouter},
		"NewPoolForClass":   {before: subnetWith(routed), after: subnetWith(routed, forClass("gold", poolBetween(120, 129)))},
		"NewPoolWithRouter": {before: subnetWith(routed), after: subnetWith(routed, poolBetween(120, 129, router...))},
		"NewPoolWithRoute":  {before: subnetWith(routed), after: subnetWith(routed, poolBetween(120, 129, routes("0.0.0.0/0 - 10.64.3.1")...))},
		"FirstRouter":       {before: subnetWith(poolBetween(100, 109), poolBetween(120, 129)), after: subnetWith(routed, poolBetween(120, 129))},
		"Shrinks":           {before: subnetWith(routed), after: shrunk, reservations: inPool, refusal: losesRouter},
		"PoolRemoved":       {before: subnetWith(routed), reservations: inPool, refusal: losesRouter},
		"ShrinksElsewhere":  {before: subnetWith(routed), after: shrunk, reservations: reservedAt("10.64.3.105")},
		"HadNoRouter":       {before: subnetWith(routed), after: shrunk, reservations: outsidePool},
		"HasOwnRouter":      {before: subnetWith(routed), after: shrunk, reservations: reservedAt("10.64.3.100", router...)},
		"MovesToSubnet":     {before: subnetWith(routed), after: kea.SubnetConfig{Pools: poolBetween(105, 109), OptionData: router}, reservations: inPool},
		"MovesToPool":       {before: inSubnet, after: subnetWith(routed), reservations: outsidePool, refusal: losesRouter},
		"RemovedFromSubnet": {before: inSubnet, after: subnetWith(poolBetween(100, 109)), reservations: outsidePool},
		"RemovedFromPools":  {before: subnetWith(routed), after: subnetWith(poolBetween(100, 109)), reservations: inPool},
	} {
		t.Run(name, tc.run)
	}
}

// TestStaleBroadcastAddress resizes a subnet whose spec sets broadcast-address.
func TestStaleBroadcastAddress(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct{ formerPrefix, formerData, data, refusal string }{
		"Widened":   {"10.64.3.0/25", "10.64.3.127", "10.64.3.127", "set the option to 10.64.3.255"},
		"Narrowed":  {"10.64.0.0/21", "10.64.7.255", "10.64.7.255", "set the option to 10.64.3.255"},
		"SameEnd":   {"10.64.2.0/23", "10.64.3.255", "10.64.3.255", ""},
		"Corrected": {"10.64.3.0/25", "10.64.3.127", "10.64.3.255", ""},
		"Limited":   {"10.64.3.0/25", "255.255.255.255", "255.255.255.255", ""},
	} {
		t.Run(name, func(t *testing.T) {
			config := has(id, &me)
			config.Prefix = netip.MustParsePrefix(tc.formerPrefix)
			config.OptionData = broadcast(tc.formerData)
			desired := newDesired()
			desired.Past.Subnet = other(id, tc.formerPrefix)
			desired.Want.OptionData = []kea.OptionData{{Name: "broadcast-address", Data: tc.data}}
			expectRefusal(t, decide.Decide([]decide.View{on("kea1", config)}, desired, me), tc.refusal)
		})
	}
}
