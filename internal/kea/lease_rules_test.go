// SPDX-License-Identifier: Apache-2.0

package kea_test

import (
	"net/netip"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// TestLeaseRules checks against the real Kea how config-get reports classes, match-client-id and the
// lease database.
func TestLeaseRules(t *testing.T) {
	t.Parallel()
	classes := func(admitted, additional string) map[string]any {
		return map[string]any{"client-classes": []string{admitted}, "evaluate-additional-classes": []string{additional}}
	}
	pool := classes("p", "pa")
	network := classes("n", "na")
	subnet := classes("s", "sa")
	pool["pool"] = "10.1.0.10-10.1.0.19"
	network["match-client-id"] = true
	subnet["pools"] = []any{pool}
	server := testenv.StartKea(t, testenv.KeaOptions{
		// Neither setting has its default value, so the test shows that both are read.
		Extra:          map[string]any{"match-client-id": false, "lease-database": map[string]any{"type": "memfile", "persist": false}},
		SharedNetworks: map[string]map[string]any{"floor": network},
		Subnets: []testenv.Subnet{
			{ID: 1, Prefix: "10.1.0.0/24", Extra: subnet},
			{ID: 2, Prefix: "10.2.0.0/24", SharedNetwork: "floor"},
			{ID: 3, Prefix: "10.3.0.0/24", SharedNetwork: "floor", Extra: map[string]any{"match-client-id": false}},
		},
	})
	c, err := kea.NewClient(kea.Config{URL: server.URL})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	got, err := c.Configuration(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	lists := func(admitted, additional string) kea.ClassLists {
		return kea.ClassLists{Admitted: []string{admitted}, Additional: []string{additional}}
	}
	type leaseRules struct {
		VolatileLeases bool
		NetworkClasses map[string]kea.ClassLists
		Subnets        map[uint32]kea.LeaseRules
	}
	want := leaseRules{
		VolatileLeases: true,
		NetworkClasses: map[string]kea.ClassLists{"floor": lists("n", "na")},
		Subnets: map[uint32]kea.LeaseRules{
			1: {
				ClassLists: lists("s", "sa"),
				Pools: []kea.PoolWithClasses{
					{
						ClassLists: lists("p", "pa"),
						Range:      kea.Pool{First: netip.MustParseAddr("10.1.0.10"), Last: netip.MustParseAddr("10.1.0.19")},
					},
				},
			},
			2: {SharedNetwork: "floor", MatchClientID: true},
			3: {SharedNetwork: "floor"},
		},
	}
	read := leaseRules{got.VolatileLeases, got.NetworkClasses, map[uint32]kea.LeaseRules{}}
	for id, sub := range got.Subnets {
		read.Subnets[id] = sub.LeaseRules
	}
	if diff := cmp.Diff(want, read, cmpopts.EquateComparable(netip.Addr{}), cmpopts.IgnoreTypes(kea.LeaseCache{})); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
}
