// SPDX-License-Identifier: Apache-2.0

package decide_test

import (
	"strings"
	"testing"

	"github.com/vitistack/provider-kea/internal/controller/keareservation/decide"
	"github.com/vitistack/provider-kea/internal/kea"
)

// A routerCase is a reservation in a subnet whose router is ip(1), unless editSubnet changes it.
type routerCase struct {
	desired    decide.Desired
	inKea      *kea.Reservation
	leases     []kea.Lease
	editSubnet func(*kea.ConfiguredSubnet)
	// refusal is a part of the refusal, or "" if the spec is written.
	refusal string
}

func (c routerCase) run(t *testing.T) {
	t.Helper()
	v := view("memory@kea1", has(c.inKea), leased(c.leases...))
	v.Configured = &kea.ConfiguredSubnet{
		Prefix:               subnet.Prefix,
		ReservationsInSubnet: true,
		Options:              kea.SubnetOptions{Routers: [][4]byte{ip(1).As4()}},
	}
	if c.editSubnet != nil {
		c.editSubnet(v.Configured)
	}
	p := decide.Decide([]decide.View{v}, c.desired, me)
	isRefused := p.State == decide.InvalidOption
	if isRefused != (c.refusal != "") || !strings.Contains(p.Message, c.refusal) {
		t.Errorf("got %s %q, want the refusal %q", p.State, p.Message, c.refusal)
	}
	if writes := len(p.Steps) > 0; writes == isRefused {
		t.Errorf("the plan is %s, and has the steps %v", p.State, planOf(p).Steps)
	}
}

func unnamed(d *decide.Desired) { d.CreateOnly = true }

func lastObserved(r *kea.Reservation) func(*decide.Desired) {
	return func(d *decide.Desired) {
		d.Past.Managed = true
		d.Past.LastObserved = r
	}
}

func TestAddressOfRouter(t *testing.T) {
	t.Parallel()
	const refusal = "10.123.0.1 is the address of the subnet's router, and the device has 10.123.0.50"
	for name, tc := range map[string]routerCase{
		"Reserved":      {desired: desiredAt(ip(1)), inKea: host(ip(50), ownedBy(me)), refusal: refusal},
		"Leased":        {desired: desiredAt(ip(1), unnamed), leases: []kea.Lease{lease(ip(50), noon)}, refusal: refusal},
		"Placeholder":   {desired: desiredAt(ip(1), unnamed)},
		"RouterByLease": {desired: desiredAt(ip(1), unnamed), leases: []kea.Lease{lease(ip(50), noon), lease(ip(1), noon)}},
		"RouterEdited":  {desired: desiredAt(ip(1), hostname("gw")), inKea: host(ip(1), ownedBy(me))},
		"Reloaded":      {desired: desiredAt(ip(1), lastObserved(host(ip(1)))), inKea: host(ip(50))},
		"Restored":      {desired: desiredAt(ip(1), lastObserved(host(ip(1)))), leases: []kea.Lease{lease(ip(50), noon)}},
	} {
		t.Run(name, tc.run)
	}
}

func TestRouterOnlyInPool(t *testing.T) {
	t.Parallel()
	withRouterPool := func(s *kea.ConfiguredSubnet) { s.RouterPools = []kea.Pool{{First: ip(100), Last: ip(110)}} }
	onlyInPool := func(s *kea.ConfiguredSubnet) {
		withRouterPool(s)
		s.Options.Routers = nil
	}
	inPool := host(ip(100), ownedBy(me))
	ownRouter := options(kea.OptionData{Name: "routers", Data: "10.123.0.1"})
	for name, tc := range map[string]routerCase{
		"LeavesPool":      {desired: desiredAt(ip(50)), inKea: inPool, editSubnet: onlyInPool, refusal: "lose its router"},
		"LeaseInPool":     {desired: desiredAt(ip(50), unnamed), leases: []kea.Lease{lease(ip(100), noon)}, editSubnet: onlyInPool, refusal: "lose its router"},
		"StaysInPool":     {desired: desiredAt(ip(101)), inKea: inPool, editSubnet: onlyInPool},
		"OwnRouter":       {desired: desiredAt(ip(50), ownRouter), inKea: inPool, editSubnet: onlyInPool},
		"RouterInSubnet":  {desired: desiredAt(ip(50)), inKea: inPool, editSubnet: withRouterPool},
		"NewDevice":       {desired: desiredAt(ip(50), unnamed), editSubnet: onlyInPool},
		"RestoredOutside": {desired: desiredAt(ip(50), lastObserved(host(ip(50)))), leases: []kea.Lease{lease(ip(100), noon)}, editSubnet: onlyInPool},
	} {
		t.Run(name, tc.run)
	}
}

