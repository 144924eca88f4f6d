// SPDX-License-Identifier: Apache-2.0

package mirror_test

import (
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// viewSummary contains the fields of a View that the tests compare. Host is a hostname, and Holders
// are identifiers.
type viewSummary struct {
	Store       string
	Primary     bool
	SubnetFound bool
	SubnetID    uint32
	Host        string
	Holders     []string
}

func summarize(views []mirror.View) []viewSummary {
	var out []viewSummary
	for _, v := range views {
		s := viewSummary{Store: v.Store.String(), Primary: v.Primary, SubnetFound: v.SubnetFound, SubnetID: v.Subnet.ID}
		if v.Host != nil {
			s.Host = v.Host.Hostname
		}
		for _, r := range v.Holders {
			s.Holders = append(s.Holders, r.Identifier.Value)
		}
		slices.Sort(s.Holders)
		out = append(out, s)
	}
	return out
}

func TestViews(t *testing.T) {
	t.Parallel()
	subnets := []kea.Subnet{subnet1, subnet2}
	global := func(on bool) func(*mirror.Settings) {
		return func(s *mirror.Settings) {
			s.Subnets = map[uint32]kea.ConfiguredSubnet{1: {Prefix: subnet1.Prefix, ReservationsGlobal: on}}
		}
	}
	holders := []kea.Reservation{
		host(mac1, ip(1), named("vm01")), host(mac2, ip(9)), {
			SubnetID:   1,
			Identifier: kea.Identifier{Type: kea.TypeClientID, Value: "01AA"},
			IPAddress:  ip(9),
		},
		{SubnetID: 2, Identifier: mac3, IPAddress: ip(9)}, {
			SubnetID:   0,
			Identifier: kea.Identifier{Type: kea.TypeClientID, Value: "02BB"},
			IPAddress:  ip(9),
		},
	}
	wants := func(last byte) func(*mirror.Query) {
		return func(i *mirror.Query) { i.Addresses = []netip.Addr{ip(last)} }
	}
	cases := map[string]struct {
		reason   string
		content  content
		settings mirror.Settings
		set      func(*mirror.Settings)
		change   func(*mirror.Query)
		want     []viewSummary
	}{
		"Memory": {
			reason:   "A server without a database has one view.",
			settings: inMemory,
			content:  content{subnets: subnets, memory: []kea.Reservation{host(mac1, ip(1), named("vm01"))}},
			want:     []viewSummary{{Store: "memory@kea1", Primary: true, SubnetFound: true, SubnetID: 1, Host: "vm01"}},
		},
		"Database": {
			reason:   "A server with a database has two views, and the primary store comes first.",
			settings: inDatabase,
			content: content{
				subnets:  subnets,
				memory:   []kea.Reservation{host(mac1, ip(1), named("copy"))},
				database: []kea.Reservation{host(mac1, ip(1), named("vm01"))},
			},
			want: []viewSummary{
				{Store: "database@kea1", Primary: true, SubnetFound: true, SubnetID: 1, Host: "vm01"},
				{Store: "memory@kea1", SubnetFound: true, SubnetID: 1, Host: "copy"},
			},
		},
		"DatabaseNotWritten": {
			reason:   "The memory view comes first if memory is the primary store.",
			settings: inDatabase,
			set:      func(s *mirror.Settings) { s.Primary = kea.TargetMemory },
			content:  content{subnets: subnets, database: []kea.Reservation{host(mac1, ip(1), named("vm01"))}},
			want: []viewSummary{
				{Store: "memory@kea1", Primary: true, SubnetFound: true, SubnetID: 1},
				{Store: "database@kea1", SubnetFound: true, SubnetID: 1, Host: "vm01"},
			},
		},
		"NoSubnet": {
			reason:   "The view is empty if the server lacks the subnet.",
			settings: inMemory,
			content:  content{subnets: []kea.Subnet{subnet2}, memory: []kea.Reservation{{SubnetID: 0, Identifier: mac1}}},
			want:     []viewSummary{{Store: "memory@kea1", Primary: true}},
		},
		"SubnetID": {
			reason:   "A subnet-id that the server lists is found.",
			settings: inMemory,
			change:   func(i *mirror.Query) { i.Subnet = subnet(kea.SubnetRef{ID: 2}) },
			content:  content{subnets: subnets},
			want:     []viewSummary{{Store: "memory@kea1", Primary: true, SubnetFound: true, SubnetID: 2}},
		},
		"SubnetIDUnknown": {
			reason:   "A subnet-id that the server does not list is not found.",
			settings: inMemory,
			change:   func(i *mirror.Query) { i.Subnet = subnet(kea.SubnetRef{ID: 3}) },
			content:  content{subnets: subnets},
			want:     []viewSummary{{Store: "memory@kea1", Primary: true}},
		},
		"SubnetsUnknown": {
			reason:   "A subnet-id is accepted unchecked if the server cannot list its subnets.",
			settings: inMemory,
			set:      func(s *mirror.Settings) { s.SubnetsKnown = false },
			change:   func(i *mirror.Query) { i.Subnet = subnet(kea.SubnetRef{ID: 1}) },
			content:  content{memory: []kea.Reservation{host(mac1, ip(1), named("vm01"))}},
			want:     []viewSummary{{Store: "memory@kea1", Primary: true, SubnetFound: true, SubnetID: 1, Host: "vm01"}},
		},
		"PrefixUnknown": {
			reason:   "A prefix is not found if the server cannot list its subnets.",
			settings: inMemory,
			set:      func(s *mirror.Settings) { s.SubnetsKnown = false },
			content:  content{},
			want:     []viewSummary{{Store: "memory@kea1", Primary: true}},
		},
		"Holders": {
			reason:   "Holders are the subnet's other hosts with the address, excluding global hosts by default.",
			settings: inMemory,
			set:      global(false),
			change:   wants(9),
			content:  content{subnets: subnets, memory: holders},
			want: []viewSummary{{
				Store:       "memory@kea1",
				Primary:     true,
				SubnetFound: true,
				SubnetID:    1,
				Host:        "vm01",
				Holders:     []string{mac2.Value, "01AA"},
			}},
		},
		"GlobalHolders": {
			reason:   "Global hosts are holders if the subnet enables reservations-global.",
			settings: inMemory,
			set:      global(true),
			change:   wants(9),
			content:  content{subnets: subnets, memory: holders},
			want: []viewSummary{{
				Store:       "memory@kea1",
				Primary:     true,
				SubnetFound: true,
				SubnetID:    1,
				Host:        "vm01",
				Holders:     []string{mac2.Value, "01AA", "02BB"},
			}},
		},
		"OwnAddress": {
			reason:   "Other hosts with the device's current address are holders, but the device's own host is not.",
			settings: inMemory,
			change:   wants(9),
			content: content{
				subnets: subnets,
				memory: []kea.Reservation{
					host(mac1, ip(1), named("vm01")),
					{SubnetID: 1, Identifier: kea.Identifier{Type: kea.TypeClientID, Value: "01AA"}, IPAddress: ip(1)},
				},
			},
			want: []viewSummary{{
				Store:       "memory@kea1",
				Primary:     true,
				SubnetFound: true,
				SubnetID:    1,
				Host:        "vm01",
				Holders:     []string{"01AA"},
			}},
		},
		"HoldersByPlace": {
			reason:   "Each view has the holders in its store.",
			settings: inDatabase,
			change:   wants(9),
			content: content{
				subnets:  subnets,
				memory:   []kea.Reservation{host(mac2, ip(9))},
				database: []kea.Reservation{host(mac3, ip(9))},
			},
			want: []viewSummary{
				{Store: "database@kea1", Primary: true, SubnetFound: true, SubnetID: 1, Holders: []string{mac3.Value}},
				{Store: "memory@kea1", SubnetFound: true, SubnetID: 1, Holders: []string{mac2.Value}},
			},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			settings := tc.settings
			if tc.set != nil {
				tc.set(&settings)
			}
			q := queryFor(mac1)
			if tc.change != nil {
				tc.change(&q)
			}
			for i := range tc.want {
				slices.Sort(tc.want[i].Holders)
			}
			views, errs := withSnapshot(tc.content, settings).Views([]string{"kea1"}, q, noon)
			if diff := cmp.Diff(tc.want, summarize(views), equate()); diff != "" || len(errs) > 0 {
				t.Errorf("%s\nViews(...): %v, -want, +got:\n%s", tc.reason, errs, diff)
			}
		})
	}
}

