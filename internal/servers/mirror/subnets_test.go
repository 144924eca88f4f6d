// SPDX-License-Identifier: Apache-2.0

package mirror_test

import (
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/servers/mirror"
)

// TestSubnetOptions checks how the mirror records the routers and DNS servers of a subnet.
func TestSubnetOptions(t *testing.T) {
	t.Parallel()
	full := content{subnets: []kea.Subnet{subnet1, subnet2}}
	router := [][4]byte{{10, 1, 0, 1}}
	other := [][4]byte{{10, 1, 0, 254}}
	none := [][4]byte{}
	m := withSnapshot(full, inMemory)
	check := func(reason string, want kea.SubnetOptions, wantAsked bool) {
		t.Helper()
		if got, asked := m.SubnetOptions("kea1", 1); !cmp.Equal(want, got) || asked != wantAsked {
			t.Errorf("%s\nSubnetOptions(...): %v, %t, want %v, %t", reason, got, asked, want, wantAsked)
		}
	}
	check("A subnet has no options before they are read.", kea.SubnetOptions{}, false)
	concerned := changes{Subnets: []string{"1:10.1.0.0/24"}}
	for _, step := range []struct {
		reason    string
		put, want kea.SubnetOptions
		changes   changes
	}{
		{"An empty first result changes no topic.", kea.SubnetOptions{}, kea.SubnetOptions{}, changes{}},
		{"The first known options change the subnet's topics.", kea.SubnetOptions{Routers: router}, kea.SubnetOptions{Routers: router}, concerned},
		{"Unchanged options change no topic.", kea.SubnetOptions{Routers: router}, kea.SubnetOptions{Routers: router}, changes{}},
		{"A changed router changes the subnet's topics.", kea.SubnetOptions{Routers: other}, kea.SubnetOptions{Routers: other}, concerned},
		{"A removed router option becomes an empty list.", kea.SubnetOptions{DNSServers: router}, kea.SubnetOptions{Routers: none, DNSServers: router}, concerned},
	} {
		checkChanges(t, step.reason, step.changes, m.PutSubnetOptions("kea1", 1, step.put))
		check(step.reason, step.want, true)
	}
	m.PutSubnetOptions("kea1", 2, kea.SubnetOptions{})
	one := m.SubnetsToReread("kea1", 1)
	all := m.SubnetsToReread("kea1", 10)
	if len(one) != 1 || len(all) != 2 {
		t.Errorf("SubnetsToReread(...): %v and %v, want one and two", one, all)
	}

	takeSnapshot(m, content{subnets: []kea.Subnet{subnet1}}, inMemory, noon.Add(time.Minute))
	check("A snapshot changes nothing.", kea.SubnetOptions{Routers: none, DNSServers: router}, true)
	if left := m.SubnetsToReread("kea1", 10); len(left) != 1 {
		t.Errorf("SubnetsToReread(...) without a subnet: %v, want the other one", left)
	}
	known := inMemory
	known.Subnets = map[uint32]kea.ConfiguredSubnet{1: {Prefix: subnet1.Prefix, Options: kea.SubnetOptions{Routers: router}}}
	m.PutSubnetOptions("kea1", 2, kea.SubnetOptions{})
	takeSnapshot(m, full, known, noon.Add(2*time.Minute))
	check("Options from Kea's configuration override options that were read separately.", kea.SubnetOptions{Routers: router}, true)
	if left := m.SubnetsToReread("kea1", 10); !slices.Equal(left, []uint32{2}) {
		t.Errorf("SubnetsToReread(...) with the configuration of subnet 1: %v, want subnet 2", left)
	}

	never := mirror.New(cluster)
	c := never.PutSubnetOptions("kea1", 1, kea.SubnetOptions{Routers: router})
	if _, asked := never.SubnetOptions("kea1", 1); asked || !c.Empty() {
		t.Error("a server that was never read has options")
	}
	if never.SubnetsToReread("kea1", 1) != nil || never.Missing("kea1") != nil {
		t.Error("a server that was never read has subnets")
	}
}