func TestRoutingOptions(t *testing.T) {
	t.Parallel()
	routes := func(data string) kea.OptionData {
		return kea.OptionData{Name: "classless-static-route", Code: 121, Space: kea.DefaultSpace, Data: data}
	}
	routers := func(data string) kea.OptionData { return kea.OptionData{Name: "routers", Data: data} }
	broadcast := func(data string) kea.OptionData { return kea.OptionData{Name: "broadcast-address", Data: data} }
	incomplete := routes("10.9.0.0/16 - 10.123.0.2")
	with := func(all ...kea.OptionData) decide.Desired { return desiredAt(ip(50), unnamed, options(all...)) }
	existing := host(ip(50), ownedBy(me))
	running := []kea.Lease{lease(ip(50), noon)}
	const noDefault, outside = "add the route 0.0.0.0/0 - 10.123.0.1", "router 10.9.0.1 is outside"
	for name, tc := range map[string]routerCase{
		"Edit":                {desired: with(incomplete), inKea: existing, leases: running, refusal: noDefault},
		"NamedEdit":           {desired: desiredAt(ip(50), options(incomplete)), inKea: existing, refusal: noDefault},
		"New":                 {desired: with(incomplete), refusal: noDefault},
		"Pinned":              {desired: desiredAt(none, unnamed, options(incomplete)), leases: running, refusal: noDefault},
		"BeforeLease":         {desired: desiredAt(none, unnamed, options(incomplete)), refusal: noDefault},
		"DefaultRoute":        {desired: with(routes("10.9.0.0/16 - 10.123.0.2, 0.0.0.0/0 - 10.123.0.1")), inKea: existing},
		"TwoHalfRoutes":       {desired: with(routes("0.0.0.0/1 - 10.123.0.1, 128.0.0.0/1 - 10.123.0.1")), inKea: existing},
		"NeedsNoDefaultRoute": {desired: with(incomplete, routers("0.0.0.0")), inKea: existing},
		"RouterOfAnotherSubnet": {
			desired:    with(incomplete),
			editSubnet: func(s *kea.ConfiguredSubnet) { s.Options.Routers = [][4]byte{{10, 9, 0, 1}} },
		},
		"SubnetLacksDefaultRoute": {desired: with(incomplete), editSubnet: func(s *kea.ConfiguredSubnet) { s.Routes = kea.Routing{incomplete} }},
		"InKeaAlready":            {desired: with(routes("10.8.0.0/16 - 10.123.0.2")), inKea: host(ip(50), ownedBy(me), withOptions(incomplete))},
		"Reloaded":                {desired: desiredAt(ip(50), options(incomplete), lastObserved(host(ip(50), withOptions(incomplete)))), inKea: host(ip(50))},
		"RebuiltByName":           {desired: desiredAt(ip(50), options(incomplete))},
		"RebuiltByLease":          {desired: with(incomplete), leases: running},

		"RouterOutside":         {desired: with(routers("10.9.0.1")), inKea: existing, refusal: outside},
		"RouterInside":          {desired: with(routers("10.123.0.2")), inKea: existing},
		"RouterOnLinkRoute":     {desired: with(routers("10.9.0.1"), routes("10.9.0.1/32 - 0.0.0.0, 0.0.0.0/0 - 10.9.0.1")), inKea: existing},
		"RouterInSharedNetwork": {desired: with(routers("10.9.0.1")), editSubnet: func(s *kea.ConfiguredSubnet) { s.SharedNetwork = "floor" }},
		"HostAsBroadcast":       {desired: with(broadcast("10.123.0.127")), inKea: existing, refusal: "set the option to 10.123.0.255"},
		"LimitedBroadcast":      {desired: with(broadcast("255.255.255.255")), inKea: existing},
	} {
		t.Run(name, tc.run)
	}
}