// TestViewsOfServers queries four servers. kea4 was never read, and kea3 has just stopped listing the
// subnet.
func TestViewsOfServers(t *testing.T) {
	t.Parallel()
	m := withSnapshot(content{subnets: []kea.Subnet{subnet1}}, inMemory)
	for _, c := range []struct {
		server  string
		at      time.Time
		content content
	}{
		{"kea2", noon, content{
			subnets: []kea.Subnet{{ID: 20, Prefix: subnet1.Prefix}},
			leases:  []kea.Lease{lease(mac1, ip(7), noon, func(l *kea.Lease) { l.SubnetID = 20 })},
		}},
		{"kea3", noon, content{subnets: []kea.Subnet{subnet1}}},
		{"kea3", noon.Add(time.Second), content{}},
	} {
		sc := m.BeginSnapshot(c.server, c.at)
		fill(sc, c.content, c.at)
		m.Commit(sc, inMemory, c.at)
	}
	// The device's lease is on kea2, so the host that reserves the same address on kea1 is a holder.
	m.PutHost(memory, key(mac2), new(host(mac2, ip(7))), "")
	views, errs := m.Views([]string{"kea4", "kea3", "kea2", "kea1"}, queryFor(mac1), noon)
	want := []viewSummary{
		{Store: "memory@kea2", Primary: true, SubnetFound: true, SubnetID: 20},
		{Store: "memory@kea1", Primary: true, SubnetFound: true, SubnetID: 1, Holders: []string{mac2.Value}},
	}
	if diff := cmp.Diff(want, summarize(views), equate()); diff != "" {
		t.Errorf("Views(...): in the order of the names: -want, +got:\n%s", diff)
	}
	if len(errs) != 2 || errs["kea4"] == nil || !errors.Is(errs["kea3"], mirror.ErrSubnetMissing) {
		t.Errorf("Views(...): errors %v, want an error for kea4, and ErrSubnetMissing for kea3", errs)
	}
	withoutHook := inMemory
	withoutHook.SubnetsKnown = false
	m.Commit(m.BeginSnapshot("kea3", noon.Add(2*time.Second)), withoutHook, noon.Add(2*time.Second))
	if _, errs := m.Views([]string{"kea3"}, queryFor(mac1), noon); !strings.Contains(fmt.Sprint(errs), kea.HookSubnetCmds) {
		t.Errorf("Views(...): errors %v, want the missing hook library as the cause", errs)
	}
	if sub, ok := m.Resolve("kea2", kea.SubnetRef{Prefix: subnet1.Prefix}); !ok || sub.ID != 20 {
		t.Errorf("Resolve(...): %v, %t, want subnet-id 20", sub, ok)
	}
	if _, ok := m.Resolve("kea4", kea.SubnetRef{Prefix: subnet1.Prefix}); ok {
		t.Error("Resolve(...): a subnet of a server that was never read")
	}
}

