// SPDX-License-Identifier: Apache-2.0

package kea_test

import (
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/keatest"
)

// TestResultsOutliveResponses checks that a later response, which is read into the same buffer, does
// not change the result or the error of a command.
func TestResultsOutliveResponses(t *testing.T) {
	const host = `{"hw-address": "00:02:12:00:00:01", "subnet-id": 1, "hostname": "vm1", "unknown": {"a": 1}, "user-context": {"n": 12}}`
	describe := func(result any, err error) func() string {
		return func() string { return fmt.Sprintf("%+v, %v", result, err) }
	}
	readHost := func(c *kea.Client) func() string {
		return describe(c.Reservation(t.Context(), kea.TargetMemory, 1, hw1))
	}
	cases := map[string]struct {
		arguments string
		run       func(*kea.Client) func() string
	}{
		"Host":           {host, readHost},
		"UnparsableHost": {`{"hw-address": "00:02:12:00:00:01", "ip-address": "nonsense"}`, readHost},
		"HostPage": {`{"hosts": [` + host + `], "next": {"from": 1}}`, func(c *kea.Client) func() string {
			return describe(firstPage(t, c.MemoryPages(t.Context(), 1)), nil)
		}},
		"Lease": {leaseJSON(1), func(c *kea.Client) func() string {
			return describe(c.LeaseOfAddress(t.Context(), netip.MustParseAddr("10.123.0.1")))
		}},
		"Subnet": {`{"subnet4": [{"id": 1, "subnet": "10.0.0.0/24", "unknown": {"a": 1}}]}`, func(c *kea.Client) func() string {
			return describe(c.SubnetConfig(t.Context(), 1))
		}},
		"UnparsableSubnets": {`{"subnets": [{"id": 1, "subnet": "nonsense"}]}`, func(c *kea.Client) func() string {
			return describe(c.Subnets(t.Context()))
		}},
	}
	other := newClient(t, answering(strings.Repeat("#", 400)))
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			result := tc.run(newClient(t, answering(`[{"result": 0, "arguments": `+tc.arguments+`}]`)))
			want := result()
			if _, err := other.Subnets(t.Context()); err == nil {
				t.Fatal("Subnets(...) accepted a response that is not JSON")
			}
			if diff := cmp.Diff(want, result()); diff != "" {
				t.Errorf("after the next command: -want, +got:\n%s", diff)
			}
		})
	}
}

// TestPagesShareMemory checks that a listing allocates room for its entries only once.
func TestPagesShareMemory(t *testing.T) {
	k := keatest.NewOffline(t, keatest.Options{Subnets: []keatest.SubnetConfig{keatest.Subnet(1, "10.123.0.0/24")}})
	for n := range byte(3) {
		id := kea.HWAddress(fmt.Sprintf("00:02:12:00:00:%02x", n))
		k.PutReservation(kea.TargetMemory, kea.Reservation{SubnetID: 1, Identifier: id})
		k.AddLease(kea.Lease{SubnetID: 1, HWAddress: id, IPAddress: netip.AddrFrom4([4]byte{10, 123, 0, 1 + n})})
	}
	c := newClient(t, k.ClientConfig())
	hosts := map[*kea.Host]int{}
	leases := map[*kea.Lease]int{}
	for page, err := range c.MemoryPages(t.Context(), 1) {
		if err != nil {
			t.Fatal(err)
		}
		hosts[&page.Hosts[0]]++
	}
	for page, err := range c.LeasePages(t.Context(), 1) {
		if err != nil {
			t.Fatal(err)
		}
		leases[&page.Leases[0]]++
	}
	got := [][]int{slices.Collect(maps.Values(hosts)), slices.Collect(maps.Values(leases))}
	if diff := cmp.Diff([][]int{{3}, {3}}, got); diff != "" {
		t.Errorf("pages of hosts and of leases per allocation: -want, +got:\n%s", diff)
	}
}
