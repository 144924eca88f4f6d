// SPDX-License-Identifier: Apache-2.0

package kea_test

import (
	"net/netip"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/keatest"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// raw43 is an option whose content Kea does not return.
var raw43 = map[string]any{"code": 43, "csv-format": false, "data": "010107"}

// allSettings sets everything that Configuration reads, at every level.
var allSettings = customization{fake: allSettingsFake, real: allSettingsReal}

func allSettingsReal(o *testenv.KeaOptions) {
	options := []any{raw43}
	o.Extra["reservations-global"] = true
	o.Extra["ip-reservations-unique"] = false
	o.Extra["host-reservation-identifiers"] = []string{"hw-address", "flex-id"}
	o.Extra["option-data"] = options
	o.Extra["option-def"] = []any{
		map[string]any{"name": "container", "code": 222, "type": "empty", "encapsulate": "inner"},
		map[string]any{"name": "number", "code": 223, "type": "uint8", "encapsulate": "inner"},
	}
	o.Extra["client-classes"] = []any{map[string]any{
		"name":        "gold",
		"option-data": []any{map[string]any{"code": 222, "csv-format": false, "data": "010107"}},
	}}
	o.SharedNetworks = map[string]map[string]any{"shared": {"reservations-out-of-pool": true, "option-data": options}}
	a := &o.Subnets[0]
	b := &o.Subnets[1]
	a.Extra["pools"] = []any{map[string]any{"pool": a.Pools[0], "option-data": options}, map[string]any{"pool": a.Pools[1]}}
	a.Extra["option-data"] = append([]any{raw43}, a.Extra["option-data"].([]any)...)
	a.Extra["reservations-out-of-pool"] = true
	b.Extra = map[string]any{"reservations-global": false, "reservations-in-subnet": false}
}

func allSettingsFake(o *keatest.Options) {
	options := []kea.OptionData{{Code: 43, CSVFormat: new(false), Data: "010107"}}
	o.Global = keatest.Level{ReservationsGlobal: new(true), OptionData: options}
	o.AddressesNotUnique = true
	o.Identifiers = []string{"hw-address", "flex-id"}
	o.OptionDefs = []keatest.OptionDef{
		{Name: "container", Code: 222, Type: "empty", Encapsulate: "inner"},
		{Name: "number", Code: 223, Type: "uint8", Encapsulate: "inner"},
	}
	o.ClientClasses = map[string][]kea.OptionData{"gold": {{Code: 222, CSVFormat: new(false), Data: "010107"}}}
	o.SharedNetworks = map[string]keatest.Level{"shared": {ReservationsOutOfPool: new(true), OptionData: options}}
	a := &o.Subnets[0]
	b := &o.Subnets[1]
	o.PoolOptions = map[kea.Pool][]kea.OptionData{a.Pools[0]: options}
	a.OptionData = append(options[:1:1], a.OptionData...)
	a.ReservationsOutOfPool = new(true)
	b.ReservationsGlobal = new(false)
	b.ReservationsInSubnet = new(false)
}

func contractConfiguration(t *testing.T, st stand) {
	var databases []kea.HostDatabase
	if st.target == kea.TargetDatabase {
		databases = []kea.HostDatabase{{Type: st.databaseType()}}
	}
	ip := netip.MustParseAddr
	prefix := netip.MustParsePrefix
	pools := []kea.PoolWithClasses{
		{Range: kea.Pool{First: ip("10.123.0.64"), Last: ip("10.123.0.79")}},
		{Range: kea.Pool{First: ip("10.123.0.100"), Last: ip("10.123.0.200")}},
	}
	members := map[string][]uint32{"shared": {subnetB}}

	// TestInheritedValues, TestLeaseRules and TestDoctorControlSockets cover these members.
	compare := append(cmp.Options{
		cmpopts.IgnoreFields(kea.Configuration{}, "Globals", "Selectors", "NetworkClasses", "VolatileLeases", "UnprotectedSocket", "SocketPorts"),
		cmpopts.IgnoreFields(kea.ConfiguredSubnet{}, "LeaseRules", "Selector", "Digest"),
	}, compare...)

	got, err := st.start(t, setup{}).Configuration(t.Context())
	want := kea.Configuration{
		HostDatabases:     databases,
		Identifiers:       []string{"hw-address", "duid", "circuit-id", "client-id"},
		AddressesUnique:   true,
		NetworkMembers:    members,
		Parents:           map[string]kea.Parent{"": {}, "shared": {}},
		SameHAServerNames: true,
		Subnets: map[uint32]kea.ConfiguredSubnet{
			subnetA: {Prefix: prefix("10.123.0.0/24"), Options: optionsOfA, ReservationsInSubnet: true},
			subnetB: {Prefix: prefix("10.124.0.0/24"), Options: noOptions, ReservationsInSubnet: true},
		},
	}
	if diff := cmp.Diff(want, got, compare); err != nil || diff != "" {
		t.Errorf("the defaults: %v, -want +got:\n%s", err, diff)
	}

	s := st.start(t, setup{custom: allSettings})
	r := host(hw1, "10.123.0.51")
	r.OptionData = []kea.OptionData{{Code: 43, CSVFormat: new(false), Data: "010107"}, {Name: "routers", NeverSend: new(true)}}
	s.mustAdd(t, kea.TargetMemory, r)
	wantResult(t, "a global host", s.raw(t, "reservation-add", `{"operation-target": "memory", "reservation": {"flex-id": "'abc'", "subnet-id": 0,
		"option-data": [{"code": 230, "csv-format": false, "data": ""}]}}`), 0)
	hidden := option("vendor-encapsulated-options", 43, false, "")
	want = kea.Configuration{
		HostDatabases:     databases,
		Identifiers:       []string{"hw-address", "flex-id"},
		NetworkMembers:    members,
		Parents:           map[string]kea.Parent{"": {}, "shared": {ReservationsOutOfPool: true}},
		SameHAServerNames: true,
		Subnets: map[uint32]kea.ConfiguredSubnet{
			subnetA: {
				Prefix:                prefix("10.123.0.0/24"),
				Options:               optionsOfA,
				ReservationsGlobal:    true,
				ReservationsInSubnet:  true,
				ReservationsOutOfPool: true,
			},
			subnetB: {Prefix: prefix("10.124.0.0/24"), Options: noOptions, ReservationsOutOfPool: true},
		},
		OpaqueOptions: []kea.ConfiguredOption{
			{Where: "class gold", Option: option("container", 222, false, "")},
			{Where: "the global level", Option: hidden},
			{Where: "the global level, host flex-id 616263", Option: option("", 230, false, "")},
			{Where: "shared network shared", Option: hidden},
			{Where: "subnet 10.123.0.0/24", Option: hidden},
			{Where: "subnet 10.123.0.0/24, host 00:00:00:00:0a:01", Option: hidden},
			{Where: "subnet 10.123.0.0/24, pool 10.123.0.64/28", Option: hidden},
		},
	}
	byPlace := cmpopts.SortSlices(func(a, b kea.ConfiguredOption) bool { return a.Where < b.Where })
	got, err = s.Configuration(t.Context())
	if diff := cmp.Diff(want, got, append(cmp.Options{byPlace}, compare...)); err != nil || diff != "" {
		t.Errorf("everything set: %v, -want +got:\n%s", err, diff)
	}
	if diff := cmp.Diff(pools, got.Subnets[subnetA].Pools, compare); diff != "" {
		t.Errorf("the pools: -want +got:\n%s", diff)
	}

	got, err = st.start(t, setup{noSubnets: true}).Configuration(t.Context())
	if err != nil || len(got.Subnets) != 0 {
		t.Errorf("no subnets: got %+v, %v", got, err)
	}
}
