// SPDX-License-Identifier: Apache-2.0

package kea_test

import (
	"fmt"
	"net/netip"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/keatest"
	"github.com/vitistack/provider-kea/internal/testenv"
)

// optionsOfA are the options of subnet A. noOptions are those of a subnet that inherits none.
var (
	optionsOfA = kea.SubnetOptions{Routers: [][4]byte{{10, 123, 0, 1}}, DNSServers: [][4]byte{{10, 0, 0, 2}, {10, 0, 0, 3}}}
	noOptions  = kea.SubnetOptions{Routers: [][4]byte{}, DNSServers: [][4]byte{}}
)

// contractSubnetsChanged checks that every subnet's statistic reveals a change to any subnet, and
// reacts to nothing else.
func contractSubnetsChanged(t *testing.T, st stand) {
	s := st.start(t, setup{})
	changed := func() string {
		t.Helper()
		got, err := s.SubnetsChanged(t.Context(), subnetB)
		if err != nil || got == "" {
			t.Fatalf("SubnetsChanged: got %q, %v", got, err)
		}
		return got
	}
	was := changed()
	for _, step := range []struct {
		what    string
		do      func()
		changes bool
	}{
		{"nothing", func() {}, false},
		{"reservation-add", func() { s.mustAdd(t, s.target, host(hw1, "10.123.0.51")) }, false},
		{"lease4-add", func() {
			wantResult(t, "lease4-add", s.raw(t, "lease4-add", `{"subnet-id": 2, "ip-address": "10.124.0.150", "hw-address": "00:00:00:00:00:02"}`), 0)
		}, false},
		{"subnet4-update", func() {
			wantClass(t, "subnet4-update", s.UpdateSubnet(t.Context(), subnetConfig(subnetA, "10.123.0.0/24")), "ok")
		}, true},
		{"subnet4-add", func() {
			wantClass(t, "subnet4-add", s.AddSubnet(t.Context(), subnetConfig(20, "10.20.0.0/24")), "ok")
		}, true},
		{"network4-subnet-add", func() {
			wantClass(t, "network4-subnet-add", s.AddToSharedNetwork(t.Context(), "shared", 20), "ok")
		}, false},
		{"network4-subnet-del", func() {
			wantClass(t, "network4-subnet-del", s.RemoveFromSharedNetwork(t.Context(), "shared", 20), "ok")
		}, false},
		{"subnet4-del", func() { wantClass(t, "subnet4-del", s.DeleteSubnet(t.Context(), 20), "ok") }, true},
		{"network4-add", func() {
			wantClass(t, "network4-add", s.AddSubnets(t.Context(), []kea.SubnetConfig{subnetConfig(20, "10.20.0.0/24")}), "ok")
		}, true},
		{"config-reload", func() { wantResult(t, "config-reload", s.raw(t, "config-reload", "{}"), 0) }, true},
		{"a restart", func() { s.restart() }, true},
	} {
		step.do()
		now := changed()
		if (now != was) != step.changes {
			t.Errorf("after %s: got %q, was %q", step.what, now, was)
		}
		was = now
	}
}

// contractSubnetContent checks that ReservationsIn and LeasesIn list the hosts and the leases with a subnet ID.
func contractSubnetContent(t *testing.T, st stand) {
	s := st.start(t, setup{})
	s.mustAdd(t, s.target, host(hw1, "10.123.0.51"))
	s.mustAdd(t, s.target, hostIn(subnetB, hw2, "10.124.0.51"))
	wantResult(t, "lease4-add", s.raw(t, "lease4-add", `{"subnet-id": 2, "ip-address": "10.124.0.150", "hw-address": "00:00:00:00:00:02"}`), 0)
	for id, want := range map[uint32]string{subnetA: "1 0", subnetB: "1 1"} {
		hosts, err := s.ReservationsIn(t.Context(), id)
		wantClass(t, "reservation-get-all", err, "ok")
		leases, err := s.LeasesIn(t.Context(), id)
		wantClass(t, "lease4-get-all", err, "ok")
		if got := fmt.Sprintf("%d %d", len(hosts), len(leases)); got != want {
			t.Errorf("subnet %d has %s hosts and leases, want %s", id, got, want)
		}
	}
	_, err := s.ReservationsIn(t.Context(), 99)
	wantClass(t, "the hosts of a subnet that is not there", err, "rejected")
}

