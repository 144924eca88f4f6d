// SPDX-License-Identifier: Apache-2.0

package kea_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/netip"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/vitistack/provider-kea/internal/kea"
	"github.com/vitistack/provider-kea/internal/kea/keatest"
	"github.com/vitistack/provider-kea/internal/testenv"
	"github.com/vitistack/provider-kea/internal/testenv/relay6"
)

// addLease adds and returns a lease that was renewed a minute ago. members identifies the client.
func (s *server) addLease(t *testing.T, ip netip.Addr, members string) kea.Lease {
	t.Helper()
	arguments := fmt.Sprintf(`{"ip-address": %q, "valid-lft": 3660, "expire": %d, %s}`, ip, time.Now().Unix()+3600, members)
	wantResult(t, "add a lease", s.raw(t, s.Family().Name("lease4-add"), arguments), 0)
	l, err := s.LeaseOfAddress(t.Context(), ip)
	if err != nil {
		t.Fatal(err)
	}
	return l
}

// wantLeaseKept checks the cases in which EndLease must leave a lease unchanged.
func (s *server) wantLeaseKept(t *testing.T, l kea.Lease) {
	t.Helper()
	if err := s.ReadOnly().EndLease(t.Context(), l); !errors.Is(err, kea.ErrReadOnlyClient) {
		t.Errorf("a read-only client: got %v, want ErrReadOnlyClient", err)
	}
	for name, change := range map[string]func(*kea.Lease){
		"renewed":           func(l *kea.Lease) { l.CLTT = l.CLTT.Add(-time.Second) },
		"another MAC":       func(l *kea.Lease) { l.HWAddress = hw2 },
		"another client-id": func(l *kea.Lease) { l.ClientID = "01:ff" },
		"another DUID":      func(l *kea.Lease) { l.DUID = duid(255).Value },
	} {
		stale := l
		change(&stale)
		if err := s.EndLease(t.Context(), stale); !errors.Is(err, kea.ErrLeaseChanged) {
			t.Errorf("%s: got %v, want ErrLeaseChanged", name, err)
		}
	}
	if got, err := s.LeaseOfAddress(t.Context(), l.IPAddress); err != nil || got != l {
		t.Errorf("got %+v, %v, want the unchanged lease %+v", got, err, l)
	}
}

// An ended DHCPv4 lease differs only in its lifetime.
func contractEndLease(t *testing.T, st stand) {
	s := st.start(t, setup{})
	l := s.addLease(t, netip.MustParseAddr("10.123.0.150"), `"hw-address": "00:00:00:00:0a:01", "client-id": "01:02:03",
		"hostname": "a.example.com.", "fqdn-fwd": true, "fqdn-rev": true, "user-context": {"rack": "\u00e6"}`)
	members := func() (out map[string]any) {
		_, _, raw := s.answer(t, "lease4-get", fmt.Sprintf(`{"ip-address": %q}`, l.IPAddress))
		if err := json.Unmarshal(raw, &out); err != nil {
			t.Fatal(err)
		}
		return out
	}
	s.wantLeaseKept(t, l)
	want := members()
	want["valid-lft"] = 1.0
	for range 2 {
		wantClass(t, "EndLease", s.EndLease(t.Context(), l), "ok")
		if diff := cmp.Diff(want, members()); diff != "" {
			t.Errorf("-want +got:\n%s", diff)
		}
	}
	l.IPAddress = l.IPAddress.Next()
	wantClass(t, "EndLease without a lease", s.EndLease(t.Context(), l), "ok")
	wantResult(t, "update without a lease", s.raw(t, "lease4-update", fmt.Sprintf(`{"ip-address": %q, "hw-address": %q}`, l.IPAddress, hw1)), 4)
}