func TestStores(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		settings mirror.Settings
		want     []kea.Store
	}{
		"Memory":   {inMemory, []kea.Store{memory}},
		"Database": {inDatabase, []kea.Store{database, memory}},
	} {
		if diff := cmp.Diff(tc.want, withSnapshot(content{}, tc.settings).Stores("kea1")); diff != "" {
			t.Errorf("Stores(...), %s: -want, +got:\n%s", name, diff)
		}
	}
	if got := mirror.New(cluster).Stores("kea1"); got != nil {
		t.Errorf("Stores(...) of a server that was never read: %v", got)
	}
}

// TestCopies checks that Copies finds the reservations of a device under every subnet-id.
func TestCopies(t *testing.T) {
	t.Parallel()
	m := withSnapshot(content{
		subnets: []kea.Subnet{subnet1},
		memory:  []kea.Reservation{host(mac1, ip(1), named("copy")), host(mac2, ip(2), named("other device"))},
		database: []kea.Reservation{
			host(mac1, ip(1), named("vm01")),
			{SubnetID: 8, Identifier: mac1, Hostname: "in a subnet that is gone"},
		},
	}, inDatabase)
	var got []string
	for _, c := range m.Copies("kea1", mac1) {
		got = append(got, c.Store.String()+" "+c.Host.Hostname)
	}
	slices.Sort(got)
	if diff := cmp.Diff([]string{"database@kea1 in a subnet that is gone", "database@kea1 vm01", "memory@kea1 copy"}, got); diff != "" {
		t.Errorf("Copies(...): -want, +got:\n%s", diff)
	}
	if got := mirror.New(cluster).Copies("kea1", mac1); got != nil {
		t.Errorf("Copies(...) of a server that was never read: %v", got)
	}
}