// contractSubnetOptions checks that the options that Configuration reports for a subnet are those
// that a DHCP client receives from a real Kea.
func contractSubnetOptions(t *testing.T, st stand) {
	if st.target == kea.TargetDatabase {
		return // A hosts-database does not affect a subnet's options.
	}
	addresses := func(last ...byte) [][4]byte {
		out := [][4]byte{}
		for _, n := range last {
			out = append(out, [4]byte{10, 0, 0, n})
		}
		return out
	}
	const routers, dns = "routers", "domain-name-servers"
	global := []kea.OptionData{{Name: routers, Data: "10.0.0.1"}, {Name: dns, Data: "10.0.0.2"}}
	type list = []kea.OptionData
	cases := []struct {
		name, reason    string
		network, subnet list
		routers, dns    [][4]byte
	}{
		{"Global", "A subnet inherits the global options.", nil, nil, addresses(1), addresses(2)},
		{"Network", "A shared network's option overrides the global option.", list{{Name: dns, Data: "10.0.0.3, 10.0.0.4"}}, nil, addresses(1), addresses(3, 4)},
		{"Subnet", "A subnet's option overrides the shared network's option.", list{{Name: dns, Data: "10.0.0.3"}}, list{{Name: dns, Data: "10.0.0.5"}}, addresses(1), addresses(5)},
		{"Code", "An option is recognized by its code.", nil, list{{Code: 3, Data: "10.0.0.6"}}, addresses(6), addresses(2)},
		{"Hexadecimal", "Addresses in hexadecimal option data are decoded.", nil, list{{
			Name:      dns,
			CSVFormat: new(false),
			Data:      "0a0000070a000008",
		}}, addresses(1), addresses(7, 8)},
		{"Empty", "An empty option hides the inherited option.", nil, list{{Name: routers}, {Code: 6, CSVFormat: new(false)}}, addresses(), addresses()},
		{"NeverSend", "Kea sends the routers option despite never-send.", nil, list{{Name: routers, Data: "10.0.0.9", NeverSend: new(true)}}, addresses(9), addresses(2)},
		{"NeverSendEmpty", "A never-send option without data hides the inherited option.", nil, list{{Name: routers, NeverSend: new(true)}}, addresses(), addresses(2)},
		{"Class", "An option that is restricted to a client class is ignored.", nil, list{{
			Name:          routers,
			Data:          "10.0.0.10",
			ClientClasses: []string{"gold"},
		}}, addresses(1), addresses(2)},
		{
			"ClassFirst", "An unrestricted entry applies even after an entry for a client class.", nil,
			list{
				{Name: routers, Data: "10.0.0.10", ClientClasses: []string{"gold"}},
				{Name: routers, Data: "10.0.0.11"},
			}, addresses(11), addresses(2),
		},
		{"ClassOfAll", "An option for the class ALL applies.", nil, list{{
			Name:          routers,
			Data:          "10.0.0.12",
			ClientClasses: []string{"gold", "ALL"},
		}}, addresses(12), addresses(2)},
		{"ClassOfReserved", "An option for the class KNOWN applies to a device with a reservation.", nil, list{{
			Name:          routers,
			Data:          "10.0.0.15",
			ClientClasses: []string{"KNOWN"},
		}}, addresses(15), addresses(2)},
		{"Twice", "The first of two entries for an option applies.", nil, list{
			{Name: routers, Data: "10.0.0.13"},
			{Name: routers, Data: "10.0.0.14"},
		}, addresses(13), addresses(2)},
		{"Space", "An option with the same code in another option space is ignored.", nil, list{{
			Code:      3,
			Space:     "vendor-4491",
			CSVFormat: new(false),
			Data:      "0a00000f",
		}}, addresses(1), addresses(2)},
	}
	var fake []keatest.SubnetConfig
	var subnets []testenv.Subnet
	fakeNetworks := map[string]keatest.Level{}
	networks := map[string]map[string]any{}
	for i, tc := range cases {
		prefix := fmt.Sprintf("10.%d.0.0/24", i+1)
		f := keatest.Subnet(uint32(i)+1, prefix)
		r := testenv.Subnet{ID: i + 1, Prefix: prefix, Pools: []string{prefix}, Extra: map[string]any{"option-data": tc.subnet}}
		if tc.subnet == nil {
			r.Extra = nil
		}
		f.OptionData = tc.subnet
		if tc.network != nil {
			f.SharedNetwork = tc.name
			r.SharedNetwork = tc.name
			fakeNetworks[tc.name] = keatest.Level{OptionData: tc.network}
			networks[tc.name] = map[string]any{"option-data": tc.network}
		}
		fake = append(fake, f)
		subnets = append(subnets, r)
	}
	client := testenv.NewRelay(t, 1)
	s := st.start(t, setup{custom: customization{
		fake: func(o *keatest.Options) {
			o.Subnets = fake
			o.SharedNetworks = fakeNetworks
			o.Global.OptionData = global
		},
		real: func(o *testenv.KeaOptions) {
			o.Subnets = subnets
			o.SharedNetworks = networks
			o.Extra["option-data"] = global
			client.Configure(0, o)
		},
	}})
	c, err := s.Configuration(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	for i, tc := range cases {
		t.Run(tc.name, func(t *testing.T) {
			want := kea.SubnetOptions{Routers: tc.routers, DNSServers: tc.dns}
			p := c.Subnets[uint32(i)+1]
			if diff := cmp.Diff(want, p.Options); diff != "" {
				t.Errorf("%s\nConfiguration: -want +got:\n%s", tc.reason, diff)
			}
			if s.fake != nil {
				return
			}
			s.mustAdd(t, s.target, hostIn(uint32(i)+1, relayed, ""))
			if diff := cmp.Diff(want, addressesIn(offered(t, client, p.Prefix.Addr(), 3, 6))); diff != "" {
				t.Errorf("%s\nwhat a DHCP client gets: -want +got:\n%s", tc.reason, diff)
			}
		})
	}
}

// TestSharedLists checks that subnets with the same DNS servers share one slice.
func TestSharedLists(t *testing.T) {
	const subnet = `{"id": %d, "subnet": "10.%[1]d.0.0/24", "option-data": [{"code": 6, "space": "dhcp4", "data": "10.0.0.2"}]}`
	c, err := newClient(t, answering(fmt.Sprintf(`[{"result": 0, "arguments": {"Dhcp4": {"subnet4": [`+subnet+`, `+subnet+`]}}}]`, 1, 2))).Configuration(t.Context())
	if err != nil || &c.Subnets[1].Options.DNSServers[0] != &c.Subnets[2].Options.DNSServers[0] {
		t.Errorf("got %v, %v, want one list for both", c.Subnets, err)
	}
}

// relayed is the hardware address of the device behind the relay.
var relayed = kea.HWAddress("02:00:00:00:00:01")

// addressesIn extracts SubnetOptions from an offer.
func addressesIn(offer map[byte][]byte) kea.SubnetOptions {
	list := func(code byte) [][4]byte {
		data, ok := offer[code]
		if !ok {
			return nil
		}
		out := [][4]byte{}
		for ; len(data) >= 4; data = data[4:] {
			out = append(out, [4]byte(data))
		}
		return out
	}
	return kea.SubnetOptions{Routers: list(3), DNSServers: list(6)}
}

// offered returns the options, by code, that Kea offers to a device that requests codes.
func offered(t *testing.T, by *testenv.Relay, subnet netip.Addr, codes ...byte) map[byte][]byte {
	t.Helper()
	offer, err := by.Offer(relayed.Value, subnet, testenv.Patience, codes...)
	if err != nil {
		t.Fatal(err)
	}
	return offer.Options
}