// An ended DHCPv6 lease is deleted.
func (s dualStack) endLease(t *testing.T) {
	l := s.addLease(t, ip6(900), fmt.Sprintf(`"duid": %q, "iaid": 1`, duid(90).Value))
	s.wantLeaseKept(t, l)
	for range 2 {
		wantClass(t, "EndLease", s.EndLease(t.Context(), l), "ok")
		_, err := s.LeaseOfAddress(t.Context(), l.IPAddress)
		wantClass(t, "LeaseOfAddress", err, "not found")
	}
}

// The expiry is written in Kea's clock.
func TestEndLeaseWithClockOffset(t *testing.T) {
	now := time.Now().Add(time.Hour)
	k := keatest.New(t, keatest.Options{Now: func() time.Time { return now }, Subnets: fakeSubnets(setup{})})
	s := &server{url: k.URL, Client: newClient(t, k.ClientConfig())}
	l := s.addLease(t, netip.MustParseAddr("10.123.0.150"), `"hw-address": "00:00:00:00:0a:01"`)
	wantClass(t, "EndLease", s.EndLease(t.Context(), l), "ok")
	l.ValidLifetime = time.Second
	if got, err := s.LeaseOfAddress(t.Context(), l.IPAddress); err != nil || got != l || s.ClockAhead() == 0 {
		t.Errorf("got %+v, %v with the offset %s, want %+v with an offset", got, err, s.ClockAhead(), l)
	}
}

// kea-dhcp4 gives the address of an ended lease to the device that has a reservation for it.
func TestEndLeaseInDHCPv4(t *testing.T) {
	t.Parallel()
	o := testenv.KeaOptions{Subnets: realSubnets(setup{})}
	relay := testenv.NewRelay(t, 1)
	relay.Configure(0, &o)
	url := testenv.StartKea(t, o).URL
	s := &server{url: url, Client: newClient(t, kea.Config{URL: url})}
	l := s.addLease(t, netip.MustParseAddr("10.123.0.150"), `"hw-address": "00:00:00:00:0a:01"`)
	s.mustAdd(t, kea.TargetMemory, host(hw2, l.IPAddress.String()))
	wantClass(t, "EndLease", s.EndLease(t.Context(), l), "ok")
	if got, err := relay.Lease(hw2.Value, l.IPAddress, testenv.Patience); err != nil || got != l.IPAddress {
		t.Errorf("got %s, %v, want %s", got, err, l.IPAddress)
	}
}

// In kea-dhcp6, an expired lease blocks an address that is reserved for another DUID. EndLease
// therefore deletes the lease.
func TestEndLeaseInDHCPv6(t *testing.T) {
	t.Parallel()
	o := testenv.KeaOptions{Subnets: []testenv.Subnet{{ID: subnetA, Prefix: "2001:db8:123::/64", Pools: []string{"2001:db8:123::100/120"}}}}
	relay := relay6.New(t, &o)
	url := testenv.StartKea(t, o).URL
	s := &server{url: url, Client: newClient(t, kea.Config{URL: url, Family: kea.DHCPv6})}
	client := fmt.Sprintf(`"duid": %q, "iaid": 1`, duid(1).Value)
	device := relay6.Device{DUID: duid(2).Value, IAID: 1}
	l := s.addLease(t, ip6(5), client)
	s.mustAdd(t, kea.TargetMemory, host6(duid(2), l.IPAddress))
	expired := fmt.Sprintf(`{"ip-address": %q, "valid-lft": 1, "expire": %d, %s}`, l.IPAddress, l.CLTT.Unix()+1, client)
	wantResult(t, "expire the lease", s.raw(t, "lease6-update", expired), 0)
	if got, err := relay.Lease(device, l.IPAddress, testenv.Patience); err != nil || got == l.IPAddress {
		t.Errorf("with an expired lease: got %s, %v, want an address from the pool", got, err)
	}
	wantClass(t, "EndLease", s.EndLease(t.Context(), l), "ok")
	if got, err := relay.Lease(device, l.IPAddress, testenv.Patience); err != nil || got != l.IPAddress {
		t.Errorf("after EndLease: got %s, %v, want %s", got, err, l.IPAddress)
	}
}
